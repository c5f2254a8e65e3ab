"""Writes files so that they survive a crash, and gives files that root writes to the owner of their folder."""

import os
from collections.abc import Iterable
from functools import partial
from pathlib import Path

PRIVATE_MODE = 0o600
"""Only the owner may read and write. Many files of a node contain keys and passwords."""

PUBLIC_MODE = 0o666
"""The umask decides who may read and write."""


def write_whole(
    path: Path, content: bytes | Iterable[bytes], *, mode: int = PRIVATE_MODE, sync_name: bool = False
) -> None:
    """Replaces a file in one step, so that it has either its old or its new content. Raises OSError.

    Without `sync_name`, a power failure soon afterwards may bring back the old content.
    """
    write_beside(path, content, mode=mode).replace(path)
    if sync_name:
        sync_folder(path.parent)


def write_beside(path: Path, content: bytes | Iterable[bytes], *, mode: int = PRIVATE_MODE) -> Path:
    """Writes a temporary file next to `path`, and returns its path. Raises OSError.

    If the disk is full, the partial file is deleted, so that it does not take space from the store.
    """
    beside = path.with_suffix(".new")
    beside.unlink(missing_ok=True)  # a file that a crash left behind may have another mode, or be a link
    try:
        write_new(beside, content, mode=mode)
    except OSError:
        beside.unlink(missing_ok=True)
        raise
    return beside


def write_new(path: Path, content: bytes | Iterable[bytes], *, mode: int = PRIVATE_MODE) -> None:
    """Creates a file, and waits until its content is on the disk. Raises OSError, also if the file exists."""
    with open(path, "xb", opener=partial(os.open, mode=mode)) as file:
        file.writelines([content] if isinstance(content, bytes) else content)
        file.flush()
        os.fsync(file.fileno())


def sync_folder(folder: Path) -> None:
    """Makes the names of new and renamed files in a folder survive a crash."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def sync_tree(folder: Path) -> None:
    """Makes a folder and all that is in it survive a crash."""
    for path in (*folder.rglob("*"), folder):
        sync_folder(path)  # works for a file too


def give_to_owner_of(folder: Path, path: Path) -> None:
    """If root runs this, gives `path` and all below it to the owner of `folder`, such as the user of a service."""
    if os.geteuid() != 0:
        return
    owner = folder.stat()
    below = path.rglob("*") if path.is_dir() and not path.is_symlink() else ()
    for entry in (*below, path):
        os.chown(entry, owner.st_uid, owner.st_gid, follow_symlinks=False)
