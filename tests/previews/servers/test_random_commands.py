"""Two stories of `make previews SERVERS=1`."""

import pytest

from tests.previews.servers.story import Story


@pytest.mark.slow
@pytest.mark.parametrize("seed", [5, 6], ids=["carriers", "sites"])
def test_commands_for_servers_do_what_they_say(tmp_path, seed):
    story = Story(seed)
    story.play(tmp_path, changes=40)
    assert not story.failures, story.failures[0]
