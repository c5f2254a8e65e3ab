"""The URL of the page "Simulate failures". Its parameters say what fails."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from trunkline.console.diagnostics.query_form import page_url
from trunkline.results.weak_points import Failure


def joined(names: Sequence[str]) -> str:
    """Joins names into one parameter, with commas between them.

    If any name contains a comma, each name is followed by a slash instead.
    """
    if any("," in name for name in names):
        return "".join(f"{name}/" for name in names)
    return ",".join(names)


def split(parameter: str) -> list[str]:
    """The names in a parameter, without duplicates. No name has a slash."""
    names = parameter.split("/" if "/" in parameter else ",")
    return list(dict.fromkeys(name for name in names if name))


def simulation_url(failures: Iterable[Failure]) -> str:
    """The URL that simulates these failures."""
    names: dict[str, list[str]] = {"address": [], "pool": [], "cut": []}
    for failure in failures:
        if failure.line:
            names["cut"].append(f"{failure.name}:{failure.line}")
        else:
            names["pool" if failure.kind == "pool" else "address"].append(failure.name)
    return page_url("/simulate", {field: joined(values) for field, values in names.items()})
