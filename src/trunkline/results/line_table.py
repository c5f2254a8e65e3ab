"""The line table and the jobs that build it, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason

State = Literal["running", "done", "refused", "failed"]

MAX_FILE_BYTES = 4 << 30
"""The maximum size of an uploaded file."""

DIVISIBLE_COUNTRIES = {
    "us": "os_namerica_us",
    "ca": "os_namerica_ca",
    "au": "os_oceanica_au",
    "in": "os_asia_in",
    "jp": "os_asia_jp",
    "br": "os_samerica_br",
}
"""The countries whose states the package has, with their lines."""

FETCHED_PROVINCES = "ip2region-provinces"
"""The name of the layer that `trunkline lines fetch-provinces` imports."""


@dataclass(frozen=True)
class LayerValue:
    """What one layer of the line table contains for a client, and for all addresses from `first` to `last`.

    `says` has the layer's value for each field. The fields are `carrier`, `province`, `country`, `cloud` and `search`;
    the layer of custom lines has the field `line`. `holds` lists the fields in which no higher layer has replaced that
    value. `words` is the original text in the file that the layer comes from.
    """

    layer: str
    words: str
    says: Mapping[str, str]
    holds: tuple[str, ...]
    first: str
    last: str


@dataclass(frozen=True)
class ClientLines:
    """The lines of a client, the most specific first. All addresses from `first` to `last` have the same lines.

    `known` has the value of each field after all layers are combined. `layers` has the values of every layer, the top
    layer first. With `needs_rebuild`, the table has the built-in data of another release, so both may differ from
    `lines`.
    """

    address: str
    lines: tuple[str, ...]
    first: str
    last: str
    known: Mapping[str, str]
    layers: tuple[LayerValue, ...]
    needs_rebuild: bool = False


@dataclass(frozen=True)
class JobStatus:
    """The state of a job on the line table.

    `state`    running, done, refused (by the safety checks, for the reasons in `faults`) or failed (see `error`)
    `began`    when the job began, in seconds since the epoch, like `ended`
    `version`  identifies the resulting table
    `format`   the detected format of the file
    `rows`     the number of rows in the file
    `moved`    describes the clients that move to other lines
    `follows`  the number of the table that the result was compared with
    `waits`    whether this node uses the new table only after the nodes that come first in a rollout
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
    error_reason: Reason | None = None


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
    """The clients of an access domain that would get other answers.

    `v4` counts IPv4 addresses, and `v6` counts IPv6 /48 networks. The shares (0 to 1) are relative to all clients that
    the old or the new table knows. `because` describes the largest change.
    """

    access_domain: str
    v4: int
    v6: int
    v4_share: float
    v6_share: float
    because: str
    reason: Reason


@dataclass(frozen=True)
class TableImpact:
    """The clients that move to other lines.

    The shares (0 to 1) are relative to all clients that the old or the new table knows. `lines` has the changes by
    line, the largest first. `access_domains` are the names whose answers change. `moves` says who gets which
    other servers, the largest first.
    """

    v4_share: float
    v6_share: float
    lines: tuple[LineImpact, ...]
    access_domains: tuple[DomainImpact, ...]
    moves: tuple[Reason, ...] = ()


@dataclass(frozen=True)
class LayerStatus:
    """A layer of the line table: its source, the date (YYYY-MM-DD) and age of its data, and its number of ranges.

    `speaks_of` lists the fields that it has values for. `imported` is false for built-in layers.
    """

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
    """The line table in use, including custom lines: its layers, the top one first, and its size.

    `made` says how the table was built, and is None for the built-in table. `previous` says whether a previous table
    exists, so that a rollback is possible.
    """

    version: str
    classes: int
    v4_ranges: int
    v6_ranges: int
    layers: tuple[LayerStatus, ...]
    made: TableInfo | None
    previous: bool
    needs_rebuild: bool = False
    """Whether the table was made from the built-in data of another release."""


@dataclass(frozen=True)
class LineCoverage:
    """The numbers of IPv4 addresses, IPv6 /48 networks and prefixes on a line, including those on lines below it."""

    line: str
    parent: str | None
    v4: int
    v6: int
    v4_prefixes: int
    v6_prefixes: int


@dataclass(frozen=True)
class KnownProvinces:
    """The shares (0 to 1) of a carrier's IPv4 addresses and IPv6 /48 networks whose province is known."""

    carrier: str
    v4_share: float
    v6_share: float


@dataclass(frozen=True)
class TableCoverage:
    """The coverage of each line, the largest first.

    `unknown_v4` and `unknown_v6` count the public IPv4 addresses and IPv6 /48 networks that match only `default`. Most
    of the public IPv6 space is unassigned. `provinces` has the three large carriers, or only that of the given line.
    """

    version: str
    v4: int
    v6: int
    unknown_v4: int
    unknown_v6: int
    lines: tuple[LineCoverage, ...]
    provinces: tuple[KnownProvinces, ...] = ()


@dataclass(frozen=True)
class TestedResolver:
    """A known resolver, tested against the line table.

    `line` is the line that the resolver should be on; it is empty if the resolver should not be on any carrier's line.
    `name` is the resolver's operator. `lines` are the lines that the table has for its address.
    """

    address: str
    line: str
    name: str
    lines: tuple[str, ...]
    right: bool
    because: str
    reason: Reason


@dataclass(frozen=True)
class Progress:
    """The current step of a job. `done` is the amount done, and `of` is the total; both are 0 if unknown."""

    step: str = "waiting"
    done: int = 0
    of: int = 0


@dataclass(frozen=True)
class TableInfo:
    """How a table was created: the kind of job (`act`), its author, its reason, and its time (seconds since the epoch).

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
    """A line that pools may serve, built-in or custom.

    `aliases` are other codes for the line. `matched` says whether the line table has clients on the line.

    Lines within a carrier, such as Telecom in Guangdong, have `known`: the share (0 to 1) of the carrier's IPv4
    addresses whose province is known. The other addresses match only the carrier's line.
    """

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
    """How well a file agrees with the line table in one field and one `family` (4 or 6).

    Three numbers divide up the addresses that have a value in the file. `alike` counts those with the same value in the
    table, `otherwise` those with another value, and `silent` those without a value in the table. The unit is IPv4
    addresses or IPv6 /48 networks.
    """

    field: str
    family: int
    alike: int
    otherwise: int
    silent: int


@dataclass(frozen=True)
class Difference:
    """Addresses that have the value `ours` in the line table, but `theirs` in the file.

    `size` is their number, in IPv4 addresses or IPv6 /48 networks. `network` is the largest network among them.
    """

    field: str
    family: int
    ours: str
    theirs: str
    size: int
    network: str


@dataclass(frozen=True)
class FileComparison:
    """A file compared with the line table: counts for each field and address family, and the largest differences."""

    fields: tuple[FieldAgreement, ...]
    differences: tuple[Difference, ...]
