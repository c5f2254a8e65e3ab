"""Warnings about a change: settings that are valid but unusual, in the changed objects and what depends on them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from trunkline.documents.config import Config, Key
from trunkline.documents.line import CustomLine
from trunkline.documents.warn import warn
from trunkline.errors import Problem
from trunkline.lines.custom_lines import unknown_asns
from trunkline.lines.table import LineTable
from trunkline.lines.unmatched import warn_of_unmatched
from trunkline.reasons.reason import Reason
from trunkline.results.documents import DocumentChange


def find_warnings(config: Config, table: LineTable, changes: Collection[DocumentChange]) -> tuple[Problem, ...]:
    """The warnings about these changes. `config` is the configuration after the changes. Call this in a thread."""
    if not changes:
        return ()
    changed_keys = [(change.kind, change.key) for change in changes]
    return (
        *warn(config, changed_keys),
        *warn_of_unmatched(config, table.unmatched, changed_keys),
        *_warn_of_unknown_asns(config, table, changed_keys),
    )


def _warn_of_unknown_asns(config: Config, table: LineTable, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    """Warns of AS numbers in custom lines that match no client. The built-in line table knows few AS numbers."""
    for kind, name in changed_keys:
        line = config.lines.get(name) if kind == CustomLine.kind else None
        if line is None or not line.asns:
            continue
        if unknown := unknown_asns(table.layers, line):
            yield Problem(f"{kind} {name}", "asns", Reason("asns_unknown", asns=tuple(f"AS{asn}" for asn in unknown)))
