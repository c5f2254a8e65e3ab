"""A grpc check: does the server's health service report that it is serving?"""

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
import pytest
import trustme
from grpc_health.v1 import health, health_pb2_grpc
from grpc_health.v1.health_pb2 import HealthCheckResponse

from tests.checks.web_servers import responding, serve
from trunkline import __version__
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.grpc import GrpcMonitor
from trunkline.documents.monitors.requests import HttpReply

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

LONG = "x" * 300
SERVICES = {
    "": "SERVING",
    "shop.Cart": "SERVING",
    "shop.Pay": "NOT_SERVING",
    "shop.New": "UNKNOWN",
    LONG: "SERVING",
}


def calling(**fields: Any) -> GrpcMonitor:
    return GrpcMonitor.model_validate({"name": "shop", "protocol": "grpc", "timeout": 30, **fields})


@pytest.fixture(scope="module")
def ports(authority: trustme.CA) -> Iterator[dict[str, int]]:
    """A gRPC server on three ports: plain text on both loopback addresses, and TLS."""
    server = grpc.server(ThreadPoolExecutor(2))
    servicer = health.HealthServicer()
    for service, state in SERVICES.items():
        servicer.set(service, HealthCheckResponse.ServingStatus.Value(state))
    health_pb2_grpc.add_HealthServicer_to_server(servicer, server)
    shown = authority.issue_cert("grpc.example.com")
    pair = (shown.private_key_pem.bytes(), shown.cert_chain_pems[0].bytes())
    secure = server.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials([pair]))
    plain = {host: server.add_insecure_port(f"{host}:0") for host in ("127.0.0.1", "[::1]")}
    server.start()
    yield {**plain, "secure": secure}
    server.stop(None).wait()


STATES = [
    ({}, True, "SERVING in "), ({"service": "shop.Cart"}, True, "SERVING in "), ({"service": LONG}, True, "SERVING in"),
    ({"service": "shop.Pay"}, False, "NOT_SERVING"), ({"service": "shop.New"}, False, "UNKNOWN"),
    ({"service": "shop.Nobody"}, False, "gRPC status 5: the server knows no such service"),
]  # fmt: skip


@pytest.mark.parametrize(("fields", "ok", "message"), STATES, ids=range(len(STATES)))
@pytest.mark.parametrize("host", ["127.0.0.1", "[::1]"])
async def test_only_a_serving_service_is_up(
    ports: dict[str, int], host: str, fields: dict[str, Any], ok: bool, message: str
) -> None:
    seen = await NetworkProber().check(calling(**fields), host.strip("[]"), ports[host])
    assert seen.ok is ok, seen.detail
    assert seen.detail.startswith(message)
    assert seen.latency is not None


async def test_server_is_called_over_tls(ports: dict[str, int]) -> None:
    assert (await NetworkProber().check(calling(tls=True), "127.0.0.1", ports["secure"])).ok
    seen = await NetworkProber().check(calling(tls=True, verify=True), "127.0.0.1", ports["secure"])
    assert seen.detail.startswith("its certificate is not trusted: ")


@pytest.mark.usefixtures("trusted")
async def test_trusted_server_with_that_name_is_called_over_tls(ports: dict[str, int]) -> None:
    monitor = calling(tls=True, verify=True, host="grpc.example.com")
    seen = await NetworkProber().check(monitor, "127.0.0.1", ports["secure"])
    assert seen.ok, seen.detail


@pytest.mark.parametrize("port", ["127.0.0.1", "secure"])
async def test_tls_on_one_side_only_fails_with_a_clear_message(ports: dict[str, int], port: str) -> None:
    seen = await NetworkProber().check(calling(tls=port != "secure"), "127.0.0.1", ports[port])
    assert not seen.ok
    assert "Error:" not in seen.detail


async def test_server_without_a_health_service_is_reported() -> None:
    server = grpc.server(ThreadPoolExecutor(1))
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    seen = await NetworkProber().check(calling(), "127.0.0.1", port)
    server.stop(None)
    assert (seen.ok, seen.detail) == (False, "gRPC status 12: the server has no health service (grpc.health.v1)")


async def test_server_with_http_1_only_is_not_a_grpc_server() -> None:
    async with serve(responding("400 Bad Request")) as port:
        seen = await NetworkProber().check(calling(), "127.0.0.1", port)
    assert (seen.ok, seen.detail) == (False, "this port speaks HTTP/1, not HTTP/2")


