"""The answers of the engine, with everything from which the next answers follow."""

from dataclasses import dataclass, field

from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.lines.table import LineTable
from trunkline.snapshot.changes import Compilation
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.moves import Moves
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.snapshot import Snapshot
from trunkline.steering.brake import BrakeHold


@dataclass(frozen=True, eq=False)
class EngineState:
    """Compiled answers, real or assumed. `advance` makes each state from the one before."""

    table: LineTable
    """The line table without custom lines."""
    compiler: Compiler
    compiled: Compiled
    availability: Availability = field(default_factory=Availability)
    """What the answers use."""
    current: Availability = field(default_factory=Availability)
    """What the checks say. It differs from `availability` only for the `awaiting_brake` addresses."""
    held: BrakeHold | None = None
    """The answers that the brake keeps."""
    awaiting_brake: frozenset[str] = frozenset()
    """The addresses that keep their status because the brake has not judged their new verdicts yet."""
    moves: Moves = field(default_factory=Moves)
    """The changes of answers within the brake's window; empty without a brake."""

    @classmethod
    def empty(cls, table: LineTable, identity: ServerIdentity = NO_IDENTITY) -> EngineState:
        """The state before there is any configuration."""
        return cls(table, Compiler(table, identity), Compiled(Config(), Snapshot(table.client_classes)))

    @property
    def config(self) -> Config:
        """The configuration of the answers."""
        return self.compiled.config

    @property
    def compilation(self) -> Compilation:
        """The answers with their compiler, as a comparison needs them."""
        return self.compiler, self.compiled
