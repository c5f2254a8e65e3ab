"""Writes at two nodes at the same time: they conflict only if they change the same, or are invalid together."""

import asyncio
import itertools
from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from tests.replication.two_writers import UNUSED, Change, Writers, over_etcd, with_primary
from tests.support import given
from tests.support.changes import apply, delete, put, rename, request, rollback, undo
from tests.support.etcd_process import running_etcd
from tests.support.in_process_node import two_names
from tests.support.store_primary import join_etcd
from trunkline.control.operations import apply as simple_changes
from trunkline.control.operations.bulk import edit_access_domains
from trunkline.control.writes import submit
from trunkline.control.writes.new_problems import check_again
from trunkline.documents.document import Document
from trunkline.documents.editing.bulk_edit import BulkEdit
from trunkline.errors import Conflict, DocumentError, StillReferenced, StoreUnreadable
from trunkline.node.node import Node
from trunkline.replication import history
from trunkline.replication.etcd import offers as etcd_offers
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.store.contract import IdempotencyKey

pytestmark = pytest.mark.anyio

ACCOUNT: dict[str, Any] = {"by": given.ANN, "why": "a test"}


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url


@pytest.fixture(params=["a replica", pytest.param("over etcd", marks=pytest.mark.slow)])
async def writers(request: pytest.FixtureRequest, tmp_path: Path) -> AsyncIterator[Writers]:
    is_replica = request.param == "a replica"
    async with with_primary(tmp_path) if is_replica else over_etcd(tmp_path, request.getfixturevalue("etcd")) as found:
        yield found


@pytest.fixture
async def equal_writers(tmp_path: Path, etcd: str) -> AsyncIterator[Writers]:
    async with over_etcd(tmp_path, etcd) as writers:
        yield writers


def puts(document: Document, **options: Any) -> Change:
    return lambda node: put(node, document, **ACCOUNT, **options)


def deletes(document: Document, **options: Any) -> Change:
    return lambda node: delete(node, document.kind, document.key, **ACCOUNT, **options)


def applies(*documents: Document, **options: Any) -> Change:
    return lambda node: apply(node, documents, **ACCOUNT, **options)


def domain(name: str, pool: str) -> Document:
    return given.domain(name, [pool], policy="sequence")


SPARE = given.address("spare", "192.0.2.9")
OTHER = given.address("other", "192.0.2.7")
ONE = domain("one.example.com", "Right")
TWO = domain("two.example.com", "Left")
TAKES_NAME = given.zone("example.com", given.records("new", "CNAME", "www.example.net."))
ZONE = given.zone("example.com")
TEXT = given.records("@", "TXT", '"a"')

ACCEPTED: dict[str, tuple[Change, Change]] = {
    "other names": (puts(OTHER), puts(SPARE)),
    "the same name": (puts(given.address("spare", "192.0.2.7")), puts(SPARE)),
    "a deletion": (puts(OTHER), deletes(ONE)),
    "two deletions": (deletes(TWO), deletes(ONE)),
    "a deletion and a use of others": (deletes(UNUSED), puts(domain("new.example.com", "Left"))),
    "a file": (puts(OTHER), applies(SPARE, TWO)),
    "a file of everything": (puts(OTHER), applies(SPARE, ZONE, prune=True)),
    "another zone": (puts(given.zone("example.org")), puts(given.zone("example.net"))),
    "the same zone": (puts(given.zone("example.com", TEXT)), puts(ZONE)),
    "another name for a pool": (puts(OTHER), partial(rename, key=("pool", "Left"), new="Mobile", by=given.ANN)),
    "a request that can be repeated": (puts(OTHER), puts(SPARE, idempotency_key=IdempotencyKey.of("a", b""))),
    "the revision of the document": (puts(OTHER), puts(given.address("left", "192.0.2.3"), expected=1)),
    "a new document": (puts(OTHER), puts(SPARE, expected=0)),
}
"""What is written first, and what is accepted nevertheless."""

REFUSED: dict[str, tuple[Change, Change, type[Exception], str]] = {
    "use of a pool that is deleted": (
        deletes(UNUSED),
        puts(domain("new.example.com", "Unused")),
        DocumentError,
        "no pool Unused",
    ),
    "deletion of a pool that is used": (
        puts(domain("new.example.com", "Unused")),
        deletes(UNUSED),
        StillReferenced,
        "new.example.com",
    ),
    "a name that is an alias": (puts(TAKES_NAME), puts(domain("new.example.com", "Left")), DocumentError, "CNAME"),
    "an alias for a name that is used": (
        puts(domain("new.example.com", "Left")),
        puts(TAKES_NAME),
        DocumentError,
        "CNAME",
    ),
    "the revision of the store": (puts(OTHER), applies(SPARE, expected=1), Conflict, "at revision 2, not 1"),
    "the revision of a document": (
        puts(given.address("left", "192.0.2.3")),
        puts(given.address("left", "192.0.2.4"), expected=1),
        Conflict,
        "left is at revision 2, not 1",
    ),
    "a name that is taken": (
        puts(SPARE),
        puts(OTHER.model_copy(update={"name": "spare"}), expected=0),
        Conflict,
        "exists",
    ),
}
"""What is written first, and what is refused then."""


