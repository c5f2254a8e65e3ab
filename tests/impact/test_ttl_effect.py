"""What a plan says of the loads after a change of `ttl`."""

from dataclasses import replace

import pytest

from tests.support import given
from tests.support.sites import KEY, percent_on, sites
from trunkline.health.demand import Demand
from trunkline.impact.changes.forecast import forecast
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.loads import changed_loads

RATES = {(KEY, ("default",)): (80.0,)}


def domain(ttl, *, spill_over):
    return given.domain(pools=["origin", "cloud"], policy="sequence", ttl=ttl, spill_over=spill_over)


@pytest.mark.parametrize(
    ("ttl", "spill_over", "is_stated", "expected", "shares"),
    [
        pytest.param(30, False, False, {"origin": (160, True)}, {"origin": 100}, id="lower"),
        pytest.param(120, False, False, {"origin": (40, False)}, {"origin": 100}, id="higher"),
        pytest.param(
            24, True, False, {"origin": (100, False), "cloud": (100, False)}, {"origin": 50, "cloud": 50}, id="spills"
        ),
        pytest.param(30, True, True, {"origin": (160, False)}, {"origin": 100}, id="the same users at stated load"),
    ],
)
def test_another_ttl_changes_the_queries(ttl, spill_over, is_stated, expected, shares):
    monitor = {"protocol": "http", "load_header": "X-Load"} if is_stated else {}
    learned = {"origin": 100.0} if is_stated else {}
    servers = sites({"origin": None if is_stated else 100, "cloud": None}, **monitor)
    config = given.config(servers, domain(60, spill_over=spill_over))
    state = given.state(config, demand=Demand(RATES, learned) if spill_over else None)
    present = replace(given.present(config), state=state)
    after = forecast(present, config.changed([domain(ttl, spill_over=spill_over)], (), 2)).at_once.after.state
    loads = changed_loads(Counted(1, RATES, 0), state, after, learned)
    assert {load.name: (load.then, bool(load.warning)) for load in loads.addresses} == expected
    assert percent_on(after.compiled, "default") == shares
