"""How soon the node's state is saved to disk."""

import asyncio
import time
from collections.abc import Iterable
from pathlib import Path
from threading import Event, Semaphore

import pytest

from tests.support import given
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.node.answers import state_file as saved
from trunkline.node.answers.saved_state import SavedState
from trunkline.node.answers.state_file import StateFile
from trunkline.node.storage.journal import Journal, Row
from trunkline.runtime.threads import is_set_within
from trunkline.snapshot.snapshot import Snapshot

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize("health_changed", [False, True])
@pytest.mark.parametrize(
    ("gap", "share"),
    [pytest.param(0.0, 0.0001, id="the snapshot takes long"), pytest.param(1000.0, 1.0, id="it was just written")],
)
async def test_failures_are_saved_soon(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, gap: float, share: float, health_changed: bool
) -> None:
    """After a kill, the next process would otherwise answer with a server that was known to be down."""
    monkeypatch.setattr(saved, "MIN_DELAY", gap)
    monkeypatch.setattr(saved, "MAX_SHARE", share)
    saves: list[None] = []
    waits_for_urgency = asyncio.Event()

    def state_to_save() -> tuple[Snapshot, SavedState]:
        saves.append(None)
        time.sleep(0.1)  # a slow save
        return Snapshot(given.carriers().client_classes), SavedState(1, {})

    async def note_long_wait(event: asyncio.Event, seconds: float) -> bool:
        if event is state_file.urgent and seconds > TIMEOUT:
            waits_for_urgency.set()
        return await is_set_within(event, seconds)

    monkeypatch.setattr(saved, "is_set_within", note_long_wait)
    state_file = StateFile(tmp_path / "snapshot.bin", state_to_save)
    state_file.due.set()
    saving = asyncio.create_task(state_file.save_loop())
    await wait_until(lambda: saves)
    state_file.due.set()
    if health_changed:
        state_file.urgent.set()
        await wait_until(lambda: len(saves) == 2)
    else:
        await wait_until(waits_for_urgency.is_set)
        assert len(saves) == 1
    saving.cancel()


async def test_a_large_state_is_saved_in_a_failover_only_if_a_record_falls_short(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(saved, "FAILOVER_TIME", 3600)
    snapshot = Snapshot(given.carriers().client_classes)
    state_file = StateFile(tmp_path / "snapshot.bin", lambda: (snapshot, SavedState(1, {})), is_large=lambda: True)
    state_file.due.set()
    await state_file.flush()
    await state_file.record(snapshot, SavedState(1, {}), {"a"})
    state_file.due.set()
    saving = asyncio.create_task(state_file.save_loop())
    await asyncio.sleep(0)
    assert state_file.due.is_set()

    unrelated = Snapshot(snapshot.client_classes)
    await state_file.record(unrelated, SavedState(1, {}), {"a"})
    await wait_until(lambda: not state_file.due.is_set())
    saving.cancel()


async def test_few_health_changes_wait_for_a_hanging_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each one holds two snapshots of all answers."""
    goes_on = Event()
    recorded = Semaphore(0)
    written: list[object] = []

    def hang(_: Journal, rows: Iterable[Row], end: object, *, sync: bool) -> None:
        if end is False:  # a change, and not the note that it is answered
            goes_on.wait(30)
            written.append(rows)
            recorded.release()

    monkeypatch.setattr(saved, "RECORD_TIMEOUT", 0.001)
    monkeypatch.setattr(Journal, "append", hang)
    snapshot = Snapshot(given.carriers().client_classes)
    state_file = StateFile(tmp_path / "snapshot.bin", lambda: (snapshot, SavedState(1, {})))
    for _ in range(3 * saved.MAX_WAITING_RECORDS):
        await state_file.record(snapshot, SavedState(1, {}))
    goes_on.set()
    assert await asyncio.to_thread(lambda: all(recorded.acquire(timeout=30) for _ in range(saved.MAX_WAITING_RECORDS)))
    await asyncio.sleep(0)  # the loop learns of them: on Python 3.14, it does not run for a thread that ends at once
    monkeypatch.setattr(saved, "RECORD_TIMEOUT", 30)
    await state_file.record(snapshot, SavedState(1, {}))  # the last one, after all that waited
    assert len(written) == saved.MAX_WAITING_RECORDS + 1
