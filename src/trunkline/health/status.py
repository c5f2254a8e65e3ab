"""The status of an address, a pool or an access domain: whether it is available, for which lines, and why."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import field, replace
from enum import IntEnum, StrEnum

from trunkline.documents.line_names import lines_in
from trunkline.health.by_line import ByLine, for_all_clients, for_client, main_lines
from trunkline.health.outlook import BETTER_THAN_ERROR, Outlook
from trunkline.health.value import value_class
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.causes import fails_somewhere
from trunkline.reasons.reason import Reason, several

DISABLED = Reason("disabled")


class Health(StrEnum):
    """In order of severity. Only what is `exceptional` (down) is not served; `ok_alert` is degraded."""

    OK = "ok"
    OK_ALERT = "ok_alert"
    OK_NO_MONITOR = "ok_no_monitor"
    EXCEPTIONAL = "exceptional"


class Rank(IntEnum):
    """How well a server is doing, the best first. Those between UP and DOWN are sidelined: see `steering.sidelined`."""

    UP = 0
    PASSING = 1
    """It passes its checks now, but is unsteady or waits for its recovery."""
    FAILING_OFTEN = 2
    FAILING_IN_A_ROW = 3
    """It is unsteady, and has passed a recent check, so that the row may be chance."""
    DOWN = 4


SIDELINED_RANKS = (Rank.PASSING, Rank.FAILING_OFTEN, Rank.FAILING_IN_A_ROW)


@value_class
class Status:
    """Whether one address, pool or access domain is available, and why.

    If the object is up for some lines and down for others, `lines` has the status for each line, with `default` last.
    `available` then applies to the line `default`.
    """

    health: Health
    available: bool
    reason: Reason
    lines: ByLine[Status] = ()
    down_ips: tuple[tuple[str, Status], ...] = ()
    """For a flattened address: its IP addresses that are down on some or all lines."""
    types: tuple[tuple[str, Status], ...] = ()
    """For a flattened address: its status for A and its status for AAAA. Empty if both types are available for the
    same clients."""
    unsteady: bool = False
    """Whether the object is unavailable only because it is half dead. Clients get it if they have nothing better."""
    rank_as_replacement: Rank = Rank.UP
    """For an address that is up but has failed lately: the rank of the sidelined servers that are doing no worse."""
    tolerated: tuple[Status, ...] = ()
    """If a server is sidelined: for each of SIDELINED_RANKS, the status if servers up to that rank count as up."""
    responding: Status | None = None
    """For an address whose checks fail with an HTTP response: its status if those checks passed."""
    by_outlook: tuple[Status | None, ...] = ()
    """Like `responding`, for each of BETTER_THAN_ERROR. Empty while outlooks are not used."""
    last_resort: Status | None = None
    """For an address that is out only for planned maintenance: its status by the checks."""
    is_standby: bool = False
    """Whether the object is unavailable only because its databases accept no writes. That is no fault."""
    awaits_result: bool = field(default=False, compare=False)
    """Whether an address is not down, and one of its monitors has had no result yet."""

    def tolerating(self, rank: Rank) -> Status:
        """The status if servers of this rank or a better one count as up."""
        return self.tolerated[rank - 1] if rank and self.tolerated else self

    def passing(self, outlook: Outlook) -> Status:
        """The status if the checks with this outlook or a better one passed."""
        if self.by_outlook and outlook in BETTER_THAN_ERROR:
            return self.by_outlook[outlook - 1] or self
        return self.responding or self

    def of_type(self, record_type: str) -> Status:
        """The status in answers of this record type."""
        return dict(self.types).get(record_type, self) if self.types else self

    def on(self, lines: Sequence[str]) -> Status:
        """The status for a client on these lines, the most specific first."""
        return for_client(self.lines, lines, self) if self.lines else self

    @property
    def anywhere(self) -> Status:
        """The status on the first line for which the object is available. Without such a line, this status itself."""
        return next((status for _, status in self.lines if status.available), self)

    @property
    def has_service(self) -> bool:
        """Whether the object is available for some line, or would be with sidelined servers that pass their checks."""
        return self.tolerating(Rank.PASSING).anywhere.available

    @property
    def is_available_everywhere(self) -> bool:
        """Whether the object is available on all lines, with all its IP addresses and record types."""
        return self.available and not (self.lines or self.down_ips or self.types)

    @property
    def is_unsteady_somewhere(self) -> bool:
        return self.unsteady or any(status.unsteady for _, status in self.lines)

    @property
    def is_split(self) -> bool:
        """Whether the object is available for some lines and not for others."""
        if not self.lines:
            return False
        return any(status.available != self.available for _, status in self.lines)

    @property
    def down_lines(self) -> tuple[str, ...]:
        """The lines for which the object is down, if it is up for other lines."""
        return tuple(line for line, status in self.lines if status.health is Health.EXCEPTIONAL)

    def steers_as(self, other: Status) -> bool:
        """Whether this status and `other` make the object available to exactly the same clients."""
        ranks = SIDELINED_RANKS if self.tolerated or other.tolerated else ()
        pairs = [(self, other), *((self.tolerating(rank), other.tolerating(rank)) for rank in ranks)]
        return all(left._is_available_like(right) for left, right in pairs)

    def _is_available_like(self, other: Status) -> bool:
        if self.types or other.types:
            return all(self.of_type(type_)._is_available_like(other.of_type(type_)) for type_ in ("A", "AAAA"))
        if not (self.is_split or other.is_split):
            return self.available == other.available
        return self._availability_by_line() == other._availability_by_line()

    def _availability_by_line(self) -> list[tuple[str, bool]]:
        return [(line, status.available) for line, status in self.lines]

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)

    @property
    def fails_somewhere(self) -> bool:
        """Whether some locations find the object down, but too few for it to count as down."""
        return fails_somewhere(self.reason)

    @property
    def is_disabled(self) -> bool:
        """Whether an operator disabled the object; its health may still be good."""
        return self.reason == DISABLED


def lines_of_statuses(statuses: Iterable[Status | None]) -> set[str]:
    """The lines on which anything in these statuses depends, also for one record type or under an assumption."""
    lines: set[str] = set()
    for status in filter(None, statuses):
        if status.lines or status.down_ips or status.types or status.tolerated or status.responding:
            parts = [part for _, part in (*status.lines, *status.down_ips, *status.types)]
            lines |= lines_of_statuses([*parts, *status.tolerated, status.responding, *status.by_outlook])
            lines.update(line for code, _ in status.lines for line in lines_in(code))
    return lines


def split_status(parts: Sequence[ByLine[object]], status_on: Callable[[Sequence[str]], Status]) -> Status:
    """The status for `default`, which includes the statuses of other lines if they differ; see `for_all_clients`.

    If a carrier explains the failure, the reason lists no regions. The regions fail only because the carrier's location
    is in these regions too.
    """
    lines = for_all_clients(parts, status_on, lambda status: status.available)
    _, default = lines[-1]
    if len(lines) == 1:
        return default
    up = main_lines([line for line, status in lines if status.available])
    down = main_lines([line for line, status in lines if not status.available])
    down_by_cause: dict[Reason, list[str]] = {}
    for line, status in lines:
        if line in down or (line == DEFAULT and not status.available):
            down_by_cause.setdefault(status.reason, []).append(line)
    causes = (Reason("down_for", lines=tuple(codes), cause=cause) for cause, codes in down_by_cause.items())
    reason = several([Reason("up_for", lines=up), *causes])
    health = Health.OK_ALERT if default.available else Health.EXCEPTIONAL
    by_line = tuple((line, _with_line_in_reason(line, status)) for line, status in lines)
    return Status(health, default.available, reason, by_line, unsteady=default.unsteady)


def _with_line_in_reason(line: str, status: Status) -> Status:
    return status if status.available else replace(status, reason=Reason("for_line", line=line, cause=status.reason))
