"""The examples of packages/proxies, each with a thousand open pages below a path."""

import asyncio
import re
import resource
import ssl
import time

import pytest
import requests

from ground import PORTS, ROOT, need
from library import Library

pytestmark = pytest.mark.nightly
PAGES = 1000


def start_proxy(ground, library, example, port):
    text = (ROOT / "packages/proxies" / example).read_text().replace("443", str(port))
    text = text.replace("127.0.0.1:7400", library.first.address).replace("www.example.org", "localhost")
    text = text.replace("/etc/ssl/private/example.pem", ground.certificate)
    if example == "nginx.conf":
        need("nginx")
        folders = "".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
        text = (
            f"daemon off; pid pid; events {{ worker_connections 16384; }} http {{ access_log off; {folders}\n{text} }}"
        )
        ground.start("nginx", "-p", ".", "-e", "stderr", "-c", ground.file(example, text), port=port)
    elif example == "Caddyfile":
        need("caddy")
        file = ground.file(example, "{\nadmin off\nauto_https off\n}\nhttps://" + text)
        ground.start("caddy", "run", "--config", file, port=port, env={"HOME": str(ground.folder)})
    elif example == "haproxy.cfg":
        need("haproxy")
        ground.start("haproxy", "-f", ground.file(example, text), port=port)
    else:
        ground.apache(port, ["slotmem_shm", "proxy_balancer", "lbmethod_byrequests"], text)


async def open_page(port, tls, token):
    """Opens the stream of the page, over gRPC-web, and reads the first map."""
    message = b"\x0a\x00\x12\x0f\x0a\x0dbranches/main"
    body = len(message).to_bytes(5) + message
    reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=tls, server_hostname="localhost")
    head = f"POST /library/carrel.v1.LiveService/Watch HTTP/1.1\r\nhost: localhost:{port}\r\nx-grpc-web: 1\r\n"
    head += f"content-type: application/grpc-web+proto\r\ncookie: carrel-session={token}\r\n"
    writer.write(f"{head}content-length: {len(body)}\r\n\r\n".encode() + body)
    await reader.readuntil(b"s-0")
    return reader, writer


async def seconds_until_all_see_a_booking(library, port, tokens):
    tls = ssl.create_default_context(cafile=library.ground.authority)
    pages = []
    for token in tokens:
        pages += await asyncio.gather(*(open_page(port, tls, token) for _ in range(PAGES // len(tokens))))
    began = time.monotonic()
    library.book(library.admin, 0)
    await asyncio.gather(*(reader.readuntil(b"s-0") for reader, _ in pages))
    seconds = time.monotonic() - began
    for _, writer in pages:
        writer.transport.abort()
    return seconds


@pytest.mark.parametrize("example", ["nginx.conf", "apache.conf", "Caddyfile", "haproxy.cfg"])
def test_a_thousand_pages_see_a_change_within_a_second(ground, example):
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    library, port = Library(ground, CARREL_TRUSTED_PROXIES="127.0.0.1"), next(PORTS)
    site = f"https://localhost:{port}"
    library.set(pageAddress=f"{site}/library")
    start_proxy(ground, library, example, port)

    links = re.findall(
        r' (?:href|src)="([^"]+)"', requests.get(f"{site}/library/seats/main", verify=ground.authority).text
    )
    assert links and all(
        link.startswith("/library/") and requests.get(site + link, verify=ground.authority).ok for link in links
    )
    assert "live streams arrive" in library.first.command("admin", "doctor", code=None)

    tokens = [library.person(f"reader-{number}") for number in range(40)]
    seconds = asyncio.run(asyncio.wait_for(seconds_until_all_see_a_booking(library, port, tokens), 60))
    print(f"FIGURE {example}: {PAGES} pages in {seconds:.2f} s")
    assert seconds < 1
