"""Paging services keep an alert open until it is closed by its key. One such *page* stands for all failures of a cause.

Its key is made from the IDs of the installation and of one of these failures. So a node that has not opened the page,
such as a restarted one, can guess it. It does not know which failures share that page, so it closes the page only when
nothing is left whose end the channel will get.

A service calls nobody for a key that is open, and keeps its priority. So a page is closed and opened anew for a new
cause, and when it becomes critical.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import NamedTuple

from trunkline.alerts.alert import Alert, still_true
from trunkline.documents.contact_group import BAD

PAGING_SCHEMES = frozenset({"pagerduty", "opsgenie", "jira"})

MAX_GUESSED_PAGES = 20
"""If the page of some recoveries is unknown, the keys of this many are closed. Services ignore unknown keys."""


@dataclass(frozen=True, slots=True)
class _Page:
    name: str
    """The ID of the alert from which its key is made."""
    key: str
    cause: int
    failing: frozenset[str] = frozenset()
    """The IDs of its alerts that have not ended."""
    is_critical: bool = False


class PageChange(NamedTuple):
    """What one message does: it may open or update the `page`, and close the pages with the keys in `closed`.

    If it `calls`, whatever is open under the key of the page must be closed first. The `guessed` names are left for a
    later message to close.
    """

    page: _Page
    opens: bool
    closed: tuple[str, ...]
    calls: bool
    guessed: Sequence[str]


class Pages:
    """The pages that this process has opened through one channel.

    `key_scopes` returns the installation IDs under which pages may be open. New pages get the first.
    """

    def __init__(self, key_scopes: Callable[[], Sequence[str]]) -> None:
        self._key_scopes = key_scopes
        self._open: dict[str, _Page] = {}
        """By name."""
        self._guessed: Sequence[str] = ()
        """The names of the pages that another process may have opened."""

    def share_a_page(self, first: Alert, other: Alert) -> bool:
        """Whether two alerts belong in one message."""
        page = self._page_of(first)
        return self._page_of(other) is page and (page is not None or other.cause == first.cause)

    def change_for(self, alerts: Sequence[Alert], *, awaits_end: bool) -> PageChange:
        """What a message with these alerts does. They must share a page. If the channel `awaits_end`, their names have
        a further failure."""
        newest = still_true(alerts)
        cause = alerts[-1].cause
        failed = {alert.id for alert in newest if alert.event in BAD}
        ended = {alert.id for alert in newest if alert.is_end}
        withdrawn = {alert.id for alert in alerts if alert.is_withdrawal and alert.kind == "address"}
        before = self._page_of(alerts[0]) or self._new_page(sorted(failed or {alerts[0].id}), cause)
        remaining = before.failing - ended - withdrawn
        if withdrawn and all(id.startswith("pool/") for id in remaining):  # a pool without servers never recovers
            remaining = frozenset()
        continues = bool(before.failing) and all(alert.follows_edit for alert in newest if alert.event in BAD)
        is_new = not (remaining or continues) or cause != before.cause
        is_critical = any(alert.is_critical for alert in newest)
        calls = bool(failed) and (is_new or (is_critical and not before.is_critical))
        page = _Page(before.name, before.key, cause, remaining | failed, is_critical if calls else before.is_critical)
        begun_elsewhere = {alert.id for alert in alerts if alert.is_end or alert.continues_failure} - before.failing
        guessed = sorted(begun_elsewhere.union(self._guessed))[:MAX_GUESSED_PAGES]
        closed = []
        if any(alert.is_end for alert in alerts) and not awaits_end:
            known = {*self._open, page.name} if failed else self._open
            closed = [key for name in guessed if name not in known for key in self._keys_of(name)]
            guessed = []
        if before.failing and not page.failing:
            closed = [page.key, *self._keys_of(page.name), *closed]
        return PageChange(page, bool(failed), tuple(dict.fromkeys(closed)), calls, guessed)

    def note_sent(self, change: PageChange) -> None:
        """Remembers what the service has accepted."""
        self._guessed = change.guessed
        if change.page.failing:
            self._open[change.page.name] = change.page
        elif change.page.key in change.closed:
            self._open.pop(change.page.name, None)

    def _new_page(self, alert_ids: Sequence[str], cause: int) -> _Page:
        """A failure that returns may have given its name to a page that is still open for other failures."""
        name = next((id for id in alert_ids if id not in self._open), f"{alert_ids[0]} {cause}")
        return _Page(name, self._keys_of(name)[0], cause)

    def _page_of(self, alert: Alert) -> _Page | None:
        with_subject = (page for page in self._open.values() if alert.id in page.failing)
        with_cause = (page for page in self._open.values() if page.cause == alert.cause)
        return next(with_subject, None) or next(with_cause, None)

    def _keys_of(self, name: str) -> list[str]:
        digest = sha256(name.encode(errors="replace")).hexdigest()[:32]
        return [f"trunkline-{scope}-{digest}" if scope else f"trunkline-{digest}" for scope in self._key_scopes()]
