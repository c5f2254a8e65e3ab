"""The help of a command begins with what it does, has an example, and names values in plain words."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
import typer
from typer.testing import CliRunner

from trunkline.__main__ import command_line


def listed(name: str, command: Any) -> Iterator[tuple[str, str]]:
    """Each command with its help."""
    if not hasattr(command, "commands"):
        yield name, command.help or ""
        return
    for inner, below in command.commands.items():
        if not below.hidden:
            yield from listed(f"{name} {inner}".strip(), below)


CLI = command_line()
ROOT = typer.main.get_command(CLI)
HELP = dict(listed("", ROOT))

TYPE_OR_BRACES = re.compile(r"<[a-z][^>]*>|\{[a-z_]+\}|\blist\[")


@pytest.mark.parametrize(("typed", "text"), HELP.items(), ids=HELP)
def test_the_help_of_a_command_has_an_example_of_it(typed: str, text: str) -> None:
    assert re.search(rf"^For example: trunkline {typed}\b", text, re.MULTILINE)


def help_of(*words: str) -> str:
    result = CliRunner().invoke(CLI, [*words, "--help"], prog_name="trunkline", env={"COLUMNS": "80"})
    assert result.exit_code == 0
    return result.stdout


def pages_of(command: Any, parent: Any = None, name: str = "trunkline") -> Iterator[tuple[Any, str]]:
    """The command and each command below it, with the text of its `--help`."""
    context = typer.Context(command, parent, name)
    yield command, command.get_help(context)
    for inner, below in getattr(command, "commands", {}).items():
        yield from pages_of(below, context, inner)


def test_no_help_shows_a_type_or_repeats_the_common_options() -> None:
    (_, root_page), *pages = pages_of(ROOT)
    assert len(pages) > len(HELP)
    assert not TYPE_OR_BRACES.search(root_page)
    for option in ("--json", "--url URL", "--token TOKEN", "--token-file FILE", "--insecure", "--state FOLDER"):
        assert root_page.count(f"\n  {option} ") == 1
    for command, page in pages:
        assert not TYPE_OR_BRACES.search(page), page
        if "as_json" in (parameter.name for parameter in command.params) and command.name != "check":
            assert "--insecure" not in page
            assert page.endswith(": trunkline --help")


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("rollback", "Usage: trunkline rollback [OPTIONS] REVISION\n"),
        ("show", "Usage: trunkline show [OPTIONS] [KIND] [NAME]\n"),
        ("log history", "  --since TIME "),
        ("log history", "  --limit, -n N Number of writes. Values: 1 to 1,000. Default: 20."),
        ("explain", "  --from IP IP address of the client. Required."),
        ("drain", "  --repeat daily|weekly "),
        ("agent", "  --url URL "),
        ("token", "  create Create a token"),
    ],
)
def test_help_names_each_value(words: str, expected: str) -> None:
    assert re.sub(" +", " ", expected) in re.sub(" +", " ", help_of(*words.split()))


def test_a_usage_error_names_the_arguments_as_help_does() -> None:
    result = CliRunner().invoke(CLI, ["rollback"], prog_name="trunkline")
    assert result.exit_code == 2
    assert "Usage: trunkline rollback [OPTIONS] REVISION\n" in result.stderr


def test_the_description_names_carriers_and_sites() -> None:
    assert re.search("carrier.*nearest site", help_of().splitlines()[1])
