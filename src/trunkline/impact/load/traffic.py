"""Divides queries among addresses and pools, as the engine does with the choices of a compilation."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from trunkline.health.demand import Counts, Lines
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.snapshot.views import View


@dataclass(frozen=True, slots=True)
class Divided:
    """Queries by the name of the address and of the pool. See `Loads` for `estimated` and `sticky`."""

    addresses: Mapping[str, float]
    pools: Mapping[str, float]
    estimated: float
    sticky: float = 0.0
    variances: Mapping[str, float] = frozendict()
    """For addresses whose queries are extrapolated from a shorter time: the variance of that figure."""


def divide(counts: Counts, compiled: Compiled, table: LineTable) -> Divided:
    """How these queries are divided among addresses and pools by the answers in `compiled`. The queries may have been
    counted under other lines than `compiled` uses."""
    addresses: defaultdict[str, float] = defaultdict(float)
    pools: defaultdict[str, float] = defaultdict(float)
    estimated = 0.0
    sticky = 0.0
    clients = CountedClients(table)
    for choices, lines, queries in _by_choices(counts, compiled):
        classes = clients.classes(lines, frozenset(choices))
        for line, count in zip(lines, queries, strict=True):
            if not count:
                continue
            line_classes = classes.get(line) or classes[DEFAULT]
            line_shares, is_exact = clients.shares(choices, line_classes)
            if any(choices[view].is_sticky for view in line_classes):
                sticky += count
            if not is_exact or line not in classes:
                estimated += count
            for pool, address, part in line_shares:
                addresses[address] += count * part
                pools[pool] += count * part
    return Divided(dict(addresses), dict(pools), estimated, sticky)


def queries_with_views(
    counts: Counts, compiled: Compiled, table: LineTable, views_by_key: Mapping[str, frozenset[View]]
) -> dict[str, float]:
    """For each access domain in `views_by_key`, the number of queries from the clients with the listed views.

    An empty set of views stands for all clients. All queries of a line are counted if any client on the line has a
    listed view.
    """
    totals: defaultdict[str, float] = defaultdict(float)
    clients = CountedClients(table)
    for (key, lines), queries in counts.items():
        views = views_by_key.get(key)
        choices = compiled.choices.get(key)
        if views is None or not choices:
            continue
        classes = clients.classes(lines, frozenset(choices)) if views else {}
        for line, count in zip(lines, queries, strict=True):
            if not views or not views.isdisjoint(classes.get(line) or classes[DEFAULT]):
                totals[key] += count
    return dict(totals)


def _by_choices(counts: Counts, compiled: Compiled) -> Iterable[tuple[Choices, Lines, list[float]]]:
    """The queries on each line, added up over all access domains that share their choices."""
    groups: dict[tuple[int, Lines], tuple[Choices, list[Sequence[float]]]] = {}
    for (key, lines), queries in counts.items():
        if choices := compiled.choices.get(key):
            _, rows = groups.setdefault((id(choices), lines), (choices, []))
            rows.append(queries)
    for (_, lines), (choices, rows) in groups.items():
        yield choices, lines, [sum(column) for column in zip(*rows, strict=True)]
