"""The change feed: what may have changed since a given change number."""

import pytest

from trunkline.node.change_feed import MAX_REMEMBERED_CHANGES, ChangeFeed

ONE = ("address", "one")
OTHER = ("pool", "other")


@pytest.mark.anyio
async def test_changed_documents_are_named_unless_anything_may_have_changed() -> None:
    feed = ChangeFeed()
    await feed.notify()
    await feed.notify({ONE})
    await feed.notify({OTHER})
    assert [feed.since(count) for count in (3, 2, 1, 0)] == [set(), {OTHER}, {ONE, OTHER}, None]
    assert feed.since(4) is None  # a change number that this feed never returned


@pytest.mark.anyio
async def test_old_changes_are_dropped() -> None:
    feed = ChangeFeed()
    for _ in range(MAX_REMEMBERED_CHANGES + 1):
        await feed.notify({ONE})
    assert (feed.since(1), feed.since(0)) == ({ONE}, None)
