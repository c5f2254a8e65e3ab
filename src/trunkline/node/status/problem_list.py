"""The ranked list of everything that is wrong now. `cluster_problems` adds the problems of other nodes."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from functools import cache, partial
from threading import Lock

from trunkline.documents.config import Config, Key
from trunkline.health.utilisation import Overload
from trunkline.impact.analyses import object_problems_of, outages_of, spills_of
from trunkline.impact.changes.maintenance import outage_while_drained
from trunkline.impact.history.incident import Incident, corrected_addresses, newest_with
from trunkline.impact.problems.effects import MAX_EXAMPLES
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.impact.problems.lost_sites import lost_sites
from trunkline.impact.problems.outages import Outage
from trunkline.impact.problems.proof import proofs_of, unproven_keys
from trunkline.impact.problems.server_problems import (
    Guard,
    OpenIncident,
    first_names,
    headline,
    newest_incident,
    server_problems,
    undescribed,
)
from trunkline.node.problems import NodeProblem
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason, several
from trunkline.results import problem_kinds as kinds
from trunkline.results.problem_types import (
    BRAKE,
    CHECKS_OFTEN_FAIL,
    DISABLED_NAMES,
    NAME_FAILED_OVER,
    OVERLOAD,
    SPILLING,
    STANDBY_TYPES,
    WITHOUT_PAGE,
    ProblemType,
)
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.runtime.memory import Latest
from trunkline.snapshot.state import EngineState

MAINTENANCE_NOTICE = 7 * 86_400
"""Maintenance is listed from this many seconds before its start."""

NAMED_CAUSES = ("carrier", "revision")
"""The causes of incidents that say more than the servers with the results of their checks."""


@dataclass(frozen=True, slots=True)
class ProblemSources:
    """What the list is made from. No part is ever modified, so any thread may read it."""

    published: EngineState
    config: Config
    """The newest documents."""
    not_ready: Reason | None
    """Why the node does not answer queries; None if it does."""
    node_problems: Sequence[NodeProblem]
    overloads: Sequence[Overload]
    flapping: Mapping[str, Flaps]
    senders: Mapping[str, Reason] = frozendict()
    """By address: the sender that makes most of its demand."""
    open_incidents: Mapping[str, Incident] = frozendict()
    """The recorded incidents that last, by ID."""
    lost_pages: LostPages = NO_LOST_PAGES
    guard: Guard = nullcontext
    """Keeps an internal error in one description from costing the others."""

    def node_problem(self, problem_type: ProblemType) -> NodeProblem | None:
        """The node's problem of this type, if it exists."""
        return next((problem for problem in self.node_problems if problem.type is problem_type), None)

    def since(self, problem_type: ProblemType) -> float | None:
        """When the node's problem of this type began, if it exists."""
        problem = self.node_problem(problem_type)
        return problem.since if problem else None


@dataclass(frozen=True, slots=True)
class _ServerProblems:
    problems: Sequence[ListedProblem]
    names_down: int
    headline: Reason | None
    outage_without: Callable[[frozenset[str]], Reason | None]
    """`outage_while_drained` for this publication, with a cache."""
    is_complete: bool
    """False after an internal error."""


