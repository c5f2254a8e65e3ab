"""Finds the objects that an apply deletes if it prunes."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypeGuard

from trunkline.control.change import Draft
from trunkline.control.listing import listing
from trunkline.control.roles import name_documents
from trunkline.control.teams.scope import Scope, owners_of, teams_named_by
from trunkline.control.writes.prepare import key_of
from trunkline.documents.config import Config, Key
from trunkline.documents.containers.index import in_order
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF
from trunkline.documents.pool import Address, Override
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason


def belongs_in_file(key: Key) -> bool:
    """Whether a configuration file can declare the object.

    It cannot declare operations, such as overrides, nor tokens and the internal objects of nodes.
    """
    kind, _ = key
    return kind in SECTION_OF and kind not in OPERATIONS


def pruned(draft: Draft, present: Config, own_teams: Sequence[str], scope: Scope | None) -> Draft:
    """The draft, which also deletes the objects in the scope that it lacks. It warns of what it leaves of `own_teams`.

    Without a scope, the draft of a member stands for its teams that have an object in it, and any other for everything.
    Raises DocumentError if there is something to delete and the draft is empty: an empty file is likely a mistake.
    """
    sent_keys = set(map(key_of, draft.put))
    missing = [key for key in present.documents if key not in sent_keys and belongs_in_file(key)]
    teams = [team for team in own_teams if team in present.teams]
    if scope is None and own_teams:
        scope = _scope_of_member(draft, present, teams)
    deleted = [key for key in missing if scope.covers(present.documents[key])] if scope else missing
    if deleted and not draft.put:
        raise DocumentError([Problem("documents", "", Reason("prune_deletes_all", count=len(deleted)))])
    draft = replace(draft, deleted=deleted)
    left_teams = [team for team in teams if scope and team not in scope.owners]
    staying = _staying_operations(draft, present, scope)
    warnings = (*draft.warnings, *_warn_of_left(missing, left_teams, present), *_warn_of_operations(staying))
    return replace(draft, warnings=warnings, notes=tuple(_notes_on_drains(staying, present)))


def _staying_operations(draft: Draft, present: Config, scope: Scope | None) -> list[Document]:
    """The operations that stay although the files lack them."""
    sent_keys = {key_of(document) for document in draft.as_sent if document.kind in OPERATIONS}
    deleted_addresses = {name for kind, name in draft.deleted if kind == Address.kind}
    operations = (stored for kind in OPERATIONS for stored in present.of_kind(kind).values())
    covered = (stored for stored in operations if not scope or scope.covers(stored))
    return [stored for stored in covered if key_of(stored) not in sent_keys and stored.name not in deleted_addresses]


def _is_drain(operation: Document) -> TypeGuard[Override]:
    return isinstance(operation, Override) and operation.state == "drain"


def _warn_of_operations(staying: Sequence[Document]) -> Iterator[Problem]:
    """An earlier file may have declared them. Drains are everyday work, and so get only a note."""
    for kind in OPERATIONS:
        if left := sorted(key_of(stored) for stored in staying if stored.kind == kind and not _is_drain(stored)):
            command = f"trunkline delete {kind} NAME"
            yield Problem("", "", Reason("prune_keeps_operations", names=name_documents(left), command=command))


def _notes_on_drains(staying: Sequence[Document], present: Config) -> Iterator[Reason]:
    addresses: defaultdict[Reason, list[str]] = defaultdict(list)
    for override in filter(_is_drain, staying):
        for drain in override.drains:
            addresses[Reason("drain_author", by=drain.by, why=drain.reason)].append(override.name)
    for author, names in addresses.items():
        yield listing("drain_continues", present.servers.names(names), author=author)


def _scope_of_member(draft: Draft, present: Config, teams: Sequence[str]) -> Scope:
    if len(teams) == 1 or not draft.put:
        return Scope.of(teams, present)
    declared = [document for document in draft.put if belongs_in_file(key_of(document))]
    return Scope.of(teams_named_by(declared, present).intersection(teams), present)


def _warn_of_left(missing: Sequence[Key], teams: Sequence[str], present: Config) -> list[Problem]:
    warnings = []
    for team in teams:
        if left := [key for key in missing if owners_of(present.documents[key], present) == {team}]:
            warnings.append(Problem("", "", Reason("prune_leaves", team=team, names=name_documents(in_order(left)))))
    return warnings
