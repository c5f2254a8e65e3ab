"""Makes random changes on a node, and compares each preview with what DNS answers before and afterwards."""

import argparse
import asyncio
import logging
import random
import sys
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

import structlog

from tests.previews.story import Story

CHANGES_PER_STORY = 50


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changes", type=int, default=2000)
    parser.add_argument("--seed", type=int, default=0, help="of the first story; 0: a random one")
    options = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    first_seed = options.seed or random.randrange(1, 10**6)
    counts = Counter(wrong=0)
    for seed, left in enumerate(range(options.changes, 0, -CHANGES_PER_STORY), first_seed):
        story = Story(seed)
        with TemporaryDirectory() as folder:
            asyncio.run(story.play(Path(folder), min(left, CHANGES_PER_STORY)))
        for failure in story.failures:
            print(failure, end="\n\n", flush=True)
        counts.update(story.counts, wrong=len(story.failures))
    print(f"SEED={first_seed}:", ", ".join(f"{name} {count}" for name, count in counts.most_common()))
    return 1 if counts["wrong"] else 0


if __name__ == "__main__":
    sys.exit(main())
