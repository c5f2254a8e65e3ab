"""A failed TLS handshake is described by what it means for the operator."""

import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
import trustme

from tests.checks.conftest import Serve
from tests.checks.web_servers import responding, serve
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

HOST = "www.example.com"


async def check(port: int, protocol: str = "https", **fields: Any) -> Observation:
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "host": HOST, "timeout": 30, **fields})
    return await NetworkProber().check(monitor, "127.0.0.1", port)


@contextmanager
def greeting(data: bytes, tls: ssl.SSLContext | None = None) -> Iterator[int]:
    """Answers the first data of one connection with these bytes, or with a TLS handshake, and closes it. asyncio's
    servers would not send the alert of a failed handshake."""

    def answer() -> None:
        with suppress(OSError), listener.accept()[0] as connection:
            if tls:
                tls.wrap_socket(connection, server_side=True).recv(1)
            else:
                connection.recv(10_000)
                connection.sendall(data)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=answer)
        thread.start()
        yield listener.getsockname()[1]
        thread.join()


NO_TLS = [
    b"HTTP/1.1 400 Bad Request\r\n\r\n",
    b"SSH-2.0-OpenSSH_9.2\r\n",
    b"220 mail.example.com ESMTP\r\n",
    b"\0\0\0\4\0\0\0\0\0",
]


@pytest.mark.parametrize("data", NO_TLS)
@pytest.mark.parametrize(("protocol", "fields"), [("https", {}), ("https", {"verify": True}), ("grpc", {"tls": True})])
async def test_port_without_tls_is_recognized(data: bytes, protocol: str, fields: dict[str, Any]) -> None:
    with greeting(data) as port:
        seen = await check(port, protocol, **fields)
    assert (seen.ok, seen.detail) == (False, "this port does not speak TLS")


@pytest.mark.parametrize("protocol", ["http", "grpc"])
async def test_port_with_tls_is_recognized(protocol: str) -> None:
    with greeting(b"\x15\x03\x01\0\2\2\x46") as port:
        seen = await check(port, protocol)
    assert (seen.ok, seen.detail) == (False, "this port speaks TLS, which the monitor does not use")


async def test_server_that_closes_the_connection_is_not_called_reset() -> None:
    with greeting(b"") as port:
        seen = await check(port)
    assert (seen.ok, seen.detail) == (False, "the server closed the connection during the TLS handshake")


def refusing(context: ssl.SSLContext, alert: ssl.AlertDescription) -> ssl.SSLContext:
    context.sni_callback = lambda connection, name, context: alert
    return context


@pytest.mark.filterwarnings("ignore:ssl.TLSVersion")
async def test_alerts_of_the_server_are_explained(certified: Serve) -> None:
    needs_certificate = certified(HOST)
    old = certified(HOST)
    needs_certificate.verify_mode = ssl.CERT_REQUIRED
    old.set_ciphers("DEFAULT:@SECLEVEL=0")
    old.minimum_version = ssl.TLSVersion.TLSv1
    old.maximum_version = ssl.TLSVersion.TLSv1_1
    contexts = {
        "the server refuses the host name in the TLS handshake (SNI)": refusing(
            certified(HOST), ssl.AlertDescription.ALERT_DESCRIPTION_UNRECOGNIZED_NAME
        ),
        "the server refuses the TLS handshake": refusing(
            certified(HOST), ssl.AlertDescription.ALERT_DESCRIPTION_HANDSHAKE_FAILURE
        ),
        "the server ends the TLS handshake with an internal error": refusing(
            certified(HOST), ssl.AlertDescription.ALERT_DESCRIPTION_INTERNAL_ERROR
        ),
        "the server requires a client certificate": needs_certificate,
        "the server supports no TLS version that this check permits": old,
    }
    for message, context in contexts.items():
        with greeting(b"", context) as port:
            seen = await check(port, verify=context is old)
        assert (seen.ok, seen.detail[: len(message)]) == (False, message)


DAY = timedelta(days=1)


@pytest.mark.usefixtures("trusted")
async def test_reasons_not_to_trust_a_certificate_are_distinguished(certified: Serve) -> None:
    now = datetime.now(UTC)
    unknown = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA().issue_cert(HOST).configure_cert(unknown)
    contexts = {
        f"the certificate is not valid for '{HOST}'": certified("www.example.org"),
        "the certificate has expired": certified(HOST, not_after=now - DAY),
        "the certificate is not valid yet": certified(HOST, not_before=now + DAY),
        "it is not signed by a CA that this check trusts, or the server does not send the intermediate "
        "certificates, as in fullchain.pem; without verification, the page works (HTTP 200)": unknown,
    }
    for cause, context in contexts.items():
        async with serve(responding("200 OK"), tls=context) as port:
            seen = await check(port, verify=True)
        assert (seen.ok, seen.detail) == (False, f"its certificate is not trusted: {cause}")
