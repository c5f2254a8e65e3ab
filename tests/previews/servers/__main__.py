"""Runs random commands for servers on a node, and compares its DNS answers with a model."""

import gc
import sys

from tests.previews.runner import play_stories
from tests.previews.servers.story import Story

if __name__ == "__main__":
    gc.set_threshold(50_000)
    sys.exit(play_stories(Story, __doc__, default_changes=2000))
