"""A temporary folder with processes, ports and a certificate, which end with their test."""

import itertools
import os
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import time
from contextlib import suppress
from functools import cached_property
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.environ.get("CARREL_BIN", f"{os.environ.get('CARGO_TARGET_DIR', ROOT / 'target')}/debug/carrel")
# A machine uses four ports, ten apart. These lie below those that the system gives to connections.
PORTS = (
    block + offset
    for block in itertools.count(int(os.environ.get("CARREL_TEST_PORT", 11_000)), 40)
    for offset in range(10)
)


def until(condition, seconds=60):
    """Returns the first true value of the condition. A failed connection counts as false."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with suppress(OSError):
            if value := condition():
                return value
        time.sleep(0.1)
    return condition() or pytest.fail(f"not within {seconds} s")


def need(*programs):
    for program in programs:
        if not shutil.which(program) and not Path(program).exists():
            pytest.skip(f"{program} is not installed")


def run(*command, code=0, env=None, **options):
    """Returns the output of a command, or its error if it has no output. `code=None` accepts every exit code."""
    env = os.environ | (env or {})
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, env=env, **options)
    assert code in (None, done.returncode), done.stdout + done.stderr
    return done.stdout or done.stderr


def stop(process, how=signal.SIGKILL):
    with suppress(ProcessLookupError):
        os.killpg(process.pid, how)
    process.wait()


class Ground:
    def __init__(self, folder, cleanup):
        self.folder, self.cleanup = folder, cleanup

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return str(self.folder / name)

    def start(self, *command, port=None, env=None):
        """Starts a server, and waits until it listens on the port."""
        options = {"env": os.environ | (env or {}), "cwd": self.folder, "start_new_session": True}
        process = subprocess.Popen(list(map(str, command)), **options)
        self.cleanup.callback(stop, process)
        if port:
            until(lambda: process.poll() is not None or socket.create_connection(("127.0.0.1", port)).close() is None)
            assert process.poll() is None, command
        return process

    @cached_property
    def authority(self):
        run(PROGRAM, "certs", "--dir", self.folder / "keys", "--hosts", "127.0.0.1,localhost,acme.test")
        return str(self.folder / "keys/ca.crt")

    @cached_property
    def certificate(self):
        """File with a certificate for localhost and its key."""
        keys = Path(self.authority).parent / "clients"
        return self.file("server.pem", (keys / "tls.crt").read_text() + (keys / "tls.key").read_text())

    def receiver(self, answer):
        """Serves https, and returns the address. `answer(path, headers, body)` returns status, headers and body."""

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("content-length", 0)))
                status, headers, body = answer(self.path, self.headers, body)
                self.send_response(status)
                for name, value in (headers | {"content-length": len(body.encode())}).items():
                    self.send_header(name, str(value))
                self.end_headers()
                self.wfile.write(body.encode())

            do_GET = do_POST

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.cleanup.callback(server.shutdown)
        return f"https://127.0.0.1:{server.server_port}"

    def apache(self, port, modules, site):
        need("apache2")
        head = [f"ServerRoot {self.folder}", "ServerName localhost", "PidFile pid", 'ErrorLog "|/bin/cat"']
        head += ["User www-data", "Group www-data", f"Listen 127.0.0.1:{port}"]
        for name in ["mpm_event", "authz_core", "ssl", "proxy", "proxy_http", *modules]:
            head.append(Path(f"/etc/apache2/mods-available/{name}.load").read_text())
        process = self.start(
            "apache2", "-D", "FOREGROUND", "-f", self.file("apache.conf", "\n".join([*head, site])), port=port
        )
        # Apache must free its shared memory itself.
        self.cleanup.callback(stop, process, signal.SIGTERM)
