"""The commands status, which says in at most ten lines what is wrong now, and summary."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated

import typer
from rich.console import Console
from rich.text import Text

from trunkline.cli.output import count, document_title, grid, singular, state_text
from trunkline.cli.session import Session
from trunkline.cli.watch import Watch, watch
from trunkline.errors import NotReady
from trunkline.results.answers import Incident, Incidents
from trunkline.results.status import NodeStatus

MAX_LINES = 10
"""Lines that are printed without `--all`."""

MOST = 1000
"""Incidents that are read."""

STATES = {
    "down": "down",
    "forced_down": "forced down",
    "drain": "draining",
    "held": "down but still in answers",
    "empty": "unavailable",
}
"""The state of an incident, as people read it."""

UNITS = ((86_400, "day"), (3600, "h"), (60, "min"), (1, "s"))

All = Annotated[bool, typer.Option("--all", help=f"Show everything, not only the first {MAX_LINES} lines.")]


def status(session: Session, show_all: All = False, watched: Watch = False) -> None:
    """Show what is wrong now, the worst first, what clients get because of it, and the state of the node.

    For example: trunkline status --watch
    """
    watch(session, lambda: _show(session, show_all=show_all), is_repeated=watched)


def _show(session: Session, *, show_all: bool) -> None:
    node = session.client.status()
    try:
        found = session.client.incidents(limit=MOST)
    except NotReady:
        found = Incidents(0, ())
    now = time.time()
    terminal = session.terminal
    body = session.client.json_of(found) | {"node": node}
    session.print(body, render(node, found, terminal, now, show_all=show_all))


def render(node: NodeStatus, found: Incidents, terminal: Console, now: float, *, show_all: bool) -> Iterator[Text]:
    """What is wrong, then the state of the node: at most MAX_LINES in this terminal, unless `show_all`."""
    incidents = [incident_text(one, now) for one in found.incidents]
    problems = [*_problems(node, now)]
    state = _node_state(node)
    if not show_all:
        room = MAX_LINES - 1 - _lines([state], terminal)  # one line says how many more there are
        shown_problems = _fitting(problems, room // 2 if incidents else room, terminal)
        shown = _fitting(incidents, room - _lines(shown_problems, terminal), terminal)
    else:
        shown_problems = problems
        shown = incidents
    yield from (*shown, *shown_problems)
    if more := found.count - len(shown) + len(problems) - len(shown_problems):
        yield Text(f"… and {count(more, 'more problem')}: trunkline status --all", "dim")
    if not (incidents or problems):
        yield Text("no problems", "green")
    yield state


def incident_text(one: Incident, now: float) -> Text:
    """What is wrong, since when and why; and in a second line what clients get because of it."""
    title = one.name if one.kind == "address" else document_title(one.kind, one.name)
    since = f" for {duration(now - one.since)}" if one.since else ""
    style = "red" if one.unavailable or one.state == "held" else "yellow"
    state = "partly down" if one.state == "down" and one.lines else STATES.get(one.state, one.state)
    return Text.assemble((f"{title} {state}", style), f"{since}: {one.because}\n  {one.effect}")


def duration(seconds: float) -> str:
    """45 s, 2 min, 5 h, 3 days."""
    size, unit = next((one for one in UNITS if seconds >= one[0]), UNITS[-1])
    number = int(max(0.0, seconds) // size)
    return count(number, unit) if unit == "day" else f"{number} {unit}"


def _problems(node: NodeStatus, now: float) -> Iterator[Text]:
    """What does not work on the node itself, and what its brake holds back."""
    for one in node.problems:
        yield Text.assemble(("node", "red"), f" for {duration(now - one.since)}: {one.message}")
    if node.held:
        yield Text.assemble(("brake", "yellow"), f" holds changes: {node.held}; see `trunkline brake`")


def _node_state(node: NodeStatus) -> Text:
    state = "not ready" if not node.ready else "stale" if node.stale else "ready"
    reason = f": {node.because}" if state != "ready" and not node.problems else ""
    documents = document_counts(node.documents) or "no objects"
    return Text.assemble("node ", state_text(state), f"{reason}; revision {node.revision}: {documents}")


def _fitting(texts: Sequence[Text], room: int, terminal: Console) -> list[Text]:
    """As many of these texts, from the first one on, as fit in so many lines of the terminal."""
    found = [*texts]
    while found and _lines(found, terminal) > room:
        found.pop()
    return found


def _lines(texts: Sequence[Text], terminal: Console) -> int:
    return sum(len(text.wrap(terminal, terminal.width)) for text in texts)


def summary(session: Session) -> None:
    """Show the numbers of objects and health checks.

    For example: trunkline summary --json
    """
    result = session.client.summary()
    rows = [
        ("objects", document_counts(result.documents) or "none"),
        ("health tasks", f"{result.health_tasks:,} (one monitor of one address each)"),
        ("probe tasks", f"{result.probe_tasks:,} (one health task at one location each)"),
        ("revision", str(result.revision)),
    ]
    session.print(result, [grid(rows)])


def document_counts(documents: Mapping[str, int]) -> str:
    """1 zone, 2 pools; empty if there are no documents."""
    return ", ".join(count(number, singular(section)) for section, number in documents.items() if number)
