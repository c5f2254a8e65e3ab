"""Plays random stories of drains, and compares the DNS answers with what people were told."""

import argparse
import gc
import logging
import random
import sys
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

import structlog

from tests.previews.drains.story import STEPS, play
from tests.support.memory_folder import MEMORY, has_memory_folder

STORIES_PER_NODE = 50


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changes", type=int, default=1000 * STEPS)
    parser.add_argument("--seed", type=int, default=0, help="of the first story; 0: a random one")
    options = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    first_seed = options.seed or random.randrange(1, 10**6)
    seeds = range(first_seed, first_seed + max(1, options.changes // STEPS))
    counts = Counter(stories=len(seeds), wrong=0)
    for start in range(0, len(seeds), STORIES_PER_NODE):
        with TemporaryDirectory(dir=MEMORY if has_memory_folder() else None) as folder:
            for failure in play(Path(folder), seeds[start : start + STORIES_PER_NODE], counts):
                print(failure, end="\n\n", flush=True)
                counts["wrong"] += 1
    print(f"SEED={first_seed}:", ", ".join(f"{name} {count}" for name, count in counts.most_common()))
    return 1 if counts["wrong"] else 0


if __name__ == "__main__":
    gc.set_threshold(50_000)
    sys.exit(main())
