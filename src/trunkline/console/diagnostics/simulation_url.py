"""The URL of a simulation on the page Weak points. Its parameters say what fails."""

from collections.abc import Iterable, Mapping, Sequence

from trunkline.console.diagnostics.query_form import page_url
from trunkline.results.weak_points import Failure

SIMULATE_VIEW = "simulate"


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
    return url_of_choices(names)


def url_of_choices(names: Mapping[str, Sequence[str]]) -> str:
    """The URL of a simulation. `names` is parameter → the names that are chosen for it."""
    parameters = {field: joined(values) for field, values in names.items()}
    return page_url("/weak-points", {"view": SIMULATE_VIEW, **parameters})
