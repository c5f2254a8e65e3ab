"""Commands, options, make targets and documents in the docs and examples are valid.

tests/guides runs the commands.
"""

import os
import re
import shlex
from pathlib import Path
from typing import Any

import pytest
import typer
from manual.pages import hand_written_pages, is_generated

from trunkline.__main__ import command_line
from trunkline.cli.files import read_paths
from trunkline.documents.config import Config
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.read import read_texts
from trunkline.documents.validation.check import check
from trunkline.lines.catalogue import published_codes

ROOT = Path(__file__).parents[2]
PROSE = [
    *ROOT.glob("*.md"),
    *(path for path in (ROOT / "docs").rglob("*.md") if not is_generated(path)),
    *(ROOT / "examples").rglob("*.py"),
    *(ROOT / "examples").rglob("*.md"),
]
EXAMPLES = sorted((ROOT / "examples").glob("*/*.yaml"))

COMMAND = re.compile(r"(?:^\s*(?:\$ |\.venv/bin/)?|`)trunkline ((?:[a-z]+|--?[a-z])[^`#\n]*)", re.MULTILINE)
"""A line that begins with the command, as in a code block, or text between backticks."""

SENTENCE = re.compile(r"(is|answers|gives|moves|keeps|lets) ")
"""How a sentence continues that begins a line with the name."""


def quoted_commands() -> list[tuple[str, str]]:
    """Every command line in the prose, with the name of its file."""
    commands = [(path.name, command.strip()) for path in PROSE for command in COMMAND.findall(path.read_text())]
    return [(name, command) for name, command in commands if not SENTENCE.match(command)]


def unknown_parts(arguments: list[str], command: Any) -> list[str]:
    """Subcommands and options in these arguments that a command does not have."""
    commands = getattr(command, "commands", None)
    if commands and arguments and not arguments[0].startswith("-"):
        below = commands.get(arguments[0])
        return (
            unknown_parts(arguments[1:], below)
            if below and not below.hidden
            else [f"there is no command {arguments[0]}"]
        )
    known = {option for parameter in command.params for option in parameter.opts} | {"--help", "-h"}
    return [
        f"there is no option {argument}"
        for argument in arguments
        if re.match(r"--?[a-z]", argument) and argument not in known
    ]


def test_every_command_in_the_docs_exists() -> None:
    tree = typer.main.get_command(command_line())
    quoted = quoted_commands()
    assert len(quoted) > 10
    unknown = {(file, typed): unknown_parts(shlex.split(typed.removesuffix("\\")), tree) for file, typed in quoted}
    assert {command: wrong for command, wrong in unknown.items() if wrong} == {}


def test_every_make_target_in_the_docs_exists() -> None:
    targets = set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), re.MULTILINE))
    named = {
        target
        for path in PROSE
        for names in re.findall(r"(?:`|^)make ((?:[a-z-]+ ?)*)(?:`|$)", path.read_text(), re.MULTILINE)
        for target in names.split()
    }
    assert named
    assert named - targets == set()


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.stem)
def test_every_example_is_valid(example: Path) -> None:
    config = Config.of(path.document for path in read_paths([example]))
    assert config.access_domains or config.settings.sign_in.issuer
    assert check(config, published_codes()) == []


def test_getting_started_has_at_most_700_words() -> None:
    assert len((ROOT / "docs" / "getting-started.md").read_text().split()) <= 700


def test_the_configuration_of_the_readme_is_valid() -> None:
    page = ROOT / "README.md"
    shown = re.findall(r"```yaml\n(.*?)```", page.read_text(), re.DOTALL)
    config = Config.of(one.document for one in read_texts([(page.name, text) for text in shown]))
    assert config.access_domains
    assert check(config, published_codes()) == []


BLOCK = re.compile(r"^```\w*\n(.*?)^```$", re.DOTALL | re.MULTILINE)


def inline_code(path: Path) -> set[str]:
    """What a page has between backticks, outside its code blocks."""
    return set(re.findall(r"`([^`]+)`", BLOCK.sub("", path.read_text())))


