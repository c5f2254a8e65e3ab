"""Which lookup decides for a line."""

import random

import pytest

from trunkline.documents.host import Host
from trunkline.health.lookup import Lookup
from trunkline.health.resolution import MAX_DELAY, lines_without_location, resolution_of
from trunkline.reasons.reason import text

HOST = Host("cdn.example.net", "A")
NOW = 10_000.0
TTL = 60
LATE = TTL + MAX_DELAY + 1
AGENTS = {"agent": ("cn_mobile_beijing", "mobile"), "second": ("mobile",)}
NODES = {"n1": (), "n2": ()}
FAILURE = text("SERVFAIL")


def lookup(location, line="", age=0, **fields):
    """A lookup whose only IP address says where it comes from."""
    defaults = {"ips": (f"{location} {line}".strip(),), "ttl": TTL, "resolved": NOW - age, "attempted": NOW - age}
    return Lookup(HOST, location, line, **defaults | fields)


def never(location, line=""):
    return Lookup(HOST, location, line, failure=FAILURE, attempted=NOW)


@pytest.mark.parametrize(
    ("lookups", "for_mobile", "for_others", "asks_with_subnet"),
    [
        ([lookup("n1")], "n1", "n1", True),
        ([lookup("n2"), lookup("n1", age=TTL)], "n1", "n1", True),
        ([lookup("n2"), lookup("n1", age=LATE)], "n2", "n2", True),
        ([lookup("n1"), lookup("n1", "mobile")], "n1 mobile", "n1", True),
        ([lookup("n1"), lookup("n1", "mobile", ignores_subnet=True)], "n1", "n1", True),
        ([lookup("n1"), lookup("n1", "mobile"), lookup("second"), lookup("agent")], "agent", "n1", False),
        # The agent is silent: its result stays until a subnet has been tried.
        ([lookup("n1"), lookup("agent", age=LATE)], "agent", "n1", True),
        ([lookup("n1"), lookup("agent", age=LATE), lookup("second")], "second", "n1", False),
        ([lookup("n1"), lookup("agent", age=LATE), lookup("n1", "mobile")], "n1 mobile", "n1", True),
        ([lookup("n1"), lookup("agent", age=LATE), never("n1", "mobile")], "n1", "n1", True),
        # All lookups with subnets are late: the line keeps its own result.
        (
            [lookup("n1"), lookup("n1", "mobile", age=3 * LATE), lookup("n2", "mobile", age=LATE)],
            "n2 mobile",
            "n1",
            True,
        ),
        ([lookup("n1"), lookup("n1", "mobile", age=LATE, failure=FAILURE, attempted=NOW)], "n1", "n1", True),
        # The name servers of the host are dead: however long that lasts, each line keeps its result.
        (
            [
                lookup("n1", age=9000, failure=FAILURE),
                lookup("agent", age=9050, failure=FAILURE),
                never("n1", "mobile"),
            ],
            "agent",
            "n1",
            True,
        ),
        # A line without IP addresses gets those of another location, or of a wider line.
        ([lookup("n1"), lookup("n1", "mobile", ips=())], "n1", "n1", True),
        ([lookup("n1"), lookup("n1", "mobile", exists=False)], "n1", "n1", True),
        ([lookup("n1"), lookup("agent", exists=False), lookup("n1", "mobile")], "n1 mobile", "n1", True),
        ([lookup("n1"), lookup("agent", ips=()), lookup("second")], "second", "n1", False),
        # Only the node cannot resolve.
        ([never("n1"), lookup("agent")], "agent", "agent", False),
        ([lookup("n1", age=LATE, failure=FAILURE), lookup("agent")], "agent", "agent", False),
    ],
)
def test_the_nearest_current_lookup_decides_in_whatever_order_they_arrive(
    lookups, for_mobile, for_others, asks_with_subnet
):
    for seed in range(5):
        random.Random(seed).shuffle(lookups)
        resolution = resolution_of(lookups, {"mobile", "telecom"}, AGENTS, NODES)
        assert resolution.on(("cn_mobile_hebei", "mobile", "default")).ips == (for_mobile,)
        assert resolution.on(("telecom", "default")).ips == (for_others,)
        assert bool(lines_without_location(["mobile"], resolution, lookups)) is asks_with_subnet


def test_a_host_without_any_result_has_the_failure():
    assert resolution_of([never("n1")], {"mobile"}, AGENTS, NODES).failure == FAILURE
    assert resolution_of([], {"mobile"}, AGENTS, NODES).failure is None


def test_after_a_jump_of_the_clock_a_lookup_is_as_old_as_before_and_a_failure_has_no_result():
    assert lookup("n1", age=3600).shifted(3600) == lookup("n1")
    failed = never("n1").shifted(3600)
    assert (failed.has_result, failed.attempted) == (False, NOW + 3600)
