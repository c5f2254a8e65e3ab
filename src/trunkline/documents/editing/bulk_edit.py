"""Applies the same change to many access domains."""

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
    by_name: StrictBool = Field(False, description="true: if one access domain of a name matches the filters, all do")
    ttl: Annotated[int, Field(strict=True, ge=1, le=86_400)] | None = Field(None, description="the new TTL in seconds")
    enabled: StrictBool | None = Field(None, description="true enables them, false disables them")
    fail_over_alone: StrictBool | None = Field(None, description="the new value of that field")
    pool: PoolReplacement | None = Field(None, description="a pool to replace or to remove")


def edited(domains: Iterable[AccessDomain], edit: BulkEdit) -> Iterator[AccessDomain]:
    """The new version of each access domain that the edit changes."""

    @cache
    def changed_fields(settings: SharedSettings) -> dict[str, Any]:
        pools = _with_pool_replaced(settings, edit.pool) if edit.pool else None
        requested = {"ttl": edit.ttl, "enabled": edit.enabled, "fail_over_alone": edit.fail_over_alone, "pools": pools}
        return {
            name: value for name, value in requested.items() if value is not None and value != getattr(settings, name)
        }

    for domain in domains:
        if changes := changed_fields(domain.settings):
            yield domain.model_copy(update=changes)


def _with_pool_replaced(settings: SharedSettings, replacement: PoolReplacement) -> tuple[PoolReference, ...]:
    """The pool references after the replacement. If the list already has the new pool, the references to the old and
    the new pool are merged into one, which takes the earlier of their positions."""
    if replacement.new is None or replacement.old not in settings.pool_names:
        return tuple(ref for ref in settings.pools if ref.pool != replacement.old)
    affected = [ref for ref in settings.pools if ref.pool in (replacement.old, replacement.new)]
    references = [ref for ref in settings.pools if ref not in affected]
    merged = _merge(affected, replacement.new, by_weight=find_policy(settings.policy).by_weight)
    references.insert(settings.pools.index(affected[0]), merged)
    return tuple(references)


def _merge(references: Sequence[PoolReference], pool: str, *, by_weight: bool) -> PoolReference:
    """One reference to `pool` with the lowest serial and all lines. Weights are added if the policy uses them."""
    first = min(references, key=lambda ref: ref.serial)
    lines = tuple(dict.fromkeys(line for ref in references for line in ref.lines))
    weight = min(sum(ref.weight for ref in references), MAX_WEIGHT) if by_weight else first.weight
    return first.model_copy(update={"pool": pool, "lines": lines, "weight": weight})
