"""What a whole node records about a half-dead server, a frozen process and a clock that is set."""

from dataclasses import replace

import pytest

from tests.simulation.installation import Installation, on
from tests.simulation.play import play
from tests.simulation.processes import FIRST_DAY
from tests.simulation.story import Story, clock_is_wrong, freezes, refuses_some, stops
from tests.simulation.written_stories import AGENTS, MOBILE, SERVERS

ONE_NODE = Installation((on("", "ns1"),), AGENTS, by_line=True)


def incidents_after(seconds, *faults, installation=ONE_NODE):
    record = play(Story(installation, faults, seconds, seed=1))
    assert record.errors == []
    return record.displays["ns1", seconds].incidents


@pytest.mark.parametrize("avoid_unsteady", [True, False])
def test_a_half_dead_server_is_one_incident_from_its_first_failed_check(avoid_unsteady):
    installation = replace(ONE_NODE, avoid_unsteady=avoid_unsteady)
    (incident,) = incidents_after(200, refuses_some(MOBILE, 0.5).at(50, 150), installation=installation)
    assert incident.began.low <= FIRST_DAY + 50 <= incident.began.high <= FIRST_DAY + 80
    assert 35 <= incident.failed_percent <= 65
    assert incident.summary.endswith(f"with {incident.failed_percent} % failed checks")
    assert incident.cause_kind == "server"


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
