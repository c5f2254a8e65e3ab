"""Routes for agents: assignments with long polling, and reports."""

import threading
import time
from dataclasses import replace
from typing import Any

import httpx
import pytest

from tests.support.given import address, monitor
from tests.support.node_process import NodeProcess
from tests.support.waiting import TIMEOUT, eventually
from trunkline.checks.agent_protocol import MAX_REPORTS
from trunkline.client import Client
from trunkline.documents.monitors.monitor import Location
from trunkline.errors import DocumentError, NotFound
from trunkline.reasons.reason import text
from trunkline.results.checks import AcceptedReports, LocationStatus
from trunkline.results.status import AddressStatus, LocationReport, TaskStatus

BEIJING = "beijing-telecom"
SHOP = address("shop", "127.0.0.1", monitors=[{"monitor": "web"}])


@pytest.fixture
def shop(gtm: Client) -> None:
    """One address that only the agent's location checks."""
    gtm.apply(
        [Location(name=BEIJING, city="Beijing", carrier="telecom"), monitor("web", port=1, places=[BEIJING]), SHOP]
    )


def report(**fields: Any) -> dict[str, Any]:
    values = {"address": "shop", "endpoint": "127.0.0.1", "monitor": "web", "port": 1, "state": "alert"}
    return {**values, "detail": "refused", "ago": 5, "lasts": 60, **fields}


def task_of_shop(gtm: Client) -> TaskStatus:
    (row,) = (status for status in gtm.statuses(AddressStatus) if status.name == "shop")
    return row.tasks[0]


def location_status(gtm: Client, name: str) -> LocationStatus:
    return next(status for status in gtm.statuses(LocationStatus) if status.name == name)


@pytest.mark.usefixtures("shop")
def test_a_location_gets_its_checks(gtm: Client) -> None:
    assignments = gtm.assignments(BEIJING)
    assert assignments is not None
    body, _ = assignments
    assert body["tasks"] == [{"address": "shop", "endpoint": "127.0.0.1", "monitor": "web", "port": 1}]
    assert [(monitor["name"], monitor["protocol"]) for monitor in body["monitors"]] == [("web", "tcp")]


@pytest.mark.usefixtures("shop")
@pytest.mark.slow
@pytest.mark.timers
def test_lost_workers_of_an_agent_are_a_problem_and_a_metric(node: NodeProcess, gtm: Client) -> None:
    def metrics() -> str:
        return httpx.get(f"{node.url}/metrics", timeout=TIMEOUT).text

    problem = 'trunkline_problem{code="agent_workers_lost"}'
    gtm.report(BEIJING, [], workers={"running": 1, "lost": 2})
    assert f'workers_lost{{location="{BEIJING}"}} 2' in eventually(metrics, lambda lines: problem in lines)
    gtm.report(BEIJING, [], workers={"running": 3, "lost": 0})
    eventually(metrics, lambda lines: problem not in lines)


@pytest.mark.usefixtures("shop")
def test_known_assignments_are_not_sent_again(gtm: Client) -> None:
    assignments = gtm.assignments(BEIJING)
    assert assignments is not None
    assert gtm.assignments(BEIJING, known=assignments[1]) is None
    assert gtm.assignments(BEIJING, known='"another"') == assignments


@pytest.mark.usefixtures("shop")
def test_a_waiting_request_returns_only_when_assignments_change(node: NodeProcess, gtm: Client) -> None:
    reports = []
    _, tag = gtm.assignments(BEIJING) or (None, "")

    def wait() -> None:
        with node.client() as other:
            reports.append(other.assignments(BEIJING, known=tag, wait=20))

    request = threading.Thread(target=wait)
    request.start()
    gtm.apply([monitor("idle")])  # no check of that location depends on it
    gtm.apply([address("shop", "127.0.0.2", monitors=["web"])])
    request.join(10)  # half the time for which it would wait
    assert [task["endpoint"] for task in reports[0][0]["tasks"]] == ["127.0.0.2"]


@pytest.mark.usefixtures("shop")
def test_a_report_of_the_assigned_location_decides(gtm: Client) -> None:
    began = time.time()
    assert gtm.report(BEIJING, [report()]) == AcceptedReports(1, 0)
    task = task_of_shop(gtm)
    assert (task.state, task.detail, task.stale) == ("alert", "refused", False)
    assert began - 6 < task.since < time.time() - 4


@pytest.mark.usefixtures("shop")
def test_assignments_include_former_reports_without_changing_the_etag(gtm: Client) -> None:
    _, tag = gtm.assignments(BEIJING) or ({}, "")
    gtm.report(BEIJING, [report()])
    task_of_shop(gtm)
    sent, same = gtm.assignments(BEIJING) or ({}, "")
    former = sent["reports"][0]
    assert (former["endpoint"], former["state"], former["detail"], same) == ("127.0.0.1", "alert", "refused", tag)
    assert 4 < former["ago"] < 15


