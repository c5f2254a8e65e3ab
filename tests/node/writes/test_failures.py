"""A store or disk that fails: the node keeps its data, reports the problem, and recovers by itself."""

import asyncio
import errno
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.support import given
from tests.support.changes import create_token
from tests.support.in_process_node import DOWN, UP, NodeHarness, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control.status import node_status
from trunkline.control.tokens import authenticate
from trunkline.engine import Engine
from trunkline.errors import NotReady, StoreUnreadable, Unauthorized
from trunkline.node.answers import state_file as saved
from trunkline.node.answers.saved_state import SavedState
from trunkline.node.answers.state_file import SnapshotFile
from trunkline.node.storage import store_session
from trunkline.node.storage.journal import Journal
from trunkline.runtime import threads
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.format import encode, whole
from trunkline.snapshot.snapshot import Snapshot, SnapshotChange
from trunkline.store.contract import Contents
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


@pytest.fixture(autouse=True)
def short_pauses(quick_store_checks: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(saved, "MIN_DELAY", 0.01)
    monkeypatch.setattr(saved, "RETRY_DELAY", 0.01)


@pytest.mark.slow
async def test_store_failure_at_run_time_stops_writes_but_not_failover(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.store.broken = "the disk is gone"
        plain = given.domain("one.example.com", ["Left"], enabled=False)
        await harness.store.write([edit_of(plain)], by="a test", why="", at=0.0)
        await wait_until(lambda: harness.node.problems.present)
        assert harness.node.ready
        assert harness.node.because.startswith(
            "answering from revision 1; the store cannot be used: the disk is gone; writes"
        )
        assert [problem.code for problem in harness.node.problems.present] == ["store"]
        assert harness.query("one.example.com") == {"192.0.2.1"}
        with pytest.raises(StoreUnreadable, match="the disk is gone"):
            _ = harness.node.store
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        harness.prober.set_result("192.0.2.1", UP)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})
        harness.store.broken = None
        await wait_until(lambda: harness.query("one.example.com") == {"203.0.113.9"})
        assert harness.node.problems.present == ()


