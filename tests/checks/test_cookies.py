"""A check that follows redirects keeps cookies until it ends, and returns them only to the host that set them."""

import asyncio

import pytest

from tests.checks.web_servers import responding, serve
from tests.support import given
from trunkline.checks.cookies import MAX_HEADER_LENGTH
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.http import HttpMonitor

pytestmark = pytest.mark.anyio


async def cookies_sent(cookies: list[str], location: str = "/next", **fields: object) -> list[str]:
    """The header Cookie of each request of two checks. The page / sets the cookies and redirects."""
    sent = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        _, _, rest = head.decode().partition("\r\nCookie: ")
        sent.append(rest.partition("\r\n")[0])
        headers = [f"Location: {location.format(port=port)}", *(f"Set-Cookie: {cookie}" for cookie in cookies)]
        response = responding("302 Found", b"", *headers) if head.startswith(b"GET / ") else responding("200 OK")
        await response(head, writer)

    site = {"name": "web", "protocol": "http", "host": "www.example.com", "follow_redirects": True, "timeout": 60}
    monitor = given.as_stored(HttpMonitor, site | fields)
    prober = NetworkProber()
    async with serve(answer) as port:
        for _ in range(2):
            assert (await prober.check(monitor, "127.0.0.1", port)).ok
    return sent


@pytest.mark.parametrize(
    ("cookies", "returned"),
    [
        (["a=1", "b=2; Path=/; HttpOnly; Expires=Wed, 01 Jan 2200 00:00:00 GMT"], "a=1; b=2"),
        (["a=1; Domain=example.com"], "a=1"),
        (["a=1; Domain=example.net", "b=2; Path=/other", "c=3; Secure", "d=4; Max-Age=0"], ""),
        (["a=\x01", "b=é", "", "=", f"c={'x' * 5000}", "d=4"], "d=4"),
    ],
)
async def test_cookies_are_returned_within_one_check(cookies: list[str], returned: str) -> None:
    assert await cookies_sent(cookies) == ["", returned, "", returned]


async def test_another_host_gets_no_cookie() -> None:
    assert await cookies_sent(["a=1"], "http://127.0.0.1:{port}/next") == [""] * 4


async def test_cookies_are_added_to_those_of_the_monitor() -> None:
    sent = await cookies_sent(["b=new"], headers={"Cookie": "a=1; b=old"})
    assert sent[:2] == ["a=1; b=old", "a=1; b=new"]


async def test_the_size_of_the_header_is_limited() -> None:
    sent = await cookies_sent([f"c{number}={'x' * 1000}" for number in range(100)])
    assert 0 < len(sent[1]) <= MAX_HEADER_LENGTH


@pytest.mark.parametrize(
    "attribute", ["expires=Thu, 01 Jxx 2030 00:00:00 GMT", f"max-age={'9' * 400}"], ids=["month", "age"]
)
async def test_a_malformed_cookie_is_quiet_and_spares_the_others(
    attribute: str, recwarn: pytest.WarningsRecorder
) -> None:
    sent = await cookies_sent([f"a=1; {attribute}", "b=2"])
    assert "b=2" in sent[1]
    assert not [warning for warning in recwarn if "cookiejar" in str(warning.message)]
