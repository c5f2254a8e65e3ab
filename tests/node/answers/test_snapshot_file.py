"""The snapshot file: after an interrupted write it loads as the last complete snapshot."""

import errno
import os
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import answered
from trunkline.engine import Engine
from trunkline.node.answers.state_file import SnapshotFile
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.snapshot import Snapshot

NAME = "gtm.example.com"
CONFIG = given.config(
    given.zone("example.com"),
    given.monitor(),
    given.address("one", "192.0.2.1", monitors=["web"]),
    given.address("other", "192.0.2.2"),
    given.pool("P", ["one", "other"], policy="sequence"),
    given.domain(NAME, ["P"]),
)
COMPILER = Compiler(given.carriers())
ALL_UP = COMPILER.compile(CONFIG, given.availability(CONFIG))
ALL_DOWN = COMPILER.recompile(ALL_UP, CONFIG, given.availability(CONFIG, ["one"]), CONFIG.access_domains)


def read(path: Path) -> set[str]:
    engine = Engine()
    engine.publish_bytes(path.read_bytes())
    return answered(engine, NAME)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "snapshot.bin"


def saved(path: Path, *snapshots: Snapshot) -> SnapshotFile:
    file = SnapshotFile(path)
    for snapshot in snapshots:
        file.keep(snapshot)
    return file


def test_changes_are_appended(path: Path) -> None:
    file = saved(path, ALL_UP.snapshot)
    before = path.read_bytes()
    assert read(path) == {"192.0.2.1"}
    file.keep(ALL_DOWN.snapshot)
    assert read(path) == {"192.0.2.2"}
    assert path.read_bytes().startswith(before)
    assert path.stat().st_size < len(before) * 1.5


def test_file_with_an_incomplete_last_change_loads_the_state_before_it(path: Path) -> None:
    file = saved(path, ALL_UP.snapshot)
    size = path.stat().st_size
    file.keep(ALL_DOWN.snapshot)
    both = path.read_bytes()
    for end in range(size, len(both)):
        path.write_bytes(both[:end])
        assert read(path) == {"192.0.2.1"}
    for end in range(size, len(both.rstrip(b"\0"))):  # the space was allocated, but not completely written
        path.write_bytes(both[:end].ljust(len(both), b"\0"))
        assert read(path) == {"192.0.2.1"}


def test_many_changes_add_at_most_half_the_file_size(path: Path) -> None:
    file = saved(path, ALL_UP.snapshot)
    size = path.stat().st_size
    for number in range(200):
        file.keep((ALL_DOWN, ALL_UP)[number % 2].snapshot)
        assert path.stat().st_size <= 1.5 * size
    assert read(path) == {"192.0.2.1"}


def test_only_the_owner_can_read_the_file(path: Path) -> None:
    path.with_suffix(".new").touch(0o644)  # left over from a crash
    path.touch(0o644)
    saved(path, ALL_UP.snapshot, ALL_DOWN.snapshot)
    assert path.stat().st_mode & 0o777 == 0o600


def test_nothing_is_appended_to_a_file_of_another_process(path: Path) -> None:
    file = saved(path, ALL_UP.snapshot)
    saved(path, Snapshot(given.carriers().client_classes))
    file.keep(ALL_DOWN.snapshot)
    assert read(path) == {"192.0.2.2"}


def test_full_disk_leaves_the_old_snapshot_and_the_next_save_is_complete(
    path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = saved(path, ALL_UP.snapshot)
    before = path.read_bytes()

    def refuse(_: int) -> None:
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    with monkeypatch.context() as patched:
        patched.setattr("os.fsync", refuse)
        with pytest.raises(OSError, match="No space left"):
            file.keep(ALL_DOWN.snapshot)
    assert path.read_bytes() == before
    file.keep(ALL_DOWN.snapshot)
    assert read(path) == {"192.0.2.2"}
