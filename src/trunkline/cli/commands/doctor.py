"""The command doctor, which lists what will go wrong in production."""

from collections.abc import Sequence
from itertools import groupby
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.errors import TEST_FAILED, warn_of_unused
from trunkline.cli.hints import hint, with_hints
from trunkline.cli.output import Output, count, format_time
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of
from trunkline.client import Client
from trunkline.reasons.shell import shell_word
from trunkline.reasons.titles import GAP
lazy from trunkline.results.doctor import Checkup, Gap

MAX_GAPS_OF_RULE = 3
"""The most gaps of one rule that are printed without `--all`."""


def doctor(
    session: Session,
    show_all: Annotated[bool, typer.Option("--all", help="Show up to 100 gaps of each rule, not only three.")] = False,
    quick: Annotated[
        bool, typer.Option("--quick", help="Send no queries to other name servers, and use their last results.")
    ] = False,
    accept: Annotated[
        str | None,
        typer.Option("--accept", metavar="GAP", help="Stop counting this gap; with only a code, all gaps of its rule."),
    ] = None,
    reopen: Annotated[str | None, typer.Option("--reopen", metavar="GAP", help="Count an accepted gap again.")] = None,
    reason: Annotated[str, typer.Option("--reason", help="Why the gap can stay; required with --accept.")] = "",
) -> None:
    """Show what will go wrong in production: each gap, its consequence, and the command that closes it.

    It queries the parent and the name servers of each zone, and follows the names that users type. The exit code is 11
    if there is a gap that is not accepted.

    For example: trunkline doctor --accept one_name_server --reason 'only for tests'
    """
    client = session.client
    if accept is not None and reopen is not None:
        raise typer.BadParameter("--accept and --reopen are opposites: use one of them")
    if accept is not None or reopen is not None:
        warn_of_unused("with --accept or --reopen", {"--all": show_all, "--quick": quick})
    if accept is not None:
        if not reason.strip():
            raise typer.BadParameter("--accept needs --reason: say why the gap can stay")
        undo = hint(f"trunkline doctor --reopen {shell_word(accept)}")
        accepted = client.accept_gap(_id_of(client, accept), why=reason)
        session.print(accepted, [f"{accept} is accepted; to count it again: {undo}"])
    elif reopen is not None:
        session.print(client.reopen_gap(_id_of(client, reopen), why=reason), [f"{reopen} counts again"])
    elif reason:
        raise typer.BadParameter("--reason belongs to --accept or --reopen: name the gap")
    else:
        checkup = client.doctor(full=not quick)
        session.print(checkup, _render(checkup, show_all=show_all))
        if checkup.gaps:
            raise typer.Exit(TEST_FAILED)


def _id_of(client: Client, title: str) -> str:
    """The ID of the gap with this title. Any other text is an ID itself."""
    checkup = client.doctor(full=False)
    ids = [*(gap.id for gap in checkup.gaps), *(acceptance.id for acceptance in checkup.accepted)]
    return title if title in ids else next((gap for gap in ids if name_of(GAP, gap) == title), title)


def _render(checkup: Checkup, *, show_all: bool) -> Output:
    """The gaps by rule, what is accepted or could not be checked, and the numbers."""
    for code, of_rule in groupby(checkup.gaps, key=lambda gap: gap.code):
        gaps = list(of_rule)
        shown = gaps if show_all else gaps[:MAX_GAPS_OF_RULE]
        yield from _render_rule(shown)
        if len(shown) < len(gaps):
            at_least = "at least " if code in checkup.shortened else ""
            yield Text(
                f"… and {at_least}{len(gaps) - len(shown)} more: {hint('trunkline doctor --all')}", "dim", no_wrap=True
            )
        elif code in checkup.shortened:
            yield Text("… and more, which are listed when these are closed", "dim")
        yield ""
    for acceptance in checkup.accepted:
        why = " ".join(acceptance.why.split())
        at = format_time(acceptance.at)
        yield Text(f"accepted: {name_of(GAP, acceptance.id)}, by {acceptance.by} at {at}: {why}", "dim")
    for unchecked in checkup.unchecked:
        yield Text(f"not checked: {unchecked.because}", "yellow")
    if checkup.gaps:
        at_least = "at least " if checkup.shortened else ""
        total = at_least + count(len(checkup.gaps), "gap")
        yield f"{total}; to leave one open: {hint('trunkline doctor --accept GAP --reason TEXT')}"
    else:
        yield Text("no gaps in what could be checked" if checkup.unchecked else "no gaps", "green")


def _render_rule(gaps: Sequence[Gap]) -> Output:
    """The gaps of one rule. They share their consequence, and often their remedy and some commands."""
    for gap in gaps:
        yield Text.assemble((f"[{name_of(GAP, gap.id)}]", "bold yellow"), " ", gap.summary)
    yield f"  risk: {gaps[0].consequence}"
    for remedy, with_remedy in groupby(gaps, key=lambda gap: gap.remedy):
        yield f"  fix:  {with_hints(remedy)}"
        commands = dict.fromkeys(command for gap in with_remedy for command in gap.commands)
        yield from (f"    {hint(command)}" for command in commands)  # as plain strings, they are not broken into lines
