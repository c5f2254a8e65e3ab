"""Reads the history of the configuration, and the logs: alerts, deliveries, changed answers, health, line tables."""

import asyncio
import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC
from typing import Any, NamedTuple

from pydantic import TypeAdapter

from trunkline.alerts.language import alert_language
from trunkline.control.history_groups import MAX_GROUPED_CHANGES, group_changes
from trunkline.control.roles import Principal, is_zone_of_others, readers, reads_secrets
from trunkline.control.teams.former_owners import FormerOwners
from trunkline.documents.config import Config
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.kinds import KINDS
from trunkline.documents.node_documents import HandChange
from trunkline.documents.role import Role
from trunkline.documents.secrets import body_without_secrets, body_without_write_only
from trunkline.documents.servers import Servers
from trunkline.documents.sign_in import SIGN_IN_AUTHOR
from trunkline.documents.team import Team
from trunkline.documents.token import identity_ending
from trunkline.documents.zones.zone import Zone
from trunkline.node.alerting.moments import moment_entry
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason, read_reason
from trunkline.reasons.titles import KINDS_OF_ADDRESSES, Titles, TitleTable
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ChangeGroup, HistoryEntry, RecordedChange, Renaming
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
from trunkline.snapshot.step import MAX_CHANGES
from trunkline.store.contract import (
    ALERT,
    DELIVERY,
    MOMENT,
    STATUS,
    SWITCH,
    TABLE,
    Body,
    LogEntry,
    Revision,
    Store,
    StoredChange,
    Write,
)
from trunkline.store.json_object import fields_of

MAX_NAMES_PER_MOMENT = 500
"""The maximum number of access domains that are listed for one moment. A moment is a time at which answers changed. The
number is divided equally among the moment's changes."""

MIN_GROUPED_CHANGES = 4
"""A write with at least this many changes is summed up in groups."""

MAX_CACHED_WRITES = 2000
MAX_SOUGHT_ADDRESSES = 8

_groups_by_write: dict[tuple[int, float, Role, tuple[str, ...], tuple[int, ...]], tuple[ChangeGroup, ...]] = {}
"""A cache of each write's groups. The key is the write's revision and time, and what decides the reader's rights. The
cache helps because open pages read the same writes again after every change."""


class _Log(NamedTuple):
    name: str
    adapter: TypeAdapter[Any]
    sentence_fields: Mapping[str, str]
    """Name of a field that holds a reason → name of the field that holds the same reason as a sentence. A stored
    entry may have only the sentence."""


_LOGS: Mapping[type[Logged], _Log] = {
    LoggedAlert: _Log(ALERT, TypeAdapter(tuple[LoggedAlert, ...]), {"title_reason": "title", "reason": "body"}),
    LoggedDelivery: _Log(DELIVERY, TypeAdapter(tuple[LoggedDelivery, ...]), {}),
    LoggedSwitch: _Log(SWITCH, TypeAdapter(tuple[LoggedSwitch, ...]), {"reason": "because"}),
    LoggedStatus: _Log(STATUS, TypeAdapter(tuple[LoggedStatus, ...]), {"reason": "because"}),
    LoggedTable: _Log(TABLE, TypeAdapter(tuple[LoggedTable, ...]), {}),
}


async def read_log[T: Logged](store: Store, servers: Servers, entry_type: type[T], **filters: Any) -> tuple[T, ...]:
    """The entries of this type, newest first. The `filters` are those of `Store.read_log`. Stored texts have the names
    of addresses, so a search for a server also looks for its first addresses."""
    log = _LOGS[entry_type]
    text = filters.pop("contains")
    addresses = [address.name for server in servers.named(text or "") for address in server.addresses]
    found: dict[int, LogEntry] = {}
    for sought in (text, *addresses[:MAX_SOUGHT_ADDRESSES]):
        found |= {entry.number: entry for entry in await store.read_log(log.name, contains=sought, **filters)}
    rows = (_fields(log, found[number], servers) for number in sorted(found, reverse=True)[: filters["limit"]])
    entries: tuple[T, ...] = log.adapter.validate_python(await asyncio.to_thread(lambda: list(rows)))
    return entries


def _fields(log: _Log, entry: LogEntry, servers: Servers) -> dict[str, Any]:
    fields = {**entry.body, "number": entry.number, "at": entry.at, "kind": entry.kind, "key": entry.key}
    titles: Titles = servers
    if "machine" in entry.body and not servers.of(entry.key).addresses:  # it has been removed
        titles = TitleTable({entry.key: entry.body["machine"]})
    fields["machine"] = titles.title(entry.key) if entry.kind == "address" else ""
    for reason_field, sentence_field in log.sentence_fields.items():
        stored = read_reason(entry.body.get(reason_field), entry.body[sentence_field])
        fields[reason_field] = titles.retitled(stored, only_adds=True)  # programs get what was logged
    if title := fields.get("title_reason"):
        fields["shown_title"] = alert_language("en", UTC)(title)
    if not_sent := entry.body.get("not_sent"):
        fields["not_sent"] = read_reason(not_sent, not_sent["code"])
    if regions := _regions_in(entry.body):
        fields["regions"] = regions
    return fields