@pytest.mark.slow_cases
@pytest.mark.parametrize(("first", "second"), ACCEPTED.values(), ids=ACCEPTED)
async def test_write_is_accepted_though_another_node_was_faster(
    writers: Writers, first: Change, second: Change
) -> None:
    writers.first.append(first)
    await second(writers.far)
    assert not writers.first
    assert writers.far.stored.revision == 3
    await writers.agree()


async def test_write_is_checked_once_if_no_other_node_has_written(
    writers: Writers, monkeypatch: pytest.MonkeyPatch
) -> None:
    checks = list[object]()

    async def check(*asked: Any) -> int:
        checks.append(asked)
        return await check_again(*asked)

    for module in (submit, history):
        monkeypatch.setattr(module, "check_again", check)
    await put(writers.far, SPARE, **ACCOUNT)
    assert not checks
    writers.first.append(puts(OTHER))
    await put(writers.far, ZONE, **ACCOUNT)
    assert checks


@pytest.mark.slow_cases
@pytest.mark.parametrize(("first", "second", "error", "why"), REFUSED.values(), ids=REFUSED)
async def test_of_two_writes_that_do_not_fit_together_only_the_first_is_accepted(
    writers: Writers, first: Change, second: Change, error: type[Exception], why: str
) -> None:
    writers.first.append(first)
    with pytest.raises(error, match=why):
        await second(writers.far)
    assert not writers.first
    assert writers.near.stored.revision == 2
    await writers.agree()


async def test_undo_keeps_a_field_that_another_node_changes_meanwhile(writers: Writers) -> None:
    await put(writers.near, SPARE, **ACCOUNT)
    disabled = await put(writers.near, given.address("spare", "192.0.2.9", enabled=False), **ACCOUNT)
    await writers.agree()
    writers.first.append(puts(given.address("spare", "192.0.2.8", enabled=False)))
    await undo(writers.far, disabled.revision, **ACCOUNT)
    await writers.agree()
    assert writers.near.stored.addresses["spare"] == given.address("spare", "192.0.2.8")


async def test_rollback_keeps_what_another_node_writes_meanwhile(writers: Writers) -> None:
    await put(writers.near, SPARE, **ACCOUNT)
    await writers.agree()
    writers.first.append(puts(OTHER))
    await rollback(writers.far, 1, **ACCOUNT)
    await writers.agree()
    assert {"left", "right", "other"} == writers.near.stored.addresses.keys()


@pytest.mark.parametrize(
    "change",
    [lambda node: rollback(node, 1, **ACCOUNT), applies(*two_names(), UNUSED, prune=True)],
    ids=["a rollback", "a file of everything"],
)
async def test_change_of_all_documents_includes_earlier_writes_that_have_not_arrived_yet(
    writers: Writers, change: Change, monkeypatch: pytest.MonkeyPatch
) -> None:
    await put(writers.near, SPARE, **ACCOUNT)
    await writers.agree()
    store: Any = writers.far.store
    arriving = store.local_copy._copying
    catch_up = store.catch_up

    async def arrive(_: Node | None = None) -> None:
        if arriving.locked():
            arriving.release()

    async def catch_up_then() -> int:
        await arrive()
        return int(await catch_up())

    monkeypatch.setattr(store, "catch_up", catch_up_then)
    await arriving.acquire()
    writers.first.append(arrive)
    await put(writers.near, OTHER, **ACCOUNT)
    await change(writers.far)
    await writers.agree()
    assert {"left", "right"} == writers.near.stored.addresses.keys()


