"""Finds the clients of a name with sites who must get the same choice, so that it is made only once.

Three sites tell about 90 regions apart. But they have only six orders, and while all work, only the nearest matters.
"""

from collections.abc import Hashable, Iterator, KeysView, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache

from trunkline.lines.catalogue import DEFAULT
from trunkline.steering.candidates import best_line
from trunkline.steering.site_orders import Sites, orders_by_line

View = tuple[str, ...]


@dataclass(frozen=True, eq=False)
class AlikeClients:
    """The lines of the clients who stand for all, and for each class of clients the position of its example."""

    examples: tuple[View, ...]
    positions: dict[View, int]

    @cached_property
    def example_of_view(self) -> tuple[View, ...]:
        return tuple([self.examples[position] for position in self.positions.values()])


@dataclass(frozen=True, eq=False, slots=True)
class ByExample[T](Mapping[View, T]):
    """Gives all clients the value of their example. A dict would take 5 kB for each name and state."""

    alike: AlikeClients
    of_examples: Sequence[T]

    def __getitem__(self, view: View) -> T:
        return self.of_examples[self.alike.positions[view]]

    def __iter__(self) -> Iterator[View]:
        return iter(self.alike.positions)

    def __len__(self) -> int:
        return len(self.alike.positions)

    def keys(self) -> KeysView[View]:
        return self.alike.positions.keys()

    def values(self) -> list[T]:  # type: ignore[override]  # a view would call __getitem__ for each client
        return list(map(self.of_examples.__getitem__, self.alike.positions.values()))

    def items(self) -> list[tuple[View, T]]:  # type: ignore[override]  # like `values`
        return list(zip(self, self.values(), strict=True))


@lru_cache(1024)
def alike_clients(
    views: tuple[View, ...], sites: Sites, other_lines: frozenset[str], working: tuple[int, ...] = ()
) -> AlikeClients:
    """Clients are alike if they have the same order of sites, and the same `other_lines`: all that matter for another
    reason than distance.

    `working` are the positions of the sites that are available for everybody. Only a line leads past one of these.
    """
    orders = orders_by_line(sites)
    examples: dict[Hashable, tuple[int, View]] = {}
    positions = {}
    for view in views:
        lines = tuple(filter(other_lines.__contains__, view))
        order = orders.get(best_line(orders, view) or DEFAULT, ())
        if order and working and lines in ((), (DEFAULT,)):
            nearest_working = min(map(order.index, working))
            order = order[: nearest_working + 1]
        positions[view], _ = examples.setdefault((lines, order), (len(examples), view))
    return AlikeClients(tuple([view for _, view in examples.values()]), positions)
