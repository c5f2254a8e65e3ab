"""The monitors postgresql, mysql and redis without real servers."""

import asyncio
import subprocess
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext, suppress
from pathlib import Path
from typing import Any

import pytest

from tests.checks.databases import HERE, PASSWORD, check, monitor_of, refusal
from tests.support.endless_server import EndlessServer
from tests.support.waiting import wait_until
from trunkline.checks.login_pauses import LoginPauses
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.requests import Login, SqlError, SqlReply, TcpReply
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = pytest.mark.anyio

PROTOCOLS = ["postgresql", "mysql", "redis"]


def judged(protocol: str, reply: SqlReply | TcpReply) -> Any:
    request: Any = monitor_of(protocol).request(0)
    return request.judge(reply)


@pytest.mark.parametrize(
    ("protocol", "code", "message", "is_refusal"),
    [
        ("postgresql", "28000", "no pg_hba.conf entry for host", True),
        ("postgresql", "3D000", 'database "shop" does not exist', True),
        ("postgresql", "42501", 'permission denied for database "shop"', True),
        ("postgresql", "53300", 'too many connections for role "checks"', True),
        ("postgresql", "53300", "sorry, too many clients already", False),
        ("postgresql", "57P03", "the database system is starting up", False),
        ("postgresql", "08P01", "SASL authentication failed", True),
        ("postgresql", "08P01", "no more connections allowed (max_client_conn)", False),
        ("postgresql", "08P01", "pgbouncer cannot connect to server", False),
        ("postgresql", "XX000", "all backend nodes are down", False),
        ("mysql", "1045", "Access denied", True),
        ("mysql", "1129", "Host is blocked", True),
        ("mysql", "3159", "Connections using insecure transport are prohibited", True),
        ("mysql", "1040", "Too many connections", False),
        ("mysql", "1047", "WSREP has not yet prepared node for application use", False),
    ],
)
def test_only_errors_of_the_account_are_refusals(protocol: str, code: str, message: str, is_refusal: bool) -> None:
    result = judged(protocol, SqlReply(0.1, error=SqlError(code, message)))
    assert (result.ok, result.login) == (False, Login.REFUSED if is_refusal else None)


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (b"+OK\r\n+PONG\r\n$99\r\n# Replication\r\nrole:master\r\n", "accepts_writes"),
        (b"+OK\r\n+PONG\r\n$99\r\n# Replication\r\nrole:slave\r\n", "read_only"),
        (b"+OK\r\n-LOADING Redis is loading\r\n$99\r\n# Replication\r\nrole:master\r\n", "database_error"),
        (b"+OK\r\n-NOPERM this user has no permissions\r\n", "login_refused"),
        (b"-DENIED Redis is running in protected mode\r\n", "login_refused"),
        (b"\x15\x03\x01\x00\x02\x02\x46", "closed_without_tls"),
        (b"", "closed_without_tls"),
        (b"SSH-2.0\r\n", "tcp_other_reply"),
    ],
)
def test_the_first_error_or_the_role_decides_at_redis(data: bytes, code: str) -> None:
    assert judged("redis", TcpReply(0.1, data)).reason.code == code


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_the_password_is_in_no_reason_or_repr(protocol: str) -> None:
    echo = f"ERR unknown command with {PASSWORD}!"
    reply = TcpReply(0.1, f"-{echo}\r\n".encode()) if protocol == "redis" else SqlReply(0.1, error=SqlError("1", echo))
    assert "with (hidden)!" in str(judged(protocol, reply).reason)
    assert "hunter2" not in repr(monitor_of(protocol, password="hunter2").request(0))


