"""Merges several logs of the node into one list, newest first, and searches the texts that the console shows for them.

The node's logs have only codes for reasons and lines. So the search looks at the rendered texts, in all languages.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from heapq import merge
from html import unescape
from itertools import groupby, takewhile
from typing import Any

from trunkline.client import Client
from trunkline.console import event_markup
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.parts.markup import Markup
from trunkline.results.documents import HistoryEntry, RecordedChange
from trunkline.results.logs import LoggedAlert, LoggedDelivery, LoggedMoment, LoggedStatus

FIRST_BATCH_SIZE = 30
"""How many entries of a log the first request asks for. The number doubles with each further request."""

MAX_BATCH_SIZE = 240

MAX_LISTED = 50
"""How many documents of a write are read. The others are only counted."""

MAX_DELIVERY_DELAY = 2 * 3600
"""How many seconds after an alert the log is still searched for the alert's deliveries."""

MAX_FOLDED = 1000
"""How many entries of flapping addresses are folded. Older ones are listed one by one, so that reading ends soon."""

_NOT_TEXT = re.compile(r"<i .*?</i>|<[^>]*>")
"""Icons and tags."""


@dataclass(frozen=True, slots=True)
class Query:
    """Which entries to read. `logs` has the names of logs in the API, or `writes` for the history of the configuration.

    `text` is the search text. `since` and `until` are Unix times.
    """

    logs: Collection[str]
    text: str = ""
    since: float | None = None
    until: float | None = None


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry of a log. `number` is unique within its log; in the history, it is the revision.

    `undone` are the listed changes that an undo of the entry would revert. Only writes have any. `flapping` is the
    name of the flapping address that caused the entry, and `begins_flapping` marks the alert that starts the flapping.
    """

    log: str
    number: int
    at: float
    draw: Callable[[Translator], Markup]
    undone: Sequence[RecordedChange] = ()
    flapping: str = ""
    begins_flapping: bool = False
    row: LoggedAlert | LoggedStatus | None = None


def read_timeline(
    client: Client, t: Translator, query: Query, limit: int, is_wanted: Callable[[], bool] = lambda: True
) -> list[tuple[Entry, Markup]]:
    """The newest entries that match, each with its markup. The entries of a flapping address are folded into one.
    Stops early once `is_wanted` returns False. Raises TrunklineError."""
    readers = {"alerts": _alerts, "switches": _answers, "standings": _health, "writes": _writes}
    entries_of_logs = [readers[log](client, query) for log in query.logs]
    entries = merge(*entries_of_logs, key=lambda entry: entry.at, reverse=True)
    other_languages = [replace(t, language=language) for language in LANGUAGES if language != t.language]
    search_text = _folded(query.text)

    def matches(entry: Entry) -> bool:
        translators = (t, *other_languages)
        is_in_key = search_text in _folded(entry.row.key if entry.row else "")
        return is_in_key or any(search_text in _searchable_text(entry.draw(language)) for language in translators)

    wanted_entries = takewhile(lambda entry: is_wanted(), _with_causes(entries))
    rows = _fold_flaps(filter(matches, wanted_entries), limit)
    return [(entry, entry.draw(t)) for entry in rows]


def _with_causes(entries: Iterable[Entry]) -> Iterator[Entry]:
    """Sets `flapping` on changes of health and of answers, if all alerts with the same timestamp are about flapping."""
    for _, group in groupby(entries, key=lambda entry: entry.at):
        simultaneous = [*group]
        causes = {entry.flapping for entry in simultaneous if entry.log == "alerts"}
        cause = min(causes, default="")  # empty if an alert has another cause
        for entry in simultaneous:
            yield replace(entry, flapping=cause) if cause and entry.log in ("switches", "standings") else entry


def _fold_flaps(entries: Iterable[Entry], limit: int) -> list[Entry]:
    """The first `limit` rows. All entries of one period of flapping share a row, at the position of the newest."""
    rows: list[list[Entry]] = []
    open_rows: dict[str, list[Entry]] = {}
    began_at: dict[str, float] = {}
    folded_count = 0
    for entry in entries:
        name = entry.flapping
        is_same_period = name in open_rows and entry.at >= began_at.get(name, entry.at)
        if is_same_period and folded_count < MAX_FOLDED:
            open_rows[name].append(entry)
            folded_count += 1
        else:
            rows.append([entry])
            began_at.pop(name, None)
            if name:
                open_rows[name] = rows[-1]
        if entry.begins_flapping:
            began_at[name] = entry.at
        if len(rows) >= limit:
            break
    return [*map(_as_one_entry, rows)]


def _as_one_entry(entries: Sequence[Entry]) -> Entry:
    """Combines the entries of a row into one entry.

    The result has the number of the oldest entry, so that an expanded row stays expanded when newer entries are added.
    """
    newest = entries[0]
    oldest = entries[-1]
    if len(entries) == 1:
        return newest
    name = newest.flapping
    machine = next((entry.row.machine for entry in entries if entry.row and entry.row.key == name), "")
    draw = partial(event_markup.flapping, name, machine, newest.at, oldest.at, [entry.draw for entry in entries])
    return replace(oldest, at=newest.at, draw=draw)


def _searchable_text(markup: Markup) -> str:
    return _folded(unescape(_NOT_TEXT.sub("", markup)))


def _folded(text: str) -> str:
    """The text in lower case and without spaces, because text that is copied from the screen is spaced differently
    from the markup."""
    return "".join(text.casefold().split())


def _batches[T: (HistoryEntry, LoggedAlert, LoggedMoment, LoggedStatus)](
    read: Callable[..., Sequence[T]], query: Query
) -> Iterator[Sequence[T]]:
    """Reads a log in growing batches, from the newest entry to the oldest."""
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
    """The alerts. When several logs are shown, a pool's alert is left out if it only follows from alerts of the pool's
    addresses. Notifications leave it out too."""
    is_only_log = len(query.logs) == 1
    for alerts in _batches(partial(client.log, LoggedAlert), query):
        deliveries = _deliveries(client, alerts)
        for alert in sorted(alerts, key=lambda alert: -alert.at):  # a failure is logged after its wait
            if is_only_log or not alert.follows:
                draw = partial(event_markup.alert, alert, deliveries[alert.number])
                entry = Entry("alerts", alert.number, alert.at, draw, row=alert)
                yield _as_flap(entry, alert)


def _as_flap(entry: Entry, alert: LoggedAlert) -> Entry:
    """Sets `flapping` on the entry of an alert if the alert reports that an address is flapping, or if the alert was
    not sent because the address is flapping."""
    address = alert.key if alert.kind == "address" else next(iter(alert.follows), "")
    if alert.not_sent and alert.not_sent.code == "unsent_while_flapping":
        return replace(entry, flapping=address)
    if "flapping" in alert.title_reason.codes:
        return replace(entry, flapping=address, begins_flapping=alert.kind == "address")
    return entry


def _deliveries(client: Client, alerts: Sequence[LoggedAlert]) -> defaultdict[int, list[LoggedDelivery]]:
    """Number of an alert → its deliveries, the oldest first."""
    deliveries: defaultdict[int, list[LoggedDelivery]] = defaultdict(list)
    if sent_at := [alert.at for alert in alerts if alert.groups]:
        period = Query(logs=(), since=min(sent_at), until=max(sent_at) + MAX_DELIVERY_DELAY)
        read: Any = partial(client.log, LoggedDelivery)
        for batch in _batches(read, period):
            for delivery in batch:
                deliveries[delivery.alert].insert(0, delivery)
    return deliveries


def _answers(client: Client, query: Query) -> Iterator[Entry]:
    """The changes of answers. Access domains whose names contain the search text come first in each change."""
    read = partial(client.log, LoggedMoment, first=query.text.strip() or None)
    for moments in _batches(read, query):
        for moment in moments:
            yield Entry("switches", moment.number, moment.at, partial(event_markup.answers, moment))


def _health(client: Client, query: Query) -> Iterator[Entry]:
    for statuses in _batches(partial(client.log, LoggedStatus), query):
        for status in statuses:
            yield Entry("standings", status.number, status.at, partial(event_markup.health, status), row=status)


def _writes(client: Client, query: Query) -> Iterator[Entry]:
    """The writes to the configuration.

    A large write has more documents than an entry lists. During a search, its entry lists the documents whose names
    contain the search text, and not simply the first ones.
    """
    read = partial(client.history, changes=MAX_LISTED)
    text = query.text.strip()
    for writes in _batches(read, query):
        large_writes = [write for write in writes if write.left_out]
        match_by_revision: dict[int, HistoryEntry] = {}
        if large_writes and text:
            newest = large_writes[0]
            oldest = large_writes[-1]
            matches = read(contains=text, before=newest.revision + 1, since=oldest.at, limit=len(writes))
            match_by_revision = {match.revision: match for match in matches}
        for write in writes:
            listed_changes = write.changes
            if write.left_out and write.revision in match_by_revision:
                listed_changes = match_by_revision[write.revision].changes
            total = len(write.changes) + write.left_out
            shown_write = replace(write, changes=listed_changes, left_out=total - len(listed_changes))
            undone = [change for change in write.changes if change.kind in event_markup.UNDOABLE]
            yield Entry("writes", write.revision, write.at, partial(event_markup.write, shown_write), undone)