@pytest.mark.slow
async def test_write_ends_though_others_write_during_each_check(
    equal_writers: Writers, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A file with thousands of documents takes longer to check than a script needs for its next write."""
    writers = equal_writers
    numbers = itertools.cycle(range(1, 255))

    async def check(node: Node, *asked: Any) -> int:
        revision = await check_again(node, *asked)
        if node is writers.far:
            await put(writers.near, given.address("other", f"192.0.2.{next(numbers)}"), **ACCOUNT)
            await node.answers.revisions.wait_for(writers.near.stored.revision, published=False)
        return revision

    monkeypatch.setattr(submit, "check_again", check)
    writers.first.append(puts(OTHER))
    async with asyncio.timeout(60):
        await put(writers.far, SPARE, **ACCOUNT)
    await writers.agree()


@pytest.mark.slow
async def test_large_offer_leaves_nothing_in_etcd(equal_writers: Writers, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(etcd_offers, "MAX_OFFER_BYTES", 10)
    equal_writers.first.append(puts(OTHER))
    await put(equal_writers.far, SPARE, **ACCOUNT)
    log: Any = equal_writers.far.store
    log = log.source.shared
    assert not (await log._etcd.read(log._values.range("parts/", "parts0")))[0][0]


@pytest.mark.slow
async def test_write_of_a_node_that_is_always_slower_is_made_by_the_faster_one(equal_writers: Writers) -> None:
    """Before each attempt of `far`, `near` writes something else."""
    writers = equal_writers
    numbers = iter(range(1, 200))
    begun = writers.near.stored.revision

    async def write_again(_: Node) -> None:
        writers.first.append(write_again)
        await put(writers.near, given.address("other", f"192.0.2.{next(numbers)}"), **ACCOUNT)

    writers.first.append(write_again)
    async with asyncio.timeout(60):
        await put(writers.far, SPARE, **ACCOUNT)
    writers.first.clear()
    assert writers.far.stored.addresses["spare"] == SPARE
    history = await writers.near.store.history(kind="address", key="spare")
    assert [(write.by, write.why) for write in history] == [("ann", "a test")]
    assert writers.near.stored.revision - begun < 10
    await writers.agree()


@pytest.mark.slow
async def test_closed_store_has_no_offers_any_more(tmp_path: Path, etcd: str) -> None:
    """So that the node goes on with the next store that it opens."""
    store = await join_etcd(tmp_path / "a", EtcdLog(EtcdClient([etcd]), "/closed"))
    waiting = asyncio.create_task(store.source.next_offer())
    await store.close()
    with pytest.raises(StoreUnreadable):
        await waiting


async def test_bulk_edit_that_seems_to_change_nothing_is_made_after_a_newer_write(writers):
    disable = edit_access_domains([ONE.key], BulkEdit(keys=None, enabled=False))
    enable = edit_access_domains([ONE.key], BulkEdit(keys=None, enabled=True))
    loop = asyncio.get_running_loop()
    earlier_changes = [disable]

    def derive_while_the_other_node_disables(present):
        if earlier_changes:
            asyncio.run_coroutine_threadsafe(request(writers.near, earlier_changes.pop()), loop).result()
        return enable.derive(present)

    change = replace(enable, derive=derive_while_the_other_node_disables)
    await request(writers.far, change, idempotency_key=IdempotencyKey.of("a", b""))
    await writers.agree()
    assert writers.near.stored.access_domains[ONE.key].enabled


async def test_bulk_edit_includes_an_access_domain_that_only_seems_to_need_no_change(writers: Writers) -> None:
    keys = [ONE.key, "two.example.com/A"]
    await request(writers.near, edit_access_domains([ONE.key], BulkEdit(keys=None, ttl=30)))
    await writers.agree()
    writers.first = [partial(request, change=edit_access_domains([ONE.key], BulkEdit(keys=None, ttl=90)))]
    await request(writers.far, edit_access_domains(keys, BulkEdit(keys=None, ttl=30)))
    await writers.agree()
    assert [writers.near.stored.access_domains[key].ttl for key in keys] == [30, 30]


@pytest.mark.parametrize("changed", [(), (SPARE,)], ids=["nothing", "one address"])
async def test_a_large_file_replaces_a_newer_write_of_an_object_that_seems_unchanged(
    writers: Writers, changed: tuple[Document, ...]
) -> None:
    many = [given.address(f"a{number}", f"198.51.100.{number}") for number in range(100)]
    await applies(*many)(writers.near)
    await writers.agree()
    change = simple_changes.apply([*many, *changed])
    loop = asyncio.get_running_loop()
    earlier_changes = [puts(given.address("a7", "192.0.2.77"))]

    def derive_while_the_other_node_writes(present):
        if earlier_changes:
            asyncio.run_coroutine_threadsafe(earlier_changes.pop()(writers.near), loop).result()
        return change.derive(present)

    overtaken = replace(change, derive=derive_while_the_other_node_writes)
    await request(writers.far, overtaken, idempotency_key=IdempotencyKey.of("a", b""))
    await writers.agree()
    assert all(writers.near.stored.addresses[address.name] == address for address in (*many, *changed))


async def test_the_store_gets_only_the_changed_objects_of_a_large_file(writers: Writers) -> None:
    many = [given.address(f"a{number}", f"198.51.100.{number}") for number in range(100)]
    await applies(*many)(writers.near)
    await writers.agree()
    documents = writers.far.storage.documents
    with patch.object(documents, "write", wraps=documents.write) as write:
        await applies(*many, SPARE)(writers.far)
    await writers.agree()
    assert [edit.key for edit in write.call_args_list[0].args[0]] == [SPARE.key]
    assert writers.near.stored.addresses[SPARE.key] == SPARE
