"""Makes random changes on a node while machines fail, and judges them by the pages that users load."""

import gc
import sys

from tests.previews.pages.clock import CLOCK
from tests.previews.pages.network import enter_namespace
lazy from tests.previews.pages.story import Story
lazy from tests.previews.runner import play_stories

if __name__ == "__main__":
    enter_namespace()
    gc.set_threshold(50_000)
    CLOCK.install()  # before trunkline is imported, which keeps references to the functions of `time`
    sys.exit(play_stories(Story, __doc__, default_changes=1000))
