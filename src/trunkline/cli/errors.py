"""Defines the exit codes, prints errors to standard error, and removes control characters from texts."""

import re
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager

import typer

from trunkline import errors
from trunkline.reasons.direction import DIRECTION_MARKS

EXIT_CODE_OF: Mapping[type[errors.TrunklineError], int] = {
    errors.PrivilegeError: 2,
    errors.DocumentError: 3,
    errors.LayerRefused: 3,
    errors.NotFound: 4,
    errors.StillReferenced: 5,
    errors.Conflict: 5,
    errors.Unauthorized: 6,
    errors.Unreachable: 7,
    errors.NotReady: 7,
    errors.AddressInUse: 8,
    errors.StoreUnreadable: 9,
    errors.LineTableUnreadable: 9,
    errors.Forbidden: 12,
    errors.OtherServerFailed: 13,
    errors.HarmRefused: 14,
}
"""The exit code of each class of errors. All other errors exit with 1."""

HAS_CHANGES = 10
"""The exit code of `plan --detailed-exitcode` if there are changes."""

TEST_FAILED = 11
"""The exit code of a command that worked, but found something wrong."""

NOT_CONFIRMED = 14
"""The exit code of a harmful change that was not confirmed."""

DRAIN_UNCERTAIN = 15
"""The exit code of `drain --wait` if the TTL has passed, but users may get the server in another way."""


@contextmanager
def exit_codes(complete: Callable[[str], str] = str) -> Iterator[None]:
    """Ends the command if the block raises a TrunklineError: prints the message, and exits with the error's code.

    `complete` may add to the message.
    """
    try:
        yield
    except errors.TrunklineError as error:
        print_error(complete(str(error)))
        raise typer.Exit(exit_code_of(error)) from None


def exit_code_of(error: errors.TrunklineError) -> int:
    """The exit code of an error."""
    for error_class in type(error).__mro__:
        if error_class in EXIT_CODE_OF:
            return EXIT_CODE_OF[error_class]
    return 1


def print_error(text: str, *, end: str = "\n", color: str | None = None) -> None:
    """Prints each line to standard error."""
    for line in map(escape, text.splitlines()):
        print(typer.style(line, fg=color, bold=True) if color else line, end=end, file=sys.stderr, flush=True)


def warn_of_unused(circumstance: str, options: Mapping[str, object]) -> None:
    """Names the given options, those that are not None or False. `circumstance` is a phrase like "with clear"."""
    for option, value in options.items():
        if value is not None and value is not False:
            print_error(f"warning: {option} has no effect {circumstance}")


EXIT_CODES: Mapping[int, str] = {
    0: "success",
    1: "an internal error, or the server at the URL is not a trunkline node",
    2: "wrong usage of the command",
    3: "an object, a file or a query was refused",
    4: "not found",
    5: "conflict: changed meanwhile, name already in use, or still referenced",
    6: "the token is missing, unknown or expired",
    7: "the node cannot be reached, or is not ready",
    8: "the address or port is in use, or may not be used",
    9: "the store cannot be read or written, as while the primary is down; or a line table on disk cannot be read",
    10: "plan --detailed-exitcode: there are changes",
    11: "a test, a drill, --check or --when-up found something wrong; compare, import --strict: answers differ",
    12: "the token's role does not permit this",
    13: "compare: the other name server left queries unanswered",
    14: "a change does harm that was not confirmed, so nothing was changed",
    15: "drain --wait: the TTL has passed, but a silent node, a secondary server or another address may lead to it",
}
"""Every exit code, with its meaning."""


_TERMINAL_CONTROLS = re.compile(rf"[\x00-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff{DIRECTION_MARKS}]")
"""Includes surrogates, which cannot be printed. They stand for the bytes of a file name in another encoding."""


def escape(text: str) -> str:
    """Replaces control characters, so that a document cannot control the terminal or reverse the direction of text."""
    return _TERMINAL_CONTROLS.sub("\N{REPLACEMENT CHARACTER}", text)


def escape_quoted(text: str) -> str:
    """Writes the control characters in JSON or YAML as escape sequences.

    A string in double quotes has the same value afterwards.
    """
    return _TERMINAL_CONTROLS.sub(lambda control: f"\\u{ord(control[0]):04x}", text)


def has_controls(text: str) -> bool:
    """Whether a text has characters that `escape` replaces."""
    return _TERMINAL_CONTROLS.search(text) is not None
