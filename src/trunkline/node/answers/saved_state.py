"""What a node keeps across restarts besides its answers, as rows of a journal."""

import json
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from pathlib import Path
from typing import Any

from pydantic_core import to_json

from trunkline.checks.scheduler import Tallies
from trunkline.checks.sent_reasons import sent_reason
from trunkline.documents.host import Host
from trunkline.health.demand import Demand, by_lines
from trunkline.health.lookup import HostNews, Lookup, SerialOffset
from trunkline.health.observation import Report, Task
from trunkline.health.outlook import Outlook
from trunkline.health.status import Health, Status
from trunkline.health.steadiness import Grade, Steadiness
from trunkline.health.tally import Tally
from trunkline.line_tables.folder import EMBEDDED
from trunkline.node.answers.former_ttls import NO_TTLS, FormerTtl, SavedTtls
from trunkline.node.answers.saved_choices import answers_json, moves_json, read_answers, read_moves
from trunkline.node.storage.journal import Row
from trunkline.node.traffic.agreed_demand import NOTHING_AGREED, AgreedDemand, Version
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.checks import TaskState
from trunkline.steering.brake import BrakeHold
from trunkline.store.json_object import JsonObject

MAX_TOKENS = 1000
"""The maximum number of tokens whose last use is saved. The most recently used tokens are kept."""


@dataclass(frozen=True, slots=True)
class TokenUse:
    """One use of a token: its time, in seconds since the epoch, and the client's address, empty if unknown."""

    at: float
    address: str


@dataclass(frozen=True, slots=True)
class SavedState:
    """The state that belongs to a saved snapshot."""

    revision: int
    """The revision of the documents that the snapshot was compiled from."""
    tallies: Tallies
    """The state of this node's health checks."""
    reports: tuple[Report, ...] = ()
    """The last reports of other locations."""
    held: BrakeHold | None = None
    """The answers that the brake holds."""
    table: int | None = EMBEDDED
    """The number of the snapshot's line table."""
    token_uses: Mapping[str, TokenUse] = frozendict()
    """When and from where each token was last used."""
    hosts: tuple[HostNews, ...] = ()
    """The last lookups of flattened hosts, and the offsets of serials."""
    agreed: AgreedDemand = NOTHING_AGREED
    """The demand from which spill-over computes its shares."""
    asks_first: bool = False
    """Whether the snapshot has active members that other nodes may change, so that it must not answer at a start."""
    ttls: SavedTtls = NO_TTLS
    """How long caches keep the answers with each endpoint."""
    snapshot_length: int = 0
    """The bytes of the snapshot file that this state relies on. A power failure may have cut the file short."""


def answers_row(state: SavedState) -> Row:
    """The row that says what the snapshot was compiled from."""
    flags = {"asks_first": True} if state.asks_first else {}
    return (
        "answers",
        "",
        0,
        {"revision": state.revision, "table": state.table, "length": state.snapshot_length, **flags},
    )


def rows_of(state: SavedState) -> Iterator[Row]:
    """The rows of a state."""
    yield answers_row(state)
    yield from health_rows(state.tallies, state.reports, state.held)
    for name, use in state.token_uses.items():
        yield "token_use", name, 0, _fields(use)
    yield from map(_host_row, state.hosts)
    if state.ttls != NO_TTLS:
        yield "ttls", "", 0, state.ttls._asdict()
    if state.agreed is not NOTHING_AGREED:
        yield from _demand_rows(state.agreed)


def _demand_rows(agreed: AgreedDemand) -> Iterator[Row]:
    demand = agreed.demand
    body: dict[str, Any] = {"version": agreed.version, "capacities": dict(demand.capacities)}
    if demand.ceilings or demand.too_coarse:
        body |= {"ceilings": dict(demand.ceilings), "too_coarse": sorted(demand.too_coarse)}
    if demand.salts:
        body["salts"] = dict(demand.salts)
    yield "demand", "", 0, body
    for number, (lines, rates) in enumerate(by_lines(demand.rates).items()):
        yield "demand_rates", str(number), 0, {"lines": lines, "rates": rates}


def _read_demand(body: Mapping[str, Any], groups: Iterable[Mapping[str, Any]]) -> AgreedDemand:
    rates = {}
    for group in groups:
        lines = tuple(group["lines"])
        for key, rates_by_line in group["rates"].items():
            rates[key, lines] = tuple(rates_by_line)
    too_coarse = frozenset(body.get("too_coarse", ()))
    demand = Demand(rates, body["capacities"], body.get("ceilings", {}), too_coarse, body.get("salts", {}))
    return AgreedDemand(Version(*body["version"]), demand)


def _host_row(news: HostNews) -> Row:
    if isinstance(news, SerialOffset):
        return "serial_offset", news.zone, 0, _fields(news)
    body = {**_fields(news), "failure": news.failure.as_json() if news.failure else None}
    return "lookup", f"{news.host}/{news.location}/{news.line}", 0, body


