"""A store of an older format is converted when it is opened, completely or not at all."""

import asyncio
import lzma
import shutil
import sqlite3
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from tests.store import format_2, interrupted_migration
from tests.support.memory_store import MemoryStore
from trunkline.errors import EntryUnreadable, StoreUnreadable
from trunkline.replication.etcd.url import EtcdUrl, move_store
from trunkline.store import migration
from trunkline.store.contract import (
    SWITCH,
    Edit,
    IdempotencyKey,
    LogEntry,
    Store,
    StoredChange,
    StoredDocument,
    Write,
)
from trunkline.store.json_object import encode
from trunkline.store.sqlite.backup import back_up
from trunkline.store.sqlite.store import SqliteStore

FORMAT_1 = """
CREATE TABLE documents (
    kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL, revision INTEGER NOT NULL, PRIMARY KEY (kind, key)
);
CREATE TABLE writes (
    revision INTEGER PRIMARY KEY, at REAL NOT NULL, by TEXT NOT NULL, why TEXT NOT NULL
);
CREATE TABLE changes (
    revision INTEGER NOT NULL REFERENCES writes, place INTEGER NOT NULL, kind TEXT NOT NULL, key TEXT NOT NULL,
    before TEXT, after TEXT, PRIMARY KEY (revision, place)
) WITHOUT ROWID;
CREATE INDEX changes_by_key ON changes (key, kind, revision);
CREATE INDEX changes_by_kind ON changes (kind, revision);
INSERT INTO writes VALUES (1, 1.5, 'ann', 'to begin'), (2, 2.5, 'bob', '');
INSERT INTO changes VALUES (1, 0, 'pool', 'a', NULL, '{"n":1}'), (2, 0, 'pool', 'a', '{"n":1}', '{"n":2}');
INSERT INTO documents VALUES ('pool', 'a', '{"n":2}', 2);
PRAGMA application_id = 0x74726B6C;
PRAGMA user_version = 1;
"""


@pytest.fixture
def first(tmp_path: Path) -> Path:
    """A store of format 1 with two writes."""
    path = tmp_path / "store.sqlite"
    with closing(sqlite3.connect(path)) as connection:
        connection.executescript(FORMAT_1)
    return path


@pytest.fixture
def second(tmp_path: Path) -> Path:
    """A store of format 2, as a release has written it."""
    path = tmp_path / "store.sqlite"
    path.write_bytes(lzma.decompress(format_2.FILE.read_bytes()))
    return path


def sql(path: Path, statement: str, *values: object) -> list[Any]:
    with closing(sqlite3.connect(path)) as connection, connection:
        return connection.execute(statement, values).fetchall()


def schema(path: Path) -> list[Any]:
    """The columns of all tables and indexes."""
    columns = """SELECT object.name, info.* FROM sqlite_master AS object, pragma_{}_info(object.name) AS info
    WHERE object.name != 'sqlite_sequence' ORDER BY 1, 2"""
    return [sql(path, columns.format("table")), sql(path, columns.format("index"))]


def dump(path: Path) -> dict[str, Any]:
    """The format and all rows."""
    tables = sql(path, "SELECT name FROM sqlite_master WHERE type = 'table'")
    rows = {name: sql(path, f"SELECT * FROM {name}") for (name,) in tables}
    return {"format": sql(path, "PRAGMA user_version"), **rows}


def convert(path: Path) -> None:
    asyncio.run(SqliteStore.open(path).close())


def copies(path: Path) -> list[str]:
    return sorted(copy.name for copy in path.parent.glob("*.format-*"))


async def everything(store: Store) -> list[Any]:
    """All that can be read from a store, with texts instead of objects. Closes the store."""

    def text(body: Any) -> str | None:
        return None if body is None else encode(body)

    results: list[Any] = [await store.written_with(IdempotencyKey.of("key", b""))]
    for revision in range(await store.revision() + 1):
        documents = (await store.read_at(revision)).documents
        results += [(document.key, document.revision, text(document.body)) for document in documents]
    for write in await store.history():
        results += [(write.revision, write.why, text(change.before), text(change.after)) for change in write.changes]
    for log in format_2.LOGS:
        results += [await store.read_log(log, limit=10_000), await store.read_log(log, contains="N7.")]
        results.append(await store.last_per_subject(log))
    await store.close()
    return results


@cache
def expected() -> list[Any]:
    store = MemoryStore()
    asyncio.run(format_2.fill(store, IdempotencyKey))
    return asyncio.run(everything(store))


def test_a_store_of_format_1_keeps_its_contents(first: Path) -> None:
    async def use(store: Store) -> None:
        write = Write(1, 1.5, "ann", "to begin", (StoredChange("pool", "a", None, {"n": 1}),))
        assert (await store.read()).documents == (StoredDocument("pool", "a", {"n": 2}, 2),)
        assert (await store.read_at(1)).documents == (StoredDocument("pool", "a", {"n": 1}, 1),)
        assert await store.history(by="ann", until=2) == (write,)
        await store.record([LogEntry("alert", 1.0, "pool", "a", {})])
        assert len(await store.read_log("alert")) == 1
        assert await store.write([Edit("pool", "a", None)], by="ann", why="", at=3.0) == 3
        await store.close()

    asyncio.run(use(SqliteStore.open(first)))


def test_a_store_of_format_2_keeps_its_contents(second: Path) -> None:
    assert asyncio.run(everything(SqliteStore.open(second))) == expected()


