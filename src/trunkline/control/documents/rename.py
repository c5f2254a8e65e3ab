"""Renames a document and all references to it, in one write."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping

from trunkline.control.documents.commit import commit, require_revision
from trunkline.control.documents.exclusive import change
from trunkline.control.documents.new_problems import new_problems
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.rename import RENAMABLE, renamed
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder
from trunkline.store.contract import Edit, IdempotencyKey, Revision
from trunkline.store.document_codec import edit_of


async def rename(
    node: Node,
    key: Key,
    new: str,
    *,
    by: Holder,
    why: str = "",
    document_revision: Revision | None = None,
    expected: Revision | None = None,
    token: IdempotencyKey | None = None,
) -> ApplyResult:
    """Renames one document. `document_revision` is its own expected revision, `expected` that of the store.

    Raises as `with_renamed` does, or Conflict.
    """

    async def attempt() -> ApplyResult:
        present = node.config
        require_revision(present, expected)
        candidate, replaced = await _renamed(present, key, new)
        own = {} if document_revision is None else {key: document_revision}
        edits = await asyncio.to_thread(_edits, replaced, {**present.revisions, **own})
        reason = why or f"rename {' '.join(key)} to {new}"
        return await commit(node, (present, candidate), edits, by=by, why=reason, token=token, expected=expected)

    def is_expected(config: Config) -> bool:
        return expected in (None, config.revision) and document_revision in (None, config.revisions.get(key, 0))

    return await change(node, token, attempt, is_expected)


async def with_renamed(config: Config, key: Key, new: str) -> Config:
    """The documents after the renaming.

    Raises NotFound, or DocumentError if documents of that kind cannot be renamed, or the new name is taken or invalid.
    """
    candidate, _ = await _renamed(config, key, new)
    return candidate


async def _renamed(config: Config, key: Key, new: str) -> tuple[Config, Mapping[Key, Document]]:
    kind, old = key
    if kind not in RENAMABLE:
        raise DocumentError([Problem("query", "kind", Reason("not_renamable", kind=kind, kinds=tuple(RENAMABLE)))])
    if key not in config.documents:
        raise NotFound(Reason("not_found", kind=kind, name=old))
    document, replaced = await asyncio.to_thread(renamed, config, key, new)
    if (kind, document.key) in config.documents:
        reason = Reason("name_taken", noun=kind.replace("_", " "), name=document.key)
        raise DocumentError([Problem(f"{kind} {old}", "name", reason)])
    deleted = [one for one, after in replaced.items() if (after.kind, after.key) != one]
    candidate = await asyncio.to_thread(config.changed, replaced.values(), deleted, config.revision)
    changed = [*deleted, *((one.kind, one.key) for one in replaced.values())]
    if problems := await new_problems(config, candidate, changed, [document]):
        raise DocumentError(problems)
    return candidate, replaced


def _edits(replaced: Mapping[Key, Document], revisions: Mapping[Key, Revision]) -> list[Edit]:
    """A renamed document is deleted under its old name. All must still be at these revisions."""
    deleted = [one for one, after in replaced.items() if (after.kind, after.key) != one]
    put = [edit_of(one, revisions.get((one.kind, one.key), 0)) for one in replaced.values()]
    return [*put, *(Edit(*one, None, revisions[one]) for one in deleted)]