async def read_moments(
    store: Store, servers: Servers, *, first: str | None, limit: int, **filters: Any
) -> tuple[LoggedMoment, ...]:
    """The moments at which answers changed, newest first. Access domains whose name contains `first` are listed first.

    A log may begin without moments, with only the change of each single answer (a switch). For that period, the moments
    are built from the switches.
    """
    moments = list(await store.read_log(MOMENT, limit=limit, **filters))
    if moments:
        filters["until"] = _just_before(moments[-1].at)
    while len(moments) < limit:
        latest_switches = await store.read_log(SWITCH, limit=1, **filters)
        if not latest_switches:
            break
        at = latest_switches[0].at
        filters["until"] = _just_before(at)
        if await store.read_log(MOMENT, since=at, until=at, limit=1):
            continue  # these switches have a logged moment, which the previous page has returned
        switches = await store.read_log(SWITCH, since=at, until=at, limit=MAX_CHANGES)
        moment = await asyncio.to_thread(_moment_of_switches, switches)
        moments.append(replace(moment, number=switches[-1].number))
    preferred_text = (first or "").casefold()
    return await asyncio.to_thread(lambda: tuple(_logged_moment(moment, preferred_text, servers) for moment in moments))


def _just_before(at: float) -> float:
    return math.nextafter(at, 0)


def _moment_of_switches(switches: Sequence[LogEntry]) -> LogEntry:
    def change(key: str, body: Mapping[str, Any]) -> AnswerChange:
        reason = read_reason(body.get("reason"), body["because"])
        return AnswerChange(key, body["line"], tuple(body["before"]), tuple(body["after"]), body["because"], reason)

    return moment_entry(switches[0].at, [change(switch.key, switch.body) for switch in switches])


def _logged_moment(entry: LogEntry, preferred_text: str, servers: Servers) -> LoggedMoment:
    body = entry.body
    max_names = MAX_NAMES_PER_MOMENT // len(body["changes"])
    changes = tuple(_changed_answers(group, preferred_text, max_names, servers) for group in body["changes"])
    return LoggedMoment(
        number=entry.number,
        at=entry.at,
        kind=entry.kind,
        key=entry.key,
        count=body["count"],
        is_complete=body["is_complete"],
        changes=changes,
        left_out=body["left_out"],
    )


def _changed_answers(group: Mapping[str, Any], preferred_text: str, max_names: int, servers: Servers) -> ChangedAnswers:
    names = group["access_domains"]
    if preferred_text:
        names = sorted(names, key=lambda name: preferred_text not in name)  # False sorts first
    reason = servers.retitled(read_reason(group["reason"], group["because"]))
    return ChangedAnswers(
        line=group["line"],
        before=tuple(group["before"]),
        after=tuple(group["after"]),
        because=str(reason),
        reason=reason,
        count=len(names),
        access_domains=tuple(names[:max_names]),
        regions=_regions_in(group),
    )


def _regions_in(body: Mapping[str, Any]) -> Reason | None:
    return read_reason(body["regions"], body["line"]) if "regions" in body else None


async def history(
    documents: StoreSession, *, reader: Principal, changes: int | None = None, **filters: Any
) -> tuple[HistoryEntry, ...]:
    """The last writes, newest first. The `filters` are those of `Store.history`. Sign-ins are left out.
    A user as `by` also stands for the names that the user had before and after.

    Tokens, internal objects and objects that the `reader` may not read are listed without their contents. Secrets are
    hidden unless the `reader` may read them. `changes` limits the number of changes for each write, and reduces each
    change to the fields that differ.
    """

    def history_entry(write: Write) -> HistoryEntry:
        visible_changes = [visibility.of(change, write.revision) for change in write.changes]
        if changes is not None:
            visible_changes = [_without_equal_fields(change) for change in visible_changes]
        entry = HistoryEntry(write.revision, write.at, write.by, write.why, tuple(visible_changes), write.left_out)
        return replace(entry, renamed=renamings[write.revision])

    if ending := identity_ending(filters.get("by") or ""):
        filters |= {"by": None, "by_ending": ending}
    if filters.get("contains"):  # a random name may contain any digits
        filters["not_kind"] = HandChange.kind
    writes = await documents.store.history(changes=changes, not_by=SIGN_IN_AUTHOR, **filters)
    selects_objects = any(filters.get(name) for name in ("kind", "key", "contains"))
    if writes and not selects_objects:
        writes = await _without_notes(writes, documents.store)
    renamings = {write.revision: await _renaming_in(write, documents.store) for write in writes}
    config = documents.config
    owners = await FormerOwners.read(documents.store, config) if reader.is_team_operator else FormerOwners(config)
    visibility = _Visibility(reader, config, owners)
    if changes is None or selects_objects:
        return tuple(map(history_entry, writes))
    return tuple(
        [replace(history_entry(write), groups=await _groups_of(documents, write, visibility)) for write in writes]
    )