async def test_existing_tokens_can_read_the_status_during_a_store_failure(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        secret = await create_token(harness.node, "alice", expires=None)
        harness.store.broken = "the disk is gone"
        await harness.store.write([edit_of(given.monitor("other"))], by="a test", why="", at=0.0)
        await wait_until(lambda: harness.node.problems.present)
        assert (await authenticate(harness.node, secret)).name == "alice"
        assert "the disk is gone" in node_status(harness.node).because
        with pytest.raises(Unauthorized):
            await authenticate(harness.node, "another")


async def test_address_down_during_a_store_failure_is_down_afterwards(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        harness.store.broken = "the disk is gone"
        revision = await harness.store.write([edit_of(given.monitor("other"))], by="a test", why="", at=0.0)
        await wait_until(lambda: harness.node.problems.present)
        harness.store.broken = None
        assert await harness.node.answers.revisions.wait_for(revision, within=TIMEOUT)
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_without_store_and_saved_documents_the_snapshot_answers_without_reasons(
    tmp_path: Path,
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.exists)
        await wait_until((tmp_path / "documents.jsonl").exists)
    (tmp_path / "documents.jsonl").unlink()
    again = harness.restarted()
    again.store.broken = "the disk is gone"
    async with again.running():
        await wait_until(lambda: again.store.opened >= 3)
        assert again.node.because.startswith("answering from the snapshot of ")
        assert again.query("one.example.com") == {"192.0.2.1"}
        with pytest.raises(NotReady, match="the disk is gone"):
            _ = again.node.published
        again.store.broken = None
        for endpoint in ("192.0.2.1", "192.0.2.2"):
            again.prober.set_result(endpoint, UP)
        await again.first_checks()


async def test_with_an_unreadable_store_at_start_saved_documents_are_checked_and_fail_over(
    tmp_path: Path,
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("two.example.com", ["Right", "Left"], policy="sequence"))
        documents = tmp_path / "documents.jsonl"
        await wait_until(lambda: documents.exists() and b"\n2\n" in documents.read_bytes())
    again = harness.restarted()
    again.store.broken = "the disk is gone"
    again.prober.set_result("192.0.2.1", UP)
    again.prober.set_result("192.0.2.2", DOWN)
    async with again.running():
        await wait_until(lambda: again.query("two.example.com") == {"192.0.2.1"})
        assert again.node.stale
        again.store.broken = None
        await wait_until(lambda: not again.node.problems.present)


async def test_a_write_right_before_the_store_fails_is_saved(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    documents = tmp_path / "documents.jsonl"
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(documents.exists)
        monkeypatch.setattr(Journal, "append", lambda *_, **__: None)  # the store fails before that
        await harness.put(given.domain("two.example.com", ["Right", "Left"], policy="sequence"))
        assert Journal(documents).last() == 1
        harness.store.broken = "the disk is gone"
        await wait_until(lambda: Journal(documents).last() == 2)
        assert b"two.example.com/A" in documents.read_bytes()


async def test_unreadable_store_is_retried_with_pauses(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "snapshot.bin").write_bytes(encode(whole(Snapshot(given.carriers().client_classes))))
    harness = NodeHarness(tmp_path)
    harness.store.broken = "the disk is gone"
    async with harness.running():
        await wait_until(lambda: harness.store.opened >= 3)
    assert capsys.readouterr().out.count("the disk is gone") == 1


async def test_full_disk_does_not_stop_the_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    real = saved.save
    monkeypatch.setattr(saved, "save", refuse)
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", ["Right"], policy="sequence"))
        assert harness.query("one.example.com") == {"192.0.2.2"}
        monkeypatch.setattr(saved, "save", real)
        await wait_until(harness.saved.exists)


async def test_every_publication_is_saved_in_the_snapshot(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", ["Right"], policy="sequence"))
        await wait_until(lambda: harness.saved.exists() and harness.query_saved("one.example.com") == {"192.0.2.2"})


async def test_last_publication_is_saved_at_shutdown(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(saved, "MIN_DELAY", 3600.0)
    monkeypatch.setattr(saved, "MAX_ADDED_NAMES", 0)  # a smaller change would be saved at once
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.exists)
        await harness.put(given.domain("one.example.com", ["Right"], policy="sequence"))
        assert harness.query_saved("one.example.com") == {"192.0.2.1"}
    assert harness.query_saved("one.example.com") == {"192.0.2.2"}


async def test_unpublished_write_is_saved_at_shutdown(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    begun = threading.Event()
    go_on = threading.Event()

    def slowly(change: SnapshotChange, *, whole: bool = False) -> None:
        begun.set()
        go_on.wait(TIMEOUT)
        Engine.publish(harness.engine, change, whole=whole)

    harness = NodeHarness(tmp_path)
    async with healthy(harness):
        monkeypatch.setattr(harness.engine, "publish", slowly)
        first, two = (
            given.domain(f"{name}.example.com", ["Left"], policy="sequence", ttl=61) for name in ("one", "two")
        )
        await harness.store.write([edit_of(first)], by="a test", why="", at=0.0)
        await wait_until(begun.is_set)
        revision = await harness.store.write([edit_of(two)], by="a test", why="", at=0.0)
        assert await harness.node.answers.revisions.wait_for(revision, published=False, within=TIMEOUT)
        asyncio.get_running_loop().call_soon(go_on.set)
    known = saved.load_state(Journal(harness.saved.with_name(saved.STATE)))[0]
    assert known
    assert known.revision == revision
    assert harness.query_saved("two.example.com") == harness.query("two.example.com") == {"192.0.2.1"}


async def test_save_in_progress_at_shutdown_does_not_mix_with_the_last_save(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    second_has_arrived = threading.Event()
    saves: list[str] = []

    class WatchedLock:
        """Reports that a second thread has to wait for it."""

        def __init__(self) -> None:
            self._lock = threading.Lock()

        def __enter__(self) -> None:
            if not self._lock.acquire(blocking=False):
                second_has_arrived.set()
                self._lock.acquire()

        def __exit__(self, *error: object) -> None:
            self._lock.release()

    def save_until_the_second_arrives(*_: object) -> None:
        saves.append("begun")
        if len(saves) > 1:
            second_has_arrived.set()
        second_has_arrived.wait(TIMEOUT)
        saves.append("ended")

    monkeypatch.setattr(threads, "MAX_WAIT_FOR_TURN", 0)  # other background work need not wait for the first save
    monkeypatch.setattr(saved, "threading", SimpleNamespace(Lock=WatchedLock))
    monkeypatch.setattr(saved, "save", save_until_the_second_arrives)
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(lambda: saves)
        await harness.put(given.domain("one.example.com", ["Right"], policy="sequence"))
    assert saves == ["begun", "ended"] * 2


def test_interrupted_save_leaves_the_old_snapshot_intact(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "snapshot.bin"
    table = given.carriers()
    saved.save(
        SnapshotFile(path), Journal(tmp_path / saved.STATE), lambda: (Snapshot(table.client_classes), SavedState(0, {}))
    )
    old = path.read_bytes()
    config = given.config(two_names())

    def die(*_: object) -> None:
        raise OSError(errno.EIO, "the machine dies here")

    monkeypatch.setattr("os.fsync", die)
    snapshot = Compiler(table).compile(config, given.availability(config)).snapshot
    with pytest.raises(OSError, match="the machine dies here"):
        saved.save(SnapshotFile(path), Journal(tmp_path / saved.STATE), lambda: (snapshot, SavedState(1, {})))
    assert path.read_bytes() == old


DAMAGES = [
    *("", "null\n", "[]\ntrue\n", "[" * 100_000, f"{'[' * 100_000}\ntrue\n", "\udcff\n", "true\n"),
    *(f'["answers","",0,{body}]\ntrue\n' for body in ('{"revision": 1e999, "table": 0}', '{"revision": 1}', "null")),
]


@pytest.mark.parametrize("damage", DAMAGES, ids=[damage[:20] for damage in DAMAGES])
def test_damaged_check_state_does_not_prevent_the_start(
    tmp_path: Path, damage: str, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / saved.STATE
    path.write_bytes(damage.encode(errors="surrogateescape"))
    assert saved.load_state(Journal(path))[0] is None
    assert f"the state of the checks in {path} cannot be used" in capsys.readouterr().out


def test_failed_snapshot_write_uses_no_disk_space(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(_: int) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr("os.fsync", refuse)
    journal = Journal(tmp_path / saved.STATE)
    snapshot = Snapshot(given.carriers().client_classes)
    with pytest.raises(OSError, match="No space left"):
        saved.save(SnapshotFile(tmp_path / "snapshot.bin"), journal, lambda: (snapshot, SavedState(1, {})))
    assert list(tmp_path.iterdir()) == []


async def test_internal_error_in_the_store_does_not_stop_the_node(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def fail(*_: object) -> Contents:
        raise KeyError("an internal error")

    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until((tmp_path / "documents.jsonl").exists)
    again = harness.restarted()
    again.prober.set_result("192.0.2.1", DOWN)
    again.prober.set_result("192.0.2.2", UP)
    monkeypatch.setattr(again.store, "read", fail)
    async with again.running():
        await wait_until(lambda: again.query("one.example.com") == {"192.0.2.2"})
        assert "an internal error" in again.node.because
        monkeypatch.undo()
        await wait_until(lambda: not again.node.problems.present)


async def test_store_that_does_not_respond_is_a_problem(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A hanging disk: no operation fails, and none completes."""
    monkeypatch.setattr(store_session, "SILENCE_TIMEOUT", 0.05)
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.store.hangs = True
        await wait_until(lambda: harness.node.problems.present)
        assert "does not answer" in harness.node.because
        harness.store.hangs = False
        await wait_until(lambda: not harness.node.problems.present)


async def test_a_node_stops_although_its_store_fails_at_the_same_moment(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    running = asyncio.create_task(harness.node.run())
    await harness.first_checks()
    await harness.store.write([edit_of(given.zone())], by="a test", why="", at=0.0)
    harness.store.broken = "the disk is gone"
    running.cancel()
    await asyncio.wait({running}, timeout=TIMEOUT)
    assert running.cancelled()
