"""The whole comparison with few names, one round, and trunkline and the echo alone."""

from pathlib import Path

import pytest
from compare.report import record_figures, report
from compare.results import Results
from compare.run import Comparison, Scale
from compare.servers.echo import Echo
from compare.servers.trunkline import Trunkline
from compare.workload import QUERY_TYPES
from support.figures import recorded

SCALE = Scale(names=20, rounds=1, seconds=1.0, networks=200, questions=500, sample=300, flips=2)


@pytest.fixture(scope="module")
def results(tmp_path_factory: pytest.TempPathFactory, load: Path) -> Results:
    return Comparison(SCALE, tmp_path_factory.mktemp("compare")).run([Echo, Trunkline], count=False)


@pytest.mark.long_form
def test_trunkline_answers_all_clients_correctly(results: Results) -> None:
    echo, trunkline = results.servers
    assert (echo.truth, [*trunkline.truth]) == ({}, [*QUERY_TYPES])
    for truth in trunkline.truth.values():
        assert (truth.asked, truth.silent, truth.wrong, truth.unsafe, truth.longer) == (300, 0, 0, 0, 0)


def test_every_round_has_answers_and_cpu_time(results: Results) -> None:
    for figures in results.servers:
        assert [*figures.rounds] == [*QUERY_TYPES]
        for window in (window for windows in figures.rounds.values() for window in windows):
            assert (window.answered > 0, window.cpu > 0, window.wrong) == (True, True, 0)
    assert all(window.checked for windows in results.servers[1].rounds.values() for window in windows)


def test_each_change_and_its_reversal_are_timed(results: Results) -> None:
    for seconds in results.servers[1].changes.values():
        assert (len(seconds), min(seconds) > 0) == (2, True)
    assert len(results.servers[1].changes) == 2


def test_memory_and_start_are_measured(results: Results) -> None:
    assert all(figures.peak > 0 and figures.start_up > 0 for figures in results.servers)


def test_results_are_shown_as_tables_and_recorded(results: Results, figures_file: Path) -> None:
    rows = [line.split("|")[1].strip() for line in report(results).splitlines() if "| ecs" in line]
    assert rows[:2] == ["echo", "trunkline"]

    record_figures(results)
    figures = recorded(figures_file)
    assert (figures["scale"]["names"], figures["echo"]["ratio"]) == (20, 1)
    assert (figures["trunkline"]["asked"], figures["trunkline"]["peak"]) == (300, results.servers[1].peak)
