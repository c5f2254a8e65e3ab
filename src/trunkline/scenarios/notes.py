"""What operators should know about the objects of a new access domain: the promise, its price, and shared servers."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import islice

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import has_manual_list, has_non_preemptive_list
from trunkline.documents.config import Config
from trunkline.documents.editing.sharing import MAX_NAMES
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.pool import Address
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments, shell_word

MAX_NAMED_ADDRESSES = 5
"""How many other addresses of one endpoint a note names."""


def promised_seconds(domain: AccessDomain, config: Config) -> int | None:
    """The seconds within which users have another server after a failure; None if there is no failover."""
    times = dict(domain_failover(domain, config).parameters)
    return times["seconds"] + times["ttl"] if times else None


def promise(domain: AccessDomain, config: Config) -> Reason:
    """How soon the users of an access domain have another server after a failure, as a sentence."""
    failover = domain_failover(domain, config)
    seconds = promised_seconds(domain, config)
    return failover if seconds is None else Reason("users_move_within", seconds=seconds, cause=failover)


def way_back(domain: AccessDomain, config: Config) -> Iterator[Reason]:
    """Whether a name with a sequence returns to its primary by itself, and whether it may lead to a replica."""
    if has_manual_list(domain, config):
        yield Reason("only_operator_returns", name=domain.name)
    elif has_non_preemptive_list(domain, config):
        yield Reason("returns_at_failure")
    elif find_policy(_deciding_policy(domain, config)).keeps_active:
        yield Reason("returns_by_itself")
    if any(isinstance(check, DatabaseMonitor) and check.accept_replicas for check in config.monitors_of([domain])):
        yield Reason("replicas_pass")


def _deciding_policy(domain: AccessDomain, config: Config) -> str:
    return config.pools[domain.pools[0].pool].policy if len(domain.pools) == 1 else domain.policy


def price(interval: float, timeout: float, ttl: int) -> Reason:
    """What checks and a TTL with these values cost, as a sentence."""
    return Reason("failover_price", interval=interval, timeout=timeout, ttl=ttl)


def notes_on(created: Config, after: Config) -> Iterator[Reason]:
    """The notes on the objects that a scenario creates. `after` is the whole configuration with them."""
    for domain in islice(created.access_domains.values(), 1):  # all names and record types have the same times
        if domain.pools:
            yield promise(domain, after)
            yield from way_back(domain, after)
        for monitor in created.monitors.values():
            if isinstance(monitor, WebMonitor) and monitor.host:
                path = None if monitor.path == "/" else monitor.path
                yield Reason("checks_ask_for", host=monitor.host, path=path, monitor=monitor.name)
        if domain.type == "AAAA" and (names := _sharers_without_ipv6(domain.name, after)):
            options = f"--pools-of {shell_word(domain.name)} --enable"
            yield Reason("sharers_lack_ipv6", command=f"trunkline scenario custom {options} {shell_arguments(*names)}")
    others = (address for name, address in after.addresses.items() if name not in created.addresses)
    yield from second_addresses(created.addresses.values(), others)


def _sharers_without_ipv6(name: str, config: Config) -> list[str]:
    ipv4 = config.access_domains.get(f"{name}/A")
    if not (ipv4 and ipv4.pools):
        return []
    users = (config.access_domains[key] for key in config.domains_of_pool[ipv4.pools[0].pool])
    names = (domain.name for domain in users if domain.enabled and domain.pools == ipv4.pools)
    return sorted(other for other in names if f"{other}/AAAA" not in config.access_domains)[:MAX_NAMES]


def second_addresses(created: Iterable[Address], others: Iterable[Address]) -> Iterator[Reason]:
    """A note for each created address whose server has another address already, and no name for them all."""
    names_by_endpoint = defaultdict(list)
    for other in others:
        names_by_endpoint[other.endpoint].append(other.name)
    for address in created:
        if not address.server and (names := sorted(names_by_endpoint[address.endpoint])):
            named = tuple(names[:MAX_NAMED_ADDRESSES])
            more = len(names) - len(named)
            yield Reason(
                "second_address", name=address.name, endpoint=address.endpoint, others=named, more=more or None
            )
