"""The host name of a check is normalized in the Host header, in the TLS handshake and for the certificate."""

import asyncio
import ssl
from typing import Any

import pytest

from tests.checks.conftest import Serve
from tests.checks.web_servers import responding, serve
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio


def strict(context: ssl.SSLContext, name: str) -> ssl.SSLContext:
    """Aborts the handshake if it is not for exactly that name."""

    def choose(connection: object, requested: str | None, context: object) -> int | None:
        return None if requested == name else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME

    context.sni_callback = choose  # type: ignore[assignment]
    return context


async def check(context: ssl.SSLContext, **fields: Any) -> tuple[Observation, str]:
    """The check's result, and the Host header."""
    heads: list[bytes] = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        heads.append(head)
        await responding("200 OK")(head, writer)

    monitor = Monitor.model_validate({"name": "web", "protocol": "https", "timeout": 30, **fields})
    async with serve(answer, tls=context) as port:
        seen = await NetworkProber().check(monitor, "127.0.0.1", port)
    return seen, heads[0].partition(b"Host: ")[2].split()[0].decode() if heads else ""


HOSTS = {
    "www.example.com.": "www.example.com",
    "WWW.Example.com": "www.example.com",
    "bücher.example": "xn--bcher-kva.example",
}


@pytest.mark.usefixtures("trusted")
@pytest.mark.parametrize("verify", [False, True])
@pytest.mark.parametrize(("written", "sent"), HOSTS.items())
async def test_host_name_is_normalized(certified: Serve, written: str, sent: str, verify: bool) -> None:
    seen, header = await check(strict(certified(sent), sent), host=written, verify=verify)
    assert seen.ok, seen.detail
    assert header == sent


@pytest.mark.parametrize("host", ["www..example.com", "a" * 64 + ".example", "*.example.com"])
async def test_invalid_stored_host_is_sent_without_server_name_indication(tls: ssl.SSLContext, host: str) -> None:
    seen, header = await check(tls, host=host)
    assert seen.ok, seen.detail
    assert header == host


@pytest.mark.parametrize("there", ["http://WWW.Example.com./new", "http://www.example.com/new"])
async def test_redirect_to_another_spelling_of_the_host_keeps_the_address(there: str) -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        old = head.startswith(b"GET /old ")
        await (responding("302 Found", b"", f"Location: {there}") if old else responding("200 OK", b"found"))(
            head, writer
        )

    fields = {"host": "www.example.com", "path": "/old", "follow_redirects": True, "body_text": "found"}
    monitor = Monitor.model_validate({"name": "web", "protocol": "http", "timeout": 30, **fields})
    async with serve(answer) as port:
        seen = await NetworkProber().check(monitor, "127.0.0.1", port)
    assert seen.ok, seen.detail
