"""A replica asks again and again whether the primary has its last write."""

import pytest

from trunkline.errors import Conflict
from trunkline.replication.history import is_known
from trunkline.replication.source import digest_of
from trunkline.store.contract import Edit
from trunkline.store.sqlite.store import SqliteStore


@pytest.mark.anyio
async def test_a_remembered_digest_confirms_no_other_write(tmp_path):
    store = SqliteStore.open(tmp_path / "store.db")
    for names in ("ab", "cd"):
        await store.write([Edit("place", name, {"name": name}) for name in names], by="admin", why="", at=1)
    second, first = map(digest_of, await store.history())
    for _ in range(2):
        assert await is_known(store, 1, first)
        for revision, digest in ((1, second), (2, first)):
            with pytest.raises(Conflict):
                await is_known(store, revision, digest)
    await store.close()