class ProblemLister:
    """Makes the list on request, so that it never delays a publication. Each publication is examined only once."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._latest = Latest[_ServerProblems]()

    def list(self, sources: ProblemSources) -> ProblemList:
        """All problems, the worst first. Blocks, so call it in a thread."""
        inputs = sources.published, sources.flapping, sources.open_incidents, sources.lost_pages
        with self._lock:
            servers = self._latest.of(inputs, lambda: _examine(sources))
            if not servers.is_complete:  # so that the error is reported for as long as it lasts
                self._latest = Latest()
        problems = [
            *servers.problems,
            *_node_problems(sources),
            *_guarded(_brake(sources, servers.problems), BRAKE.kind, BRAKE.code, sources),
            *_guarded(_overloads(sources), OVERLOAD.kind, OVERLOAD.code, sources),
            *_guarded(_spills(sources), SPILLING.kind, SPILLING.code, sources),
            *_guarded(_maintenance(sources.config, time.time(), servers), kinds.MAINTENANCE, "maintenance", sources),
        ]
        problems.sort(key=kinds.rank)
        names_down = servers.names_down
        title = servers.headline
        if disabled := sources.node_problem(DISABLED_NAMES):
            names_down, title = _with_disabled_names(names_down, disabled.reason)
        return ProblemList(
            count=len(problems),
            problems=tuple(problems),
            kinds=Counter(problem.kind for problem in problems),
            names_down=names_down,
            headline=str(title or ""),
            headline_reason=title,
        )


def _examine(sources: ProblemSources) -> _ServerProblems:
    """If a step has an internal error, the others do without its result."""
    errors: list[Exception] = []

    @contextmanager
    def guard() -> Iterator[None]:
        with sources.guard():
            try:
                yield
            except Exception as error:
                errors.append(error)
                raise

    published = sources.published
    config = published.compiled.config
    outages: Sequence[Outage] = ()
    recorded: dict[Key, OpenIncident] = {}
    unproven: set[str] = set()
    problems: list[ListedProblem] = []
    names_down = 0
    title = None
    with guard():
        outages = outages_of(published)
    with guard():
        recorded = _just_failed(published) | _by_failing_object(sources.open_incidents.values(), published.config)
        recorded |= _of_lost_sites(recorded, published)
        recorded |= _of_same_servers(recorded, published)
    with guard():
        unproven = _unproven(outages, sources)
    with guard():
        problems = server_problems(
            outages, object_problems_of(published), sources.flapping, config, recorded, unproven, guard
        )
    with guard():
        real = [outage for outage in outages if not outage.is_served]
        names_down, title = headline(real, config, sources.lost_pages.everywhere, unproven)
    outage_without = cache(partial(outage_while_drained, published))
    return _ServerProblems(problems, names_down, title, outage_without, is_complete=not errors)


def _unproven(outages: Sequence[Outage], sources: ProblemSources) -> set[str]:
    """The access domains whose users may be well despite their outage."""
    published = sources.published
    config = published.compiled.config
    causes = {name for outage in outages for kind, name in outage.causes if kind == "address"}
    corrected = corrected_addresses(sources.open_incidents.values(), config)
    proofs = proofs_of({name: published.current.addresses[name] for name in causes}, config, corrected)
    real = (outage for outage in outages if not outage.is_served)
    unproven = set[str]().union(*(unproven_keys(outage, published.compiled, proofs) for outage in real))
    return unproven - sources.lost_pages.everywhere


def _just_failed(published: EngineState) -> dict[Key, OpenIncident]:
    """Failures are recorded a moment after their publication. Until then they count as one incident without an ID, or a
    lost site would first be thousands of problems."""
    statuses = published.current.addresses
    failures = (
        failure for failure in object_problems_of(published) if failure.state == "down" and failure.access_domains
    )
    names = [failure.name for failure in failures if not statuses[failure.name].is_available_everywhere]
    return dict.fromkeys((("address", name) for name in names), OpenIncident(""))


def _of_lost_sites(recorded: Mapping[Key, OpenIncident], published: EngineState) -> dict[Key, OpenIncident]:
    """A lost site is one problem, with its newest incident, even if some of its servers have failed long before."""
    joined: dict[Key, OpenIncident] = {}
    failed = (name for kind, name in recorded if kind == "address")
    for addresses in lost_sites(failed, published.current.addresses, published.config):
        keys = [("address", name) for name in addresses]
        if newest := newest_incident(keys, recorded):
            joined |= dict.fromkeys(keys, newest)
    return joined


def _by_failing_object(incidents: Iterable[Incident], config: Config) -> dict[Key, OpenIncident]:
    recorded: dict[Key, OpenIncident] = {}
    for incident in incidents:
        shared = incident.cause(config)
        cause = shared.reason if shared.kind in NAMED_CAUSES else None
        recorded |= dict.fromkeys(incident.failing, OpenIncident(incident.id, cause, incident.revision))
    return recorded


def _of_same_servers(recorded: Mapping[Key, OpenIncident], published: EngineState) -> dict[Key, OpenIncident]:
    """The checks of a dead server fail one by one. Those that are not recorded yet join the server's incident."""
    servers = {key: published.config.servers.of(key[1]) for key in recorded if key[0] == "address"}
    known = {server: recorded[key] for key, server in servers.items() if recorded[key].id}
    return {key: known[server] for key, server in servers.items() if server in known and not recorded[key].id}


def _with_disabled_names(names_down: int, disabled: Reason) -> tuple[int, Reason]:
    """The number of names that are down and the headline, including the disabled names that are still queried."""
    parameters = dict(disabled.parameters)
    count = names_down + 1 + parameters.get("more", 0)
    if count == 1:
        return count, Reason("name_is_down", name=parameters["name"])
    return count, Reason("names_are_down", count=count)


def own_problems(sources: ProblemSources) -> Iterator[tuple[ListedProblem, bool]]:
    """The problems that other nodes cannot find themselves, and whether all nodes with each one mean the same."""
    yield from ((row, False) for row in _not_ready(sources))
    for problem in sources.node_problems:
        if problem.type is not OVERLOAD:
            yield from ((row, problem.type.shared) for row in _guarded_rows_of(problem, sources))
    yield from ((row, True) for row in _guarded(_overloads(sources), OVERLOAD.kind, OVERLOAD.code, sources))


def _guarded(
    rows: Iterator[ListedProblem], kind: kinds.Kind, subject: str, sources: ProblemSources
) -> list[ListedProblem]:
    """The rows of a generator. After an internal error, one without a description takes their place."""
    with sources.guard():
        return list(rows)
    return [undescribed(kind, subject)]


def _guarded_rows_of(problem: NodeProblem, sources: ProblemSources) -> list[ListedProblem]:
    return _guarded(_rows_of(problem, sources), problem.type.kind, problem.code, sources)


