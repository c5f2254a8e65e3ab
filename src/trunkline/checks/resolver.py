"""Resolves domain names to all their addresses. Each lookup has its own thread, so a slow name delays no others.

getaddrinfo() can block for half a minute if the DNS servers of a name do not respond. The event loop would call it in
its shared thread pool, where a few such names would block all others, and would wait for these threads at exit.

If a lookup is slow, either the resolver of this machine does not respond, or the DNS servers of that name do not. To
find out which, this module looks up another name that resolved quickly before. If that lookup succeeds, the resolver
works. While the resolver does not respond, the last known addresses are used.
"""

import asyncio
import socket
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from itertools import zip_longest
from pathlib import Path
from time import monotonic
from weakref import WeakKeyDictionary

from trunkline.checks.errors import NAME_UNKNOWN, BadReply
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason
from trunkline.runtime.shielded import shielded

MAX_THREADS = 256
"""Maximum number of simultaneous lookups."""

RESERVED_THREADS = 64
"""Threads that are reserved for names whose last lookup was quick, so that slow names cannot use all threads."""

SLOW_LOOKUP_SECONDS = 0.5
"""Seconds after which a lookup is slow, and the resolver is tested with another name."""

TEST_WINDOW = 3 * SLOW_LOOKUP_SECONDS
"""The resolver works if another lookup succeeds that began at most this many seconds after the slow lookup.

A later success shows nothing about the slow lookup: the resolver may have been down when the slow lookup began, and
getaddrinfo() repeats a lost query only after 5 seconds.
"""

MAX_NAMES = 65_536
"""Maximum number of names whose last lookup is remembered. HTTP redirects can lead to any number of names."""


Key = tuple[str, socket.AddressFamily]
Addresses = tuple[str, ...]
Resolve = Callable[[str, socket.AddressFamily], Addresses]


@dataclass(eq=False, slots=True)
class _Lookup:
    """The lookup of one name."""

    key: Key
    result: asyncio.Future[Addresses | Exception]
    """The addresses, or the error."""
    begun: float | None = None
    """When the lookup began; None while it waits for a thread."""
    waiting: int = 1
    """The number of checks that wait for the result."""
    others_resolved: bool = False
    """Whether the resolver has resolved another name in the meantime, which shows that it works."""
    timed_out: bool = False
    """Whether a check has stopped waiting for the result."""
    is_test: bool = False
    """Whether the lookup only tests the resolver, and no check needs its result."""

    @property
    def name(self) -> str:
        """The domain name that is looked up."""
        name, _family = self.key
        return name


def all_addresses(name: str, family: socket.AddressFamily) -> Addresses:
    """The addresses that the resolver of this machine returns, in the order in which clients try them: the two IP
    versions take turns (RFC 8305 section 4). Blocks; raises socket.gaierror."""
    try:
        entries = socket.getaddrinfo(name, None, family, socket.SOCK_STREAM)
    except UnicodeError as error:  # an empty label, or one that is too long
        raise socket.gaierror(socket.EAI_NONAME, str(error)) from None
    addresses = dict.fromkeys(str(socket_address[0]) for *_, socket_address in entries)
    by_version: dict[bool, list[str]] = {}
    for address in addresses:
        is_ipv6 = ":" in address
        by_version.setdefault(is_ipv6, []).append(address)
    turns = zip_longest(*by_version.values())
    return tuple(address for turn in turns for address in turn if address)


class Unanswered:
    """Keeps the names whose lookups got no response, until a later lookup of any name gets a response.

    `since` is when the earliest unanswered lookup began; None if no lookup is unanswered. Every time in this class is
    the start of a lookup, read from the same monotonic clock.
    """

    def __init__(self) -> None:
        self._begun: dict[str, float] = {}
        self._answered_at = float("-inf")
        self.since: float | None = None

    @property
    def names(self) -> frozenset[str]:
        """The names without a response. If these are all the names that are looked up, the resolver is down. Otherwise
        the cause may be the DNS servers of these names."""
        return frozenset(self._begun)

    def add(self, name: str, begun: float) -> None:
        """Adds a name without a response so far. `begun` is when its lookup began."""
        if begun > self._answered_at:
            self._begun[name] = begun
            self.since = begun if self.since is None else min(self.since, begun)

    def note_answer(self, begun: float) -> None:
        """Called when a lookup that began at `begun` got a response. Removes the names whose lookups began earlier."""
        self._answered_at = max(self._answered_at, begun)
        self._begun = {name: started for name, started in self._begun.items() if started > self._answered_at}
        self.since = min(self._begun.values(), default=None)

    def remove(self, name: str) -> None:
        """Removes a name that was found without DNS, such as in /etc/hosts."""
        self._begun.pop(name, None)
        if not self._begun:
            self.since = None


HOSTS = Path("/etc/hosts")


