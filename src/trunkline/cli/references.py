"""The commands references and summary."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.kinds import full_key, kinds_only, name_after_kind, read_kind
from trunkline.cli.output import count, document_title, grid, singular, table
from trunkline.cli.session import Session


def references(
    session: Session,
    kind: Annotated[
        str,
        typer.Argument(
            help="zone, monitor, address, pool, line, location or contact_group.", autocompletion=kinds_only
        ),
    ],
    key: Annotated[str, typer.Argument(help="Its name.", autocompletion=name_after_kind)],
) -> None:
    """Show which documents refer to this one, directly or through others, and so depend on it.

    For example: trunkline references address server-mobile
    """
    kind = read_kind(kind)
    result = session.client.references(kind, full_key(session.client, kind, key))
    if not result.referrers:
        session.print(result, [Text(f"nothing refers to {document_title(result.kind, result.key)}")])
        return
    rows = ((one.kind.replace("_", " "), one.key, one.through or Text("directly", "dim")) for one in result.referrers)
    session.print(result, [table("kind", "name", "through", rows=rows)])


def summary(session: Session) -> None:
    """Show the numbers of documents and health checks.

    For example: trunkline summary --json
    """
    result = session.client.summary()
    rows = [
        ("documents", document_counts(result.documents) or "none"),
        ("health tasks", f"{result.health_tasks:,} (one monitor of one address each)"),
        ("probe tasks", f"{result.probe_tasks:,} (one health task at one location each)"),
        ("revision", str(result.revision)),
    ]
    session.print(result, [grid(rows)])


def document_counts(documents: Mapping[str, int]) -> str:
    """1 zone, 2 pools; empty if there are no documents."""
    return ", ".join(count(number, singular(section)) for section, number in documents.items() if number)
