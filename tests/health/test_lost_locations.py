"""Locations that are lost with their site, or cut off for a while."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.documents.failover_time import lasts, monitor_detection_time
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.counting import Deadlines
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState

SERVERS = ["a", "b", "c"]


def installation(monitor, nodes, agents=(), **settings):
    servers = [given.address(name, f"192.0.2.{number}", monitors=["web"]) for number, name in enumerate(SERVERS, 1)]
    members = [ClusterNode(name=name, url="", joined=0) for name in nodes]
    locations = [Location(name=name, lines=(name,)) for name in agents]
    return given.config(monitor, servers, members, locations, Settings(**settings))


MONITOR = given.monitor(interval=5, timeout=2, evaluation_count=3, retry_interval=1)
TASK = Task("a", "web", 80)


def two_nodes(**settings):
    health = HealthState("ns1")
    health.expect(expected_of(installation(MONITOR, ["ns1", "ns2"], **settings), "ns1"), 0.0)
    health.add_reports([up("ns1", 100), up("ns2", 100)], 100)
    return health


def up(location, at):
    return Report(TASK, location, TaskState.OK, text("connected"), 1, at + lasts(MONITOR), checked=at)


def down(location, at, since=None, **fields):
    return Report(
        TASK, location, TaskState.ALERT, text("refused"), since or at, at + lasts(MONITOR), checked=at, **fields
    )


def test_an_up_of_a_lost_node_stops_counting_without_a_new_report():
    health = two_nodes()
    health.add_reports([down("ns1", 103)], 103)
    assert (health.verdicts[TASK].state, health.verdicts[TASK].detail) == ("ok", "refused (fails at 1 of 2 locations)")
    assert health.review_at == 108.5
    assert health.review(108.5) == {"a"}
    assert [is_counted for _, is_counted in health.reports_on(TASK, 108.5)] == [True, False]


def test_an_up_of_a_lost_node_that_has_long_disagreed_counts_until_it_expires():
    health = two_nodes()
    assert health.add_reports([down("ns1", 103, since=50)], 103) == {"a"}
    states = []
    for now in (108, 113, 118):
        health.add_reports([down("ns1", now, since=50)], now)
        states.append(health.verdicts[TASK].state)
    assert states == ["ok", "ok", "alert"]


def test_a_review_follows_a_jump_of_the_clock():
    health = two_nodes()
    health.add_reports([down("ns1", 103)], 103)
    health.follow_clock(-50)
    assert health.review_at == 58.5
    assert health.review(58.5) == {"a"}


def test_a_failure_from_the_time_without_contact_counts_once_a_new_check_confirms_it():
    health = two_nodes(tie="down")
    health.add_reports([up("ns1", 130)], 130)
    assert health.add_reports([down("ns2", 129, since=110)], 131) == set()
    assert health.add_reports([down("ns2", 132.5, since=110)], 132.5) == set()  # it began before the return
    assert health.add_reports([down("ns2", 137.5, since=110)], 137.5) == {"a"}


def test_a_report_that_was_stuck_on_the_network_confirms_nothing():
    health = two_nodes(tie="down")
    health.add_reports([up("ns1", 130), down("ns2", 129, since=110, sequence=8)], 131)
    assert health.add_reports([down("ns2", 134, since=115, sequence=7)], 134) == set()


def test_a_location_that_waits_for_a_recovery_from_its_own_outage_moves_nobody():
    health = two_nodes(tie="down")
    for now in (131, 136, 141):
        recovering = replace(down("ns2", now, since=110), reason=Reason("recovering_until", seconds=300))
        assert health.add_reports([up("ns1", now), recovering], now) == set()


def test_each_of_two_outages_in_a_row_needs_its_confirmation():
    health = two_nodes(tie="down")
    health.add_reports([up("ns1", 130), up("ns2", 130)], 130)
    assert health.add_reports([up("ns1", 160), down("ns2", 159, since=140)], 160) == set()


def test_a_location_whose_checks_are_late_is_not_taken_for_one_that_was_cut_off():
    health = two_nodes(tie="down")
    assert health.add_reports([down("ns2", 115, late=10.0)], 115) == {"a"}


@pytest.mark.parametrize(
    ("tie", "has_references", "state"), [(None, False, "ok"), (None, True, "alert"), ("keep", True, "ok")]
)
def test_working_references_break_a_tie_unless_the_settings_decide(tie, has_references, state):
    health = two_nodes(tie=tie)
    health.add_reports([down("ns2", 102, has_references=has_references)], 102)
    assert health.verdicts[TASK].state == state


def test_a_location_is_not_waited_for_longer_than_a_detection_may_take():
    monitor = given.monitor(interval=10, timeout=2, evaluation_count=1)
    assert Deadlines.of(monitor).report_gap == monitor_detection_time(monitor) == 13


@pytest.mark.parametrize(
    ("nodes", "agents", "tie", "is_warned"),
    [
        (["ns1", "ns2"], [], None, True),
        (["ns1", "ns2"], [], "keep", False),
        (["ns1", "ns2"], ["mobile"], None, False),
        (["ns1"], ["mobile"], None, False),
    ],
)
def test_a_plan_says_that_one_of_two_nodes_takes_no_server_out(nodes, agents, tie, is_warned):
    warnings = given.warnings(installation(MONITOR, nodes, agents, tie=tie).documents.values())
    assert any("it runs at two locations (ns1, ns2)" in warning for warning in warnings) is is_warned


def test_failures_count_although_each_report_is_long_on_its_way():
    health = two_nodes(tie="down")
    for checked in (110, 115, 120):
        health.add_reports([up("ns1", checked + 4), down("ns2", checked, since=110)], checked + 4)
    assert health.verdicts[TASK].state is TaskState.ALERT


NEW_PROCESS = 2**40


@pytest.mark.parametrize(
    ("earlier", "sequence", "counts"),
    [
        pytest.param([replace(up("ns2", 107), unable=True, checked=0.0, sequence=2)], 3, True, id="it could not check"),
        pytest.param([down("ns2", 107, sequence=NEW_PROCESS)], NEW_PROCESS + 1, True, id="it has restarted"),
        pytest.param([], NEW_PROCESS, False, id="it has restarted, and was not heard since"),
    ],
)
def test_a_location_that_has_stayed_in_contact_need_not_repeat_its_failure(earlier, sequence, counts):
    health = two_nodes(tie="down")
    health.add_reports([replace(up("ns2", 101), sequence=1)], 101)
    health.add_reports([up("ns1", 107), *earlier], 107)
    health.add_reports([up("ns1", 113), down("ns2", 113, since=107, sequence=sequence)], 113)
    assert (health.verdicts[TASK].state is TaskState.ALERT) is counts


def test_deleting_a_location_does_not_turn_a_tie_into_a_recovery():
    health = HealthState("ns1")
    health.expect(expected_of(installation(MONITOR, ["ns1", "ns2"], ["mobile"]), "ns1"), 0.0)
    health.add_reports([up("ns1", 100), down("ns2", 100), down("mobile", 100)], 100)
    health.expect(expected_of(installation(MONITOR, ["ns1", "ns2"]), "ns1"), 101)
    assert health.verdicts[TASK].state is TaskState.ALERT
