"""Finds how many queries a failure has moved, and to which addresses."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from trunkline.documents.servers import Servers
from trunkline.health.availability import Availability
from trunkline.health.demand import Counts
from trunkline.impact.load.traffic import divide
from trunkline.impact.problems.effects import EffectFinder
from trunkline.impact.problems.server_problems import first_names
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import rate_text
from trunkline.snapshot.compile import Compiled

MIN_RATE = 0.01
"""Queries per second below which a load is not mentioned."""


@dataclass(frozen=True, slots=True)
class MovedLoad:
    """Queries per second by address, for the access domains that use failed addresses: `usual` without the failure, and
    `now` with it."""

    usual: Mapping[str, float] = frozendict()
    now: Mapping[str, float] = frozendict()

    def reason(
        self, failed: Collection[str], replacements: Collection[str], servers: Servers, *, has_server: bool = True
    ) -> Reason | None:
        """What became of the queries of the `failed` addresses, which may have moved to `replacements`. None if they
        had no queries. Unless each of their names `has_server`, a move would read like a failover, and is not told."""
        remaining = sum(self.now.get(name, 0) for name in failed)
        moved = sum(self.usual.get(name, 0) for name in failed) - remaining
        if moved >= MIN_RATE and has_server:
            gains = {name: self.now.get(name, 0) - self.usual.get(name, 0) for name in replacements}
            receivers = sorted((name for name in gains if gains[name] > 0), key=lambda name: (-gains[name], name))
            return Reason("load_moved", rate=rate_text(moved), servers=first_names(servers.names(receivers)))
        if remaining >= MIN_RATE:
            still_used = sorted(name for name in failed if self.now.get(name))
            return Reason("load_stays", rate=rate_text(remaining), servers=first_names(servers.names(still_used)))
        return None


def moved_load(
    counts: Counts,
    seconds: float,
    compiled: Compiled,
    availability: Availability,
    table: LineTable,
    failed: Collection[str],
) -> MovedLoad:
    """Divides queries among the addresses twice: with the present answers, and as if the `failed` addresses were up.

    `counts` has the queries that were counted within `seconds`.
    """
    if not (counts and seconds):
        return MovedLoad()
    existing = [name for name in failed if name in availability.addresses]  # some may have been deleted meanwhile
    usual_choices = EffectFinder(compiled, availability, existing).usual_choices({key for key, _ in counts})
    affected_counts = {(key, lines): queries for (key, lines), queries in counts.items() if key in usual_choices}

    def rates(answers: Compiled) -> dict[str, float]:
        return {name: queries / seconds for name, queries in divide(affected_counts, answers, table).addresses.items()}

    return MovedLoad(usual=rates(replace(compiled, choices=usual_choices)), now=rates(compiled))
