"""What a file of this package offers: one fault."""

from collections.abc import Callable
from dataclasses import dataclass

from tests.faults.testbed.testbed import Testbed


@dataclass(frozen=True, slots=True)
class Fault:
    """`run` starts the test bed, brings the fault about and lets servers fail meanwhile.

    `missing` returns what this machine lacks for it, nothing if it can run here.
    `known` is the reason if trunkline is known to fail; this does not make the whole run fail.
    """

    title: str
    run: Callable[[Testbed], None]
    missing: Callable[[], str] = lambda: ""
    known: str = ""
