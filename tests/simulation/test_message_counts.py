"""One failure of pages or of a server is one message and one recovery, and a failure of many names is a few."""

import pytest

from tests.simulation.fault_pairs import AS_INSTALLED, read, story_of
from tests.simulation.name_stage import NameStage, everywhere, going_live, play_names
from tests.support.page_timers import hasten

pytestmark = pytest.mark.slow

LATEST = {
    "silence@mobile:30-165": (43, 199),
    "502@mobile:30-165": (41, 198),
    "shop-502@mobile:30-165": (54, 180),
    "www-502@mobile:30-165": (41, 198),
    "403@mobile:30-165": (41, 198),
    "shop-502@all:30-165": (54, 177),
    "www-503@all:30-165": (41, 198),
    "403@all:30-165": (41, 198),
    "mistyped-path@all:30-165": (40, 196),
}
"""By story: the seconds by which its message and its recovery must have arrived."""

MANY = 100


@pytest.mark.parametrize(("name", "latest"), LATEST.items(), ids=LATEST)
def test_a_single_failure_is_one_message_and_one_recovery_in_time(name, latest):
    (fault,), _ = read(name)
    begin, end = play_names(story_of([fault])).messages
    assert (begin.type, end.type) == ("failure" if fault.where == "all" else "warning", "success")
    assert (begin.at <= latest[0], end.at <= latest[1]) == (True, True), (begin.at, end.at)


class StageWithoutAnswers(NameStage):
    def _note_answers(self, node):
        """Asking for all names after each change would take most of the time."""


@pytest.mark.long_form
def test_many_names_whose_pages_fail_together_cause_few_messages(monkeypatch):
    """The requests are five times as quick. The first round shows that the pages work."""
    hasten(["REQUEST_GAP"], 5, monkeypatch.setattr)
    failures = everywhere(60, 340, names=range(1, MANY + 1))
    story = going_live(*failures, name_count=MANY + 1, installation=AS_INSTALLED, seconds=660)
    stage = play_names(story, stage_class=StageWithoutAnswers)
    types = [message.type for message in stage.messages]
    assert (len(types) <= 4, "failure" in types, types[-1]) == (True, True, "success"), types
    (incident,) = stage.incidents
    assert (incident.name_count, stage.problems) == (MANY, ())
