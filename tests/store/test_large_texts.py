"""Large documents are stored in another way than others, and read the same."""

import random
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.memory_store import MemoryStore
from trunkline.errors import EntryUnreadable
from trunkline.store import text_parts
from trunkline.store.contract import Edit, Store, StoredChange
from trunkline.store.json_object import JsonObject
from trunkline.store.sqlite.store import SqliteStore
from trunkline.store.text_diff import Replacement, apply_diff, diff_between, diff_of, encode_diff
from trunkline.store.text_parts import changed_ranges, cut, parts_after

pytestmark = pytest.mark.anyio

Body = dict[str, Any]

TEXTS = ("192.0.2.1", "a.example.com.", '"quoted", text', "移动", "\\", '",', "},{", "", "line\nfeed", '"name":"')


@pytest.fixture
def _small_sizes() -> Iterator[None]:
    """With these, documents of some hundred characters are large."""
    with patch.multiple(text_parts, LARGE_TEXT_LENGTH=300, PART_LENGTH=60, MAX_INSERTION_LENGTH=200):
        yield


def record(chance: random.Random) -> Body:
    data = chance.choices(TEXTS, weights=[9, 9, *[1] * 8], k=chance.choice([1, 1, 2]))
    return {"data": data, "name": f"h{chance.randrange(99)}", **chance.choice([{}, {"ttl": chance.randrange(10**6)}])}


def changed(body: Body, chance: random.Random) -> Body:
    """With other records at some places, or with another field."""
    records = list(body["records"])
    for _ in range(chance.choice([0, 1, 1, 1, 2])):
        at = chance.randrange(len(records) + 1)
        records[at : at + chance.choice([0, 1, 1, 3])] = [record(chance) for _ in range(chance.choice([0, 1, 1, 2]))]
    if chance.random() < 0.05:
        records = [record(chance) for _ in range(chance.choice([0, 3, 60]))]
    return {**body, "records": records, **chance.choice([{}, {}, {"ttl": chance.randrange(10**9)}])}


async def everything(store: Store) -> list[Any]:
    """All that can be read from a store."""
    contents = await store.read()
    first = await store.first_revision()
    watch = store.watch(first - 1)
    written = [await anext(watch) for _ in range(contents.revision - first + 1)]
    past = [await store.read_at(revision) for revision in range(first - 1, contents.revision + 1)]
    selected = await store.history(key="z", limit=3), await store.history(by="bob", changes=1)
    return [contents, past, written, await store.history(limit=1000), selected]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(12))
