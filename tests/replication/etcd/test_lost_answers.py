"""etcd answers a transaction late or never: what it made is neither made again nor taken for that of another node."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support import given
from tests.support.etcd_process import running_etcd
from tests.support.slow_connection import SlowConnection
from tests.support.store_primary import join_etcd
from trunkline.errors import Unreachable
from trunkline.replication.etcd import client as etcd_client
from trunkline.replication.etcd import log as etcd_log
from trunkline.replication.etcd import values as etcd_values
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog, Head
from trunkline.replication.history import copy_of
from trunkline.replication.source import Copy
from trunkline.store.contract import Contents, IdempotencyKey, StoredChange, StoredDocument, Write
from trunkline.store.document_codec import edit_of

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

CHANGES = "request_put"


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url


@pytest.fixture
async def silent(etcd: str) -> AsyncIterator[SlowConnection]:
    """The way to a member that makes transactions, but whose answers to them do not arrive."""
    async with SlowConnection(etcd).running() as member:
        member.hold_answers(CHANGES)
        yield member


class GivingUp(EtcdClient):
    """A client whose time for a transaction ends just when the answer is held. With a short timeout instead, other
    requests would fail too on a busy machine."""

    def __init__(self, member: SlowConnection) -> None:
        super().__init__([member.url])
        self._member = member

    async def transact(self, transaction: etcd_log.Transaction):
        self._member.is_holding.clear()
        sending = asyncio.create_task(super().transact(transaction))
        holding = asyncio.create_task(self._member.is_holding.wait())
        _, pending = await asyncio.wait({sending, holding}, return_when=asyncio.FIRST_COMPLETED)
        for task in pending:
            task.cancel()
        if sending in pending:
            raise Unreachable("etcd does not answer: no member answers")
        return sending.result()


@pytest.fixture(params=["the request is sent again", "it is only read back"])
async def log(
    request: pytest.FixtureRequest, etcd: str, silent: SlowConnection, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[EtcdLog]:
    """Of that member first."""
    monkeypatch.setattr(etcd_values, "READ_BACK_TIMEOUT", 60.0)
    monkeypatch.setattr(etcd_client, "TIMEOUT", 60.0)
    if request.param == "the request is sent again":
        monkeypatch.setattr(etcd_client, "NEXT_MEMBER_AFTER", 0.05)
        log = EtcdLog(EtcdClient([silent.url, etcd]), f"/{uuid4()}")
    else:
        log = EtcdLog(GivingUp(silent), f"/{uuid4()}")
    yield log
    await log.close()


def write(revision: int, value: int) -> Write:
    return Write(revision, 1.0, "ann", "", (StoredChange("pool", "a", None, {"n": value}),))


def copy(revision: int) -> Copy:
    return Copy(Contents(revision, (StoredDocument("pool", "a", {"n": 1}, revision),)), write(revision, 1))


async def append(log: EtcdLog) -> None:
    """A write, and one that another node made first."""
    revision = (await log.append(write(1, 1), None, await log.head())).head
    assert revision == await log.head()
    assert revision.revision == 1
    late = await log.append(write(1, 2), None, Head(0, ""))
    assert late.head is None


async def append_without_changes(log: EtcdLog) -> None:
    token = IdempotencyKey.of("a", b"")
    revision = (await log.append(write(1, 1), None, await log.head())).head
    assert revision
    assert (await log.append(Write(1, 1.0, "ann", "", ()), token, revision)).head == await log.head()
    assert await log.use_of(token)


async def move_store(log: EtcdLog) -> None:
    await log.begin_with(copy(7))
    assert await log.copy() == copy(7)


async def save_checkpoint(log: EtcdLog) -> None:
    for revision in (7, 8):
        await log.checkpoints.save(copy(revision))
        assert await log.copy() == copy(revision)


@pytest.mark.parametrize("work", [append, append_without_changes, move_store, save_checkpoint])
async def test_transaction_counts_as_made_though_its_answer_is_lost(
    log: EtcdLog, work: Callable[[EtcdLog], Awaitable[None]]
) -> None:
    await work(log)


async def test_node_starts_from_a_checkpoint_whose_answer_was_late(log: EtcdLog, etcd: str, tmp_path: Path) -> None:
    shared = EtcdLog(EtcdClient([etcd]), log._values.key("")[:-1])
    store = await join_etcd(tmp_path / "a", shared)
    await store.write([edit_of(given.pool("a", []))], by="ann", why="", at=1.0)
    await log.checkpoints.save(await copy_of(store))
    joined = await join_etcd(tmp_path / "b", EtcdLog(EtcdClient([etcd]), log._values.key("")[:-1]))
    assert await joined.read() == await store.read()
    await joined.close()
    await store.close()


async def test_refused_write_is_not_made_later_by_a_member_that_hung(
    etcd: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    client = EtcdClient([etcd])
    log = EtcdLog(client, f"/{uuid4()}")
    transact = client.transact
    waiting: list[etcd_log.Transaction] = []
    first = (await log.append(write(1, 1), None, await log.head())).head
    assert first

    async def hang(transaction: etcd_log.Transaction) -> None:
        monkeypatch.setattr(client, "transact", transact)
        waiting.append(transaction)
        raise Unreachable("etcd does not answer")

    monkeypatch.setattr(client, "transact", hang)
    with pytest.raises(Unreachable):
        await log.append(write(2, 2), None, first)
    assert not (await transact(*waiting)).committed_at
    assert (await log.head()).revision == 1
    await log.close()


async def test_write_that_etcd_has_no_room_for_is_refused(etcd: str, monkeypatch: pytest.MonkeyPatch) -> None:
    client = EtcdClient([etcd])
    log = EtcdLog(client, f"/{uuid4()}")

    async def refuse(_: etcd_log.Transaction) -> None:
        raise Unreachable("etcd refuses this: database space exceeded")

    monkeypatch.setattr(client, "transact", refuse)
    with pytest.raises(Unreachable, match="space exceeded"):
        await log.append(write(1, 1), None, await log.head())
    await log.close()


async def test_write_that_another_node_has_made_is_found_while_etcd_has_no_room(
    etcd: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise it would be attempted for ever."""
    client = EtcdClient([etcd])
    token = IdempotencyKey.of("a", b"")
    log = EtcdLog(client, f"/{uuid4()}")
    first = (await log.append(write(1, 1), token, await log.head())).head
    assert first

    async def refuse(_: etcd_log.Transaction) -> None:
        raise Unreachable("etcd refuses this: database space exceeded")

    monkeypatch.setattr(client, "transact", refuse)
    again = await log.append(Write(1, 1.0, "ann", "", ()), token, first)
    assert again.use
    assert again.use.revision == 1
    await log.close()
