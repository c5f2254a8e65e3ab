"""The TLS name, authority and client certificate of a monitor, over HTTPS and gRPC."""

import asyncio
import ssl
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any

import grpc
import pytest
import trustme
from grpc_health.v1 import health, health_pb2_grpc

from tests.checks.conftest import Serve
from tests.checks.web_servers import responding, serve
from tests.support.certificates import client_fields
from tests.support.given import monitor
from trunkline.checks.prober import NetworkProber
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]


async def check(port: int, protocol: str = "https", **fields: Any) -> Observation:
    return await NetworkProber().check(monitor(protocol=protocol, timeout=30, **fields), "127.0.0.1", port)


def trusting(authority: trustme.CA) -> dict[str, Any]:
    return {"verify": True, "ca_certificate": f"# 内部\n{authority.cert_pem.bytes().decode()}"}


async def test_the_tls_name_is_verified_and_the_host_header_stays(certified: Serve, authority: trustme.CA) -> None:
    heads = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        heads.append(head)
        await responding("200 OK")(head, writer)

    async with serve(answer, tls=certified("inner.example")) as port:
        assert (await check(port, host="www.example.com", tls_name="Inner.Example.", **trusting(authority))).ok
        assert "not valid for" in (await check(port, host="www.example.com", **trusting(authority))).detail
    assert b"Host: www.example.com\r\n" in heads[0]


@pytest.mark.usefixtures("trusted")
async def test_an_own_authority_replaces_those_of_the_system(certified: Serve) -> None:
    async with serve(responding("200 OK"), tls=certified("127.0.0.1")) as port:
        assert (await check(port, verify=True)).ok
        assert "not signed by a CA" in (await check(port, **trusting(trustme.CA()))).detail


async def test_another_host_gets_no_client_certificate(certified: Serve, authority: trustme.CA) -> None:
    context = certified("127.0.0.1")
    context.verify_mode = ssl.CERT_OPTIONAL
    authority.configure_trust(context)
    presented = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        presented.append(bool(writer.get_extra_info("peercert")))
        locations = ["/again", f"https://127.0.0.2:{other_port}/", "/"]
        await responding(
            "302 Found" if len(presented) < 3 else "200 OK", b"", f"Location: {locations[len(presented) - 1]}"
        )(head, writer)

    async with serve(answer, tls=context) as port, serve(answer, "127.0.0.2", context) as other_port:
        assert (await check(port, follow_redirects=True, **client_fields(authority))).ok
    assert presented == [True, True, False]


async def test_an_expired_client_certificate_does_not_count_against_the_server(authority: trustme.CA) -> None:
    expired = client_fields(authority, not_after=datetime.now(UTC) - timedelta(days=1))
    async with serve(responding("200 OK")) as port:
        with pytest.raises(CannotProbe, match="client certificate has expired"):
            await check(port, **expired)


async def test_a_grpc_server_gets_the_client_certificate(authority: trustme.CA) -> None:
    server = grpc.server(ThreadPoolExecutor(1))
    health_pb2_grpc.add_HealthServicer_to_server(health.HealthServicer(), server)
    issued = authority.issue_cert("grpc.internal")
    pair = (issued.private_key_pem.bytes(), issued.cert_chain_pems[0].bytes())
    credentials = grpc.ssl_server_credentials([pair], authority.cert_pem.bytes(), require_client_auth=True)
    port = server.add_secure_port("127.0.0.1:0", credentials)
    server.start()
    try:
        fields = {"tls": True, "tls_name": "grpc.internal", **trusting(authority)}
        assert (await check(port, "grpc", **fields, **client_fields(authority))).ok
        assert not (await check(port, "grpc", **fields)).ok
    finally:
        server.stop(None).wait()
