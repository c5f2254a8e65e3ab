"""Warns when a command does harm, asks first on a terminal, refuses it elsewhere, and says how to undo a write.

All of it goes to standard error, so that scripts read the same output whatever a change does.
"""

import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import replace
from typing import NoReturn

import typer

from trunkline.cli.consent import Consent
from trunkline.cli.errors import NOT_CONFIRMED, print_error
from trunkline.cli.hints import hint
from trunkline.cli.output import display_key
from trunkline.errors import HarmRefused, NotFound, NotReady
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.shell import shell_word
lazy from trunkline.client.harm import accepting_harm, refusing_harm, without_trial
lazy from trunkline.results.documents import ApplyResult, Plan
lazy from trunkline.results.harm import SHORT_DIGEST, Harm, confirms

MAX_EXAMPLES = 3

KEEP = "to keep the changes by hand and apply the rest, add --keep-hand-changes"


@contextmanager
def confirm_harm(
    make_plan: Callable[[], Plan], consent: Consent, *, first: Plan | None = None, names_its_loss: bool = False
) -> Iterator[Harm | None]:
    """For the write of a command. Ends the command if that does harm which neither `consent` nor the user confirms.

    On a terminal, it plans the change, asks if that does harm, and yields the confirmed harm. If the change cannot be
    planned, nothing is asked: the write then either succeeds, or fails with a better message. The node judges the write
    in any case, because another user may write in between.

    `first` is a plan that the command has already made. If the command `names_its_loss`, it confirms that in a script.
    """
    if names_its_loss and not consent.asks:
        consent = replace(consent, yes=True)
    confirmed = None
    if consent.asks:
        with suppress(NotFound, NotReady):
            confirmed = _ask_until_agreed(first or make_plan(), make_plan, consent)
    elif consent.refuses and (first or consent.refuse_harm) and not consent.accept_harm:  # `first` may lack the trial
        harm = (first or make_plan()).harm
        if consent.lacks(harm):
            print_harm(harm)
            refuse(harm, "refused: nothing was changed")
    with guarded(consent, confirmed):
        yield confirmed


def guard_of(consent: Consent, confirmed: Harm | None = None) -> AbstractContextManager[None]:
    """A write in this block raises HarmRefused if it does other harm than the user has confirmed."""
    if consent.accepts_all:
        return accepting_harm()
    return refusing_harm(confirmed, accept_loss=consent.names, accept_harm=consent.accept_harm)


@contextmanager
def guarded(consent: Consent, confirmed: Harm | None = None) -> Iterator[None]:
    """Ends the command if the node finds that a write in this block does other harm than the user has confirmed."""
    try:
        with guard_of(consent, confirmed):
            yield
    except HarmRefused as error:
        if confirmed:
            raise
        reason = reason_of(error)
        print_error(reason.parts[0])
        advice = dict(reason.parameters).get("remedy")
        values = dict(advice.parameters) if isinstance(advice, Reason) else {}
        _end_unconfirmed(values.get("names", ()), values.get("digest", ""), can_keep="keep" in values)


def previewing(consent: Consent, *, dry_run: bool = False) -> AbstractContextManager[None]:
    """For the preview that a command prints before its write. It waits for a trial only if the user can act on that:
    the node tries the write anyway."""
    return nullcontext() if dry_run or consent.refuse_harm or consent.asks else without_trial()


def refuse(harm: Harm, message: str) -> NoReturn:
    """Ends the command because of harm that is not confirmed, and says how to confirm it."""
    print_error(message)
    _end_unconfirmed(harm.names_to_accept, harm.digest[:SHORT_DIGEST], can_keep=harm.undoes_hand_change)


def _end_unconfirmed(names: Sequence[str], digest: str, *, can_keep: bool) -> NoReturn:
    """An older node names no digest."""
    if can_keep:
        print_error(KEEP)
    if names:
        print_error(f"if you mean it, add --accept-loss {shell_word(','.join(names))}")
    else:
        print_error(f"if you mean it, add --accept-harm {digest}" if digest else "if you mean it, add --yes")
    raise typer.Exit(NOT_CONFIRMED)


def _ask_until_agreed(plan: Plan, make_plan: Callable[[], Plan], consent: Consent) -> Harm | None:
    """The user may take long to answer, so the change is planned again. Another harm needs another answer."""
    confirmed = None
    harm = plan.harm
    while consent.lacks(harm) and not _is_same(harm, confirmed):
        if confirmed:
            print_error("the effect of this change is different now")
        _ask(harm)
        confirmed = harm
        harm = make_plan().harm
    return confirmed


def _ask(harm: Harm) -> None:
    """Prints the harm, and ends the command unless the user types its confirmation."""
    print_harm(harm)
    if harm.undoes_hand_change:
        print_error(KEEP)
    subject = {0: "this word", 1: "the name"}.get(harm.count, "the number of names")
    print_error(f"To continue, type {subject} ({harm.confirmation}): ", end="")
    try:
        typed = sys.stdin.readline()
    except KeyboardInterrupt, UnicodeDecodeError:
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
    except KeyboardInterrupt, UnicodeDecodeError:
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
