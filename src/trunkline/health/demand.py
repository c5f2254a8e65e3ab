"""The demand for access domains: their queries, by the line that they are counted under."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

Lines = tuple[str, ...]
"""All lines that the queries of an access domain were counted under. A query is counted under the most specific of
these lines that its client is on. An entry may be a combination of lines."""

Counts = Mapping[tuple[str, Lines], Sequence[float]]
"""The number of queries on each line. The key is a pair: the key of an access domain, and its `Lines`. In a sum over
several nodes, the numbers can be fractional."""

Rates = Mapping[tuple[str, Lines], Sequence[float]]
"""Like `Counts`, in queries per second."""

MIN_LEARNED_CAPACITY = 1e-6
"""The lowest capacity in a demand, in queries per second. A division by a much lower one could overflow."""

MIN_CEILING = 1e-6
"""The lowest ceiling in a demand."""

MAX_SALT = 2**31
"""The highest salt in a demand."""


@dataclass(frozen=True, eq=False)
class Demand:
    """The figures from which spill-over computes its shares. All nodes use the same figures, so they answer alike."""

    rates: Rates = field(default_factory=dict)
    capacities: Mapping[str, float] = frozendict()
    """For each address whose server states its utilisation: the queries per second at a utilisation of 100 %."""
    ceilings: Mapping[str, float] = frozendict()
    """For each address that its shares have overloaded: the largest part of its competition's queries that it gets."""
    too_coarse: frozenset[str] = frozenset()
    """The addresses that stay overloaded, because no shares were found with which all resolvers fit."""
    salts: Mapping[str, int] = frozendict()
    """For the addresses of a competition: a number that changes which client networks make up each share."""

    def __bool__(self) -> bool:
        return bool(self.rates or self.capacities)

    @cached_property
    def lines_by_key(self) -> Mapping[str, Sequence[Lines]]:
        """The `Lines` under which each access domain has rates.

        For a while after its lines have changed, an access domain has rates under both the old and the new `Lines`.
        """
        lines_by_key: dict[str, list[Lines]] = {}
        for key, lines in self.rates:
            lines_by_key.setdefault(key, []).append(lines)
        return lines_by_key


NO_DEMAND = Demand()


def by_lines(counts: Counts) -> dict[Lines, dict[str, tuple[float, ...]]]:
    """Groups the counts by `Lines`, and then by the key of the access domain.

    Counts are sent and saved in this grouping, because many access domains have the same lines.
    """
    grouped: dict[Lines, dict[str, tuple[float, ...]]] = {}
    for (key, lines), numbers in counts.items():
        grouped.setdefault(lines, {})[key] = tuple(numbers)
    return grouped
