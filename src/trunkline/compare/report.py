"""The result of a comparison as text."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from math import floor

from trunkline.cli.output import count
from trunkline.compare.draws import WEIGHTED_FACTOR
from trunkline.compare.records import NODATA
from trunkline.compare.result import Comparison, Difference

MAX_EXAMPLES = 3
"""The maximum number of names that are shown for each pair of TTLs, and for each cause of unanswered questions."""


def report(comparison: Comparison, server: str) -> Iterator[str]:
    """All lines of the output."""
    yield summary(comparison)
    for difference in comparison.differences:
        yield f"  {describe(difference, comparison, server)}"
    yield from unanswered(comparison, server)
    yield from ttls(comparison, server)
    yield from limits(comparison, server)


def summary(comparison: Comparison) -> str:
    """How many answers are equal, differ or are missing. Each combination of name, type and line is one answer."""
    different = sum(len(difference.lines) for difference in comparison.differences)
    text = f"{count(comparison.names, 'name')} × {count(comparison.lines, 'line')}: "
    text += f"{comparison.equal:,} equal, {different:,} differ"
    if comparison.unanswered:
        text += f", {sum(len(question.lines) for question in comparison.unanswered):,} unanswered"
    return text


def describe(difference: Difference, comparison: Comparison, server: str) -> str:
    """One difference, with the reason for this node's answer."""
    is_everywhere = comparison.lines > 1 and len(difference.lines) == comparison.lines
    lines = "all lines" if is_everywhere else ", ".join(difference.lines)
    theirs = _records(difference.theirs, difference.their_shares)
    if difference.their_shares:
        theirs += f" in {difference.draws:,} answers"
    answers = f"{server} has {theirs}, this node {_records(difference.ours, difference.our_shares)}"
    question = f"{difference.name} {difference.type}"
    return f"{question} on {lines} ({difference.client}): {answers}, because {difference.because}"


def unanswered(comparison: Comparison, server: str) -> Iterator[str]:
    """The other server's trouble, and what could not be compared because of it."""
    if comparison.trouble:
        causes = ", ".join(f"{number:,} × {cause}" for cause, number in comparison.trouble.items())
        outcome = "" if comparison.unanswered else "; they were repeated"
        yield f"{server} had trouble with some of {comparison.queries:,} queries: {causes}{outcome}"
    questions_by_cause = defaultdict(list)
    for question in comparison.unanswered:
        questions_by_cause[question.cause].append(f"{question.name} {question.type}")
    for cause, questions in questions_by_cause.items():
        yield f"  not compared ({cause}): {_examples(questions)}"
    if comparison.unanswered and comparison.trouble:
        yield "  try a lower --rate, or another name server of the provider"


def ttls(comparison: Comparison, server: str) -> Iterator[str]:
    """The TTLs that differ, grouped by their values."""
    questions_by_ttls = defaultdict(list)
    for difference in comparison.ttl_differences:
        questions_by_ttls[difference.theirs, difference.ours].append(f"{difference.name} {difference.type}")
    if questions_by_ttls:
        yield "TTLs that differ, which do not change the exit code:"
    for (theirs, ours), questions in sorted(questions_by_ttls.items()):
        yield f"  {server} has {theirs} s, this node {ours} s: {_examples(questions)}"


def limits(comparison: Comparison, server: str) -> Iterator[str]:
    """How certain the result is, and what it does not cover."""
    if comparison.same_soa:
        yield f"{server} has this node's SOA record: if it is one of your nodes, give --with a server of the provider"
    if not comparison.by_client and comparison.subnets == "scope_0":
        yield f"{server} ignores client subnets, or has no lines in this zone: all its answers have the scope 0"
    elif not comparison.by_client:
        yield f"{server} ignores client subnets: its answers are those for this machine, on every line"
    if comparison.lines_without_clients:
        lines = ", ".join(comparison.lines_without_clients)
        yield f"Lines not compared, because no network is known for them: {lines}"
    if not comparison.every_line:
        yield "Each name was compared on the usual lines and its own; --line compares all names on a line"
    if not comparison.with_export:
        yield f"Names that only {server} has are not found without --export"
    if comparison.draws == 1:
        yield "Each answer was drawn once on each line, so weights were not compared"
        return
    drawn = f"{comparison.draws:,} draws of each answer, {WEIGHTED_FACTOR * comparison.draws:,} if it has weights"
    percent = min(floor(comparison.confidence * 10_000), 9_999) / 100  # rounded down, and never 100
    yield f"Confidence: {drawn}, find a server with a quarter of the answers in at least {percent:g} % of runs"


def _records(data: Sequence[str], shares: Mapping[str, float]) -> str:
    texts = []
    for value in data:
        text = "NODATA" if value == NODATA.data else value
        share = shares.get(value, 1)
        if share < 0.995:  # a higher share would be rounded to 100 %
            text += f" ({100 * share:.2g} %)"
        texts.append(text)
    return ", ".join(texts)


def _examples(texts: Sequence[str]) -> str:
    others = len(texts) - MAX_EXAMPLES
    examples = ", ".join(texts[:MAX_EXAMPLES])
    return f"{examples} and {others:,} more (--json lists all)" if others > 0 else examples
