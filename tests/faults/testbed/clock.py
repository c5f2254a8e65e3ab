"""A clock for one process, from libfaketime. The monotonic clock continues, as on a real machine."""

import os
from collections.abc import Mapping
from pathlib import Path

PATCH = Path(__file__).parent / "with_clock"
"""A folder with what Python needs to run with it."""


class Clock:
    """`file` has the difference from the real time; processes with this `environment` follow it."""

    def __init__(self, file: Path) -> None:
        self._file = file
        self.set(0)

    @property
    def environment(self) -> Mapping[str, str]:
        """The variables that make a process use it."""
        return {
            "LD_PRELOAD": str(library()),
            "FAKETIME_TIMESTAMP_FILE": str(self._file),
            "FAKETIME_CACHE_DURATION": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "NO_FAKE_STAT": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",  # it would let waiting threads spin
            "PYTHONPATH": os.pathsep.join(filter(None, (str(PATCH), os.environ.get("PYTHONPATH")))),
        }

    def set(self, seconds: int) -> None:
        """From now on it is this far from the real time."""
        draft = self._file.with_suffix(".new")
        draft.write_text(f"{seconds:+}\n")
        draft.rename(self._file)


def library() -> Path | None:
    """That of Debian's package libfaketime, for programs with threads."""
    return next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
