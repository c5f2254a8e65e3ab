"""The history in a SQLite store: read past revisions, prune writes, find writes by client token.

Everything runs in the store's thread.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import groupby, islice
from typing import Any

from trunkline.store import contract
from trunkline.store.edits import Difference, changed, require_known_revision
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.large_texts import EarlierObject, Replaced, entries_of, replaced_by, replaced_in, without_room
from trunkline.store.sqlite_tables import insert

_AT = """
SELECT kind, key, body, revision FROM documents WHERE revision <= :revision
UNION ALL
SELECT kind, key, before, coalesce(
    (SELECT max(revision) FROM changes WHERE key = undone.key AND kind = undone.kind AND revision <= :revision), :floor
)
FROM (SELECT kind, key, before, min(revision) FROM changes WHERE revision > :revision GROUP BY key, kind) AS undone
WHERE before IS NOT NULL
ORDER BY kind, key
"""
"""Documents unchanged since that revision, and the old versions of the others; SQLite takes `before` from the row of
the min."""

_TOKEN = "value, digest, revision, made, at, by, why"

_STAYS = """
SELECT coalesce((SELECT min(revision) - 1 FROM writes WHERE at >= ?), max(revision), 0), coalesce(min(revision), 0)
FROM writes
"""
"""The last write from before a time, which is kept, and the first one that exists."""


def last_revision(connection: sqlite3.Connection) -> contract.Revision:
    """See Store.revision."""
    (revision,) = connection.execute("SELECT coalesce(max(revision), 0) FROM writes").fetchone()
    return int(revision)


def first_revision(connection: sqlite3.Connection) -> contract.Revision:
    """See Store.first_revision."""
    (revision,) = connection.execute("SELECT coalesce(min(revision), 1) FROM writes").fetchone()
    return int(revision)


def read_at(connection: sqlite3.Connection, revision: contract.Revision) -> contract.Contents:
    """See Store.read_at."""
    first = first_revision(connection)
    require_known_revision(revision, first, last_revision(connection))
    rows = connection.execute(_AT, {"revision": revision, "floor": first - 1})

    def body(kind: str, key: str, text: str) -> contract.Body:
        if replaced_in(text) is None:
            return JsonObject(without_room(text), (kind, key))
        *_, (before, _) = _versions(connection, kind, key, revision + 1).values()
        assert before
        return before

    return contract.Contents(
        revision, tuple(contract.StoredDocument(kind, key, body(kind, key, text), at) for kind, key, text, at in rows)
    )


def newest(
    connection: sqlite3.Connection,
    of_writes: Mapping[str, object],
    of_changes: Mapping[str, object],
    limit: int,
    changes: int | None,
) -> tuple[contract.Write, ...]:
    """The last writes that meet all given conditions, newest first, with the changes that do. See Store.history for
    `changes`."""
    only = {condition: value for condition, value in of_changes.items() if value is not None}
    where = only | {condition: value for condition, value in of_writes.items() if value is not None}
    chosen = f"""SELECT DISTINCT revision FROM {"changes JOIN writes USING (revision)" if only else "writes"}
        {"WHERE" if where else ""} {" AND ".join(where)} ORDER BY revision DESC LIMIT ?"""
    selected = (*where.values(), max(limit, 0))
    if only or changes is None:
        return tuple(_written(connection, chosen, selected, only, changes)[::-1])
    written = _written(connection, chosen, selected, {"place < ?": changes})
    return tuple(replace(one, left_out=_count_changes(connection, one) - len(one.changes)) for one in written[::-1])


def _count_changes(connection: sqlite3.Connection, write: contract.Write) -> int:
    """Their places are numbered from 0, so that this does not read all of them."""
    (last,) = connection.execute("SELECT max(place) FROM changes WHERE revision = ?", (write.revision,)).fetchone()
    return int(last) + 1


def following(connection: sqlite3.Connection, after: contract.Revision) -> Sequence[contract.Write]:
    """The next few writes after that revision, oldest first."""
    return _written(connection, "SELECT revision FROM writes WHERE revision > ? ORDER BY revision LIMIT 100", (after,))


def _written(
    connection: sqlite3.Connection,
    revisions: str,
    chosen: Sequence[object],
    only: Mapping[str, object] | None = None,
    most: int | None = None,
) -> list[contract.Write]:
    """The writes that a query for revisions selects, oldest first, with the changes that meet the conditions. Those
    beyond the `most` of a write are only counted."""
    rows = connection.execute(
        f"""SELECT revision, at, by, why, kind, key, before, after FROM writes JOIN changes USING (revision)
        WHERE revision IN ({revisions}) {"".join(f"AND {condition} " for condition in only or ())}
        ORDER BY revision, place""",
        (*chosen, *(only or {}).values()),
    )
    large = dict[tuple[str, str], Mapping[contract.Revision, _Version]]()

    def change(revision: contract.Revision, kind: str, key: str, *texts: str | None) -> contract.StoredChange:
        if replaced_in(texts[0]) is None:
            return changed(Difference(kind, key, *map(without_room, texts)), revision)
        if (kind, key) not in large:
            large[kind, key] = _versions(connection, kind, key, revision)
        return contract.StoredChange(kind, key, *large[kind, key][revision])

    return [
        contract.Write(
            revision,
            at,
            by,
            why,
            tuple(change(revision, *row[4:]) for row in islice(changes, most)),
            sum(1 for _ in changes),
        )
        for (revision, at, by, why), changes in groupby(rows, key=lambda row: row[:4])
    ]


_Version = tuple[contract.Body | None, contract.Body | None]
"""A document before and after a change."""


def _versions(
    connection: sqlite3.Connection, kind: str, key: str, first: contract.Revision
) -> Mapping[contract.Revision, _Version]:
    """A large document before and after each of its changes from that revision on, the last one first."""
    of = (kind, key, "in the history")
    found: dict[contract.Revision, _Version] = {}
    present = connection.execute("SELECT body FROM documents WHERE kind = ? AND key = ?", (kind, key)).fetchone()
    text = without_room(present[0]) if present else None
    changes: list[Sequence[Replaced]] = []
    after = None if text is None else JsonObject(text, of)
    query = "SELECT revision, before FROM changes WHERE key = ? AND kind = ? AND revision >= ? ORDER BY revision DESC"
    for revision, entry in connection.execute(query, (key, kind, first)):
        if (replaced := replaced_in(entry)) is None:
            text = without_room(entry)
            changes = []
            before = None if text is None else JsonObject(text, of)
        else:
            changes.append(replaced)
            before = EarlierObject(text or "", changes, len(changes), of)
        found[revision] = (before, after)
        after = before
    return found


def prune_history(connection: sqlite3.Connection, before: float, most: int) -> bool:
    """See Store.prune_history; inside a transaction. Deletes the oldest writes with about `most` changes, at least one
    write; returns whether there are more."""
    stays, first = connection.execute(_STAYS, (before,)).fetchone()
    row = connection.execute("SELECT revision FROM changes ORDER BY revision LIMIT 1 OFFSET ?", (most,)).fetchone()
    until = min(stays, max(row[0], first + 1)) if row else stays
    for table in ("changes", "writes"):
        connection.execute(f"DELETE FROM {table} WHERE revision < ?", (until,))
    connection.execute("DELETE FROM client_tokens WHERE at < ?", (before,))
    return bool(until < stays)


def replace_all(
    connection: sqlite3.Connection,
    contents: contract.Contents,
    last: contract.Write,
    tokens: Sequence[contract.UsedToken],
) -> None:
    """Other documents, and another history, in place of those that there were; inside a transaction."""
    for table in ("documents", "changes", "writes", "client_tokens"):
        connection.execute(f"DELETE FROM {table}")
    documents = ((one.kind, one.key, encode(one.body), one.revision) for one in contents.documents)
    insert(connection, "INSERT INTO documents", documents)
    _insert_writes(connection, [last])
    keep_tokens(connection, tokens)


def prepend(connection: sqlite3.Connection, writes: Sequence[contract.Write]) -> None:
    """Adds the writes, newest first, that come before the present history; inside a transaction. Ignores others."""
    if writes and writes[0].revision == first_revision(connection) - 1:
        _insert_writes(connection, writes)


def _insert_writes(connection: sqlite3.Connection, writes: Sequence[contract.Write]) -> None:
    insert(connection, "INSERT INTO writes", ((one.revision, one.at, one.by, one.why) for one in writes))
    changes = (
        (write.revision, index, one.kind, one.key, *_entries_of(one))
        for write in writes
        for index, one in enumerate(write.changes)
    )
    insert(connection, "INSERT INTO changes", changes)


def _entries_of(change: contract.StoredChange) -> tuple[str | None, str | None]:
    before, after = (None if one is None else encode(one) for one in (change.before, change.after))
    return entries_of(before, after, replaced_by(before, after))


def used(connection: sqlite3.Connection, token: contract.IdempotencyKey) -> contract.UsedToken | None:
    """The write with that token; raises Conflict if it belongs to another request."""
    row = connection.execute(f"SELECT {_TOKEN} FROM client_tokens WHERE value = ?", (token.value,)).fetchone()
    if row is None:
        return None
    found = _used_token(row)
    token.refuse_other(found.digest, found.revision)
    return found


def tokens_between(
    connection: sqlite3.Connection, first: contract.Revision, last: contract.Revision, most: int
) -> tuple[contract.UsedToken, ...]:
    """The tokens of the writes in that range; if there are too many, those of writes without effect are left out, the
    oldest first."""
    rows = connection.execute(
        f"""SELECT {_TOKEN} FROM client_tokens WHERE revision BETWEEN ? AND ? ORDER BY made DESC, at DESC LIMIT ?""",
        (first, last, most),
    )
    return tuple(map(_used_token, rows))


def newest_tokens(connection: sqlite3.Connection, most: int) -> tuple[contract.UsedToken, ...]:
    """The last tokens that were used."""
    return tuple(
        map(_used_token, connection.execute(f"SELECT {_TOKEN} FROM client_tokens ORDER BY at DESC LIMIT ?", (most,)))
    )


def keep_tokens(connection: sqlite3.Connection, tokens: Sequence[contract.UsedToken]) -> None:
    """Adds tokens of the store that this one copies; inside a transaction."""
    rows = ((one.value, one.digest, one.revision, one.made, one.at, one.by, one.why) for one in tokens)
    connection.executemany("INSERT OR REPLACE INTO client_tokens VALUES (?, ?, ?, ?, ?, ?, ?)", rows)


def _used_token(row: Sequence[Any]) -> contract.UsedToken:
    value, digest, revision, made, *account = row
    return contract.UsedToken(value, digest, revision, bool(made), *account)


def written_with(connection: sqlite3.Connection, token: contract.IdempotencyKey) -> contract.Write | None:
    """See Store.written_with."""
    use = used(connection, token)
    if use is None:
        return None
    found = _written(connection, "?", (use.revision,)) if use.made else []  # a copy may lack a part of the history
    return found[0] if found else contract.Write(use.revision, use.at, use.by, use.why, ())
