"""The file system of the store becomes read-only, as Linux does after a disk error."""

from pathlib import Path

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has, run
from tests.faults.testbed.testbed import Testbed

MEGABYTES = 100
"""A state folder has 23 MB. Saving its snapshot takes 11 more, and so may a save that the error interrupts."""


def read_only(bed: Testbed) -> None:
    """An ext4 file system in a file; `abort` is the mount option by which such an error is tried out."""
    image = bed.folder / "disk.img"
    with image.open("wb") as disk:
        disk.truncate(MEGABYTES << 20)
    run("mkfs.ext4", "-q", image)
    bed.state.mkdir()
    run("mount", "-o", "loop", image, bed.state)
    bed.start()
    run("mount", "-o", "remount,abort", bed.state)
    bed.note("the file system is read-only")
    bed.fail_over()
    bed.expect_problem("store")
    bed.hold(5)

    bed.recover_all()  # which the next start cannot know: nothing could be saved

    def repair() -> None:
        run("umount", bed.state)
        run("mount", "-o", "loop", image, bed.state)

    bed.restart(meanwhile=repair)
    bed.expect_no_problem("store")
    bed.fail_over()


def missing() -> str:
    """Of what such a file system needs."""
    return has("mkfs.ext4")() or ("" if Path("/dev/loop-control").exists() else "there are no loop devices")


FAULT = Fault("the store's file system is read-only", read_only, missing)
