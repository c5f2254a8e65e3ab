"""One change of many access domains."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from typing import Annotated, Any

from pydantic import Field, StrictBool

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.document import Name, Part
from trunkline.documents.reference import PoolReference
from trunkline.policies import find_policy

MAX_WEIGHT = 100


class PoolReplacement(Part):
    """The new pool takes the position, the weight and the lines of the old one."""

    old: Name = Field(description="the pool to replace; access domains without it keep their pools")
    new: Name | None = Field(description="the pool in its place; null: none")
    delete: StrictBool = Field(False, description="true: the old pool is deleted in the same write")


class BulkEdit(Part):
    """Which access domains to change, and how. Fields that are not given stay as they are."""

    keys: tuple[str, ...] | None = Field(description="such as www.example.com/A; null: all that match the filters")
    without: tuple[str, ...] = Field((), description="keys that are left out")
    ttl: Annotated[int, Field(strict=True, ge=1, le=86_400)] | None = Field(None, description="the new TTL in seconds")
    enabled: StrictBool | None = Field(None, description="true enables them, false disables them")
    pool: PoolReplacement | None = Field(None, description="a pool to replace or to remove")


def edited(domains: Iterable[AccessDomain], edit: BulkEdit) -> Iterator[AccessDomain]:
    """The access domains that the edit changes, in their new form."""

    @cache
    def update(settings: SharedSettings) -> dict[str, Any]:
        pools = _replaced(settings, edit.pool) if edit.pool else None
        wanted = {"ttl": edit.ttl, "enabled": edit.enabled, "pools": pools}
        return {name: value for name, value in wanted.items() if value not in (None, getattr(settings, name))}

    for domain in domains:
        if changes := update(domain.settings):
            yield domain.model_copy(update=changes)


def _replaced(settings: SharedSettings, pool: PoolReplacement) -> tuple[PoolReference, ...]:
    """The references after the replacement. If the list already has the new pool, the references to both pools are
    joined, at the position of the first."""
    if pool.new is None or pool.old not in settings.pool_names:
        return tuple(ref for ref in settings.pools if ref.pool != pool.old)
    affected = [ref for ref in settings.pools if ref.pool in (pool.old, pool.new)]
    references = [ref for ref in settings.pools if ref not in affected]
    joined = _joined(affected, pool.new, by_weight=find_policy(settings.policy).by_weight)
    references.insert(settings.pools.index(affected[0]), joined)
    return tuple(references)


def _joined(references: Sequence[PoolReference], pool: str, *, by_weight: bool) -> PoolReference:
    first = min(references, key=lambda ref: ref.serial)
    lines = tuple(dict.fromkeys(line for ref in references for line in ref.lines))
    weight = min(sum(ref.weight for ref in references), MAX_WEIGHT) if by_weight else first.weight
    return first.model_copy(update={"pool": pool, "lines": lines, "weight": weight})
