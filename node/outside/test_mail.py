"""Mail, with a scripted server and with Postfix."""

import email
import email.policy
import json
import os
import shutil
import time
from base64 import b64decode
from collections import Counter
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qs

import icalendar
import pytest
import requests
import vobject
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

from ground import PORTS, need, run, until
from library import START, Library, catalog, wish

# Every status of RFC 3463, and those of Google and Microsoft for the limits of a sender.
DETAILS = {0: 0, 1: 8, 2: 4, 3: 5, 4: 7, 5: 5, 6: 5, 7: 7}
STATUSES = [f"5.{subject}.{detail}" for subject, last in DETAILS.items() for detail in range(last + 1)]
STATUSES += ["5.7.30", "5.7.232", "4.2.0", "4.3.2", "4.7.1"]
WRONG_ADDRESS = {"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.6"}


class MailServer:
    def __init__(self, ground, **options):
        self.port, self.received, self.refusals, self.logins = next(PORTS), [], {}, []
        server = Controller(self, hostname="127.0.0.1", port=self.port, server_hostname="mail.test", **options)
        server.start()
        ground.cleanup.callback(server.stop)

    async def handle_RCPT(self, server, session, envelope, address, options):
        envelope.rcpt_tos.append(address)
        return self.refusals.pop(address, "250 OK")

    async def handle_DATA(self, server, session, envelope):
        self.received.append(envelope.content)
        return "250 OK"

    async def auth_XOAUTH2(self, server, words):
        self.logins.append(b64decode(words[1]).decode())
        return AuthResult(success="expired" not in self.logins[-1], handled=False)

    def mails(self, count, seconds=90):
        until(lambda: len(self.received) >= count, seconds)
        return [email.message_from_bytes(mail, policy=email.policy.default) for mail in self.received]


def library_with(ground, port, more="", **env):
    file = ground.file("smtp", f"smtp://127.0.0.1:{port}\n{more}")
    return Library(ground, CARREL_SMTP_URL_FILE=file, CARREL_MAIL_FROM="library@example.org", **env)


def reader(library, name, **profile):
    token = library.person(name, **profile)
    delivery = {"address": f"{name}@example.org", "notices": True, "announcements": True}
    library.call(token, "mailDelivery", {"delivery": delivery}, "PUT")
    return token


def test_confirmations_in_the_readers_language(ground):
    server = MailServer(ground)
    library = library_with(ground, server.port)
    library.set(libraryName="Universitätsbibliothek", pageAddress=library.url)
    amy = reader(library, "amy", language="de", displayName="Amy Bell")
    feed = library.url + library.call(amy, "calendarFeed", {})["path"]
    assert vobject.readOne(requests.get(feed).text).validate(), "valid without events"
    name = library.book(amy, 7)

    [mail] = server.mails(1)
    assert (mail["subject"], mail["from"]) == ("Dein Platz ist gebucht", "Universitätsbibliothek <library@example.org>")
    text, html = (mail.get_body([kind]).get_content() for kind in ["plain", "html"])
    print(text)
    link, day = f"{library.url}/day/{name.split('/')[1]}", f"{START:%d.%m.%Y}"
    for part in [
        "Hallo Amy Bell",
        "Platz S7",
        f"{day} 10:00 – 11:00",
        f"{day} 10:15",
        link,
        "nie per E-Mail nach deinem Passwort",
    ]:
        assert part in text and part in html
    assert "Hall <East>" in text and "Hall &lt;East&gt;" in html
    attached = vobject.readOne(next(mail.iter_attachments()).get_content()).vevent
    [event] = icalendar.Calendar.from_ical(requests.get(feed).text).walk("VEVENT")
    assert (attached.uid.value, attached.dtstart.value) == (event["uid"], START)

    library.call(amy, "language", {"language": "zh"}, "PUT")
    library.call(amy, f"{name}:reschedule", wish(8))
    library.cancel(amy, name)
    assert [mail["subject"] for mail in server.mails(3)[1:]] == ["预约已更改", "您已取消预约"]
    assert "VEVENT" not in requests.get(feed).text

    unsubscribe = mail["list-unsubscribe"].strip("<> ")
    assert requests.get(unsubscribe).ok and requests.post(unsubscribe + "x").status_code == 404
    assert library.call(amy, "mailDelivery")["delivery"]["notices"]
    assert requests.post(unsubscribe, mail["list-unsubscribe-post"]).ok
    delivery = library.call(amy, "mailDelivery")["delivery"]
    assert delivery["announcements"] and not delivery.get("notices")


def test_only_a_wrong_address_is_given_up(ground):
    server = MailServer(ground)
    library = library_with(ground, server.port)
    for number, status in enumerate(STATUSES):
        server.refusals[f"{status}@example.org"] = f"{status[0]}50 {status} not now"
        token = reader(library, status)
        library.book(token, 0, START + timedelta(hours=number))
    passing = set(STATUSES) - WRONG_ADDRESS
    assert {mail["to"].split("@")[0] for mail in server.mails(len(passing))} == passing
    assert {bounce["status"] for bounce in library.call(library.admin, "bounces")["bounces"]} == WRONG_ADDRESS
    library.call(token, "bounces", status=403)


