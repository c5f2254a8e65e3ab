"""A node that is many large writes behind copies a few at a time, and keeps what it has."""

from collections.abc import AsyncIterator, Iterator
from typing import Any
from uuid import uuid4

import pytest

from tests.support.etcd_process import running_etcd
from tests.support.memory_store import MemoryStore
from tests.support.store_primary import StorePrimary
from trunkline.replication import history
from trunkline.replication.etcd import log as etcd_log
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.source import Copy, digest_of
from trunkline.store.contract import Contents, Edit, StoredChange, StoredDocument, Write

pytestmark = pytest.mark.anyio

COUNT = 12
TEXT = "x" * 1000


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url


@pytest.fixture(params=["a primary", pytest.param("etcd", marks=pytest.mark.slow)])
async def source(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Any]:
    """A source with COUNT writes, and a step may have the bytes of two or three."""
    if request.param == "a primary":
        monkeypatch.setattr(history, "MAX_RESPONSE_BYTES", 5000)
        store = MemoryStore()
        for number in range(COUNT):
            edits = [Edit("pool", "a", {"n": number, "text": TEXT})]
            await store.write(edits, by="ann", why="", at=1.0)
        yield StorePrimary(store)
        return
    monkeypatch.setattr(etcd_log, "MAX_READ_BYTES", 3000)
    log = EtcdLog(EtcdClient([request.getfixturevalue("etcd")]), f"/{uuid4()}")
    for number in range(1, COUNT + 1):
        assert (await log.append(write(number), None, await log.head())).head
    yield log
    await log.close()


def write(revision: int) -> Write:
    return Write(revision, 1.0, "ann", "", (StoredChange("pool", "a", None, {"n": revision, "text": TEXT}),))


async def test_each_step_is_small_and_makes_progress(source: Any) -> None:
    after = 0
    digest = ""
    steps = 0
    while after < COUNT:
        page = await source.writes(after, digest)
        assert [write.revision for write in page.writes] == [*range(after + 1, after + 1 + len(page.writes))]
        assert 0 < len(page.writes) <= 3
        after = page.writes[-1].revision
        digest = digest_of(page.writes[-1])
        steps = steps + 1
    assert steps >= COUNT / 3


@pytest.mark.slow
async def test_checkpoint_is_copied_if_it_is_shorter_than_the_writes(
    etcd: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(etcd_log, "MAX_READ_BYTES", 3000)
    monkeypatch.setattr(etcd_log, "PART_BYTES", 5000)
    log = EtcdLog(EtcdClient([etcd]), f"/{uuid4()}")
    for number in range(1, COUNT + 1):
        assert (await log.append(write(number), None, await log.head())).head
    last = write(COUNT)
    await log.checkpoints.save(Copy(Contents(COUNT, (StoredDocument("pool", "a", {}, COUNT),)), last))
    assert (await log.writes(1, digest_of(write(1)))).forgotten
    assert (await log.writes(COUNT - 2, digest_of(write(COUNT - 2)))).writes[0] == write(COUNT - 1)
    await log.close()
