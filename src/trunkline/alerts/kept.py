"""The alerts that wait for a message."""

from collections.abc import Iterator, Sequence
from itertools import count, islice
from typing import NamedTuple

from trunkline.alerts.alert import Alert
from trunkline.documents.contact_group import ContactGroup


class Addressed(NamedTuple):
    """An alert with the contact groups that get it."""

    alert: Alert
    groups: Sequence[ContactGroup]


class Kept:
    """Oldest first. Those of one ID are found without a search, because one edit may concern thousands of servers."""

    def __init__(self) -> None:
        self._counter = count()
        self._by_position: dict[int, Addressed] = {}
        self._positions: dict[str, list[int]] = {}

    def __len__(self) -> int:
        return len(self._by_position)

    def __iter__(self) -> Iterator[Addressed]:
        return iter(self._by_position.values())

    def add(self, *alerts: Addressed) -> None:
        """Adds alerts at the end."""
        for addressed in alerts:
            position = next(self._counter)
            self._by_position[position] = addressed
            self._positions.setdefault(addressed.alert.id, []).append(position)

    def take_all(self, id: str) -> list[Addressed]:
        """Removes and returns the alerts with this ID."""
        return [self._by_position.pop(position) for position in self._positions.pop(id, ())]

    def take_last(self, id: str) -> list[Addressed]:
        """Removes and returns the newest alert with this ID, if there is one."""
        positions = self._positions.get(id)
        return [self._by_position.pop(positions.pop())] if positions else []

    def limit_to(self, size: int) -> None:
        """Drops the oldest alerts."""
        for position in list(islice(self._by_position, max(0, len(self) - size))):
            oldest = self._by_position.pop(position)
            self._positions[oldest.alert.id].remove(position)
