"""Properties of random sequences of writes: reading, watching and history agree."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from tests.support.marks import runs
from trunkline.errors import Conflict
from trunkline.store.contract import STATUS, Contents, Edit, LogEntry, Store, StoredDocument
from trunkline.store.contract import Write as StoredWrite

pytestmark = pytest.mark.slow


Write = tuple[list[Edit], int | None]
Story = list[StoredWrite]

bodies = st.none() | st.dictionaries(st.text(max_size=3), st.integers(0, 2) | st.text(max_size=2), max_size=2)
expected = st.none() | st.integers(0, 4)
edits = st.builds(Edit, st.sampled_from(["pool", "zone"]), st.sampled_from("abc"), bodies, expected)
writes = st.tuples(st.lists(edits, max_size=4, unique_by=lambda edit: (edit.kind, edit.key)), expected)


async def make(store: Store, story: list[Write]) -> list[Contents]:
    """Makes these writes at times 0, 1, 2 …; returns what was read after each. Conflicting ones change nothing."""
    seen = [await store.read()]
    for n, (part, expected) in enumerate(story):
        with suppress(Conflict):
            await store.write(part, by="ann", why=f"write {n}", at=float(n), expected=expected)
        seen.append(await store.read())
    return seen


async def report(store: Store, story: list[Write]) -> tuple[Contents, Story, Story]:
    """What reads, the watch and the history return after these writes; conflicting ones change nothing."""
    for n, (part, expected) in enumerate(story):
        before = await store.read()
        try:
            await store.write(part, by="ann", why=f"write {n}", at=float(n), expected=expected)
        except Conflict:
            assert await store.read() == before
    contents = await store.read()
    watch = store.watch(after=0)
    watched = [await anext(watch) for _ in range(contents.revision)]
    history = await store.history(limit=1_000)
    await store.close()
    return contents, watched, list(history)


def replay(story: Story) -> Contents:
    """The documents after these writes; each change must start from the state after the one before."""
    documents: dict[tuple[str, str], tuple[Any, int]] = {}
    for written in story:
        for change in written.changes:
            before, _ = documents.pop((change.kind, change.key), (None, 0))
            assert (change.before, change.before != change.after) == (before, True)
            if change.after is not None:
                documents[change.kind, change.key] = (change.after, written.revision)
    stored = (StoredDocument(kind, key, body, revision) for (kind, key), (body, revision) in sorted(documents.items()))
    return Contents(len(story), tuple(stored))


entries = st.builds(
    LogEntry,
    st.sampled_from([STATUS, "alert"]),
    st.integers(0, 9).map(float),
    st.sampled_from(["pool", "address"]),
    st.sampled_from("ab"),
    st.dictionaries(st.text(max_size=2), st.text(max_size=2), max_size=1),
)

each_store = settings(max_examples=runs(60), deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])


@each_store
@given(story=st.lists(writes, max_size=8))
def test_reading_watching_and_history_agree(open_store: Callable[[Path], Store], story: list[Write]) -> None:
    with TemporaryDirectory() as directory:
        contents, watched, history = asyncio.run(report(open_store(Path(directory)), story))
    assert watched == history[::-1]
    assert [written.revision for written in watched] == list(range(1, contents.revision + 1))
    assert contents == replay(watched)


def whole(contents: Contents) -> tuple[int, list[tuple[str, str, Any]]]:
    """Contents without the revisions of documents, which may be pruned."""
    return contents.revision, [(document.kind, document.key, document.body) for document in contents.documents]


@each_store
@given(story=st.lists(writes, max_size=8), before=st.integers(0, 9))
def test_every_revision_in_the_history_can_be_read(
    open_store: Callable[[Path], Store], story: list[Write], before: int
) -> None:
    async def look(store: Store) -> None:
        seen = await make(store, story)
        assert [await store.read_at(contents.revision) for contents in seen] == seen
        await store.prune_history(before)
        first = await store.first_revision()
        assert whole(await store.read()) == whole(seen[-1])
        for contents in seen:
            if contents.revision >= first - 1:
                assert whole(await store.read_at(contents.revision)) == whole(contents)
        assert first <= max(1, seen[min(before, len(story))].revision)  # the status at that time is still available
        await store.close()

    with TemporaryDirectory() as directory:
        asyncio.run(look(open_store(Path(directory))))


@each_store
@given(result=st.lists(entries, max_size=12), before=st.integers(0, 10))
def test_pruning_a_log_keeps_the_last_status_and_other_logs(
    open_store: Callable[[Path], Store], result: list[LogEntry], before: int
) -> None:
    async def look(store: Store) -> None:
        await store.record(result)
        times = [*range(before, 11), None]
        statuses = [await store.last_per_subject(STATUS, until=time) for time in times]
        alerts = await store.read_log("alert")
        since = await store.read_log(STATUS, since=before)
        await store.prune(STATUS, before)
        assert [await store.last_per_subject(STATUS, until=time) for time in times] == statuses
        assert await store.read_log("alert") == alerts
        assert await store.read_log(STATUS, since=before) == since
        await store.close()

    with TemporaryDirectory() as directory:
        asyncio.run(look(open_store(Path(directory))))
