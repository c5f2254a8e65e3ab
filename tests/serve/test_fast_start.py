"""A restarted node answers from its saved snapshot while it still loads."""

import asyncio
import signal
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import dns.rcode
import pytest

from tests.support import given
from tests.support.ports import free_port
from trunkline.engine import Engine
from trunkline.health.availability import Availability
from trunkline.lines.embedded import read_data
from trunkline.node.answers.former_table import COPY
from trunkline.node.answers.saved_state import SavedState
from trunkline.node.answers.state_file import STATE, SnapshotFile, save
from trunkline.node.storage.journal import Journal
from trunkline.serve.process import serve_saved_snapshot
from trunkline.snapshot.compile import Compiler
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


@pytest.fixture
def engine() -> Iterator[Engine]:
    made = Engine()
    yield made
    made.stop()


async def write_zones(state: Path, *names: str) -> int:
    """Writes these zones to the store; returns the revision."""
    store = SqliteStore.open(state / "store.sqlite")
    edits = [edit_of(given.zone(name)) for name in names]
    revision = await store.write(edits, by="a test", why="", at=0.0)
    await store.close()
    return revision


async def save_state(state: Path) -> None:
    """The state folder of a node that published everything in its store, and ended."""
    revision = await write_zones(state, "example.com")
    config = given.config(given.zone("example.com"))
    snapshot = Compiler(given.carriers()).compile(config, Availability.of(config, {})).snapshot
    save(SnapshotFile(state / "snapshot.bin"), Journal(state / STATE), lambda: (snapshot, SavedState(revision, {})))
    (state / COPY).write_bytes(read_data("table.zlib"))


def answers(engine: Engine) -> bool:
    answer = engine.answer(dns.message.make_query("example.com", "SOA").to_wire(), "127.0.0.1")
    assert answer is not None
    return dns.message.from_wire(answer).rcode() == dns.rcode.NOERROR


async def test_saved_snapshot_is_served_if_it_has_the_current_documents(tmp_path: Path, engine: Engine) -> None:
    await save_state(tmp_path)
    assert serve_saved_snapshot(engine, tmp_path)
    assert answers(engine)


async def test_saved_snapshot_is_served_if_the_state_does_not_say_its_length(tmp_path: Path, engine: Engine) -> None:
    await save_state(tmp_path)
    (tmp_path / STATE).write_text('["answers","",0,{"revision":1,"table":0}]\n["held","",0,null]\ntrue\n')
    assert serve_saved_snapshot(engine, tmp_path)
    assert answers(engine)


async def test_snapshot_older_than_the_store_is_not_served(tmp_path: Path, engine: Engine) -> None:
    await save_state(tmp_path)
    await write_zones(tmp_path, "example.net")
    assert not serve_saved_snapshot(engine, tmp_path)
    assert not answers(engine)


@pytest.mark.parametrize("number", ["1", "1e999"])
async def test_snapshot_of_another_line_table_is_not_served(tmp_path: Path, engine: Engine, number: str) -> None:
    await save_state(tmp_path)
    (tmp_path / "lines").mkdir()
    (tmp_path / "lines" / "in_use.json").write_text(f'{{"current": {number}}}')
    assert not serve_saved_snapshot(engine, tmp_path)


async def test_without_a_store_the_saved_documents_decide(tmp_path: Path, engine: Engine) -> None:
    await save_state(tmp_path)
    (tmp_path / "store.sqlite").unlink()
    (tmp_path / "documents.jsonl").write_text('["zone","example.com",1,{}]\n1\n')
    assert serve_saved_snapshot(engine, tmp_path)


async def test_snapshot_without_the_last_health_change_is_not_served(tmp_path: Path, engine: Engine) -> None:
    await save_state(tmp_path)
    journal = Journal(tmp_path / STATE)
    journal.append((), end=False)
    assert not serve_saved_snapshot(engine, tmp_path)
    journal.append((), end=True)
    assert serve_saved_snapshot(engine, tmp_path)


def test_slow_imports_follow_the_first_answer() -> None:
    """Documents and the API take most of a second to import. Only Typer, which reads the options, uses Pydantic."""
    modules = "trunkline.local_commands, trunkline.serve.process"
    loaded = f"import sys, {modules}; print(*sorted({{name.partition('.')[0] for name in sys.modules}}))"
    found = subprocess.run([sys.executable, "-c", loaded], capture_output=True, text=True, check=True).stdout.split()
    assert not {"pydantic", "pydantic_core", "fastapi", "asyncio", "structlog", "rich"} & set(found)


