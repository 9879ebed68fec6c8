"""Each file of `make package` is installed and does its main job."""

import json
import os
import signal
import uuid
from datetime import timedelta
from pathlib import Path

import pytest
import requests

from ground import PORTS, PROGRAM, ROOT, run, stop, until
from library import START, catalog, wish

pytestmark = pytest.mark.packages
DIST, NETWORK, BRIDGE = ROOT / "dist", "10.213.7", "carrel-test"
HOSTS = {"acme.test": 1, "seats.test": 2, "two.test": 3, "three.test": 4}


def packed(pattern):
    [file] = DIST.glob(pattern)
    return file


def book(url, password, seat):
    """Returns whether the admin could log in and book the seat."""
    session = requests.post(f"{url}/v1/sessions", json={"userId": "admin", "password": password}, timeout=10).json()
    headers = {"authorization": f"Bearer {session.get('sessionToken')}"}
    body = wish(seat, START + timedelta(hours=seat)) | {"requestId": str(uuid.UUID(int=seat + 1))}
    return requests.post(f"{url}/v1/reservations", json=body, headers=headers, timeout=10).ok


def found_and_book(ground, program):
    port, machine = next(PORTS), [program, "machine", "--dir", ground.folder / "data"]
    ground.start(*machine, "run", env={"CARREL_FIRST_CATALOG_FILE": ground.file("catalog.yaml", catalog())})
    founded = run(*machine, "found", "--host", "127.0.0.1", "--port", port, "--output", "json")
    until(lambda: book(f"http://127.0.0.1:{port}", json.loads(founded)["password"], 0))


class Debian:
    """A fresh Debian root that runs systemd, in a network namespace of its own."""

    def __init__(self, ground, host):
        self.address, self.root, space = f"{NETWORK}.{HOSTS[host]}", ground.folder / host, f"carrel-{HOSTS[host]}"
        run("cp", "-a", Path.home() / ".cache/carrel/debian-root", self.root)
        (self.root / "etc/hosts").write_text("".join(f"{NETWORK}.{end} {name}\n" for name, end in HOSTS.items()))
        run("ip", "netns", "add", space)
        ground.cleanup.callback(run, "ip", "netns", "delete", space)
        run("ip", "link", "add", space, "up", "master", BRIDGE, "type", "veth", "peer", "eth0", "netns", space)
        setup = f"link set lo up\nlink set eth0 up\naddress add {self.address}/24 dev eth0\n"
        run("ip", "-netns", space, "-batch", "-", input=setup)
        # Each systemd needs a control group of its own, also on a host without systemd.
        group = next(filter(Path.exists, map(Path, ["/sys/fs/cgroup/systemd", "/sys/fs/cgroup"]))) / space
        group.mkdir(exist_ok=True)
        boot = f"echo $$ > {group}/cgroup.procs && exec systemd-nspawn --boot --register=no --keep-unit"
        boot += f" --console=passive -D {self.root} --bind-ro {DIST}:/dist --network-namespace-path /run/netns/{space}"
        self.process = ground.start("sh", "-c", boot)
        ground.cleanup.callback(stop, self.process, signal.SIGTERM)
        self.init = int(until(lambda: run("pgrep", "-P", self.process.pid, "-x", "systemd", code=None)))
        until(lambda: self.sh("systemctl is-active multi-user.target", code=None) == "active\n")

    def sh(self, line, **options):
        clean = ["env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin"]
        return run("nsenter", "--all", "--target", self.init, *clean, "sh", "-ec", line, **options)

    def trust(self, name, certificate):
        self.sh(f"cat > /usr/local/share/ca-certificates/{name}.crt; update-ca-certificates", input=certificate)


def start_pebble(ground, machine):
    """Starts an ACME server, and makes the machine use it in place of Let's Encrypt."""
    dns, unused = f"127.0.0.1:{next(PORTS)}", ["-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv6="]
    unused += ["-management", f"127.0.0.1:{next(PORTS)}"]
    ground.start("pebble-challtestsrv", "-dns01", dns, "-defaultIPv4", machine.address, *unused)
    port = next(PORTS)
    config = {"listenAddress": f"{NETWORK}.1:14000", "managementListenAddress": f"127.0.0.1:{port}", "tlsPort": 443}
    config |= {"certificate": ground.certificate, "privateKey": ground.certificate}
    file = ground.file("pebble.json", json.dumps({"pebble": config}))
    env = {"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"}
    ground.start("pebble", "-config", file, "-dnsserver", dns, port=port, env=env)
    machine.trust("pebble", Path(ground.authority).read_text())
    machine.trust("issuer", requests.get(f"https://127.0.0.1:{port}/roots/0", verify=ground.authority).text)
    machine.sh("systemctl set-environment CARREL_ACME_DIRECTORY=https://acme.test:14000/dir")