def _read_lookup(row: Mapping[str, Any]) -> Lookup:
    fields = {name: row[name] for name in Lookup.__slots__ if name in row}
    fields["host"] = Host(*row["host"])
    fields["ips"] = tuple(row["ips"])
    fields["denied"] = tuple(row["denied"])
    fields["former_ips"] = tuple(row.get("former_ips", ()))
    fields["failure"] = read_reason(row["failure"], "") if row["failure"] else None
    return Lookup(**fields)


def health_rows(tallies: Tallies, reports: Iterable[Report], held: BrakeHold | None) -> Iterator[Row]:
    """The rows that a change of health replaces."""
    yield "held", "", 0, _held(held) if held else None
    for (task, endpoint), tally in tallies.items():
        yield _tally_row({**task._asdict(), "endpoint": endpoint, **_result_fields(tally)})
    for report in reports:
        yield _report_row({**_result_fields(report), "task": report.task._asdict()})


def _result_fields(result: Tally | Report) -> dict[str, Any]:
    steadiness = result.steadiness
    cause = sent_reason(steadiness.cause).data if steadiness.cause else None
    saved_steadiness = {**_fields(steadiness), "cause": cause}
    return {**_fields(result), "reason": sent_reason(result.reason).data, "steadiness": saved_steadiness}


def _tally_row(body: Mapping[str, Any]) -> Row:
    key = f"{body['address']}/{body['monitor']}/{body['port']}/{body['endpoint']}"
    if ip := body.get("ip"):
        key += f"/{ip}"
    return "tally", key, 0, JsonObject(to_json(body).decode())


def _report_row(body: Mapping[str, Any]) -> Row:
    task = body["task"]
    key_parts = [body["place"], task["address"], task["monitor"], task["port"]]
    if ip := task.get("ip"):
        key_parts.append(ip)
    return "report", "/".join(map(str, key_parts)), 0, JsonObject(to_json(body).decode())


def state_of(rows: Iterable[Row]) -> SavedState:
    """The state in these rows."""
    bodies: defaultdict[str, dict[str, Any]] = defaultdict(dict)
    for kind, key, _, body in rows:
        bodies[kind][key] = body
    answers = bodies["answers"][""]
    held = bodies["held"].get("")
    demand = bodies["demand"].get("")
    ttls = bodies["ttls"].get("", NO_TTLS._asdict())
    lookups = [_read_lookup(row) for row in bodies["lookup"].values()]
    offsets = [SerialOffset(**row) for row in bodies["serial_offset"].values()]
    return SavedState(
        revision=int(answers["revision"]),
        tallies=dict(map(_read_tally, bodies["tally"].values())),
        reports=tuple(map(_read_report, bodies["report"].values())),
        held=_read_held(held) if held else None,
        table=answers["table"],
        token_uses={name: TokenUse(float(use["at"]), str(use["address"])) for name, use in bodies["token_use"].items()},
        hosts=(*lookups, *offsets),
        agreed=_read_demand(demand, bodies["demand_rates"].values()) if demand else NOTHING_AGREED,
        snapshot_length=int(answers.get("length", 0)),
        asks_first=bool(answers.get("asks_first")),
        ttls=SavedTtls({endpoint: FormerTtl(*row) for endpoint, row in ttls["former"].items()}, ttls["present"]),
    )


def _fields(value: Tally | Report | Steadiness | TokenUse | HostNews) -> dict[str, Any]:
    """The fields by name, ten times as fast as dataclasses.asdict: there may be 100,000 rows."""
    return {name: getattr(value, name) for name in value.__dataclass_fields__}


def _read_tally(row: Mapping[str, Any]) -> tuple[tuple[Task, str], Tally]:
    task = Task(row["address"], row["monitor"], row["port"], row.get("ip", ""))
    return (task, row["endpoint"]), Tally(**_fields_in(Tally, row))


def _read_report(row: Mapping[str, Any]) -> Report:
    return Report(**{**_fields_in(Report, row), "task": Task(**row["task"])})


def _fields_in(model: type[Tally] | type[Report], row: Mapping[str, Any]) -> dict[str, Any]:
    """The values in a row that are fields of the model. Rows of other releases may have fewer or more fields."""
    fields = {name: row[name] for name in model.__dataclass_fields__ if name in row}
    if saved := row.get("steadiness"):
        cause = read_reason(saved["cause"], "") if saved["cause"] else None
        fields["steadiness"] = Steadiness(**{**saved, "grade": Grade(saved["grade"]), "cause": cause})
    if fields.get("outlook"):
        fields["outlook"] = Outlook(fields["outlook"])
    if "last_outlooks" in fields:
        fields["last_outlooks"] = tuple(map(Outlook, fields["last_outlooks"]))
    return {**fields, "state": TaskState(row["state"]), "reason": _reason(row)}


def _held(held: BrakeHold) -> dict[str, Any]:
    statuses = {name: status_json(status) for name, status in held.statuses.items()}
    return {
        "since": held.since,
        "reason": held.reason.as_json(),
        "revision": held.revision,
        "statuses": statuses,
        "answers": answers_json(held.answers, status_json),
        "per_cent": held.per_cent,
        "moves": moves_json(held.moves),
    }


