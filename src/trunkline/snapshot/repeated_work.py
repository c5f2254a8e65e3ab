"""Lets the plan, the guard and the publisher share what they compile for one change.

Each derives its own configuration and statuses from the same answers. So these are compared by their content, which
costs only as much as the change.
"""

from collections.abc import Callable, Mapping
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.containers.copy_on_write import changed_keys
from trunkline.documents.node_documents import HandChange
from trunkline.documents.zones.zone import Zone
from trunkline.health.availability import Availability


class Basis(NamedTuple):
    """What the answers of the access domains with these keys follow from, besides the former answers."""

    compiler: object
    config: Config
    availability: Availability
    keys: frozenset[str]

    def gives_same_answers(self, other: Basis) -> bool:
        """False may also mean that the comparison would take too long."""
        return (
            self.compiler is other.compiler
            and self.availability.resolutions is other.availability.resolutions
            and self.keys == other.keys
            and _have_equal_documents(self.config, other.config)
            and _are_equal(self.availability.addresses, other.availability.addresses)
            and _are_equal(self.availability.pools, other.availability.pools)
        )


class LastCompiled[T]:
    """The last result that was compiled from one set of answers. Thread-safe."""

    def __init__(self) -> None:
        self._last: tuple[Basis, T] | None = None

    def of(self, basis: Basis, compile_anew: Callable[[], T]) -> T:
        """The last result if it has the same basis, or else a new one."""
        last = self._last
        if last is None or not basis.gives_same_answers(last[0]):
            last = basis, compile_anew()
            self._last = last
        return last[1]

    def forget(self) -> None:
        """Lets the next call compile anew."""
        self._last = None


def _have_equal_documents(first: Config, second: Config) -> bool:
    """Notes of changes by hand are ignored, because a plan makes none. Zones may be too large to compare."""
    keys = (key for key in changed_keys(first.documents, second.documents) if key[0] != HandChange.kind)
    return all(key[0] != Zone.kind and first.documents.get(key) == second.documents.get(key) for key in keys)


def _are_equal[V](first: Mapping[str, V], second: Mapping[str, V]) -> bool:
    return all(first.get(name) == second.get(name) for name in changed_keys(first, second))
