"""The commands apply and plan, which read documents from files."""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Annotated, Any

import typer

from trunkline.cli.change_output import ListAll, print_change, render_applied, render_plan
from trunkline.cli.consent import AcceptHarm, AcceptLoss, Consent, RefuseHarm
from trunkline.cli.errors import HAS_CHANGES
from trunkline.cli.harm import confirm_harm, print_harm, refuse
from trunkline.cli.kinds import names_of
from trunkline.cli.options import AllNodes, IfRevision, Origin, Paths, Reason
from trunkline.cli.session import Session
from trunkline.errors import DocumentError
from trunkline.runtime.memory import gc_paused
lazy from trunkline.cli.files import read_paths, reading_warnings, with_source_lines
lazy from trunkline.cli.newer_objects import NewerObjects, with_upgrade_advice
lazy from trunkline.cli.progress import waiting_for_node
lazy from trunkline.cli.zone_files import documents_to_apply
lazy from trunkline.documents.operations import as_declared
lazy from trunkline.documents.reading.read import ParsedDocument
lazy from trunkline.results.documents import ApplyResult, Plan
lazy from trunkline.results.harm import Harm

Sections = dict[str, list[Any]]
type Send[R] = Callable[[Sections], R]
"""Sends documents to the node, to apply or plan them, and returns its result."""
Parsed = tuple["ParsedDocument", ...]

Prune = Annotated[
    bool,
    typer.Option(
        "--prune", help="Delete all objects that the files lack, except overrides, maintenance, silences and tokens."
    ),
]
Teams = Annotated[
    list[str] | None,
    typer.Option(
        "--team",
        help='The files have only the part of this team, or with "" of no team: the records and objects of others '
        "stay. Can be repeated.",
        autocompletion=names_of("team"),
    ),
]
WithOverrides = Annotated[
    bool,
    typer.Option(
        "--with-overrides",
        help="Also restore the overrides, silences, maintenance and later active members of an export.",
    ),
]
KeepHandChanges = Annotated[
    bool,
    typer.Option(
        "--keep-hand-changes", help="Keep what commands or the console have changed, if the files would undo it."
    ),
]
DetailedExitCode = Annotated[
    bool, typer.Option("--detailed-exitcode", help="Exit with code 10 if there are changes, and 0 if not.")
]


@gc_paused()
def apply(
    session: Session,
    consent: Consent,
    paths: Paths,
    prune: Prune = False,
    if_revision: IfRevision = None,
    reason: Reason = "",
    origin: Origin = None,
    wait: AllNodes = False,
    teams: Teams = None,
    with_overrides: WithOverrides = False,
    keep_hand_changes: KeepHandChanges = False,
) -> None:
    """Create or replace the objects (zones, pools, addresses …) in these files: all, or none if there is an error.

    For example: trunkline apply gtm.yaml --reason 'a second data centre'
    """
    session.refuse_without_token()
    confirmed: Harm | None = None

    def send(sections: Sections) -> ApplyResult:
        nonlocal confirmed
        make_plan = partial(_plan, session, sections, prune=prune, teams=teams, keep_hand_changes=keep_hand_changes)
        with confirm_harm(make_plan, consent) as confirmed, waiting_for_node(_count(sections)):
            return session.client.apply(
                sections,
                why=reason,
                prune=prune,
                expected=if_revision,
                teams=teams or (),
                keep_hand_changes=keep_hand_changes,
            )

    result, parsed = _send_files(
        session, paths, origin, send, prune=prune, is_part=bool(teams), with_overrides=with_overrides
    )
    locate = partial(with_source_lines, parsed=parsed)
    print_change(session, result, wait, partial(render_applied, locate=locate), confirmed)


@gc_paused()
def plan(
    session: Session,
    paths: Paths,
    prune: Prune = False,
    detailed: DetailedExitCode = False,
    origin: Origin = None,
    list_all: ListAll = False,
    teams: Teams = None,
    with_overrides: WithOverrides = False,
    keep_hand_changes: KeepHandChanges = False,
    accept_loss: AcceptLoss = None,
    accept_harm: AcceptHarm = "",
    refuse_harm: RefuseHarm = False,
) -> None:
    """Show what `apply` would change: objects, and the answer on each line.

    For example: trunkline plan gtm.yaml --prune
    """
    session.refuse_without_token()
    send = partial(_plan, session, prune=prune, teams=teams, keep_hand_changes=keep_hand_changes)
    result, parsed = _send_files(
        session, paths, origin, send, prune=prune, is_part=bool(teams), with_overrides=with_overrides
    )
    locate = partial(with_source_lines, parsed=parsed)
    print_harm(result.harm)
    session.print(result, render_plan(result, locate, list_all=list_all))
    consent = Consent(accept_loss=accept_loss, accept_harm=accept_harm, refuse_harm=refuse_harm)
    if (refuse_harm or accept_harm or accept_loss is not None) and consent.lacks(result.harm):
        refuse(result.harm, "this harm is not accepted, so `trunkline apply` would refuse it")
    if detailed and (result.documents or result.answers):
        raise typer.Exit(HAS_CHANGES)


def _plan(
    session: Session, sections: Sections, *, prune: bool, teams: Sequence[str] | None, keep_hand_changes: bool
) -> Plan:
    with waiting_for_node(_count(sections)):
        return session.client.plan(sections, prune=prune, teams=teams or (), keep_hand_changes=keep_hand_changes)


def _count(sections: Sections) -> int:
    return sum(map(len, sections.values()))


def _send_files[R: ApplyResult | Plan](
    session: Session,
    paths: Sequence[Path],
    origin: str | None,
    send: Send[R],
    *,
    prune: bool,
    is_part: bool,
    with_overrides: bool,
) -> tuple[R, Parsed]:
    """Sends the objects in the files. Returns the node's result and the parsed objects. The caller needs the parsed
    objects to add file and line to warnings."""
    newer = NewerObjects(session.client)
    parsed = read_paths(paths, origin, prune=prune, newer=newer)
    with problems_located(parsed):
        documents = documents_to_apply(session.client, parsed, newer, is_part=is_part)
        if with_overrides:
            now = time.time()
            documents = [as_declared(document, now) for document in documents]
            newer.declare_operations(now)
        result = send(newer.sections_with(documents, is_part=is_part))
    warnings = (*reading_warnings(parsed), *result.warnings)
    return session.client.replace(result, warnings=warnings), parsed


@contextmanager
def problems_located(parsed: Parsed) -> Iterator[None]:
    """Adds file and line to the problems that the node reports within this block."""
    try:
        yield
    except DocumentError as error:
        problems = map(with_upgrade_advice, error.problems)
        raise DocumentError(with_source_lines(problems, parsed)) from None
