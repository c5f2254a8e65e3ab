"""Tells a dead server from a name that fails on servers which also have other names."""

from collections.abc import Callable, Collection, Iterable, Set
from functools import cache
from typing import ClassVar, NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.servers import Server, Title
from trunkline.health.availability import Availability
from trunkline.health.status import Health
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.effects import MAX_IN_SENTENCE
from trunkline.impact.problems.proof import failing_name
from trunkline.reasons.reason import Reason


class NameFault(NamedTuple):
    """The addresses that some names have on servers with further names."""

    subject: Reason
    """Such as "pay.example.com on telecom-1"."""
    sentence: Reason
    """Such as "pay.example.com fails on telecom-1, where 19 other names work"."""
    is_everywhere: bool


class Faults:
    """Describes failed addresses at one moment. `works` says whether an address is known to work, and
    `reason_of` why it does not."""

    _last_in_past: ClassVar[Faults | None] = None

    def __init__(
        self,
        config: Config,
        works: Callable[[str], bool] = lambda address: False,
        reason_of: Callable[[str], Reason | None] = lambda address: None,
    ) -> None:
        self._reason_of = reason_of
        self.config = config
        self._works = works
        self._names_in = cache(self._find_names_in)
        self._addresses_of_names = cache(self._find_addresses_of_names)
        self._working_names = cache(self.working_names)

    @classmethod
    def in_past(cls, config: Config) -> Faults:
        """No address is known to work. The last result is reused, because a list of incidents asks for each."""
        faults = cls._last_in_past
        if faults is None or faults.config is not config:
            faults = cls(config)
            cls._last_in_past = faults
        return faults

    @classmethod
    def at(cls, config: Config, availability: Availability) -> Faults:
        """An address works if its checks pass for all lines."""

        def works(address: str) -> bool:
            status = availability.addresses.get(address)
            return status is not None and status.health is Health.OK and status.available and not status.is_split

        def reason_of(address: str) -> Reason | None:
            status = availability.addresses.get(address)
            return status.reason if status else None

        return cls(config, works, reason_of)

    def names_on(self, addresses: Iterable[str]) -> frozenset[str]:
        """The enabled names that use these addresses."""
        return self._names_in(self._pools_of(addresses))

    def working_names(self, server: Server, failing: Set[str] = frozenset()) -> int:
        """The number of names whose addresses on this server all work, apart from the `failing` names."""
        working = set(filter(self._works, server.types))
        return len(self.names_on(working) - self.names_on(server.types.keys() - working) - failing) if working else 0

    def title(self, addresses: Collection[str]) -> Reason | None:
        """What it means that these addresses are down; None unless that is one fault of servers with several names."""
        if fault := self.of_names(addresses):
            return fault.sentence
        (server, failed), *others = self.config.servers.grouped(addresses).items()
        if others or not (server.is_named or len(failed) > 1) or not server.types.keys() <= set(failed):
            return None
        count = len(self.names_on(failed))
        return Reason("server_is_down", name=server.name, count=count) if count > 1 else None

    def subjects(self, addresses: Collection[str]) -> list[Title]:
        """Like `Servers.titles`, but with names in place of several addresses of a server."""
        if fault := self.of_names(addresses):
            return [fault.subject]
        subjects: list[Title] = []
        for server, failed in self.config.servers.grouped(addresses).items():
            fault = self.of_names(failed)
            subjects += [fault.subject] if fault else server.titles(failed)
        return subjects

    def of_names(self, addresses: Collection[str]) -> NameFault | None:
        """None unless these are the addresses of the same names on each of their servers, and each has other names."""
        groups = self.config.servers.grouped(addresses)
        parts = (self._part_of(server, failed) for server, failed in groups.items())
        first = next(parts, None)
        if first is None or any(part != first for part in parts):
            return None
        names, version = first
        is_everywhere = len(groups) > 1 and self._leave_no_other(addresses)
        titles = tuple(server.name for server in groups)
        listed = Reason("first_names", names=titles[:MAX_IN_SENTENCE], more=len(titles[MAX_IN_SENTENCE:]) or None)
        where = Reason("on_all_servers") if is_everywhere else Reason("on_servers", servers=listed)
        reasons = zip(addresses, map(self._reason_of, addresses), strict=True)
        failures = ((address, reason) for address, reason in reasons if reason)
        name = failing_name(min(names), failures, self.config)
        more = len(names) - 1 or None
        working = 0 if is_everywhere else min(map(self._working_names, groups))
        code = "names_fail_on" if more else "name_fails_on"
        subject = Reason("names_on_servers", name=name, more=more, version=version, servers=where)
        sentence = Reason(code, name=name, more=more, version=version, servers=where, count=working or None)
        return NameFault(subject, sentence, is_everywhere)

    def _part_of(self, server: Server, failed: Collection[str]) -> tuple[frozenset[str], str | None] | None:
        """The names of these addresses, with their IP version if the names have another on this server."""
        if not server.is_named and len(failed) == 1:
            return None
        types = server.count_types(failed)
        if types.keys().isdisjoint(server.sizes - types):
            return None
        names = self.names_on(failed)
        remaining_types = server.count_types(self._addresses_of_names(names).difference(failed))
        if not names or not types.keys().isdisjoint(remaining_types):
            return None
        return names, min(types) if remaining_types else None

    def _find_addresses_of_names(self, names: frozenset[str]) -> frozenset[str]:
        domains = (domain for name in names for domain in self.config.domains_named(name) if domain.enabled)
        return frozenset(address.name for address in self.config.addresses_of(domains))

    def _leave_no_other(self, addresses: Collection[str]) -> bool:
        domains = (self.config.access_domains[key] for key in self._keys_in(self._pools_of(addresses)))
        return {address.name for address in self.config.addresses_of(domains) if address.enabled} <= set(addresses)

    def _pools_of(self, addresses: Iterable[str]) -> frozenset[str]:
        return frozenset(pool for name in addresses for pool in self.config.pools_of_address.get(name, ()))

    def _keys_in(self, pools: Iterable[str]) -> set[str]:
        keys = (key for pool in pools for key in self.config.domains_of_pool.get(pool, ()))
        return {key for key in keys if self.config.access_domains[key].enabled}

    def _find_names_in(self, pools: frozenset[str]) -> frozenset[str]:
        return frozenset(names_of(self._keys_in(pools)))
