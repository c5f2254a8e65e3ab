"""The command simulate."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.changes import ListAll, changed_answers, groups_of, names_text
from trunkline.cli.kinds import names_of
from trunkline.cli.output import MAX_ROWS, Output, count, grid
from trunkline.cli.session import Session
from trunkline.results.diagnostics import Simulation

Addresses = Annotated[
    list[str] | None,
    typer.Option("--address", help="This address; can be repeated.", autocompletion=names_of("address")),
]
Pools = Annotated[
    list[str] | None, typer.Option("--pool", help="All addresses of this pool.", autocompletion=names_of("pool"))
]
Lines = Annotated[list[str] | None, typer.Option("--line", help="All addresses that serve this line or one below it.")]


def simulate(
    session: Session, addresses: Addresses = None, pools: Pools = None, lines: Lines = None, list_all: ListAll = False
) -> None:
    """Show which answers would change if these addresses failed. Nothing is changed.

    For example: trunkline simulate --line telecom --address server-mobile
    """
    result = session.client.simulate(addresses or (), pools or (), lines or ())
    session.print(result, _render(result, list_all=list_all))


def _render(result: Simulation, *, list_all: bool) -> Output:
    yield grid(_summary(result))
    yield from changed_answers(result.answers, list_all=list_all)
    rows = None if list_all else MAX_ROWS
    for group in groups_of(result.own_lines_lost, list_all=list_all)[:rows]:
        answer = f"{', '.join(group.row.after)} ({group.row.rule_name})"
        text = f"{names_text(group)}: clients on {group.row.line} would lose their own line, and get {answer}"
        yield Text(text, "yellow")
    for fallback in groups_of(result.fallen_back, list_all=list_all)[:rows]:
        answer = f"{', '.join(fallback.row.after) or 'nothing'} ({fallback.row.rule_name})"
        yield Text(f"{names_text(fallback)} would have nothing available, and answer {answer}", "red")
    yield ""
    changes = count(len(result.answers), "steered answer")
    yield Text(f"with revision {result.revision} and the present health, {changes} would change")


def _summary(result: Simulation) -> Iterator[tuple[str, str | Text]]:
    yield "addresses down", ", ".join(result.addresses_out) or Text("none", "dim")
    if result.pools_out:
        yield "pools down", Text(", ".join(result.pools_out), "red")
    if result.kept_by_hand:
        yield "forced up", ", ".join(result.kept_by_hand)
    if result.unnoticed:
        yield "undetected", Text(f"{', '.join(result.unnoticed)}: no monitor would notice", "yellow")
    if result.brake:
        yield "brake", Text(f"would hold all changes until somebody releases it: {result.brake}", "yellow")
