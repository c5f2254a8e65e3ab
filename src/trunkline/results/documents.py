"""Results of changing documents, as the API returns them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from trunkline.documents.field_change import FieldChange
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.harm import Harm
from trunkline.results.traffic import Loads, Price


class ChangeKind(StrEnum):
    """What happens to an object."""

    CREATED = "created"
    CHANGED = "changed"
    DELETED = "deleted"
    UNCHANGED = "unchanged"


@dataclass(frozen=True)
class DocumentChange:
    """The change of one object.

    `fields` names the top-level fields that differ. For a zone's `records`, it lists the record sets that are new (+),
    changed (~) or deleted (-), as in "+ mail.example.com A". After 20 record sets, the list ends with a count, such as
    "… and 3 more".

    `differences` has up to 1,000 old and new values, without secrets. Lists are compared member by member. For objects
    that viewers may not read, it has only the names of the fields.

    `timing` is a note on when the change takes effect: how fast a new or changed monitor detects failures, how long
    caches keep the old TTL, that a disabled access domain does not answer, or the next step for a newly signed zone.
    For a pool, it says how its site was understood.
    """

    kind: str
    key: str
    what: ChangeKind
    fields: tuple[str, ...] = ()
    differences: tuple[FieldChange, ...] = ()
    timing: Reason | None = None


@dataclass(frozen=True)
class RecordChange:
    """The data and TTL of a record set before and after a change.

    If `steered` is true, clients get neither the old nor the new data, because an access domain answers instead.
    """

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
    """How the answers of a zone change.

    `deleted`, `added` and `changed` count record sets. `records` lists these sets, the deleted ones first, up to 1,000
    for all zones together.

    `dnssec` is true if signing begins, false if it ends, and otherwise null. Both changes affect all record sets of the
    zone, and `record_sets` is their number. If `transferred` is true, the records will come from other primary servers,
    so they are not known yet.
    """

    zone: str
    deleted: int
    added: int
    changed: int
    records: tuple[RecordChange, ...]
    dnssec: bool | None = None
    record_sets: int | None = None
    transferred: bool = False


class _Warned:
    warnings: tuple[Problem, ...]
    harm: Harm | None

    @property
    def further_warnings(self) -> list[Problem]:
        """The warnings for people who also read the harm."""
        return [warning for warning in self.warnings if not (self.harm and self.harm.tells(warning.reason))]


@dataclass(frozen=True)
class Plan(_Warned):
    """What a change would do to objects and answers, and the revision that it was compared with.

    `answers` has the changed answers of access domains, and of the names that go to a wildcard or leave one. `zones`
    has the changed records. `traffic` has the addresses and pools that get more or fewer queries.

    `harm` has the names that stop resolving or lose their last working server, and the important settings that are
    lost; it is null if there are none.

    `servers` maps each record in `answers` to the name of its address. It omits addresses whose name equals the record.
    `server_of` maps these addresses to their servers, unless a server is named after its only address.

    `answers_when_up` has the answers that would change later, if servers that are down pass their changed checks.

    While a staged rollout holds a revision back at the node, `answers` has only what changes at once, as after a drain.
    `answers_after_rollout` then has the other answers that the change leads to when the rollout continues, and `harm`
    covers both.

    `notes` name the drains that pruning leaves alone, with their authors and reasons.

    `price` says what checks would cost the servers. Only the plan of giving a name its own checks has it.

    `digest` identifies the changes and the versions that they replace, for the parameter `previewed` of a write.

    `warnings` report valid but unusual settings in the changed objects. `warning_reasons` has these warnings as data.
    A frequent kind has only its first different warnings. One with the code `more_of_kind` then counts the rest.
    """

    revision: int
    documents: tuple[DocumentChange, ...]
    answers: tuple[AnswerChange, ...]
    warnings: tuple[Problem, ...] = ()
    answers_when_up: tuple[AnswerChange, ...] = ()
    zones: tuple[ZoneChange, ...] = ()
    traffic: Loads = field(default_factory=Loads)
    servers: Mapping[str, str] = field(default_factory=dict)
    harm: Harm | None = None
    answers_after_rollout: tuple[AnswerChange, ...] = ()
    price: Price = field(default_factory=Price)
    server_of: Mapping[str, str] = field(default_factory=dict)
    digest: str = ""
    notes: tuple[Reason, ...] = ()
    warning_reasons: tuple[Reason, ...] = field(default=(), init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "warning_reasons", tuple(warning.reason for warning in self.warnings))

    @property
    def server_titles(self) -> Mapping[str, str]:
        """Like `servers`, with the names of servers in place of their addresses."""
        titles = {
            record: "/".join(sorted({self.server_of.get(name, name) for name in names.split("/")}))
            for record, names in self.servers.items()
        }
        return {record: title for record, title in titles.items() if title != record}


@dataclass(frozen=True)
class ApplyResult(_Warned):
    """The result of a change, and the new revision. `published` says whether the node answers from that revision.

    `harm` has the names that have stopped resolving or lost their last working server, as in a plan. It is missing from
    the response to a repeated request. `undoable` says whether an undo of `revision` reverts the change.
    `sets_active_member` is true for a failback or the like, which `documents` does not show.

    `warnings` report valid but unusual settings in the changed objects. `warning_reasons` has these warnings as data.
    A frequent kind has only its first different warnings. One with the code `more_of_kind` then counts the rest.
    """

    revision: int
    documents: tuple[DocumentChange, ...]
    published: bool
    warnings: tuple[Problem, ...] = ()
    harm: Harm | None = None
    undoable: bool = False
    sets_active_member: bool = False
    warning_reasons: tuple[Reason, ...] = field(default=(), init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "warning_reasons", tuple(warning.reason for warning in self.warnings))


@dataclass(frozen=True)
class PlannedResult(ApplyResult):
    """A result with the plan that the write has carried out. It has none if nothing was written."""

    plan: Plan | None = None


@dataclass(frozen=True)
class RecordedChange:
    """An object before and after a write.

    `before` is None for a created object, and `after` is None for a deleted object. Both are empty if the token may not
    read the object. `title` names the machine of an address, an override, a silence or maintenance.
    """

    kind: str
    key: str
    before: Mapping[str, Any] | None
    after: Mapping[str, Any] | None
    title: str = field(default="", compare=False)


@dataclass(frozen=True)
class ChangeGroup:
    """The `count` objects of one kind that a write changed in the same way.

    `differences` has the new values. It omits the old values, which may differ among the objects. The exception is a
    member that was removed from a list: its old value is included.
    """

    kind: str
    what: ChangeKind
    count: int
    differences: tuple[FieldChange, ...] = ()


@dataclass(frozen=True)
class Renaming:
    """A write has replaced the object `before` with an equal one that is named `after`."""

    kind: str
    before: str
    after: str


@dataclass(frozen=True)
class HistoryEntry:
    """One write: who, when (seconds since the epoch), why, and each object before and after.

    `left_out` is the number of changes that are not listed, because the request limited their number. If a request
    has such a limit and does not filter by object, `groups` sums up the first 5,000 changes. It is empty for a write
    with fewer than four changes.
    """

    revision: int
    at: float
    by: str
    why: str
    changes: tuple[RecordedChange, ...]
    left_out: int = 0
    groups: tuple[ChangeGroup, ...] = ()
    renamed: Renaming | None = None


@dataclass(frozen=True)
class Referrer:
    """An object that depends on another. `through` names the object in between; it is empty for a direct reference."""

    kind: str
    key: str
    through: str = ""


@dataclass(frozen=True)
class References:
    """All objects that depend on an object: first the objects that refer to it, then their referrers, and so on."""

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
    """The revision in which the brake was released. The changes that the brake held are now in effect."""

    revision: int


@dataclass(frozen=True)
class Rolled:
    """The revision in which the secret of DNS cookies was replaced."""

    revision: int


@dataclass(frozen=True)
class Retransferred:
    """The result of a zone transfer: the serial and the number of record sets that a primary server has sent.

    `serial_before` is the previous serial, or null if the zone had no records. `changed` says whether the transfer
    changed the zone.
    """

    zone: str
    server: str
    serial: int
    record_sets: int
    serial_before: int | None
    changed: bool
    revision: int


@dataclass(frozen=True)
class ScenarioSetUp:
    """The documents of a scenario by section, and the steps that are left to do. `applied` is null in a dry run.

    `notes` say how soon users move, what that costs, and which servers have other addresses already. `records` are
    to be added at the present DNS provider, as lines of a zone file.
    """

    documents: Mapping[str, Sequence[Any]]
    applied: ApplyResult | None = None
    next_steps: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    records: tuple[str, ...] = ()
