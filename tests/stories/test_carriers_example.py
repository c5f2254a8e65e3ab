"""`make carriers` in a terminal: real packets between network namespaces, and the keys that its page describes."""

import os
import pty
import re
import select
import subprocess
import sys
import time
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def rows_of(text):
    return [line.split() for line in re.findall(r"^ (?:mobile|telecom|unicom) .*", text, re.MULTILINE)]


def wait_for(terminal, process, wanted):
    """Until the last table that was drawn has these rows."""
    shown = ""
    deadline = time.monotonic() + 120
    while rows_of(re.sub(r"\x1b\[[0-9;?]*[a-zA-Z]", "", shown))[-3:] != wanted:
        if "network namespaces cannot be created" in shown or "install iproute2" in shown:
            pytest.skip(shown)
        assert time.monotonic() < deadline, shown
        if select.select([terminal], [], [], 1)[0]:
            shown = shown[-10_000:] + os.read(terminal, 65536).decode(errors="replace")
        else:
            assert process.poll() is None, shown


def test_only_the_users_on_the_cut_path_move_and_without_by_line_they_are_stuck():
    cut = rows_of((ROOT / "docs" / "agents.md").read_text())
    whole = [["mobile", "1", "ok", "2", "ok", "3", "ok", "server-mobile"], *cut[1:]]
    stuck = [[*cut[0][:-1], "server-mobile:", "unreachable"], *cut[1:]]
    terminal, other_end = pty.openpty()
    command = [sys.executable, ROOT / "examples" / "carriers" / "run.py"]
    environment = {"COLUMNS": "120", "TERM": "xterm"}
    with subprocess.Popen(command, stdin=other_end, stdout=other_end, stderr=other_end, env=environment) as process:
        try:
            wait_for(terminal, process, whole)
            for key, table in ((b"1", cut), (b"b", stuck), (b"0", whole)):
                os.write(terminal, key)
                wait_for(terminal, process, table)
            os.write(terminal, b"q")
            assert process.wait(30) == 0
        finally:
            process.terminate()
            os.close(terminal)
            os.close(other_end)
