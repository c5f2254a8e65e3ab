"""The line table and the jobs that build it, as the API returns them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason

State = Literal["running", "done", "refused", "failed"]


@dataclass(frozen=True)
class LayerValue:
    """What one layer of the line table contains for a client, and for all others from `first` to `last`.

    `says` has its value for each field (carrier, province, country, cloud, search; for custom lines: line), `holds` the
    fields in which this value is used. `words` is the text in the source of the layer.
    """

    layer: str
    words: str
    says: Mapping[str, str]
    holds: tuple[str, ...]
    first: str
    last: str


@dataclass(frozen=True)
class ClientLines:
    """The lines of a client, best first, which are the same from `first` to `last`; the resulting value of each field;
    and the value of every layer, the top one first."""

    address: str
    lines: tuple[str, ...]
    first: str
    last: str
    known: Mapping[str, str]
    layers: tuple[LayerValue, ...]


@dataclass(frozen=True)
class JobStatus:
    """The state of a job on the line table.

    `state` is running, done, refused (by the guards, for the reasons in `faults`) or failed (with `error`). `began` and
    `ended` are seconds since the epoch. `version` is the resulting table, `format` the detected format of the file,
    `rows` its number of rows, `moved` the clients that the change moves to other lines. `follows` is the number of the
    table that it was compared with. `waits`: the new table is used when the nodes that apply changes first use it.
    """

    id: str
    kind: str
    name: str
    file: str
    plan: bool
    by: str
    why: str
    state: State
    progress: Progress
    began: float
    ended: float | None
    error: str = ""
    version: str = ""
    format: str = ""
    rows: int = 0
    faults: tuple[str, ...] = ()
    notices: tuple[str, ...] = ()
    agreement: FileComparison | None = None
    moved: TableImpact | None = None
    follows: int | None = None
    waits: bool = False


@dataclass(frozen=True)
class LineImpact:
    """How many clients a line gains and loses: IPv4 addresses, and IPv6 /48 networks."""

    line: str
    v4_gained: int
    v4_lost: int
    v6_gained: int
    v6_lost: int


@dataclass(frozen=True)
class DomainImpact:
    """Clients of an access domain that would get other answers: IPv4 addresses and IPv6 /48 networks, their shares (0
    to 1) of all in either table, and a sentence with the largest change."""

    access_domain: str
    v4: int
    v6: int
    v4_share: float
    v6_share: float
    because: str
    reason: Reason


@dataclass(frozen=True)
class TableImpact:
    """The shares (0 to 1) of clients that move to other lines, of all in either table; the changes by line, the largest
    first; and the access domains whose answers change."""

    v4_share: float
    v6_share: float
    lines: tuple[LineImpact, ...]
    access_domains: tuple[DomainImpact, ...]


@dataclass(frozen=True)
class LayerStatus:
    """A layer of the line table: its source, the date of its data (YYYY-MM-DD) and age, the fields that it has values
    for, and its number of ranges. `imported` is False for layers of the package."""

    name: str
    imported: bool
    format: str
    file: str
    sha256: str
    date: str
    age_days: int | None
    licence: str
    attribution: tuple[str, ...]
    speaks_of: tuple[str, ...]
    v4_ranges: int
    v6_ranges: int


@dataclass(frozen=True)
class TableStatus:
    """The line table in use with custom lines: its layers, the top one first, and its size.

    `made` describes how it was built, None for the built-in table. `previous` says whether a rollback is possible.
    """

    version: str
    classes: int
    v4_ranges: int
    v6_ranges: int
    layers: tuple[LayerStatus, ...]
    made: TableInfo | None
    previous: bool


@dataclass(frozen=True)
class LineCoverage:
    """What a line matches, as the best line or not: IPv4 addresses, IPv6 /48 networks, and prefixes."""

    line: str
    parent: str | None
    v4: int
    v6: int
    v4_prefixes: int
    v6_prefixes: int


@dataclass(frozen=True)
class TableCoverage:
    """The coverage of each line, the largest first, and how many public IPv4 addresses and IPv6 /48 networks match only
    `default`. Most of the public IPv6 space is unassigned."""

    version: str
    v4: int
    v6: int
    unknown_v4: int
    unknown_v6: int
    lines: tuple[LineCoverage, ...]


@dataclass(frozen=True)
class TestedResolver:
    """A known resolver, the line that it should be on (empty: no carrier's line), its operator, and the lines that the
    table has for it."""

    address: str
    line: str
    name: str
    lines: tuple[str, ...]
    right: bool
    because: str
    reason: Reason


@dataclass(frozen=True)
class Progress:
    """The current step, and how much of it is done: `done` of `of`, both 0 if unknown."""

    step: str = "waiting"
    done: int = 0
    of: int = 0


@dataclass(frozen=True)
class TableInfo:
    """How a table was created: kind of job, author, reason, time (seconds since the epoch), and versions.

    `layers` are the names of the imported layers, the oldest first.
    """

    act: str
    by: str
    why: str
    at: float
    embedded: str
    version: str
    layers: tuple[str, ...]


@dataclass(frozen=True)
class CatalogueLine:
    """A line that pools may serve, published or custom. `aliases` are other codes for it; `matched` says whether the
    line table has clients on it. `known` is for lines within a carrier, such as Telecom in Guangdong: of which part of
    the carrier's IPv4 addresses (0 to 1) the province is known. The others match the carrier's line."""

    code: str
    name: str
    zh: str
    parent: str | None
    category: str
    aliases: tuple[str, ...] = ()
    matched: bool = True
    known: float | None = None


@dataclass(frozen=True)
class Used:
    """The line table that is in use now."""

    version: str


@dataclass(frozen=True)
class FieldAgreement:
    """One field in one `family` (4 or 6): of the addresses for which they have a value, how many have the same value
    in the table (`alike`), another one (`otherwise`) or none (`silent`). In IPv4 addresses or IPv6 /48 networks."""

    field: str
    family: int
    alike: int
    otherwise: int
    silent: int


@dataclass(frozen=True)
class Difference:
    """A pair of different values: how many addresses have it, and the largest network among them."""

    field: str
    family: int
    ours: str
    theirs: str
    size: int
    network: str


@dataclass(frozen=True)
class FileComparison:
    """Counts by field and family, and the largest differences, the largest first."""

    fields: tuple[FieldAgreement, ...]
    differences: tuple[Difference, ...]
