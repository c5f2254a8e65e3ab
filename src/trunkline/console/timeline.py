"""What happened, newest first: reads several logs of the node as one, and searches what the console shows of them.

The node has reasons and lines as codes. So the search compares the texts that are made of them here, in all languages.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from heapq import merge
from html import unescape
from itertools import islice, takewhile
from typing import Any, TypeVar

from trunkline.client import Client
from trunkline.console import event_markup
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.parts.markup import Markup
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedAlert, LoggedDelivery, LoggedMoment, LoggedStatus

T = TypeVar("T", HistoryEntry, LoggedAlert, LoggedMoment, LoggedStatus)

FIRST_BATCH, LARGEST_BATCH = 30, 240
"""Entries of a log in one request: few at first, more while a search goes on."""

MAX_LISTED = 50
"""Documents of a write that are read; of the others only the number is shown."""

DELIVERED_WITHIN = 2 * 3600
"""Seconds after an alert in which the results of its delivery are looked for."""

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
    """`number` is unique in its log; in the history it is the revision. `undone` are the kinds that an undo changes."""

    log: str
    number: int
    at: float
    draw: Callable[[Translator], Markup]
    undone: frozenset[str] = frozenset()


def read_timeline(
    client: Client, t: Translator, query: Query, most: int, is_wanted: Callable[[], bool] = lambda: True
) -> list[tuple[Entry, Markup]]:
    """The newest entries that match, each as it is shown. Stops early if no longer wanted. Raises TrunklineError."""
    logs = {"alerts": _alerts, "switches": _answers, "standings": _health, "writes": _writes}
    entries = merge(*(logs[log](client, query) for log in query.logs), key=lambda one: one.at, reverse=True)
    others = [replace(t, language=one) for one in LANGUAGES if one != t.language]
    sought = _folded(query.text)

    def matches(entry: Entry, shown: Markup) -> bool:
        return not sought or sought in _text(shown) or any(sought in _text(entry.draw(one)) for one in others)

    drawn = ((entry, entry.draw(t)) for entry in takewhile(lambda entry: is_wanted(), entries))
    return [*islice((one for one in drawn if matches(*one)), most)]


def _text(markup: Markup) -> str:
    return _folded(unescape(_NOT_TEXT.sub("", markup)))


def _folded(text: str) -> str:
    """Without case and spaces: what is copied from the screen has other spaces than the markup."""
    return "".join(text.casefold().split())


def _batches(read: Callable[..., Sequence[T]], query: Query) -> Iterator[Sequence[T]]:
    before = None
    limit = FIRST_BATCH
    while found := read(limit=limit, before=before, since=query.since, until=query.until):
        yield found
        if len(found) < limit:
            return
        last = found[-1]
        before = last.revision if isinstance(last, HistoryEntry) else last.number
        limit = min(2 * limit, LARGEST_BATCH)


def _alerts(client: Client, query: Query) -> Iterator[Entry]:
    """Among other events, the alert of an address stands for those of its pools, as in messages."""
    for alerts in _batches(partial(client.log, LoggedAlert), query):
        deliveries = defaultdict[int, list[LoggedDelivery]](list)
        if sent := [one.at for one in alerts if one.groups]:
            period = Query((), since=min(sent), until=max(sent) + DELIVERED_WITHIN)
            read: Any = partial(client.log, LoggedDelivery)
            for delivery in (one for batch in _batches(read, period) for one in batch):
                deliveries[delivery.alert].insert(0, delivery)
        for one in (one for one in alerts if len(query.logs) == 1 or not one.follows):
            yield Entry("alerts", one.number, one.at, partial(event_markup.alert, one, deliveries[one.number]))


def _answers(client: Client, query: Query) -> Iterator[Entry]:
    for moments in _batches(partial(client.log, LoggedMoment, first=query.text.strip() or None), query):
        yield from (Entry("switches", one.number, one.at, partial(event_markup.answers, one)) for one in moments)


def _health(client: Client, query: Query) -> Iterator[Entry]:
    for statuses in _batches(partial(client.log, LoggedStatus), query):
        yield from (Entry("standings", one.number, one.at, partial(event_markup.health, one)) for one in statuses)


def _writes(client: Client, query: Query) -> Iterator[Entry]:
    """Of a write with more documents than are listed, a search lists those that have the text in their name."""
    read = partial(client.history, changes=MAX_LISTED)
    for writes in _batches(read, query):
        large = [one for one in writes if one.left_out]
        named: dict[int, HistoryEntry] = {}
        if large and (text := query.text.strip()):
            found = read(contains=text, before=large[0].revision + 1, since=large[-1].at, limit=len(writes))
            named = {one.revision: one for one in found}
        for write in writes:
            listed = named.get(write.revision, write).changes if write.left_out else write.changes
            one = replace(write, changes=listed, left_out=len(write.changes) + write.left_out - len(listed))
            undone = frozenset(change.kind for change in write.changes if change.kind in event_markup.UNDOABLE)
            yield Entry("writes", one.revision, one.at, partial(event_markup.write, one), undone)
