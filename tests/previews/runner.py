"""Plays stories of random changes, each on a new node, and prints what their judges have found."""

import argparse
import logging
import random
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

import structlog

from tests.support.memory_folder import MEMORY, has_memory_folder

CHANGES_PER_STORY = 50


def play_stories(story_type: type, description: str, default_changes: int) -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--changes", type=int, default=default_changes)
    parser.add_argument("--seed", type=int, default=0, help="of the first story; 0: a random one")
    options = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    first_seed = options.seed or random.randrange(1, 10**6)
    counts = Counter(wrong=0)
    for seed, left in enumerate(range(options.changes, 0, -CHANGES_PER_STORY), first_seed):
        story = story_type(seed)
        with TemporaryDirectory(dir=MEMORY if has_memory_folder() else None) as folder:
            story.play(Path(folder), min(left, CHANGES_PER_STORY))
        for failure in story.failures:
            print(failure, end="\n\n", flush=True)
        counts.update(story.counts, wrong=len(story.failures))
    print(f"SEED={first_seed}:", ", ".join(f"{name} {count}" for name, count in counts.most_common()))
    return 1 if counts["wrong"] else 0
