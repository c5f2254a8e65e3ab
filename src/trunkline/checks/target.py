"""The endpoint of a check, and its IP addresses, which are tried in turn as clients do (RFC 8305)."""

import asyncio
import socket
from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass
from functools import lru_cache
from math import inf
from time import monotonic
from typing import Any

from trunkline.checks.resolver import resolver
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import DEFAULT, Destinations

MAX_ADDRESSES = 16
"""Maximum number of addresses of a name that are tried. A redirect can lead to a name with any number of them."""

_is_address = lru_cache(65_536)(is_address)

_FAMILY = {None: socket.AF_UNSPEC, "IPv4": socket.AF_INET, "IPv6": socket.AF_INET6}


@dataclass(frozen=True, slots=True)
class Target:
    """Where a check connects to."""

    endpoint: str
    """An IP address or a domain name."""
    port: int
    ip_version: str | None = None
    """Selects the A or the AAAA records of a domain name; None means both."""
    destinations: Destinations = DEFAULT
    """The networks that this process may connect to."""
    source: str | None = None
    """The local address that packets are sent from; None lets the system select it."""
    chosen: str | None = None
    """Which of the endpoint's IP addresses to connect to; None means the first."""
    timeout: float = inf
    """The time limit that the caller applies. A lost first packet is repeated early enough for it."""

    @property
    def is_name(self) -> bool:
        """Whether the endpoint is a domain name, which can have several addresses."""
        return not _is_address(self.endpoint)

    async def address(self) -> str:
        """The IP address to connect to; see addresses_of."""
        if self.chosen:
            return self.chosen
        addresses = await self.addresses_of(self.endpoint)
        return addresses[0]

    async def addresses_of(self, host: str) -> Sequence[str]:
        """The IP addresses of a host that this process may connect to, at least one and at most MAX_ADDRESSES.

        Connect to these addresses, not to the name, which may resolve differently by then. Raises socket.gaierror if
        the name cannot be resolved, and CannotProbe if this process may connect to none of the addresses.
        """
        addresses = (host,) if _is_address(host) else await resolver().resolve(host, _FAMILY[self.ip_version])
        denying_network = self.destinations.network_that_denies
        permitted = [address for address in addresses if not denying_network(address)]
        if not permitted:
            first = addresses[0]
            if self.destinations.denies_only_teams(first):
                raise CannotProbe(Reason("loopback_denied", address=first))
            raise CannotProbe(Reason("destination_denied", address=first, network=str(denying_network(first))))
        return permitted[:MAX_ADDRESSES]


def family_of(address: str) -> socket.AddressFamily:
    """The address family of an IP address."""
    return socket.AF_INET6 if ":" in address else socket.AF_INET


async def try_in_turn[Result](
    addresses: Sequence[str],
    attempt: Callable[[str, float], Coroutine[Any, Any, Result]],
    works: Callable[[Result], bool],
    delay: float,
    discard: Callable[[Result], object] = lambda result: None,
) -> dict[str, Result | None]:
    """Tries the addresses until `works` accepts a result.

    Returns the result for each address that was tried, or None for an attempt that had not finished. The accepted
    result, if any, is the last entry.

    The next attempt begins when an attempt has failed, or after `delay` seconds. Earlier attempts continue meanwhile.
    `attempt` is called with the address and the seconds since the first attempt began, not counting time in which this
    process was suspended. `discard` is called with each result that arrives too late to be returned.
    """
    untried = list(reversed(addresses))
    running: dict[asyncio.Task[Result], str] = {}
    results: dict[str, Result | None] = {}
    waited = 0.0
    try:
        while untried or running:
            if untried:
                address = untried.pop()
                task = asyncio.create_task(attempt(address, waited))
                running[task] = address
            began = monotonic()
            timeout = delay if untried else None
            done, _ = await asyncio.wait(running, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            waited += min(monotonic() - began, delay)
            for task in done:
                address = running.pop(task)
                result = task.result()
                results[address] = result
                if works(result):
                    unfinished = dict.fromkeys(running.values())
                    return {**unfinished, **results}
        return results
    finally:
        for task in running:
            task.cancel()
        for late in await asyncio.gather(*running, return_exceptions=True):
            if not isinstance(late, BaseException):
                discard(late)
