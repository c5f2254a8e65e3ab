"""Results of changing documents, as the API returns them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from trunkline.documents.differences import FieldChange
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.traffic import Loads


class ChangeKind(StrEnum):
    """What happens to an object."""

    CREATED = "created"
    CHANGED = "changed"
    DELETED = "deleted"
    UNCHANGED = "unchanged"


@dataclass(frozen=True)
class DocumentChange:
    """The change of one object.

    `fields` names the top-level fields that differ; for a zone's `records` the record sets that are + new, ~ changed or
    - deleted: "+ mail.example.com A", at most 20 and then "… and 3 more".

    `differences` has the old and new values, for lists those of each member, without secrets; at most 1,000. For
    objects that viewers may not read it has only the names of the fields.

    `timing` says within how many seconds a new or changed monitor detects failures, or caches follow a new TTL;
    for an access domain that is not enabled, that it does not answer; for a zone that is signed from now on, what to do
    next.
    """

    kind: str
    key: str
    what: ChangeKind
    fields: tuple[str, ...] = ()
    differences: tuple[FieldChange, ...] = ()
    timing: Reason | None = None


@dataclass(frozen=True)
class RecordChange:
    """The data and TTL of a record set before and after a change. With `steered`, clients get neither, because an
    access domain answers in its place."""

    name: str
    type: str
    what: ChangeKind
    before: tuple[str, ...]
    after: tuple[str, ...]
    ttl_before: int | None
    ttl_after: int | None
    steered: bool


@dataclass(frozen=True)
class ZoneChange:
    """How the answers of a zone change: the numbers of its record sets that are deleted, added and changed, and in
    `records` these sets, the deleted ones first; at most 1,000 of all zones together.

    `dnssec` is true if signing begins, false if it ends, otherwise null; all of its `record_sets` are affected then.
    With `transferred`, the records will come from other primary servers, so they are not known yet.
    """

    zone: str
    deleted: int
    added: int
    changed: int
    records: tuple[RecordChange, ...]
    dnssec: bool | None = None
    record_sets: int | None = None
    transferred: bool = False


@dataclass(frozen=True)
class Plan:
    """What a change would do to objects and answers, and the revision that it was compared with.

    `answers` are those of access domains, `zones` has the changes of all other answers. `traffic` has the
    addresses and pools that get more or fewer queries.

    `answers_when_up` change later, if servers that are down are up by the checks that the change gives them.

    `warnings` report valid but unusual settings in the objects concerned, `warning_reasons` the same as data.
    """

    revision: int
    documents: tuple[DocumentChange, ...]
    answers: tuple[AnswerChange, ...]
    warnings: tuple[Problem, ...] = ()
    answers_when_up: tuple[AnswerChange, ...] = ()
    zones: tuple[ZoneChange, ...] = ()
    traffic: Loads = field(default_factory=Loads)
    warning_reasons: tuple[Reason, ...] = field(default=(), init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "warning_reasons", tuple(one.reason for one in self.warnings))


@dataclass(frozen=True)
class ApplyResult:
    """The result of a change, and its revision; `published` says that the engine answers from it.

    `warnings` report valid but unusual settings in the objects concerned, `warning_reasons` the same as data.
    """

    revision: int
    documents: tuple[DocumentChange, ...]
    published: bool
    warnings: tuple[Problem, ...] = ()
    warning_reasons: tuple[Reason, ...] = field(default=(), init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "warning_reasons", tuple(one.reason for one in self.warnings))


@dataclass(frozen=True)
class RecordedChange:
    """An object before and after a write, None if there was none. Both are empty if the reader may not see them."""

    kind: str
    key: str
    before: Mapping[str, Any] | None
    after: Mapping[str, Any] | None


@dataclass(frozen=True)
class HistoryEntry:
    """One write: who, when (seconds since the epoch), why, and each object before and after. `left_out` is the number
    of changes that are missing, because fewer were requested."""

    revision: int
    at: float
    by: str
    why: str
    changes: tuple[RecordedChange, ...]
    left_out: int = 0


@dataclass(frozen=True)
class Referrer:
    """An object that depends on another. `through` names the one in between, empty for a direct reference."""

    kind: str
    key: str
    through: str = ""


@dataclass(frozen=True)
class References:
    """All objects that depend on one: direct references first, then references to those, and so on."""

    kind: str
    key: str
    referrers: tuple[Referrer, ...]


@dataclass(frozen=True)
class Preset:
    """A scenario: its name in the path, its purpose, and the JSON schema of its parameters."""

    name: str
    summary: str
    parameters: dict[str, Any]


@dataclass(frozen=True)
class Released:
    """The revision of the release; the changes that were held are in effect."""

    revision: int


@dataclass(frozen=True)
class Rolled:
    """The revision of the new secret."""

    revision: int


@dataclass(frozen=True)
class Retransferred:
    """What a primary server has sent: the serial and the number of record sets. `serial_before` is the serial of the
    records before, null if there were none; `changed` says whether others have taken their place."""

    zone: str
    server: str
    serial: int
    record_sets: int
    serial_before: int | None
    changed: bool
    revision: int


@dataclass(frozen=True)
class ScenarioSetUp:
    """The documents of a scenario by section, the result of writing them, if they were written, and the steps left to
    do."""

    documents: Mapping[str, Sequence[Any]]
    applied: ApplyResult | None = None
    next_steps: tuple[str, ...] = ()