def test_a_converted_store_continues_as_a_new_one_does(second: Path) -> None:
    async def continued(store: Store) -> list[Any]:
        await store.write([Edit("zone", "z", format_2.zone(20))], by="ann", why="later", at=99.0)
        await store.record(format_2.switches(8))  # shares its contents with a converted group
        await store.prune(SWITCH, 5)
        return await everything(store)

    simple = MemoryStore()
    asyncio.run(format_2.fill(simple, IdempotencyKey))
    assert asyncio.run(continued(SqliteStore.open(second))) == asyncio.run(continued(simple))
    assert sql(second, "SELECT count(*) FROM group_contents WHERE log = 'switch'") == [(4,)]


@pytest.mark.parametrize(
    "misplaced",
    [
        "documents WHERE instr(body, char(10))",
        "changes WHERE instr(after, char(10))",
        "changes WHERE instr(before, 'tsig')",
        "entries WHERE number < 0",
        "entries WHERE log = 'switch group'",
    ],
)
def test_nothing_stays_in_a_place_for_other_things(second: Path, misplaced: str) -> None:
    sql(
        second, "UPDATE changes SET after = after || char(10) WHERE revision = 1 AND key = 'z'"
    )  # as by release b4b0bc73
    assert sql(second, f"SELECT 1 FROM {misplaced}")
    convert(second)
    assert not sql(second, f"SELECT 1 FROM {misplaced}")


@pytest.mark.parametrize(("fixture", "number"), [("first", 1), ("second", 2)])
def test_the_tables_are_those_of_a_new_store_and_a_copy_has_the_old_ones(
    fixture: str, number: int, request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    path = request.getfixturevalue(fixture)
    before = dump(path)
    convert(path)
    convert(tmp_path / "new")
    assert schema(path) == schema(tmp_path / "new")
    copy = tmp_path / f"store.sqlite.format-{number}"
    assert (copies(path), dump(copy), copy.stat().st_mode & 0o777) == ([copy.name], before, 0o600)


def test_a_backup_keeps_the_old_format_until_it_is_restored(second: Path, tmp_path: Path) -> None:
    before = dump(second)
    back_up(second, tmp_path / "backup")
    assert dump(second) == dump(tmp_path / "backup") == before
    assert asyncio.run(everything(SqliteStore.open(tmp_path / "backup"))) == expected()


def test_a_store_that_is_only_read_keeps_its_format(second: Path) -> None:
    before = dump(second)
    assert asyncio.run(everything(SqliteStore.open(second, read_only=True))) == expected()
    assert (dump(second), copies(second)) == (before, [])


def test_a_dry_run_of_move_store_keeps_the_format(second: Path, etcd: str) -> None:
    before = dump(second)
    copy = move_store(second, EtcdUrl.parse(f"{etcd.replace('http', 'etcd')}/dry-run"), dry_run=True)
    assert [document.key for document in copy.contents.documents] == ["p", "z"]
    assert (dump(second), copies(second)) == (before, [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fixture", "fault"), [("first", "kill"), ("second", "kill"), ("second", "file size"), ("second", "full")]
)
def test_an_interrupted_conversion_is_complete_or_has_changed_nothing(
    fixture: str, fault: str, request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    path = request.getfixturevalue(fixture)
    before = dump(path)
    subprocess.run([sys.executable, interrupted_migration.__file__, path, fault], check=True)
    convert(path)
    after = dump(path)
    attempts = list(tmp_path.glob("attempt-*/store.sqlite"))
    states = [dump(attempt) for attempt in attempts]
    assert states.count(before) >= (20 if fault == "kill" else 4)
    assert states.count(before) + states.count(after) == len(states)
    for attempt, state in zip(attempts, states, strict=True):
        if state == before and fault != "kill":
            assert not copies(attempt)
            assert "from format 2 to 3, and is unchanged: " in attempt.with_name("error").read_text()
        convert(attempt)
        (copy,) = copies(attempt)
        assert dump(attempt) == after
        assert dump(attempt.with_name(copy)) == before
        shutil.rmtree(attempt.parent)


def test_without_enough_free_space_nothing_is_written(second: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(migration, "FREE_SPACE_FACTOR", 10**12)
    before = dump(second)
    with pytest.raises(StoreUnreadable, match=r"is unchanged: converting .* needs [\d,]+ MB of free space.*make room"):
        SqliteStore.open(second)
    assert (dump(second), copies(second)) == (before, [])


def test_a_damaged_file_is_not_converted(second: Path) -> None:
    content = bytearray(second.read_bytes())
    content[8192:12288] = b"\xff" * 4096
    second.write_bytes(content)
    with pytest.raises(StoreUnreadable, match="damaged"):
        SqliteStore.open(second)
    assert (second.read_bytes(), copies(second)) == (content, [])


@pytest.mark.parametrize(
    ("damage", "read"),
    [
        ("UPDATE changes SET before = substr(before, 1, 25) WHERE instr(before, 'tsig')", SqliteStore.history),
        ("DELETE FROM entries WHERE number < 0", lambda store: store.read_log(SWITCH)),
    ],
    ids=["difference", "log"],
)
def test_a_damaged_row_fails_only_its_readers(second: Path, damage: str, read: Callable[[SqliteStore], Any]) -> None:
    async def use(store: SqliteStore) -> None:
        with pytest.raises(EntryUnreadable, match="restore the store from a backup"):
            await read(store)
        assert len((await store.read()).documents) == 2
        await store.limit_logs(0)
        await store.close()

    sql(second, damage)
    asyncio.run(use(SqliteStore.open(second)))


@pytest.mark.parametrize("version", [0, 4])
def test_an_unknown_format_is_refused(first: Path, version: int) -> None:
    sql(first, f"PRAGMA user_version = {version}")
    with pytest.raises(StoreUnreadable, match=f"tables of version {version}, but this trunkline supports version 3"):
        SqliteStore.open(first)