def code_blocks(path: Path) -> list[str]:
    """The code blocks of a page, without comments, which are translated."""
    return [re.sub(r"(^|\s+)# .*", "", block) for block in BLOCK.findall(path.read_text())]


GUIDES = sorted((ROOT / "docs").glob("*.md"))
CHINESE = {
    "README.md": "README.zh-CN.md",
    **{str(page): f"docs/zh-CN/{page.relative_to('docs')}" for page in hand_written_pages()},
}
"""Each hand-written page, and its translation."""


@pytest.mark.parametrize("page", hand_written_pages(), ids=str)
def test_the_objects_that_a_guide_shows_are_valid(page: Path) -> None:
    """Each by itself: most refer to others that the page does not show."""
    for text in re.findall(r"```yaml\n(.*?)```", (ROOT / page).read_text(), re.DOTALL):
        if text.partition(":")[0] in SECTIONS:
            assert read_texts([(page.name, text)])


@pytest.mark.parametrize("folder", ["docs", pytest.param("docs/zh-CN", marks=pytest.mark.translation)])
def test_the_contents_list_each_guide_by_its_title(folder: str) -> None:
    contents = ROOT / folder / "contents.md"
    pages = [ROOT / folder / guide.name for guide in GUIDES if guide.name != contents.name]
    links = [f"[{HEADING.findall(page.read_text())[0]}]({page.name})" for page in pages]
    assert [link for link in links if link not in contents.read_text()] == []


@pytest.mark.parametrize(("english", "chinese"), CHINESE.items(), ids=CHINESE)
@pytest.mark.translation
def test_a_page_shows_the_same_commands_in_both_languages(english: str, chinese: str) -> None:
    assert code_blocks(ROOT / chinese) == code_blocks(ROOT / english)


@pytest.mark.parametrize(("english", "chinese"), CHINESE.items(), ids=CHINESE)
@pytest.mark.translation
def test_a_page_names_the_same_fields_and_options_in_both_languages(english: str, chinese: str) -> None:
    assert inline_code(ROOT / chinese) == inline_code(ROOT / english)


@pytest.mark.parametrize(("english", "chinese"), CHINESE.items(), ids=CHINESE)
@pytest.mark.translation
def test_each_language_of_a_page_links_to_the_other(english: str, chinese: str) -> None:
    for page, other in ((ROOT / english, ROOT / chinese), (ROOT / chinese, ROOT / english)):
        assert f"]({os.path.relpath(other, page.parent)})" in page.read_text().partition("\n## ")[0]


HEADING = re.compile(r"^#+ (.*)$", re.MULTILINE)
LINK = re.compile(r"\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)\s]*))?\)")


def anchors(page: Path) -> set[str]:
    """What a link can name of a page: its headings as GitHub spells them."""
    titles = HEADING.findall(page.read_text())
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def test_every_alert_rule_links_to_a_section_of_troubleshooting() -> None:
    rules = (ROOT / "packaging" / "monitoring" / "alerts.yml").read_text()
    sections = re.findall(r"runbook: docs/troubleshooting.md#(.*)", rules)
    assert len(sections) == rules.count("- alert: ")
    assert set(sections) <= anchors(ROOT / "docs" / "troubleshooting.md")


def test_every_page_that_the_product_names_exists() -> None:
    files = [*(ROOT / "src").rglob("*.py"), *(ROOT / "packaging").glob("*.*"), *EXAMPLES]
    named = {page for file in files for page in re.findall(r"docs/[\w/-]+\.md", file.read_text())}
    assert named
    assert {page for page in named if not (ROOT / page).is_file()} == set()


def test_every_link_leads_to_a_file_and_a_heading() -> None:
    pages = sorted({*(path for path in PROSE if path.suffix == ".md"), *ROOT.glob("docs/**/*.md")})
    links = [(page, *link) for page in pages for link in LINK.findall(page.read_text())]
    broken = []
    for page, file, anchor in links:
        target = page.parent / file if file else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            broken.append(f"{page.relative_to(ROOT)}: {file}#{anchor}")
    assert links
    assert broken == []