def names_in_hosts_file() -> frozenset[str]:
    """The names that are now in the hosts file, in lower case; empty if the file cannot be read. These names resolve
    without DNS, so their lookups do not show whether the resolver works."""
    with suppress(OSError):
        return _names(HOSTS.stat().st_mtime_ns)
    return frozenset()


@lru_cache(1)
def _names(modified: int) -> frozenset[str]:
    """Reads the hosts file; see hosts(5). `modified` is the file's modification time, and is only the cache key."""
    names: set[str] = set()
    for line in HOSTS.read_text(errors="replace").splitlines():
        entry, _, _comment = line.partition("#")
        names.update(entry.lower().split()[1:])  # the first word is the address
    return frozenset(names)


class Resolver:
    """The lookups of one event loop. Use it only in the thread of that loop."""

    def __init__(
        self, resolve: Resolve = all_addresses, threads: int = MAX_THREADS, reserved: int = RESERVED_THREADS
    ) -> None:
        self._resolve = resolve
        self._threads = threads
        self._reserved = reserved
        self._lookups: dict[Key, _Lookup] = {}
        self._running = 0
        self._quick_queue: deque[_Lookup] = deque()
        """Lookups of quick names that wait for a thread."""
        self._other_queue: deque[_Lookup] = deque()
        """All other lookups that wait for a thread."""
        self._quick: dict[Key, bool] = {}
        """Names whose last lookup was quick, oldest first. The value is False for names in the hosts file."""
        self._last_addresses: dict[Key, Addresses] = {}
        """The last known addresses of each name, for times when the resolver does not respond."""
        self._timer: asyncio.TimerHandle | None = None
        self.unanswered = Unanswered()
        self._needs_test = False
        self._last_outage = (0.0, 0.0)
        """The start and the end of the resolver's last outage. The end is when the first successful lookup began."""

    async def resolve(self, name: str, family: socket.AddressFamily) -> Addresses:
        """The addresses of a name, at least one. Simultaneous calls for the same name share one lookup.

        While the resolver does not respond, the last known addresses are returned, so that health checks continue.

        Raises socket.gaierror. If the caller's time limit cancels the call, the CancelledError has a cause: BadReply if
        the DNS servers of the name do not respond, or CannotProbe if the resolver does not respond.
        """
        lookup = self._lookups.get((name, family))
        if lookup:
            lookup.waiting += 1
        else:
            lookup = self._add((name, family))
        try:
            result = await self._wait(lookup)
            result = self._or_last_addresses(lookup, result)
        except asyncio.CancelledError as cancelled:
            lookup.timed_out = lookup.begun is not None
            if lookup.others_resolved:
                self._last_addresses.pop(lookup.key, None)
            raise cancelled from self._reason_for_delay(lookup)
        finally:
            lookup.waiting -= 1
        if isinstance(result, tuple):
            return result
        if lookup.timed_out and lookup.others_resolved and not _is_name_unknown(result):
            raise self._reason_for_delay(lookup)
        raise result.with_traceback(None)

    async def _wait(self, lookup: _Lookup) -> Addresses | Exception | None:
        """Waits for the result of a lookup.

        Returns None early if the lookup is slow, the resolver is not known to work, and the name has last known
        addresses. The caller then uses those addresses.
        """
        if lookup.key in self._last_addresses and not lookup.others_resolved:
            elapsed = monotonic() - lookup.begun if lookup.begun else 0
            await asyncio.wait({lookup.result}, timeout=max(0, SLOW_LOOKUP_SECONDS - elapsed))
            if not (lookup.result.done() or lookup.others_resolved):
                return None
        return await shielded(lookup.result)

    def _or_last_addresses(self, lookup: _Lookup, result: Addresses | Exception | None) -> Addresses | Exception:
        """The result, or the last known addresses if the resolver is the cause of a failure."""
        if isinstance(result, tuple):
            return result
        if _is_name_unknown(result) or lookup.others_resolved:
            # The name itself cannot be resolved. Then clients cannot find the server either, and the check has to fail.
            self._last_addresses.pop(lookup.key, None)
        return self._last_addresses.get(lookup.key) or result or self._reason_for_delay(lookup)

    def _reason_for_delay(self, lookup: _Lookup) -> Exception:
        if lookup.begun is None:
            return CannotProbe(Reason("resolver_busy"))
        if lookup.others_resolved:
            return BadReply(Reason("name_late"))
        return CannotProbe(Reason("resolver_silent"))

    def _add(self, key: Key, *, is_test: bool = False) -> _Lookup:
        lookup = _Lookup(key, asyncio.get_running_loop().create_future(), is_test=is_test)
        self._lookups[key] = lookup
        queue = self._quick_queue if key in self._quick else self._other_queue
        queue.append(lookup)
        self._start_waiting()
        self._set_timer()
        return lookup

    def _set_timer(self) -> None:
        if self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(SLOW_LOOKUP_SECONDS, self._test_resolver)

    def _start_waiting(self) -> None:
        """Starts lookups while there are free threads. Names that resolved quickly before come first."""
        self._start_from(self._quick_queue, max_running=self._threads)
        self._start_from(self._other_queue, max_running=self._threads - self._reserved)

    def _start_from(self, queue: deque[_Lookup], max_running: int) -> None:
        while queue and self._running < max_running:
            lookup = queue.popleft()
            if lookup.waiting:
                self._start(lookup)
            else:
                del self._lookups[lookup.key]

    def _start(self, lookup: _Lookup) -> None:
        loop = asyncio.get_running_loop()
        lookup.begun = monotonic()

        def run() -> None:
            result: Addresses | Exception
            try:
                result = self._resolve(*lookup.key)
            except Exception as error:
                result = error
            by_dns = lookup.name not in names_in_hosts_file()
            with suppress(RuntimeError):  # the event loop is closed
                loop.call_soon_threadsafe(self._finish, lookup, result, by_dns)

        self._running += 1
        try:
            threading.Thread(target=run, name="resolver", daemon=True).start()
        except RuntimeError:
            loop.call_soon(self._finish, lookup, CannotProbe(Reason("no_threads")), False)

    def _finish(self, lookup: _Lookup, result: Addresses | Exception, by_dns: bool) -> None:
        """Stores the result. `by_dns` is False if the name is in the hosts file."""
        self._running -= 1
        del self._lookups[lookup.key]
        self._quick.pop(lookup.key, None)
        if isinstance(result, tuple) and lookup.begun is not None:
            _remember(self._last_addresses, lookup.key, result)
            if monotonic() - lookup.begun < SLOW_LOOKUP_SECONDS:
                _remember(self._quick, lookup.key, by_dns)
            if by_dns:
                self._note_resolved(lookup.begun)
        if lookup.begun is not None:
            self._note_response(lookup, lookup.begun, result, by_dns)
        lookup.result.set_result(result)
        self._start_waiting()

    def _note_response(self, lookup: _Lookup, begun: float, result: Addresses | Exception, by_dns: bool) -> None:
        """Notes in `unanswered` whether the resolver responded."""
        if isinstance(result, socket.gaierror) and result.errno not in NAME_UNKNOWN:
            self.unanswered.add(lookup.name, begun)
            if not lookup.is_test:
                self._needs_test = True  # perhaps only the DNS servers of this name do not respond
            self._set_timer()
        elif by_dns:
            self.unanswered.note_answer(begun)
        else:
            self.unanswered.remove(lookup.name)

    def _note_resolved(self, begun: float) -> None:
        """Called when a lookup that began at `begun` has succeeded.

        Sets `others_resolved` in the running lookups that began shortly before `begun`. Lookups that began while the
        resolver did not respond are not marked, because their queries were lost.
        """
        if self.unanswered.since is not None and begun > self.unanswered.since:
            self._last_outage = self.unanswered.since, begun
        outage_begin, outage_end = self._last_outage
        for other in self._lookups.values():
            if other.begun is None or outage_begin < other.begun < outage_end:
                continue
            if 0 <= begun - other.begun <= TEST_WINDOW:
                other.others_resolved = True

    def _test_resolver(self) -> None:
        """Called regularly while lookups are running. If one is slow, looks up another name to test the resolver."""
        now = monotonic()
        needs_test = self._needs_test
        for lookup in self._lookups.values():
            if lookup.begun is None:
                continue
            age = now - lookup.begun
            if age >= SLOW_LOOKUP_SECONDS:
                self._quick.pop(lookup.key, None)
                self.unanswered.add(lookup.name, lookup.begun)
                if age <= TEST_WINDOW and not lookup.others_resolved:
                    needs_test = True
        self._timer = None
        if needs_test:
            self._needs_test = False
            candidates = (key for key, by_dns in reversed(self._quick.items()) if by_dns and key not in self._lookups)
            if key := next(candidates, None):
                self._add(key, is_test=True)
        if self._lookups:
            self._set_timer()


def _is_name_unknown(result: object) -> bool:
    """Whether a lookup has shown that the name does not exist or has no address."""
    return getattr(result, "errno", None) in NAME_UNKNOWN


def _remember[T](entries: dict[Key, T], key: Key, value: T) -> None:
    """Adds an entry, and removes the oldest one if there are too many."""
    entries[key] = value
    if len(entries) > MAX_NAMES:
        del entries[next(iter(entries))]


_RESOLVERS: WeakKeyDictionary[asyncio.AbstractEventLoop, Resolver] = WeakKeyDictionary()


def resolver() -> Resolver:
    """The resolver of the running event loop."""
    loop = asyncio.get_running_loop()
    if loop not in _RESOLVERS:
        _RESOLVERS[loop] = Resolver()
    return _RESOLVERS[loop]
