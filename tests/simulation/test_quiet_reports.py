"""The agents and nodes of the simulation hold repeated passes back, as real ones do."""

import pytest

from tests.simulation.installation import Installation
from tests.simulation.play import play
from tests.simulation.story import Story, loses_power
from tests.simulation.written_stories import AGENTS, MOBILE, NODES_BESIDE_SERVERS
from trunkline.agents.node_link import REPORT_INTERVAL, Outbox
from trunkline.health import report_delay
from trunkline.replication.report_queue import ReportQueue


def messages_and_failover(story, max_delay):
    """The numbers of messages from agents and from nodes, and when the answers have changed for the last time."""
    counts = {Outbox: 0, ReportQueue: 0}

    def counted(take):
        def count_and_take(sender, *arguments):
            counts[type(sender)] += 1
            return take(sender, *arguments)

        return count_and_take

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(report_delay, "MAX_DELAY", max_delay)
        for sender in counts:
            patch.setattr(sender, "take", counted(sender.take))
        record = play(story)
    return *counts.values(), max(history[-1].since for history in record.answers.values())


@pytest.mark.slow_cases
@pytest.mark.parametrize("within", [10, 30])
def test_waiting_saves_messages_and_delays_no_failover(within):
    installation = Installation(NODES_BESIDE_SERVERS, AGENTS, by_line=True, within=within)
    story = Story(installation, (loses_power(MOBILE).at(within, within),), 1.6 * within, 0)
    of_agents, of_nodes, failover = messages_and_failover(story, report_delay.MAX_DELAY)
    of_agents_at_once, of_nodes_at_once, failover_at_once = messages_and_failover(story, 0)
    assert of_agents < of_agents_at_once
    assert of_nodes < of_nodes_at_once
    assert within < failover <= failover_at_once + REPORT_INTERVAL
