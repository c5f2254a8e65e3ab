"""The page Performance and the README's figures are those that `make performance` has measured."""

from __future__ import annotations

from dataclasses import replace

import jinja2
import pytest
from performance.outages import SERVERS, Outages
from performance.pages import digits, pages
from performance.runs import PARTS, Part, Run, load_runs, measure


def test_the_pages_show_the_saved_figures() -> None:
    texts = pages(load_runs())
    outdated = [str(path) for path, text in texts.items() if path.read_text(encoding="utf-8") != text]
    assert outdated == [], "change the text in bench/performance/templates, and run: make performance ONLY=none"


def test_figures_are_from_the_machine_that_the_page_names_and_the_present_commands() -> None:
    runs = load_runs()
    assert {name: run.command for name, run in runs.items()} == {name: part.command for name, part in PARTS.items()}
    assert len({run.machine for name, run in runs.items() if not PARTS[name].has_own_machine}) == 1


def test_a_missing_figure_is_an_error_and_not_an_empty_cell() -> None:
    runs = load_runs()
    runs["logs"] = replace(runs["logs"], figures={"store": {}})
    with pytest.raises(jinja2.UndefinedError, match="megabytes_per_day"):
        pages(runs)


def test_name_servers_are_compared_only_in_the_seeds_that_all_have() -> None:
    def saved(*seeds: int) -> Run:
        return Run("", "", "", {}, {f"off 30 {seed}": {"longest": seed} for seed in seeds})

    outages = Outages(dict(zip(SERVERS, (saved(1, 2, 4), saved(1, 2, 3), saved(1, 2, 3)), strict=True)))
    assert [summary.longest for summary in outages.compared("off", 30)] == [2, 2, 2]
    assert outages.own(["off"], 30).longest == 4


def test_the_share_of_known_provinces_is_that_of_the_present_line_table() -> None:
    assert measure(Part("provinces")).figures == load_runs()["provinces"].figures


@pytest.mark.parametrize(
    ("value", "significant", "text"),
    [(0.00712, 2, "0.0071"), (4, 2, "4.0"), (9.96, 2, "10"), (324.1, 2, "320"), (190_683, 3, "191,000")],
)
def test_figures_are_rounded_to_significant_digits(value: float, significant: int, text: str) -> None:
    assert digits(value, significant) == text
