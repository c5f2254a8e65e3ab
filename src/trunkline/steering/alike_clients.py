"""Finds the clients of a name with sites who must get the same choice, so that it is made only once.

Three sites tell about 90 regions apart. But they have only six orders, and while all work, only the nearest matters.
"""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from functools import lru_cache
from typing import NamedTuple, TypeVar

from trunkline.lines.catalogue import DEFAULT
from trunkline.steering.candidates import best_line
from trunkline.steering.site_orders import Sites, orders_by_line

T = TypeVar("T")

View = tuple[str, ...]


class AlikeClients(NamedTuple):
    """The lines of each class of clients, and of the examples that stand for them."""

    views: tuple[View, ...]
    examples: tuple[View, ...]
    example_of_view: tuple[View, ...]

    def spread(self, by_example: Mapping[View, T]) -> dict[View, T]:
        """Gives all clients the value of their example."""
        return dict(zip(self.views, map(by_example.__getitem__, self.example_of_view), strict=True))


@lru_cache(1024)
def alike_clients(
    views: tuple[View, ...], sites: Sites, other_lines: frozenset[str], working: tuple[int, ...] = ()
) -> AlikeClients:
    """Clients are alike if they have the same order of sites, and the same `other_lines`: all that matter for another
    reason than distance.

    `working` are the positions of the sites that are available for everybody. Only a line leads past one of these.
    """
    orders = orders_by_line(sites)
    examples: dict[Hashable, View] = {}
    example_of_view = []
    for view in views:
        lines = tuple(filter(other_lines.__contains__, view))
        order = orders.get(best_line(orders, view) or DEFAULT, ())
        if order and working and lines in ((), (DEFAULT,)):
            nearest_working = min(map(order.index, working))
            order = order[: nearest_working + 1]
        example_of_view.append(examples.setdefault((lines, order), view))
    return AlikeClients(views, tuple(examples.values()), tuple(example_of_view))
