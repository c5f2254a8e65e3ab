"""Each command that a message, a help text or a page of the console suggests exists, with its options."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import typer

import trunkline
from trunkline.__main__ import command_line
from trunkline.authority import AUTHORITY_NAME

ROOT = typer.main.get_command(command_line())

COMMAND = re.compile(r"(?:^ *|[`：“]|(?:[:|&$用]|run|write|only|use|sudo|it with) )trunkline ([^`\n|&;；，。”]+)")

PROSE = {"answers", "begins", "does", "has", "signs", "uses"}
"""Words that follow the name of the product in a sentence."""


def texts_in(node: ast.AST) -> Iterator[str]:
    if isinstance(node, ast.JoinedStr):
        yield "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in node.values)
    elif isinstance(node, ast.Constant):
        yield str(node.value)
    else:
        for child in ast.iter_child_nodes(node):
            yield from texts_in(child)


def unknown_words(line: str) -> list[str]:
    """Nothing is known about what follows a placeholder for a command."""
    command: Any = ROOT
    for word in (word.rstrip(".,:)") for word in re.split(r"[\s\[\]]+", line.strip())):
        if word.startswith("-") or not hasattr(command, "commands"):
            break
        if not re.fullmatch(r"[a-z][\w-]*", word):
            return []
        command = command.get_command(typer.Context(command), word)
        if command is None:
            return [word]
    options = {option for parameter in command.params for option in (*parameter.opts, *parameter.secondary_opts)}
    return [option for option in re.findall(r"(?<![\w-])--?[a-z][a-z\d-]*", line) if option not in {*options, "--help"}]


@pytest.mark.parametrize(
    ("text", "unknown"),
    [
        ("run `trunkline edit zone {zone}`", ["edit"]),
        ("请运行：trunkline server rename a b", ["rename"]),
        ("trunkline drain {name}[ --city {site}] --for 2h", ["--city"]),
    ],
)
def test_wrong_commands_are_found(text: str, unknown: list[str]) -> None:
    assert [unknown_words(line) for line in COMMAND.findall(text)] == [unknown]


def test_all_suggested_commands_exist() -> None:
    sources = (path.read_text(encoding="utf-8") for path in Path(trunkline.__file__).parent.rglob("*.py"))
    texts = (text for source in sources if "trunkline " in source for text in texts_in(ast.parse(source)))
    lines = {line for text in texts if text != AUTHORITY_NAME for line in COMMAND.findall(text)}
    assert len(lines) > 200
    wrong = sorted(line for line in lines if set(unknown_words(line)) - PROSE)
    assert not wrong, "\n".join(wrong)
