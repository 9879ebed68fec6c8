"""A library of `carrel machine`, and its JSON API."""

import itertools
import json
import time
import uuid
from datetime import UTC, datetime, timedelta

import requests

from ground import PORTS, PROGRAM, run, stop, until

PASSWORD = "a good long password"
START = datetime.now(UTC).replace(hour=10, minute=0, second=0, microsecond=0) + timedelta(days=2)


def catalog(seats=50, grace_minutes=15):
    """Returns a catalogue of a library that never closes, with a hall for each thousand seats."""
    policy = {"id": "open", "grid_minutes": 30, "min_minutes": 30, "max_minutes": 480, "window_days": 14}
    policy |= {"grace_minutes": grace_minutes, "lead_minutes": 15, "offer_minutes": 10, "max_reservations": 6}
    policy |= {"max_minutes_per_day": 1200, "strikes_to_suspend": 3, "strike_days": 30, "suspension_days": 3}
    all_seats = [{"id": f"s-{seat}", "label": f"S{seat}", "x": seat % 50, "y": seat // 50} for seat in range(seats)]
    areas = [
        {"id": f"hall-{at}", "display_name": "Hall <East>", "seats": all_seats[at : at + 1000]}
        for at in range(0, seats, 1000)
    ]
    branch = {"id": "main", "display_name": "Main Library", "time_zone": "UTC", "policy": "open", "areas": areas}
    return json.dumps({"policies": [policy], "branches": [branch | {"hours": {"week": {"mon-sun": "00:00-24:00"}}}]})


def wish(seat, start=START):
    interval = {"startTime": start.isoformat(), "endTime": (start + timedelta(hours=1)).isoformat()}
    return {"seat": f"branches/main/seats/s-{seat}", "interval": interval}


class Machine:
    def __init__(self, ground, env=None):
        self.ground, self.env, self.port = ground, env, next(PORTS)
        self.folder = ground.folder / f"machine-{self.port}"
        self.address = f"127.0.0.1:{self.port}"
        self.url = f"http://{self.address}"
        self.start()

    def start(self):
        self.process = self.ground.start(PROGRAM, "machine", "--dir", self.folder, "run", env=self.env)

    def kill(self):
        stop(self.process)

    def command(self, *words, **options):
        return run(PROGRAM, "machine", "--dir", self.folder, *words, **options)

    def set_up(self, *words, **options):
        return self.command(*words, "--host", "127.0.0.1", "--port", self.port, **options)

    def states(self):
        return [one["state"] for one in json.loads(self.command("list", "--output", "json", code=None))["machines"]]

    def metrics(self):
        return requests.get(f"http://127.0.0.1:{self.port + 30}/metrics").text

    def leads(self):
        return "\ncarrel_raft_is_leader 1" in self.metrics()


class Library:
    def __init__(self, ground, **env):
        first = {"CARREL_FIRST_CATALOG_FILE": ground.file("catalog.yaml", catalog()), "SSL_CERT_FILE": ground.authority}
        self.ground, self.env, self.http = ground, first | env, requests.Session()
        self.machines = [Machine(ground, self.env)]
        self.first, self.url = self.machines[0], self.machines[0].url
        self.password = json.loads(self.first.set_up("found", "--output", "json"))["password"]
        until(lambda: requests.get(f"{self.url}/v1/branches").json().get("branches"))
        self.admin = self.log_in("admin", self.password)
        self.carrel("login", "admin", "--password-stdin", input=self.password)

    def running(self):
        return [machine for machine in self.machines if machine.process.poll() is None]

    def join(self, *flags):
        machine = Machine(self.ground, self.env)
        machine.set_up("join", *flags, input=self.running()[0].command("invite"))
        self.machines.append(machine)
        return machine

    def until_states(self, *states):
        until(lambda: self.running()[0].states() == list(states))

    def leader(self):
        return until(lambda: next(filter(Machine.leads, self.running()), None))

    def carrel(self, *words, **options):
        return run(PROGRAM, "--endpoints", self.url, "--config", self.ground.folder / "session", *words, **options)

    def call(self, token, path, body=None, method=None, status=200):
        """Calls the API as a client should: it tries other nodes while one is unavailable."""
        headers = {"authorization": f"Bearer {token}"} if token else {}
        end = time.monotonic() + 30
        for machine in itertools.cycle(self.machines):
            try:
                verb = method or ("GET" if body is None else "POST")
                answer = self.http.request(verb, f"{machine.url}/v1/{path}", json=body, headers=headers, timeout=20)
                if answer.status_code not in (429, 503, 504):
                    assert answer.status_code == status, answer.text
                    return answer.json()
                problem = answer.text
            except requests.RequestException as error:
                problem = error
            assert time.monotonic() < end, problem
            time.sleep(0.05)

    def log_in(self, name, password=PASSWORD):
        return self.call("", "sessions", {"userId": name, "password": password})["sessionToken"]

    def person(self, name, **profile):
        """Creates an account with the address NAME@example.org, and returns a session token."""
        self.call("", "users", {"userId": name, "password": PASSWORD})
        update = {"userId": name, "emails": {"emails": [f"{name}@example.org"]}} | profile
        self.call(self.admin, "users:update", {"updates": [update]})
        return self.log_in(name)

    def set(self, **settings):
        self.call(self.admin, "settings", {"settings": settings})

    def book(self, token, seat, start=START):
        return self.call(token, "reservations", wish(seat, start) | {"requestId": str(uuid.uuid4())})["reservation"][
            "name"
        ]

    def cancel(self, token, name):
        self.call(token, f"{name}:cancel", {"requestId": str(uuid.uuid4())})
