"""The monitors postgresql, mysql and redis at real servers. The tests of one kind share a server."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from typing import Any

import pytest
import trustme

from tests.checks.databases import HERE, SOURCE, Database, Mysql, Postgresql, Redis, check, monitor_of, refusal
from tests.support.certificates import client_fields
from tests.support.marks import LONG_RUN
from tests.support.ports import free_port
from tests.support.postgres import SUPERUSER, postgres
from tests.support.waiting import wait_until
from trunkline.checks import handshake, mysql, prober
from trunkline.checks.prober import NetworkProber
from trunkline.errors import CannotProbe

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

KINDS: dict[str, Callable[..., Database]] = {
    "postgresql": Postgresql,
    "redis": Redis,
    "mariadb": Mysql,
    "mysql-8": partial(Mysql, version=8),
    "mysql-9": partial(Mysql, version=9),
}


def at(*kinds: str) -> pytest.MarkDecorator:
    cases = [pytest.param(kind, marks=[pytest.mark.needs_root] if kind.startswith("m") else []) for kind in kinds]
    return pytest.mark.parametrize("server", cases, indirect=True)


at_all = at(*KINDS)
with_and_without_tls = pytest.mark.parametrize("tls", [False, True], ids=["plain", "tls"])


@pytest.fixture(scope="module")
def servers() -> Iterator[tuple[dict[str, Database], ExitStack]]:
    with ExitStack() as stack:
        yield {}, stack


@pytest.fixture
def server(
    request: pytest.FixtureRequest,
    servers: tuple[dict[str, Database], ExitStack],
    authority: trustme.CA,
    tmp_path_factory: pytest.TempPathFactory,
) -> Database:
    created, stack = servers
    kind = request.param
    if kind not in created:
        created[kind] = KINDS[kind](tmp_path_factory.mktemp(kind), authority, stack)
    if not created[kind].is_running:
        created[kind].start()
    return created[kind]


@at_all
@with_and_without_tls
async def test_a_writable_server_passes_and_logs_nothing(server: Database, tls: bool) -> None:
    log = server.log.read_text()
    for _ in range(10):
        seen = await server.check(**server.tls if tls else {})
        assert (seen.ok, seen.is_standby, seen.reason.code) == (True, False, "accepts_writes"), seen.reason
    assert server.log.read_text() == log


@at_all
async def test_a_read_only_server_is_a_standby_unless_replicas_are_accepted(server: Database) -> None:
    server.set_read_only(True)
    try:
        seen = await server.check()
        accepted = await server.check(accept_replicas=True)
    finally:
        server.set_read_only(False)
    assert (seen.ok, seen.is_standby, seen.reason.code) == (True, True, "read_only")
    assert (accepted.ok, accepted.is_standby) == (True, False)
    assert (await server.check()).reason.code == "accepts_writes"


@at_all
@with_and_without_tls
async def test_a_wrong_password_is_tried_once_and_has_no_result(server: Database, tls: bool) -> None:
    monitor = monitor_of(server.protocol, password="mistaken", **server.tls if tls else {})
    network = NetworkProber()
    before = server.refused_logins()
    for _ in range(3):
        with pytest.raises(CannotProbe, match=server.wrong_password):
            await network.check(monitor, HERE, server.tls_port if tls else server.port)
    assert server.refused_logins() == before + 1
    assert (await server.check()).ok


@at_all
async def test_a_certificate_is_verified_before_the_login(server: Database) -> None:
    """A login with this password would raise CannotProbe."""
    untrusted = await server.check(**server.tls | {"ca_certificate": None}, password="mistaken")
    assert untrusted.reason.code == "certificate_untrusted"
    for name in ("other.example.com", None):
        of_other_name = await server.check(**server.tls | {"tls_name": name}, password="mistaken")
        assert of_other_name.reason.code == "certificate_untrusted"
        assert (name or HERE) in str(of_other_name.reason)
    assert (await server.check(tls=True, verify=False)).ok


@at_all
async def test_a_client_certificate_is_presented(server: Database, authority: trustme.CA) -> None:
    fields: dict[str, Any] = server.tls | {"user": "certified"}
    if isinstance(server, Redis):
        server.command("CONFIG", "SET", "tls-auth-clients", "yes")
        assert not (await server.check(**fields)).ok
    else:
        await refusal(server.protocol, server.port, **fields)
    seen = await server.check(**fields, **client_fields(authority))
    if isinstance(server, Redis):
        server.command("CONFIG", "SET", "tls-auth-clients", "no")
    assert seen.ok, seen.reason


@at_all
async def test_a_full_server_fails(server: Database) -> None:
    with ExitStack() as sessions:
        server.fill(sessions)
        seen = await server.check()
    assert not seen.ok
    assert server.too_many in str(seen.reason)


@at("postgresql")
async def test_a_streaming_replica_is_a_standby_until_it_is_promoted(server: Postgresql) -> None:
    with postgres(HERE, free_port()) as replica:
        source = f"host={HERE} port={server.port} user={SUPERUSER}"
        options = "--write-recovery-conf", "--no-sync", "--checkpoint=fast"
        replica.run("pg_basebackup", f"--dbname={source}", f"--pgdata={replica.data}", *options)
        replica.start()
        assert (await check("postgresql", replica.port)).is_standby
        replica.sql("SELECT pg_promote()")
        assert (await check("postgresql", replica.port)).reason.code == "accepts_writes"


@at("postgresql")
async def test_the_environment_of_libpq_has_no_effect(server: Postgresql, monkeypatch: pytest.MonkeyPatch) -> None:
    password = monitor_of("postgresql").password
    (server.folder / ".pgpass").write_text(f"*:*:*:*:{password}\n")
    (server.folder / ".pgpass").chmod(0o600)
    (server.folder / ".pg_service.conf").write_text("[other]\ndbname=missing\n")
    variables = {"HOME": str(server.folder), "PGPASSWORD": password, "PGSSLMODE": "verify-full", "PGSERVICE": "other"}
    for name, value in (variables | {"PGDATABASE": "missing", "PGGSSLIB": "none"}).items():
        monkeypatch.setenv(name, value)
    assert (await server.check()).ok
    await refusal("postgresql", server.port, password="")


@at("postgresql", "mariadb", "mysql-9")
async def test_an_unknown_database_is_a_refused_login(server: Database) -> None:
    assert "missing" in await refusal(server.protocol, server.port, database="missing")


@at("redis")
async def test_redis_takes_the_password_of_its_default_user_or_none(server: Redis) -> None:
    assert (await server.check(user="")).ok
    assert "NOAUTH" in await refusal("redis", server.port, user="", password="")
    server.command("CONFIG", "SET", "requirepass", "")
    try:
        assert (await server.check(user="", password="")).ok
        assert "without any password" in await refusal("redis", server.port, user="")
    finally:
        server.stop()


@at("redis")
async def test_a_redis_that_wants_tls_points_to_the_field(server: Redis) -> None:
    assert "tls: true" in str((await check("redis", server.tls_port)).reason)


@at("mysql-8", "mysql-9")
@pytest.mark.parametrize("count", [30, pytest.param(1000, marks=LONG_RUN)])
async def test_good_checks_leave_no_trace_at_mysql(server: Mysql, count: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mysql, "open_socket", partial(handshake.open_socket, source=SOURCE))
    server.sql("TRUNCATE performance_schema.host_cache")

    def traces() -> tuple[int, int, int, str]:
        delays = server.counter("Connection_control_delay_generated")
        return server.refused_logins(), server.counter("Aborted_clients"), delays, server.log.read_text()

    before = traces()
    for number in range(count):
        assert (await server.check(**server.tls if number % 2 else {})).ok
    assert traces() == before
    hosts = server.sql("SELECT ip, sum_connect_errors, first_error_seen FROM performance_schema.host_cache")
    assert hosts == [(SOURCE, 0, None)]


@at("mysql-8", "mysql-9")
async def test_an_hour_with_a_wrong_password_blocks_nobody(server: Mysql, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mysql, "open_socket", partial(handshake.open_socket, source=SOURCE))
    network = NetworkProber()
    wrong = monitor_of("mysql", password="mistaken")
    refused = server.refused_logins()
    for now in range(0, 3600, 10):
        monkeypatch.setattr(prober, "monotonic", partial(float, now))
        with pytest.raises(CannotProbe, match="Access denied"):
            await network.check(wrong, HERE, server.port)
    assert server.refused_logins() == refused + 4
    assert server.sql("SELECT sum_connect_errors FROM performance_schema.host_cache") == [(0,)]
    delays = server.counter("Connection_control_delay_generated")
    assert (await network.check(monitor_of("mysql"), HERE, server.port)).ok
    assert server.counter("Connection_control_delay_generated") == delays + 1


@at("mysql-9")
async def test_a_refused_certificate_is_a_failure_that_is_rarely_repeated(
    server: Mysql, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(mysql, "open_socket", partial(handshake.open_socket, source=SOURCE))
    server.sql("TRUNCATE performance_schema.host_cache")
    network = NetworkProber()
    monitor = monitor_of("mysql", **server.tls | {"ca_certificate": None})
    for now in range(0, 3600, 10):
        monkeypatch.setattr(prober, "monotonic", partial(float, now))
        assert (await network.check(monitor, HERE, server.port)).reason.code == "certificate_untrusted"
    await wait_until(lambda: server.counter("Threads_connected") == 1)
    assert server.sql("SELECT sum_connect_errors FROM performance_schema.host_cache") == [(5,)]


@at("mysql-9")
async def test_a_login_that_is_delayed_beyond_the_timeout_ends_the_delays(server: Mysql) -> None:
    for _ in range(3):
        await refusal("mysql", server.port, password="mistaken")
    server.sql("SET GLOBAL connection_control_min_connection_delay = 3000")
    assert (await server.check(timeout=1)).reason.code == "login_unanswered"
    await wait_until(lambda: server.counter("Threads_connected") == 1)
    delays = server.counter("Connection_control_delay_generated")
    assert (await server.check()).ok
    assert server.counter("Connection_control_delay_generated") == delays


@at_all
async def test_a_stopped_server_fails_and_one_without_tls_gets_no_login(server: Database) -> None:
    server.stop()
    assert (await server.check()).reason.code == "refused"
    server.start(tls=False)
    try:
        timeout = 1 if isinstance(server, Redis) else 30
        seen = await check(server.protocol, server.port, tls=True, password="mistaken", timeout=timeout)
    finally:
        server.stop()
    assert "tls: false" in str(seen.reason)
