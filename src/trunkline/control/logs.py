"""Reads the history of documents, and the logs: alerts, their delivery, changed answers, health, line tables."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, TypeVar

from pydantic import TypeAdapter

from trunkline.control.roles import readers, reads_secrets
from trunkline.documents.kinds import KINDS, SECTION_OF
from trunkline.documents.secrets import body_without_secrets
from trunkline.documents.token import Role
from trunkline.node.moments import moment_entry
from trunkline.node.node import Node
from trunkline.node.publisher import MAX_CHANGES
from trunkline.reasons.reason import read_reason
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import HistoryEntry, RecordedChange
from trunkline.results.logs import (
    ChangedAnswers,
    Logged,
    LoggedAlert,
    LoggedDelivery,
    LoggedMoment,
    LoggedStatus,
    LoggedSwitch,
    LoggedTable,
)
from trunkline.store.contract import ALERT, DELIVERY, MOMENT, STATUS, SWITCH, TABLE, LogEntry, StoredChange, Write
from trunkline.store.json_object import fields_of

T = TypeVar("T", bound=Logged)

MAX_NAMES = 500
"""Access domains that are listed for a moment, in equal parts for its changes."""

_LOGS: Mapping[type[Logged], tuple[str, TypeAdapter[Any], Mapping[str, str]]] = {
    LoggedAlert: (ALERT, TypeAdapter(tuple[LoggedAlert, ...]), {"title_reason": "title", "reason": "body"}),
    LoggedDelivery: (DELIVERY, TypeAdapter(tuple[LoggedDelivery, ...]), {}),
    LoggedSwitch: (SWITCH, TypeAdapter(tuple[LoggedSwitch, ...]), {"reason": "because"}),
    LoggedStatus: (STATUS, TypeAdapter(tuple[LoggedStatus, ...]), {"reason": "because"}),
    LoggedTable: (TABLE, TypeAdapter(tuple[LoggedTable, ...]), {}),
}
"""The log with these entries, what reads them, and their reasons with the fields that have the same as a sentence:
entries of earlier releases have only the sentences."""


async def read_log(node: Node, entry: type[T], **wanted: Any) -> tuple[T, ...]:
    """The entries of this type, newest first; `wanted` says which, see `Store.read_log`."""
    log, reader, sentences = _LOGS[entry]
    rows = []
    for one in await node.store.read_log(log, **wanted):
        reasons = {name: read_reason(one.body.get(name), one.body[sentence]) for name, sentence in sentences.items()}
        if not_sent := one.body.get("not_sent"):
            reasons["not_sent"] = read_reason(not_sent, not_sent["code"])
        rows.append({**one.body, **reasons, "number": one.number, "at": one.at, "kind": one.kind, "key": one.key})
    found: tuple[T, ...] = reader.validate_python(rows)
    return found


async def read_moments(node: Node, *, first: str | None, limit: int, **wanted: Any) -> tuple[LoggedMoment, ...]:
    """The changed answers by time, newest first. Access domains with the text `first` in their name are listed first.

    What earlier releases logged has no such entries, so these are made from the single changes.
    """
    store = node.store
    found = list(await store.read_log(MOMENT, limit=limit, **wanted))
    earlier: dict[str, Any] = wanted | ({"until": math.nextafter(found[-1].at, 0)} if found else {})
    while len(found) < limit and (last := await store.read_log(SWITCH, limit=1, **earlier)):
        at = last[0].at
        earlier["until"] = math.nextafter(at, 0)
        if not await store.read_log(MOMENT, since=at, until=at, limit=1):  # otherwise it was on the previous page
            entries = await store.read_log(SWITCH, since=at, until=at, limit=MAX_CHANGES)
            found.append(replace(await asyncio.to_thread(_summed_up, entries), number=entries[-1].number))
    return await asyncio.to_thread(lambda: tuple(_moment(one, (first or "").casefold()) for one in found))


def _summed_up(switches: Sequence[LogEntry]) -> LogEntry:
    def change(key: str, body: Mapping[str, Any]) -> AnswerChange:
        reason = read_reason(body.get("reason"), body["because"])
        return AnswerChange(key, body["line"], tuple(body["before"]), tuple(body["after"]), body["because"], reason)

    return moment_entry(switches[0].at, [change(one.key, one.body) for one in switches])


def _moment(entry: LogEntry, first: str) -> LoggedMoment:
    def changed(group: Mapping[str, Any]) -> ChangedAnswers:
        names = group["access_domains"]
        reason = read_reason(group["reason"], group["because"])
        listed = sorted(names, key=lambda name: first not in name) if first else names
        answers = group["line"], tuple(group["before"]), tuple(group["after"])
        return ChangedAnswers(*answers, group["because"], reason, len(names), tuple(listed[:most]))

    body = entry.body
    most = MAX_NAMES // len(body["changes"])
    counted = body["count"], body["is_complete"], tuple(map(changed, body["changes"])), body["left_out"]
    return LoggedMoment(entry.number, entry.at, entry.kind, entry.key, *counted)


async def history(node: Node, *, reader: Role, changes: int | None = None, **wanted: Any) -> tuple[HistoryEntry, ...]:
    """The last writes, newest first; `wanted` says which, see `Store.history`.

    The contents of tokens, of internal documents and of documents that the `reader` may not read are left out, and
    secrets that it may not read are hidden. With `changes` only the first so many of each write, and of these only the
    fields that differ.
    """
    found = await node.store.history(changes=changes, **wanted)

    def entry(one: Write) -> HistoryEntry:
        shown: Iterable[RecordedChange] = (_change(change, reader) for change in one.changes)
        shown = shown if changes is None else map(_shortened, shown)
        return HistoryEntry(one.revision, one.at, one.by, one.why, tuple(shown), one.left_out)

    return tuple(map(entry, found))


def _shortened(change: RecordedChange) -> RecordedChange:
    """The change without the fields that are the same before and after. Required ones stay, so that the documents are
    valid, and the defaults of missing fields are known."""
    before = change.before
    after = change.after
    if before is None or after is None:
        return change
    kept = {name for name in {**before, **after} if before.get(name) != after.get(name)}
    if model := KINDS.get(change.kind):
        kept |= {name for name, field in model.model_fields.items() if field.is_required()}
    bodies = ({name: value for name, value in body.items() if name in kept} for body in (before, after))
    return RecordedChange(change.kind, change.key, *bodies)


def _change(change: StoredChange, reader: Role) -> RecordedChange:
    before, after = (None if body is None else fields_of(body) for body in (change.before, change.after))
    if change.kind not in SECTION_OF or reader not in readers(change.kind):
        before, after = (None if body is None else {} for body in (before, after))
    elif not reads_secrets(reader, change.kind):
        before, after = (body and body_without_secrets(change.kind, body) for body in (before, after))
    return RecordedChange(change.kind, change.key, before, after)
