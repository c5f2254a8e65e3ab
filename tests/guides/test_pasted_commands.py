"""Every command in a code block of the README and the guides runs and prints what the page shows, or `not_run.py` lists
it. `pytest tests/guides -s -k PAGE` shows the terminal. tests/project/test_docs.py checks that the Chinese pages have
the same blocks."""

import re
from pathlib import Path

import pytest

from tests.guides.machine import Machine
from tests.guides.not_run import LISTED, NOT_RUN, bare
from tests.guides.pages import FILES, PAGES, PYTHON, ROOT, SHELL, Command, Page
from tests.guides.reader import Reader
from tests.guides.stories import STORIES, example_node, start_node
from trunkline.reasons.texts.harm import TEXTS

WITH_COMMANDS = [name for name, page in PAGES.items() if page.commands]
ONLY_IPV4 = [
    pytest.param(PAGES[name].without_ipv6(), id=f"{name}-ipv4", marks=pytest.mark.long_form)
    for name in ("going-live", "everyday-tasks")
]
WITH_SITES = pytest.param(PAGES["going-live"].with_sites(), id="going-live-sites", marks=pytest.mark.long_form)


@pytest.mark.needs_root
@pytest.mark.parametrize(
    "page", [*(pytest.param(PAGES[name], id=name) for name in WITH_COMMANDS), *ONLY_IPV4, WITH_SITES]
)
def test_the_commands_of_a_page_run_when_pasted(page: Page, machine: Machine, tmp_path: Path) -> None:
    reader = Reader(page, machine, tmp_path)
    try:
        STORIES.get(page.name.lower(), example_node)(reader)
        reader.paste_rest()
    finally:
        reader.stop_servers()
    assert not reader.unexpected_harm, "\n".join(["the page does not show this harm:", *reader.unexpected_harm])


@pytest.mark.needs_root
def test_harm_is_noticed_unless_the_page_shows_it(machine: Machine, tmp_path: Path) -> None:
    command = "trunkline set settings global by_line=false --dry-run"
    warning = f"warning: {TEXTS['by_line_lost'].en}"
    blocks = (("sh", command), ("console", f"$ {command}\n…\n"), ("console", f"$ {command}\n…\n{warning}\n…\n"))
    reader = Reader(Page("page", blocks), machine, tmp_path)
    try:
        start_node(reader, "places: [{name: beijing, lines: [mobile]}]")
        reader.paste_rest()
    finally:
        reader.stop_servers()
    assert reader.unexpected_harm == 2 * [f"$ {command}\n{warning}"]


def test_every_block_is_marked_as_commands_or_as_a_file() -> None:
    assert {language for page in PAGES.values() for language, _ in page.blocks} <= {*SHELL, *FILES, PYTHON}


def test_every_story_and_listed_command_is_on_a_page() -> None:
    assert set(STORIES) <= {name.lower() for name in WITH_COMMANDS}
    assert LISTED - {bare(command.text) for page in PAGES.values() for command in page.commands} == set()


def test_what_is_checked_instead_exists() -> None:
    targets = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), re.MULTILINE)
    checks = {entry.checked_by for entry in NOT_RUN} - {f"make {target}" for target in targets}
    assert [check for check in checks if not (ROOT / check).is_file()] == []


def test_commands_are_found_with_their_output() -> None:
    page = Page.of("page", "```sh\none \\\n  two\nthree\n```\n```yaml\na: 1\n```\n```console\n$ four\n$ five\n5\n```\n")
    assert page.commands == [Command("one \\\n  two"), Command("three"), Command("four", ""), Command("five", "5\n")]


@pytest.mark.parametrize(
    ("shown", "actual", "agrees"),
    [
        ("revision 3: 6 created\n", "revision 12: 6 created\n", True),
        ("revision 3: 6 created\n", "revision 3: 7 created\n", False),
        ("…\nlast\n", "first\nsecond\nlast\n", True),
        ("last\n", "first\nlast\n", False),
        ("down, because …\n", "down, because it is slow\n", True),
        ("", "a warning\n", False),
    ],
)
def test_output_must_be_as_shown_except_for_what_varies_or_is_omitted(shown: str, actual: str, agrees: bool) -> None:
    assert Command("command", shown).shows(actual) == agrees
