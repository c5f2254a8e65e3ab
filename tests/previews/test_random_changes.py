"""One story of `make previews`, and proof that its judge notices false previews."""

import pytest

from tests.previews.judge_answers import judge_answers
from tests.previews.judge_harm import judge_harm
from tests.previews.story import Story
from trunkline.control.writes import submit

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def story(tmp_path_factory):
    story = Story(seed=6)  # it has each kind of harm that the judge must notice
    story.play(tmp_path_factory.mktemp("node"), changes=50)
    return story


def test_what_a_preview_says_is_what_happens(story):
    assert not story.failures, "\n\n".join(story.failures)


def test_a_write_reports_all_harm_although_the_node_has_stored_its_active_members_since(tmp_path, monkeypatch):
    with_consequences = submit.with_consequences

    class StoryWithLateResults(Story):
        async def _make(self, stage, change, before):
            async def once_settled(*arguments, **options):
                await stage.settled_scene()
                return await with_consequences(*arguments, **options)

            monkeypatch.setattr(submit, "with_consequences", once_settled)
            return await super()._make(stage, change, before)

    story = StoryWithLateResults(seed=1)
    story.play(tmp_path, changes=10)
    assert story.counts["other_member"]
    assert not story.failures, "\n\n".join(story.failures)


@pytest.mark.parametrize(
    ("field", "judge", "complaint"),
    [
        ("answers", judge_answers, "untold answer"),
        ("zones", judge_answers, "untold answer"),
        ("harm", judge_harm, "untold no_answer"),
        ("harm", judge_harm, "untold other_member"),
    ],
)
def test_the_judge_notices_what_a_preview_leaves_out(story, field, judge, complaint):
    complaints = (text for plan, before, after in story.judged for text in judge(plan | {field: []}, before, after))
    assert any(text.startswith(complaint) for text in complaints)


@pytest.mark.parametrize(
    ("judge", "complaint"),
    [(judge_answers, "false answer"), (judge_answers, "false record"), (judge_harm, "false no_answer")],
)
def test_the_judge_notices_if_nothing_happens(story, judge, complaint):
    complaints = (text for plan, before, _ in story.judged for text in judge(plan, before, before))
    assert any(text.startswith(complaint) for text in complaints)
