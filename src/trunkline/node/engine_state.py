"""The state from which the engine answers, and what an update has changed.

`Publisher` creates both. All other parts of the node only read them.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from functools import cached_property

from trunkline.documents.config import Config, Key
from trunkline.health.availability import Availability, DomainStatuses
from trunkline.results.answers import AnswerChange, Incident
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.dead_ends import DeadEnds, find_dead_ends
from trunkline.snapshot.incidents import find_incidents
from trunkline.snapshot.outages import Outage, find_outages
from trunkline.snapshot.spilled_lines import Spills, find_spills
from trunkline.steering.brake import Frozen


@dataclass(frozen=True)
class EngineState:
    """The compiled answers that the engine serves, and the inputs from which they were compiled.

    `availability` is what answers use. `current` is what they would use without the brake. The two differ only while
    the brake holds addresses; `held` then has the published statuses of these addresses.
    """

    compiler: Compiler
    availability: Availability
    compiled: Compiled
    current: Availability = field(default_factory=Availability)
    held: Frozen | None = None

    @cached_property
    def domain_statuses(self) -> DomainStatuses:
        """The status of every access domain."""
        return DomainStatuses(self.compiled.config, self.availability.pools, self.dead_ends.access_domains)

    @cached_property
    def dead_ends(self) -> DeadEnds:
        """The names that are answered with a CNAME record that leads to no address."""
        return find_dead_ends(self.compiled, self.availability)

    @cached_property
    def outages(self) -> list[Outage]:
        """The names without a working server, by cause. Slow, so read it in a thread."""
        return find_outages(self.compiled, self.availability, self.dead_ends)

    @cached_property
    def spills(self) -> Spills | None:
        """Where spill-over moves clients; None if it moves none. Slow, so read it in a thread."""
        return find_spills(self.compiled)

    @cached_property
    def incidents(self) -> tuple[Incident, ...]:
        """What fails or is not available, and what clients get because of it. Slow, so read it in a thread."""
        held_names = self.held.statuses if self.held else ()
        held = {name: self.current.addresses[name] for name in held_names if name in self.current.addresses}
        return find_incidents(self.compiled, self.availability, held)


@dataclass(frozen=True, slots=True)
class EngineUpdate:
    """What changed when the engine was updated, for logs, alerts and watchers."""

    at: float
    """The time of the update, in seconds since the epoch."""
    config: Config
    current: Availability
    """The availability as it would be without the brake."""
    held: Collection[str]
    """The addresses for which answers use an earlier status because of the brake."""
    changes: tuple[AnswerChange, ...]
    """The changed answers, at most `publisher.MAX_CHANGES` of them."""
    keys: Collection[str]
    """The keys of the access domains that were recompiled."""
    reevaluated: Collection[Key]
    """The addresses and pools whose status was determined again. All others have the same status as before."""
    left_out: int = 0
    """The number of changed answers that are not in `changes`."""
