"""Finds the names that have no working server, for all clients or for some lines, and groups them by cause."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import can_serve
from trunkline.documents.config import Config, Key
from trunkline.health.availability import Availability, missed_pools, pool_status
from trunkline.health.status import Health, Status
from trunkline.impact.changes.dead_ends import DeadEnds
from trunkline.impact.problems.effects import keys_by_choices, widest_lines
from trunkline.reasons.reason import Reason
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.steering.choice import distinct_choices
from trunkline.steering.failing_pages import all_stored_failures

_UP = Status(Health.OK, True, Reason("assumed"))


@dataclass(slots=True)
class Outage:
    """Access domains that are down for the same causes: addresses, empty pools, or the access domain itself.

    `keys` are down for all clients, and `partial_keys` only for the clients on some of the `lines`. `statuses` has
    those of all addresses, if a server is among the causes.
    """

    causes: set[Key]
    keys: list[str] = field(default_factory=list)
    partial_keys: list[str] = field(default_factory=list)
    lines: set[str] = field(default_factory=set)
    statuses: Mapping[str, Status] = field(default_factory=dict, compare=False, repr=False)
    is_served: bool = False
    """Whether no user is hurt: see `has_only_idle_servers`."""

    @property
    def failures(self) -> Iterator[tuple[str, Reason]]:
        """The addresses among the causes, with the reasons of their statuses."""
        names = (name for kind, name in self.causes if kind == "address" and name in self.statuses)
        return ((name, self.statuses[name].reason) for name in names)

    @property
    def has_failed_check(self) -> bool:
        """False if operators alone have taken the servers out of service."""
        return any(self.statuses[name].health is not Health.OK for name, _ in self.failures)

    def helped_by(self, addresses: Collection[str], config: Config) -> set[str]:
        """The access domains that would get a pool back if these addresses were up, unless their page fails there."""
        if not self.statuses:
            return set()
        pools = {name for address in addresses for name in config.pools_of_address.get(address, ())}
        regained: set[str] = set()
        for pool in map(config.pools.__getitem__, pools):
            present = {member.address: self.statuses[member.address] for member in pool.addresses}
            is_missed = not pool_status(pool, config, present).is_available_everywhere
            if is_missed and pool_status(pool, config, present | dict.fromkeys(addresses, _UP)).available:
                regained.update(config.domains_of_pool.get(pool.name, ()))

        def has_page(key: str) -> bool:
            return all(
                address not in addresses for address, _ in all_stored_failures(config.access_domains[key], config)
            )

        return set(filter(has_page, regained.intersection(chain(self.keys, self.partial_keys))))

    def absorb(self, other: Outage) -> None:
        """Adds the causes and access domains of another outage."""
        self.is_served = other.is_served and (self.is_served or not self.causes)
        self.causes |= other.causes
        self.keys += other.keys
        self.partial_keys += other.partial_keys
        self.lines |= other.lines
        self.statuses = self.statuses or other.statuses


def find_outages(compiled: Compiled, availability: Availability, dead_ends: DeadEnds) -> list[Outage]:
    """The outages. No two of them have a cause in common."""
    failed_pools = [name for name, status in availability.pools.items() if status.lines or not status.available]
    unanswered = [key for key, choices in compiled.choices.items() if not choices]
    without_server = _without_server(keys_by_choices(compiled, failed_pools), compiled, availability)
    return _merged(chain(without_server, _without_answers(unanswered, compiled), _leading_nowhere(dead_ends)))


def outages_among(
    groups: Collection[list[str]], compiled: Compiled, availability: Availability, dead_ends: DeadEnds
) -> list[Outage]:
    """The outages of some enabled access domains, and of the `dead_ends`. Those of a group have the same choices."""

    def has_failed_pool(key: str) -> bool:
        statuses = map(availability.pools.__getitem__, compiled.config.access_domains[key].settings.pool_names)
        return any(status.lines or not status.available for status in statuses)

    unanswered = [key for keys in groups if not compiled.choices[keys[0]] for key in keys]
    without_server = _without_server((keys for keys in groups if has_failed_pool(keys[0])), compiled, availability)
    return _merged(chain(without_server, _without_answers(unanswered, compiled), _leading_nowhere(dead_ends)))


def has_only_idle_servers(domain: AccessDomain, config: Config, statuses: Mapping[str, Status]) -> bool:
    """Whether all servers of a name are drained and pass their checks, and its users still get them."""
    addresses = [address for address in config.addresses_of([domain]) if address.enabled]
    if not (addresses and all(passes_while_drained(address.name, statuses, config) for address in addresses)):
        return False
    return any(other.enabled and other.all_down != "empty" for other in config.domains_named(domain.name))


def passes_while_drained(address: str, statuses: Mapping[str, Status], config: Config) -> bool:
    """Whether an address is out only because of a drain."""
    status = statuses.get(address)
    if status is None or status.reason.code != "draining":
        return False
    return status.health is Health.OK and bool(config.addresses[address].monitors)


def only_version(keys: Collection[str], config: Config) -> str | None:
    """IPv4 or IPv6, if these access domains are all of that version, and their names also answer for the other."""
    for version, record_type, other_type in (("IPv4", "A", "AAAA"), ("IPv6", "AAAA", "A")):
        others = (config.access_domains.get(f"{key.rpartition('/')[0]}/{other_type}") for key in keys)
        if all(key.endswith(f"/{record_type}") for key in keys) and all(other and other.enabled for other in others):
            return version
    return None


def _without_server(groups: Iterable[list[str]], compiled: Compiled, availability: Availability) -> Iterator[Outage]:
    """The access domains whose clients get a fallback, or get servers that are down for their line."""
    config = compiled.config
    for keys in groups:
        choices = compiled.choices[keys[0]]
        if not any(choice.lacks_server for choice in distinct_choices(choices)):
            continue
        down_views = [view for view, choice in choices.items() if choice.lacks_server]
        domain = config.access_domains[keys[0]]
        pools = [config.pools[ref.pool] for ref in domain.pools]
        members = {ref.address for pool in pools if pool.enabled for ref in pool.addresses}
        is_total = len(down_views) == len(choices)
        suspects = members if is_total else _answered(choices, down_views) | _missed(domain, config, availability)
        enabled = [name for name in suspects if config.addresses[name].enabled]
        failed = [name for name in enabled if availability.addresses[name].lines or not _is_up(name, availability)]
        failed = [name for name in failed if not availability.addresses[name].is_standby]
        causes = {("address", name) for name in failed or enabled}
        if is_total:
            is_served = has_only_idle_servers(domain, config, availability.addresses)
            yield Outage(causes, keys, statuses=availability.addresses, is_served=is_served)
        else:
            lines = widest_lines(view[0] if view else "default" for view in down_views)
            yield Outage(causes, partial_keys=keys, lines=set(lines), statuses=availability.addresses)


def _missed(domain: AccessDomain, config: Config, availability: Availability) -> set[str]:
    """The addresses that could serve the lines that get the fallback. This includes standbys, which cannot be found by
    looking at the answers."""
    available = {name for name in domain.settings.pool_names if availability.pools[name].has_service}
    pools = [config.pools[name] for name in missed_pools(domain, config, available)]
    return {ref.address for pool in pools if pool.enabled for ref in pool.addresses}


def _is_up(address: str, availability: Availability) -> bool:
    """Whether an address is available for every record type."""
    status = availability.addresses[address]
    return status.available and not status.types


def _answered(choices: Choices, views: Sequence[tuple[str, ...]]) -> set[str]:
    """The names of the addresses that the clients with these views get."""
    pools = (pool for view in views for pool in choices[view].pools)
    return {address.name for pool in pools for address in pool.addresses if address.name}


def _without_answers(unanswered: Iterable[str], compiled: Compiled) -> Iterator[Outage]:
    """The enabled access domains that have no enabled address."""
    config = compiled.config
    keys_by_pools: dict[tuple[str, ...], list[str]] = {}
    for key in unanswered:
        if pools := tuple(ref.pool for ref in config.access_domains[key].pools):
            keys_by_pools.setdefault(pools, []).append(key)
        else:
            yield Outage({("access_domain", key)}, [key])
    for pools, keys in keys_by_pools.items():
        yield Outage({("pool", name) for name in pools if not can_serve(config.pools[name], config)}, keys)


def _leading_nowhere(dead_ends: DeadEnds) -> Iterator[Outage]:
    """The access domains that answer only with CNAME records that lead to no address."""
    for name, keys in dead_ends.users.items():
        if down_keys := [key for key in keys if not dead_ends.access_domains[key].available]:
            yield Outage({("address", name)}, down_keys)


def _merged(outages: Iterable[Outage]) -> list[Outage]:
    """Joins the outages that share a cause. Two outages are also joined if each shares a cause with a third."""
    by_cause: dict[Key, Outage] = {}
    merged: dict[int, Outage] = {}
    for outage in outages:
        related = {id(by_cause[cause]): by_cause[cause] for cause in outage.causes if cause in by_cause}
        largest = max(related.values(), key=lambda other: len(other.causes), default=Outage(set()))
        merged[id(largest)] = largest
        for other in (*related.values(), outage):
            if other is not largest:
                largest.absorb(other)
                by_cause |= dict.fromkeys(other.causes, largest)
                merged.pop(id(other), None)
    return list(merged.values())
