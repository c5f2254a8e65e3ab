"""The commands status and summary. `status` says in at most ten lines what is wrong now."""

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
"""The most lines that are printed without `--all`."""

MAX_INCIDENTS = 1000
"""The most incidents that are fetched."""

STATES = {
    "down": "down",
    "forced_down": "forced down",
    "drain": "draining",
    "held": "down but still in answers",
    "empty": "unavailable",
}
"""The words that users see for each state of an incident."""

UNITS = ((86_400, "day"), (3600, "h"), (60, "min"), (1, "s"))
"""The units of durations, the largest first: the number of seconds in the unit, and its name."""

All = Annotated[bool, typer.Option("--all", help=f"Show everything, not only the first {MAX_LINES} lines.")]


def status(session: Session, show_all: All = False, watched: Watch = False) -> None:
    """Show what is wrong now, the worst first, what clients get because of it, and the state of the node.

    For example: trunkline status --watch
    """
    watch(session, lambda: _show(session, show_all=show_all), is_repeated=watched)


def _show(session: Session, *, show_all: bool) -> None:
    node = session.client.status()
    try:
        incidents = session.client.incidents(limit=MAX_INCIDENTS)
    except NotReady:
        incidents = Incidents(0, ())
    now = time.time()
    terminal = session.terminal
    body = session.client.json_of(incidents) | {"node": node}
    session.print(body, render(node, incidents, terminal, now, show_all=show_all))


def render(node: NodeStatus, incidents: Incidents, terminal: Console, now: float, *, show_all: bool) -> Iterator[Text]:
    """Yields what is wrong, then the state of the node.

    Unless `show_all` is set, the texts take at most MAX_LINES lines at the width of `terminal`.
    """
    incident_texts = [incident_text(incident, now) for incident in incidents.incidents]
    problems = list(_problems(node, now))
    state = _node_state(node)
    if show_all:
        shown_problems = problems
        shown_incidents = incident_texts
    else:
        room = MAX_LINES - 1 - _line_count([state], terminal)  # 1 for the line "… and 5 more problems"
        room_for_problems = room // 2 if incident_texts else room
        shown_problems = _fitting(problems, room_for_problems, terminal)
        shown_incidents = _fitting(incident_texts, room - _line_count(shown_problems, terminal), terminal)
    yield from shown_incidents
    yield from shown_problems
    left_out = (incidents.count - len(shown_incidents)) + (len(problems) - len(shown_problems))
    if left_out:
        yield Text(f"… and {count(left_out, 'more problem')}: trunkline status --all", "dim")
    if not (incident_texts or problems):
        yield Text("no problems", "green")
    yield state


def incident_text(incident: Incident, now: float) -> Text:
    """Two lines: what is wrong, since when and why; then what clients get as a result."""
    title = incident.name if incident.kind == "address" else document_title(incident.kind, incident.name)
    since = f" for {duration(now - incident.since)}" if incident.since else ""
    style = "red" if incident.unavailable or incident.state == "held" else "yellow"
    is_partly_down = incident.state == "down" and bool(incident.lines)
    state = "partly down" if is_partly_down else STATES.get(incident.state, incident.state)
    return Text.assemble((f"{title} {state}", style), f"{since}: {incident.because}\n  {incident.effect}")


def duration(seconds: float) -> str:
    """A duration in its largest unit: 45 s, 2 min, 5 h, 3 days."""
    fitting_units = [(size, unit) for size, unit in UNITS if seconds >= size]
    size, unit = fitting_units[0] if fitting_units else UNITS[-1]
    number = int(max(0.0, seconds) // size)
    return count(number, unit) if unit == "day" else f"{number} {unit}"


def _problems(node: NodeStatus, now: float) -> Iterator[Text]:
    """What does not work on the node itself, and what its brake holds back."""
    for problem in node.problems:
        yield Text.assemble(("node", "red"), f" for {duration(now - problem.since)}: {problem.message}")
    if node.held:
        yield Text.assemble(("brake", "yellow"), f" holds changes: {node.held}; see `trunkline brake`")


def readiness(node: NodeStatus) -> str:
    """One of "not ready", "stale" and "ready"."""
    if not node.ready:
        return "not ready"
    return "stale" if node.stale else "ready"


def _node_state(node: NodeStatus) -> Text:
    state = readiness(node)
    reason = f": {node.because}" if state != "ready" and not node.problems else ""
    documents = document_counts(node.documents) or "no objects"
    return Text.assemble("node ", state_text(state), f"{reason}; revision {node.revision}: {documents}")


def _fitting(texts: Sequence[Text], room: int, terminal: Console) -> list[Text]:
    """The first texts, as many as fit into `room` lines of the terminal."""
    fitting = list(texts)
    while fitting and _line_count(fitting, terminal) > room:
        fitting.pop()
    return fitting


def _line_count(texts: Sequence[Text], terminal: Console) -> int:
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
    """The numbers of documents, such as "1 zone, 2 pools"; empty if there are none."""
    return ", ".join(count(number, singular(section)) for section, number in documents.items() if number)
