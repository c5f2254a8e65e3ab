"""A series for each problem of servers or names, so that Prometheus sends one alert for one failure, with a name."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.impact.name_counts import names_of
from trunkline.impact.typed_names import typed_name
from trunkline.node.problems import NodeProblem
from trunkline.node.status.problem_list import ProblemSources
from trunkline.results import problem_kinds as kinds
from trunkline.results.problems import ListedProblem

MAX_OF_KIND = 5
"""The most problems of one kind that have their own series. The others share one without a name."""

KINDS_OF_SERVERS = frozenset(
    kind.name for kind in (kinds.OUTAGE, kinds.FAILING_SERVER, kinds.FAILOVER, kinds.FLAPPING, kinds.SPARE)
)
"""The kinds of failures of servers, without those that operators have caused or silenced."""


class Labels(NamedTuple):
    """`code` is that of a node problem. `name` and `server` are the first of those that the problem concerns."""

    kind: str
    severity: str
    code: str = ""
    name: str = ""
    server: str = ""


def problem_series(rows: Iterable[ListedProblem], sources: ProblemSources) -> Mapping[Labels, int]:
    """The number of names that each problem affects. `rows` are the node's problems, the worst first."""
    series: Counter[Labels] = Counter()
    counts_by_kind: Counter[str] = Counter()
    for labels, name_count in _labelled(rows, sources):
        counts_by_kind[labels.kind] += 1
        has_own_series = labels.code or counts_by_kind[labels.kind] <= MAX_OF_KIND  # there are only a few codes
        series[labels if has_own_series else Labels(labels.kind, labels.severity)] += name_count
    return series


def _labelled(rows: Iterable[ListedProblem], sources: ProblemSources) -> Iterator[tuple[Labels, int]]:
    config = sources.published.config
    node_problems = {problem.type.kind.id_of(problem.code): problem for problem in sources.node_problems}
    for row in rows:
        labels = Labels(row.kind, row.severity)
        if problem := node_problems.get(row.id):
            if names := _names_in(problem, sources):
                yield labels._replace(code=problem.code, name=min(names)), len(names)
        elif row.kind in KINDS_OF_SERVERS:
            typed_names = (typed_name(name, config) for name in names_of(row.examples[:1]))
            servers = config.servers.names(row.addresses[:1])
            yield labels._replace(name=min(typed_names, default=""), server=min(servers, default="")), row.name_count


def _names_in(problem: NodeProblem, sources: ProblemSources) -> set[str]:
    """The names whose users have no page because of a node problem, or else all names that it is about."""
    pages = (page for page in sources.lost_pages.pages if page.problem_type.code == problem.code)
    if without_page := {page.visit.name for page in pages}:
        return without_page
    names = names_of(problem.objects.get(AccessDomain.kind, ()))
    return {typed_name(name, sources.published.config) for name in names}
