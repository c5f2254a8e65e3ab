"""The store cannot be read when the node starts."""

import shutil

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

GARBAGE = b"this is no database, and never was" * 200


def run(bed: Testbed) -> None:
    """The node uses the documents that it saved last, until the store is restored."""
    bed.start()
    bed.fail("unicom", "refuses")
    bed.hold(3)
    kept = bed.folder / "kept"
    kept.mkdir()

    def damage() -> None:
        for file in bed.state.glob("store.sqlite*"):
            shutil.move(file, kept / file.name)
        (bed.state / "store.sqlite").write_bytes(GARBAGE)

    bed.restart(meanwhile=damage)
    bed.hold(2)
    bed.fail_over()
    bed.recover("unicom")
    bed.expect_problem("store")
    bed.hold(5)
    (bed.state / "store.sqlite").unlink()
    for file in sorted(kept.iterdir(), reverse=True):  # the database last: the node looks for it
        shutil.move(file, bed.state / file.name)
    bed.note("the store is back")
    bed.expect_no_problem("store")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("the store is unreadable at the start", run)
