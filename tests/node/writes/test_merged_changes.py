"""Which of the unwritten changes of several nodes counts."""

from itertools import permutations

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.node.storage.unwritten_changes import SYSTEM_USER, StoredVersion, UnwrittenChange, UnwrittenChanges

KEY = ("override", "left")
DRAIN = given.override("left", "drain")
UP = given.override("left", "up")
STORED = Config.of([given.address("left")], revision=5)


def made(*steps: tuple[Document | None, float]) -> UnwrittenChange:
    """The change of a node at which these versions were made at these times."""
    changes = UnwrittenChanges()
    for document, at in steps:
        changes.add({KEY: document}, STORED, by="ann", why="", at=at)
    return changes.by_key[KEY]


def test_the_latest_change_counts_in_whatever_order_they_arrive() -> None:
    for arrivals in permutations([made((DRAIN, 1)), made((UP, 2)), made((DRAIN, 1), (None, 3))]):
        changes = UnwrittenChanges()
        config = STORED
        for change in arrivals:
            changes.merge([change], config)
            config = changes.applied_to(config)
        assert not config.overrides


def test_an_undrain_at_a_node_with_a_slow_clock_ends_the_drain_that_it_knows() -> None:
    drain = made((DRAIN, 100))
    changes = UnwrittenChanges()
    changes.merge([drain], STORED)
    changes.add({KEY: None}, changes.applied_to(STORED), by="bob", why="", at=40)
    assert changes.by_key[KEY].stamp > drain.stamp


@pytest.mark.parametrize(
    ("stored", "stays"),
    [
        pytest.param(StoredVersion(UP, 5, "bob"), True, id="a write that its author knew"),
        pytest.param(StoredVersion(UP, 6, "bob"), False, id="a later write"),
        pytest.param(StoredVersion(DRAIN, 6, "ann"), False, id="the change itself"),
        pytest.param(StoredVersion(None, 6, "bob"), False, id="a later undrain"),
        pytest.param(StoredVersion(None, 6, SYSTEM_USER), True, id="the expiry of an earlier override"),
    ],
)
def test_a_write_to_the_store_can_end_a_change_for_good(stored: StoredVersion, stays: bool) -> None:
    drain = made((DRAIN, 1))
    changes = UnwrittenChanges()
    changes.merge([drain], STORED)
    config = changes.applied_to(STORED)
    changes.note_stored(KEY, stored)
    config = changes.applied_to(config)
    assert not changes.merge([drain], config)
    assert bool(changes.by_key) == stays
    assert config.overrides.get("left") == (DRAIN if stays else stored.document)


@pytest.mark.parametrize(("deleted_by", "stays"), [(SYSTEM_USER, True), ("bob", False)])
def test_the_history_decides_about_a_renewed_drain_that_the_store_has_lost(deleted_by: str, stays: bool) -> None:
    before = Config.of([given.address("left"), given.override("left", "drain", expires=100)], revision=5)
    changes = UnwrittenChanges()
    changes.add({KEY: DRAIN}, before, by="ann", why="", at=1)
    read_again = Config.of([given.address("left")], revision=6)
    changes.note_all_stored(read_again)
    config = changes.applied_to(read_again)
    assert config.overrides["left"] == DRAIN
    changes.note_stored(KEY, StoredVersion(None, 6, deleted_by))
    assert ("left" in changes.applied_to(config).overrides) == stays