@pytest.mark.parametrize("file", ["state.jsonl", "snapshot.bin", "store.sqlite"])
@pytest.mark.parametrize("content", [None, b"", b"[]", b"this is something else", b"[" * 200_000])
async def test_missing_or_damaged_files_raise_no_error(
    tmp_path: Path, engine: Engine, file: str, content: bytes | None
) -> None:
    await save_state(tmp_path)
    (tmp_path / file).unlink()
    if content is not None:
        (tmp_path / file).write_bytes(content)
    assert not serve_saved_snapshot(engine, tmp_path)
    assert not answers(engine)


@contextmanager
def starting(state: Path, program: Sequence[str] = ("-m", "trunkline")) -> Iterator[subprocess.Popen[bytes]]:
    """A node that answers from its saved snapshot, and still loads. `program` is what Python runs."""
    port = free_port()
    query = dns.message.make_query("example.com", "SOA")
    answer = None
    options = ["--dns", f"127.0.0.1:{port}", "--http", "127.0.0.1:0", "--state", str(state)]
    command = [sys.executable, *program, "serve", *options]
    with subprocess.Popen(command, stderr=subprocess.PIPE, start_new_session=True) as process:
        while not answer and process.poll() is None:
            with suppress(dns.exception.Timeout, OSError):
                answer = dns.query.udp(query, "127.0.0.1", timeout=0.1, port=port)
        try:
            yield process
        finally:
            process.terminate()
            process.communicate()


def test_sigterm_while_loading_exits_with_code_0(tmp_path: Path) -> None:
    asyncio.run(save_state(tmp_path))
    with starting(tmp_path) as process:
        pass
    assert process.returncode == 0


SIGTERM_IN_A_CALLBACK = """
import os, signal, weakref
from trunkline.__main__ import main
from trunkline.serve import process

def serve_and_stop(engine, state, serve=process.serve_saved_snapshot):
    serve(engine, state)
    deleted = set()
    reference = weakref.ref(deleted, lambda _: os.kill(os.getpid(), signal.SIGTERM))
    del deleted

process.serve_saved_snapshot = serve_and_stop
main()
"""


@pytest.mark.slow
def test_sigterm_is_not_lost_in_a_callback(tmp_path: Path) -> None:
    """Each import has such callbacks, and Python ignores exceptions in them."""
    asyncio.run(save_state(tmp_path))
    command = [sys.executable, "-c", SIGTERM_IN_A_CALLBACK, "serve", "--dns", f"127.0.0.1:{free_port()}"]
    options = ["--http", "127.0.0.1:0", "--state", str(tmp_path)]
    ended = subprocess.run([*command, *options], capture_output=True, timeout=60, start_new_session=True)
    assert (ended.returncode, ended.stderr) == (0, b"")


@pytest.mark.slow
def test_sighup_while_loading_is_ignored(tmp_path: Path) -> None:
    asyncio.run(save_state(tmp_path))
    with starting(tmp_path) as process:
        process.send_signal(signal.SIGHUP)
        assert process.stderr
        assert b"DNS on" in process.stderr.readline()
    assert process.returncode == 0


PRINTS_ITS_MODULES = """
import sys
from trunkline.__main__ import main
from trunkline.runtime import memory as gc_tuning
gc_tuning.tune_gc = lambda: sys.exit(" ".join(sys.modules))
main()
"""


@pytest.mark.slow
def test_node_does_not_load_what_it_does_not_use(tmp_path: Path) -> None:
    options = ["--dns", f"127.0.0.1:{free_port()}", "--http", "127.0.0.1:0", "--state", str(tmp_path)]
    command = [sys.executable, "-c", PRINTS_ITS_MODULES, "serve", *options]
    loaded = set(subprocess.run(command, stderr=subprocess.PIPE, text=True, timeout=60).stderr.split())
    assert "fastapi" in loaded
    assert not {"rich", "pygments", "yaml"} & loaded


SIGHUP_AT_FAST_START = """
import os, signal
from trunkline.__main__ import main
from trunkline.serve import process
process.serve_saved_snapshot = lambda *_: os.kill(os.getpid(), signal.SIGHUP)
main()
"""


@pytest.mark.slow
def test_sighup_at_the_first_answer_is_ignored(tmp_path: Path) -> None:
    asyncio.run(save_state(tmp_path))
    with starting(tmp_path, ["-c", SIGHUP_AT_FAST_START]) as process:
        assert process.poll() is None
    assert process.returncode == 0
