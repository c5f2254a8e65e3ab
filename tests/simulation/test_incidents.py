"""What a whole node records about a half-dead server, a frozen process and a clock that is set."""

import re
from dataclasses import replace

import pytest

from tests.simulation.installation import Installation, on
from tests.simulation.play import play
from tests.simulation.processes import FIRST_DAY
from tests.simulation.story import Story, clock_is_wrong, freezes, link_loses, refuses_some, reserves_are_small, stops
from tests.simulation.written_stories import AGENTS, MOBILE, SERVERS
from trunkline.client.incident_report import report_of

ONE_NODE = Installation((on("", "ns1"),), AGENTS, by_line=True)


def incidents_after(seconds, *faults, installation=ONE_NODE):
    record = play(Story(installation, faults, seconds, seed=1))
    assert record.errors == []
    return record.displays["ns1", seconds].incidents


@pytest.mark.slow
@pytest.mark.parametrize("avoid_unsteady", [True, False])
def test_a_half_dead_server_is_one_incident_from_its_first_failed_check(avoid_unsteady):
    installation = replace(ONE_NODE, avoid_unsteady=avoid_unsteady)
    (incident,) = incidents_after(200, refuses_some(MOBILE, 0.5).at(50, 150), installation=installation)
    assert incident.began.low <= FIRST_DAY + 50 <= incident.began.high <= FIRST_DAY + 80
    assert 35 <= incident.failed_percent <= 65
    assert incident.summary.endswith(f"with {incident.failed_percent} % failed checks at 4 of 4 locations")
    assert incident.cause_kind == "server"


@pytest.mark.slow
def test_the_lossy_uplink_of_one_agent_is_not_called_an_outage():
    installation = replace(ONE_NODE, avoid_unsteady=True, within=10)
    incident, *_ = incidents_after(70, link_loses("mobile", 0.3).at(10, 50), installation=installation)
    assert "may have had failed requests" in incident.summary
    assert incident.summary.endswith("failed checks at 1 of 4 locations")
    assert not re.search(r"no service|no connection|up to \d", str(report_of(incident)))


@pytest.mark.slow
def test_a_failover_that_overloads_the_next_server_has_no_upper_bound():
    faults = reserves_are_small().at(0, 200), stops(MOBILE).at(10, 50)
    incidents = incidents_after(130, *faults, installation=replace(ONE_NODE, avoid_unsteady=True, flapping_seconds=300))
    report = str(report_of(min(incidents, key=lambda incident: incident.detected)))
    assert "Without service, users on mobile: at least" in report
    assert "also on other lines" in report
    assert "up to" not in report


def test_an_outage_that_began_while_the_node_was_frozen_may_have_begun_with_that():
    (incident,) = incidents_after(120, freezes("ns1").at(20, 45), *(stops(server).at(25, 80) for server in SERVERS))
    (gap,) = (gap for gap in incident.gaps if not gap.location)
    assert (gap.since - FIRST_DAY, gap.until - FIRST_DAY) == pytest.approx((20, 65), abs=1.1)
    assert incident.began.low <= FIRST_DAY + 25


def test_a_clock_that_is_set_during_an_outage_does_not_change_its_length():
    outage = (stops(server).at(20, 50) for server in SERVERS)
    (incident,) = incidents_after(110, clock_is_wrong("ns1", 8 * 3600).at(50, 100), *outage)
    seconds = incident.timelines[0].seconds
    assert seconds.low <= 50 <= seconds.high < 100
    assert incident.clock_step == pytest.approx(8 * 3600)


@pytest.mark.parametrize("agents", [(), AGENTS], ids=["own checks", "agents"])
def test_an_outage_cannot_have_begun_before_the_last_good_check(agents):
    installation = Installation((on("", "ns1"),), agents)
    (incident,) = incidents_after(45, stops(MOBILE).at(20, 25), installation=installation)
    assert incident.began.low <= FIRST_DAY + 20 <= incident.began.high
    assert incident.began.high - incident.began.low < (8.5 if agents else 6)
