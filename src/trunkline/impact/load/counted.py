"""The queries of the last minute by access domain and line, at one node or at all."""

from typing import NamedTuple

from trunkline.health.demand import Counts, Rates
from trunkline.health.given import Answers


class Sources(NamedTuple):
    """What a sum over several nodes is made of."""

    local: Counted
    """The queries at this node."""
    nodes: tuple[str, ...]
    """The nodes with current figures, including this node."""
    missing: tuple[str, ...]
    """The nodes without current figures."""


class Counted(NamedTuple):
    """The queries in a period of `seconds`. `left_out` is the number of queries for access domains that are not
    followed (see `query_rates.MAX_NAMES`). Only a sum over several nodes has `sources`."""

    seconds: float
    counts: Counts
    left_out: float
    sources: Sources | None = None
    answers: Answers | None = None
    """The answers that these queries got; None if they were not counted."""

    @property
    def local(self) -> Counted:
        """The queries at this node."""
        return self.sources.local if self.sources else self

    @property
    def missing(self) -> tuple[str, ...]:
        """The nodes whose queries are missing from the sum."""
        return self.sources.missing if self.sources else ()

    @property
    def rates(self) -> Rates:
        """All counts as queries per second."""
        return {key: tuple(map(self.rate, queries)) for key, queries in self.counts.items()}

    def rate(self, queries: float) -> float:
        """Converts a number of queries in this period into queries per second."""
        return round(queries / self.seconds, 3) if self.seconds else 0.0


NO_QUERIES = Counted(0.0, {}, 0)
