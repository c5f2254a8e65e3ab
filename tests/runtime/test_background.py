"""Background work waits for the operations of users."""

import asyncio

import pytest

from trunkline.runtime import threads as background
from trunkline.runtime.threads import in_background, operation

pytestmark = pytest.mark.anyio


async def test_background_work_runs_after_all_operations_and_one_after_the_other() -> None:
    done: list[str] = []
    with operation():
        with operation():
            works = [asyncio.create_task(in_background(done.append, name)) for name in "abc"]
        await asyncio.to_thread(done.append, "operation")
        assert done == ["operation"]
    await asyncio.gather(*works)
    assert done == ["operation", "a", "b", "c"]


async def test_it_does_not_wait_for_ever(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(background, "MAX_WAIT_FOR_OPERATIONS", 0.0)
    monkeypatch.setattr(background, "MAX_WAIT_FOR_TURN", 0.0)
    hanging = asyncio.Event()

    async def hang() -> None:
        async with background._turns().turn:
            await hanging.wait()

    other = asyncio.create_task(hang())
    await asyncio.sleep(0)
    with operation():
        assert await in_background(lambda: "done") == "done"
    hanging.set()
    await other
