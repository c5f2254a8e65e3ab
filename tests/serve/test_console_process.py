"""The console runs in its own process, so its failures do not affect the node."""

import asyncio
from pathlib import Path
from typing import Any

import pytest

from trunkline.serve.console_process import console_running

pytestmark = pytest.mark.anyio


@pytest.mark.usefixtures("quick_restarts")
async def test_a_console_that_cannot_be_started_is_tried_again(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    tried = asyncio.Semaphore(0)

    async def refuse(*_: Any, **__: Any) -> None:
        tried.release()
        raise BlockingIOError("no more processes")

    monkeypatch.setattr(asyncio, "create_subprocess_exec", refuse)
    async with asyncio.timeout(10), console_running(("127.0.0.1", 1), "http://127.0.0.1:1", tmp_path, "text"):
        for _ in range(2):
            await tried.acquire()
