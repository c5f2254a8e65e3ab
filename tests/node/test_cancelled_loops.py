"""Loops that wait for new documents end when they are cancelled, even if documents come at the same moment."""

from __future__ import annotations

import asyncio
import time
from types import SimpleNamespace
from typing import Any

import pytest

from tests.support import given
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.node.own_changes import OwnChanges
from trunkline.node.upkeep import Upkeep, new_key

pytestmark = pytest.mark.anyio

DUE_LATER = given.config(
    given.address("a"),
    given.override("a", "down", expires=time.time() + 86_400),
    given.zone(dnssec=True),
    ZoneKeys(name="example.com", keys=(new_key(time.time()),), since=time.time()),
)
"""With a time that each loop waits for."""

NEVER = 60.0
"""Seconds after which a loop that goes on counts as one that does not end."""


NODE: Any = SimpleNamespace(config=DUE_LATER)


def overrides() -> tuple[Any, Any]:
    own = OwnChanges(NODE)
    return own, own.end_overrides()


def keys() -> tuple[Any, Any]:
    upkeep = Upkeep(NODE)
    store: Any = None
    return upkeep, upkeep.keep_keys(store)


@pytest.mark.parametrize("create", [overrides, keys])
@pytest.mark.parametrize("steps", range(5))
async def test_a_loop_ends_when_documents_change_while_it_is_cancelled(create: Any, steps: int) -> None:
    owner, loop = create()
    running = asyncio.ensure_future(loop)
    for _ in range(5):  # until it waits
        await asyncio.sleep(0)
    owner.documents_changed()
    for _ in range(steps):
        await asyncio.sleep(0)
    running.cancel()
    done, _ = await asyncio.wait({running}, timeout=NEVER)
    running.cancel()
    assert done