def test_oauth_as_for_microsoft_365(ground):
    server, asked, tokens = MailServer(ground, auth_require_tls=False), [], ["fresh", "expired"]

    def issue(path, headers, body):
        asked.append(parse_qs(body.decode()))
        return 200, {}, json.dumps({"access_token": tokens.pop(), "expires_in": 3599})

    library = library_with(
        ground, server.port, f"token_url={ground.receiver(issue)}\r\nclient_id=app\r\nclient_secret=a~b=&c"
    )
    amy = reader(library, "amy")
    library.cancel(amy, library.book(amy, 0))
    server.mails(2)
    assert server.logins[-2:] == ["user=library@example.org\1auth=Bearer fresh\1\1"] * 2
    assert (asked[0]["client_secret"], asked[0]["scope"]) == (["a~b=&c"], ["https://outlook.office365.com/.default"])


@pytest.mark.nightly
@pytest.mark.skipif(os.geteuid() != 0, reason="Postfix needs root")
def test_postfix_relays_once_it_may_and_refuses_an_unknown_user(ground):
    need("postfix")
    server, port, folder = MailServer(ground), next(PORTS), ground.folder
    (folder / "queue").mkdir()
    shutil.copy("/usr/share/postfix/master.cf.dist", folder / "master.cf")
    settings = f"""compatibility_level = 3.6
myhostname = relay.test
queue_directory = {folder}/queue
data_directory = {folder}/data
mydestination =
alias_maps =
inet_protocols = ipv4
relayhost = [127.0.0.1]:{server.port}
relay_recipient_maps = inline:{{amy@example.org=known}}
smtpd_relay_restrictions = reject_unauth_destination
"""
    ground.file("main.cf", settings)
    run("postconf", "-c", folder, "-F", "*/*/chroot=n", f"smtp/inet/service=127.0.0.1:{port}")
    run("postfix", "-c", folder, "start")
    ground.cleanup.callback(run, "postfix", "-c", folder, "stop")
    library = library_with(ground, port)
    for seat, name in enumerate(["amy", "ben"]):
        library.book(reader(library, name), seat)
    until(lambda: 'channel="mail",outcome="failed"} 2' in library.first.metrics())
    run("postconf", "-c", folder, "relay_domains=example.org")
    run("postfix", "-c", folder, "reload")
    assert server.mails(1)[0]["to"] == "amy@example.org"
    bounces = until(lambda: library.call(library.admin, "bounces").get("bounces"))
    assert bounces == [{"user": "users/ben", "address": "ben@example.org", "status": "5.1.1"}]


@pytest.mark.nightly
def test_ten_thousand_reminders_and_a_killed_leader(ground):
    server, people = MailServer(ground), 10_000
    due = datetime.now(UTC).replace(second=0, microsecond=0) + timedelta(minutes=11)
    # A reminder comes half an hour before the check-in ends.
    start = due + timedelta(minutes=-due.minute % 30)
    seats = ground.file("large.yaml", catalog(people, grace_minutes=30 - -due.minute % 30))
    library = library_with(
        ground,
        server.port,
        CARREL_FIRST_CATALOG_FILE=seats,
        CARREL_TRUSTED_PROXIES="127.0.0.1",
        CARREL_SECRETS_DIR=str(ground.folder),
    )
    # People sign in through a proxy, because ten thousand passwords would take longer than the test.
    ground.file("gate", "secret")
    library.set(
        providers=[{"name": "gate", "title": "Gate", "kind": "KIND_PROXY", "secretFile": "gate"}],
        trustedDomains=["example.org"],
        limits={"logInsPerSecond": 9999},
    )
    for number in range(people):
        address = f"reader-{number}@example.org"
        headers = {"remote-user": address, "remote-email": address, "carrel-proxy-secret": "secret"}
        token = requests.get(f"{library.url}/sign-in/gate", headers=headers, allow_redirects=False).cookies[
            "carrel-session"
        ]
        library.book(token, number, start)
        library.call(token, "mailDelivery", {"delivery": {"address": address, "notices": True}}, "PUT")
    library.join(), library.join()
    library.until_states("ready", "ready", "ready")
    assert datetime.now(UTC) < due and not server.received

    until(lambda: len(server.received) > people // 10, 600)
    library.leader().kill()
    until(lambda: len(server.received) >= people, 900)
    seconds = (datetime.now(UTC) - due).total_seconds()
    time.sleep(3)
    sent = Counter((mail["to"], mail["message-id"], mail["subject"]) for mail in server.mails(people))
    print(f"FIGURE {len(sent)} reminders in {seconds:.0f} s, {sent.total() - len(sent)} repeated")
    assert len({to for to, _, subject in sent if subject == "Remember to check in"}) == len(sent) == people
    assert sent.total() <= people + 2
