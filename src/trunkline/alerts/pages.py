"""Paging services keep an alert open until it is closed by its key. One such *page* stands for all failures of a cause.

Its key is made from the ID of one of these failures. So a node that has not opened the page, such as a restarted one,
still closes it with the end of that failure.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import NamedTuple

from trunkline.alerts.text import Alert, still_true
from trunkline.documents.contact_group import BAD

PAGING_SCHEMES = frozenset({"pagerduty", "opsgenie", "jira"})

MAX_GUESSED_KEYS = 20
"""If the page of some recoveries is unknown, the keys of this many are closed. Services ignore unknown keys."""


@dataclass(frozen=True, slots=True)
class _Page:
    key: str
    cause: int
    failing: frozenset[str]
    """The IDs of its alerts that have not ended."""


class PageChange(NamedTuple):
    """What one message does: it may open or update the `page`, and close the pages with the keys in `closed`."""

    page: _Page
    opens: bool
    closed: tuple[str, ...]


class Pages:
    """The pages that this process has opened through one channel."""

    def __init__(self) -> None:
        self._open: dict[str, _Page] = {}

    def share_a_page(self, first: Alert, other: Alert) -> bool:
        """Whether two alerts belong in one message."""
        page = self._page_of(first)
        return self._page_of(other) is page and (page is not None or other.cause == first.cause)

    def change_for(self, alerts: Sequence[Alert]) -> PageChange:
        """What a message with these alerts does. They must share a page."""
        newest = still_true(alerts)
        failed = {alert.id for alert in newest if alert.event in BAD}
        ended = {alert.id for alert in newest if alert.is_end}
        page = self._page_of(alerts[0])
        known = page.failing if page else frozenset()
        key = page.key if page else self._unused_key(sorted(failed or {alerts[0].id}), alerts[-1].cause)
        failing = (known | failed) - ended
        guessed_keys = map(_key_of, sorted(ended - known)[:MAX_GUESSED_KEYS])
        closed = [guessed for guessed in guessed_keys if guessed not in self._open]
        if page and not failing:
            closed.insert(0, key)
        return PageChange(_Page(key, alerts[-1].cause, failing), bool(failed), tuple(closed))

    def note_sent(self, change: PageChange) -> None:
        """Remembers what the service has accepted."""
        if change.page.failing:
            self._open[change.page.key] = change.page
        elif change.page.key in change.closed:
            self._open.pop(change.page.key, None)

    def _unused_key(self, alert_ids: Sequence[str], cause: int) -> str:
        """A failure that returns may have given its key to a page that is still open for other failures."""
        unused_keys = (key for key in map(_key_of, alert_ids) if key not in self._open)
        return next(unused_keys, _key_of(f"{alert_ids[0]} {cause}"))

    def _page_of(self, alert: Alert) -> _Page | None:
        with_subject = (page for page in self._open.values() if alert.id in page.failing)
        with_cause = (page for page in self._open.values() if page.cause == alert.cause)
        return next(with_subject, None) or next(with_cause, None)


def _key_of(alert_id: str) -> str:
    return f"trunkline-{sha256(alert_id.encode(errors='replace')).hexdigest()[:32]}"
