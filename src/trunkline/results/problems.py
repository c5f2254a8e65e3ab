"""The ranked list of problems, as the API returns it."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class GridCell:
    """One server, as the users on one line find it.

    `state` is up, failing, unsteady, down, drained, forced_down, not_monitored or unknown. `is_answered` says that
    these users get the server now. `failed_share` is the share of recent checks that failed, from 0 to 1, if known.
    `since` is when the checks found it down. `version` is IPv4 or IPv6 if only that version has the state.
    `working_names` counts the other names that work on a server on which this one fails.
    """

    state: str
    is_answered: bool
    failed_share: float | None = None
    since: float | None = None
    version: str = ""
    working_names: int = 0


@dataclass(frozen=True)
class GridRow:
    """The users on one line: "any" stands for all users, and "default" for those on no other line of the grid.

    `effect` is all_down, failing, failed_over, spilling, reduced or normal. `answer` is what they get. `is_checked` is
    false if no location on their line reports, so that the cells have the results of other locations. `answered`
    names the servers in their answers. `version` is IPv4 or IPv6 if the other version has a milder effect.
    `has_other_cause` is true if they have lost a server, but would get the same answers without this problem.
    With `regions`, the row stands for all lines in that summary, and `line` is one of them.
    """

    line: str
    effect: str
    answer: tuple[str, ...]
    is_checked: bool
    cells: tuple[GridCell, ...]
    answered: str = ""
    answered_reason: Reason | None = None
    version: str = ""
    has_other_cause: bool = False
    regions: Reason | None = None


@dataclass(frozen=True)
class Grid:
    """Lines against servers, with the answers of one name: the busiest of those that are hit hardest.

    `typed_name` is what its users type. Each row has a cell for each server. `servers` has an address of each, and
    `titles` its name. `more_servers` and `more_lines` count the addresses and lines that are left out. If the name has
    many regions, `regions` sums up those that the problem hurts most.
    """

    access_domain: str
    typed_name: str
    servers: tuple[str, ...]
    rows: tuple[GridRow, ...]
    more_servers: int = 0
    more_lines: int = 0
    titles: tuple[str, ...] = ()
    regions: Reason | None = None


@dataclass(frozen=True)
class ListedProblem:
    """One cause of trouble, and what it means for users.

    `id`              stays the same while the problem lasts
    `kind`            decides the rank; see docs/reference/problems.md
    `severity`        "critical", "warning", or "planned" for what operators did or have planned
    `summary`         one short line
    `because`         the details; empty if the summary says everything
    `since`           when the problem began, in seconds since the epoch; None if that is unknown
    `addresses`       the names of the first few addresses that cause it, or of all if requested
    `overridden`      whether each of these addresses has an override
    `access_domains`  the number of affected access domains
    `examples`        the keys of the first few affected access domains
    `nodes`           with several nodes: those that have the problem, unless it is the same for all
    `address_count`   the number of all addresses that cause it
    `also_affected`   the number of further access domains, on which the cause has a milder effect
    `cause`           for failing servers: what has failed, without the effect
    `incident`        the ID of its incident; empty if it has none
    `grid`            for failing servers, if grids were requested
    `name_count`      for problems of servers: like `access_domains`, but A and AAAA of a name count once
    `further_names`   the number of further names, on which the cause has a milder effect
    `fault`           what is down: a site, a server with several names, or only some of its names
    `titles`          the machine of each of the `addresses`
    `revision`        the change just before the failure, if there was one
    `is_unproven`     for an outage: whether the failed checks prove nothing about users, as with a firewall's 403
    """

    id: str
    kind: str
    severity: str
    summary: str
    summary_reason: Reason
    because: str = ""
    reason: Reason | None = None
    since: float | None = None
    addresses: tuple[str, ...] = ()
    overridden: bool = False
    access_domains: int = 0
    examples: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    address_count: int = 0
    also_affected: int = 0
    cause: str = ""
    cause_reason: Reason | None = None
    incident: str = ""
    grid: Grid | None = None
    name_count: int = 0
    further_names: int = 0
    fault: str = ""
    fault_reason: Reason | None = None
    titles: tuple[str, ...] = ()
    revision: int | None = None
    is_unproven: bool = False


@dataclass(frozen=True)
class ProblemList:
    """The worst problems, in the order of their kinds. Within a kind, problems with more access domains come first.

    `count` is the number of all problems, and `kinds` has the number of problems of each kind that occurs.

    `names_down` counts the names that have no working server for all or some lines. It also counts disabled names that
    have no records and are still queried. `headline` states `names_down` in words, and is empty if that number is 0.

    The list covers all nodes except the `unknown_nodes`. `unknown` says why their problems are missing.
    """

    count: int
    problems: tuple[ListedProblem, ...]
    kinds: Mapping[str, int] = field(default_factory=dict)
    names_down: int = 0
    headline: str = ""
    headline_reason: Reason | None = None
    unknown_nodes: tuple[str, ...] = ()
    unknown: str = ""
    unknown_reason: Reason | None = None

    @property
    def critical_count(self) -> int:
        """How many problems at the beginning of the list are critical. They are never folded away."""
        return sum(problem.severity == "critical" for problem in self.problems)