async def _without_notes(writes: Sequence[Write], store: Store) -> tuple[Write, ...]:
    """A `HandChange` only repeats its write, so it is left out unless the write has nothing else."""
    counts = {write.revision: sum(change.kind == HandChange.kind for change in write.changes) for write in writes}
    for write in (write for write in writes if write.left_out):
        revision = write.revision
        for notes in await store.history(kind=HandChange.kind, after=revision - 1, before=revision + 1, changes=1):
            counts[revision] = len(notes.changes) + notes.left_out

    def without_notes(write: Write) -> Write:
        others = tuple(change for change in write.changes if change.kind != HandChange.kind)
        left_out = len(write.changes) + write.left_out - counts[write.revision] - len(others)
        return replace(write, changes=others, left_out=left_out) if others else write

    return tuple(map(without_notes, writes))


async def _renaming_in(write: Write, store: Store) -> Renaming | None:
    """The store has a rename as a creation and a deletion. A filter may have left only one of them in `write`."""
    created_or_deleted = (change.kind for change in write.changes if change.before is None or change.after is None)
    kind = next((kind for kind in created_or_deleted if kind in ("pool", "address", "monitor")), None)
    of_kind = await store.history(kind=kind, before=write.revision + 1, limit=1, changes=2) if kind else ()
    if not of_kind or of_kind[0].left_out or len(of_kind[0].changes) != 2:
        return None
    new, old = sorted(of_kind[0].changes, key=lambda change: change.after is None)
    if new.before or old.after or not (old.before and new.after):
        return None
    return Renaming(new.kind, old.key, new.key) if {**old.before, "name": ""} == {**new.after, "name": ""} else None


async def _groups_of(documents: StoreSession, write: Write, visibility: _Visibility) -> tuple[ChangeGroup, ...]:
    if len(write.changes) + write.left_out < MIN_GROUPED_CHANGES:
        return ()
    reader = visibility.reader
    config = visibility.config
    team_revisions = [config.revisions[Team.kind, name] for name in config.teams] if reader.teams else []
    cache_key = write.revision, write.at, reader.role, reader.teams, tuple(team_revisions)
    if cache_key in _groups_by_write:
        return _groups_by_write[cache_key]
    changes = write.changes
    if write.left_out:
        writes = await documents.store.history(before=write.revision + 1, limit=1, changes=MAX_GROUPED_CHANGES)
        changes = writes[0].changes if writes else ()  # the write may have been pruned meanwhile
        changes = tuple(change for change in changes if change.kind != HandChange.kind)

    def reduce(change: StoredChange) -> RecordedChange:
        return _without_equal_fields(visibility.of(change, write.revision))

    groups = await asyncio.to_thread(group_changes, changes, reduce)
    if len(_groups_by_write) >= MAX_CACHED_WRITES:
        _groups_by_write.clear()
    _groups_by_write[cache_key] = groups
    return groups


def _without_equal_fields(change: RecordedChange) -> RecordedChange:
    """The change with only the fields that differ, the required fields, and the team.

    The required fields keep both bodies valid, so that a client can parse them to find the defaults of missing fields.
    """
    if change.before is None or change.after is None:
        return change
    all_names = change.before.keys() | change.after.keys()
    shown_names = {name for name in all_names if change.before.get(name) != change.after.get(name)}
    shown_names.add("team")
    if model := KINDS.get(change.kind):
        shown_names |= {name for name, field in model.model_fields.items() if field.is_required()}
    before = {name: value for name, value in change.before.items() if name in shown_names}
    after = {name: value for name, value in change.after.items() if name in shown_names}
    return replace(change, before=before, after=after)


class _Visibility(NamedTuple):
    """What a reader sees of earlier versions of objects. Each version is judged by the team that it had."""

    reader: Principal
    config: Config
    owners: FormerOwners

    def of(self, change: StoredChange, revision: Revision) -> RecordedChange:
        """A change of the write with this revision, as the reader sees it."""
        before = self._body(change, change.before, revision - 1)
        after = self._body(change, change.after, revision)
        title = self.config.servers.title(change.key) if change.kind in KINDS_OF_ADDRESSES else ""
        if title == change.key and change.kind == "address":  # it may have been removed
            title = (after or before or {}).get("server") or title
        return RecordedChange(change.kind, change.key, before, after, title)

    def _body(self, change: StoredChange, body: Body | None, revision: Revision) -> Body | None:
        if body is None:
            return None
        kind = change.kind
        if kind not in SECTION_OF:
            return {}
        fields = fields_of(body)
        was_of_others = kind == Zone.kind and is_zone_of_others(self.reader, change.key, self.owners.at(revision))
        if reads_secrets(self.reader, kind, change.key, fields.get("team"), self.config) and not was_of_others:
            return body_without_write_only(fields)
        return body_without_secrets(kind, fields) if self.reader.role in readers(kind) else {}
