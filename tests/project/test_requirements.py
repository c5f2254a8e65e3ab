"""The lists of Python packages in packaging/ have everything that pyproject.toml asks for, and hashes."""

import re
import tomllib
from importlib.metadata import requires
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name as canonical
from packaging.version import Version

ROOT = Path(__file__).parents[2]
CONSOLE_AND_ALERTS = {"apprise", "nicegui", "requests"}
GROUPS = tomllib.loads((ROOT / "pyproject.toml").read_text())["dependency-groups"]
LISTS = ["requirements.txt", "requirements-node.txt", *(f"{group}-tools.txt" for group in GROUPS)]
INTERNALS_USED = [
    "aiomysql",
    "dnspython",
    "fastapi",
    "httpx",
    "nicegui",
    "pydantic",
    "requests",
    "starlette",
    "typer",
    "uvicorn",
]


def listed(name: str) -> dict[str, str]:
    """The version of each package in a list; fails if one has no hash."""
    entries = re.split(r"^(?=\w)", (ROOT / "packaging" / name).read_text(), flags=re.MULTILINE)[1:]
    assert entries
    assert [entry for entry in entries if "--hash=sha256:" not in entry] == []
    return {canonical(entry.partition("==")[0]): entry.partition("==")[2].split()[0] for entry in entries}


def needed(requirements: list[str]) -> list[Requirement]:
    """The requirements that apply on this machine, without extras."""
    read = [Requirement(requirement) for requirement in requirements]
    return [requirement for requirement in read if not requirement.marker or requirement.marker.evaluate({"extra": ""})]


@pytest.mark.parametrize(
    ("name", "without"), [("requirements.txt", set()), ("requirements-node.txt", CONSOLE_AND_ALERTS)]
)
def test_the_hashed_lists_match_pyproject(name: str, without: set[str]) -> None:
    versions = listed(name)
    assert without & versions.keys() == set()
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    direct = [requirement for requirement in needed(project["dependencies"]) if requirement.name not in without]
    wrong = [
        str(requirement)
        for requirement in direct
        if versions.get(canonical(requirement.name), "0") not in requirement.specifier
    ]
    assert wrong == [], "run `make requirements`"


@pytest.mark.parametrize("group", GROUPS)
def test_each_tool_is_in_the_list_of_its_group(group):
    tools = {canonical(requirement.name) for requirement in needed(GROUPS[group])}
    assert tools - listed(f"{group}-tools.txt").keys() == set(), "run `make requirements`"


@pytest.mark.parametrize("name", LISTS)
def test_no_list_names_an_index_or_a_url(name):
    assert re.findall(r"://|--(?!hash=)[a-z-]+", (ROOT / "packaging" / name).read_text()) == []


def test_the_development_tools_use_the_versions_that_users_get():
    tools = listed("dev-tools.txt")
    packages = listed("requirements.txt")
    assert [name for name in tools.keys() & packages.keys() if tools[name] != packages[name]] == []


@pytest.mark.parametrize("name", ["requirements.txt", "requirements-node.txt", "dev-tools.txt"])
def test_the_hashed_lists_have_what_their_packages_need(name: str) -> None:
    versions = listed(name)
    elsewhere = {"colorama", "httpx2-jsfetch"}  # only on Windows, and in browsers
    wanted = {
        canonical(requirement.name)
        for package in versions.keys() - elsewhere
        for requirement in needed(requires(package) or [])
    }
    assert wanted - versions.keys() == set()


@pytest.mark.parametrize("name", INTERNALS_USED)
def test_a_library_whose_internals_are_used_is_bounded_at_the_tested_minor_version(name: str) -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    (bounds,) = [requirement.specifier for requirement in needed(project["dependencies"]) if requirement.name == name]
    tested = Version(listed("requirements.txt")[name])
    assert tested in bounds
    assert f"{tested.major}.{tested.minor + 1}" not in bounds
    assert tested.minor == 0 or f"{tested.major}.{tested.minor - 1}.999" not in bounds


def test_both_hashed_lists_have_the_same_versions() -> None:
    assert listed("requirements-node.txt").items() <= listed("requirements.txt").items()
