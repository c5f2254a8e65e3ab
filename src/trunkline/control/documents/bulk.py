"""Changes many access domains in one write."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

from trunkline.control.documents.apply import without_document
from trunkline.control.documents.new_problems import new_problems
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.bulk_edit import BulkEdit, edited
from trunkline.documents.config import Config
from trunkline.documents.pool import Pool
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.reasons.reason import Reason

MAX_PROBLEMS = 10
"""Problems in an error. Thousands of access domains may have the same, so each is reported for the first one."""


async def with_edit(keys: Sequence[str], edit: BulkEdit, config: Config) -> Config:
    """The documents after the edit. Raises NotFound, DocumentError, or StillReferenced if other access domains use a
    pool that is to be deleted."""
    for field, name in (("old", edit.pool.old), ("new", edit.pool.new)) if edit.pool else ():
        if name is not None and name not in config.pools:
            raise DocumentError([Problem("", f"pool.{field}", Reason("not_found", kind=Pool.kind, name=name))])
    put = await asyncio.to_thread(_edited, config, keys, edit)
    candidate = await asyncio.to_thread(config.changed, put, (), config.revision)
    if problems := await new_problems(config, candidate, [(one.kind, one.key) for one in put], put):
        distinct = {(one.field, one.reason): one for one in reversed(problems)}
        raise DocumentError([*distinct.values()][-MAX_PROBLEMS:])
    if not (edit.pool and edit.pool.delete):
        return candidate
    await without_document(candidate, Pool.kind, edit.pool.old)
    # One step, because that is what `commit` writes.
    return await asyncio.to_thread(config.changed, put, [(Pool.kind, edit.pool.old)], config.revision)


def require_access_domains(config: Config, keys: Sequence[str]) -> None:
    """Raises NotFound for the first key that does not exist."""
    if (missing := next((key for key in keys if key not in config.access_domains), None)) is not None:
        raise NotFound(Reason("not_found", kind=AccessDomain.kind, name=missing))


def _edited(config: Config, keys: Sequence[str], edit: BulkEdit) -> list[AccessDomain]:
    require_access_domains(config, keys)
    return [*edited((config.access_domains[key] for key in keys), edit)]
