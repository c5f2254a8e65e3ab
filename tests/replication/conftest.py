"""Fixtures for the stores of a primary and its replicas."""

from collections.abc import AsyncIterator, Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.replication import replicated_stores
from tests.replication.replicated_stores import Connections
from trunkline.replication import replicated_store


@pytest.fixture
async def connections() -> AsyncIterator[Connections]:
    connections = Connections()
    yield connections
    for store in connections.running.values():
        await store.close()


@pytest.fixture
def join(connections: Connections, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Any]:
    """Starts a node's store, or starts it again; its URL is its name."""
    monkeypatch.setattr(replicated_store, "RETRY_DELAY", 0.01)
    return partial(replicated_stores.join, connections, tmp_path)
