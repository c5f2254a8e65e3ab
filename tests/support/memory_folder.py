"""Keeps the temporary files of the quick tests, and of the short form of all tests, in memory.

A store waits for the disk at every write, which takes a quarter of the time of the tests that have one. The long form
of `make test-all` runs the same tests on the disk.
"""

import os
import shutil
import tempfile
from functools import partial

import pytest

MEMORY = "/dev/shm"
MIN_FREE_BYTES = 2 << 30


def keep_files_in_memory(config: pytest.Config) -> None:
    """Puts `tmp_path` into a folder in memory, which is removed after the run. Does nothing if there is none."""
    if config.option.basetemp is None and has_memory_folder():
        config.option.basetemp = tempfile.mkdtemp(prefix="trunkline-tests-", dir=MEMORY)
        config.add_cleanup(partial(shutil.rmtree, config.option.basetemp, ignore_errors=True))


def has_memory_folder() -> bool:
    """In a container the folder is usually small, and the scripts that tests write cannot be run from it."""
    if not os.access(MEMORY, os.W_OK):
        return False
    return shutil.disk_usage(MEMORY).free >= MIN_FREE_BYTES and not os.statvfs(MEMORY).f_flag & os.ST_NOEXEC
