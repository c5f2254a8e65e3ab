"""The process is killed at the moment of a failover, and restarted."""

from time import monotonic, sleep

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

ROUNDS = 20
SHORT_ROUNDS = 4

DELAYS = (0.0, 0.003, 0.03, 0.3)
"""Seconds from the first answer without the dead server to the signal."""


def run(bed: Testbed) -> None:
    """Answers must stay the same after the restart: the failed address does not return."""
    bed.start()
    servers = [*bed.servers.endpoints]
    for number in range(SHORT_ROUNDS if bed.short else ROUNDS):
        server = servers[number % len(servers)]
        bed.servers.fail(server, "hangs" if number % 3 else "refuses")
        deadline = monotonic() + 2.5 * bed.limits.removal
        while not bed.queries.lacks(server) and monotonic() < deadline:
            sleep(0.001)
        sleep(DELAYS[number % len(DELAYS)])
        bed.restart()
        bed.hold(1)
        bed.recover(server)


FAULT = Fault("killed at the moment of a failover", run)
