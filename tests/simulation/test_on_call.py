"""What somebody on call needs to read in the messages, beyond the promises."""

import pytest

from tests.simulation.fault_pairs import AS_INSTALLED, Fault, story_of
from tests.simulation.name_stage import everywhere, going_live, name_of, play_names
from tests.simulation.promises import broken_promises
from tests.simulation.watched_stage import WatchedStage

pytestmark = pytest.mark.slow


def play(story):
    return play_names(story, stage_class=WatchedStage)


def test_a_name_that_fails_just_before_the_alert_about_another_is_named_too():
    failures = *everywhere(30, 200, names=range(1, 2)), *everywhere(50, 200, names=range(2, 3))
    stage = play(going_live(*failures, installation=AS_INSTALLED, seconds=280))
    assert broken_promises(stage) == []
    first, second, end = stage.told["critical"]
    assert (name_of(2) in first.title, name_of(2) in second.title, end.type) == (False, True, "success")


def test_the_end_of_an_outage_leads_although_a_server_stays_down():
    faults = (
        Fault("silence", "unicom", 30, 245),
        Fault("silence", "telecom", 55, 245),
        Fault("silence", "mobile", 80, 145),
    )
    partial = next(message for message in play(story_of(faults)).told["all"] if message.at > 145)
    assert partial.type == "warning"
    assert partial.title.startswith(f"{name_of(0)} and 2 more names are back after up to ")
    assert "Another alert about these names is still open" in partial.body


def test_the_last_recovery_names_only_the_servers_that_users_have_left():
    faults = (
        Fault("shop-502", "mobile", 30, 305),
        Fault("shop-502", "telecom", 70, 185),
        Fault("shop-502", "unicom", 70, 305),
    )
    *_, end = play(story_of(faults)).told["all"]
    assert "users get mobile-1, unicom-1 again" in end.title


def test_the_alert_about_a_deleted_name_says_that_it_is_gone():
    writes = {100: [("access_domain", f"{name_of(2)}/A")]}
    story = going_live(*everywhere(30, names=range(2, 3)), writes=writes, seconds=130)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("tests.simulation.name_stage.NameStage._note_answers", lambda stage, node: None)
        _, end = play_names(story).messages
    assert (end.type, end.title) == ("success", f"closed without a repair: {name_of(2)} is deleted or disabled")
