"""What a node keeps across restarts besides its answers, as rows of a journal."""

from __future__ import annotations

import json
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from math import inf
from pathlib import Path
from typing import Any

from trunkline.health.availability import Health, Status
from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.line_tables.folder import EMBEDDED
from trunkline.node.journal import Row
from trunkline.probes.scheduler import Tallies
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.checks import TaskState
from trunkline.steering.brake import Frozen

MAX_TOKENS = 1000
"""Of more tokens only those that were used last are saved."""


@dataclass(frozen=True, slots=True)
class TokenUse:
    """The time (seconds since the epoch) and the client's address; an empty one if it is not known."""

    at: float
    address: str


@dataclass(frozen=True, slots=True)
class SavedState:
    """The state that belongs to a saved snapshot.

    revision    the revision of its documents
    table       the number of its line table
    tallies     the state of this node's health checks
    reports     the last reports of other locations
    held        addresses whose earlier status answers still use, because the brake limits how many answers may change
    token_uses  when and from where each token was last used
    """

    revision: int
    tallies: Tallies
    reports: tuple[Report, ...] = ()
    held: Frozen | None = None
    table: int | None = EMBEDDED
    token_uses: Mapping[str, TokenUse] = field(default_factory=dict)


def rows_of(state: SavedState) -> Iterator[Row]:
    """The rows of a state. The documents come first, because a starting node looks for them there."""
    yield "answers", "", 0, {"revision": state.revision, "table": state.table}
    yield from health_rows(state.tallies, state.reports, state.held)
    for name, use in state.token_uses.items():
        yield "token_use", name, 0, _fields(use)


def health_rows(tallies: Tallies, reports: Iterable[Report], held: Frozen | None) -> Iterator[Row]:
    """The rows that a change of health replaces."""
    yield "held", "", 0, _held(held) if held else None
    for (task, endpoint), tally in tallies.items():
        yield _tally_row({**_fields(task), "endpoint": endpoint, **_fields(tally), "reason": tally.reason.as_json()})
    for one in reports:
        yield _report_row({**_fields(one), "task": _fields(one.task), "reason": one.reason.as_json()})


def _tally_row(body: Mapping[str, Any]) -> Row:
    return "tally", "/".join(str(body[name]) for name in ("address", "monitor", "port", "endpoint")), 0, body


def _report_row(body: Mapping[str, Any]) -> Row:
    return "report", "/".join(map(str, (body["place"], *body["task"].values()))), 0, body


def state_of(rows: Iterable[Row]) -> SavedState:
    """The state in these rows."""
    found: dict[str, dict[str, Any]] = {kind: {} for kind in ("answers", "held", "tally", "report", "token_use")}
    for kind, key, _, body in rows:
        found[kind][key] = body
    answers = found["answers"][""]
    held = found["held"].get("")
    return SavedState(
        int(answers["revision"]),
        dict(map(_read_tally, found["tally"].values())),
        tuple(map(_read_report, found["report"].values())),
        _read_held(held) if held else None,
        answers["table"],
        {name: TokenUse(float(one["at"]), str(one["address"])) for name, one in found["token_use"].items()},
    )


def _fields(one: Task | Tally | Report | TokenUse) -> dict[str, Any]:
    """Like dataclasses.asdict, but ten times as fast: there may be 100,000 rows."""
    return {name: getattr(one, name) for name in one.__slots__}


def _read_tally(row: Mapping[str, Any]) -> tuple[tuple[Task, str], Tally]:
    task = Task(row["address"], row["monitor"], row["port"])
    return (task, row["endpoint"]), Tally(**_known(Tally, row))


def _read_report(row: Mapping[str, Any]) -> Report:
    return Report(**{**_known(Report, row), "task": Task(**row["task"])})


def _known(model: type[Tally] | type[Report], row: Mapping[str, Any]) -> dict[str, Any]:
    known = {name: row[name] for name in model.__slots__ if name in row}
    return {**known, "state": TaskState(row["state"]), "reason": _reason(row)}


def _held(held: Frozen) -> dict[str, Any]:
    statuses = {name: status_json(one) for name, one in held.statuses.items()}
    return {"since": held.since, "reason": held.reason.as_json(), "revision": held.revision, "statuses": statuses}


def _read_held(found: Mapping[str, Any]) -> Frozen:
    statuses = {name: read_status(row) for name, row in found["statuses"].items()}
    return Frozen(found["since"], _reason(found), found["revision"], statuses)


def status_json(status: Status) -> dict[str, Any]:
    """A status as it is saved and logged."""
    found = {"health": str(status.health), "available": status.available, "reason": status.reason.as_json()}
    return found | ({"lines": {line: status_json(one) for line, one in status.lines}} if status.lines else {})


def read_status(row: Mapping[str, Any]) -> Status:
    """The status that was saved or logged."""
    lines = tuple((line, read_status(one)) for line, one in row.get("lines", {}).items())
    return Status(Health(row["health"]), bool(row["available"]), _reason(row), lines)


def _reason(row: Mapping[str, Any]) -> Reason:
    """Version 0.1.0 saved some reasons only as sentences."""
    return read_reason(row.get("reason"), row.get("detail") or row.get("because", ""))


RELEASED = ("health.json", "health_changes.jsonl", "token_uses.json")
"""The files in which version 0.1.0 saved the state. They are deleted when the new one is written."""


def read_released(folder: Path) -> tuple[list[Row], bool]:
    """The state that version 0.1.0 saved, and whether the snapshot includes the last changes of health."""
    saved, changes, uses = (folder / name for name in RELEASED)
    state = json.loads(saved.read_bytes())
    lines: list[dict[str, Any]] = []
    if changes.exists():
        with suppress(ValueError):
            lines = [*map(json.loads, changes.read_bytes().split(b"\n")[:-1])]
    later = [one for one in lines if one.get("number", 0) > state.get("changes", inf)]
    rows: list[Row] = [("answers", "", 0, {"revision": state["revision"], "table": state.get("table", EMBEDDED)})]
    for part in (state, *later):
        held = part.get("held")
        rows += map(_tally_row, part.get("tallies", ()))
        rows += map(_report_row, part.get("words", ()))
        rows.append(
            ("held", "", 0, held and {**held, "reason": part.get("held_reason"), "statuses": held["standings"]})
        )
    if uses.exists():
        with suppress(ValueError):
            known = json.loads(uses.read_bytes())
            rows += (("token_use", name, 0, {"at": at, "address": address}) for name, (at, address) in known.items())
    answered = {one.get("answered") for one in lines}
    return rows, all(one["number"] in answered for one in later)


class TokenUses:
    """The last use of each token at this node, by name."""

    def __init__(self) -> None:
        self._uses: dict[str, TokenUse] = {}  # the oldest first

    @property
    def saved(self) -> Mapping[str, TokenUse]:
        """What to save; may be called from another thread."""
        return dict([*self._uses.copy().items()][-MAX_TOKENS:])

    def load(self, saved: Mapping[str, TokenUse]) -> None:
        """Adds the uses from before this start."""
        self._uses = {**saved, **self._uses}

    def note(self, name: str, address: str) -> None:
        """Records that the token was used now."""
        self._uses.pop(name, None)
        self._uses[name] = TokenUse(time.time(), address)

    def last(self, name: str, created: float) -> TokenUse | None:
        """The last use of the token that was created then; None if there is none, or only of an earlier namesake."""
        use = self._uses.get(name)
        return use if use and use.at >= created else None
