"""The commands apply and plan, which read documents from files."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, TypeVar

import typer

from trunkline.cli.changes import ListAll, print_change, render_applied, render_plan
from trunkline.cli.errors import HAS_CHANGES
from trunkline.cli.harm import Yes, confirm_harm, print_harm
from trunkline.cli.options import AllNodes, IfRevision, Origin, Paths, Reason
from trunkline.cli.session import Session
from trunkline.client.documents import Documents
from trunkline.errors import DocumentError, Problem
from trunkline.runtime.memory import gc_paused

if TYPE_CHECKING:
    from trunkline.documents.reading.read import ParsedDocument
    from trunkline.results.documents import ApplyResult, Plan
    from trunkline.results.harm import Harm

R = TypeVar("R", bound="ApplyResult | Plan")

Send = Callable[[Documents, int], R]
"""Sends documents to the node, to apply or plan them, and returns its result. The `int` is the number of documents."""
Parsed = tuple["ParsedDocument", ...]

Prune = Annotated[
    bool,
    typer.Option("--prune", help="Delete all objects that the files do not contain, except overrides and tokens."),
]
DetailedExitCode = Annotated[
    bool, typer.Option("--detailed-exitcode", help="Exit with code 10 if there are changes, and 0 if not.")
]


@gc_paused()
def apply(
    session: Session,
    paths: Paths,
    prune: Prune = False,
    if_revision: IfRevision = None,
    reason: Reason = "",
    origin: Origin = None,
    wait: AllNodes = False,
    yes: Yes = False,
) -> None:
    """Create or replace the objects (zones, pools, addresses …) in these files: all, or none if there is an error.

    For example: trunkline apply gtm.yaml --reason 'a second data centre'
    """
    from trunkline.cli.files import with_source_lines  # slow to import
    from trunkline.cli.progress import waiting_for_node

    session.refuse_without_token()
    confirmed: Harm | None = None

    def send(documents: Documents, count: int) -> ApplyResult:
        nonlocal confirmed
        confirmed = confirm_harm(lambda: _plan(session, documents, count, prune=prune), yes=yes)
        with waiting_for_node(count):
            return session.client.apply(documents, why=reason, prune=prune, expected=if_revision)

    result, parsed = _send_files(session, paths, origin, send)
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
) -> None:
    """Show what `apply` would change: objects, and the answer on each line.

    For example: trunkline plan gtm.yaml --prune
    """
    from trunkline.cli.files import with_source_lines  # slow to import

    session.refuse_without_token()
    send = partial(_plan, session, prune=prune)
    result, parsed = _send_files(session, paths, origin, send)
    locate = partial(with_source_lines, parsed=parsed)
    print_harm(result.harm)
    session.print(result, render_plan(result, locate, list_all=list_all))
    if detailed and (result.documents or result.answers):
        raise typer.Exit(HAS_CHANGES)


def _plan(session: Session, documents: Documents, count: int, *, prune: bool) -> Plan:
    from trunkline.cli.progress import waiting_for_node  # slow to import

    with waiting_for_node(count):
        return session.client.plan(documents, prune=prune)


def _send_files(session: Session, paths: Sequence[Path], origin: str | None, send: Send[R]) -> tuple[R, Parsed]:
    """Sends the objects in the files. Returns the node's result and the parsed objects. The caller needs the parsed
    objects to add file and line to warnings.

    Large JSON files are sent without validation. They are parsed only if the node reports a problem or a warning,
    because the message needs file and line. If the files were not parsed, the returned tuple of objects is empty.
    """
    from trunkline.cli.files import read_paths, reading_warnings  # slow to import
    from trunkline.cli.json_files import count_objects, unvalidated_sections

    sections = None if origin else unvalidated_sections(session.client, paths)
    if sections is None:
        return _send_parsed(session, read_paths(paths, origin), send)
    try:
        result = send(sections, count_objects(sections))
    except typer.Exit:
        raise
    except Exception as error:
        parsed = read_paths(paths)  # raises if the files have mistakes, which are reported instead of `error`
        if _is_about_request_body(error):  # the node may accept the same objects in their validated form
            return _send_parsed(session, parsed, send)
        with problems_located(parsed):
            raise
    if not result.warnings:
        return result, ()
    try:
        parsed = read_paths(paths)
    except DocumentError:  # the node runs another release, and has accepted files that this release refuses
        return result, ()
    node_warnings = [warning for warning in result.warnings if not _is_in_request_body(warning)]
    warnings = (*reading_warnings(parsed), *node_warnings)
    return session.client.replace(result, warnings=warnings), parsed


def _send_parsed(session: Session, parsed: Parsed, send: Send[R]) -> tuple[R, Parsed]:
    from trunkline.cli.files import reading_warnings  # slow to import
    from trunkline.cli.zone_files import documents_to_apply

    with problems_located(parsed):
        result = send(documents_to_apply(session.client, parsed), len(parsed))
    warnings = (*reading_warnings(parsed), *result.warnings)
    return session.client.replace(result, warnings=warnings), parsed


def _is_about_request_body(error: Exception) -> bool:
    if not isinstance(error, DocumentError):
        return False
    is_too_large = any(problem.reason.code == "documents_too_large" for problem in error.problems)
    return is_too_large or any(map(_is_in_request_body, error.problems))


def _is_in_request_body(problem: Problem) -> bool:
    """Whether the problem is at a path in the request, such as body.pools.3, and not in a named object."""
    first_step, _, _ = problem.place.partition(".")
    return first_step == "body"


@contextmanager
def problems_located(parsed: Parsed) -> Iterator[None]:
    """Adds file and line to the problems that the node reports within this block."""
    from trunkline.cli.files import with_source_lines  # slow to import

    try:
        yield
    except DocumentError as error:
        raise DocumentError(with_source_lines(error.problems, parsed)) from None
