"""Only a pass after a pass waits for other reports, and never so long that its location seems lost."""

import time
from dataclasses import replace

import pytest

from tests.simulation.processes import Timeline
from tests.support.given import monitor
from trunkline.agents.node_link import Outbox
from trunkline.health.assignment import Assignment
from trunkline.health.counting import DELIVERY_TIME, Deadlines
from trunkline.health.observation import Report, Task
from trunkline.health.report_delay import allowed_delay
from trunkline.health.steadiness import UNMEASURED
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.scenarios.within import TIMINGS

WEB = monitor("web", **TIMINGS[30].monitor_fields())
TASK = Task("left", "web", 80)
STEADY = UNMEASURED.after_pass(1)
FAILED_ONCE = STEADY.after_failure(Reason("refused"), 2)

NEWS = {
    "the first failed check": {"steadiness": FAILED_ONCE},
    "a pass after it": {"steadiness": FAILED_ONCE.after_pass(3)},
    "down": {"state": TaskState.ALERT},
    "unable": {"unable": True},
    "another load": {"load": "0.9"},
    "another reason": {"reason": Reason("http_expired_copy")},
    "another process": {"sequence": 2**40},
    "a release that sends no recent results": {"steadiness": UNMEASURED},
}


def passed(at):
    reason = Reason("connected", milliseconds=at)
    return Report(TASK, "beijing", TaskState.OK, reason, 1, at + 17, checked=at, sequence=int(at), steadiness=STEADY)


@pytest.mark.parametrize("fields", NEWS.values(), ids=NEWS)
def test_news_and_the_report_after_them_do_not_wait(fields):
    deadlines = Deadlines.of(WEB)
    assert allowed_delay(passed(105), passed(100), deadlines, 105) == 1
    assert allowed_delay(replace(passed(105), **fields), passed(100), deadlines, 105) == 0
    assert allowed_delay(passed(105), replace(passed(100), **fields), deadlines, 105) == 0


@pytest.mark.parametrize(("late", "delay"), [(0.5, 1), (2, 0)])
def test_the_pass_of_a_late_location_waits_only_until_the_usual_deadline(late, delay):
    report = replace(passed(105 + late), late=late)
    assert allowed_delay(report, passed(100), Deadlines.of(WEB), report.checked) == delay


@pytest.mark.parametrize("within", TIMINGS)
@pytest.mark.parametrize("share_of_timeout", [0, 0.4, 1])
def test_any_number_of_hops_leaves_the_time_for_delivery(within, share_of_timeout):
    deadlines = Deadlines.of(monitor("web", **TIMINGS[within].monitor_fields()))
    report = passed(100 + deadlines.interval + share_of_timeout * deadlines.timeout)
    now = report.checked
    for _ in range(10):
        now += allowed_delay(report, passed(100), deadlines, now)
    assert now + DELIVERY_TIME <= deadlines.overdue_at(passed(100))


def test_an_agent_holds_a_pass_for_a_second_but_not_a_failure_that_follows():
    outbox = Outbox()
    outbox.keep({TASK: Assignment(WEB, "192.0.2.1")})
    waits = []

    async def run():
        for results in ([STEADY], [STEADY], [STEADY], [STEADY, FAILED_ONCE]):
            began = time.time()
            for steadiness in results:
                outbox.put(replace(passed(began), steadiness=steadiness))
            await outbox.due.wait()
            waits.append(round(time.time() - began, 2))
            outbox.take(time.time())

    timeline = Timeline()
    with timeline.as_the_clock():
        timeline.world.start(run())
        timeline.run(10)
    assert waits == [0, 1, 1, 0]
    assert not outbox.due.is_set()
