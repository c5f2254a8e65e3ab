"""Completes the commands that the output suggests, so that they work as printed.

A suggested command must reach the same node as the running one, so it repeats options such as `--state` and `--url`.
"""

import re
import shutil
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path

import typer

from trunkline.cli.node_address import TokenFromFile
from trunkline.reasons.shell import shell_word
from trunkline.runtime.destinations import shown_url

PROGRAM = "trunkline"

FOR_A_MACHINE = (
    *("agent", "backup", "check", "console", "demo", "import", "join", "listen", "restore", "serve"),
    *("nodes move-store", "nodes promote", "alerts test"),
)
"""Commands that get no options: they use no node, or messages tell the user to run them at a particular node."""

_WORD = re.compile(r"(?:'[^']*'|\\.|[^\s'\\])+")
"""A word of a shell command, with the quotes of `shell_word`."""

_END_OF_OPTIONS = ("--", ">", "|", "&&")

_QUOTED_COMMAND = re.compile(rf"(?<=`){PROGRAM} [^`]*(?=`)")

_node_options: ContextVar[Sequence[str]] = ContextVar("options that select the node", default=())


@contextmanager
def hints_for(context: typer.Context) -> Iterator[None]:
    """Within the block, hints repeat the options with which the user has selected the node."""
    previous = _node_options.set(list(_typed_options(context)))
    try:
        yield
    finally:
        _node_options.reset(previous)


def _typed_options(context: typer.Context) -> Iterator[str]:
    """The options from the command line. Variables are left out, because the next command has them too."""
    sources = {name: context.get_parameter_source(name) for name in context.params}
    typed = {name: context.params[name] for name, source in sources.items() if source and source.name == "COMMANDLINE"}
    if "url" in typed:
        yield f"--url {shell_word(shown_url(typed['url']))}"
    if "state" in typed:
        yield f"--state {shell_word(str(typed['state']))}"
    if isinstance(typed.get("token_file"), TokenFromFile):
        yield f"--token-file {shell_word(typed['token_file'].path)}"
    if "token" in typed:
        yield "--token …"  # output is pasted into tickets and logs, so it never has the secret
    if "insecure" in typed:
        yield "--insecure"


def hint(command: str) -> str:
    """A command such as `trunkline undo 3`, as this user must type it. It may follow a pipe."""
    words = list(_WORD.finditer(command))
    texts = [word[0] for word in words]
    starts = [index for index, text in enumerate(texts) if text == PROGRAM and (index == 0 or texts[index - 1] == "|")]
    if not starts:
        return command
    program = words[starts[0]]
    last = len(words) - 1
    for index in range(starts[0] + 1, len(words)):
        if texts[index] in _END_OF_OPTIONS:
            last = index - 1
            break
    end = words[last].end()
    arguments = command[program.end() : end]
    options = "".join(f" {option}" for option in _options_for(arguments))
    return f"{command[: program.start()]}{_program()}{arguments}{options}{command[end:]}"


def with_hints(message: str) -> str:
    """A message in which each command between backticks is completed with `hint`."""
    return _QUOTED_COMMAND.sub(lambda command: hint(command[0]), message)


def _options_for(arguments: str) -> Sequence[str]:
    is_for_a_machine = any(f"{arguments} ".startswith(f" {name} ") for name in FOR_A_MACHINE)
    names_a_node = not {"--url", "--state"}.isdisjoint(_WORD.findall(arguments))
    return () if is_for_a_machine or names_a_node else _node_options.get()


def _program() -> str:
    """The name of the program, or the path that the user has typed if the shell does not find that name."""
    path = sys.argv[0]
    if Path(path).name == PROGRAM and not shutil.which(PROGRAM):
        return shell_word(path)
    return PROGRAM
