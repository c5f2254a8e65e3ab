"""What a node does for each write of a large document that others copy."""

import hashlib
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.replication.history import MAX_RESPONSE_BYTES, earlier_writes, next_writes
from trunkline.replication.source import digest_of
from trunkline.store.contract import Edit, StoredChange, Write
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite.store import SqliteStore
from trunkline.store.text_parts import LARGE_TEXT_LENGTH

VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False, allow_infinity=False) | st.text(),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(), inner, max_size=3),
    max_leaves=8,
)
CHANGES = st.lists(
    st.tuples(st.text(), st.text(), st.none() | st.dictionaries(st.text(), VALUES, max_size=3)), max_size=3
)


@given(CHANGES, st.text(), st.integers(0, 2**40) | st.floats(0, 1e18))
def test_the_digest_is_that_of_all_releases_without_parsing_the_documents(changes: Any, by: str, at: float) -> None:
    expected = hashlib.sha256(encode({"revision": 7, "at": float(at), "by": by, "changes": changes}).encode())
    stored = [(kind, key, None if body is None else JsonObject(encode(body))) for kind, key, body in changes]
    for form in (changes, stored):
        write = Write(7, at, by, "", tuple(StoredChange(kind, key, None, body) for kind, key, body in form))
        assert digest_of(write) == expected.hexdigest()
    assert all(body is None or body._fields is None for *_, body in stored)


@pytest.mark.anyio
async def test_a_replica_does_not_get_the_former_version_of_a_large_document(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.db")
    many = [f"text {number}" for number in range(LARGE_TEXT_LENGTH // 10)]
    for version in (1, 2):
        edits = [Edit("large", "a", {"many": many, "version": version}), Edit("small", "b", {"version": version})]
        await store.write(edits, by="ann", why="", at=1.0)
    (write,) = await next_writes(store, 1)
    assert [(change.before, change.after["version"]) for change in write.changes] == [({}, 2), ({"version": 1}, 2)]
    await store.close()


@pytest.mark.anyio
async def test_the_history_of_a_large_document_is_sent_in_small_steps(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.db")
    many = [f"text {number}" for number in range(MAX_RESPONSE_BYTES // 10)]
    for version in range(4):
        await store.write([Edit("large", "a", {"many": many, "version": version})], by="ann", why="", at=1.0)
    assert [write.revision for write in await earlier_writes(store, 4)] == [3]
    await store.close()
