"""One story of `make previews SERVERS=1`."""

from tests.previews.servers.story import Story


def test_commands_for_servers_do_what_they_say(tmp_path):
    story = Story(seed=5)
    story.play(tmp_path, changes=40)
    assert not story.failures, story.failures[0]
