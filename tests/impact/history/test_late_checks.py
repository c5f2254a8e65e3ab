"""A process that lacks CPU time checks late, and its timeouts last longer."""

from random import Random

from tests.support import given
from trunkline.checks.check_state import CheckState
from trunkline.checks.scheduler import rules_of
from trunkline.health.observation import Observation, Task
from trunkline.impact.history.failures import Failure, onset_of
from trunkline.impact.history.grouping import Incidents
from trunkline.reasons.reason import text

DEATH = 1_800_000_000.0


def test_servers_that_die_together_are_one_incident_however_late_their_checks_are() -> None:
    monitor = given.monitor(port=80, interval=30, timeout=5, evaluation_count=3, retry_interval=1)
    config = given.config(monitor)
    random = Random(1)
    incidents = Incidents()
    for number in range(100):
        state = CheckState(Task(f"a{number}", monitor.name, 80), "192.0.2.1")
        state.count_own(Observation(True, text("connected")), rules_of(monitor), DEATH - random.uniform(0, 30))
        now = DEATH + number
        while not state.is_down:
            now += random.uniform(6, 20)
            state.count_own(Observation(False, text("no answer")), rules_of(monitor), now)
        report = state.report("node", monitor, now, late=0)
        began = onset_of([report], (), config, now).began
        assert DEATH - 30 <= began.low <= DEATH <= began.high
        incidents.add(Failure("", ("address", state.task.address), report.reason, began, now), config)
    incidents.publish()
    assert len(incidents.open) == 1