def test_a_fresh_debian_serves_by_https_and_grows(ground):
    run("ip", "link", "add", BRIDGE, "up", "type", "bridge")
    ground.cleanup.callback(run, "ip", "link", "delete", BRIDGE)
    run("ip", "address", "add", f"{NETWORK}.1/24", "dev", BRIDGE)
    first, second, third = (Debian(ground, host) for host in list(HOSTS)[1:])
    start_pebble(ground, first)

    first.sh("apt-get install --yes /dist/*.deb")
    password = json.loads(first.sh("carrel machine found --host seats.test --https --output json"))["password"]
    until(lambda: "<html" in first.sh("curl --silent https://seats.test", code=None))
    first.sh("carrel --endpoints https://seats.test login admin --password-stdin", input=password)
    first.sh("cat > c.yaml; carrel --endpoints https://seats.test catalog import c.yaml", input=catalog())
    first.sh("carrel --endpoints https://seats.test settings set page_address https://seats.test")
    assert "live streams arrive" in first.sh("carrel machine admin doctor", code=None)

    for machine in [second, third]:
        machine.sh("apt-get install --yes /dist/*.deb")
        machine.sh(f"carrel machine join --host {machine.root.name}", input=first.sh("carrel machine invite"))
    for seat, machine in enumerate([first, second, third]):
        until(lambda: "also if 1 of" in first.sh("carrel machine list", code=None))
        machine.sh("apt-get install --yes --reinstall /dist/*.deb")
        until(lambda seat=seat: book(f"http://{second.address}:7400", password, seat))
    until(lambda: "also if 1 of" in first.sh("carrel machine list", code=None))

    os.kill(first.init, signal.SIGKILL)
    until(lambda: book(f"http://{second.address}:7400", password, 3))
    second.sh("carrel machine remove seats.test")
    until(lambda: book(f"http://{third.address}:7400", password, 4))

    second.sh("systemctl is-active carrel-backup.timer carrel-restore-test.timer")
    second.sh("systemctl start carrel-backup && systemctl start carrel-restore-test || ! journalctl -n 30")
    until(lambda: "5 claims" in second.sh("journalctl --identifier carrel-backup"), 10)
    second.sh("apt-get purge --yes carrel; test -e /var/lib/carrel/machine.json")


def test_the_tarball(ground):
    run("tar", "-xf", packed(f"*-{os.uname().machine}.tar.gz"), "-C", ground.folder)
    assert (ground.folder / "usr/share/man/man1/carrel-machine-found.1.gz").exists()
    assert ".debug_line" not in run("readelf", "--sections", ground.folder / "usr/bin/carrel")
    found_and_book(ground, ground.folder / "usr/bin/carrel")


def test_the_rpm(ground):
    """The scripts are those of the .deb, and need a whole system."""
    run("rpm", "--install", "--root", ground.folder, "--nodeps", "--noscripts", packed("*.rpm"))
    assert (ground.folder / "usr/lib/systemd/system/carrel.service").exists()
    found_and_book(ground, ground.folder / "usr/bin/carrel")


@pytest.mark.parametrize(("file", "services"), [("one.yaml", ["carrel"]), ("three.yaml", ["one", "two", "three"])])
def test_the_image_with_compose(ground, monkeypatch, file, services):
    # Podman's own limits are higher than some hosts allow, and its own runtime needs cgroups 2.
    limits = '[containers]\ndefault_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]\n[engine]\nruntime = "runc"\n'
    monkeypatch.setenv("CONTAINERS_CONF", ground.file("containers.conf", limits))
    run("podman", "load", "--input", packed("carrel-[0-9]*-image.tar"))
    compose = ["podman-compose", "--project-name", "carrel-test", "--file", ROOT / "packages/compose" / file]
    ground.cleanup.callback(run, *compose, "down", "--volumes")
    run(*compose, "up", "--detach")

    def carrel(service, *words, **options):
        return run(*compose, "exec", "-T", service, "carrel", *words, **options)

    first, *others = services
    password = json.loads(carrel(first, "machine", "found", "--host", first, "--output", "json"))["password"]
    client = [PROGRAM, "--config", ground.folder]
    until(lambda: "error" not in run(*client, "login", "admin", "--password-stdin", input=password, code=None))
    run(*client, "catalog", "import", ground.file("catalog.yaml", catalog()))
    for service in others:
        carrel(service, "machine", "join", "--host", service, input=carrel(first, "machine", "invite"))
    if others:
        until(lambda: "also if 1 of" in carrel(first, "machine", "list", code=None))
        run(*compose, "stop", first)
    until(lambda: book(f"http://127.0.0.1:{7400 + len(others)}", password, 0))


def test_the_checksums_and_the_list_of_libraries():
    run("sha256sum", "--check", "SHA256SUMS", cwd=DIST)
    names = {component["name"] for component in json.loads(packed("*.cdx.json").read_text())["components"]}
    assert {"openraft", "rustls", "solid-js"} <= names


def test_the_chart():
    run(ROOT / "e2e/run.sh", "--chart", packed("*.tgz"), "install")


def test_cargo_install(ground):
    run("cargo", "install", "--locked", "--git", ROOT.as_uri(), "--root", ground.folder, "carrel-node")
    found_and_book(ground, ground.folder / "bin/carrel")
