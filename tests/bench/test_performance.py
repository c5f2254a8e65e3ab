"""The page Performance and the README's figures are those that `make performance` has measured."""

from dataclasses import replace
from pathlib import Path

import jinja2
import pytest
from performance.outages import SERVERS, Outages, adopt_new_runs, save_new_run
from performance.pages import digits, pages, planned_addresses
from performance.runs import PARTS, Run, load_runs


def test_the_pages_show_the_saved_figures() -> None:
    texts = pages(load_runs())
    outdated = [str(path) for path, text in texts.items() if path.read_text(encoding="utf-8") != text]
    assert outdated == [], "change the text in bench/performance/templates, and run: make performance ONLY=none"


def test_figures_are_from_one_machine_and_the_present_commands() -> None:
    runs = load_runs()
    assert {name: run.command for name, run in runs.items()} == {name: part.command for name, part in PARTS.items()}
    assert len({run.machine for name, run in runs.items() if not PARTS[name].has_own_machine}) == 1


def test_a_missing_figure_is_an_error_and_not_an_empty_cell() -> None:
    runs = load_runs()
    runs["history"] = replace(runs["history"], figures={"store": {}})
    with pytest.raises(jinja2.UndefinedError, match="bytes_per_update"):
        pages(runs)


def sizes_of(*rows):
    names = ("addresses", "failover_seconds", "gaps_of_doctor")
    return {f"{row[0]} addresses": dict(zip(names, row, strict=True)) for row in rows}


@pytest.mark.parametrize(
    ("rows", "planned"),
    [
        ([(600, 14, 0), (300, 13, 0)], 600),
        ([(300, 13, 0), (600, 14.1, 0), (900, 13, 0)], 300),
        ([(300, 13, 0), (600, 13, 1), (900, 13, 0)], 300),
    ],
)
def test_the_size_to_plan_with_is_below_the_first_that_failed(rows, planned):
    assert planned_addresses(sizes_of(*rows)) == planned


def test_no_page_is_written_if_the_smallest_size_failed():
    runs = load_runs()
    smallest = min(runs["limit_https"].figures.values(), key=lambda size: size["addresses"])
    smallest["gaps_of_doctor"] = 1
    with pytest.raises(SystemExit, match="add a smaller size"):
        pages(runs)


def test_name_servers_are_compared_only_in_the_seeds_that_all_have() -> None:
    def saved(*seeds: int) -> Run:
        return Run("", "", "", {}, {f"off 30 {seed}": {"longest": seed} for seed in seeds})

    outages = Outages(dict(zip(SERVERS, (saved(1, 2, 4), saved(1, 2, 3), saved(1, 2, 3)), strict=True)))
    assert [summary.longest for summary in outages.compared("off", 30)] == [2, 2, 2]
    assert outages.own(["off"], 30).longest == 4


def test_a_row_keeps_its_other_seeds_only_on_the_same_commit(tmp_path: Path) -> None:
    for commit, key in [("old", "off 30 1"), ("old", "off 10 1"), ("new", "off 30 2"), ("new", "off 30 3")]:
        save_new_run("trunkline", Run("", "", "", {"commit": commit}, {key: {}}), tmp_path / "new")
    adopt_new_runs(tmp_path / "new", tmp_path / "saved")
    assert list(load_runs(tmp_path / "saved")["trunkline"].figures) == ["off 10 1", "off 30 2", "off 30 3"]


@pytest.mark.parametrize(
    ("value", "significant", "text"),
    [(0.00712, 2, "0.0071"), (4, 2, "4.0"), (9.96, 2, "10"), (324.1, 2, "320"), (190_683, 3, "191,000")],
)
def test_figures_are_rounded_to_significant_digits(value: float, significant: int, text: str) -> None:
    assert digits(value, significant) == text
