"""Makes changes on disk survive a crash, and gives files that root writes to the owner of their folder."""

from __future__ import annotations

import os
from pathlib import Path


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