async def test_a_store_reads_large_documents_as_a_simple_one_does(
    seed: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.store.sqlite.diffs.MIN_RUN", 4)
    monkeypatch.setattr(text_parts, "PART_LENGTH", 60)
    monkeypatch.setattr(text_parts, "MAX_INSERTION_LENGTH", 200)
    monkeypatch.setattr(text_parts, "LARGE_TEXT_LENGTH", (300, 2000, 200_000)[seed % 3])
    chance = random.Random(seed)
    simple = MemoryStore()
    path = tmp_path / "store"
    store = SqliteStore.open(path)
    body: Body | None = {"name": "z", "records": [record(chance) for _ in range(40)]}
    for number in range(60):
        edits = [Edit("zone", "z", body), Edit("pool", "p", {"n": number % 5})]
        account: Any = {"by": chance.choice(["ann", "bob"]), "why": f"write {number}", "at": float(number)}
        assert await store.write(edits, **account) == await simple.write(edits, **account)
        if number % 20 == 19:
            assert await everything(store) == await everything(simple)
            await store.prune_history(number - 15)
            await simple.prune_history(number - 15)
        if chance.random() < 0.1:
            await store.close()
            store = SqliteStore.open(path)
        first = await simple.first_revision()
        last = await simple.revision()
        restored = await simple.read_at(last if chance.random() < 0.9 else chance.randint(first, last))
        present = [dict(document.body) for document in restored.documents if document.key == "z"]
        is_deleted = chance.random() < 0.03
        body = None if is_deleted else changed(present[0] if present else {"name": "z", "records": []}, chance)
    await store.close()
    with closing(sqlite3.connect(path)) as connection:
        listed = connection.execute("SELECT DISTINCT value FROM documents, json_each(parts) ORDER BY 1").fetchall()
        assert connection.execute("SELECT id FROM document_parts ORDER BY 1").fetchall() == listed


@pytest.mark.usefixtures("_small_sizes")
@given(st.text("ab移", min_size=300, max_size=900), st.lists(st.tuples(*[st.integers(0, 900)] * 2, st.text("abc"))))
def test_a_difference_turns_one_text_into_the_other(before: str, edits: list[tuple[int, int, str]]) -> None:
    after = before
    for at, length, inserted in edits:
        after = after[:at] + inserted + after[at + length % 20 :]
    parts = cut(before)
    assert "".join(parts_after(parts, list(changed_ranges(parts, after)))) == after
    diff = diff_between(before, after)
    assert diff is None or apply_diff(before, diff) == after


def test_parts_after_a_long_run_of_changed_records_are_kept() -> None:
    records = [f'{{"name":"h{number}","ttl":60}},' for number in range(100_000)]
    before = "".join(records)
    records[5000:12_000] = [record.replace(":60", ":300") for record in records[5000:12_000]]
    after = "".join(records)
    (changed_range,) = changed_ranges(cut(before), after)
    assert text_parts.MAX_INSERTION_LENGTH < len(changed_range.text) < len(after) / 4
    diff = diff_between(before, after)
    assert diff is not None
    assert apply_diff(before, diff) == after


@pytest.mark.parametrize("replacement", [Replacement(0, "x", ""), Replacement(9, "", "x"), Replacement(-1, "", "x")])
def test_a_difference_that_does_not_fit_is_refused(replacement: Replacement) -> None:
    with pytest.raises(EntryUnreadable, match="does not fit"):
        apply_diff("text", [replacement])


async def test_a_copy_follows_a_large_document_by_its_differences(tmp_path: Path) -> None:
    original = SqliteStore.open(tmp_path / "original")
    copy = SqliteStore.open(tmp_path / "copy")
    records = [{"name": f"h{number}"} for number in range(20_000)]
    for store in (original, copy):
        await store.write([Edit("zone", "z", {"records": records})], by="ann", why="", at=1.0)
    for at in (0, 9000, 20_002):
        records.insert(at, {"name": "new"})
        await original.write([Edit("zone", "z", {"records": records})], by="ann", why="", at=1.0)
    for write in reversed(await original.history(limit=3)):
        diff = diff_of(write.changes[0])
        assert diff is not None
        assert len(encode_diff(diff)) < 50
        after = JsonObject(apply_diff(await copy.text_of("zone", "z") or "", diff))
        await copy.copy_write(replace(write, changes=(StoredChange("zone", "z", {}, after),)), ())
    assert await everything(copy) == await everything(original)
    assert await copy.text_of("zone", "other") is None
    await original.close()
    await copy.close()


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        ("DELETE FROM document_parts WHERE id = 5", "a part of zone z in .* is missing .*backup"),
        ("UPDATE documents SET parts = '[\"x\"]'", "a part of zone z in .* is missing .*backup"),
        ("UPDATE changes SET diff = '[[1]]' WHERE revision = 2", "a change of zone z .* cannot be read.*backup"),
    ],
)
async def test_a_damaged_large_document_is_named(damage: str, message: str, tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store")
    for ttl in (1, 2):
        await store.write([Edit("zone", "z", {"records": list(range(50_000)), "ttl": ttl})], by="", why="", at=1.0)
    await store.close()
    with closing(sqlite3.connect(tmp_path / "store")) as connection, connection:
        connection.execute(damage)
    store = SqliteStore.open(tmp_path / "store")
    with pytest.raises(EntryUnreadable, match=message):
        await store.history()
    await store.check()
    await store.close()


async def test_a_small_change_of_a_large_document_writes_little(tmp_path: Path) -> None:
    path = tmp_path / "store"
    log = tmp_path / "store-wal"
    store = SqliteStore.open(path)
    records = [{"data": ["192.0.2.1"], "name": f"h{number}", "type": "A"} for number in range(20_000)]
    await store.write([Edit("pool", "p", {})], by="ann", why="", at=1.0)  # SQLite stores the number 1 in another size
    with closing(sqlite3.connect(path)) as reader:
        reader.execute("BEGIN")
        reader.execute("SELECT * FROM writes")  # the log only grows until this is over
        written = list[int]()
        for _ in range(10):
            size = log.stat().st_size
            await store.write([Edit("zone", "z", {"name": "z", "records": records})], by="ann", why="", at=1.0)
            written.append(log.stat().st_size - size)
            records.insert(5000, {"data": ["192.0.2.2"], "name": "new", "type": "A"})
    await store.close()
    assert written[0] > 1_000_000
    assert max(written[1:]) < 100_000
