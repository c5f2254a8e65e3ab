"""Whether the memory of nodes and agents stops growing: `make simulation MONTH=1`.

Two whole nodes and an agent get a random fault each minute. Most of each day is skipped, and the logs are kept for a
week, so that whatever still grows in the second half of the month has no bound in time. Measured are the Python objects
that the members can reach, by the attribute that holds them. The store and the engine are left out.
"""

import argparse
import asyncio
import gc
import random
import resource
import sys
from collections import Counter, deque
from contextlib import contextmanager
from dataclasses import is_dataclass, replace
from functools import partial
from types import CodeType, FunctionType, ModuleType
from unittest.mock import patch

from tests.simulation import configuration, story
from tests.simulation.installation import CARRIERS, on, server_of
from tests.simulation.members import WATCH_INTERVAL, HealthNode
from tests.simulation.name_stage import TWO_NODES, Failure, NameStage, NameStory, play_names
from tests.support import given
from trunkline.documents.settings import AlertSettings, Retention, Settings
from trunkline.node.node import Node
from trunkline.reasons.durations import DAY

INSTALLATION = replace(TWO_NODES, agents=(on("unicom", "unicom"),), by_line=True, avoid_unsteady=True)
SETTINGS = {"retention": Retention(alert_days=7, switch_days=7, history_days=7), "alerts": AlertSettings()}
MINUTES_IN_DAY = 1440

MAX_GROWTH = 500
"""Bytes for each fault that may stay, as in caches that are not full yet. It is the sum of all three members."""


class Month(NameStage):
    """`readings` has the sizes by holder after each quarter of the faults."""

    def __init__(self, options, *arguments):
        super().__init__(*arguments)
        self.readings = []
        self._options = options
        self._chance = random.Random(options.seed)

    def _run_until(self, end):
        options = self._options
        fault_count = options.days * options.minutes
        for number in range(fault_count):
            day, minute = divmod(number, options.minutes)
            self._timeline.now = max(self._timeline.now, day * DAY)
            self._play_minute(day * DAY + minute * 60, number)
            if 4 * (number + 1) // fault_count > len(self.readings):
                self.readings.append(sizes_in(self._network.processes.values()))
                size = f"{self.readings[-1].total() >> 10:,} KiB"
                cpu_seconds = resource.getrusage(resource.RUSAGE_SELF).ru_utime
                print(f"day {day + 1}, {number + 1:,} faults: {size}, {cpu_seconds:.0f} s of CPU time", flush=True)

    def _play_minute(self, begins, number):
        """The fault ends within the minute. A web page fails in one minute of four, and a document changes in ten."""
        chance = self._chance
        ends = begins + chance.uniform(10, 45)
        carrier = chance.choice(CARRIERS)
        world = self._usual_world()
        if chance.random() < 0.25:
            page = chance.randrange(self.story.name_count)
            self.story = replace(self.story, failures=(Failure(carrier, begins, begins + 59, names=[page]),))
        else:
            _draw_fault(chance, server_of(carrier)).apply(world)
        if number % 10 == 0:
            self._write_at_primary([given.address("spare", f"192.0.2.{number % 250 + 1}", remark=str(number))])
        self._change_to(world)
        self._timeline.run(ends)
        self._change_to(self._usual_world())
        self._timeline.run(begins + 60)

    def _usual_world(self):
        return story.World(INSTALLATION, off={server_of(CARRIERS[0])} if self._options.dead else set())

    def _note_answers(self, node):
        """No user is judged."""

    @contextmanager
    def _replacements(self):
        def all_loops(node):
            loops = Node._all_loops(node)
            for loop in loops:
                loop.interval = loop.interval and max(loop.interval, WATCH_INTERVAL)
            return loops

        def documents_of(*arguments):
            for document in configuration.documents_of(*arguments):
                is_settings = isinstance(document, Settings)
                yield document.model_copy(update=SETTINGS) if is_settings else document

        with (
            super()._replacements(),
            patch.object(HealthNode, "_all_loops", all_loops),
            patch("tests.simulation.play.documents_of", documents_of),
            patch("trunkline.node.alerting.log.MAX_ROWS", 100),  # the real bound takes weeks of faults
        ):
            yield


def _draw_fault(chance, server):
    """No node restarts, because that would free its memory."""
    faults = [
        story.stops(server),
        story.loses_power(server),
        story.stops(server),
        story.loses_power(server),
        story.loses_uplink(chance.choice(INSTALLATION.locations).name),
        story.freezes(chance.choice(INSTALLATION.locations).name),
    ]
    return chance.choice(faults)


def sizes_in(processes):
    """The bytes that these processes and the product's modules can reach, by the attribute that holds them."""
    modules = [module for name, module in sys.modules.items() if name.startswith("trunkline.")]
    pending = deque(("node", process.node) for process in processes if hasattr(process, "node"))
    pending += (("tasks", task) for process in processes for task in asyncio.all_tasks(process))
    pending += ((f"{module.__name__}.{name}", value) for module in modules for name, value in vars(module).items())
    seen = {id(vars(module)): module for module in sys.modules.values() if isinstance(module, ModuleType)}
    sizes = Counter()
    while pending:
        holder, value = pending.popleft()
        if id(value) not in seen and not _is_outside(value):
            seen[id(value)] = value
            sizes[holder] += sys.getsizeof(value)
            pending += _parts_of(holder, value)
    return sizes


def _is_outside(value):
    is_of_stage = str(type(value).__module__).startswith(("tests.", "__main__")) and type(value) is not HealthNode
    return is_of_stage or issubclass(type(value), type | ModuleType | CodeType)


def _parts_of(holder, value):
    kind = type(value)
    if kind is FunctionType:
        is_of_product = str(value.__module__).startswith("trunkline.")
        return [(holder, value.__closure__)] if is_of_product else []
    is_record = is_dataclass(kind) or hasattr(kind, "model_fields") or issubclass(kind, tuple | dict)
    if str(kind.__module__).startswith("trunkline.") and hasattr(value, "__dict__") and not is_record:
        return [(f"{kind.__name__}.{name}", part) for name, part in vars(value).items()]
    keys = list(value) if issubclass(kind, dict) else []  # the collector skips keys that are all texts
    return [(holder, part) for part in [*gc.get_referents(value), *keys]]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--days", type=int, default=32)
    parser.add_argument("--minutes", type=int, default=6, help=f"of each day; {MINUTES_IN_DAY} skip nothing")
    parser.add_argument("--dead", action="store_true", help="one server is dead all the time")
    parser.add_argument("--seed", type=int, default=0)
    options = parser.parse_args()
    if not (options.days * options.minutes >= 4 and 0 < options.minutes <= MINUTES_IN_DAY):
        parser.error(f"play at least 4 minutes, and at most {MINUTES_IN_DAY} a day")
    month = play_names(NameStory((), installation=INSTALLATION), stage_class=partial(Month, options))
    _, second, third, last = month.readings
    steady_growth = (third - second) & (last - third)  # what only comes and goes does not grow in both quarters
    for title, holders in (
        ("most grown since the first quarter", last - month.readings[0]),
        ("still growing", steady_growth),
    ):
        print(f"{title}, KiB by quarter:")
        for holder, _ in holders.most_common(10):
            print(f"  {holder:64}", *(f"{sizes[holder] / 1024:8.1f}" for sizes in month.readings))
    growth = steady_growth.total() / (options.days * options.minutes / 4)
    print(f"{len(month.messages):,} messages; in the second half, {growth:,.0f} bytes stayed for each fault")
    sys.exit(growth > MAX_GROWTH)


if __name__ == "__main__":
    main()
