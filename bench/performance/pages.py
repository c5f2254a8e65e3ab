"""Fills the templates of the page Performance and of sections of other pages with the figures, in both languages."""

import re
import sys
from collections.abc import Mapping
from math import inf
from pathlib import Path
from typing import Any

import jinja2
from benchmarks import ROOT

from performance.outages import Outages
from performance.runs import PARTS, Run

PAGES = {"page.md": ROOT / "docs/performance.md", "page.zh-CN.md": ROOT / "docs/zh-CN/performance.md"}
"""The file that each template writes."""

SECTIONS = {
    "readme.md": ROOT / "README.md",
    "readme.zh-CN.md": ROOT / "README.zh-CN.md",
}
"""The file in which each template replaces the section with the same heading."""

PROMISED_SECONDS = 14
"""The part of `--within 30s` in which the node must change its answer."""

MAX_SIMULATED_LOAD = 0.27
"""The share of a core that stays below the 35 % of `doctor` if real agents cost 30 % more than simulated ones."""


def pages(runs: Mapping[str, Run]) -> dict[Path, str]:
    """The new text of each file. A template that uses a figure which no benchmark has recorded raises an error."""
    templates = jinja2.Environment(
        loader=jinja2.FileSystemLoader(Path(__file__).with_name("templates")),
        undefined=jinja2.StrictUndefined,
        keep_trailing_newline=True,
        trim_blocks=True,
    )
    templates.filters["digits"] = digits
    templates.filters["planned_addresses"] = planned_addresses
    variables = _variables(runs)
    texts = {path: templates.get_template(name).render(variables) for name, path in PAGES.items()}
    for name, path in SECTIONS.items():
        section = templates.get_template(name).render(variables)
        texts[path] = _with_section(path.read_text(encoding="utf-8"), section)
    return texts


def digits(value: float, significant: int = 2) -> str:
    """A number with so many significant digits, and without an exponent: `0.0071`, `4.0` or `190,000`."""
    rounded = f"{float(value):.{significant - 1}e}"  # for a missing figure, `float` raises an error with its name
    exponent = int(rounded.partition("e")[2])
    decimals = max(significant - 1 - exponent, 0)
    return f"{float(rounded):,.{decimals}f}"


def planned_addresses(sizes: Mapping[str, Mapping[str, float]]) -> float:
    """The largest measured size below the first that failed over too slowly, had a gap of `doctor`, or lacked room."""
    unsafe = (size for size in sizes.values() if not _is_safe(size))
    limit = min((size["addresses"] for size in unsafe), default=inf)
    planned = max((size["addresses"] for size in sizes.values() if size["addresses"] < limit), default=None)
    if planned is None:
        sys.exit(
            "no size of site-outage is safe to plan with: even the smallest failed over too slowly, or had a gap of "
            "doctor; measure on an idle machine, or add a smaller size in bench/performance/runs.py"
        )
    return planned


def _is_safe(size: Mapping[str, float]) -> bool:
    has_room = size.get("calm_cores", 0.0) <= MAX_SIMULATED_LOAD
    return has_room and size["failover_seconds"] <= PROMISED_SECONDS and not size["gaps_of_doctor"]


def _variables(runs: Mapping[str, Run]) -> dict[str, Any]:
    """The figures of each part under its name, the commands, and the conditions."""
    variables: dict[str, Any] = {name: run.figures for name, run in runs.items()}
    variables["command"] = {name: f"`{run.command}`" for name, run in runs.items()}
    variables["date"] = max(run.date for run in runs.values())
    variables["machine"], variables["versions"] = runs["compare"].conditions
    outage_runs = [runs[name] for name, part in PARTS.items() if part.benchmark == "outages"]
    variables["outages"] = Outages({subject: values for run in outage_runs for subject, values in run.figures.items()})
    return variables


def _with_section(text: str, section: str) -> str:
    """The text with this section instead of the one that has the same heading."""
    heading = section.partition("\n")[0]
    old_section = re.search(rf"^{heading}\n.*?(?=^## )", text, re.DOTALL | re.MULTILINE)
    if old_section is None:
        raise ValueError(f"there is no section {heading!r} to replace")
    return text.replace(old_section[0], f"{section}\n")
