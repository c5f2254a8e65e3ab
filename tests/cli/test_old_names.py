"""Commands and flags of earlier versions do what today's do."""

from __future__ import annotations

import inspect
from typing import Any

import pytest
import typer

from tests.cli.conftest import Run
from trunkline.__main__ import LOCAL_COMMANDS, command_line
from trunkline.cli.command_table import UNLISTED, all_groups, entries_of, listed_groups

FLAGS = {
    "--why": (
        "--reason",
        "apply; rollback; enable; disable; delete; rename; brake; cookies; scenario custom; lines import; "
        "lines update; lines remove; lines rebuild; lines rollback",
    ),
    "--place": ("--location", "serve; agent; listen; token create"),
    "--expect": ("--if-revision", "apply; rollback"),
    "--checks-at-once": ("--max-checks", "serve; agent"),
    "--plan": ("--dry-run", "lines import; lines update; lines remove; lines rebuild"),
    "--anyway": ("--force", "lines import; lines update; lines remove; lines rebuild"),
    "--as": ("--format", "lines import; lines compare"),
}
"""The old flag, today's, and the commands that have them."""

COMMANDS = {
    "add-server": "server add",
    "history": "log history",
    "dnssec": "zone dnssec",
    "promote": "nodes promote",
    "authority": "nodes authority",
    "move-store": "nodes move-store",
    "log switches": "log answers",
    "log standings": "log health",
    "log deliveries": "log notifications",
    "lines compose": "lines rebuild",
    "lines agreement": "lines compare",
}


@pytest.fixture(scope="module")
def tree() -> Any:
    return typer.main.get_command(command_line())


def find(tree: Any, command: str) -> Any:
    for name in command.split():
        tree = tree.commands[name]
    return tree


@pytest.mark.parametrize(
    ("old", "today", "command"),
    [(old, today, command) for old, (today, commands) in FLAGS.items() for command in commands.split("; ")],
)
def test_an_old_flag_works_beside_the_new_one(tree: Any, old: str, today: str, command: str) -> None:
    (option,) = (parameter for parameter in find(tree, command).params if old in parameter.opts)
    assert option.opts == [today, old]


@pytest.mark.parametrize(("old", "today"), COMMANDS.items())
def test_an_old_command_is_todays_and_is_not_listed(tree: Any, old: str, today: str) -> None:
    old_command = find(tree, old)
    command = find(tree, today)
    assert inspect.unwrap(old_command.callback) is inspect.unwrap(command.callback)
    assert (old_command.hidden, command.hidden) == (True, False)


@pytest.mark.parametrize(
    ("typed", "output"), [("cookies roll --why test", "rotated; revision "), ("log switches", "TIME")]
)
def test_old_names_still_work(run: Run, typed: str, output: str) -> None:
    assert run(*typed.split()).stdout.startswith(output)


@pytest.mark.usefixtures("tutorial")
@pytest.mark.parametrize(
    ("old", "today"),
    [
        ("summary", "show --summary"),
        ("references pool Mobile", "show pool Mobile --references"),
        ("references pool Mobile --json", "show Mobile --references --json"),
    ],
)
def test_options_of_show_print_what_old_commands_print(run: Run, old: str, today: str) -> None:
    result = run(*today.split())
    assert (result.exit_code, result.stdout) == (0, run(*old.split()).stdout)


def test_the_help_of_a_listed_command_names_each_unlisted_one(tree: Any) -> None:
    groups = all_groups(LOCAL_COMMANDS)
    helps = " ".join(tree.commands[name].help for name in entries_of(listed_groups(groups)))
    unnamed = {name for name in groups[UNLISTED] if f"`trunkline {name}`" not in helps}
    assert unnamed == {"version", "nodes move-store"}  # the helps of trunkline and of nodes list them
