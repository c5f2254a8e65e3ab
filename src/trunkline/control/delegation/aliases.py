"""Follows the names that users type through the name servers of other providers, as a client of each carrier.

It queries those servers itself, because most resolvers drop the client subnet, and all of them cache.
"""

import asyncio
import time
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

import dns.exception
import dns.flags
import dns.message
from dns.edns import ECSOption
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from trunkline.control.dns_client import DnsClient, Lookup
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import parse_name, to_text, with_parents
from trunkline.errors import NotReady
from trunkline.impact.gaps.installation import Alias, AliasTrace
from trunkline.lines.catalogue import LARGE_CARRIERS
from trunkline.lines.lookup_subnets import lookup_subnets
from trunkline.reasons.reason import Reason, reason_of
from trunkline.scenarios.way_in import parent_of

LINES = (*LARGE_CARRIERS, "oversea")

MAX_CNAMES = 8

MAX_ALIASES_AT_ONCE = 20

MAX_TRACE_AGE = 86_400
"""Seconds for which `trunkline doctor --quick` and Home use a trace."""


class AliasTraces:
    """Traces aliases on request, and keeps the results for quick examinations."""

    def __init__(self, dns_client: DnsClient) -> None:
        self._dns_client = dns_client
        self._traces: dict[Alias, tuple[float, AliasTrace]] = {}

    def last_traces(self, aliases: Sequence[Alias]) -> dict[Alias, AliasTrace | None]:
        """The last trace of each alias, unless it is old. Those of all other aliases are forgotten."""
        oldest = time.monotonic() - MAX_TRACE_AGE
        wanted = set(aliases)
        self._traces = {alias: timed for alias, timed in self._traces.items() if alias in wanted and timed[0] > oldest}
        return {alias: self._traces[alias][1] if alias in self._traces else None for alias in aliases}

    async def trace_all(self, aliases: Sequence[Alias], config: Config, seconds: float) -> None:
        """Traces for at most `seconds`, those with the oldest result first."""
        waiting = iter(sorted(aliases, key=lambda alias: self._traces[alias][0] if alias in self._traces else 0.0))

        async def trace_in_turn() -> None:
            for alias in waiting:
                self._traces[alias] = time.monotonic(), AliasTrace(obstacle=Reason("no_answer", seconds=seconds))
                self._traces[alias] = time.monotonic(), await _Tracer(alias, config, self._dns_client).trace()

        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await asyncio.gather(*(trace_in_turn() for _ in range(MAX_ALIASES_AT_ONCE)))


class _End(NamedTuple):
    """Where a line's users end instead of the access domain: the last name, and its addresses if it has any."""

    name: str
    addresses: tuple[str, ...]


class _Tracer:
    """Traces one alias."""

    def __init__(self, alias: Alias, config: Config, dns_client: DnsClient) -> None:
        zone = config.zone_of(alias.targets[0])
        assert zone, "only access domains in a hosted zone have an alias"
        self._alias = alias
        self._config = config
        self._parent_name = parent_of(zone.name)
        self._lookup = dns_client.for_zone(zone)
        self._servers: dict[str, list[str]] = {}
        self._obstacle: Reason | None = None

    async def trace(self) -> AliasTrace:
        lines_by_end: dict[_End, list[str]] = defaultdict(list)
        try:
            for line in LINES:
                if end := await self._find_end(lookup_subnets()[line]):
                    lines_by_end[end].append(line)
        except NotReady as error:
            self._obstacle = reason_of(error)
        if self._alias.is_guessed and lines_by_end == {_End(self._alias.name, ()): list(LINES)}:
            return AliasTrace(obstacle=Reason("alias_not_in_use"))
        detours = tuple(self._detour(end, lines) for end, lines in lines_by_end.items())
        return AliasTrace(detours, self._obstacle)

    def _detour(self, end: _End, lines: Sequence[str]) -> Reason:
        last_name = None if end.name == self._alias.name else end.name
        if end.addresses:
            return Reason("alias_has_addresses", lines=tuple(lines), addresses=end.addresses, name=last_name)
        return Reason("alias_has_no_address", lines=tuple(lines), name=last_name)

    async def _find_end(self, subnet: str) -> _End | None:
        """None if the users of this subnet reach an access domain. Raises NotReady.

        Providers answer each type by itself, so an old AAAA record may remain beside the CNAME record of another line.
        """
        if end := await self._follow(subnet, RdataType.A):
            return end
        end = await self._follow(subnet, RdataType.AAAA)
        return end if end and end.addresses else None

    async def _follow(self, subnet: str, record_type: RdataType) -> _End | None:
        name = self._alias.name
        for _ in range(MAX_CNAMES):
            response = await self._query(name, record_type, subnet)
            owner = parse_name(name)
            records = [record for rrset in response.answer if rrset.name == owner for record in rrset]
            targets = [to_text(record.target).lower() for record in records if record.rdtype == RdataType.CNAME]
            if not targets:
                return _End(name, tuple(sorted(record.address for record in records if record.rdtype == record_type)))
            name = targets[0]
            if self._is_steered(name):
                return None
        return _End(name, ())

    def _is_steered(self, name: str) -> bool:
        """Whether an enabled access domain has this name, or is the alias's wildcard and covers it."""
        _, *parents = with_parents(name)
        domains = (self._config.access_domains.get(f"{name}/{type_}") for type_ in ("A", "AAAA", "CNAME"))
        is_covered = any(f"*.{parent}" in self._alias.targets for parent in parents)
        return is_covered or any(domain and domain.enabled for domain in domains)

    async def _query(self, name: str, record_type: RdataType, subnet: str) -> dns.message.Message:
        """The first authoritative response of a name server of `name`. Raises NotReady."""
        lookup = self._lookup_for(name)
        if name not in self._servers:
            try:
                self._servers[name] = await lookup.parent_servers(parse_name(name))
            except dns.exception.DNSException, OSError:
                self._servers[name] = []
        servers = self._servers[name]
        while servers:
            with suppress(dns.exception.DNSException, OSError):
                response = await lookup.query(servers[0], parse_name(name), record_type, subnet=subnet)
                if response.flags & dns.flags.AA and response.rcode() in (Rcode.NOERROR, Rcode.NXDOMAIN):
                    if not any(isinstance(option, ECSOption) for option in response.options):
                        self._obstacle = Reason("provider_ignores_subnets", address=servers[0])
                    return response
            del servers[0]  # the next line need not wait for it again
        raise NotReady(Reason("alias_servers_silent", name=name))

    def _lookup_for(self, name: str) -> Lookup:
        """The `parent_server` of the access domain's zone has only the other names of that parent."""
        is_at_parent = self._parent_name in with_parents(name) and not self._config.zone_of(name)
        return self._lookup if is_at_parent else replace(self._lookup, parent=None)
