"""Domain names: slow ones delay no others, and a broken local resolver does not count against servers."""

import asyncio
import itertools
import socket
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.checks.lookup_threads import await_lookups, hang_until
from tests.support.virtual_loop import SIMULATED_CLOCK, loop_time
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.checks import prober, resolver
from trunkline.checks.prober import NetworkProber
from trunkline.checks.resolver import Resolver
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio

LATE = "its name did not resolve in time, although other names do"
V4 = socket.AF_INET


class FakeResolver:
    """Replaces this machine's resolver: names that start with `well` resolve to loopback, `slow` ones never resolve,
    and others fail with an error of getaddrinfo(). When it is `down`, nothing resolves; `dead` names do not
    either."""

    def __init__(self) -> None:
        self.lookups: Counter[str] = Counter()
        self.down = False
        self.dead: set[str] = set()
        self.over = threading.Event()

    def find(self, name: str, *_: Any) -> tuple[str, ...]:
        self.lookups[name] += 1
        if self.down or name in self.dead or name.startswith("slow"):
            hang_until(self.over)
            raise socket.gaierror(socket.EAI_AGAIN, "Temporary failure in name resolution")
        if not name.startswith("well"):
            raise socket.gaierror(getattr(socket, name.partition(".")[0]), "an error")
        return ("127.0.0.1",)

    def getaddrinfo(self, name: str, *given: Any) -> list[Any]:
        return [(V4, socket.SOCK_STREAM, 6, "", (address, 0)) for address in self.find(name)]


@pytest.fixture
def anyio_backend() -> object:
    return SIMULATED_CLOCK


@pytest.fixture
def names(monkeypatch: pytest.MonkeyPatch) -> Iterator[FakeResolver]:
    """Replaces this machine's resolver; results expire ten times sooner."""
    names = FakeResolver()
    monkeypatch.setattr(socket, "getaddrinfo", names.getaddrinfo)
    monkeypatch.setattr(resolver, "SLOW_LOOKUP_SECONDS", 0.05)
    monkeypatch.setattr(resolver, "TEST_WINDOW", 0.15)
    monkeypatch.setattr(resolver, "monotonic", loop_time)
    monkeypatch.setattr(prober, "monotonic", loop_time)
    await_lookups(monkeypatch)
    yield names
    names.over.set()


@pytest.fixture
def no_slow_lookups(names: FakeResolver, monkeypatch: pytest.MonkeyPatch) -> None:
    """The resolver's clock advances by a nanosecond at each reading, so no lookup is slow."""
    readings = itertools.count(start=1.0, step=1e-9)
    monkeypatch.setattr(resolver, "monotonic", lambda: next(readings))


@pytest.fixture
def port() -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as listener:  # nobody accepts its connections
        yield listener.getsockname()[1]


async def check(name: str, port: int, within: float = 0.5) -> Observation | str:
    """The result for a server, or why there is none."""
    monitor = TcpMonitor(name="t", protocol="tcp", timeout=within)
    try:
        return await NetworkProber().check(monitor, name, port)
    except CannotProbe as error:
        return str(error)


def summary(seen: Observation | str) -> object:
    return seen if isinstance(seen, str) else seen.ok or seen.detail


async def test_names_that_resolve_slowly_affect_only_their_own_servers(names: FakeResolver, port: int) -> None:
    slow = [f"slow-{n}.example.net" for n in range(20)]
    well = [f"well-{n}.example.org" for n in range(20)]
    seen = [summary(one) for one in await asyncio.gather(*(check(name, port) for name in slow + well))]
    assert seen == [LATE] * 20 + [True] * 20


async def test_single_slow_name_is_recognized_by_resolving_another_name(names: FakeResolver, port: int) -> None:
    assert summary(await check("well.example.org", port)) is True
    assert summary(await check("slow.example.net", port)) == LATE
    assert names.lookups["well.example.org"] > 1


async def test_without_a_resolver_servers_are_checked_at_their_last_addresses(names: FakeResolver, port: int) -> None:
    well = [f"well-{n}.example.org" for n in range(10)]
    assert {summary(one) for one in await asyncio.gather(*(check(name, port) for name in well))} == {True}
    names.down = True
    for listens in (port, port, 1):
        seen = [summary(one) for one in await asyncio.gather(*(check(name, listens) for name in well))]
        assert set(seen) == {True if listens == port else "refused"}
    new = await asyncio.gather(*(check(f"well-{n}.example.net", port, 0.3) for n in range(3)))
    assert set(new) == {"this machine's DNS resolver does not answer"}


async def test_name_with_failed_authoritative_dns_is_not_checked_at_its_last_address(
    names: FakeResolver, port: int
) -> None:
    assert summary(await check("well.example.org", port)) is True
    assert summary(await check("well-once.example.net", port)) is True
    names.dead.add("well-once.example.net")
    # It takes until another name was looked up as well.
    await wait_until(lambda: check("well-once.example.net", port), lambda seen: summary(seen) == LATE)
    assert summary(await check("well-once.example.net", port)) == LATE


async def test_recovered_resolver_does_not_explain_earlier_failures(names: FakeResolver, port: int) -> None:
    assert summary(await check("well.example.org", port)) is True
    names.down = True
    assert "does not answer" in str(await check("well-a.example.org", port, 0.3))
    names.down = False
    seen = await asyncio.gather(check("well-a.example.org", port, 0.3), check("well-b.example.org", port))
    assert [summary(one) for one in seen] == ["this machine's DNS resolver does not answer", True]


