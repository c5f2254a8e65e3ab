"""An outage of names that share a check says what was checked."""

import pytest

from tests.support import given
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.impacts import Situation
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.documents.contact_group import Event
from trunkline.health.events import StatusChange, StatusRecord
from trunkline.health.verdict import Verdict
from trunkline.impact.problems.object_problems import find_effects
from trunkline.node.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs

BAD_GATEWAY = Reason("http_status", status=502, threshold=500)
NOTE = "the checks ask only for www.example.com/health, so other names are not known to be down"


@pytest.mark.parametrize(
    ("labels", "down", "cause", "is_noted"),
    [
        (["www", "pay"], ["left", "right"], BAD_GATEWAY, True),
        (["www", "pay"], ["left", "right"], Reason("refused"), False),
        (["www", "pay"], ["left"], BAD_GATEWAY, False),
        (["www"], ["left", "right"], BAD_GATEWAY, False),
    ],
)
def test_the_problem_and_the_alert_name_a_shared_page_that_fails_everywhere(
    labels: list[str], down: list[str], cause: Reason, is_noted: bool
) -> None:
    config = given.config(
        given.zone(),
        given.monitor(protocol="https", host="www.example.com", path="/health?key=secret"),
        given.addresses("left", "right", monitors=["web"], server="web-1"),
        given.pool("all", ["left", "right"]),
        [given.domain(f"{label}.example.com", ["all"], public_names=[f"{label}.example.com"]) for label in labels],
    )
    verdicts = given.verdicts(config)
    failing = {task: Verdict(TaskState.ALERT, cause) for task in verdicts if task.address in down}
    state = advance(given.state(given.config()), Inputs(config=config, verdicts={**verdicts, **failing})).state
    (problem,) = ProblemLister().list(ProblemSources(state, config, None, (), (), {})).problems
    assert (NOTE in problem.summary) == is_noted

    availability = state.availability
    status = availability.addresses["left"]
    record = StatusRecord(status.health, status.available, True, status.reason, at=1)
    changes = [StatusChange(Event.ADDR_ALERT, ("address", name), record) for name in down]
    situation = Situation(config, availability, effects=lambda names: find_effects(state.compiled, availability, names))
    gate = Gate()
    alerts = alerts_for(changes, situation, gate, 1) or alerts_for((), situation, gate, 1 + MAX_WAIT)
    message = message_of_all(alerts, TextLimit(250, 32768))
    assert message.body.count(NOTE) == is_noted
