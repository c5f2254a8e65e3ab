"""Entries of the logs, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class Logged:
    """An entry of a log: its increasing number, its Unix time, its object, and the `machine` if that is an address."""

    number: int
    at: float
    kind: str
    key: str
    machine: str = field(default="", kw_only=True)


@dataclass(frozen=True)
class LoggedAlert(Logged):
    """An alert, and the contact groups that it was sent to.

    `severity` is warning or critical; the alert about a recovery has the severity of the failure. `not_sent` says why
    the alert was only logged. A pool's alert is not sent if its addresses have alerts at the same time; in that case,
    `follows` lists these addresses. `incident` is the ID of the incident if users were affected.
    """

    event: str
    title: str
    body: str
    groups: tuple[str, ...]
    title_reason: Reason
    shown_title: str = field(default="", kw_only=True)
    """The title with the present names of machines."""
    reason: Reason
    severity: str = "warning"
    not_sent: Reason | None = None
    follows: tuple[str, ...] = ()
    incident: str | None = None


@dataclass(frozen=True)
class LoggedDelivery(Logged):
    """The result of sending alert number `alert` through one channel of a contact group. `skipped` says that it was
    left out on purpose, and that nothing has failed."""

    alert: int
    group: str
    channel: str
    ok: bool
    tries: int
    detail: str
    skipped: bool = False


@dataclass(frozen=True)
class LoggedSwitch(Logged):
    """The old and the new answer for clients of one line, and why it changed. `regions` is as in AnswerChange."""

    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason
    regions: Reason | None = None


@dataclass(frozen=True)
class ChangedAnswers:
    """A change on one line that `count` access domains have in common. `access_domains` names the first few.

    With `regions`, it stands for all lines in that summary, and `line` is one of them.
    """

    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason
    count: int
    access_domains: tuple[str, ...]
    regions: Reason | None = None


@dataclass(frozen=True)
class LoggedMoment(Logged):
    """All answers that changed at one time, in `count` access domains.

    `changes` lists the most frequent changes, and `left_out` is the number of the others. If `is_complete` is false,
    more answers changed than the log keeps, and all counts are lower bounds.
    """

    count: int
    is_complete: bool
    changes: tuple[ChangedAnswers, ...]
    left_out: int


@dataclass(frozen=True)
class LoggedStatus(Logged):
    """The new status of an address or a pool according to its checks. `held` says whether the brake kept the old
    answers."""

    health: str
    available: bool
    enabled: bool
    because: str
    reason: Reason
    held: bool = False


@dataclass(frozen=True)
class LoggedTable(Logged):
    """Who changed a node's line table, why, and to which version; `key` is the job, such as "import provinces"."""

    version: str
    by: str
    why: str


@dataclass(frozen=True)
class DeliveryResult:
    """The result of sending an alert through one channel of a group; `tries` is the number of attempts.

    `channel` is the channel's title, or the scheme of its URL. No other part of the URL is in `channel` or `detail`.
    """

    alert: int
    group: str
    channel: str
    ok: bool
    tries: int
    detail: str
    skipped: bool = field(default=False, kw_only=True)


@dataclass(frozen=True)
class TestedChannel(DeliveryResult):
    """The result of a test message. `no_alerts` says why the contact group gets no real alerts; null if it does."""

    no_alerts: Reason | None = None


LOGS: Mapping[type, str] = {
    LoggedAlert: "alerts",
    LoggedDelivery: "deliveries",
    LoggedSwitch: "switches",
    LoggedMoment: "moments",
    LoggedStatus: "standings",
    LoggedTable: "tables",
}
"""The name of each log, by the type of its entries."""
