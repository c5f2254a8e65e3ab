"""Entries of the logs, as the API returns them."""

from __future__ import annotations

from dataclasses import dataclass

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class Logged:
    """An entry of a log: its number, which only grows, its time (seconds since the epoch), and the document
    concerned."""

    number: int
    at: float
    kind: str
    key: str


@dataclass(frozen=True)
class LoggedAlert(Logged):
    """An alert, and the contact groups that it was sent to.

    `severity` is warning or critical; a recovery has that of its failure. `not_sent` says why it was only logged.
    `follows` has the addresses whose alerts of the same moment stand for this one about their pool.
    """

    event: str
    title: str
    body: str
    groups: tuple[str, ...]
    title_reason: Reason
    reason: Reason
    severity: str = "warning"
    not_sent: Reason | None = None
    follows: tuple[str, ...] = ()


@dataclass(frozen=True)
class LoggedDelivery(Logged):
    """The result of sending alert number `alert` through one channel of a contact group."""

    alert: int
    group: str
    channel: str
    ok: bool
    tries: int
    detail: str


@dataclass(frozen=True)
class LoggedSwitch(Logged):
    """The answers for clients of one line, before and since then, and why they changed."""

    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason


@dataclass(frozen=True)
class ChangedAnswers:
    """The same change on one line of `count` access domains; `access_domains` are the first of them."""

    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason
    count: int
    access_domains: tuple[str, ...]


@dataclass(frozen=True)
class LoggedMoment(Logged):
    """All answers that changed at one time, of `count` access domains.

    `left_out` is the number of further, rarer `changes`. Unless it `is_complete`, more answers changed than the log
    keeps, and all counts are lower bounds.
    """

    count: int
    is_complete: bool
    changes: tuple[ChangedAnswers, ...]
    left_out: int


@dataclass(frozen=True)
class LoggedStatus(Logged):
    """The status of an address or a pool since then, by its checks. `held`: the brake kept the answers as they were."""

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
    """The result of sending an alert through one channel of a group, after so many `tries`.

    `channel` is the channel's title, or the scheme of its URL. Neither it nor `detail` contains any other part of the
    URL.
    """

    alert: int
    group: str
    channel: str
    ok: bool
    tries: int
    detail: str
