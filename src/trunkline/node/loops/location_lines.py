"""Finds the lines of locations from their IP addresses, and stores the lines, because all nodes must agree on them."""

import time
from collections.abc import Iterable, Mapping, Sequence
from math import inf

from trunkline.documents.config import Config
from trunkline.documents.node_documents import FoundLines
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.node.answers.publisher import Publisher
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.runtime.addresses import machine_addresses

MIN_MOVE_INTERVAL = 600.0
"""After a location's address has changed, further changes are ignored for this many seconds. The reason is that an
agent with several addresses may use them in turn."""

LinesByLocation = Mapping[str, tuple[str, ...]]


class LocationLines(Loop):
    """Stores the lines of each location.

    Nodes may see an agent at different addresses, so a node replaces stored lines only when its own result changes.

    `location` is the name of this node, and `listening` returns the addresses and ports at which it answers queries.
    """

    name = "location_lines"
    interval = 2.0

    def __init__(
        self,
        documents: StoreSession,
        publisher: Publisher,
        location: str,
        listening: Sequence[tuple[str, int]],
    ) -> None:
        super().__init__()
        self._documents = documents
        self._publisher = publisher
        self._location = location
        self._listening = listening
        self._addresses: dict[str, str] = {}
        self._last_addresses: dict[str, tuple[str, ...]] = {}
        self._moved_at: dict[str, float] = {}
        self._last_result: LinesByLocation = {}

    def note(self, location: str, address: str) -> None:
        """Called when a location has sent reports from an address."""
        last_addresses = self.last_addresses(location)
        if address and address not in last_addresses:
            self._last_addresses[location] = (*last_addresses[-1:], address)
        previous = self._addresses.get(location)
        now = time.monotonic()
        may_move = now >= self._moved_at.get(location, -inf) + MIN_MOVE_INTERVAL
        if address and address != previous and may_move:
            self._moved_at[location] = now if previous else -inf  # the first address does not count as a move
            self._addresses[location] = address
            self.due.set()

    def last_addresses(self, location: str) -> tuple[str, ...]:
        """The last two different addresses from which a location has sent reports to this node."""
        return self._last_addresses.get(location, ())

    async def step(self, now: Now) -> Outcome:
        """Looks up the lines of all locations, even of those that have not moved: the line table may have changed."""
        if not self._publisher.compiled.config.revision:
            return Outcome()
        config = self._documents.config
        has_other_locations = bool(config.locations - {self._location})
        locations = config.locations | {self._location} if has_other_locations else frozenset()
        lines_by_location = self._look_up(locations, config)

        put = []
        obsolete = [location for location in config.found_lines if location not in locations]
        for location, lines in lines_by_location.items():
            stored = config.found_lines.get(location)
            if stored and lines in (stored.lines, self._last_result.get(location)):
                continue
            if lines:
                put.append(FoundLines(name=location, lines=lines))
            elif stored:
                obsolete.append(location)

        def remember() -> None:
            self._last_result = lines_by_location

        deleted = [(FoundLines.kind, location) for location in obsolete]
        reason = Reason("change_location_lines")
        change = DerivedChange(config, reason, put, deleted, is_urgent=True, waits_for_rollout=True)
        return Outcome(change, on_written=remember)

    def _look_up(self, locations: frozenset[str], config: Config) -> LinesByLocation:
        """The lines of this node and of the agents that have sent reports. Other nodes find their own lines."""
        table = self._publisher.compiler.table
        lines_by_location = {}
        for location in locations:
            if location == self._location:
                lines_by_location[location] = shared_lines(self._own_addresses(), table)
            elif location in self._addresses and location not in config.nodes:
                lines_by_location[location] = shared_lines([self._addresses[location]], table)
        return lines_by_location

    def _own_addresses(self) -> list[str]:
        """The addresses at which this node answers."""
        hosts = [host for host, _ in self._listening]
        if "0.0.0.0" in hosts or "::" in hosts:
            return [str(address) for address in machine_addresses()]
        return hosts


def shared_lines(addresses: Iterable[str], table: LineTable) -> tuple[str, ...]:
    """The lines that all these addresses share, without `default`. Addresses that are only on `default` are ignored."""
    chains = [table.find(address).lines for address in addresses]
    chains = [chain for chain in chains if chain != (DEFAULT,)]
    if not chains:
        return ()
    shared = set(chains[0]).intersection(*chains) - {DEFAULT}
    return tuple(line for line in chains[0] if line in shared)