async def send_garbage(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    writer.write(b"SSH-2.0-OpenSSH_9.2\r\n")
    await reader.read()
    writer.close()


async def send_invalid_settings(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    writer.write(b"\0\0\1\4\0\0\0\0\0x")  # SETTINGS of one byte
    await reader.read()
    writer.close()


async def close_connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    await reader.read(10_000)
    writer.close()


async def send_goaway(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    settings = b"\0\0\0\4\0\0\0\0\0"
    goodbye = b"\0\0\x08\7\0\0\0\0\0" + b"\0\0\0\0" + b"\0\0\0\x0b"
    writer.write(settings + goodbye)
    await reader.read()
    writer.close()


NO_ANSWERS = [
    (send_garbage, "invalid or incomplete HTTP/2 response"),
    (send_invalid_settings, "invalid or incomplete HTTP/2 response"),
    (close_connection, "the server closed the connection without a response"),
    (send_goaway, "the server aborted the response: enhance your calm"),
]


@pytest.mark.parametrize(("server", "message"), NO_ANSWERS)
async def test_invalid_responses_fail_with_a_clear_message(server: Any, message: str) -> None:
    async with await asyncio.start_server(server, "127.0.0.1", 0) as listening:
        seen = await NetworkProber().check(calling(), "127.0.0.1", listening.sockets[0].getsockname()[1])
    assert not seen.ok
    assert seen.detail.startswith(message)


async def test_server_that_never_responds_fails_at_the_timeout() -> None:
    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.read()
        writer.close()

    async with await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        seen = await NetworkProber().check(calling(timeout=0.2), "127.0.0.1", server.sockets[0].getsockname()[1])
    assert (seen.ok, seen.detail) == (False, "no answer within 0.2 s")


OK = {"grpc-status": "0"}
REPLIES = {
    "serving": (HttpReply(200, 0.1, body=b"\0\0\0\0\2\x08\1", trailers=OK), True, "SERVING in 100 ms"),
    "no state": (HttpReply(200, 0.1, body=b"\0\0\0\0\0", trailers=OK), False, "UNKNOWN"),
    "a new state": (HttpReply(200, 0.1, body=b"\0\0\0\0\2\x08\7", trailers=OK), False, "not a HealthCheckResponse"),
    "cut": (HttpReply(200, 0.1, body=b"\0\0\0\0\2\x08", trailers=OK), False, "not a HealthCheckResponse"),
    "another field": (HttpReply(200, 0.1, body=b"\0\0\0\0\2\x10\1", trailers=OK), False, "not a HealthCheckResponse"),
    "compressed": (HttpReply(200, 0.1, body=b"\1\0\0\0\2\x08\1", trailers=OK), False, "not a HealthCheckResponse"),
    "empty": (HttpReply(200, 0.1, trailers=OK), False, "not a HealthCheckResponse"),
    "no gRPC": (HttpReply(200, 0.1), False, "the reply is not gRPC"),
    "a proxy": (HttpReply(502, 0.1), False, "HTTP 502: this is not a gRPC server"),
    "a failure": (HttpReply(200, 0.1, {"grpc-status": "14", "grpc-message": "busy%21"}), False, "gRPC status 14"),
    "a late failure": (
        HttpReply(200, 0.1, body=b"\0\0\0\0\2\x08\1", trailers={"grpc-status": "2"}),
        False,
        "gRPC status 2",
    ),
}


@pytest.mark.parametrize(("reply", "ok", "message"), REPLIES.values(), ids=REPLIES)
def test_reply_is_judged_by_status_and_state(reply: HttpReply, ok: bool, message: str) -> None:
    finding = calling().judge(reply)
    assert finding.ok is ok
    assert message in str(finding.reason)


async def test_the_call_says_that_it_is_a_monitor() -> None:
    agents = []

    class Recording(health.HealthServicer):
        def Check(self, request: Any, context: Any) -> Any:  # noqa: N802
            agents.append(dict(context.invocation_metadata()).get("user-agent"))
            return super().Check(request, context)

    server = grpc.server(ThreadPoolExecutor(1))
    health_pb2_grpc.add_HealthServicer_to_server(Recording(), server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        await NetworkProber().check(calling(), "127.0.0.1", port)
    finally:
        server.stop(None).wait()
    assert agents == [f"trunkline-monitor/{__version__}"]
