"""Some of the changes that `make secondaries` makes."""

from pathlib import Path
from tempfile import TemporaryDirectory

from tests.secondaries.bed import run

SEED = 1
CHANGES = 25


def test_four_name_servers_stay_equal_through_random_changes() -> None:
    """The path of the folder must be short, because it contains sockets."""
    with TemporaryDirectory() as folder:
        report = run(SEED, CHANGES, Path(folder))
    assert report.differences == [], f"repeat it: make secondaries SEED={SEED} CHANGES={CHANGES}"
