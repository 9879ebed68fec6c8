"""Web push and webhooks, read by the usual libraries."""

import json
import queue
import time
from base64 import b64decode, b64encode

import http_ece
import jwt
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from standardwebhooks import Webhook

from ground import until
from library import Library, wish

KEY, AUTH = ec.generate_private_key(ec.SECP256R1()), b"sixteen bytes ok"


def device(endpoint):
    public = KEY.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
    return {"endpoint": endpoint, "publicKey": b64encode(public).decode(), "auth": b64encode(AUTH).decode()}


def offer_to(library, token):
    """Frees a seat for which the person waits. Returns the time just before."""
    taken = library.book(library.admin, 3)
    library.call(token, "waitlistEntries", wish(3))
    began = time.monotonic()
    library.cancel(library.admin, taken)
    return began


def test_an_offer_is_pushed_within_two_seconds(ground):
    library, arrived = Library(ground, CARREL_PUSH_NETWORKS="127.0.0.1/32"), queue.Queue()

    def push_service(path, headers, body):
        if path == "/gone":
            return 410, {}, ""
        arrived.put((time.monotonic(), headers, body))
        return 201, {}, ""

    service, amy = ground.receiver(push_service), library.person("amy", language="fr")
    for path in ["gone", "phone"]:
        library.call(amy, "pushDevices", device(f"{service}/{path}"))
    began = offer_to(library, amy)
    at, headers, body = arrived.get(timeout=10)
    print(f"FIGURE pushed {at - began:.2f} s after the cancellation")
    assert at - began < 2
    message = json.loads(http_ece.decrypt(body, private_key=KEY, auth_secret=AUTH))
    assert (message["title"], message["path"]) == ("Une place est libre pour vous", "day/2")
    assert "Place S3" in message["body"] and "À confirmer" in message["body"]
    key = ec.EllipticCurvePublicKey.from_encoded_point(
        ec.SECP256R1(), b64decode(library.call(amy, "deliveryOptions")["pushKey"])
    )
    jwt.decode(headers["authorization"].removeprefix("vapid t=").split(",")[0], key, ["ES256"], audience=service)
    until(lambda: library.call(amy, "deliveryOptions")["pushEndpoints"] == [f"{service}/phone"])


def test_push_goes_to_allowed_networks_only(ground):
    library, arrived = Library(ground), []
    service, amy = ground.receiver(lambda *request: arrived.append(request)), library.person("amy")
    for wrong in [
        {"endpoint": service.replace("https", "http")},
        {"endpoint": f"{service}/{'a' * 1024}"},
        {"auth": ""},
        {"publicKey": "BA=="},
    ]:
        library.call(amy, "pushDevices", device(service) | wrong, status=400)
    library.call(amy, "pushDevices", device(service))
    offer_to(library, amy)
    until(lambda: 'channel="push",outcome="given_up"} 1' in library.first.metrics())
    assert not arrived


def test_a_webhook_is_heeded(ground):
    library, answers, arrived = Library(ground, CARREL_WEBHOOK_NETWORKS="127.0.0.1/32"), [], []

    def receiver(path, headers, body):
        arrived.append(Webhook(hook["secret"]).verify(body, dict(headers)) | {"at": time.monotonic()})
        return answers.pop(0) if answers else (204, {}, "")

    hook = library.call(library.admin, "webhooks", {"url": ground.receiver(receiver)})
    answers += [(429, {"retry-after": 6}, ""), *[(422, {}, "")] * 3]
    library.cancel(library.admin, library.book(library.admin, 0))
    until(lambda: "answered 429; next attempt" in library.carrel("webhooks", "list"))
    until(lambda: len(arrived) == 5)
    assert arrived[1]["at"] - arrived[0]["at"] >= 6
    assert [event["data"]["state"] for event in arrived] == ["CONFIRMED"] * 4 + ["CANCELLED"]

    answers.append((410, {}, ""))
    library.book(library.admin, 0)
    until(lambda: "answered 410; stopped" in library.carrel("webhooks", "list"))
    time.sleep(4)
    assert len(arrived) == 6
    library.carrel("webhooks", "test", hook["name"])
    until(lambda: arrived[-1]["type"] == "dev.carrel.webhook.tested")
    until(lambda: "up to date" in library.carrel("webhooks", "list"))
    assert library.call(library.admin, "webhooks")["webhooks"][0]["givenUpCount"] == "1"
