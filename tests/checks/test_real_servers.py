"""The examples of the manual against real Redis, Exim and nginx."""

import os
import socket
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import trustme

from tests.support.certificates import client_fields
from tests.support.ports import free_port
from tests.support.real_servers import from_the_manual, program, running_nginx, running_server
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.slow]


async def check(monitor: Monitor, port: int, **changes: object) -> Observation:
    return await NetworkProber().check(monitor.model_copy(update=changes), "127.0.0.1", port)


@contextmanager
def redis(folder: Path, *options: str) -> Iterator[int]:
    port = free_port()
    command = [program("redis-server"), "--bind", "127.0.0.1", "--port", str(port), "--dir", str(folder), *options]
    with running_server(command, port, folder / "redis.log"):
        yield port


async def test_redis_is_up_only_after_it_has_loaded_its_data(tmp_path: Path) -> None:
    monitor = from_the_manual("Redis")
    with redis(tmp_path) as port, socket.create_connection(("127.0.0.1", port), TIMEOUT) as client:
        assert (await check(monitor, port)).ok
        keys = b"".join(b"SET key%d %s\r\n" % (number, os.urandom(600).hex().encode()) for number in range(1000))
        client.sendall(keys + b"SAVE\r\nQUIT\r\n")
        assert client.makefile("rb").read() == b"+OK\r\n" * 1002
    slowly = ["--key-load-delay", "100000", "--loading-process-events-interval-bytes", "1024"]
    with redis(tmp_path, *slowly) as port:
        assert (await check(monitor, port, send="", expect="", quit="")).ok, "a plain connection does not notice it"
        loading = await check(monitor, port)
    assert not loading.ok
    assert loading.detail == (
        r"received '-LOADING Redis is loading the dataset in memory\r\n' (expected a reply that begins with '+PONG')"
    )


async def test_redis_with_a_password_needs_the_right_one(tmp_path: Path) -> None:
    with_password = from_the_manual("Redis-primary")
    with redis(tmp_path, "--requirepass", "my-password") as port:
        assert (await check(with_password, port)).ok
        without = await check(from_the_manual("Redis"), port)
        wrong = await check(with_password, port, send="AUTH other\r\nPING\r\n")
    assert (without.ok, wrong.ok) == (False, False)
    assert without.detail.startswith("received '-NOAUTH Authentication required.")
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


EXIM = """
primary_hostname = mail.example.com
local_interfaces = 127.0.0.1
daemon_smtp_ports = {port}
spool_directory = {folder}
log_file_path = {folder}/%s.log
pid_file_path = {folder}/pid
keep_environment =
tls_advertise_hosts =
host_lookup =
rfc1413_hosts =
log_selector = +smtp_connection
smtp_banner = mail.example.com ESMTP\\nthe last line
acl_smtp_rcpt = deny
{more}
"""
"""A mail server without routers, which cannot deliver anything, and makes no lookups."""


@contextmanager
def exim(more: str) -> Iterator[tuple[int, Path]]:
    """Its port and its log. Exim changes to a user of its own, who cannot enter the folders of pytest."""
    port = free_port()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        folder.chmod(0o777)
        configuration = folder / "exim.conf"
        configuration.write_text(EXIM.format(port=port, folder=folder, more=more))
        with running_server([program("exim4"), "-C", str(configuration), "-bdf"], port, folder / "output"):
            yield port, folder / "main.log"


@pytest.mark.needs_root
async def test_a_mail_server_is_up_and_logs_a_lost_connection_only_without_quit() -> None:
    with exim("") as (port, log):
        assert (await check(from_the_manual("SMTP"), port)).ok
        await wait_until(lambda: "closed by QUIT" in log.read_text())
        assert " lost" not in log.read_text()
        assert (await check(from_the_manual("SMTP"), port, quit="")).ok
        await wait_until(lambda: " lost" in log.read_text())


@pytest.mark.needs_root
@pytest.mark.parametrize(("verb", "code"), [("defer", 421), ("deny", 554)])
async def test_a_mail_server_that_refuses_service_is_down(verb: str, code: int) -> None:
    with exim(f"acl_smtp_connect = {verb} message = {code} not now") as (port, _):
        refused = await check(from_the_manual("SMTP"), port)
    assert not refused.ok
    assert refused.detail.startswith(f"received '{code} ")
    assert refused.detail.endswith("(expected a reply that begins with '220')")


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
