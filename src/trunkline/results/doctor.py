"""What `trunkline doctor` finds, as the API returns it."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class FieldChange:
    """A remedy: the object of this kind and name gets these values, as by `trunkline set`."""

    kind: str
    name: str
    values: Mapping[str, Any]


@dataclass(frozen=True)
class NeededMember:
    """A remedy: a machine is invited as a `node` or an `agent`. `lines` are for an agent's new location."""

    role: str
    name: str
    lines: tuple[str, ...] = ()


@dataclass(frozen=True)
class Gap:
    """Something that works today, but will go wrong or make a failure worse.

    `id`        the code, then a colon and the name of the object if the gap belongs to one
    `code`      the rule that has found it; see docs/reference/doctor.md
    `commands`  the commands of the remedy, quoted for a shell; a word in capitals stands for a value to fill in
    `changes`   the same remedy as changes of fields, if it consists only of those, and all values are known
    `members`   the same remedy as invitations
    """

    id: str
    code: str
    summary: str
    summary_reason: Reason
    consequence: str
    consequence_reason: Reason
    remedy: str
    remedy_reason: Reason
    commands: tuple[str, ...] = ()
    changes: tuple[FieldChange, ...] = ()
    members: tuple[NeededMember, ...] = ()


@dataclass(frozen=True)
class Acceptance:
    """A gap that the user `by` has accepted. `id` is that of a gap, or a code for all gaps of a rule. `at` is in
    seconds since the epoch."""

    id: str
    why: str
    by: str
    at: float


@dataclass(frozen=True)
class Unchecked:
    """Why the rule `code` could not be checked, or only in part."""

    code: str
    because: str
    reason: Reason


@dataclass(frozen=True)
class Checkup:
    """The gaps of `revision` that are not accepted, the most serious rules first. `shortened` has the codes of the
    rules that have more gaps than are listed."""

    revision: int
    gaps: tuple[Gap, ...]
    accepted: tuple[Acceptance, ...]
    unchecked: tuple[Unchecked, ...]
    shortened: tuple[str, ...] = ()


@dataclass(frozen=True)
class AcceptanceChanged:
    """The revision that has accepted a gap, or has ended its acceptance."""

    id: str
    revision: int
