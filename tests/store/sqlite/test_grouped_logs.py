"""Log entries that a SQLite store keeps in groups behave like single ones."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.marks import runs
from tests.support.memory_store import MemoryStore
from trunkline.store.contract import ALERT, DELIVERY, STATUS, SWITCH, LogEntry, Store
from trunkline.store.sqlite import groups as sqlite_groups
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio

LOGS = [ALERT, SWITCH, STATUS, DELIVERY]

entries = st.builds(
    LogEntry,
    st.sampled_from(LOGS),
    st.integers(0, 3).map(float),
    st.sampled_from(["pool", "address"]),
    st.sampled_from(["a", "b", "Ab"]),
    st.dictionaries(st.sampled_from("xy"), st.sampled_from(["", "A", "straße", "%"]), max_size=2),
)
queries = st.fixed_dictionaries(
    {"limit": st.integers(0, 9)},
    optional={
        "kind": st.sampled_from(["pool", "address", ""]),
        "key": st.sampled_from(["a", "b", "Ab", ""]),
        "since": st.integers(0, 3),
        "until": st.integers(0, 3),
        "contains": st.sampled_from(["", "a", "SS", "%", "ab"]),
        "before": st.integers(0, 30),
    },
)


async def seen(store: Store, query: dict[str, Any]) -> list[Any]:
    return [
        (await store.read_log(log, **query), await store.last_per_subject(log, until=query.get("until")))
        for log in LOGS
    ]


@pytest.mark.slow
@settings(max_examples=runs(60), deadline=None)
@given(
    st.lists(st.lists(entries, max_size=8), max_size=4), st.lists(queries, min_size=1, max_size=4), st.integers(0, 4)
)
def test_both_stores_return_the_same_before_and_after_pruning(
    batches: list[list[LogEntry]], filters: list[dict[str, Any]], time: int
) -> None:
    async def compare() -> None:
        with TemporaryDirectory() as folder:
            store = MemoryStore()
            other = SqliteStore.open(Path(folder) / "store.sqlite")
            for batch in batches:
                assert await store.record(batch) == await other.record(batch)
            for _ in range(2):
                for query in filters:
                    assert await seen(store, query) == await seen(other, query)
                for log in LOGS:
                    await store.prune(log, time)
                    await other.prune(log, time)
            await other.close()

    asyncio.run(compare())


def switches(at: float, count: int = 100) -> list[LogEntry]:
    """Changes of that many access domains, alternating between two addresses."""
    answers = ["192.0.2.1"], ["192.0.2.2"]
    body = {"line": "any", "before": answers[at % 2 == 0], "after": answers[at % 2 == 1], "because": "a is out"}
    return [LogEntry(SWITCH, at, "access_domain", f"n{number}.example.com/A", body) for number in range(count)]


@pytest.fixture
async def store(tmp_path: Path) -> AsyncIterator[SqliteStore]:
    opened = SqliteStore.open(tmp_path / "store.sqlite")
    yield opened
    await opened.close()


def rows(path: Path) -> int:
    with closing(sqlite3.connect(path / "store.sqlite")) as connection:
        tables = ("entries", "entry_groups", "group_contents")
        return sum(connection.execute(f"SELECT count(*) FROM {table}").fetchone()[0] for table in tables)


async def test_equal_changes_of_many_names_are_stored_once(store: SqliteStore, tmp_path: Path) -> None:
    for at in range(50):
        await store.record(switches(at))
    assert rows(tmp_path) == 50 + 2
    newest = await store.read_log(SWITCH, limit=150)
    assert [entry.number for entry in newest] == list(range(5000, 4850, -1))
    assert newest[0].key == "n99.example.com/A"
    await store.prune(SWITCH, 49)
    assert rows(tmp_path) == 1 + 1
    await store.prune(SWITCH, 50)
    assert rows(tmp_path) == 0
    assert await store.record(switches(0, 1)) == (5001,)


async def test_a_page_can_end_inside_a_group(store: SqliteStore, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sqlite_groups, "MAX_MEMBERS", 7)
    await store.record(switches(1, 20))
    results = []
    before = None
    while page := await store.read_log(SWITCH, limit=3, before=before):
        results += [entry.number for entry in page]
        before = page[-1].number
    assert results == list(range(20, 0, -1))


async def test_a_name_is_found_with_few_and_with_many_groups(
    store: SqliteStore, monkeypatch: pytest.MonkeyPatch
) -> None:
    for at in range(20):
        await store.record(switches(at, 3))
    results = []
    for few in (100, 1):
        monkeypatch.setattr(sqlite_groups, "MAX_SORTED_GROUPS", few)
        results.append([entry.number for entry in await store.read_log(SWITCH, key="n1.example.com/A", limit=3)])
    assert results == [[59, 56, 53]] * 2


async def test_entries_of_the_first_release_are_found_too(store: SqliteStore, tmp_path: Path) -> None:
    row = "switch", 1, "access_domain", "old/A", "{}", "old/a"
    with closing(sqlite3.connect(tmp_path / "store.sqlite")) as connection, connection:
        connection.execute("INSERT INTO entries (log, at, kind, key, body, words) VALUES (?, ?, ?, ?, ?, ?)", row)
        connection.execute("UPDATE entry_counter SET last_number = 1")
    assert await store.record(switches(2, 2)) == (2, 3)
    assert [entry.number for entry in await store.read_log(SWITCH)] == [3, 2, 1]
    assert [entry.key for entry in await store.read_log(SWITCH, contains="OLD")] == ["old/A"]
    assert len(await store.last_per_subject(SWITCH)) == 3
    await store.prune(SWITCH, 2)
    assert [entry.number for entry in await store.read_log(SWITCH)] == [3, 2]