def _not_ready(sources: ProblemSources) -> Iterator[ListedProblem]:
    if sources.not_ready:
        yield kinds.ANSWERING.problem("not_ready", Reason("not_answering", cause=sources.not_ready))


def _rows_of(problem: NodeProblem, sources: ProblemSources) -> Iterator[ListedProblem]:
    """One row. Half-dead servers have none while they are down: that is another row, and their users have left."""
    row = problem.type.kind.problem(problem.code, problem.reason, problem.type.advice, since=problem.since)
    if problem.type is CHECKS_OFTEN_FAIL:
        addresses = sorted(problem.objects.get("address", ()))
        statuses = [*map(sources.published.availability.addresses.get, addresses)]
        if not statuses or any(status and status.anywhere.available for status in statuses):
            yield _about_servers(row, addresses) if addresses else row
        return
    if problem.type in (NAME_FAILED_OVER, *STANDBY_TYPES):
        yield _about_names(row, problem, sources)
        return
    pages = (page for page in sources.lost_pages.pages if WITHOUT_PAGE.get(page.problem_type) is problem.type)
    addresses = sorted({page.address for page in pages})
    incident = newest_with(problem.failing, sources.open_incidents.values())
    yield replace(
        row, addresses=tuple(addresses), address_count=len(addresses), incident=incident.id if incident else ""
    )


def _about_names(row: ListedProblem, problem: NodeProblem, sources: ProblemSources) -> ListedProblem:
    """Adds the names that have failed over, and their incident if they have one."""
    keys = sorted(problem.objects.get("access_domain", ()))
    incident = newest_with(problem.failing, sources.open_incidents.values())
    examples = tuple(keys[:MAX_EXAMPLES])
    return replace(row, access_domains=len(keys), examples=examples, incident=incident.id if incident else "")


def _about_servers(row: ListedProblem, addresses: Sequence[str]) -> ListedProblem:
    """Makes the row of half-dead servers that stay in answers a failure of these servers, so that it gets a grid."""
    cause = Reason("servers_often_fail", servers=first_names(addresses))
    return replace(row, addresses=tuple(addresses), address_count=len(addresses), cause=str(cause), cause_reason=cause)


def _node_problems(sources: ProblemSources) -> Iterator[ListedProblem]:
    """The problems that parts of the node have reported."""
    yield from _not_ready(sources)
    for problem in sources.node_problems:
        if problem.type not in (BRAKE, OVERLOAD, SPILLING):  # `_brake`, `_overloads` and `_spills` make their rows
            yield from _guarded_rows_of(problem, sources)


def _brake(sources: ProblemSources, listed: Iterable[ListedProblem]) -> Iterator[ListedProblem]:
    """The row for a brake that holds, unless another row already says that the brake keeps dead servers in answers."""
    problem = sources.node_problem(BRAKE)
    if problem and not any("brake_keeps_failing" in row.summary_reason.codes for row in listed):
        held = sources.published.held
        since = held.since if held else problem.since  # a hold may have begun before the node started
        yield BRAKE.kind.problem(BRAKE.code, problem.reason, since=since)


def _overloads(sources: ProblemSources) -> Iterator[ListedProblem]:
    since = sources.since(OVERLOAD)
    for load in sources.overloads:
        if load.warning:
            is_overridden = load.name in sources.config.overrides
            summary = _with_sender(load.warning, [load.name], sources)
            yield OVERLOAD.kind.problem(
                load.name, summary, since=since, addresses=[load.name], overridden=is_overridden
            )


def _spills(sources: ProblemSources) -> Iterator[ListedProblem]:
    if spills := spills_of(sources.published):
        yield SPILLING.kind.problem(
            SPILLING.code,
            _with_sender(spills.reason, spills.full_addresses, sources),
            SPILLING.advice,
            since=sources.since(SPILLING),
            addresses=spills.full_addresses,
            access_domains=len(spills.keys),
            examples=spills.keys[:MAX_EXAMPLES],
        )


def _with_sender(summary: Reason, addresses: Iterable[str], sources: ProblemSources) -> Reason:
    """Adds the sender that makes most of the demand for one of these addresses, if there is one."""
    senders = [sources.senders[address] for address in addresses if address in sources.senders]
    return sources.config.servers.retitled(several([summary, *senders[:1]]))


def _maintenance(config: Config, now: float, servers: _ServerProblems) -> Iterator[ListedProblem]:
    """The maintenance that starts soon, the earliest first. Addresses with the same start and reason share a row."""
    addresses_by_work: dict[tuple[float, str], list[str]] = {}
    for maintenance in config.maintenance.values():
        starts = maintenance.upcoming.starts
        if starts <= now + MAINTENANCE_NOTICE:
            addresses_by_work.setdefault((starts, maintenance.reason), []).append(maintenance.name)
    for (starts, why), names in sorted(addresses_by_work.items()):
        names.sort()
        outage = servers.outage_without(frozenset(names))
        titles = first_names(config.servers.titles(names))
        summary = Reason("maintenance_starts", servers=titles, at=starts, why=why, outage=outage)
        yield kinds.MAINTENANCE.problem(names[0], summary, addresses=names)
