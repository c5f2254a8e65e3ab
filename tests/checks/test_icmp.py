"""A ping check: does the host reply, and to enough of the packets?"""

import asyncio
import errno
import socket

import pytest

from tests.checks.network_namespaces import run_in_network_namespace
from trunkline.checks.prober import NetworkProber
from trunkline.checks.transports import _Ping
from trunkline.documents.monitors.ping import PingMonitor
from trunkline.documents.monitors.requests import PingReply
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason

PROBER = NetworkProber()


@pytest.fixture
def anyio_backend() -> str:
    """Plain asyncio: these tests replace its sockets."""
    return "asyncio"


def pinging(packets: int = 4, loss_rate: int = 100, timeout: float = 0.3) -> PingMonitor:
    return PingMonitor(name="ping", protocol="ping", packets=packets, loss_rate=loss_rate, timeout=timeout)


@pytest.fixture
def may_ping() -> None:
    """Skips the test if this user may not send pings."""
    try:
        asyncio.run(PROBER.check(pinging(1), "127.0.0.1", None))
    except CannotProbe as refused:
        pytest.skip(str(refused))


JUDGED = [  # packets, replies, loss rate, ok
    (4, 4, 1, True), (4, 1, 100, True), (4, 0, 100, False), (4, 0, 1, False), (4, 3, 25, False), (4, 3, 26, True),
    (10, 7, 30, False), (10, 8, 30, True), (3, 2, 33, False), (3, 2, 34, True), (1, 1, 1, True),
]  # fmt: skip


@pytest.mark.parametrize(("packets", "back", "loss_rate", "ok"), JUDGED)
def test_loss_at_or_above_the_rate_fails(packets: int, back: int, loss_rate: int, ok: bool) -> None:
    assert pinging(packets, loss_rate).judge(PingReply((0.01,) * back)).ok is ok


RESULTS = [
    ((0.001, 0.003), "2 of 4 packets came back, in 2 ms on average", 0.002),
    ((0.2,), "3 of 4 packets lost (expected below 75 %)", 0.2),
    ((), "no packet came back within 0.3 s: the host is unreachable", None),
]


@pytest.mark.parametrize(("round_trips", "detail", "latency"), RESULTS)
def test_result_has_the_loss_and_the_average_round_trip_time(
    round_trips: tuple[float, ...], detail: str, latency: float | None
) -> None:
    reply = PingReply(round_trips, Reason("host_unreachable"))
    assert (str(pinging(loss_rate=75).judge(reply).reason), reply.latency) == (detail, latency)


@pytest.mark.anyio
@pytest.mark.needs_root
@pytest.mark.usefixtures("may_ping")
@pytest.mark.parametrize("host", ["127.0.0.1", "::1", "localhost"])
async def test_responding_host_is_up(host: str) -> None:
    clock = asyncio.get_running_loop().time
    began = clock()
    seen = await PROBER.check(pinging(timeout=10), host, None)
    assert seen.ok
    assert seen.detail.startswith("4 of 4 packets came back, in ")
    assert clock() - began < 10  # it does not wait for the timeout


@pytest.mark.anyio
@pytest.mark.needs_root
@pytest.mark.usefixtures("may_ping")
async def test_simultaneous_checks_do_not_mix_up_replies() -> None:
    seen = await asyncio.gather(*(PROBER.check(pinging(5, 1, timeout=2), "127.0.0.1", None) for _ in range(20)))
    assert {observation.ok for observation in seen} == {True}


CHECK = """
import asyncio, time
from trunkline.documents.monitors.ping import PingMonitor
from trunkline.checks.prober import NetworkProber
from trunkline.errors import CannotProbe
monitor = PingMonitor(name="ping", protocol="ping", packets=3, timeout=1)
began = time.monotonic()
for host in ("127.0.0.1", "::1"):
    try:
        seen = asyncio.run(NetworkProber().check(monitor, host, None))
        print("up" if seen.ok else "down", seen.detail)
    except CannotProbe as refused:
        print("cannot", refused)
"""

SETTINGS = {
    "silence": ("echo 1 | tee {v4}/icmp_echo_ignore_all > {v6}/icmp/echo_ignore_all", True, "down no packet came back"),
    "raw sockets": ("echo 1 0 > {v4}/ping_group_range", True, "up 3 of 3 packets came back"),
    "ping sockets": ("echo 0 99999 > {v4}/ping_group_range", False, "up 3 of 3 packets came back"),
    "neither": ("echo 1 0 > {v4}/ping_group_range", False, "cannot this process may not ping: give it CAP_NET_RAW"),
}  # fmt: skip


@pytest.mark.needs_root
@pytest.mark.parametrize(("prepare", "raw", "message"), SETTINGS.values(), ids=SETTINGS)
def test_no_reply_is_down_and_missing_permission_gives_no_result(prepare: str, raw: bool, message: str) -> None:
    prepare = prepare.format(v4="/proc/sys/net/ipv4", v6="/proc/sys/net/ipv6")
    result = run_in_network_namespace(prepare, CHECK, raw=raw)
    assert result.count(message) == 2, result


@pytest.mark.anyio
async def test_unsupported_address_family_does_not_count_against_the_host(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def refuse(*kind: object) -> socket.socket:
        raise OSError(97, "Address family not supported by protocol")

    monkeypatch.setattr(socket, "socket", refuse)
    with pytest.raises(CannotProbe, match="does not support that address family"):
        await PROBER.check(pinging(), "::1", None)


class FailingSocket(socket.socket):
    """Fails each read immediately, and ends a loop that never yields: no machine makes a million reads in 10 ms."""

    reads = 0

    def recv(self, *_: object) -> bytes:
        self.reads += 1
        assert self.reads < 1_000_000, "the event loop is blocked"
        raise OSError(errno.ENETDOWN, "Network is down")


@pytest.mark.anyio
async def test_socket_that_fails_each_read_ends_at_the_timeout_and_blocks_nothing() -> None:
    with FailingSocket(socket.AF_INET, socket.SOCK_DGRAM) as line:
        line.setblocking(False)
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(_Ping(line, socket.AF_INET, 1).receive_all(), 0.01)
