"""Finds what is still wrong with the names of a recovery. Only a message without such a problem is a success."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence, Set

from trunkline.alerts.alert import Alert
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Event
from trunkline.documents.pool import Address, Pool
from trunkline.health.events import node_message
from trunkline.impact.name_counts import names_of
from trunkline.node.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.problems import ListedProblem

KINDS_OF_FAILURES = {kind.name for kind in (kinds.OUTAGE, kinds.FAILING_SERVER, kinds.FAILOVER, kinds.SPARE)}


def remaining_problem(ends: Sequence[Alert], lister: ProblemLister, sources: ProblemSources) -> Reason | None:
    """The title of the worst failure that lasts for the names of these alerts. Blocks, so call it in a thread."""
    config = sources.published.config
    recovered = {end.key for end in ends if end.kind == Address.kind and end.is_end}
    names = _names_on((end.key for end in ends if end.kind == Address.kind), config)
    names |= _names_in((end.key for end in ends if end.kind == Pool.kind), config)
    names |= names_of(key for end in ends for key in end.access_domains)
    for row in lister.list(sources).problems if names else ():
        if _is_failure(row):
            title, concerned = next(_of_node(row, sources), None) or _of_servers(row, recovered, config)
            if not names.isdisjoint(concerned):
                return title
    return None


def _is_failure(row: ListedProblem) -> bool:
    return row.kind in KINDS_OF_FAILURES or (row.kind == kinds.FLAPPING.name and row.access_domains > 0)


def _of_node(row: ListedProblem, sources: ProblemSources) -> Iterator[tuple[Reason, Set[str]]]:
    """The title and the names of the node's problem that this row shows, if it shows one."""
    for problem in sources.node_problems:
        if row.id == f"{problem.type.kind.name}:{problem.code}":
            title = node_message(Event.NODE_PROBLEM, "", problem.type, problem.reason).title
            of_addresses = _names_on(problem.objects.get(Address.kind, ()), sources.published.config)
            yield title, of_addresses | names_of(problem.objects.get(AccessDomain.kind, ()))


def _of_servers(row: ListedProblem, recovered: Set[str], config: Config) -> tuple[Reason, Set[str]]:
    """A server that has just recovered may still have a row, because the last location has yet to find it up."""
    return row.summary_reason, _names_on(set(row.addresses) - recovered, config)


def _names_on(addresses: Iterable[str], config: Config) -> set[str]:
    return _names_in({pool for name in addresses for pool in config.pools_of_address.get(name, ())}, config)


def _names_in(pools: Iterable[str], config: Config) -> set[str]:
    return names_of({key for pool in pools for key in config.domains_of_pool.get(pool, ())})
