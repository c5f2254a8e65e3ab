"""Sorting in steps gives the same list as sorted()."""

import random

import pytest

from trunkline.documents.containers.index import in_order
from trunkline.documents.containers.large_sort import STEP_SIZE, sorted_in_steps


@pytest.mark.parametrize("count", [0, 1, STEP_SIZE, 3 * STEP_SIZE + 5])
def test_the_result_is_that_of_sorted(count):
    chance = random.Random(count)
    keys = [(chance.choice(["pool", "address"]), f"n{chance.randrange(9 * STEP_SIZE)}") for _ in range(count)]
    assert sorted_in_steps(keys) == in_order(keys) == sorted(keys)
