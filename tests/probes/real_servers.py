"""Redis, Exim and nginx as processes on loopback, and the monitors that the manual shows for them."""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.reading.read import read_texts

DOCS = Path(__file__).parents[2] / "docs"


def from_the_manual(name: str, page: str = "monitors.md") -> Monitor:
    """The monitor of this name in the examples of a page, with a timeout that a busy machine can meet."""
    blocks = re.findall(r"```yaml\n(monitors:.*?)```", (DOCS / page).read_text(), re.DOTALL)
    (block,) = [block for block in blocks if re.search(rf"name: {name}[,\n]", block)]
    (monitor,) = [parsed.document for parsed in read_texts([(page, block)]) if parsed.document.name == name]
    assert isinstance(monitor, Monitor)
    return monitor.model_copy(update={"timeout": 30})


def program(name: str) -> str:
    """The path of a program. Skips the test if it is not installed."""
    path = shutil.which(name) or shutil.which(name, path="/usr/sbin")
    if path is None:
        pytest.skip(f"{name} is not installed: run `make tools`")
    return path


@contextmanager
def running_server(command: Sequence[str], port: int, log: Path) -> Iterator[None]:
    """A process that listens on this port of 127.0.0.1 during the block. Its output goes to `log`."""
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:
            eventually(lambda: process.poll() is not None or _is_listening(port))
            assert process.poll() is None, log.read_text()
            yield
        finally:
            process.kill()
            process.wait(TIMEOUT)


def _is_listening(port: int) -> bool:
    """Looks at the kernel's table, because a connection would appear in the server's log."""
    local = f"{int.from_bytes(socket.inet_aton('127.0.0.1'), 'little'):08X}:{port:04X}"
    return f"{local} 00000000:0000 0A" in Path("/proc/net/tcp").read_text()
