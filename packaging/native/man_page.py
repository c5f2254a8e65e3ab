"""Writes the man page trunkline(1) from the commands: `python man_page.py FILE`."""

import re
import sys
from collections.abc import Iterator
from importlib.metadata import version
from pathlib import Path
from typing import Any

import typer
from docutils.core import publish_string

from trunkline import __main__
from trunkline.cli.errors import EXIT_CODES
from trunkline.cli.help_text import meaning_of, own_parameters, title_of
from trunkline.cli.session import shared_options

START = """
=========
trunkline
=========
----------------------
Global Traffic Manager
----------------------

:Manual section: 1
:Manual group: trunkline
:Version: trunkline {version}

SYNOPSIS
========

**trunkline** *COMMAND* [*OPTIONS*] [*ARGUMENTS*]

DESCRIPTION
===========

An authoritative DNS server that answers each user with an address on the user's own carrier network, checks the health
of these addresses, and fails over by itself. The service **trunkline** runs a node, and **trunkline-agent** an
agent; the other commands are clients of a node.
"""
FILES = {
    "/etc/trunkline/options": "Options of the service: addresses, ports and others.",
    "/etc/trunkline/agent-options": "Options of the agent's service, if it needs any.",
    "/var/lib/trunkline": "The state of the service. Only root and the user trunkline can read it.",
}


def page() -> Iterator[str]:
    """The page as reStructuredText."""
    yield START.format(version=version("trunkline"))
    root = typer.main.get_command(__main__.command_line())
    yield "OPTIONS OF MOST COMMANDS\n========================\n"
    yield from _entries(shared_options())
    yield "COMMANDS\n========\n"
    yield from _commands("trunkline", root)
    yield "FILES\n=====\n"
    yield from (_entry(f"``{path}``", text) for path, text in FILES.items())
    yield "EXIT STATUS\n===========\n"
    yield from (_entry(str(code), text) for code, text in EXIT_CODES.items())


def _commands(name: str, group: Any) -> Iterator[str]:
    for inner, command in group.commands.items():
        if command.hidden:
            continue
        title = f"{name} {inner}"
        if hasattr(command, "commands"):
            yield from _commands(title, command)
            continue
        yield f"{title}\n{'-' * len(title)}\n\n{_text(command.help)}\n"
        yield from _entries(own_parameters(command))


def _entries(parameters: Any) -> Iterator[str]:
    for parameter in parameters:
        yield _entry(f"``{title_of(parameter)}``", _text(meaning_of(parameter)))


def _entry(term: str, text: str) -> str:
    return f"{term}\n    {text or '(no description)'}\n"


def _text(help_text: str | None) -> str:
    """The first paragraph, with the characters that reStructuredText would interpret."""
    plain = re.sub(r"\s+", " ", (help_text or "").split("\n\n")[0]).strip()
    return re.sub(r"([\\*|_])", r"\\\1", plain).replace("`", "``")


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(publish_string("\n".join(page()), writer="manpage"))
