"""Runs a verbose pip, and shows only what it is doing and for how long: `python show_progress.py COMMAND ...`.

A terminal gets one line that changes, a log a line now and then. If the command fails, the end of its output follows.
"""

import re
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

STEP = re.compile(r"^\s*((?:Collecting|Downloading|Downloaded|Compiling) [\w.-]+|Installing [a-z ]+[a-z])", re.M)
LINES_OF_FAILURE = 80


def main(command: list[str]) -> int:
    """Returns the exit code of the command."""
    began = time.monotonic()
    is_terminal = sys.stdout.isatty()
    with tempfile.NamedTemporaryFile() as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        while process.returncode is None:
            with suppress(subprocess.TimeoutExpired):
                process.wait(1 if is_terminal else 15)
            output = Path(log.name).read_text(errors="replace")
            step = _step(output, process.returncode)
            line = f"{time.monotonic() - began:4.0f} s  {step[:70]}"
            print(f"\r\x1b[K{line}" if is_terminal else f"{line}\n", end="", flush=True)
    if is_terminal:
        print()
    if process.returncode:
        print(*output.splitlines()[-LINES_OF_FAILURE:], sep="\n", file=sys.stderr)
    return process.returncode


def _step(output: str, exit_code: int | None) -> str:
    """What the command is doing, or how it ended."""
    if exit_code is not None:
        return "Done" if exit_code == 0 else "Failed"
    steps = STEP.findall(output)
    return steps[-1] if steps else "Starting"


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
