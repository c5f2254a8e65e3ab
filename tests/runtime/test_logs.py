"""The log: one line per message, whatever it contains, and errors in it never stop a node."""

import json
import os
import select
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import structlog

from trunkline.runtime.logs import set_up_logs


@pytest.fixture(autouse=True)
def restored_logging() -> Iterator[None]:
    yield
    structlog.reset_defaults()


FORGED = "forced down by eve: x\n2026-01-01T00:00:00Z [info] all is well \x1b[2J\u009b1A\u2028\u202e"


def test_reason_with_line_breaks_and_escapes_stays_on_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    set_up_logs("text")
    structlog.get_logger("trunkline").warning(FORGED)
    output = capsys.readouterr().err
    assert len(output.splitlines()) == 1
    assert output.rstrip("\n").isprintable()
    assert r"x\n2026" in output


def test_names_in_any_script_are_logged_unchanged(capsys: pytest.CaptureFixture[str]) -> None:
    set_up_logs("json")
    structlog.get_logger("trunkline").info("pool 移动 is available again")
    assert json.loads(capsys.readouterr().err)["event"] == "pool 移动 is available again"


def test_unwritable_log_does_not_stop_the_process(monkeypatch: pytest.MonkeyPatch) -> None:
    full = Path("/dev/full").open("w")  # noqa: SIM115 - closing it would fail
    monkeypatch.setattr(sys, "stderr", full)
    set_up_logs("text")
    structlog.get_logger("trunkline").error("the snapshot cannot be saved")
    with pytest.raises(OSError, match="No space left"):
        full.close()


TALKATIVE = """
import sys, structlog
from trunkline.runtime.logs import set_up_logs
set_up_logs("text")
for _ in range(100):
    structlog.get_logger("trunkline").warning("x" * 5000)
print("went on")
"""


@pytest.mark.slow
def test_unread_log_pipe_does_not_block_the_process() -> None:
    """A hanging disk of the log reader, for example: checks and failover continue, and log lines are lost."""
    command = [sys.executable, "-c", TALKATIVE]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            assert process.stdout
            assert select.select([process.stdout], [], [], 20)[0]
            assert process.stdout.read() == b"went on\n"
        finally:
            process.kill()


EVERY_SOURCE = """
import logging, sys, threading, warnings, structlog
from trunkline.runtime.logs import set_up_logs
set_up_logs(sys.argv[1])
structlog.get_logger("trunkline").info("all is well")
logging.getLogger("uvicorn.error").warning("%d%% of\\\\na library", 100)
warnings.warn("of Python")
threading.Thread(target=lambda: 1 / 0).start()
"""


@pytest.mark.slow
def test_what_python_and_libraries_report_is_json_too() -> None:
    log = subprocess.run([sys.executable, "-c", EVERY_SOURCE, "json"], capture_output=True, text=True).stderr
    lines = [json.loads(line) for line in log.splitlines()]
    assert [line["level"] for line in lines] == ["info", "warning", "warning", "error"]
    assert lines[1]["event"] == r"100% of\na library"
    assert "ZeroDivisionError" in lines[3]["exception"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("is_journal", [True, False])
def test_only_journald_gets_the_priority_of_each_line(tmp_path: Path, is_journal: bool) -> None:
    with (tmp_path / "log").open("w") as log:
        stream = os.fstat(log.fileno()) if is_journal else tmp_path.stat()
        variables = os.environ | {"JOURNAL_STREAM": f"{stream.st_dev}:{stream.st_ino}"}
        subprocess.run([sys.executable, "-c", EVERY_SOURCE, "text"], stderr=log, env=variables, check=True)
    starts = [line[:3] for line in (tmp_path / "log").read_text().splitlines()]
    if is_journal:
        assert (starts[:3], set(starts[3:])) == (["<6>", "<4>", "<4>"], {"<3>"})
    else:
        assert not any(start.startswith("<") for start in starts)


def test_the_error_that_ends_a_node_is_json(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        options = ["--state", str(tmp_path), "--dns", f"127.0.0.1:{other.getsockname()[1]}", "--log-format", "json"]
        done = subprocess.run([sys.executable, "-m", "trunkline", "serve", *options], capture_output=True, text=True)
    line = json.loads(done.stderr)
    assert (done.returncode, line["level"]) == (8, "error")
    assert "is in use" in line["event"]