@pytest.mark.parametrize(
    ("logins", "pauses", "is_down"),
    [
        ([Login.REFUSED] * 5, [60, 300, 1200, 3600, 3600], False),
        ([Login.UNANSWERED] * 3, [0, 60, 300], True),
        ([Login.REFUSED, Login.UNANSWERED], [60, 300], False),
    ],
)
def test_pauses_grow_until_a_login_succeeds(logins: list[Login], pauses: list[int], is_down: bool) -> None:
    noted = LoginPauses()
    attempt = "key", HERE, 3306
    for _ in range(2):
        for login, pause in zip(logins, pauses, strict=True):
            seen = Observation(False, Reason("refused"), login=login)
            noted.note(attempt, seen, 100)
            with nullcontext() if is_down else pytest.raises(CannotProbe):
                assert noted.standing_result(attempt, 100 + pause - 1) == seen
            assert noted.standing_result(attempt, 100 + pause) is None
        assert noted.standing_result(("key", HERE, 3307), 100) is None
        noted.note(attempt, Observation(True, Reason("accepts_writes", milliseconds=1)), 100)


@asynccontextmanager
async def sending(data: bytes | None) -> AsyncIterator[int]:
    """A server that sends this and waits for its client to leave. With None, it closes at once."""

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(ConnectionError):
            if data is not None:
                writer.write(data)
                await reader.read()
        writer.close()

    async with await asyncio.start_server(accept, HERE) as server:
        yield server.sockets[0].getsockname()[1]


REPLIES = {
    "closing": None,
    "silent": b"",
    "http": b"HTTP/1.1 400 Bad Request\r\n\r\n",
    "short packet": b"\x03\0\0\0abc",
    "empty packet": b"\0\0\0\0",
    "short error": b"\x01\0\0\0\xff",
    "negative length": b"R\xff\xff\xff\xff",
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("reply", REPLIES)
async def test_another_server_fails_readably_and_leaves_nothing(reply: str) -> None:
    def resources() -> tuple[int, int]:
        return len(list(Path("/proc/self/fd").iterdir())), len(asyncio.all_tasks())

    async def outcome(protocol: str, tls: bool) -> str:
        seen = await check(protocol, port, tls=tls, timeout=1)
        assert not seen.ok
        return str(seen.reason)

    async with sending(REPLIES[reply]) as port:
        before = resources()
        reasons = await asyncio.gather(*(outcome(protocol, tls) for protocol in PROTOCOLS for tls in (False, True)))
        assert [reason for reason in reasons if "Error" in reason] == []
        await wait_until(lambda: all(now <= then for now, then in zip(resources(), before, strict=True)))


@pytest.mark.parametrize(
    ("protocol", "start"), [("postgresql", b"R\x7f\xff\xff\xff"), ("mysql", b"\xff\xff\xff\0"), ("redis", b"$99999999")]
)
async def test_endless_data_are_cut_off(protocol: str, start: bytes) -> None:
    server = EndlessServer(start, b"x" * 10_000)
    seen = await check(protocol, server.port)
    assert seen.reason.code in ("not_database", "tcp_other_reply")
    if protocol != "redis":  # its data are discarded while it has time to end the connection
        assert await asyncio.to_thread(server.is_cut_off)


async def test_an_unknown_method_of_authentication_is_a_refused_login() -> None:
    async with sending(b"R\0\0\0\x08\0\0\0\x63") as port:
        assert "unsupported authentication method" in await refusal("postgresql", port)


@pytest.mark.parametrize("protocol", PROTOCOLS)
async def test_a_denied_destination_is_not_checked(protocol: str) -> None:
    prober = NetworkProber(destinations=Destinations(denied=read_networks(HERE)))
    async with sending(None) as port:
        with pytest.raises(CannotProbe, match="denied by its start options"):
            await prober.check(monitor_of(protocol), HERE, port)


@pytest.mark.slow
def test_the_libraries_are_loaded_only_by_their_monitors() -> None:
    code = """
import sys, trunkline.agents.agent, trunkline.checks.workers.child, trunkline.node.parts.all_loops
assert "trunkline.checks.prober" in sys.modules
assert not {"asyncpg", "aiomysql", "pymysql"} & set(sys.modules)
"""
    subprocess.run([sys.executable, "-c", code], check=True)