@pytest.mark.usefixtures("shop")
def test_reports_on_checks_of_other_locations_are_ignored(gtm: Client) -> None:
    strays = [report(address="nobody"), report(port=2), report(endpoint="127.0.0.9"), report(monitor="mail")]
    assert gtm.report(BEIJING, strays) == AcceptedReports(0, 4)
    assert task_of_shop(gtm).state == "no_data"


@pytest.mark.slow
@pytest.mark.usefixtures("shop")
def test_a_report_expires_after_three_intervals(gtm: Client) -> None:
    gtm.apply([monitor("web", port=1, places=[BEIJING], interval=1, timeout=0.05)])
    gtm.report(BEIJING, [report(lasts=0)])
    assert task_of_shop(gtm).stale
    gtm.report(BEIJING, [report(lasts=1_000_000)])
    eventually(lambda: task_of_shop(gtm).stale)
    assert task_of_shop(gtm).state == "alert"


@pytest.mark.parametrize(
    ("fields", "field"),
    [({"ago": -1}, "reports.0.ago"), ({"lasts": 1e11}, "reports.0.lasts"), ({"state": "odd"}, "reports.0.state")],
)
@pytest.mark.usefixtures("shop")
def test_an_invalid_report_is_refused_with_its_field(gtm: Client, fields: dict[str, Any], field: str) -> None:
    with pytest.raises(DocumentError) as refused:
        gtm.report(BEIJING, [report(**fields)])
    assert [problem.field for problem in refused.value.problems] == [field]


def test_an_undeclared_location_is_refused(gtm: Client) -> None:
    for request in (lambda: gtm.assignments("atlantis"), lambda: gtm.report("atlantis", [])):
        with pytest.raises(NotFound, match="add it to `places`"):
            request()


def test_an_agent_cannot_report_for_the_node_itself(gtm: Client) -> None:
    with pytest.raises(DocumentError, match="the node itself checks from this location"):
        gtm.report("here", [report()])


@pytest.mark.usefixtures("shop")
def test_locations_show_their_checks_and_last_contact(gtm: Client) -> None:
    gtm.apply([Location(name="shanghai-unicom")])
    before = time.time()
    gtm.report(BEIJING, [])
    assert location_status(gtm, BEIJING).tasks == 1
    assert location_status(gtm, BEIJING).heard >= before - 1
    assert location_status(gtm, "shanghai-unicom").heard is None
    assert (location_status(gtm, "here").here, location_status(gtm, "here").tasks) == (True, 0)


def test_too_many_reports_are_refused_by_their_number_before_any_is_read(gtm: Client) -> None:
    with pytest.raises(DocumentError) as refused:
        gtm.json("POST", "/v1/reports", {}, json={"place": BEIJING, "reports": [{}] * (MAX_REPORTS + 1)})
    (problem,) = refused.value.problems
    assert problem.message == "should have at most 100000 items, not 100001"


def test_both_routes_need_a_token(node: NodeProcess) -> None:
    assigned = httpx.get(f"{node.url}/v1/assignments", params={"place": BEIJING}, verify=False)
    reported = httpx.post(f"{node.url}/v1/reports", json={"place": BEIJING, "reports": []}, verify=False)
    assert (assigned.status_code, reported.status_code) == (401, 401)


@pytest.mark.usefixtures("shop")
def test_a_health_check_shows_the_report_of_each_location(gtm: Client) -> None:
    began = time.time()
    gtm.report(BEIJING, [report()])
    (shown,) = task_of_shop(gtm).places
    assert began - 6 < (shown.since or 0.0) < time.time() - 4
    assert replace(shown, since=None) == LocationReport(BEIJING, "alert", "refused", text("refused"), None, True)
    gtm.report(BEIJING, [report(lasts=0)])
    assert not task_of_shop(gtm).places[0].counts


@pytest.mark.usefixtures("shop")
def test_a_location_is_silent_if_it_has_checks_but_no_current_report(gtm: Client) -> None:
    gtm.apply([Location(name="shanghai-unicom")])
    assert [location_status(gtm, name).silent for name in (BEIJING, "shanghai-unicom", "here")] == [
        True,
        False,
        False,
    ]
    gtm.report(BEIJING, [report()])
    assert not location_status(gtm, BEIJING).silent
    gtm.report(BEIJING, [report(lasts=0)])
    assert location_status(gtm, BEIJING).silent
