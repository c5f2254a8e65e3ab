"""`simulate --each` and `--pairs`, which list weak points."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.errors import TEST_FAILED
from trunkline.cli.output import Output, count, display_key
from trunkline.cli.session import Session
from trunkline.results.traffic import rate_text
lazy from trunkline.results.weak_points import MAX_ROWS_OF_SORT, WeakPoint, WeakPoints

STYLES = {"no_server": "red", "overload": "red", "unnoticed": "yellow"}


class Kind(StrEnum):
    """What fails."""

    SERVER = "server"
    PATH = "path"
    POOL = "pool"


Each = Annotated[
    bool, typer.Option("--each", help="Try the failure of every server, pool and path, and list the weak points.")
]
Pairs = Annotated[bool, typer.Option("--pairs", help="Like --each, and also each pair of failures: at most 10,000.")]
Only = Annotated[
    list[Kind] | None, typer.Option("--only", help="With --each: only this kind of failure; can be repeated.")
]
Check = Annotated[
    bool, typer.Option("--check", help="With --each: exit with code 11 if there is a weak point, or the time was up.")
]


def show_weak_points(session: Session, kinds: Sequence[Kind], *, pairs: bool, check: bool, list_all: bool) -> None:
    """Searches for weak points and prints them."""
    limit = MAX_ROWS_OF_SORT if list_all else None
    result = session.client.weak_points([kind.value for kind in kinds], pairs=pairs, limit=limit)
    session.print(result, _render(result))
    if check and (result.count or not result.complete):
        raise typer.Exit(TEST_FAILED)


def _render(result: WeakPoints) -> Output:
    """Each weak point with the command that replays it, then what was left out."""
    for point in result.points:
        failures = " and ".join(str(failure.reason) for failure in point.failures)
        verb = "fails" if len(point.failures) == 1 else "fail"
        yield Text.assemble((f"if {failures} {verb}: ", "bold"), (point.because, STYLES.get(point.effect, "")))
        yield f"  {_extent(point)}"
        yield f"  {point.command}"  # as a plain string, a long command is not broken into lines
    if result.points:
        yield ""
    for note in result.notes:
        yield Text(note.because, "dim" if result.complete else "yellow")
    summary = f"{count(result.count, 'weak point')} in {count(result.tried, 'failure')}"
    hint = "; --all lists more" if len(result.points) < result.count else ""
    yield Text(f"with revision {result.revision} and the present health, {summary}{hint}")


def _extent(point: WeakPoint) -> str:
    """The queries and the access domains that are affected."""
    parts = [f"{rate_text(point.rate)} queries/s"] if point.rate else []
    if point.examples:
        others = f" and {point.count - 1:,} more" if point.count > 1 else ""
        parts.append(display_key(point.examples[0]) + others)
    return ", ".join(parts)
