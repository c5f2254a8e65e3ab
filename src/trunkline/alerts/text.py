"""An alert, and its text within the limit of a service: the most important first, and at the end what was left out."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial
from typing import Self
from urllib.parse import quote
from zoneinfo import ZoneInfo

from trunkline.alerts.limits import TextLimit
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.line_names import lines_in, name_of_line
from trunkline.health.events import AlertReasons, Message
from trunkline.reasons.reason import ENGLISH, Language, Reason


def _line_name(code: str) -> str:
    return " + ".join(map(name_of_line, lines_in(code)))


_FOR_PEOPLE = Language(ENGLISH.templates, {**ENGLISH.shown, "line": _line_name, "lines": _line_name})
"""With the names of lines instead of their codes."""


@dataclass(frozen=True, slots=True)
class Alert:
    """A change of status or a problem `at` that time (seconds since the epoch), to be sent to these contact groups.

    `number` is its number in the alert log. `kind` and `key` name what changed, such as pool Mobile.
    `reasons` is title and body as data; None in what earlier releases logged. See LoggedAlert for `severity`,
    `not_sent` and `follows`, and AlertSettings for `console_url` and `zone`. `is_flapping`: another alert follows when
    the status is stable.
    """

    number: int
    at: float
    event: Event
    kind: str
    key: str
    title: str
    body: str
    groups: tuple[str, ...]
    reasons: AlertReasons | None = None
    severity: Severity = Severity.WARNING
    not_sent: Reason | None = None
    follows: tuple[str, ...] = ()
    is_flapping: bool = False
    console_url: str = ""
    zone: ZoneInfo | None = None

    @classmethod
    def of(
        cls,
        number: int,
        at: float,
        event: Event,
        kind: str,
        key: str,
        reasons: AlertReasons,
        groups: tuple[str, ...],
        severity: Severity,
    ) -> Self:
        """With the sentences for these reasons."""
        title = _FOR_PEOPLE(reasons.title)
        body = _FOR_PEOPLE(reasons.body)
        return cls(number, at, event, kind, key, title, body, groups, reasons, severity)

    def in_zone(self, zone: ZoneInfo | None) -> Self:
        """With all its times in that zone; None is the node's."""
        local = Language(ENGLISH.templates, {**_FOR_PEOPLE.shown, "at": partial(_local_time, zone)})
        return replace(self, zone=zone, body=local(self.reasons.body) if self.reasons else self.body)


MAX_TITLE = 240
"""Characters of a title, and of a line for one alert, whatever the service accepts."""

MIN_BODY = 24
"""Characters that a body must have room for; otherwise only the title is sent."""

_RANK = {
    Event.ADDR_POOL_UNAVAILABLE: 0,
    Event.NODE_PROBLEM: 0,
    Event.ADDR_ALERT: 1,
    Event.ADDR_POOL_AVAILABLE: 2,
    Event.NODE_RECOVERED: 2,
    Event.ADDR_RESUME: 3,
}
_OUTDATED = 4
_NODE_EVENTS = frozenset({Event.NODE_PROBLEM, Event.NODE_RECOVERED})
"""A node may have several problems at once, so none of these replaces an earlier one."""

FIRST_WORD = len("trunkline: ")

Fits = Callable[[str], bool]


def message_of_all(alerts: Sequence[Alert], limit: TextLimit) -> Message:
    """One alert in full; several in full if they fit, otherwise their titles.

    The word trunkline is always included: chat robots may require a keyword.
    """
    present = {(alert.key, alert.at) for alert in alerts if alert.kind == "address"}
    alerts = _by_importance([one for one in alerts if not any((key, one.at) in present for key in one.follows)])
    footer = _footer(alerts)
    if len(alerts) == 1:
        because, *more = alerts[0].body.split("\n")
        whole = f"{alerts[0].body}\n{_moment(alerts[0])}"
        lines = [because, _moment(alerts[0]), *more]
        return fitted(alerts[0].title, limit, lambda fits: _lines(whole, lines, fits), footer)
    title = f"{alerts[0].title} (+{len(alerts) - 1} more)"
    return fitted(title, limit, lambda fits: _several(alerts, fits), footer)


def _footer(alerts: Sequence[Alert]) -> str:
    """The link to the address or pool, or else to Home. Without a console, problems point to the manual."""
    first = alerts[0]
    if not first.console_url:
        return "\nWhat to do: see docs/troubleshooting.md" if any(one.event in BAD for one in alerts) else ""
    section = {"address": "addresses", "pool": "pools"}.get(first.kind) if len(alerts) == 1 else None
    return f"\n{first.console_url}/" + (f"{section}/{quote(first.key, safe='')}" if section else "")


