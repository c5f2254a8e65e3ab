"""Some stories of `make previews DRAINS=1`."""

from collections import Counter

import pytest

from tests.previews.drains.story import play

SEEDS = 4, 31, 33, 720, 810, 270443, 270849
"""Among them: a lowered TTL, machines that join a drained site or pool, `undrain --site` twice, a rollback, and
new addresses whose next free name is that of a retired address or of another server."""


@pytest.mark.slow
def test_a_drain_holds_until_its_owner_ends_it(tmp_path):
    failures = list(play(tmp_path, SEEDS, Counter()))
    assert not failures, failures[0]
