"""A library grows from one machine to seven, loses machines and rooms, and is restored."""

import json
import shutil
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
import requests

from ground import PORTS, PROGRAM, need, run, stop, until
from library import Library, Machine


@contextmanager
def bookings_go_on(library):
    """Books and cancels all the time. No call may fail, and no acknowledged booking may be missing."""
    token, over, names, pauses = library.person("busy"), threading.Event(), [], []

    def work():
        while not over.wait(0.1):
            began = time.monotonic()
            names.append(library.book(token, 0))
            library.cancel(token, names[-1])
            pauses.append(time.monotonic() - began)

    with ThreadPoolExecutor() as pool:
        working = pool.submit(work)
        try:
            yield
        finally:
            over.set()
        working.result()
    assert {library.call(token, name)["reservation"]["state"] for name in names} == {"STATE_CANCELLED"}
    print(f"FIGURE {len(names)} bookings, none failed, longest {max(pauses):.2f} s")


def test_one_machine_becomes_seven(ground):
    library = Library(ground)
    with bookings_go_on(library):
        for count in range(2, 8):
            library.join()
            library.until_states(*["ready"] * (count - 1), "ready" if count % 2 else "spare")
    invitation = library.first.command("invite")
    assert "at most 7 machines" in Machine(ground).set_up("join", input=invitation, code=1)
    assert "also if 3 of" in library.first.command("list")


def test_the_founder_is_lost_for_good_and_the_leader_leaves(ground):
    library = Library(ground)
    second, _ = library.join(), library.join()
    library.until_states("ready", "ready", "ready")
    with bookings_go_on(library):
        library.first.kill()
        library.book(library.admin, 1)
        library.join()
        library.until_states("not answering", "ready", "ready", "spare")
        second.command("remove", library.first.address)
        library.until_states("ready", "ready", "ready")
        leader = library.leader()
        second.command("remove", leader.address)
        library.machines.remove(leader)
        library.until_states("ready", "spare")


def test_an_old_copy_of_a_disk_heals_by_itself(ground):
    library = Library(ground)
    second, _ = library.join(), library.join()
    library.until_states("ready", "ready", "ready")
    stop(second.process, signal.SIGTERM)
    shutil.copytree(second.folder, ground.folder / "last night")
    second.start()
    name = library.book(library.admin, 1)
    library.until_states("ready", "ready", "ready")
    time.sleep(3)
    second.kill()
    shutil.rmtree(second.folder)
    shutil.copytree(ground.folder / "last night", second.folder)
    (second.folder / "node/outdated").touch()
    second.start()
    until(lambda: not (second.folder / "node/outdated").exists())
    library.until_states("ready", "ready", "ready")
    library.first.kill()
    library.cancel(library.admin, name)


def test_either_server_room_may_fail(ground):
    library = Library(ground)
    rooms = [[library.first, library.join()], [library.join(), library.join()]]
    witness = library.join("--witness")
    library.until_states(*["ready"] * 5)
    with pytest.raises(requests.ConnectionError):
        requests.get(witness.url)
    with bookings_go_on(library):
        for room in rooms:
            for machine in room:
                machine.kill()
            library.cancel(library.admin, library.book(library.admin, 1))
            until(lambda: library.leader() != witness)
            for machine in room:
                machine.start()
            library.until_states(*["ready"] * 5)


def test_an_encrypted_backup_becomes_a_library_of_its_own(ground):
    need("age")
    library = Library(ground)
    library.join()
    library.until_states("ready", "spare")
    name, backup = library.book(library.person("planted"), 1), ground.folder / "library.backup.age"
    key, other = (ground.file(name, run("age-keygen")) for name in ["key", "other"])
    library.first.command("admin", "backup", "save", backup, "--key-file", key)
    assert b"planted" not in backup.read_bytes()
    assert "needs --key-file" in run(PROGRAM, "backup", "verify", backup, code=1)
    assert "cannot decrypt" in run(PROGRAM, "backup", "verify", backup, "--key-file", other, code=1)
    run("age", "--decrypt", "--identity", key, "--output", ground.folder / "plain", backup)
    assert "2 accounts" in run(PROGRAM, "backup", "verify", ground.folder / "plain")

    library.machines = [copy := Machine(ground)]
    run(PROGRAM, "restore", "--backup", backup, "--key-file", key, "--dir", copy.folder / "node")
    copy.set_up("found")
    library.until_states("ready")
    library.cancel(library.log_in("planted"), name)


def test_wrong_commands_change_nothing(ground):
    library, stranger = Library(ground), Machine(ground)
    assert "belongs to a library already" in library.first.set_up("found", code=2)
    assert "no machine would be left" in library.first.command("remove", "127.0.0.1", code=1)
    assert "name one of these" in library.first.command("remove", "elsewhere", code=2)
    assert "not a whole invitation" in stranger.set_up("join", input=library.first.command("invite")[:-9], code=2)
    assert "--host looks like" in stranger.command("found", "--host", "https://seats.example.org", code=2)
    assert library.first.states() == ["ready"]


def test_the_doctor_names_each_problem_with_its_remedy(ground):
    closed = f"127.0.0.1:{next(PORTS)}"
    env = {"CARREL_SMTP_URL_FILE": ground.file("smtp", f"smtp://{closed}"), "CARREL_MAIL_FROM": "a@example.org"}
    library = Library(ground, CARREL_POSTGRES_URL=f"postgres://a:b@{closed}/c", **env)
    second = library.join()
    library.until_states("ready", "spare")
    second.kill()
    provider = {"name": "campus", "title": "Campus", "kind": "KIND_OPENID_CONNECT", "clientId": "carrel"}
    library.set(pageAddress=f"http://{closed}", providers=[provider | {"address": f"https://{closed}"}])
    findings = json.loads(library.first.command("admin", "doctor", "--output", "json", code=1))["findings"]
    print(library.first.command("admin", "doctor", code=1))
    assert {one["subject"] for one in findings if one["remedy"]} - {"disk"} == {
        "names",
        "page",
        "mail",
        "postgres",
        "sign-in",
    }
