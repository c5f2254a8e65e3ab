"""Client tokens: every store executes a repeated write once."""

import asyncio
from typing import Any

import pytest

from trunkline.errors import Conflict, DocumentError, StoreUnreadable
from trunkline.store.contract import Edit, IdempotencyKey, Store

pytestmark = pytest.mark.anyio

TOKEN = IdempotencyKey.of("one", b"put a")


async def put(store: Store, number: int, token: IdempotencyKey | None = TOKEN, **fields: Any) -> int:
    account = {"by": "ann", "why": "a test", "at": 1.0, **fields}
    return await store.write([Edit("pool", "a", {"n": number})], idempotency_key=token, **account)


async def test_a_repeated_write_returns_the_first_revision(store: Store) -> None:
    assert await put(store, 1) == 1
    assert await put(store, 2, None) == 2
    assert await put(store, 1) == 1
    assert [document.body for document in (await store.read()).documents] == [{"n": 2}]


async def test_a_repeated_write_skips_its_conditions(store: Store) -> None:
    assert await put(store, 1, expected=0) == 1
    assert await put(store, 1, expected=0) == 1


async def test_a_token_of_another_write_is_a_conflict(store: Store) -> None:
    await put(store, 1)
    other = IdempotencyKey.of("one", b"put b")
    for use in (put(store, 2, other), store.written_with(other)):
        with pytest.raises(Conflict, match="token one was used for another request already, answered at revision 1"):
            await use
    assert await store.revision() == 1


async def test_writes_with_different_tokens_are_separate(store: Store) -> None:
    await put(store, 1)
    assert await put(store, 2, IdempotencyKey.of("two", b"put a")) == 2


async def test_a_write_can_be_found_by_its_token(store: Store) -> None:
    assert await store.written_with(TOKEN) is None
    await put(store, 1)
    await put(store, 2, None)
    assert await store.written_with(TOKEN) == (await store.history())[1]


async def test_a_write_without_an_effect_is_not_made_later(store: Store) -> None:
    await put(store, 1, None)
    assert await put(store, 1, by="bob", at=5.0) == 1
    await put(store, 2, None)
    assert await put(store, 1, by="bob", at=6.0) == 1
    assert (await store.read()).revision == 2
    first = await store.written_with(TOKEN)
    assert first is not None
    assert (first.revision, first.at, first.by, first.why, first.changes) == (1, 5.0, "bob", "a test", ())


async def test_a_refused_write_does_not_use_up_its_token(store: Store) -> None:
    with pytest.raises(Conflict):
        await put(store, 1, expected=7)
    with pytest.raises(ValueError, match="JSON"):
        await store.write([Edit("pool", "a", {"n": float("nan")})], by="ann", why="", at=1.0, idempotency_key=TOKEN)
    assert await store.written_with(TOKEN) is None
    assert await put(store, 1) == 1


async def test_concurrent_writes_with_one_token_are_made_once(store: Store) -> None:
    assert await asyncio.gather(*(put(store, 1) for _ in range(20))) == [1] * 20
    assert await store.revision() == 1


@pytest.mark.parametrize("store", ["memory", "sqlite", "primary"], indirect=True)
async def test_tokens_are_pruned_with_the_history(store: Store) -> None:
    """A replica forgets them with the history of its primary, and etcd after some hours."""
    later = IdempotencyKey.of("two", b"put a")
    await put(store, 1, at=1.0)
    await put(store, 2, later, at=2.0)
    await store.prune_history(2.0)
    assert await store.written_with(TOKEN) is None
    assert await put(store, 2, later) == 2


@pytest.mark.parametrize("value", ["", "x" * 65, "caf\xe9", "two\nlines", "tab\t", "\x7f"])
def test_invalid_tokens_are_refused(value: str) -> None:
    with pytest.raises(DocumentError, match=r"is not 1 to 64 printable ASCII characters \(use a random UUID"):
        IdempotencyKey.of(value, b"")


@pytest.mark.parametrize("value", ["x", "~" * 64, "5f0c 1b\\\"'%"])
async def test_valid_tokens_are_accepted(store: Store, value: str) -> None:
    token = IdempotencyKey.of(value, b"put a")
    assert [await put(store, 1, token), await put(store, 2, token)] == [1, 1]


async def test_a_closed_store_refuses_repeated_writes(store: Store) -> None:
    await put(store, 1)
    await store.close()
    for use in (put(store, 1), store.written_with(TOKEN)):
        with pytest.raises(StoreUnreadable, match="closed"):
            await use
