"""Operations that complete although their caller was cancelled, and what happens with their errors."""

import asyncio

import pytest

from tests.support.waiting import TIMEOUT
from trunkline.errors import EntryUnreadable
from trunkline.runtime.supervise import restart_on_error, uninterrupted

pytestmark = pytest.mark.anyio


async def test_cancelled_task_ends_even_if_its_uninterrupted_work_fails() -> None:
    """A loop that handled the error as its own would continue, and its process would never end."""
    go_on = asyncio.Event()

    async def fail() -> None:
        await go_on.wait()
        raise KeyError("an internal error")

    waiting = asyncio.create_task(uninterrupted(fail()))
    await asyncio.sleep(0)
    waiting.cancel()
    await asyncio.sleep(0)
    go_on.set()
    with pytest.raises(asyncio.CancelledError):
        await waiting


@pytest.mark.usefixtures("quick_restarts")
async def test_damaged_log_entry_affects_only_its_readers() -> None:
    """The store can be read and written: a damaged log must not prevent changes of documents."""
    tries = asyncio.Semaphore(0)

    async def read() -> None:
        tries.release()
        raise EntryUnreadable("the body of an entry is not JSON")

    reading = asyncio.create_task(restart_on_error(read, "a log"))
    for _ in range(2):
        await asyncio.wait_for(tries.acquire(), TIMEOUT)
    reading.cancel()
