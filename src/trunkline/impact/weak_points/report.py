"""Turns the findings of a search into a report for users. Findings that affect the most queries come first, and notes
say what the report leaves out."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from heapq import nsmallest

from trunkline.documents.config import Config
from trunkline.impact.problems.effects import widest_lines
from trunkline.impact.weak_points.search import Finding, Search
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_word
from trunkline.results.weak_points import Failure, SearchNote, WeakPoint, WeakPoints

MAX_EXAMPLES = 20

MAX_NAMED = 3
"""The most lines or overloaded addresses that a sentence names."""

_OPTIONS = {"server": "--address", "pool": "--pool", "path": "--cut"}


def report(search: Search, rows_of_sort: int, *, is_complete: bool) -> WeakPoints:
    """The weak points that a search has found, at most `rows_of_sort` for each effect and kind of failure."""
    queries: defaultdict[str, float] = defaultdict(float)
    for (key, _), by_line in search.counted.counts.items():
        queries[key] += sum(by_line)
    sorts: Counter[tuple[str, str]] = Counter()
    points = []
    for finding in sorted(search.findings, key=lambda finding: (-finding.rate, -domain_count(finding))):
        kind = finding.failures[0].kind if len(finding.failures) == 1 else "pair"
        sort = finding.effect, kind
        sorts[sort] += 1
        if sorts[sort] <= rows_of_sort:
            points.append(_weak_point(finding, queries, search.config))
    untried = search.planned - search.tried
    notes = [] if is_complete else [Reason("search_incomplete", count=untried or None)]
    notes += _notes_on_left_out(sorts, rows_of_sort)
    notes += _limits_of(search)
    return WeakPoints(
        revision=search.config.revision,
        points=tuple(points),
        count=len(search.findings),
        tried=search.tried,
        untried=untried,
        complete=is_complete,
        notes=tuple(SearchNote(str(note), note) for note in notes),
    )


def _notes_on_left_out(sorts: Mapping[tuple[str, str], int], rows_of_sort: int) -> Iterator[Reason]:
    """A note for each effect and kind of failure that has more findings than the report lists."""
    for (effect, kind), count in sorted(sorts.items()):
        if count > rows_of_sort:
            left_out = count - rows_of_sort
            failure = Reason(f"sort_{kind}")
            yield Reason("weak_points_left_out", count=left_out, failure=failure, effect=Reason(f"sort_{effect}"))


def domain_count(finding: Finding) -> int:
    """The number of access domains that a finding affects."""
    return sum(len(group.keys) for group in finding.groups)


def _limits_of(search: Search) -> Iterator[Reason]:
    """Notes on what the search could not know."""
    counted = search.counted
    if not search.groups.by_key:
        return
    has_queries = any(any(by_line) for by_line in counted.counts.values())
    if not has_queries:
        yield Reason("overload_without_queries")
    else:
        yield from search.overloads.notes
        if not search.overloads.is_possible:
            yield Reason("overload_without_capacity")
    if not search.config.settings.by_line and any(layout.is_ranked for layout in search.groups.layouts.values()):
        yield Reason("paths_of_fastest")


def _weak_point(finding: Finding, queries: Mapping[str, float], config: Config) -> WeakPoint:
    keys = (key for group in finding.groups for key in group.keys)
    reason = config.servers.retitled(effect_of(finding))
    return WeakPoint(
        effect=finding.effect,
        failures=finding.failures,
        because=str(reason),
        reason=reason,
        rate=finding.rate,
        count=domain_count(finding),
        examples=tuple(nsmallest(MAX_EXAMPLES, keys, key=lambda key: (-queries.get(key, 0), key))),
        command=command_of(finding.failures, config),
        lines=widest_lines(finding.lines),
        loads=finding.loads,
    )


def effect_of(finding: Finding) -> Reason:
    """What happens after the failure."""
    if finding.cause:
        return finding.cause
    if finding.effect == "overload":
        warnings = [load.warning for load in finding.loads]
        return Reason("weak_overload", causes=tuple(warnings[:MAX_NAMED]), more=len(warnings[MAX_NAMED:]) or None)
    lines = widest_lines(finding.lines)
    return Reason("weak_no_server", lines=lines[:MAX_NAMED] or None, more=len(lines[MAX_NAMED:]) or None)


def command_of(failures: Sequence[Failure], config: Config) -> str:
    """The command that simulates these failures."""
    words = ["trunkline", "simulate"]
    for failure in failures:
        is_server = failure.title not in config.addresses and config.servers.named(failure.title)
        name = failure.title if is_server else failure.name
        value = f"{name}:{failure.line}" if failure.line else name
        separator = "=" if value.startswith("-") else " "  # otherwise the value would be taken for an option
        words.append(_OPTIONS[failure.kind] + separator + shell_word(value))
    return " ".join(words)
