"""What happened, newest first: reads several logs of the node as one, and searches what the console shows of them.

The node's logs have only codes for reasons and lines. So the search looks at the rendered texts, in all languages.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from heapq import merge
from html import unescape
from typing import Any, TypeVar

from trunkline.client import Client
from trunkline.console import event_markup
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.parts.markup import Markup
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedAlert, LoggedDelivery, LoggedMoment, LoggedStatus

T = TypeVar("T", HistoryEntry, LoggedAlert, LoggedMoment, LoggedStatus)

FIRST_BATCH_SIZE = 30
"""Entries of a log in the first request. The number doubles with each further request."""

MAX_BATCH_SIZE = 240

MAX_LISTED = 50
"""How many documents of a write are read. The others are only counted."""

MAX_DELIVERY_DELAY = 2 * 3600
"""The results of an alert's delivery are looked for up to this many seconds after the alert."""

_NOT_TEXT = re.compile(r"<i .*?</i>|<[^>]*>")
"""Icons and tags."""


@dataclass(frozen=True, slots=True)
class Query:
    """`logs` are the names in the API; `writes` is the history. Times are Unix times."""

    logs: Collection[str]
    text: str = ""
    since: float | None = None
    until: float | None = None


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry of a log. `number` is unique in its log; in the history it is the revision.

    `undone` are the kinds of documents that undoing the entry would change.
    """

    log: str
    number: int
    at: float
    draw: Callable[[Translator], Markup]
    undone: frozenset[str] = frozenset()


def read_timeline(
    client: Client, t: Translator, query: Query, limit: int, is_wanted: Callable[[], bool] = lambda: True
) -> list[tuple[Entry, Markup]]:
    """The newest entries that match, each with its markup. Stops early once `is_wanted` returns False. Raises
    TrunklineError."""
    logs = {"alerts": _alerts, "switches": _answers, "standings": _health, "writes": _writes}
    entries = merge(*(logs[log](client, query) for log in query.logs), key=lambda entry: entry.at, reverse=True)
    other_languages = [replace(t, language=language) for language in LANGUAGES if language != t.language]
    sought = _folded(query.text)

    def matches(entry: Entry, markup: Markup) -> bool:
        if not sought or sought in _text(markup):
            return True
        return any(sought in _text(entry.draw(translator)) for translator in other_languages)

    rows = []
    for entry in entries:
        if not is_wanted():
            break
        markup = entry.draw(t)
        if matches(entry, markup):
            rows.append((entry, markup))
        if len(rows) >= limit:
            break
    return rows


def _text(markup: Markup) -> str:
    return _folded(unescape(_NOT_TEXT.sub("", markup)))


def _folded(text: str) -> str:
    """The text in lower case and without spaces: what is copied from the screen has other spaces than the markup."""
    return "".join(text.casefold().split())


def _batches(read: Callable[..., Sequence[T]], query: Query) -> Iterator[Sequence[T]]:
    before = None
    limit = FIRST_BATCH_SIZE
    while batch := read(limit=limit, before=before, since=query.since, until=query.until):
        yield batch
        if len(batch) < limit:
            return
        last = batch[-1]
        before = last.revision if isinstance(last, HistoryEntry) else last.number
        limit = min(2 * limit, MAX_BATCH_SIZE)


def _alerts(client: Client, query: Query) -> Iterator[Entry]:
    """The alerts. When several logs are shown, an address's alert also stands for the alerts of its pools, as it does
    in notifications."""
    is_only_log = len(query.logs) == 1
    for alerts in _batches(partial(client.log, LoggedAlert), query):
        deliveries = _deliveries(client, alerts)
        for alert in alerts:
            if is_only_log or not alert.follows:
                draw = partial(event_markup.alert, alert, deliveries[alert.number])
                yield Entry("alerts", alert.number, alert.at, draw)


def _deliveries(client: Client, alerts: Sequence[LoggedAlert]) -> defaultdict[int, list[LoggedDelivery]]:
    """Number of an alert → its deliveries, the oldest first."""
    deliveries: defaultdict[int, list[LoggedDelivery]] = defaultdict(list)
    if sent_at := [alert.at for alert in alerts if alert.groups]:
        period = Query((), since=min(sent_at), until=max(sent_at) + MAX_DELIVERY_DELAY)
        read: Any = partial(client.log, LoggedDelivery)
        for batch in _batches(read, period):
            for delivery in batch:
                deliveries[delivery.alert].insert(0, delivery)
    return deliveries


def _answers(client: Client, query: Query) -> Iterator[Entry]:
    for moments in _batches(partial(client.log, LoggedMoment, first=query.text.strip() or None), query):
        for moment in moments:
            yield Entry("switches", moment.number, moment.at, partial(event_markup.answers, moment))


def _health(client: Client, query: Query) -> Iterator[Entry]:
    for statuses in _batches(partial(client.log, LoggedStatus), query):
        for status in statuses:
            yield Entry("standings", status.number, status.at, partial(event_markup.health, status))


def _writes(client: Client, query: Query) -> Iterator[Entry]:
    """The writes. If a write has too many documents to list, a search lists the documents whose name has the text."""
    read = partial(client.history, changes=MAX_LISTED)
    text = query.text.strip()
    for writes in _batches(read, query):
        large = [write for write in writes if write.left_out]
        matching: dict[int, HistoryEntry] = {}
        if large and text:
            matches = read(contains=text, before=large[0].revision + 1, since=large[-1].at, limit=len(writes))
            matching = {match.revision: match for match in matches}
        for write in writes:
            listed = matching.get(write.revision, write).changes if write.left_out else write.changes
            total = len(write.changes) + write.left_out
            shown = replace(write, changes=listed, left_out=total - len(listed))
            undone = frozenset(change.kind for change in write.changes if change.kind in event_markup.UNDOABLE)
            yield Entry("writes", write.revision, write.at, partial(event_markup.write, shown), undone)
