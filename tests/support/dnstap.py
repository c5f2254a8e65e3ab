"""Real receivers and readers of dnstap, and the example that prints the line."""

import json
import runpy
import shutil
import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tests.support.waiting import TIMEOUT

EXAMPLES = Path(__file__).parents[2] / "examples" / "dnstap"
TO_JSON = runpy.run_path(str(EXAMPLES / "to_json.py"))

needs_readers = pytest.mark.skipif(
    not all(map(shutil.which, ("dnstap", "dnstap-read", "fstrm_capture"))),
    reason="needs dnstap, dnstap-read and fstrm_capture: `make tools` installs them",
)


def frames(file: Path) -> list[bytes]:
    with file.open("rb") as stream:
        return list(TO_JSON["data_frames"](stream))


def entries(file: Path) -> list[dict[str, Any]]:
    """The messages as the example prints them."""
    return [TO_JSON["entry_of"](frame) for frame in frames(file)]


def _output(*command: str | Path) -> list[str]:
    return subprocess.run(command, capture_output=True, text=True, check=True, timeout=TIMEOUT).stdout.splitlines()


def read_with_bind(file: Path, *options: str) -> list[str]:
    """The output of BIND's reader: without options, a line for each message."""
    return _output("dnstap-read", *options, file)


def read_with_reference(file: Path) -> list[dict[str, Any]]:
    """The messages as the reference reader prints them."""
    return [json.loads(line) for line in _output("dnstap", "-r", file, "-j")]


def capture_command(file: Path, *listen: str) -> list[str]:
    return ["fstrm_capture", "-t", "protobuf:dnstap.Dnstap", "-w", str(file), *listen]


@contextmanager
def receiving(command: Sequence[str]) -> Iterator[subprocess.Popen[bytes]]:
    """A receiver, which has written its file when the block is left."""
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.send_signal(signal.SIGCONT)
            process.send_signal(signal.SIGINT)
            try:
                process.wait(TIMEOUT)
            finally:
                process.kill()
