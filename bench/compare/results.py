"""The results of a comparison."""

from dataclasses import dataclass, field

from compare.correctness import Correctness
from compare.load import Blast


@dataclass(frozen=True)
class Figures:
    """The results of one server. By query type: correctness, a window of load for each round, instructions per query.

    `start_up`, `prepared_in` (0: it reads files) and `changes` are in seconds, `peak` in MiB.
    """

    server: str
    names: int
    start_up: float
    prepared_in: float
    peak: float
    truth: dict[str, Correctness]
    rounds: dict[str, list[Blast]]
    changes: dict[str, list[float]]
    instructions: dict[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Results:
    """The results of one run; `left_out` has the reason for each missing measurement."""

    names: int
    networks: int
    rounds: int
    seconds: float
    servers: list[Figures]
    left_out: dict[str, str] = field(default_factory=dict)
