"""The written stories, a few random ones, and the proof that each exception of the rule is needed."""

import inspect
from textwrap import dedent

import pytest

from tests.simulation.drawing import draw_story
from tests.simulation.judge import judge
from tests.simulation.play import play
from tests.simulation.written_stories import STORIES
from trunkline.checks.check_state import CheckState
from trunkline.checks.reach import Reach, ReferenceTests
from trunkline.checks.scheduler import CheckScheduler
from trunkline.health import arrivals, counting
from trunkline.health.arrivals import Arrivals
from trunkline.health.tally import Tally
from trunkline.health.verdict import Voting


def faults_of(written):
    """What is wrong with the product in a written story, as sentences."""
    story = written.story
    record = play(story)
    faults = list(map(str, judge(story, record)))
    for carrier, server, begins, ends in written.users_get:
        for node, history in record.answers.items():
            for answers, until in zip(history, [*(later.since for later in history[1:]), story.seconds], strict=True):
                first, last = max(begins, answers.since), min(ends, until)
                is_running = any(
                    world.runs(node) and world.begins < last and first < world.ends for world in story.worlds
                )
                given = answers.servers[f"users-{carrier}-beijing"]
                if first < last and is_running and given != {server}:
                    faults.append(f"{first:.1f} s: {node} gives {carrier} {sorted(given)} in place of {server}")
    return faults


@pytest.mark.parametrize("title", STORIES)
def test_a_written_story_ends_well(title):
    assert faults_of(STORIES[title]) == [], str(STORIES[title].story)


@pytest.mark.parametrize("seed", [145, 238, 1899])
def test_a_random_story_breaks_no_property(seed):
    story = draw_story(seed)
    assert list(map(str, judge(story, play(story)))) == [], f"`make simulation SEED={seed}` shows the logs\n{story}"


def test_a_story_is_the_same_each_time():
    story = STORIES["a carrier loses a server, with loss between carriers"].story
    assert play(story) == play(story)


EXCEPTIONS = {
    "reference addresses show that a location is cut off": (
        (Reach._is_connected, "if self._references:", "if False:"),
        "a node with reference addresses loses its uplink",
    ),
    "a reference address that cannot be tested shows nothing": (
        (ReferenceTests._responds, "return None", "return True"),
        "a node that may not ping its reference addresses loses its uplink",
    ),
    "other nodes stand in for reference addresses": (
        (Reach._is_connected, "self.node_urls()", "()"),
        "a node without them loses its uplink, long before its next check of another monitor",
    ),
    "so do servers that have responded": (
        (Reach._is_connected, "*self._servers_as_references(silent_server)", ""),
        "a site is lost with the only other node",
    ),
    "a check that overlaps a time without network says nothing": (
        (Reach.note_silence, "began < self._back_since", "not is_connected"),
        "an uplink returns during a check, and one failure is enough",
    ),
    "that time ends when a silent server responds again": (
        (Reach.note_response, "checked not in responding", "False"),
        "a server dies long after an agent has lost its uplink",
    ),
    "counts begin again after such a time": (
        (Tally.interrupted, "failures=0, ", ""),
        "two checks are lost, one before and one after a loss of the uplink",
    ),
    "an old up is not reported while checks fail": (
        (CheckState.report, "self._has_old_up", "False"),
        "an agent starts again after a server has died",
    ),
    "tallies follow the clock": (
        (CheckScheduler._now, "state.tally.shifted(step)", "state.tally"),
        "an agent's clock is set back during a tie",
    ),
    "the up of a lost location does not count": (
        (counting.with_lost_ups_expired, "if not failures", "if True"),
        "a site is lost with its agent",
    ),
    "unless that location has seen the failure, and disagreed": (
        (counting.with_lost_ups_expired, "failure.since + deadlines.lag", "inf"),
        "a node that has long been alone in reaching a server pauses",
    ),
    "or the location with the failure is lost too": (
        (counting.with_lost_ups_expired, "now < deadlines.overdue_at(failure)", "True"),
        "a node that is alone in failing to reach a server restarts",
    ),
    "a failure from a time without contact must be repeated": (
        (Arrivals._must_be_repeated, "return report.state is TaskState.ALERT", "return False"),
        "a site with an agent loses its uplink and gets it back",
    ),
    "waiting for a recovery does not repeat it": (
        (Arrivals._must_be_repeated, "in RECOVERING", "in ()"),
        "the same, and a recovery takes three checks",
    ),
    "the first report after a silence of all does not decide alone": (
        (arrivals._after_silence_of_all, "return renewed", "return known"),
        "the same, and the agents need a moment to reach it again",
    ),
    "of two processes, the older state stands": (
        (Arrivals._of_two_processes, "rival.since < report.since", "False"),
        "an agent's machine is cloned, and the clone cannot reach a server",
    ),
    "an agent outranks a node": (
        (Voting._verdicts_of_lines, "self.stand_ins", "frozenset()"),
        "a carrier loses a server that a node beside it still reaches",
    ),
    "a node decides where there is nothing better": (
        (Voting._verdicts_of_lines, "on_line & self.stand_ins", "frozenset()"),
        "the agent of a carrier stops, and the node on that carrier decides",
    ),
    "a silent line keeps its down": (
        (Voting._of_line, "self.stale_seconds", "0"),
        "a carrier loses a server, and then the nodes",
    ),
    "but not its up": (
        (Voting._of_line, "voter.place in heard", "True"),
        "a site is lost with its agent",
    ),
    "a tie keeps the state": (
        (Voting._decides, "self._keeps_tie(against)", "False"),
        "one of two nodes loses a server",
    ),
    "also when it comes from the loss of a location": (
        (Voting._was_down_before_tie, "in reports:", "in ():"),
        "two of three nodes lose a server, and then one of the two stops",
    ),
    "reference addresses break a tie": (
        (Voting._keeps_tie, "report.has_references", "False"),
        "the same, but that node has reference addresses",
    ),
}
"""For each exception: the edit of a function that removes it, and the story that needs it."""


@pytest.mark.parametrize("exception", EXCEPTIONS)
def test_a_story_fails_without_this_exception(monkeypatch, exception):
    (function, text, replacement), title = EXCEPTIONS[exception]
    source = dedent(inspect.getsource(function))
    assert text in source, "the function has changed: edit this table"
    edited = {}
    exec(f"from __future__ import annotations\n{source.replace(text, replacement)}", function.__globals__, edited)
    monkeypatch.setattr(function, "__code__", edited[function.__name__].__code__)
    faults = faults_of(STORIES[title])
    assert faults
    assert not any("property 0" in fault for fault in faults)
