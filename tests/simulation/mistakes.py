"""Small mistakes that are planted in the product, to show that random stories find them.

`make simulation MISTAKES=1` runs it, and fails if one of them breaks none of 200 stories.
"""

import argparse
import sys
from concurrent.futures import ProcessPoolExecutor

from tests.simulation.drawing import draw_story
from tests.simulation.exceptions import edited
from tests.simulation.judge import judge
from tests.simulation.play import play
from trunkline.control.agents import accept_reports
from trunkline.health.report_order import sequence_gap
from trunkline.health.steadiness import Steadiness
from trunkline.node.monitoring.health_checks import HealthChecks

MISTAKES = {
    "the reports of an agent are not relayed": (accept_reports, "report)])", "report)], pass_on=False)"),
    "a verdict without a new report is not published": (HealthChecks._review, "self.changed |= ", ""),
    "an unsteady server never returns": (Steadiness.after_pass, "Grade.SHAKY", "Grade.UNSTEADY"),
    "a restarted location may be ignored for ever": (sequence_gap, "abs(gap)", "gap"),
}


def first_break(mistake, seeds):
    """The first story that passes, but not with the mistake."""
    for seed in seeds:
        story = draw_story(seed)
        with edited(*MISTAKES[mistake]):
            violations = judge(story, play(story))
        if violations and not judge(story, play(story)):
            return f"seed {seed}: {violations[0]}"
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stories", type=int, default=200)
    parser.add_argument("--first", type=int, default=1, help="the seed of the first story")
    options = parser.parse_args()
    seeds = range(options.first, options.first + options.stories)
    with ProcessPoolExecutor() as pool:
        breaks = list(pool.map(first_break, MISTAKES, [seeds] * len(MISTAKES)))
    for mistake, found in zip(MISTAKES, breaks, strict=True):
        print(f"{mistake}: {found or 'NOT FOUND'}")
    return not all(breaks)


if __name__ == "__main__":
    sys.exit(main())
