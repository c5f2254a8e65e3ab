"""The logs of all stores (trunkline.store.contract)."""

from typing import Any

import pytest

from trunkline.errors import StoreUnreadable
from trunkline.store.contract import ALERT, STATUS, SWITCH, LogEntry, Store

pytestmark = pytest.mark.anyio


def alert(at: float, key: str = "telecom-1", kind: str = "address", **body: Any) -> LogEntry:
    return LogEntry(ALERT, at, kind, key, body)


def status(at: float, key: str, state: str = "up") -> LogEntry:
    return LogEntry(STATUS, at, "address", key, {"state": state})


async def numbers(store: Store, log: str = ALERT, **filters: Any) -> list[int]:
    return [entry.number for entry in await store.read_log(log, **filters)]


async def test_entries_are_returned_newest_first_with_numbers(store: Store) -> None:
    first = alert(1.5, text="refused", to=["ops", {"n": [None, 2.5, "移动"]}])
    second = alert(0.5, "two", "pool")
    await store.record([first, second])
    assert await store.read_log(ALERT) == (
        LogEntry(ALERT, 0.5, "pool", "two", {}, 2),
        LogEntry(ALERT, 1.5, "address", "telecom-1", first.body, 1),
    )


async def test_each_log_has_its_own_entries_with_common_numbers(store: Store) -> None:
    await store.record([alert(1), LogEntry(SWITCH, 1, "access_domain", "a/A", {}), status(1, "a"), alert(2)])
    assert [await numbers(store, log) for log in (ALERT, SWITCH, STATUS, "none")] == [[4, 1], [2], [3], []]


async def test_an_entry_makes_no_revision(store: Store) -> None:
    await store.record([alert(1)])
    assert (await store.revision(), await store.history()) == (0, ())


async def test_one_invalid_entry_refuses_all(store: Store) -> None:
    with pytest.raises((ValueError, TypeError)):
        await store.record([alert(1), alert(2, text=float("nan"))])
    await store.record([alert(3)])
    assert [entry.at for entry in await store.read_log(ALERT)] == [3]


async def test_changing_a_returned_entry_does_not_change_the_store(store: Store) -> None:
    body: dict[str, Any] = {"to": ["ops"]}
    await store.record([LogEntry(ALERT, 1, "address", "a", body)])
    body["to"].append("more")
    (await store.read_log(ALERT))[0].body["to"].append("more")
    assert (await store.read_log(ALERT))[0].body == {"to": ["ops"]}


FILTERS: dict[str, tuple[dict[str, Any], list[int]]] = {
    "kind": ({"kind": "pool"}, [3]),
    "key": ({"key": "telecom-1"}, [4, 1]),
    "kind and key": ({"kind": "pool", "key": "telecom-1"}, []),
    "from a time on": ({"since": 20}, [4, 3, 2]),
    "up to a time": ({"until": 20}, [2, 1]),
    "between": ({"since": 20, "until": 30}, [3, 2]),
    "a page": ({"limit": 2}, [4, 3]),
    "the next page": ({"limit": 2, "before": 3}, [2, 1]),
    "no page": ({"limit": 0}, []),
    "part of the key": ({"contains": "ECOM-"}, [4, 1]),
    "part of a text": ({"contains": "REFUSED by"}, [1]),
    "a text deep inside": ({"contains": "straße"}, [2]),
    "its capitals": ({"contains": "STRASSE"}, [2]),
    "a wildcard is a letter": ({"contains": "%"}, [3]),
    "a number is no text": ({"contains": "503"}, []),
    "a field's name is no text": ({"contains": "status"}, []),
    "nothing in particular": ({"contains": ""}, [4, 3, 2, 1]),
    "all at once": ({"kind": "address", "since": 5, "until": 50, "contains": "e", "before": 4, "limit": 1}, [2]),
}


@pytest.mark.parametrize(("filters", "found"), FILTERS.values(), ids=FILTERS)
async def test_entries_are_found_by_filters(store: Store, filters: dict[str, Any], found: list[int]) -> None:
    await store.record([alert(10, "telecom-1", detail="Refused by the server", status=503)])
    await store.record([alert(20, "unicom-1", recipients=[{"to": "Große Straße"}, "移动"])])
    await store.record([alert(30, "Mobile", "pool", detail="100 % down")])
    await store.record([alert(40, "telecom-1")])
    assert await numbers(store, **filters) == found


async def test_a_search_does_not_match_across_two_texts(store: Store) -> None:
    await store.record([alert(1, "ab", one="cd", two="ef")])
    assert [await numbers(store, contains=text) for text in ("bc", "de", "cd")] == [[], [], [1]]


async def test_the_last_entry_of_each_subject_up_to_a_time(store: Store) -> None:
    await store.record([status(1, "b"), status(1, "a"), status(2, "a", "down"), status(3, "b", "down")])
    await store.record([alert(1, "a"), LogEntry(STATUS, 2, "pool", "a", {})])

    async def last(until: float | None) -> list[int]:
        return [entry.number for entry in await store.last_per_subject(STATUS, until=until)]

    assert [await last(until) for until in (0.5, 1, 2, 2.5, None)] == [[], [2, 1], [3, 1, 6], [3, 1, 6], [3, 4, 6]]


async def test_pruned_entries_are_deleted_and_numbers_are_not_reused(store: Store) -> None:
    await store.record([alert(1), LogEntry(SWITCH, 1, "access_domain", "a/A", {}), alert(2), alert(3)])
    await store.prune(ALERT, 2)
    assert (await numbers(store), await numbers(store, SWITCH)) == ([4, 3], [2])
    await store.prune(ALERT, 9)
    await store.record([alert(10)])
    assert await numbers(store) == [5]


async def test_pruning_keeps_the_last_status(store: Store) -> None:
    await store.record([status(1, "a"), status(2, "a", "down"), status(3, "b"), status(4, "a")])
    after = [await store.last_per_subject(STATUS, until=time) for time in (3.5, 4, None)]
    await store.prune(STATUS, 3.5)
    assert await numbers(store, STATUS) == [4, 3, 2]
    assert [await store.last_per_subject(STATUS, until=time) for time in (3.5, 4, None)] == after


@pytest.mark.slow_cases
async def test_ten_thousand_entries_are_recorded_at_once(store: Store) -> None:
    await store.record([alert(n, f"a{n % 100}", detail="refused " * 8) for n in range(10_000)])
    assert await numbers(store, key="a7", limit=2) == [9908, 9808]
    assert len(await store.last_per_subject(ALERT)) == 100


async def test_a_closed_store_refuses_to_read_or_write_logs(store: Store) -> None:
    await store.close()
    for use in (store.record([alert(1)]), store.read_log(ALERT), store.last_per_subject(ALERT), store.prune(ALERT, 1)):
        with pytest.raises(StoreUnreadable, match="closed"):
            await use
