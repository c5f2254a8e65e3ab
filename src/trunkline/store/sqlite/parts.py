"""The texts of large documents in the table `document_parts`, so that a change writes only the parts that differ."""

import json
import sqlite3
from collections.abc import Collection, Mapping, Sequence
from itertools import count
from typing import NamedTuple

from trunkline.errors import EntryUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.json_object import Source, describe
from trunkline.store.sqlite.tables import insert


class StoredParts(NamedTuple):
    """A large text as it is stored in parts."""

    texts: Sequence[str]
    """The parts, in order."""
    ids: Mapping[str, int]
    """The row id for the text of each part. Parts with the same text share a row."""

    @property
    def id_list(self) -> str:
        """The value for the column `documents.parts`."""
        return json.dumps([self.ids[text] for text in self.texts], separators=(",", ":"))


NO_PARTS = StoredParts((), {})


def read_parts(connection: sqlite3.Connection, id_list: str, source: Source) -> StoredParts:
    """The parts whose ids are in the JSON array `id_list`. Raises EntryUnreadable, which names the `source`."""
    try:
        ids = json.loads(id_list)
        text_by_id = dict(connection.execute(f"SELECT id, text FROM document_parts WHERE id IN ({_sql_literals(ids)})"))
        texts = [text_by_id[part_id] for part_id in ids]
    except (KeyError, TypeError, ValueError) as error:
        reason = Reason("stored_part_missing", source=describe(source))
        raise EntryUnreadable(reason) from error
    return StoredParts(texts, dict(zip(texts, ids, strict=True)))


def write_parts(connection: sqlite3.Connection, texts: Sequence[str], old: StoredParts = NO_PARTS) -> StoredParts:
    """Replaces the `old` parts of a document with these texts. Must be called inside a transaction.

    The rows of unchanged parts are not written again.
    """
    (last_id,) = connection.execute("SELECT coalesce(max(id), 0) FROM document_parts").fetchone()
    unused_ids = count(last_id + 1)
    ids = {text: old.ids.get(text) or next(unused_ids) for text in dict.fromkeys(texts)}
    obsolete = [part_id for text, part_id in old.ids.items() if text not in ids]
    added = [(part_id, text) for text, part_id in ids.items() if text not in old.ids]
    connection.execute(f"DELETE FROM document_parts WHERE id IN ({_sql_literals(obsolete)})")
    insert(connection, "document_parts", added)
    return StoredParts(texts, ids)


def _sql_literals(ids: Collection[int]) -> str:
    """The ids as a list of SQL literals. Placeholders are not used, because SQLite limits their number."""
    return ",".join(f"{part_id:d}" for part_id in ids)
