"""Failed checks that an operator has caused do not make a server unsteady."""

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, ScriptedProber
from trunkline.health.tally import Rules, Tally
from trunkline.node.monitoring.health_checks import HealthChecks

pytestmark = pytest.mark.anyio

ENDPOINT = "192.0.2.1"
OUTAGE = "-----++"
HALF_DEAD = "-+--+-+-+-+"


async def is_unsteady_after(story):
    """Each step is a document to apply, or results: + passes, and - fails. The scheduler's own checks hang."""
    config = given.config(given.monitor(port=80), given.address("a", ENDPOINT, monitors=["web"]))
    checks = HealthChecks(ScriptedProber(), "here", lambda: None)
    scheduler = checks.scheduler
    async with scheduler.running():
        checks.begin(config)
        for step in story:
            if not isinstance(step, str):
                config = config.changed([step], (), config.revision + 1)
                checks.assign(config)
                continue
            for result in step:
                task, *_ = scheduler.endpoints
                tally = scheduler.tally_of(task, ENDPOINT) or Tally()
                scheduler.load({(task, ENDPOINT): tally.add(UP if result == "+" else DOWN, Rules(3), checks.now())})
                await checks._take_own(*scheduler.last_reports())
        (tally,) = scheduler.tallies.values()
        return tally.steadiness.fails_often


DRAIN = given.override("a", "drain")
DISABLED = given.address("a", ENDPOINT, monitors=["web"], enabled=False)
FORCED_UP = given.override("a", "up")
OTHER_PORT = given.monitor(port=81)
OTHER_REQUEST = given.monitor(protocol="http", port=80, host="www.example.com")
OTHER_INTERVAL = given.monitor(port=80, interval=7)

STORIES = {
    "two outages": (["+", OUTAGE, OUTAGE], True),
    "restarts in a drain": (["+", DRAIN, OUTAGE, OUTAGE, OUTAGE], False),
    "restarts while it is disabled": (["+", DISABLED, OUTAGE, OUTAGE], False),
    "an outage before a restart": (["+", OUTAGE, DRAIN, OUTAGE], False),
    "an outage after a restart": (["+", DRAIN, OUTAGE, FORCED_UP, OUTAGE], False),
    "outages of a server that is forced up": (["+", FORCED_UP, OUTAGE, OUTAGE], True),
    "a half-dead release in a drain": (["+", DRAIN, HALF_DEAD, OUTAGE], True),
    "an outage after a corrected request": (["+-----", OTHER_REQUEST, "++", OUTAGE], False),
    "an outage after a corrected port": (["+-----", OTHER_PORT, "++", OUTAGE], False),
    "an outage before a wrong request": (["+", OUTAGE, "-----", OTHER_REQUEST, "+"], False),
    "a new interval corrects nothing": (["+-----", OTHER_INTERVAL, "++", OUTAGE], True),
    "no edit repairs a half-dead server": (["+", HALF_DEAD, "---", OTHER_REQUEST, "+"], True),
}


@pytest.mark.parametrize(("story", "is_unsteady"), STORIES.values(), ids=STORIES)
async def test_only_failures_of_the_server_make_it_unsteady(story, is_unsteady) -> None:
    assert await is_unsteady_after(story) is is_unsteady
