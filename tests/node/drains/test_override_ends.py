"""An override lasts as long as an operator wanted, whatever the clocks of the nodes say."""

from collections.abc import Callable, Mapping
from typing import Any

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.editing.rename import renamed
from trunkline.node.loops.loop import Now
from trunkline.node.loops.overrides import OverrideEnds

FIVE_MINUTES = 300.0
TEN = 600.0
WRITTEN = 1_800_000_000.0
"""The true time."""


class Ends:
    """The loop, with clocks that a test controls."""

    def __init__(self, earliest: Callable[[], float | None], monotonic: Callable[[], float]) -> None:
        no_documents: Any = None
        self._loop = OverrideEnds(no_documents)
        self._earliest = earliest
        self._monotonic = monotonic

    def remaining(self, config: Config) -> Mapping[str, float]:
        return self._loop.remaining(config, Now(0.0, self._monotonic(), self._earliest()))


def config(revision: int, ahead: float = 0.0) -> Config:
    """With an override that a node wrote whose clock is ahead."""
    since = WRITTEN + ahead
    override = given.override("left", "down", since=since, expires=since + FIVE_MINUTES)
    return Config().changed([given.address("left"), override], [], revision)


@pytest.mark.parametrize("writer", [-TEN, 0.0, TEN])
@pytest.mark.parametrize("earliest", [-TEN, 0.0, TEN, None])
def test_duration_is_measured_from_when_the_override_was_written(writer: float, earliest: float | None) -> None:
    clock = 50.0
    ends = Ends(lambda: None if earliest is None else WRITTEN + earliest, lambda: clock)
    ends.remaining(Config(1))
    assert ends.remaining(config(2, writer)) == {"left": FIVE_MINUTES}
    clock += FIVE_MINUTES - 1
    assert ends.remaining(config(2, writer)) == {"left": 1}
    clock += 1
    assert ends.remaining(config(2, writer)) == {"left": 0}


@pytest.mark.parametrize(
    ("earliest", "expected"),
    [(200.0, 100.0), (FIVE_MINUTES + 1, -1.0), (-TEN, FIVE_MINUTES), (None, FIVE_MINUTES)],
    ids=["still there", "over during the downtime", "a clock is wrong", "no other clock is known yet"],
)
def test_after_a_restart_the_clock_that_is_furthest_behind_counts(earliest: float | None, expected: float) -> None:
    ends = Ends(lambda: None if earliest is None else WRITTEN + earliest, lambda: 0.0)
    assert ends.remaining(config(1)) == {"left": expected}


@pytest.mark.parametrize("earliest", [0.0, None])
def test_an_end_that_is_added_later_does_not_count_from_then(earliest: float | None) -> None:
    clock = 0.0
    ends = Ends(lambda: None if earliest is None else WRITTEN + clock, lambda: clock)
    ends.remaining(Config(1))
    assert ends.remaining(config(2).changed([given.override("left", "down", since=WRITTEN)], [], 2)) == {}
    clock += FIVE_MINUTES - 5
    assert ends.remaining(config(3)) == {"left": 5}


def test_an_override_keeps_its_end_when_its_address_is_renamed() -> None:
    clock = 0.0
    ends = Ends(lambda: None, lambda: clock)
    ends.remaining(Config(1))
    ends.remaining(config(2))
    clock += 100
    _, changes = renamed(config(2), ("address", "left"), "right")
    assert ends.remaining(config(2).changed(changes.values(), changes.keys(), 3)) == {"right": FIVE_MINUTES - 100}


def test_same_override_for_longer_has_begun_before() -> None:
    clock = 0.0
    ends = Ends(lambda: None, lambda: clock)
    ends.remaining(Config(1))
    ends.remaining(config(2))
    clock += 100
    longer = given.override("left", "down", since=WRITTEN, expires=WRITTEN + TEN)
    assert ends.remaining(config(2).changed([longer], [], 3)) == {"left": TEN - 100}
