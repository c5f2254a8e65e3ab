"""The ranked list of everything that is wrong now. Home, `status`, the API and the metrics all show this list."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, partial
from threading import Lock

from trunkline.documents.config import Config
from trunkline.health.utilisation import Overload
from trunkline.node.engine_state import EngineState
from trunkline.node.problems import DISABLED_NAMES, OVERLOAD, SPILLING, NodeProblem
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.runtime.memory import Latest
from trunkline.snapshot.incidents import MAX_EXAMPLES
from trunkline.snapshot.outages import names_that_depend_on
from trunkline.snapshot.server_problems import first_names, headline, server_problems

MAINTENANCE_NOTICE = 7 * 86_400
"""Maintenance is listed from this many seconds before its start."""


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

    def node_problem(self, code: str) -> NodeProblem | None:
        """The node's problem with this code, if it exists."""
        return next((problem for problem in self.node_problems if problem.code == code), None)

    def since(self, code: str) -> float | None:
        """When the node's problem with this code began, if it exists."""
        problem = self.node_problem(code)
        return problem.since if problem else None


@dataclass(frozen=True, slots=True)
class _ServerProblems:
    problems: Sequence[ListedProblem]
    names_down: int
    headline: Reason | None
    outage_without: Callable[[frozenset[str]], Reason | None]
    """`_outage_without` for this publication, with a cache."""


class ProblemLister:
    """Makes the list on request, so that it never delays a publication. Each publication is examined only once."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._latest = Latest[_ServerProblems]()

    def list(self, sources: ProblemSources) -> ProblemList:
        """All problems, the worst first. Blocks, so call it in a thread."""
        with self._lock:
            servers = self._latest.of((sources.published, sources.flapping), lambda: _examine(sources))
        problems = [
            *servers.problems,
            *_node_problems(sources),
            *_brake(sources.published, servers.problems),
            *_overloads(sources),
            *_spills(sources),
            *_maintenance(sources.config, time.time(), servers),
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
    published = sources.published
    outages = published.outages
    problems = server_problems(outages, published.incidents, sources.flapping, published.compiled.config)
    names_down, title = headline(outages)
    outage_without = cache(partial(_outage_without, published))
    return _ServerProblems(problems, names_down, title, outage_without)


def _outage_without(published: EngineState, addresses: frozenset[str]) -> Reason | None:
    """Which names would have no working server without these addresses; None if there are none."""
    names = names_that_depend_on(addresses, published.compiled, published.availability)
    return Reason("no_working_server", name=min(names), more=len(names) - 1 or None) if names else None


def _with_disabled_names(names_down: int, disabled: Reason) -> tuple[int, Reason]:
    """The number of names that are down and the headline, including the disabled names that are still queried."""
    parameters = dict(disabled.parameters)
    count = names_down + 1 + parameters.get("more", 0)
    if count == 1:
        return count, Reason("name_is_down", name=parameters["name"])
    return count, Reason("names_are_down", count=count)


def _node_problems(sources: ProblemSources) -> Iterator[ListedProblem]:
    """The problems that parts of the node have reported."""
    if sources.not_ready:
        yield kinds.ANSWERING.problem("not_ready", Reason("not_answering", cause=sources.not_ready))
    for problem in sources.node_problems:
        if problem.code not in (OVERLOAD, SPILLING):  # `_overloads` and `_spills` make their rows
            kind = kinds.kind_of(problem.reason, problem.code)
            advice = Reason("disabled_names_advice") if problem.code == DISABLED_NAMES else None
            yield kind.problem(problem.code, problem.reason, advice, since=problem.since)


def _brake(published: EngineState, listed: Iterable[ListedProblem]) -> Iterator[ListedProblem]:
    """The row for a brake that holds, unless another row already says that the brake keeps dead servers in answers."""
    held = published.held
    if held and not any("brake_keeps_failing" in problem.summary_reason.codes for problem in listed):
        yield kinds.NODE.problem("brake", Reason("brake_holds", cause=held.reason), since=held.since)


def _overloads(sources: ProblemSources) -> Iterator[ListedProblem]:
    since = sources.since(OVERLOAD)
    for load in sources.overloads:
        if load.warning:
            is_overridden = load.name in sources.config.overrides
            yield kinds.OVERLOAD.problem(
                load.name, load.warning, since=since, addresses=[load.name], overridden=is_overridden
            )


def _spills(sources: ProblemSources) -> Iterator[ListedProblem]:
    if spills := sources.published.spills:
        yield kinds.SPILL_OVER.problem(
            SPILLING,
            spills.reason,
            Reason("spill_advice"),
            since=sources.since(SPILLING),
            addresses=spills.full_addresses,
            access_domains=len(spills.keys),
            examples=spills.keys[:MAX_EXAMPLES],
        )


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
        summary = Reason("maintenance_starts", servers=first_names(names), at=starts, why=why, outage=outage)
        yield kinds.MAINTENANCE.problem(names[0], summary, addresses=names)
