"""Passes completions to the shell as plain text, so that the name of an object cannot run a command in that shell.

The completion scripts are Typer's. Bash inserts a completion into the command line unchanged, Zsh runs it as code, and
Fish quotes it. Typer's own responses to these scripts are not used: its response for Zsh would evaluate names as code,
and all its responses are slow to start.
"""

import os
import re
import shlex
import sys
from collections.abc import Callable, Iterable, Mapping

lazy import typer
lazy from typer._completion_classes import BashComplete
lazy from typer.main import get_command

from trunkline.cli.command_table import Entry

REQUEST_VARIABLE = "_TRUNKLINE_COMPLETE"
"""The environment variable by which a shell asks for completions."""

_SHELL_SPECIAL = re.compile(r"(?=[\x00-\x7f])[^\w./+,@-]")
"""The ASCII characters that may have a meaning in a shell."""


def offered(names: Iterable[str]) -> list[str]:
    """The names in the form that the shell needs.

    Names that would be read as options, or would control the terminal, are left out.
    """
    usable_names = [name for name in names if name.isprintable() and not name.startswith("-")]
    match os.environ.get(REQUEST_VARIABLE):
        case "complete_bash":
            return [_SHELL_SPECIAL.sub(r"\\\g<0>", name) for name in usable_names]  # a backslash before each
        case "complete_fish" | "complete_zsh":  # Fish does not quote a tilde, and reads it as a home folder
            return [name for name in usable_names if not name.startswith("~")]
        case _:
            return [name for name in usable_names if _is_plain(name)]


def _is_plain(name: str) -> bool:
    """Whether a name is safe in any shell: letters and digits, perhaps with dashes, dots and underscores."""
    return name.replace("-", "").replace(".", "").replace("_", "").isalnum()


def is_requested() -> bool:
    """Whether Bash, Zsh or Fish started this process to complete a word. Typer itself responds to PowerShell."""
    return os.environ.get(REQUEST_VARIABLE) in ("complete_bash", "complete_zsh", "complete_fish")


def respond(commands: Mapping[str, Entry], create_cli: Callable[[], typer.Typer]) -> None:
    """Prints the completions for the shell that asks. For the name of a command, `create_cli` is not called."""
    shell = os.environ[REQUEST_VARIABLE].removeprefix("complete_")
    earlier_words, incomplete = _bash_words() if shell == "bash" else _words_of_line()
    if earlier_words or incomplete.startswith("-"):
        descriptions = _ask_typer(create_cli(), earlier_words, incomplete)
    else:
        descriptions = {name: entry.about for name, entry in commands.items() if name.startswith(incomplete)}
    lines = [f"{word}\t{description}" if description else word for word, description in descriptions.items()]
    if shell == "bash":
        print("\n".join(descriptions))
    elif shell == "zsh":
        print(_zsh_code(lines))
    elif os.environ.get("_TYPER_COMPLETE_FISH_ACTION") == "is-args":
        sys.exit(0 if lines else 1)  # if the exit code is 1, Fish offers file names
    else:
        print("\n".join(lines))


def _bash_words() -> tuple[list[str], str]:
    """The arguments before the cursor, and the word at the cursor, as Bash passes them."""
    words = _split(os.environ["COMP_WORDS"])
    position = int(os.environ["COMP_CWORD"])
    incomplete = words[position] if position < len(words) else ""
    return words[1:position], incomplete


def _words_of_line() -> tuple[list[str], str]:
    """The arguments before the cursor, and the word at the cursor, as Zsh and Fish pass them."""
    line = os.environ.get("_TYPER_COMPLETE_ARGS", "")
    arguments = _split(line)[1:]
    if not arguments or line.endswith(" "):
        return arguments, ""
    return arguments[:-1], arguments[-1]


def _split(line: str) -> list[str]:
    """The words of a command line. The last one may lack its closing quote."""
    lexer = shlex.shlex(line, posix=True)
    lexer.whitespace_split = True
    lexer.commenters = ""
    words: list[str] = []
    try:
        words.extend(lexer)
    except ValueError:
        words.append(lexer.token)
    return words


def _ask_typer(cli: typer.Typer, earlier_words: list[str], incomplete: str) -> dict[str, str]:
    """The options, subcommands or values that fit, each with its description on one line."""
    completer = BashComplete(get_command(cli), {}, "trunkline", REQUEST_VARIABLE)
    items = completer.get_completions(earlier_words, incomplete)
    return {item.value: " ".join((item.help or "").split()) for item in items}


def _zsh_code(lines: Iterable[str]) -> str:
    """The code that offers the completions in Zsh. Each line has a word, and perhaps a description after a tab."""
    items = [_zsh_item(line) for line in lines]
    if not items:
        return "_files"
    return f"local -a items; items=({' '.join(items)}); _describe value items"


def _zsh_item(line: str) -> str:
    """WORD:DESCRIPTION for Zsh's `_describe`. Spaces are escaped, because the completion script splits at spaces."""
    with_backslashes = re.sub(r"[\\:]", r"\\\g<0>", line)  # a backslash before each backslash and colon
    item = with_backslashes.replace("\t", ":")
    escaped = _SHELL_SPECIAL.sub(lambda special: f"\\x{ord(special[0]):02x}", item)
    return f"$'{escaped}'"