def fitted(title: str, limit: TextLimit, write: Callable[[Fits], str], footer: str = "") -> Message:
    """A message with a body that `write` makes to fit, unless there is hardly any room; `footer` if it fits too."""
    longest = min(MAX_TITLE, limit.title or MAX_TITLE)
    title = _without_middle(f"trunkline: {title}", lambda text: len(text) <= longest and limit.size(text) <= limit.body)
    before = f"{title}\r\n" if limit.joined else ""

    def fits(body: str) -> bool:
        return limit.size(before + body) <= limit.body

    body = write(fits) if fits("m" * MIN_BODY) else ""
    return Message(title, body + footer if fits(body + footer) else body) if body else Message("", title)


def cut(text: str, fits: Fits) -> str:
    """The text, or its beginning with a note on how much is missing; empty if nothing fits."""

    def beginning(length: int) -> str:
        return f"{text[:length].rstrip()} ... {len(text) - length} more characters"

    if fits(text):
        return text
    length = _most(len(text), lambda length: fits(beginning(length)))
    return beginning(length) if length else ""


def _lines(whole: str, lines: Sequence[str], fits: Fits) -> str:
    """The whole text if it fits; otherwise the first lines that do, and how many more there are."""

    def first(number: int) -> str:
        left_out = len(lines) - number
        return "\n".join([*lines[:number], f"({left_out} more line{'s' if left_out > 1 else ''})"])

    if fits(whole):
        return whole
    number = _most(len(lines) - 1, lambda number: fits(first(number)))
    return first(number) if number else cut("\n".join(lines), fits)


def _several(alerts: Sequence[Alert], fits: Fits) -> str:
    """All alerts in full, or a line for each that fits; only the first title if there is little room."""

    def first(number: int) -> str:
        return "\n".join([*lines[:number], f"and {len(lines) - number} more, which the alert log has"])

    lines = [_without_middle(f"{_moment(alert)} {alert.title}", _short) for alert in alerts]
    full = "\n\n".join(f"{alert.title}\n{alert.body}\n{_moment(alert)}" for alert in alerts)
    for text in (full, "\n".join(lines)):
        if fits(text):
            return text
    number = _most(len(lines) - 1, lambda number: fits(first(number)))
    return first(number) if number else _without_middle(alerts[0].title, fits)


def _by_importance(alerts: Sequence[Alert]) -> list[Alert]:
    """Critical problems, other problems, recoveries, and last what a later alert about the same object replaces."""
    last = {(alert.kind, alert.key): alert for alert in alerts}

    def rank(alert: Alert) -> tuple[int, int]:
        is_outdated = alert is not last[alert.kind, alert.key] and alert.event not in _NODE_EVENTS
        is_urgent = alert.event in BAD and alert.severity is Severity.CRITICAL
        return (1, _OUTDATED) if is_outdated else (int(not is_urgent), _RANK[alert.event])

    return sorted(alerts, key=rank)


def _short(text: str) -> bool:
    return len(text) <= MAX_TITLE


def _without_middle(title: str, fits: Fits) -> str:
    """A title that is too long keeps its end, which says what happened: "... is no longer available".

    Where there is little room for letters that take more of it, the end is shorter, so that the first word stays.
    """

    def beginning(length: int) -> str:
        return f"{title[:length]}...{title[len(title) - end :]}"

    if fits(title):
        return title
    end = min(22, len(title) // 2)
    while end and not fits(beginning(FIRST_WORD)):
        end -= 1
    return beginning(_most(len(title) - end, lambda length: fits(beginning(length))))


def _most(limit: int, fits: Callable[[int], bool]) -> int:
    """The greatest number up to `limit` that fits, if all smaller numbers fit too; 0 if none does."""
    return bisect_left(range(1, limit + 1), True, key=lambda number: not fits(number))


def _moment(alert: Alert) -> str:
    """Severity and local time, such as `Critical, 2026-01-02 11:04:05 UTC+08:00`."""
    return f"{alert.severity.title() if alert.event in BAD else 'Resolved'}, {_local_time(alert.zone, alert.at)}"


def _local_time(zone: ZoneInfo | None, at: float) -> str:
    local = datetime.fromtimestamp(at, UTC).astimezone(zone)
    offset = local.isoformat(timespec="seconds")[19:].removeprefix("+00:00")
    return f"{local:%Y-%m-%d %H:%M:%S} UTC{offset}"
