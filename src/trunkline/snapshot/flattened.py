"""Compiles answers with the IP addresses of flattened hosts, and finds the names that new resolutions affect."""

from collections.abc import Callable, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.documents.pool import Address
from trunkline.health.availability import Availability
from trunkline.snapshot.answers import answer_of
from trunkline.snapshot.snapshot import Answer
from trunkline.snapshot.views import View, Views
from trunkline.steering.choice import Choice
from trunkline.steering.flatten import Hosts, flatten


def flattened_answers(
    views: Views, choice_for: Callable[[View], Choice], hosts: Hosts, availability: Availability
) -> tuple[list[int], tuple[Answer, ...]]:
    """The answers for these views, and for each view the index of its answer.

    Lines that have their own lookups never share an answer, even while they have the same IP addresses. This keeps a
    client subnet scope from spanning clients that may get different IP addresses after the next lookup.
    """
    resolutions = [availability.resolutions.of(host) for host in hosts.values()]
    numbers: dict[tuple[Answer, tuple[str, ...]], int] = {}
    answer_of_view = []
    for view in views.distinct:
        answer = answer_of(flatten(choice_for(view), hosts, view, availability), names_apart=True)
        resolved_lines = tuple([resolution.line_for(view) for resolution in resolutions])
        answer_of_view.append(numbers.setdefault((answer, resolved_lines), len(numbers)))
    return answer_of_view, tuple([answer for answer, _ in numbers])


def keys_with_hosts(hosts: set[Host], config: Config) -> set[str]:
    """The keys of the access domains and ALIAS records that answer with these hosts."""
    if not hosts:
        return set()
    addresses = [(Address.kind, name) for name in config.addresses_with(hosts)]
    keys = set(config.dependent_names(addresses).get(AccessDomain.kind, ()))
    return keys.union(key for key, alias in config.aliases.items() if alias.host in hosts)


def changed_aliases(before: Config, after: Config) -> set[str]:
    """The keys of the ALIAS records that are new, deleted, or have another host or TTL."""
    if before.aliases is after.aliases:
        return set()
    differing_items = _answered(before).items() ^ _answered(after).items()
    return {key for key, _ in differing_items}


def _answered(config: Config) -> Mapping[str, tuple[Host, int]]:
    return {key: (alias.host, alias.ttl) for key, alias in config.aliases.items()}
