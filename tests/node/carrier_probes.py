"""A node with a probe location on each carrier, and the reports that these locations send."""

import re
import time

from tests.support.in_process_node import MOBILE, NodeHarness, two_names
from tests.support.waiting import wait_until
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.store.contract import ALERT

ONE = "one.example.com"
RIGHT = {"192.0.2.2"}
PLACES = {"m": "mobile", "t": "telecom", "u": "unicom"}


def report(harness, address, places, state=TaskState.OK, latency=None, lasts=600, later=0):
    """Without `latency` and `later`, the reports have no time of a check: no location counts as lost."""
    now = time.time() + later
    task = Task(address, "web", 80)
    fields = {"checked": now if latency or later else 0.0, "latency": latency}
    harness.node.monitoring.checks.take(
        Report(task, place, state, text("seen"), now, now + lasts, **fields) for place in places
    )


async def started(folder, *documents, by_line=True, dns=()):
    harness = NodeHarness(folder, dns=dns)
    locations = (Location(name=name, lines=(line,)) for name, line in PLACES.items())
    given_first = (*two_names(places=[*PLACES], timeout=0.1), *locations, Settings(by_line=by_line), *documents)
    await harness.put(*{(document.kind, document.key): document for document in given_first}.values())
    return harness


async def all_up(harness):
    await harness.first_checks()
    for address in ("left", "right"):
        report(harness, address, PLACES)
    await wait_until(lambda: harness.node.published.availability.addresses["left"].because == "seen")


async def cut_mobile(harness):
    report(harness, "left", "m", TaskState.ALERT)
    await wait_until(
        lambda: harness.query(ONE, MOBILE) == RIGHT and harness.node.answers.publisher.current.addresses["left"].lines
    )


async def alerts(harness, count, kind="address"):
    titles = []
    while len(titles) < count:
        await harness.node.change_feed.wait_for_change(harness.node.change_feed.count, 0.05)
        titles = [entry.body["title"] for entry in await harness.store.read_log(ALERT, limit=100) if entry.kind == kind]
    return [*map(_without_users, reversed(titles))]


def _without_users(title):
    """What a title says about the server."""
    return re.sub(r"^.*? \((.*)\)$|^(.*) after \d+ s$", r"\1\2", title)
