"""Reads from the history when an access domain has existed, and when it was disabled."""

from math import inf
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.store.contract import Store

MAX_WRITES = 1000
"""The number of recent writes that are read."""


class Past(NamedTuple):
    """`created` is None if that was before the writes that were read. `disabled` has the start and end of each time."""

    created: float | None
    disabled: list[tuple[float, float]]

    @property
    def was_never_enabled(self) -> bool:
        return self.disabled == [(self.created, inf)]


async def past_of(domain: AccessDomain, store: Store, since: float = 0.0) -> Past:
    """Raises StoreUnreadable."""
    writes = await store.history(kind=domain.kind, key=domain.key, since=since, limit=MAX_WRITES)
    created = writes[-1].at if writes and writes[-1].changes[0].before is None else None
    disabled = []
    end = None if domain.enabled else inf
    for write in writes:
        was_enabled = (write.changes[0].before or {}).get("enabled")
        if not was_enabled:
            end = end or write.at
        elif end:
            disabled.append((write.at, end))
            end = None
    if end:
        disabled.append((created or since, end))
    return Past(created, disabled)
