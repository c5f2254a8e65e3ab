"""What an http check sends: method, headers and body; and which of them follow a redirect."""

import asyncio
from typing import Any

import pytest
from pydantic import ValidationError

from tests.checks.web_servers import Answer, responding, serve
from tests.support import given
from trunkline import __version__
from trunkline.checks.name_request import fetch_page
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.http import HttpMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import HttpReply
from trunkline.errors import CannotProbe
from trunkline.health.observation import Task
from trunkline.health.web.shared_names import NameCheck

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

SECRET = {"Authorization": "Bearer x"}


def web(**fields: Any) -> HttpMonitor:
    return given.as_stored(HttpMonitor, {"name": "web", "protocol": "http", "timeout": 30, **fields})


class Recorder:
    """A server that records every request; it responds by path, or with 200."""

    def __init__(self, **answers: Answer) -> None:
        self.requests: list[str] = []
        self._answers = answers

    async def __call__(self, head: bytes, writer: asyncio.StreamWriter) -> None:
        self.requests.append(head.decode())
        path = head.split()[1].decode().strip("/")
        await self._answers.get(path, responding("200 OK"))(head, writer)

    def header(self, name: str, number: int = 0) -> str | None:
        """The value of a header in one of the requests."""
        lines = [line.partition(": ") for line in self.requests[number].split("\r\n")]
        return next((value for header_name, _, value in lines if header_name.lower() == name), None)


async def check(server: Recorder, **fields: Any) -> None:
    async with serve(server) as port:
        assert (await NetworkProber().check(web(**fields), "127.0.0.1", port)).ok


async def test_checks_redirects_and_requests_for_home_pages_say_that_they_are_a_monitor() -> None:
    server = Recorder(old=responding("302 Moved", b"", "Location: /new"))
    await check(server, path="/old", follow_redirects=True)
    async with serve(server) as port:
        page = NameCheck("www.example.com", "www.example.com/A", Task("a", "web", port))
        await fetch_page(NetworkProber(), page, web(), "127.0.0.1")
    assert [server.header("user-agent", number) for number in range(3)] == [f"trunkline-monitor/{__version__}"] * 3


