"""The contract of all stores (trunkline.store.contract)."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest

from trunkline.errors import Conflict, StoreUnreadable
from trunkline.store.contract import Edit, Store, StoredChange, StoredDocument

pytestmark = pytest.mark.anyio

ACCOUNT: dict[str, Any] = {"by": "ann", "why": "a test", "at": 1.5}


def put(key: str, body: dict[str, Any] | None, expected: int | None = None) -> Edit:
    return Edit("pool", key, body, expected)


async def take(count: int, watch: AsyncIterator[Any]) -> list[Any]:
    async with asyncio.timeout(60):
        return [await anext(watch) for _ in range(count)]


async def test_an_empty_store_is_at_revision_zero(store: Store) -> None:
    contents = await store.read()
    assert (contents.revision, contents.documents) == (0, ())
    assert await store.revision() == 0
    assert await store.history() == ()


async def test_a_document_has_the_revision_of_its_last_change(store: Store) -> None:
    await store.write([put("b", {"n": 1}), put("a", {"n": [1, 2.5, None, "移动"]})], **ACCOUNT)
    assert await store.write([put("b", {"n": 2})], **ACCOUNT) == 2
    contents = await store.read()
    assert contents.revision == 2
    assert contents.documents == (
        StoredDocument("pool", "a", {"n": [1, 2.5, None, "移动"]}, 1),
        StoredDocument("pool", "b", {"n": 2}, 2),
    )


async def test_documents_can_be_read_by_kind(store: Store) -> None:
    await store.write([put("a", {}), Edit("token", "t", {}), Edit("zone", "z", {})], **ACCOUNT)
    contents = await store.read("token", "pool")
    assert [(document.kind, document.key) for document in contents.documents] == [("pool", "a"), ("token", "t")]
    assert contents.revision == 1
    assert (await store.read("line")).documents == ()


async def test_a_deleted_document_stays_in_the_history(store: Store) -> None:
    await store.write([put("a", {"n": 1})], **ACCOUNT)
    await store.write([put("a", None)], by="bob", why="done", at=2.0)
    assert (await store.read()).documents == ()
    (last, _) = await store.history()
    assert (last.by, last.why, last.at) == ("bob", "done", 2.0)
    assert last.changes == (StoredChange("pool", "a", {"n": 1}, None),)


async def test_the_revision_is_that_of_the_last_write(store: Store) -> None:
    for number in (1, 2):
        await store.write([put("a", {"n": number})], **ACCOUNT)
        assert await store.revision() == (await store.read()).revision == number


@pytest.mark.parametrize(
    "edits", [[], [put("a", {"y": 2, "x": 1})], [put("none", None)]], ids=["none", "the same", "deletes nothing"]
)
async def test_edits_without_an_effect_make_no_revision(store: Store, edits: list[Edit]) -> None:
    await store.write([put("a", {"x": 1, "y": 2})], **ACCOUNT)
    assert await store.write(edits, **ACCOUNT) == 1
    assert len(await store.history()) == 1


async def test_edits_without_an_effect_are_left_out_of_a_write(store: Store) -> None:
    await store.write([put("a", {}), put("b", {})], **ACCOUNT)
    await store.write([put("a", {}), put("b", {"n": 1})], **ACCOUNT)
    (last, _) = await store.history()
    assert last.changes == (StoredChange("pool", "b", {}, {"n": 1}),)
    assert [document.revision for document in (await store.read()).documents] == [1, 2]


async def test_changing_a_returned_body_does_not_change_the_store(store: Store) -> None:
    body = {"n": [1]}
    await store.write([put("a", body)], **ACCOUNT)
    body["n"].append(2)
    (await store.read()).documents[0].body["n"].append(3)
    assert (await store.read()).documents[0].body == {"n": [1]}


CONFLICTS = {
    "the document moved": (put("a", {}, expected=1), ["pool a", "revision 2", "not 1", "read it again"]),
    "it exists": (put("a", {}, expected=0), ["pool a", "already exists", "revision 2"]),
    "it was deleted": (put("gone", {}, expected=1), ["pool gone", "deleted", "revision 1"]),
}


@pytest.mark.parametrize(("edit", "texts"), CONFLICTS.values(), ids=CONFLICTS)
async def test_an_outdated_document_revision_is_a_conflict(store: Store, edit: Edit, texts: list[str]) -> None:
    await store.write([put("a", {"n": 1})], **ACCOUNT)
    await store.write([put("a", {"n": 2})], **ACCOUNT)
    with pytest.raises(Conflict) as refused:
        await store.write([put("other", {}), edit], **ACCOUNT)
    assert [text for text in texts if text not in str(refused.value)] == []
    assert [document.body for document in (await store.read()).documents] == [{"n": 2}]


async def test_an_outdated_store_revision_is_a_conflict(store: Store) -> None:
    await store.write([put("a", {})], **ACCOUNT)
    with pytest.raises(Conflict, match="at revision 1, not 0"):
        await store.write([put("b", {})], expected=0, **ACCOUNT)
    assert await store.write([put("b", {})], expected=1, **ACCOUNT) == 2


async def test_correct_expected_revisions_are_accepted(store: Store) -> None:
    assert await store.write([put("a", {}, expected=0)], **ACCOUNT) == 1
    assert await store.write([put("a", {"n": 1}, expected=1)], **ACCOUNT) == 2
    assert await store.write([put("a", None, expected=2)], **ACCOUNT) == 3
    assert await store.write([put("a", {}, expected=0)], **ACCOUNT) == 4


async def test_two_edits_of_one_document_are_refused(store: Store) -> None:
    with pytest.raises(ValueError, match="same object"):
        await store.write([put("a", {}), put("a", {"n": 1})], **ACCOUNT)


@pytest.mark.parametrize("body", [{"n": float("nan")}, {"n": {1, 2}}], ids=["nan", "a set"])
async def test_a_body_that_is_not_json_is_refused(store: Store, body: dict[str, Any]) -> None:
    with pytest.raises((ValueError, TypeError)):
        await store.write([put("fine", {}), put("bad", body)], **ACCOUNT)
    assert (await store.read()).revision == 0


async def test_only_one_of_several_concurrent_conditional_writes_succeeds(store: Store) -> None:
    writes = [store.write([put("a", {"n": n}, expected=0)], **ACCOUNT) for n in range(20)]
    outcomes = await asyncio.gather(*writes, return_exceptions=True)
    assert sorted(map(type, outcomes), key=str) == sorted([int, *[Conflict] * 19], key=str)
    assert (await store.read()).revision == 1


@pytest.mark.slow_cases
async def test_a_write_of_ten_thousand_edits_is_one_revision(store: Store) -> None:
    edits = [put(f"p{n:05}", {"n": n}) for n in range(10_000)]
    assert await store.write(edits, **ACCOUNT) == 1
    assert len((await store.read()).documents) == 10_000
    (of_one,) = await store.history(key="p00077")
    assert [change.after for change in of_one.changes] == [{"n": 77}]


async def test_a_watch_returns_past_and_future_writes(store: Store) -> None:
    for n in range(3):
        await store.write([put("a", {"n": n})], **ACCOUNT)
    watch = store.watch(after=1)
    assert [written.revision for written in await take(2, watch)] == [2, 3]
    coming = asyncio.create_task(take(2, watch))
    for n in range(3, 5):
        await store.write([put("a", {"n": n})], **ACCOUNT)
    assert [written.revision for written in await coming] == [4, 5]
    assert await store.history(limit=2) == tuple(reversed(coming.result()))


async def test_every_watch_sees_every_concurrent_write(store: Store) -> None:
    watches = [asyncio.create_task(take(150, store.watch(after=0))) for _ in range(3)]
    await asyncio.gather(*(store.write([put(f"p{n}", {})], **ACCOUNT) for n in range(150)))
    for watch in watches:
        assert [written.revision for written in await watch] == list(range(1, 151))


async def test_a_cancelled_write_reaches_the_watches_if_it_was_made(store: Store) -> None:
    watch = asyncio.create_task(take(1, store.watch(after=0)))
    cancelled = asyncio.create_task(store.write([put("a", {})], **ACCOUNT))
    await asyncio.sleep(0)
    cancelled.cancel()
    await asyncio.gather(cancelled, return_exceptions=True)
    if (await store.read()).revision == 0:
        await store.write([put("a", {})], **ACCOUNT)
    assert [written.revision for written in await watch] == [1]


async def test_a_cancelled_watch_leaves_no_task(store: Store) -> None:
    before = asyncio.all_tasks()
    gone = [asyncio.create_task(take(1, store.watch(after=0))) for _ in range(20)]
    stays = asyncio.create_task(take(1, store.watch(after=0)))
    await asyncio.sleep(0)
    for task in gone:
        task.cancel()
    await asyncio.gather(*gone, return_exceptions=True)
    started = asyncio.all_tasks() - before - {stays}
    assert len(started) < 5  # a store that copies another one starts tasks of its own at any time
    await store.write([put("a", {})], **ACCOUNT)
    assert len(await stays) == 1


async def test_watches_end_when_the_store_is_closed(store: Store) -> None:
    async def drain(watch: AsyncIterator[Any]) -> list[Any]:
        return [each async for each in watch]

    watches = [asyncio.create_task(drain(watch)) for watch in (store.watch(0), store.watch(0))]
    await asyncio.sleep(0)
    await store.close()
    async with asyncio.timeout(60):
        assert await asyncio.gather(*watches) == [[], []]


async def test_a_closed_store_refuses_everything_and_can_be_closed_again(store: Store) -> None:
    await store.close()
    await store.close()
    for use in (store.read(), store.write([put("a", {})], **ACCOUNT), store.history()):
        with pytest.raises(StoreUnreadable, match="closed"):
            await use


async def test_history_is_paged_newest_first(store: Store) -> None:
    for n in range(5):
        await store.write([put("a", {"n": n})], **ACCOUNT)
    page = await store.history(limit=2)
    rest = await store.history(limit=9, before=page[-1].revision)
    assert [written.revision for written in (*page, *rest)] == [5, 4, 3, 2, 1]
    assert await store.history(limit=0) == ()


async def test_history_can_be_limited_to_a_document(store: Store) -> None:
    await store.write([put("a", {}), put("b", {}), Edit("zone", "a", {})], **ACCOUNT)
    await store.write([put("b", {"n": 1})], **ACCOUNT)

    async def result(**of: str) -> list[list[tuple[str, str]]]:
        return [[(c.kind, c.key) for c in written.changes] for written in await store.history(**of)]

    assert await result(kind="pool", key="a") == [[("pool", "a")]]
    assert await result(kind="pool") == [[("pool", "b")], [("pool", "a"), ("pool", "b")]]
    assert await result(key="a") == [[("pool", "a"), ("zone", "a")]]
    assert await result(kind="line") == []


async def test_history_can_leave_out_changes(store: Store) -> None:
    await store.write([put(key, {}) for key in "abc"], **ACCOUNT)
    await store.write([put("c", {"n": 1})], **ACCOUNT)
    for of, left_out in (({}, [0, 1]), ({"kind": "pool"}, [0, 1]), ({"key": "c"}, [0, 0])):
        writes = await store.history(**of)
        history = await store.history(**of, changes=2)
        assert [one.left_out for one in history] == left_out
        assert [one.changes for one in history] == [one.changes[:2] for one in writes]
