"""The reference pages match the code."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import write_reference

ROOT = Path(__file__).parents[2]

PAGES = ["documents.md", "api.md", "command-line.md", "lines.md", "reasons.md", "sizes.md"]


@pytest.fixture(scope="module")
def generated(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with the pages as `make docs` writes them now."""
    folder = tmp_path_factory.mktemp("reference")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(write_reference, "REFERENCE", folder)
        write_reference.main()
    return folder


@pytest.mark.parametrize("page", PAGES)
def test_reference_pages_are_up_to_date(page: str, generated: Path) -> None:
    assert (generated / page).read_text() == (ROOT / "docs" / "reference" / page).read_text(), "run `make docs`"


def test_every_field_and_route_has_a_description() -> None:
    pages = [(ROOT / "docs" / "reference" / page).read_text() for page in PAGES]
    assert not [line for page in pages for line in page.splitlines() if line.endswith("|  |")]


def test_no_page_shows_python_values() -> None:
    text = "".join((ROOT / "docs" / "reference" / page).read_text() for page in PAGES)
    assert re.findall(r"\w+=(?:None|True|False|\(\))|`(?:None|True|False)`|<class ", text) == []


def test_fields_and_options_have_their_limits() -> None:
    configuration = "\n".join(write_reference.documents())
    commands = "\n".join(write_reference.command_line())
    assert "| `ttl` | whole number, 1 to 86,400 | `60` |" in configuration
    assert "| `name` | text of 1 to 128 characters | required |" in configuration
    assert re.search(r"`--every MINUTES` .* Values: at least 1\. Default: `10`", commands)


def test_common_options_of_scenarios_are_listed_once() -> None:
    assert "\n".join(write_reference.command_line()).count("| `--nameserver-addresses ONE,TWO,…` |") == 1
