"""Large documents are stored in another way than others, and read the same."""

import json
import random
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from tests.support.memory_store import MemoryStore
from trunkline.store import large_texts
from trunkline.store.contract import Edit, Store
from trunkline.store.json_object import encode
from trunkline.store.large_texts import LargeText
from trunkline.store.sqlite import SqliteStore

pytestmark = pytest.mark.anyio

Body = dict[str, Any]

TEXTS = ("192.0.2.1", "a.example.com.", '"quoted", text', "移动", "\\", '",', "},{", "", "line\nfeed", '"name":"')


@pytest.fixture
def _small_sizes() -> Iterator[None]:
    """With these, documents of some hundred characters are large."""
    with patch.multiple(large_texts, LARGE=300, PART=60, ROOM=5, MORE_ROOM=80, REACH=200):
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


@pytest.mark.usefixtures("_small_sizes")
@pytest.mark.parametrize("seed", range(12))
async def test_a_store_reads_large_documents_as_a_simple_one_does(seed: int, tmp_path: Path) -> None:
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
        present = [dict(one.body) for one in restored.documents if one.key == "z"]
        is_deleted = chance.random() < 0.03
        body = None if is_deleted else changed(present[0] if present else {"name": "z", "records": []}, chance)
    await store.close()
    with sqlite3.connect(path) as connection:  # as older releases do
        found = dict(connection.execute("SELECT key, body FROM documents"))
    assert {key: json.loads(text) for key, text in found.items()} == {
        one.key: one.body for one in (await simple.read()).documents
    }


@pytest.mark.usefixtures("_small_sizes")
def test_room_is_only_between_fields_and_items() -> None:
    """Others than this release read the text with the room."""
    items = [f"item{number}" for number in range(60)]
    for number, item in enumerate(items):
        large = LargeText()
        for changed in (items, [*items[:number], f'"{item}', *items[number + 1 :]]):
            text = encode({"items": changed})
            large.change(text)
            assert (str(large), json.loads(large.stored)) == (text, {"items": changed})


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
