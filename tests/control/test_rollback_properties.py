"""Properties of random sequences of writes: idempotency, past revisions and rollbacks."""

import asyncio
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, cast

import pytest
from hypothesis import example, settings
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.support import given
from tests.support.changes import apply, delete, put, rollback
from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from tests.support.marks import runs
from tests.support.memory_store import MemoryStore
from trunkline.control.operations.prune import belongs_in_file
from trunkline.control.operations.rollback import config_at, revision_at
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember
from trunkline.errors import NotFound, TrunklineError
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult
from trunkline.store.contract import IdempotencyKey
from trunkline.store.document_codec import config_of, edit_of

ACCOUNT: dict[str, Any] = {"by": given.ANN, "why": "a test"}
Step = tuple[str, Any]


names = st.sampled_from(["a", "b", "c"])
documents: st.SearchStrategy[Document] = st.one_of(
    st.builds(lambda name, host: given.address(name, f"192.0.2.{host}"), names, st.integers(1, 200)),
    st.builds(lambda name, of: given.pool(name, of), names, st.lists(names, max_size=2, unique=True)),
    st.builds(lambda name, state: given.override(name, state), names, st.sampled_from(["up", "down"])),
    st.builds(lambda name, number: given.zone(f"{name}.example", ttl=60 + number), names, st.integers(0, 1)),
)
sets = st.lists(documents, max_size=5, unique_by=lambda document: (document.kind, document.key))
steps: st.SearchStrategy[Step] = st.one_of(
    st.tuples(st.just("apply"), sets),
    st.tuples(st.just("prune"), sets),
    st.tuples(st.just("put"), documents),
    st.tuples(st.just("delete"), documents),
    st.tuples(st.just("remember"), names),
    st.tuples(st.just("rollback"), st.integers(0, 6)),
)

RENAMED_AND_DRAINED = [
    ("put", given.address("a", "192.0.2.1")),
    ("put", given.address("b", "192.0.2.1")),
    ("delete", given.address("a", "192.0.2.1")),
    ("put", given.override("b", "down")),
]


async def take(node: Node, step: Step, token: IdempotencyKey | None = None) -> ApplyResult | None:
    """One step; None if it was refused, which leaves all as it was."""
    what, value = step
    account = {**ACCOUNT, "idempotency_key": token}
    does: Mapping[str, Callable[[], Any]] = {
        "apply": lambda: apply(node, value, **account),
        "prune": lambda: apply(node, value, prune=True, **account),
        "put": lambda: put(node, value, **account),
        "delete": lambda: delete(node, value.kind, value.key, **account),
        "remember": lambda: remember(node, value),
        "rollback": lambda: rollback(node, value, **account),
    }
    try:
        return cast("ApplyResult | None", await does[what]())
    except TrunklineError:
        return None


async def remember(node: Node, member: str) -> None:
    edit = edit_of(ActiveMember(name="pool a", member=member))
    await node.answers.revisions.wait_for(await node.store.write([edit], by="ann", why="a test", at=0.0))


@asynccontextmanager
async def some_past(story: list[Step]) -> AsyncIterator[tuple[Node, dict[int, Config]]]:
    """A node after these steps, and what was read at each revision on the way."""
    with TemporaryDirectory() as folder:
        async with NodeHarness(Path(folder), node_type=NodeWithoutLoops).running() as harness:
            await harness.first_checks()
            node = harness.node
            seen = {0: node.stored}
            for step in story:
                await take(node, step)
                seen[node.stored.revision] = node.stored
                parsed = config_of(await node.store.read())  # the node reuses the objects that it has written
                assert (node.stored, node.stored.access_domains) == (parsed, parsed.access_domains)
            yield node, seen


def split(config: Config) -> tuple[dict[Key, Document], dict[Key, Document]]:
    """What is declared, and what is not."""
    declared = {key: document for key, document in config.documents.items() if belongs_in_file(key)}
    return declared, {key: document for key, document in config.documents.items() if key not in declared}


@pytest.mark.slow
@settings(max_examples=runs(60))
@for_all(story=st.lists(steps, max_size=10))
def test_every_revision_can_be_read_again(story: list[Step]) -> None:
    async def look() -> None:
        async with some_past(story) as (node, seen):
            for revision, config in seen.items():
                assert await config_at(node.storage.documents, revision) == config

    asyncio.run(look())


@pytest.mark.slow
@settings(max_examples=runs(60))
@for_all(story=st.lists(steps, min_size=2, max_size=10), position=st.integers(0, 10))
@example(story=[("put", given.address("a", "192.0.2.1")), ("put", given.override("a", "up"))], position=0)
@example(story=RENAMED_AND_DRAINED, position=1)
def test_a_rollback_restores_declared_documents_and_keeps_the_others(story: list[Step], position: int) -> None:
    async def look() -> None:
        async with some_past(story) as (node, seen):
            revision = sorted(seen)[position % len(seen)]
            before = node.stored
            deleted = before.addresses.keys() - seen[revision].addresses.keys()
            try:
                done = await rollback(node, revision, **ACCOUNT)
            except TrunklineError:  # a new name for the same server would end its override
                overridden = {before.addresses[name].endpoint for name in deleted & before.overrides.keys()}
                assert any(address.endpoint in overridden for address in seen[revision].addresses.values())
                assert node.stored is before
                return
            declared, _ = split(seen[revision])
            _, others = split(before)
            for name in deleted:
                others.pop(("override", name), None)  # it goes with its address
            assert split(node.stored) == (declared, others)
            assert node.stored == await config_at(node.storage.documents, done.revision)
            assert done.revision <= before.revision + 1

    asyncio.run(look())


@pytest.mark.slow
@settings(max_examples=runs(60))
@for_all(before=st.lists(steps, max_size=6), step=steps, after=st.lists(steps, max_size=3))
def test_a_repeated_request_returns_the_first_result(before: list[Step], step: Step, after: list[Step]) -> None:
    async def look() -> None:
        async with some_past(before) as (node, _):
            token = IdempotencyKey.of("one", repr(step).encode())
            first = await take(node, step, token)
            for other in after:
                await take(node, other)
            now = node.stored
            if first:
                again = await take(node, step, token)
                assert again is not None
                assert (again.revision, again.documents) == (first.revision, first.documents)
                assert node.stored is now

    asyncio.run(look())


async def refused(store: MemoryStore, at: float) -> str:
    with pytest.raises(NotFound) as error:
        await revision_at(store, at)
    return str(error.value)


def test_the_revision_at_a_time_is_the_last_write_before_it() -> None:
    async def look() -> None:
        store = MemoryStore()
        assert await refused(store, 5) == "nothing was written yet"
        for number in (1, 2, 3):
            await store.write([edit_of(given.zone(ttl=number))], by="ann", why="", at=10.0 * number)
        assert [await revision_at(store, at) for at in (10, 19.9, 20, 1e12)] == [1, 1, 2, 3]
        began = "the history begins at 1970-01-01 00:00:{} UTC: {}"
        assert await refused(store, 9) == began.format(10, "before that nothing was written")
        await store.prune_history(25)
        assert await refused(store, 19) == began.format(20, "older entries have been deleted")
        assert await revision_at(store, 25) == 2

    asyncio.run(look())
