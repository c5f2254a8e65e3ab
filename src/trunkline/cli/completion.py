"""Passes completions to the shell as plain text, so that the name of an object cannot run a command in that shell.

The completion scripts are Typer's. Bash inserts a completion into the command line unchanged, Zsh runs it as code, and
Fish quotes it.
"""

from __future__ import annotations

import io
import os
import re
from collections.abc import Callable, Iterable
from contextlib import redirect_stdout, suppress

REQUEST_VARIABLE = "_TRUNKLINE_COMPLETE"
"""The environment variable by which a shell asks for completions."""

_SHELL_SPECIAL = re.compile(r"[^\w./+,@\x80-\U0010ffff-]")
"""The ASCII characters that may have a meaning in a shell."""


def offered(names: Iterable[str]) -> list[str]:
    """The names in the form that the shell needs.

    Names that would be read as options, or would control the terminal, are left out.
    """
    usable_names = [name for name in names if name.isprintable() and not name.startswith("-")]
    match os.environ.get(REQUEST_VARIABLE):
        case "complete_bash":
            return [_SHELL_SPECIAL.sub(r"\\\g<0>", name) for name in usable_names]  # a backslash before each
        case "complete_fish":  # Fish does not quote a tilde, and reads it as a home folder
            return [name for name in usable_names if not name.startswith("~")]
        case _:
            return [name for name in usable_names if _is_plain(name)]


def _is_plain(name: str) -> bool:
    """Whether a name is safe in any shell: letters and digits, perhaps with dashes, dots and underscores."""
    return name.replace("-", "").replace(".", "").replace("_", "").isalnum()


def is_asked_by_zsh() -> bool:
    """Whether Zsh started this process to complete a word."""
    return os.environ.get(REQUEST_VARIABLE) == "complete_zsh"


def zsh_code(run_command_line: Callable[[], object]) -> str:
    """The code that offers the completions in Zsh.

    Typer's code for Zsh would evaluate names. So this asks Typer for Fish's format instead: a line for each
    completion, with a description after a tab.
    """
    os.environ.update({REQUEST_VARIABLE: "complete_fish", "_TYPER_COMPLETE_FISH_ACTION": "get-args"})
    with redirect_stdout(io.StringIO()) as printed, suppress(SystemExit):
        run_command_line()
    items = [_zsh_item(line) for line in printed.getvalue().split("\n") if line]
    if not items:
        return "_files"
    return f"local -a items; items=({' '.join(items)}); _describe value items"


def _zsh_item(line: str) -> str:
    """WORD:DESCRIPTION for Zsh's `_describe`. Spaces are escaped, because the completion script splits at spaces."""
    with_backslashes = re.sub(r"[\\:]", r"\\\g<0>", line)  # a backslash before each backslash and colon
    item = with_backslashes.replace("\t", ":")
    escaped = _SHELL_SPECIAL.sub(lambda special: f"\\x{ord(special[0]):02x}", item)
    return f"$'{escaped}'"
