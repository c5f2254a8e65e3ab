"""The rate of all queries of a node, whatever they ask for."""

from collections import deque

from trunkline.node.traffic.query_rates import WINDOW


class TotalRate:
    """Averages the queries over about a minute, or since the start. Times are those of the monotonic clock."""

    def __init__(self, now: float, queries: int) -> None:
        self._samples = deque([(now, queries)])

    def add(self, now: float, queries: int) -> None:
        """Records the count of queries since the process started."""
        self._samples.append((now, queries))
        while now - self._samples[1][0] >= WINDOW:
            self._samples.popleft()

    def rate(self, now: float, queries: int) -> float:
        """The queries per second, given their present count."""
        first_at, first_queries = self._samples[0]
        return (queries - first_queries) / (now - first_at) if now > first_at else 0.0
