"""Some stories of `make previews DRAINS=1`."""

from collections import Counter

import pytest

from tests.previews.drains.story import play

SEEDS = 4, 31, 33, 720, 810, 270849, 272695, 914967
"""Among them: a lowered TTL, machines that join a drained site or pool, `undrain --site` twice, a rollback,
new addresses whose next free name is that of another server, or of a retired one, and three different warnings."""


@pytest.mark.slow
def test_a_drain_holds_until_its_owner_ends_it(tmp_path):
    failures = list(play(tmp_path, SEEDS, Counter()))
    assert not failures, failures[0]
