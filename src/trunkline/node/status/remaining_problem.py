"""Finds what is still wrong with the names of a recovery."""

from collections.abc import Callable, Iterable, Iterator, Sequence, Set

from trunkline.alerts.alert import Alert, Remaining
from trunkline.alerts.node_alerts import NODE
from trunkline.alerts.recipients import page_recipients, recipients
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Event, Severity
from trunkline.documents.pool import Address, Pool
from trunkline.health.events import SubjectKey, users_of
from trunkline.impact.name_counts import names_of
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.results import problem_kinds as kinds
from trunkline.results.problems import ListedProblem

KINDS_OF_FAILURES = {kind.name for kind in (kinds.OUTAGE, kinds.FAILING_SERVER, kinds.FAILOVER, kinds.SPARE)}


SeverityOfEnd = Callable[[SubjectKey, Severity], Severity | None]


def remaining_problems(
    ends: Sequence[Alert], lister: ProblemLister, sources: ProblemSources, severity_of_end: SeverityOfEnd
) -> list[Remaining]:
    """The failures that last for the names of these alerts, the worst first. Blocks, so call it in a thread."""
    config = sources.published.config
    recovered = {end.key for end in ends if end.kind == Address.kind and end.is_end}
    names = _names_on((end.key for end in ends if end.kind == Address.kind), config)
    names |= _names_in((end.key for end in ends if end.kind == Pool.kind), config)
    names |= names_of(key for end in ends for key in end.access_domains)
    names |= {*end.users.names for end in ends if end.kind == NODE and end.users}
    remaining = []
    for row in lister.list(sources).problems if names else ():
        if _is_failure(row) or row.severity == kinds.DRAIN.severity:
            addresses = _failing_addresses(row, recovered, severity_of_end)
            problems = list(_of_node(row, sources)) or _of_servers(row, addresses, config, severity_of_end)
            remaining += [problem for problem, concerned in problems if not names.isdisjoint(concerned)]
    return remaining


def _is_failure(row: ListedProblem) -> bool:
    return row.kind in KINDS_OF_FAILURES or (row.kind == kinds.FLAPPING.name and row.access_domains > 0)


def _failing_addresses(row: ListedProblem, recovered: Set[str], severity_of_end: SeverityOfEnd) -> set[str]:
    """An address whose alert is open still fails, even if it is drained, or has recovered in between.

    A server that has just recovered may still have a row, because the last location has yet to find it up.
    """
    alerted = {name for name in row.addresses if severity_of_end(("address", name), Severity.WARNING)}
    return alerted | (set(row.addresses) - recovered) if _is_failure(row) else alerted


def _of_node(row: ListedProblem, sources: ProblemSources) -> Iterator[tuple[Remaining, Set[str]]]:
    """The node's problem that this row shows, if it shows one, with its names."""
    config = sources.published.config
    for problem in sources.node_problems:
        if row.id == f"{problem.type.kind.name}:{problem.code}":
            addresses = problem.objects.get(Address.kind, ())
            keys = problem.objects.get(AccessDomain.kind, ())
            is_critical = row.severity == Severity.CRITICAL
            as_severe = (page for page in sources.lost_pages.all if page.is_critical >= is_critical)
            is_told = not all(page.is_behind_failed_check for page in as_severe)
            groups = frozenset(page_recipients(Event.NODE_RECOVERED, keys, addresses, config) if is_told else ())
            remaining = Remaining(Event.NODE_RECOVERED, Severity(row.severity), groups)
            yield remaining, _names_on(addresses, config) | names_of(keys)


def _of_servers(
    row: ListedProblem, addresses: Set[str], config: Config, severity_of_end: SeverityOfEnd
) -> Iterator[tuple[Remaining, Set[str]]]:
    """The failing addresses of a row and their pools have alerts of their own."""
    present = Severity.CRITICAL if row.severity == Severity.CRITICAL else Severity.WARNING
    pools = {pool for name in addresses for pool in config.pools_of_address.get(name, ())}
    users = users_of(pools, config)
    names = _names_in(pools, config)
    subjects: dict[Event, list[SubjectKey]] = {
        Event.ADDR_RESUME: [("address", name) for name in addresses],
        Event.ADDR_POOL_AVAILABLE: [("pool", name) for name in pools],
    }
    for end, of_end in subjects.items():
        severities = {subject: severity_of_end(subject, present) for subject in of_end}
        told = (subject for subject, severity in severities.items() if severity)
        groups = frozenset(group for subject in told for group in recipients(end, subject, users, config))
        severity = Severity.CRITICAL if Severity.CRITICAL in severities.values() else Severity.WARNING
        yield Remaining(end, severity, groups), names


def _names_on(addresses: Iterable[str], config: Config) -> set[str]:
    return _names_in({pool for name in addresses for pool in config.pools_of_address.get(name, ())}, config)


def _names_in(pools: Iterable[str], config: Config) -> set[str]:
    return names_of({key for pool in pools for key in config.domains_of_pool.get(pool, ())})
