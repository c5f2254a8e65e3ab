"""Limits for the routes of sign-in, most of which need no token."""

import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from ipaddress import ip_network

from trunkline.errors import NotReady
from trunkline.reasons.reason import Reason

WINDOW = 60.0
"""Seconds after which the counts begin again."""

MAX_REQUESTS = 300
"""The most requests of one client in a window. An office behind one address counts as one client."""

MAX_CLIENTS = 10_000
"""The most clients that are counted separately in a window. All further clients share one count."""

MAX_CONNECTIONS = 32
"""The most sign-ins that may wait for the provider at the same time."""


class SignInLimits:
    """Counts requests and connections, and raises NotReady above a limit. Use it only in the event loop's thread."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._window_end = 0.0
        self._counts: Counter[str] = Counter()
        self._connections = 0

    def count(self, address: str) -> None:
        """Counts a request from an IP address. An IPv6 /64 is one client."""
        now = self._clock()
        if now >= self._window_end:
            self._window_end = now + WINDOW
            self._counts.clear()
        client = address
        if ":" in address:
            without_scope, _, _ = address.partition("%")
            client = str(ip_network((without_scope, 64), strict=False))
        if client not in self._counts and len(self._counts) >= MAX_CLIENTS:
            client = "others"
        self._counts[client] += 1
        if self._counts[client] > MAX_REQUESTS:
            raise NotReady(Reason("sign_ins_too_many"))

    @contextmanager
    def connection(self) -> Iterator[None]:
        """Counts a connection to the provider until the block ends."""
        if self._connections >= MAX_CONNECTIONS:
            raise NotReady(Reason("sign_ins_too_many"))
        self._connections += 1
        try:
            yield
        finally:
            self._connections -= 1
