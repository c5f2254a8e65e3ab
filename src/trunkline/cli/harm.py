"""Warns when a command does harm, asks first on a terminal, and says how to undo a write.

All of it goes to standard error, so that scripts read the same output whatever a change does.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from typing import TYPE_CHECKING, Annotated

import typer

from trunkline.cli.errors import NOT_CONFIRMED, print_error
from trunkline.cli.hints import hint
from trunkline.cli.output import display_key
from trunkline.errors import NotFound, NotReady

if TYPE_CHECKING:
    from trunkline.results.documents import ApplyResult, Plan
    from trunkline.results.harm import Harm

MAX_EXAMPLES = 3

Yes = Annotated[bool, typer.Option("--yes", "-y", help="Do not ask, even if names stop working or settings are lost.")]
RefuseHarm = Annotated[
    bool,
    typer.Option(
        "--refuse-harm", help="If names would stop working or settings be lost, change nothing: exit code 14."
    ),
]


@contextmanager
def confirm_harm(
    make_plan: Callable[[], Plan], *, yes: bool, refuse: bool = False, first: Plan | None = None
) -> Iterator[Harm | None]:
    """On a terminal, plans the change, and asks for confirmation if it does harm. Yields the confirmed harm. The node
    refuses a write in the block that does any other harm, as it may after the write of another user.

    Ends the command if the user does not agree. If the change cannot be planned, nothing is asked: the write then
    either succeeds, or fails with a better message.

    The user may take long to answer, so the change is planned again after the answer. If the harm is different then,
    the user must confirm again.

    With `refuse`, nothing is asked: the command ends unless the change is harmless. `first` is a plan that the
    command has already made.
    """
    from trunkline.client.harm import refusing_harm  # slow to import

    confirmed = None
    is_previewed = False
    if refuse:
        _refuse((first or make_plan()).harm)
        is_previewed = True
    elif not yes and is_interactive():
        with suppress(NotFound, NotReady):
            harm = (first or make_plan()).harm
            while harm and not _is_same(harm, confirmed):
                if confirmed:
                    print_error("the effect of this change is different now")
                _ask(harm)
                confirmed = harm
                harm = make_plan().harm
            is_previewed = True
    with refusing_harm(confirmed) if is_previewed else nullcontext():
        yield confirmed


def previewing(*, yes: bool, refuse: bool, dry_run: bool = False) -> AbstractContextManager[None]:
    """For the preview that a command prints before its write. If no result of the trial could stop the write, the
    preview does not wait for one: the write is tried afterwards."""
    from trunkline.client.harm import without_trial  # slow to import

    may_stop = dry_run or refuse or (not yes and is_interactive())
    return nullcontext() if may_stop else without_trial()


def _refuse(harm: Harm | None) -> None:
    if harm:
        print_harm(harm)
        print_error("refused because of --refuse-harm: nothing was changed")
        raise typer.Exit(NOT_CONFIRMED)


def _ask(harm: Harm) -> None:
    """Prints the harm, and ends the command unless the user types its confirmation."""
    from trunkline.results.harm import confirms  # slow to import

    print_harm(harm)
    subject = {0: "this word", 1: "the name"}.get(harm.count, "the number of names")
    print_error(f"To continue, type {subject} ({harm.confirmation}): ", end="")
    try:
        typed = sys.stdin.readline()
    except (KeyboardInterrupt, UnicodeDecodeError):
        typed = ""
    if not typed.endswith("\n"):
        print(file=sys.stderr)
    if not confirms(typed, harm.confirmation):
        print_error("not confirmed: nothing was changed")
        raise typer.Exit(NOT_CONFIRMED)


def agrees(question: str) -> bool:
    """Asks a question on the terminal. The default answer is no."""
    print_error(f"{question} [y/N] ", end="")
    try:
        return sys.stdin.readline().strip().lower() in ("y", "yes")
    except (KeyboardInterrupt, UnicodeDecodeError):
        print_error("not confirmed: nothing was changed")
        raise typer.Exit(NOT_CONFIRMED) from None


def _is_same(harm: Harm, other: Harm | None) -> bool:
    return other is not None and other.digest == harm.digest


def print_harm(harm: Harm | None, confirmed: Harm | None = None) -> None:
    """Prints the warnings, unless the user has just agreed to the same harm."""
    if harm is None or _is_same(harm, confirmed):
        return
    color = "red" if sys.stderr.isatty() and not os.environ.get("NO_COLOR") else None
    for group in harm.groups:
        print_error(f"warning: {group.because}", color=color)
        if group.count > 1:
            examples = ", ".join(map(display_key, group.examples[:MAX_EXAMPLES]))
            print_error(f"  such as {examples}")


def print_undo(result: ApplyResult) -> None:
    """Prints the command that undoes a write, if there is one."""
    sys.stdout.flush()  # keeps the order of the lines if both outputs go to one file
    if result.undoable:
        print_error("to undo it: " + hint(f"trunkline undo {result.revision}"))


def is_interactive() -> bool:
    """Whether a user sees the output and can answer. A background job would be stopped if it read the terminal."""
    if not all(stream and stream.isatty() for stream in (sys.stdin, sys.stdout, sys.stderr)):
        return False
    with suppress(OSError):  # a terminal that does not control this process has no foreground
        return os.tcgetpgrp(sys.stdin.fileno()) == os.getpgrp()
    return True