def _read_held(body: Mapping[str, Any]) -> BrakeHold:
    statuses = {name: read_status(row) for name, row in body["statuses"].items()}
    answers = read_answers(body.get("answers", ()), read_status)
    moves = read_moves(body.get("moves", ()))
    return BrakeHold(body["since"], _reason(body), body["revision"], statuses, answers, body.get("per_cent"), moves)


def status_json(status: Status) -> dict[str, Any]:
    """A status as it is saved and logged."""
    body: dict[str, Any] = {
        "health": str(status.health),
        "available": status.available,
        "reason": status.reason.as_json(),
    }
    if status.unsteady:
        body["unsteady"] = True
    if status.lines:
        body["lines"] = {line: status_json(on_line) for line, on_line in status.lines}
    if status.down_ips:
        body["down_ips"] = {ip: status_json(of_ip) for ip, of_ip in status.down_ips}
    if status.types:
        body["types"] = {type_: status_json(of_type) for type_, of_type in status.types}
    if status.responding:
        body["responding"] = status_json(status.responding)
    if status.by_outlook:
        body["by_outlook"] = [assumed and status_json(assumed) for assumed in status.by_outlook]
    return body


def read_status(row: Mapping[str, Any]) -> Status:
    """The status that was saved or logged."""
    lines = tuple((line, read_status(on_line)) for line, on_line in row.get("lines", {}).items())
    down_ips = tuple((ip, read_status(of_ip)) for ip, of_ip in row.get("down_ips", {}).items())
    types = tuple((type_, read_status(of_type)) for type_, of_type in row.get("types", {}).items())
    is_unsteady = row.get("unsteady", False)
    responding = read_status(row["responding"]) if "responding" in row else None
    by_outlook = tuple(assumed and read_status(assumed) for assumed in row.get("by_outlook", ()))
    health = Health(row["health"])
    is_available = bool(row["available"])
    return Status(
        health,
        is_available,
        _reason(row),
        lines,
        down_ips,
        types,
        is_unsteady,
        responding=responding,
        by_outlook=by_outlook,
    )


def _reason(row: Mapping[str, Any]) -> Reason:
    """The reason in a row. Version 0.1.0 saved some reasons only as sentences."""
    return read_reason(row.get("reason"), row.get("detail") or row.get("because", ""))


RELEASED = ("health.json", "health_changes.jsonl", "token_uses.json")
"""The files in which version 0.1.0 saved the state. They are deleted when the journal of the state is written."""


def read_released(folder: Path) -> tuple[list[Row], bool]:
    """Reads the files of version 0.1.0. Returns their state as rows, and whether the saved snapshot includes the last
    changes of health."""
    state_path, changes_path, uses_path = (folder / name for name in RELEASED)
    state = json.loads(state_path.read_bytes())
    changes: list[dict[str, Any]] = []
    if changes_path.exists():
        *complete_lines, _ = changes_path.read_bytes().split(b"\n")
        with suppress(ValueError):
            changes = [json.loads(line) for line in complete_lines]
    later_changes = [change for change in changes if change.get("number", 0) > state.get("changes", inf)]
    rows: list[Row] = [("answers", "", 0, {"revision": state["revision"], "table": state.get("table", EMBEDDED)})]
    for part in (state, *later_changes):
        rows += map(_tally_row, part.get("tallies", ()))
        rows += map(_report_row, part.get("words", ()))
        held = part.get("held")
        if held:
            held = {**held, "reason": part.get("held_reason"), "statuses": held["standings"]}
        rows.append(("held", "", 0, held))
    if uses_path.exists():
        with suppress(ValueError):
            uses = json.loads(uses_path.read_bytes())
            rows += (("token_use", name, 0, {"at": at, "address": address}) for name, (at, address) in uses.items())
    in_snapshot = {change.get("answered") for change in changes}
    return rows, all(change["number"] in in_snapshot for change in later_changes)


class TokenUses:
    """The last use of each token at this node, by name."""

    def __init__(self) -> None:
        self._uses: dict[str, TokenUse] = {}  # the oldest first

    @property
    def saved(self) -> Mapping[str, TokenUse]:
        """What to save; may be called from another thread."""
        uses = list(self._uses.copy().items())
        return dict(uses[-MAX_TOKENS:])

    def load(self, saved: Mapping[str, TokenUse]) -> None:
        """Adds the uses from before this start."""
        self._uses = {**saved, **self._uses}

    def note(self, name: str, address: str) -> None:
        """Records that the token was used now."""
        self._uses.pop(name, None)
        self._uses[name] = TokenUse(time.time(), address)

    def last(self, name: str, created: float) -> TokenUse | None:
        """The last use of the token with this name.

        A use before the time `created` does not count, because it belongs to an earlier token with the same name.
        """
        use = self._uses.get(name)
        return use if use and use.at >= created else None
