"""The page Performance and the README's figures are those that `make performance` has measured."""

from dataclasses import replace

import jinja2
import pytest
from failover.side_by_side import shared_runs
from performance.outages import Outages
from performance.pages import digits, pages, planned_addresses
from performance.runs import PARTS, load_runs


def test_the_pages_show_the_saved_figures() -> None:
    texts = pages(load_runs())
    outdated = [str(path) for path, text in texts.items() if path.read_text(encoding="utf-8") != text]
    assert outdated == [], "change the text in bench/performance/templates, and run: make performance ONLY=none"


def test_figures_are_from_one_build_one_machine_and_the_present_commands() -> None:
    runs = load_runs()
    assert {name: run.command for name, run in runs.items()} == {name: part.command for name, part in PARTS.items()}
    assert all(run.conditions == runs["compare"].conditions for run in runs.values())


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
    seeds = {"trunkline": (1, 2, 4), "gdnsd": (1, 2, 3), "powerdns": (1, 2, 3)}
    runs = {server: {f"off 30 {seed}": {"longest": seed} for seed in own} for server, own in seeds.items()}
    outages = Outages(shared_runs(runs))
    assert [summary.longest for summary in outages.compared("off", 30)] == [2, 2, 2]
    with pytest.raises(LookupError, match="no run of trunkline in the row off at 3 s"):
        outages.own("off", 3)


@pytest.mark.parametrize(
    ("value", "significant", "text"),
    [(0.00712, 2, "0.0071"), (4, 2, "4.0"), (9.96, 2, "10"), (324.1, 2, "320"), (190_683, 3, "191,000")],
)
def test_figures_are_rounded_to_significant_digits(value: float, significant: int, text: str) -> None:
    assert digits(value, significant) == text
