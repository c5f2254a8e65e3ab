"""Between opening the store and the first answer, the node reports nothing that it does not know yet."""

import asyncio
from pathlib import Path

import pytest

from tests.support.in_process_node import MOBILE, FragileStore, NodeHarness
from tests.support.waiting import wait_until
from trunkline.control import status
from trunkline.control.diagnostics.explain import explain
from trunkline.control.diagnostics.probe import probe
from trunkline.control.tokens import authenticate
from trunkline.errors import NotReady, StoreUnreadable
from trunkline.store.contract import Contents

pytestmark = pytest.mark.anyio


class SlowStore(FragileStore):
    """Reading its documents takes until a test releases it."""

    def __init__(self) -> None:
        super().__init__()
        self.reading = asyncio.Event()
        self.let_go = asyncio.Event()

    async def read(self, *kinds: str) -> Contents:
        self.reading.set()
        await self.let_go.wait()
        return await super().read(*kinds)


async def test_tokens_and_statuses_are_unavailable_while_documents_are_read(tmp_path: Path) -> None:
    store = SlowStore()
    harness = NodeHarness(tmp_path, store)
    async with harness.running():
        await store.reading.wait()
        with pytest.raises(StoreUnreadable, match="being read"):
            await authenticate(harness.node, "a secret")
        for query in (
            lambda node: status.statuses(node, "access_domain"),
            lambda node: explain(node, "www.example.com", MOBILE),
        ):
            with pytest.raises(NotReady):
                query(harness.node)
        with pytest.raises(NotReady):
            await probe(harness.node, "www.example.com")
        store.let_go.set()
        await wait_until(lambda: harness.node.ready)
