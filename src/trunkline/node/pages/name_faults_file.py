"""Saves the faults of web sites, and what has worked. A restart then neither forgets a fault nor repeats its alert."""

import json
from collections.abc import Iterable, Iterator, Mapping, Set
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from trunkline.health.observation import Task
from trunkline.health.web.name_faults import CERTIFICATE_TYPES, NameFault, NameFaults
from trunkline.health.web.page_count import Counted
from trunkline.health.web.response import Cause, Grade, Response
from trunkline.health.web.shared_names import NameCheck
from trunkline.health.web.symptoms import SeenWithout, Symptom
from trunkline.health.web.visits import Visit
from trunkline.reasons.check_results import FLAWS
from trunkline.reasons.reason import Reason, read_reason
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log

NAME_FAULTS = "shared-names.json"
"""The name of the file in the state folder."""

STATUS_FAULTS = "unexpected-statuses.json"
"""A state folder may have the unexpected statuses in this file beside it."""


class SavedFault(NamedTuple):
    """A reported fault; see `NameFault`."""

    visit: Visit
    symptom: Symptom
    cause: Cause
    alert: str
    has_worked: bool

    @classmethod
    def of(cls, visit: Visit, fault: NameFault) -> SavedFault:
        return cls(visit, fault.symptom, fault.cause, fault.alert, fault.has_worked)

    def resumed(self, now: float) -> NameFault:
        return NameFault(self.symptom, self.cause, alert=self.alert, alerted_at=now, has_worked=self.has_worked)


class SavedFaults(NamedTuple):
    """`since` has the start of each problem whose alert was sent, by its code, in seconds since the epoch."""

    faults: Set[SavedFault]
    seen_without: SeenWithout
    since: Mapping[str, float]


def write_name_faults(path: Path, saved: SavedFaults) -> None:
    """Replaces the file. Blocks."""
    faults = [fault._asdict() | {"visit": fault.visit._asdict()} for fault in saved.faults]
    body = {"faults": faults, "seen_without": list(saved.seen_without.items()), "since": saved.since}
    try:
        write_whole(path, json.dumps(body, default=Reason.as_json).encode())
        path.with_name(STATUS_FAULTS).unlink(missing_ok=True)
    except OSError as error:
        log.warning(f"{path} cannot be saved, so a restart forgets faults of web sites: {error}")


def read_name_faults(path: Path, visits: Mapping[Visit, str]) -> SavedFaults:
    """Leaves out a missing or damaged file. The present `visits` complete the older formats. Blocks."""
    saved = SavedFaults(set(), {}, {})
    with _skipped_if_unreadable(path):
        saved = _from_body(json.loads(path.read_bytes()), visits)
    older = path.with_name(STATUS_FAULTS)
    with _skipped_if_unreadable(older):
        return saved._replace(faults={*saved.faults, *_from_statuses(json.loads(older.read_bytes()), visits)})
    return saved


@contextmanager
def _skipped_if_unreadable(path: Path) -> Iterator[None]:
    try:
        yield
    except FileNotFoundError:
        pass
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        log.warning(f"{path} cannot be read, so faults of web sites are forgotten: {error!r}")


def _from_body(body: Any, visits: Mapping[Visit, str]) -> SavedFaults:
    since = {code: float(at) for code, at in body["since"].items()}
    if "results" in body:
        return _from_results(body["results"], visits, since)
    seen_without: SeenWithout = {}
    for (name, owner, location), symptoms in body["seen_without"]:
        seen_without[name, owner, location] = {Symptom(symptom): float(at) for symptom, at in symptoms.items()}
    return SavedFaults(set(map(_read_fault, body["faults"])), seen_without, since)


def _from_statuses(rows: Iterable[Any], visits: Iterable[Visit]) -> Iterator[SavedFault]:
    """Only the failures. The next checks show all else."""
    failures = {Task(*row["task"]): row for row in rows if row["is_failure"]}
    for visit in visits:
        row = failures.get(visit.task)
        if row and visit.page and visit.location in (row["locations"] or [visit.location]):
            yield SavedFault(visit, Symptom.UNASKED_STATUS, int(row["status"]), visit.task.address, has_worked=True)


def _read_fault(row: Mapping[str, Any]) -> SavedFault:
    visit = Visit(**row["visit"] | {"task": Task(*row["visit"]["task"])})
    symptom = Symptom(row["symptom"])
    cause = _read_cause(row["cause"])
    if symptom.problem_type in CERTIFICATE_TYPES and (isinstance(cause, int) or cause.code not in FLAWS):
        raise ValueError(cause)
    return SavedFault(visit, symptom, cause, str(row["alert"]), bool(row.get("has_worked")))


def _read_cause(body: Any) -> Cause:
    return body if isinstance(body, int) else read_reason(body, "")


def _read_response(row: Mapping[str, Any]) -> Response:
    reasons = (read_reason(body, "") for body in row["flaws"])
    flaws = tuple(reason for reason in reasons if reason.code in FLAWS)
    cause = _read_cause(row["failure"])
    if isinstance(cause, Reason):
        return Response(Grade.FAILS, failure=cause)
    return Response(Grade(row["grade"]), cause, has_certificate=bool(row["is_trusted"] or flaws), flaws=flaws)


def _from_results(rows: Iterable[Any], visits: Mapping[Visit, str], since: Mapping[str, float]) -> SavedFaults:
    """The older format has the responses from which the reported faults follow."""
    replay = NameFaults(lambda address: True, Counted())
    replay.expect(visits, 0.0)
    visit_of = {visit.check: visit for visit in visits}
    for row in rows:
        if visit := visit_of.get(NameCheck(row["name"], row["domain"], Task(*row["task"]))):
            replay.record(visit, _read_response(row), 0.0)
    faults = {SavedFault.of(visit, fault)._replace(alert="saved") for (visit, _), fault in replay.faults.items()}
    return SavedFaults(faults, replay.baselines.seen_without, since)