async def test_query_lost_while_the_resolver_was_down_does_not_count_against_its_name(
    names: FakeResolver, port: int
) -> None:
    well = [f"well-{number}.example.org" for number in range(4)]
    for name in well:
        assert summary(await check(name, port)) is True
    names.down = True
    async with asyncio.timeout(10):
        while well[0] not in resolver.resolver().unanswered.names:
            assert summary(await check(well[0], port)) is True  # at its last address
            await asyncio.sleep(0.01)  # the simulated clock moves only while all tasks wait
    waiting = asyncio.create_task(check(well[1], port))
    await asyncio.sleep(0)  # its lookup begins
    names.down = False
    for name in (well[2], well[3]):
        assert summary(await check(name, port)) is True
    assert summary(await waiting) is True
    assert summary(await check(well[1], port)) is True


ERRORS = {"EAI_AGAIN": False, "EAI_SYSTEM": False, "EAI_MEMORY": False, "EAI_FAIL": False, "EAI_NONAME": True}


@pytest.mark.parametrize(("error", "counts"), ERRORS.items())
async def test_only_a_nonexistent_name_counts_against_its_server(
    names: FakeResolver, port: int, error: str, counts: bool
) -> None:
    seen = summary(await check(f"{error}.example.net", port))
    failed = "its name cannot be resolved: an error"
    unable = "this machine's resolver could not resolve its name: an error"
    assert seen == (failed if counts else unable)


async def test_names_from_the_hosts_file_do_not_prove_a_working_resolver(
    names: FakeResolver, port: int, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (tmp_path / "hosts").write_text("127.0.0.1 localhost\n192.0.2.1 Well.example.org well # a server\n")
    monkeypatch.setattr(resolver, "HOSTS", tmp_path / "hosts")
    seen = await asyncio.gather(check("slow.example.net", port), check("well.example.org", port))
    assert [summary(one) for one in seen] == ["this machine's DNS resolver does not answer", True]


@pytest.mark.usefixtures("no_slow_lookups")
async def test_name_with_broken_dns_does_not_mark_the_resolver_as_failed(names: FakeResolver) -> None:
    lookups = Resolver(names.find)
    await lookups.resolve("well.example.org", V4)
    with pytest.raises(socket.gaierror):
        await lookups.resolve("EAI_AGAIN.example.net", V4)
    await wait_until(lambda: not lookups.unanswered.names)
    assert names.lookups["well.example.org"] == 2


async def test_resolver_that_resolves_no_name_is_marked_as_failed(names: FakeResolver) -> None:
    lookups = Resolver(names.find)
    assert await lookups.resolve("well.example.org", V4) == ("127.0.0.1",)
    names.down = True
    assert await lookups.resolve("well.example.org", V4) == ("127.0.0.1",)
    assert await wait_until(lambda: lookups.unanswered.names) == {"well.example.org"}
    names.down = False
    assert await lookups.resolve("well-too.example.org", V4) == ("127.0.0.1",)
    assert lookups.unanswered.names == frozenset()


async def test_checks_of_one_name_share_a_lookup(names: FakeResolver, port: int) -> None:
    await asyncio.gather(*(check("slow.example.net", port, 0.1) for _ in range(5)))
    await check("slow.example.net", port, 0.1)
    assert names.lookups["slow.example.net"] == 1


@pytest.mark.usefixtures("no_slow_lookups")
async def test_slow_names_leave_threads_for_fast_ones(names: FakeResolver) -> None:
    small = Resolver(names.find, threads=4, reserved=1)
    assert await small.resolve("well.example.org", V4) == ("127.0.0.1",)
    slow = [asyncio.create_task(small.resolve(f"slow-{n}", V4)) for n in range(10)]
    await wait_until(lambda: sum(names.lookups[f"slow-{n}"] for n in range(10)) >= 3)
    assert await small.resolve("well.example.org", V4) == ("127.0.0.1",)
    await wait_until(lambda: names.lookups["well.example.org"] == 2)
    assert sum(names.lookups[f"slow-{n}"] for n in range(10)) == 3
    with pytest.raises(TimeoutError) as raised:
        async with asyncio.timeout(0.05):
            await small.resolve("well-new.example.org", V4)
    cancellation = raised.value.__cause__
    assert "too many slow names" in str(cancellation.__cause__)
    names.over.set()
    assert {type(one) for one in await asyncio.gather(*slow, return_exceptions=True)} == {socket.gaierror}
    assert await small.resolve("well-new.example.org", V4) == ("127.0.0.1",)


ENDS = """
import asyncio, threading, uvloop
from trunkline.checks.resolver import Resolver
begun = threading.Event()
def never_resolve(name, family):
    begun.set()
    threading.Event().wait()
async def main():
    asyncio.create_task(Resolver(never_resolve).resolve("slow.example.net", 0))
    await asyncio.to_thread(begun.wait)
uvloop.run(main())
"""


def test_process_ends_without_waiting_for_a_lookup() -> None:
    done = subprocess.run([sys.executable, "-c", ENDS], timeout=TIMEOUT, capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")
