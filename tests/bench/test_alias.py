"""The comparison of ALIAS records, with few names and one round."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from compare.alias import compare_aliases
from compare.run import Scale
from support.figures import recorded


@pytest.mark.repeated
def test_only_trunkline_gives_clients_without_a_subnet_their_own_answer(
    tmp_path: Path, load: Path, figures_file: Path
) -> None:
    if not shutil.which("pdns_server"):
        pytest.skip("needs PowerDNS: `make tools` installs it")
    scale = Scale(names=5, rounds=1, seconds=0.2, networks=200, questions=200)
    results = compare_aliases(scale, ["pdns_server"], tmp_path)
    shares = {(row.server.split()[0], row.query_type): row.own_line for row in results.figures}
    assert shares["trunkline", "ecs"] == shares["trunkline", "src"] == 1
    assert 0 < shares["powerdns", "src"] < 0.5

    for row in results.figures:
        row.record()
    assert recorded(figures_file)["trunkline, src"]["own_line"] == 1
    assert "| 100.0 % |" in " ".join(str(results.table).split())
