"""Tells other nodes which reports of an agent they need not relay.

Agents report to all nodes, so nearly every relayed report is a copy. With many health tasks, the copies would take a
fifth of a node's time.
"""

from typing import NamedTuple


class Receipt(NamedTuple):
    """A node has got the reports with the sequence numbers from `first` to `last` directly from an agent."""

    location: str
    first: int
    last: int

    def covers(self, sequence: int) -> bool:
        return self.first <= sequence <= self.last

    def after(self, previous: Receipt | None) -> Receipt:
        """Includes the previous receipt, unless numbers are missing between them: behind a load balancer, those may
        have gone to another node."""
        if previous and previous.covers(self.first - 1):
            return Receipt(self.location, previous.first, max(previous.last, self.last))
        return self
