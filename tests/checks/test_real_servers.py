"""The examples of the manual against real Redis and nginx."""

import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import trustme

from tests.support.certificates import client_fields
from tests.support.ports import free_port
from tests.support.real_servers import from_the_manual, program, running_nginx, running_server
from tests.support.waiting import TIMEOUT
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

REDIS = TcpMonitor(name="Redis", protocol="tcp", port=6379, timeout=30)


async def check(monitor: Monitor, port: int, **changes: object) -> Observation:
    return await NetworkProber().check(monitor.model_copy(update=changes), "127.0.0.1", port)


@contextmanager
def redis(folder: Path, *options: str) -> Iterator[int]:
    port = free_port()
    command = [program("redis-server"), "--bind", "127.0.0.1", "--port", str(port), "--dir", str(folder), *options]
    with running_server(command, port, folder / "redis.log"):
        yield port


async def test_redis_is_up_only_after_it_has_loaded_its_data(tmp_path: Path) -> None:
    monitor = REDIS
    with redis(tmp_path) as port, socket.create_connection(("127.0.0.1", port), TIMEOUT) as client:
        assert (await check(monitor, port)).ok
        keys = b"".join(b"SET key%d %s\r\n" % (number, os.urandom(600).hex().encode()) for number in range(1000))
        client.sendall(keys + b"SAVE\r\nQUIT\r\n")
        assert client.makefile("rb").read() == b"+OK\r\n" * 1002
    slowly = ["--key-load-delay", "100000", "--loading-process-events-interval-bytes", "1024"]
    with redis(tmp_path, *slowly) as port:
        assert (await check(monitor, port, send="hex:")).ok, "a plain connection does not notice it"
        loading = await check(monitor, port)
    assert not loading.ok
    assert loading.detail.startswith("received '-LOADING Redis is loading the dataset in memory")


async def test_redis_with_a_password_needs_the_right_one(tmp_path: Path) -> None:
    with_password = from_the_manual("Redis-primary")
    with redis(tmp_path, "--requirepass", "my-password") as port:
        assert (await check(with_password, port)).ok
        wrong = await check(with_password, port, send="AUTH other\r\nPING\r\n")
    assert not wrong.ok
    assert wrong.detail.startswith("received '-WRONGPASS ")


async def test_a_replica_of_redis_is_not_the_primary(tmp_path: Path) -> None:
    with redis(tmp_path, "--requirepass", "my-password", "--replicaof", "127.0.0.1", str(free_port())) as port:
        replica = await check(from_the_manual("Redis-primary"), port)
    assert not replica.ok
    assert "role:slave" in replica.detail
    assert replica.detail.endswith("(expected a match for the pattern 'role:master')")


async def test_a_password_that_redis_repeats_is_not_shown(tmp_path: Path) -> None:
    with redis(tmp_path, "--rename-command", "AUTH", "") as port:
        refused = await check(from_the_manual("Redis-primary"), port)
    assert refused.detail.startswith("received \"-ERR unknown command '(hidden)', with args beginning with: '(hidden)")
    assert "password" not in refused.detail


@pytest.fixture(scope="module")
def nginx(authority: trustme.CA, tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    """Its port. With client certificates, nginx requires the Host header to equal the TLS name."""
    with running_nginx(authority, tmp_path_factory.mktemp("nginx")) as port:
        yield port


async def test_nginx_accepts_only_a_client_certificate_of_its_authority(nginx: int, authority: trustme.CA) -> None:
    fields = {"ca_certificate": authority.cert_pem.bytes().decode(), "status_codes": (200,), "host": "billing.internal"}
    monitor = from_the_manual("Billing").model_copy(update=fields | client_fields(authority.create_child_ca()))
    assert (await check(monitor, nginx, pattern="CN=checks.* at billing.internal")).ok
    without = await check(monitor, nginx, client_certificate=None, client_key=None)
    foreign = await check(monitor, nginx, **client_fields(trustme.CA()))
    assert [without.detail, foreign.detail] == ["HTTP 400 (expected 200)"] * 2


async def test_nginx_gets_the_tls_name_and_is_verified_by_the_own_authority(nginx: int, authority: trustme.CA) -> None:
    fields = {"ca_certificate": authority.cert_pem.bytes().decode(), "status_codes": (200,), "host": "billing.internal"}
    monitor = from_the_manual("Billing").model_copy(update=fields | client_fields(authority))
    assert "refuses the host name" in (await check(monitor, nginx, tls_name="other.internal")).detail
    assert "not signed by a CA" in (await check(monitor, nginx, ca_certificate=None)).detail


async def test_a_tcp_monitor_presents_the_client_certificate_too(nginx: int, authority: trustme.CA) -> None:
    request = {
        "send": "GET / HTTP/1.0\r\nHost: billing.internal\r\n\r\n",
        "expect": "HTTP/1.1 200",
        "pattern": "CN=checks",
    }
    tls = {"tls": True, "tls_name": "billing.internal", **client_fields(authority)}
    monitor = Monitor.model_validate({"name": "raw", "protocol": "tcp", "timeout": 30, **request, **tls})
    assert (await check(monitor, nginx)).ok
    without = await check(monitor, nginx, client_certificate=None, client_key=None)
    assert without.detail.startswith("received 'HTTP/1.1 400 Bad Request")
