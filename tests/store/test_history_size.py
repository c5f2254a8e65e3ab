"""The history takes little space, and the cost of a change does not depend on its age."""

import math
import sqlite3
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import pytest

from trunkline.errors import EntryUnreadable
from trunkline.store import text_diff
from trunkline.store.contract import Edit
from trunkline.store.sqlite.backup import back_up
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


def zone(records: int, version: int) -> dict[str, Any]:
    """Its first and its last record depend on the version, as a serial and a host do in a transfer."""
    hosts = [{"data": ["192.0.2.1"], "name": f"host{number}", "type": "A"} for number in range(records)]
    hosts[0]["ttl"] = hosts[-1]["ttl"] = version
    return {"name": "z", "records": hosts}


async def store_with_versions(path: Path, records: int, versions: range, kind: str = "zone") -> SqliteStore:
    store = SqliteStore.open(path)
    for version in versions:
        await store.write([Edit(kind, "z", zone(records, version))], by="ann", why="", at=1.0)
    return store


@pytest.mark.slow_cases
@pytest.mark.parametrize(("kind", "records"), [("zone", 10), ("pool", 100), ("zone", 1000)])
async def test_a_small_change_takes_little_space_and_can_be_read(tmp_path: Path, kind: str, records: int) -> None:
    path = tmp_path / "store"
    await (await store_with_versions(path, records, range(1, 2), kind)).close()
    size = path.stat().st_size
    store = await store_with_versions(path, records, range(2, 112), kind)
    for revision in (2, 101, 102, 103, 111):
        ((change,),) = [write.changes for write in await store.history(limit=1, before=revision + 1)]
        assert (change.before, change.after) == (zone(records, revision - 1), zone(records, revision))
        assert (await store.read_at(revision)).documents[0].body == change.after
    await store.close()
    assert path.stat().st_size - size < 110 * 1000


@pytest.mark.parametrize("large_length", [300, 200_000], ids=["large", "short"])
async def test_an_old_change_needs_few_diffs_after_restarts_and_in_a_copy(tmp_path: Path, large_length: int) -> None:
    with (
        patch("trunkline.store.text_parts.LARGE_TEXT_LENGTH", large_length),
        patch("trunkline.store.text_parts.PART_LENGTH", 100),
        patch("trunkline.store.sqlite.diffs.MIN_RUN", 5),
    ):
        for first in range(1, 40, 3):
            await (await store_with_versions(tmp_path / "store", 20, range(first, first + 3))).close()
        store = SqliteStore.open(tmp_path / "store")
        newest, *older = await store.history()
        copy = SqliteStore.open(tmp_path / "copy")
        await copy.replace(await store.read(), newest)
        await copy.prepend_history(older)
        for reader in (store, copy):
            with patch("trunkline.store.sqlite.diffs.decode_diff", wraps=text_diff.decode_diff) as decode_diff:
                (write,) = await reader.history(limit=1, before=3)
            assert 0 < decode_diff.call_count <= 6
            assert write.changes[0].before == zone(20, 1)
            assert [write.changes[0].after for write in await reader.history()] == [
                zone(20, version) for version in range(39, 0, -1)
            ]
            await reader.close()


async def test_a_damaged_whole_text_is_named(tmp_path: Path) -> None:
    await (await store_with_versions(tmp_path / "store", 20, range(3))).close()
    with closing(sqlite3.connect(tmp_path / "store")) as connection, connection:
        connection.execute("UPDATE changes SET after = x'00' WHERE revision = 2")
    store = SqliteStore.open(tmp_path / "store")
    with pytest.raises(EntryUnreadable, match=r"a change of zone z .* cannot be read.*backup"):
        await store.history()
    await store.close()


@pytest.mark.parametrize(
    ("remaining", "free", "shrinks"), [(0, 10**9, True), (4_000_000, 10**9, False), (4_000_000, 10**7, True)]
)
async def test_a_backup_and_a_mostly_unused_file_lose_their_free_pages(
    tmp_path: Path, remaining: int, free: int, shrinks: bool
) -> None:
    path = tmp_path / "store"
    store = SqliteStore.open(path)
    edits = [Edit("pool", str(number), {"remark": "x" * 100_000}) for number in range(10)]
    await store.write(edits, by="ann", why="", at=1.0)
    await store.write([Edit(edit.kind, edit.key, None) for edit in edits], by="ann", why="", at=1.0)
    await store.write([Edit("pool", "last", {})], by="ann", why="x" * remaining, at=2.0)
    with patch("shutil.disk_usage", lambda path: SimpleNamespace(free=free)):
        await store.prune_history(math.inf)
    back_up(path, tmp_path / "backup")
    assert (path.stat().st_size < remaining + 500_000) == shrinks
    assert (tmp_path / "backup").stat().st_size < remaining + 500_000
    assert await store.write([Edit("pool", "next", {})], by="ann", why="", at=3.0) == 4
    await store.close()
