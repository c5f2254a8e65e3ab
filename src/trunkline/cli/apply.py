"""The commands apply and plan, which read documents from files."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Annotated

import typer

from trunkline.cli.changes import ListAll, print_change, render_applied, render_plan
from trunkline.cli.errors import HAS_CHANGES
from trunkline.cli.files import located, read_paths, reading_warnings
from trunkline.cli.options import AllNodes, IfRevision, Origin, Paths, Reason
from trunkline.cli.progress import waiting_for_node
from trunkline.cli.session import Session
from trunkline.cli.zone_files import documents_to_apply
from trunkline.documents.reading.read import ParsedDocument
from trunkline.errors import DocumentError
from trunkline.runtime.memory import gc_paused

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
) -> None:
    """Create or replace the objects (zones, pools, addresses …) in these files: all, or none if there is an error.

    For example: trunkline apply gtm.yaml --reason 'a second data centre'
    """
    session.refuse_without_token()
    parsed = read_paths(paths, origin)
    with problems_located(parsed), waiting_for_node(len(parsed)):
        documents = documents_to_apply(session.client, parsed)
        result = session.client.apply(documents, why=reason, prune=prune, expected=if_revision)
    result = session.client.replace(result, warnings=(*reading_warnings(parsed), *result.warnings))
    locate = partial(located, parsed=parsed)
    print_change(session, result, wait, partial(render_applied, locate=locate))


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
    session.refuse_without_token()
    parsed = read_paths(paths, origin)
    with problems_located(parsed), waiting_for_node(len(parsed)):
        documents = documents_to_apply(session.client, parsed)
        result = session.client.plan(documents, prune=prune)
    result = session.client.replace(result, warnings=(*reading_warnings(parsed), *result.warnings))
    locate = partial(located, parsed=parsed)
    session.print(result, render_plan(result, locate, list_all=list_all))
    if detailed and (result.documents or result.answers):
        raise typer.Exit(HAS_CHANGES)


@contextmanager
def problems_located(parsed: tuple[ParsedDocument, ...]) -> Iterator[None]:
    """Adds file and line to the problems that the node reports within this block."""
    try:
        yield
    except DocumentError as error:
        raise DocumentError(located(error.problems, parsed)) from None
