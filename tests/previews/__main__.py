"""Makes random changes on a node, and compares each preview with what DNS answers before and afterwards."""

import sys

from tests.previews.runner import play_stories
from tests.previews.story import Story

if __name__ == "__main__":
    sys.exit(play_stories(Story, __doc__, default_changes=2000))
