"""An agent's reports show that it cannot check IPv6, and a plan that concerns IPv6 says so."""

import pytest

from tests.support import given
from trunkline.control.writes.warnings import warn_of_ipv6
from trunkline.documents.monitors.monitor import Location
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.results.documents import ChangeKind, DocumentChange

ENDPOINTS = {"four": "192.0.2.1", "six-1": "2001:db8::1", "six-2": "2001:db8::2"}
CONFIG = given.config(
    [given.address(name, endpoint) for name, endpoint in ENDPOINTS.items()],
    Location(name="beijing", lines=("mobile",)),
)
NO_ROUTE = Reason("cannot_check", cause=Reason("no_route", address="2001:db8::1"))


def report(task, location, letter):
    state = TaskState.ALERT if letter == "x" else TaskState.OK
    return Report(task, location, state, NO_ROUTE if letter == "r" else text("checked"), 0, 10, unable=letter == "r")


@pytest.mark.parametrize(
    ("of_agent", "of_node", "changed", "is_warned"),
    [
        ("orr", "ooo", "six-1", True),
        ("orr", "orr", "six-1", True),
        ("oxx", "ooo", "six-1", True),
        ("oxo", "ooo", "six-1", False),
        ("oxx", "oxx", "six-1", False),
        ("ooo", "orr", "six-1", False),
        ("orr", "ooo", "four", False),
    ],
)
def test_a_plan_names_an_agent_that_reaches_no_ipv6_address(of_agent, of_node, changed, is_warned):
    """Each address has a letter: it is ok, it fails (x), or there is no route to it."""
    tasks = [Task(name, "web", 80) for name in ENDPOINTS]
    reports = {
        task: {"beijing": report(task, "beijing", at_agent), "ns1": report(task, "ns1", at_node)}
        for task, at_agent, at_node in zip(tasks, of_agent, of_node, strict=True)
    }
    warnings = warn_of_ipv6(CONFIG, reports, [DocumentChange("address", changed, ChangeKind.CREATED)], now=1)
    assert ["the agent beijing reaches no IPv6" in warning.message for warning in warnings] == [True] * is_warned
