"""A node that copies all objects from etcd first saves the writes that etcd has lost."""

from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.replication.replicated_stores import ACCOUNT, pools, write
from tests.support.etcd_process import running_etcd
from tests.support.store_primary import join_etcd
from tests.support.waiting import wait_until
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.history import copy_of
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.unreplicated import saved_writes
from trunkline.store.contract import Edit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url


async def join(folder: Path, etcd: str, prefix: str) -> ReplicatedStore:
    return await join_etcd(folder / "store.sqlite", EtcdLog(EtcdClient([etcd]), prefix))


async def save_checkpoint(store: ReplicatedStore) -> None:
    await store.source.shared.checkpoints.save(await copy_of(store))


@pytest.mark.parametrize("has_lost_a_write", [True, False], ids=["etcd has lost a write", "the node was only away"])
async def test_a_node_saves_its_objects_only_if_etcd_has_lost_them(
    etcd: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, has_lost_a_write: bool
) -> None:
    monkeypatch.setattr("trunkline.replication.etcd.checkpoints.RETAINED_WRITES", 0)
    for name in ("ns1", "ns2"):
        (tmp_path / name).mkdir()
    old_prefix, new_prefix = f"/{uuid4()}", f"/{uuid4()}"
    node = await join(tmp_path / "ns1", etcd, old_prefix)
    await write(node, 1)
    backup = await copy_of(node)
    if has_lost_a_write:
        await write(node, 2)
    await node.close()
    restored = EtcdLog(EtcdClient([etcd]), new_prefix)
    await restored.begin_with(backup)
    await restored.close()
    other = await join(tmp_path / "ns2", etcd, new_prefix)
    await other.write([Edit("pool", "1", {"name": "1", "remark": "newer"})], **ACCOUNT)
    await write(other, 3, 4)
    if not has_lost_a_write:
        await save_checkpoint(other)
    node = await join(tmp_path / "ns1", etcd, new_prefix)
    if has_lost_a_write:
        await wait_until(lambda: node.source_lost_at)
        await save_checkpoint(other)
    await wait_until(lambda: node.local_copy.revision == 4)
    assert await pools(node) == [1, 3, 4]
    saved = "".join(path.read_text() for path in saved_writes(tmp_path / "ns1"))
    assert "pool 2" in saved if has_lost_a_write else not saved
    await node.close()
    await other.close()
