"""The history of all stores (trunkline.store.contract)."""

from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from trunkline.errors import NotFound, StoreUnreadable
from trunkline.store.contract import Contents, Edit, Store, StoredDocument
from trunkline.store.sqlite import history as sqlite_history
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


async def write(store: Store, at: float, by: str = "ann", **bodies: int | None) -> int:
    """Writes each document with that number in it, or deletes it."""
    edits = [Edit("pool", key, None if number is None else {"n": number}) for key, number in bodies.items()]
    return await store.write(edits, by=by, why="a test", at=at)


async def revisions(store: Store, **filters: Any) -> list[int]:
    return [written.revision for written in await store.history(**filters)]


async def some_history(store: Store) -> list[Contents]:
    """Five writes at 10, 20, 30, 40 and 50; returns what was read before them and after each."""
    seen = [await store.read()]
    for number, bodies in enumerate(({"a": 1}, {"b": 1}, {"a": 2, "c": 1}, {"a": None}, {"a": 3, "b": 2}), start=1):
        await write(store, 10.0 * number, "bob" if number % 2 else "ann", **bodies)
        seen.append(await store.read())
    return seen


def bodies(contents: Contents) -> dict[str, Any]:
    return {document.key: document.body for document in contents.documents}


FILTERS: dict[str, tuple[dict[str, Any], list[int]]] = {
    "from a time on": ({"since": 30}, [5, 4, 3]),
    "up to a time": ({"until": 30}, [3, 2, 1]),
    "between": ({"since": 15, "until": 45}, [4, 3, 2]),
    "who": ({"by": "ann"}, [4, 2]),
    "nobody": ({"by": "eve"}, []),
    "who, of a document": ({"by": "bob", "key": "a"}, [5, 3, 1]),
    "a time, of a kind": ({"kind": "pool", "until": 20}, [2, 1]),
    "a kind that is not there": ({"kind": "zone", "since": 0}, []),
    "all at once": ({"kind": "pool", "key": "a", "by": "bob", "since": 10, "until": 40, "before": 5, "limit": 1}, [3]),
}


@pytest.mark.parametrize(("filters", "found"), FILTERS.values(), ids=FILTERS)
async def test_history_is_found_by_filters(store: Store, filters: dict[str, Any], found: list[int]) -> None:
    await some_history(store)
    assert await revisions(store, **filters) == found


async def test_every_revision_can_be_read(store: Store) -> None:
    past = await some_history(store)
    assert [await store.read_at(revision) for revision in range(6)] == past


async def test_a_future_revision_is_not_found(store: Store) -> None:
    await write(store, 1, a=1)
    with pytest.raises(NotFound, match="no revision 2 yet: the store is at revision 1"):
        await store.read_at(2)
    with pytest.raises(NotFound, match="no revision -1"):
        await store.read_at(-1)


async def test_history_begins_with_revision_one_until_it_is_pruned(store: Store) -> None:
    assert await store.first_revision() == 1
    await some_history(store)
    assert await store.first_revision() == 1


@pytest.mark.parametrize(("before", "first"), [(10, 1), (20, 1), (20.5, 2), (40, 3), (50, 4), (99, 5)])
async def test_the_last_write_before_the_pruned_time_stays(store: Store, before: float, first: int) -> None:
    past = await some_history(store)
    await store.prune_history(before)
    assert await revisions(store) == list(range(5, first - 1, -1))
    assert (await store.first_revision(), await store.read()) == (first, past[5])
    for revision in range(first, 6):
        assert bodies(await store.read_at(revision)) == bodies(past[revision])


async def test_a_pruned_revision_is_not_found(store: Store) -> None:
    await some_history(store)
    await store.prune_history(45)
    with pytest.raises(NotFound, match="revision 2 is no longer in the history, which begins with revision 4"):
        await store.read_at(2)


async def test_a_document_with_a_pruned_change_has_the_latest_possible_revision(store: Store) -> None:
    await some_history(store)
    await store.prune_history(45)
    assert (await store.read_at(4)).documents == (
        StoredDocument("pool", "b", {"n": 1}, 3),
        StoredDocument("pool", "c", {"n": 1}, 3),
    )


async def test_a_clock_that_goes_back_leaves_no_gap(store: Store) -> None:
    for at, number in ((10, 1), (50, 2), (20, 3), (60, 4)):
        await write(store, at, a=number)
    await store.prune_history(30)
    assert await revisions(store) == [4, 3, 2, 1]


async def test_revisions_continue_after_everything_was_pruned(store: Store) -> None:
    await some_history(store)
    await store.prune_history(1e9)
    assert await write(store, 60, a=4) == 6
    assert await revisions(store) == [6, 5]


async def test_pruning_an_empty_store_does_nothing(store: Store) -> None:
    await store.prune_history(1e9)
    assert (await store.revision(), await store.first_revision()) == (0, 1)


async def test_a_watch_of_pruned_writes_raises_an_error(store: Store) -> None:
    await some_history(store)
    await store.prune_history(45)
    with pytest.raises(StoreUnreadable, match="after revision 2 are no longer kept"):
        await anext(store.watch(after=2))
    assert (await anext(store.watch(after=3))).revision == 4


async def test_a_closed_store_refuses_to_read_its_history(store: Store) -> None:
    await store.close()
    for use in (store.read_at(0), store.first_revision(), store.prune_history(1)):
        with pytest.raises(StoreUnreadable, match="closed"):
            await use


async def test_a_search_keeps_only_the_changes_that_it_returns_in_memory(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "gtm.db")
    await write(store, 1.0, other=0, **{f"name{number}": 0 for number in range(50)})
    with patch.object(sqlite_history, "stored_change", wraps=sqlite_history.stored_change) as spy:
        (found,) = await store.history(contains="NAME", changes=2)
    await store.close()
    assert ([change.key for change in found.changes], found.left_out, spy.call_count) == (["name0", "name1"], 48, 2)