async def test_headers_come_from_environment_variables(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TRUNKLINE_HEADER_SHOP", "Bearer x\n")
    server = Recorder()
    await check(server, headers={"X-Probe": "trunkline"}, header_env={"Authorization": "TRUNKLINE_HEADER_SHOP"})
    assert (server.header("authorization"), server.header("x-probe")) == ("Bearer x", "trunkline")


@pytest.mark.parametrize(("value", "reason"), [(None, "is not set"), (" ", "is not set"), ("x\ny", "no header can")])
async def test_an_unusable_variable_is_no_failure_of_the_server(
    value: str | None, reason: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    if value:
        monkeypatch.setenv("TRUNKLINE_HEADER_SHOP", value)
    server = Recorder()
    with pytest.raises(CannotProbe, match=f"TRUNKLINE_HEADER_SHOP for the header Cookie .*{reason}"):
        await check(server, header_env={"Cookie": "TRUNKLINE_HEADER_SHOP"})
    assert server.requests == []


def test_agents_of_earlier_versions_accept_monitors_without_variables() -> None:
    assert "header_env" not in web().model_dump()
    assert "header_env" in web(header_env={"Cookie": "TRUNKLINE_HEADER_A"}).model_dump()


@pytest.mark.parametrize(
    ("fields", "problem"),
    [
        ({"header_env": {"Cookie": "AWS_SECRET_ACCESS_KEY"}}, "must begin with TRUNKLINE_HEADER_"),
        ({"headers": {"cookie": "x"}, "header_env": {"Cookie": "TRUNKLINE_HEADER_A"}}, "cookie is listed twice"),
    ],
)
def test_other_variables_cannot_be_sent(fields: dict[str, Any], problem: str) -> None:
    with pytest.raises(ValidationError, match=problem):
        web(**fields)


@pytest.mark.parametrize("method", ["GET", "HEAD", "POST", "PUT", "OPTIONS"])
async def test_request_uses_the_configured_method(method: str) -> None:
    server = Recorder()
    await check(server, method=method)
    assert server.requests[0].startswith(f"{method} / HTTP/1.1\r\n")
    assert server.header("content-length") == ("0" if method in ("POST", "PUT") else None)


async def test_body_is_sent_with_its_length_in_bytes() -> None:
    bodies: list[bytes] = []

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        head = await reader.readuntil(b"\r\n\r\n")
        bodies.append(await reader.readexactly(int(head.lower().partition(b"content-length: ")[2].split()[0])))
        await responding("200 OK")(head, writer)
        writer.close()

    async with await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        seen = await NetworkProber().check(web(method="POST", request_body='{"q": "联通"}'), "127.0.0.1", port)
    assert seen.ok
    assert bodies == ['{"q": "联通"}'.encode()]


async def test_configured_headers_are_sent_and_replace_the_defaults() -> None:
    server = Recorder()
    await check(server, headers={**SECRET, "user-agent": "probe"})
    assert (server.header("authorization"), server.header("user-agent")) == ("Bearer x", "probe")
    assert server.requests[0].lower().count("user-agent") == 1


@pytest.mark.parametrize(
    ("text", "sent"), [(None, "gzip, br;q=0.9, zstd"), ("well", "gzip")], ids=["not searched", "searched"]
)
async def test_searched_body_is_requested_only_in_supported_encodings(text: str | None, sent: str) -> None:
    server = Recorder(page=responding("200 OK", b"all is well"))
    async with serve(server) as port:
        monitor = web(path="/page", headers={"accept-encoding": "gzip, br;q=0.9, zstd"}, body_text=text)
        await NetworkProber().check(monitor, "127.0.0.1", port)
    assert server.header("accept-encoding") == sent


METHODS = [  # first method, status, next method
    ("GET", 301, "GET"), ("POST", 301, "GET"), ("POST", 302, "GET"), ("PUT", 302, "PUT"), ("POST", 303, "GET"),
    ("PUT", 303, "GET"), ("HEAD", 303, "HEAD"), ("POST", 307, "POST"), ("POST", 308, "POST"),
]  # fmt: skip


@pytest.mark.parametrize(("method", "status", "then"), METHODS)
async def test_method_after_a_redirect_depends_on_the_status(method: str, status: int, then: str) -> None:
    server = Recorder(old=responding(f"{status} Moved", b"", "Location: /new"))
    await check(server, path="/old", method=method, follow_redirects=True, headers=SECRET)
    assert [request.split()[0] for request in server.requests] == [method, then]
    assert server.header("authorization", 1) == "Bearer x"


@pytest.mark.parametrize("status", [300, 304, 305])
async def test_location_header_of_other_statuses_is_ignored(status: int) -> None:
    server = Recorder(old=responding(f"{status} Odd", b"", "Location: /new"))
    await check(server, path="/old", follow_redirects=True)
    assert len(server.requests) == 1


async def test_configured_headers_are_not_sent_to_another_host_after_a_redirect() -> None:
    there = Recorder()
    async with serve(there) as elsewhere:
        recorder = Recorder(old=responding("307 Moved", b"", f"Location: http://localhost:{elsewhere}/new"))
        await check(recorder, path="/old", method="POST", request_body="x", follow_redirects=True, headers=SECRET)
    assert (there.header("authorization"), there.header("content-length")) == (None, "0")
    assert there.header("host") == f"localhost:{elsewhere}"


async def test_relative_redirect_keeps_the_port_whatever_the_host_header_says() -> None:
    server = Recorder(old=responding("302 Moved", b"", "Location: new?q=移"))
    await check(server, path="/old", host="www.example.com", follow_redirects=True)
    assert server.requests[1].startswith("GET /new?q=%E7%A7%BB HTTP/1.1\r\nHost: www.example.com\r\n")


NOWHERE = {
    "ftp://www.example.com/": "it redirects to an invalid URL, or one that is not HTTP",
    "http://[": "it redirects to an invalid URL, or one that is not HTTP",
    "http://a:99999/": "it redirects to an invalid URL, or one that is not HTTP",
    "https:///x": "it redirects to an invalid URL, or one that is not HTTP",
    "http://no%20such%20name/": "its name cannot be resolved: ",
}


@pytest.mark.parametrize(("location", "message"), NOWHERE.items())
async def test_redirect_without_a_valid_target_fails_with_a_clear_message(location: str, message: str) -> None:
    async with serve(responding("302 Moved", b"", f"Location: {location}")) as port:
        seen = await NetworkProber().check(web(follow_redirects=True), "127.0.0.1", port)
    assert not seen.ok
    assert seen.detail.startswith(message)


@pytest.mark.parametrize(
    ("host", "location", "next_host", "port"),
    [
        ("www.example.com", "https://www.example.com:443/", "www.example.com", 443),
        ("www.example.com", "http://other.example.com:80/", "other.example.com", 80),
        ("www.example.com", "https://[::1]:443/", "[::1]", 443),
        ("www.example.com", "https://www.example.com:80/", "www.example.com:80", 80),
        ("www.example.com", "http://www.example.com:80/new", "www.example.com", 8080),
        ("www.example.com:80", "/new", "www.example.com:80", 8080),
    ],
)
async def test_a_redirect_puts_no_default_port_into_the_host_header(
    monkeypatch: pytest.MonkeyPatch, host: str, location: str, next_host: str, port: int
) -> None:
    hops = []

    async def send(hop: Any, *_: object) -> tuple[HttpReply, None]:
        hops.append((hop.host, hop.port))
        return HttpReply(301, 0.0, {"location": location}) if len(hops) == 1 else HttpReply(200, 0.0), None

    monkeypatch.setattr("trunkline.checks.http._send", send)
    monitor = web(host=host, follow_redirects=True)
    await NetworkProber().check(monitor, "127.0.0.1", 8080)
    assert hops == [(host, 8080), (next_host, port)]


@pytest.mark.parametrize(
    ("fields", "sent"),
    [
        ({}, "gzip"),
        ({"body_text": "well"}, "gzip"),
        ({"headers": SECRET}, "gzip"),
        ({"headers": {"accept-encoding": "identity"}}, "identity"),
        ({"headers": {"Range": "bytes=100-199"}}, "identity"),
        ({"pattern": "Content-Length: 2"}, "identity"),
        ({"absent_pattern": "Content-Length: 0"}, "identity"),
    ],
)
async def test_gzip_is_requested_unless_it_could_change_the_result(fields: dict[str, Any], sent: str) -> None:
    server = Recorder()
    async with serve(server) as port:
        await NetworkProber().check(web(**fields), "127.0.0.1", port)
    assert server.header("accept-encoding") == sent


@pytest.mark.parametrize("suffix", ["", ":8088"])
async def test_a_shared_name_is_asked_for_with_the_port_in_the_monitors_host(suffix: str) -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        is_known = f"Host: shop.example.com{suffix}\r\n" in head.decode()
        await responding("200 OK" if is_known else "503 No")(head, writer)

    monitor = Monitor.model_validate({"name": "web", "protocol": "http", "host": f"www.example.com{suffix}"})
    async with serve(answer) as port:
        page = NameCheck("shop.example.com", "shop.example.com/A", Task("a", "web", port))
        assert (await fetch_page(NetworkProber(), page, monitor, "127.0.0.1")).status == 200
