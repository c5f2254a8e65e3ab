"""The measurement of spill-over, with few names and one round."""

from __future__ import annotations

from pathlib import Path

import pytest
from compare.run import Scale
from compare.spill import measure_spill_over
from support.figures import recorded

from tests.support import given


@pytest.mark.repeated
def test_clients_are_moved_only_in_the_cases_that_spill(tmp_path: Path, load: Path, figures_file: Path) -> None:
    scale = Scale(names=5, rounds=1, seconds=0.4, networks=200, questions=500, sample=500)
    results = measure_spill_over(scale, 3, given.carriers(), tmp_path, count=False)
    off, fits, one_carrier, all_lines, node_off, node_fits = (figures.moved for figures in results.queries)
    assert off == fits == node_off == node_fits == 0
    assert 0 < one_carrier < all_lines
    assert 0.25 < all_lines < 0.42  # a third of the demand exceeds the capacity
    assert [figures.names for figures in results.failovers] == [1, 3]

    assert results.tables[0].rows[1][:3] == ["engine", "on, everything fits", "0 %"]
    results.record()
    assert {"on, everything fits", "on, all lines spill", "1 names", "3 names"} <= recorded(figures_file).keys()
