"""What nodes do only with hundreds of health tasks, played with the few of a story."""

from dataclasses import replace

import pytest

from tests.simulation.judge import judge
from tests.simulation.play import play
from tests.simulation.story import Story, carrier_loses, loses_power, path_breaks, stops
from tests.simulation.written_stories import GOING_LIVE, MOBILE
from trunkline.control import agents
from trunkline.replication.report_queue import ReportQueue

FURTHER_TIMES = [
    pytest.param(tenths / 10, marks=[pytest.mark.slow, pytest.mark.long_form]) for tenths in range(200, 350, 7)
]


def relayed_of_agents(story, many_tasks):
    """How many reports of agents the nodes relay in a story that ends well."""
    counts = []
    take = ReportQueue.take

    def count_and_take(*arguments):
        messages = take(*arguments)
        counts.extend(len(message.reports) for message in messages if not message.place.startswith("ns"))
        return messages

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(agents, "MANY_TASKS", many_tasks)
        patch.setattr(ReportQueue, "take", count_and_take)
        assert list(map(str, judge(story, play(story)))) == []
    return sum(counts)


@pytest.mark.parametrize("path_breaks_at", [30, *FURTHER_TIMES])
def test_receipts_save_copies_and_a_node_without_the_agent_still_fails_over(path_breaks_at):
    faults = carrier_loses("mobile", MOBILE).at(20, 60), path_breaks("mobile", "ns2").at(path_breaks_at, 60)
    story = Story(GOING_LIVE, faults, 55)
    assert relayed_of_agents(story, 0) < 0.75 * relayed_of_agents(story, agents.MANY_TASKS)


def publications(*faults, is_behind):
    """When the first node changes its verdicts after the start, in a story that ends well."""
    story = Story(replace(GOING_LIVE, is_behind=is_behind), faults, 40)
    record = play(story)
    assert list(map(str, judge(story, record))) == []
    return [answers.since for answers in record.answers["ns1"] if answers.since > 20]


def test_a_node_that_is_behind_publishes_a_death_once():
    death = loses_power(MOBILE).at(20, 60)
    assert len(publications(death, is_behind=False)) >= 3
    assert len(publications(death, is_behind=True)) == 1


@pytest.mark.slow
def test_a_node_that_is_behind_publishes_a_return_once_and_no_later():
    outage = loses_power(MOBILE).at(12, 16)
    separately = [at for at in publications(outage, is_behind=False) if at > 28]
    assert len(separately) >= 3
    assert [at for at in publications(outage, is_behind=True) if at > 28] == [pytest.approx(separately[-1], abs=0.1)]


@pytest.mark.slow
def test_a_verdict_does_not_wait_beyond_the_promise_for_a_location_that_is_lost_while_it_counts():
    faults = loses_power(MOBILE).at(20, 60), loses_power("unicom").at(27.6, 60)
    first, *_ = publications(*faults, is_behind=True)
    assert publications(*faults, is_behind=False)[0] < first <= 20 + 14


@pytest.mark.slow
def test_a_stopping_node_publishes_what_settles():
    death = loses_power(MOBILE).at(20, 60)
    (settled,) = publications(death, is_behind=True)
    stop = stops("ns1").at(settled - 0.3, 60)
    assert publications(death, stop, is_behind=True) == [pytest.approx(settled - 0.3, abs=0.1)]
