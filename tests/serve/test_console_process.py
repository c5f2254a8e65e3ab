"""The console runs in its own process, so its failures do not affect the node."""

import asyncio
import signal
from pathlib import Path
from typing import Any
from unittest.mock import AsyncMock, Mock, patch

import pytest
from structlog.testing import capture_logs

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


@pytest.mark.parametrize(("code", "is_logged"), [(-signal.SIGTERM, False), (0, False), (1, True)])
async def test_a_console_that_stops_with_the_node_is_no_error(tmp_path: Path, code: int, is_logged: bool) -> None:
    """A signal for the whole process group reaches the console first."""
    ended = asyncio.Event()

    async def wait() -> int:
        ended.set()
        return code

    with patch("asyncio.create_subprocess_exec", AsyncMock(return_value=Mock(wait=wait))), capture_logs() as logs:
        async with console_running(("127.0.0.1", 1), "http://127.0.0.1:1", tmp_path, "text"):
            await ended.wait()
            await asyncio.sleep(0)
    assert bool(logs) is is_logged
