"""The availability that whole nodes state, after an absence and with half-dead servers."""

import asyncio
from unittest.mock import patch

from tests.simulation import members
from tests.simulation.configuration import NAME
from tests.simulation.installation import Installation, on
from tests.simulation.play import play
from tests.simulation.processes import FIRST_DAY, UPTIME
from tests.simulation.story import Story, refuses_some, stops
from tests.simulation.written_stories import MOBILE, SERVERS, TWO_NODES
from trunkline.control.incidents import name_availability
from trunkline.replication.cluster_watch import ClusterWatch


def availability_after(seconds, installation, *faults):
    """What each node states for China Mobile, from the tenth second on."""
    stated = {}

    async def run_node(location, *arguments):
        process = asyncio.get_running_loop()
        async with asyncio.TaskGroup() as group:
            group.create_task(members.run_node(location, *arguments))
            await asyncio.sleep(1)
            group.create_task(ClusterWatch(process.node, process.members)._check_nodes())
            await asyncio.sleep(UPTIME + seconds - process.time())
            availability = await name_availability(process.node, NAME, since=FIRST_DAY + 10)
            (stated[location.name],) = (line for line in availability.lines if line.line == "mobile")

    with patch("tests.simulation.play.run_node", run_node):
        assert play(Story(installation, faults, seconds + 1, seed=1)).errors == []
    return stated


def test_the_absence_of_a_node_is_not_unknown_if_another_saw_that_all_was_well():
    stated = availability_after(80, Installation(TWO_NODES), stops("ns1").at(20, 40))
    assert [line.percent.low for line in stated.values()] == [100, 100]


def test_a_node_does_not_count_its_absence_as_time_in_which_users_got_a_dead_server():
    stated = availability_after(130, Installation(TWO_NODES), stops("ns1").at(20, 70), stops(MOBILE).at(25, 200))
    absent, present = stated["ns1"], stated["ns2"]
    assert absent.unknown_seconds > 0
    assert absent.seconds.low <= present.seconds.high
    assert absent.percent.low <= present.percent.low <= absent.percent.high


def test_time_on_servers_that_all_fail_often_does_not_count_as_available():
    installation = Installation((on("", "ns1"),), evaluation_count=10)
    stated = availability_after(300, installation, *(refuses_some(server, 0.4).at(20, 300) for server in SERVERS))
    assert stated["ns1"].unknown_seconds > 150
