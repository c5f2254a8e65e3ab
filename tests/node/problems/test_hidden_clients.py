"""The problem of queries that come from a few private addresses."""

from collections.abc import Sequence

import dns.name
import pytest

from tests.node.traffic.clients import ADDRESSES, BY_CARRIER, GTM
from tests.support import given
from trunkline.documents.line import CustomLine
from trunkline.engine import Sample
from trunkline.lines.table import separate_private
from trunkline.node.loops.hidden_clients import ROUND_TIMEOUT, HiddenClientWatch, hiding_senders
from trunkline.node.loops.loop import Now
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

GATEWAY = "172.17.0.1"
RESOLVER = "198.51.100.1"
PLAIN = "plain.example.com"
OFFICE = CustomLine(name="office", networks=("192.168.0.0/16",))
CONFIG = given.config(given.zone(), given.monitor(), ADDRESSES, BY_CARRIER, OFFICE, given.domain(PLAIN, ["Global"]))
STATE = advance(EngineState.empty(separate_private(given.carriers())), Inputs(config=CONFIG)).state


def queries(count: int, *senders: str, subnet: str | None = None, name: str = GTM) -> list[Sample]:
    question = dns.name.from_text(name).to_wire(), 1
    return count * [Sample(0.0, sender, subnet, "udp", question, 0, True, "default", 1, 60) for sender in senders]


CASES = {
    "one gateway": (queries(200, GATEWAY), [GATEWAY]),
    "machines of a cluster": (queries(100, "10.9.0.1", "fd00::1"), ["10.9.0.1", "fd00::1"]),
    "some subnets": (queries(140, GATEWAY) + queries(60, GATEWAY, subnet="198.51.100.0/24"), [GATEWAY]),
    "empty subnets": (queries(200, GATEWAY, subnet="0.0.0.0/0"), [GATEWAY]),
    "private subnets": (queries(200, GATEWAY, subnet="10.9.0.0/24"), [GATEWAY]),
    "a proxy that adds subnets": (queries(60, GATEWAY) + queries(140, GATEWAY, subnet="198.51.100.0/24"), []),
    "public resolvers too": (queries(160, GATEWAY) + queries(40, RESOLVER), []),
    "many private clients": (queries(2, *(f"10.9.0.{number}" for number in range(100))), []),
    "the tutorial": (queries(100, "127.0.0.1", "::1"), []),
    "a custom line": (queries(200, "192.168.0.53"), []),
    "a name without lines": (queries(200, GATEWAY, name=PLAIN), []),
    "a few tests": (queries(20, GATEWAY), []),
}


@pytest.mark.parametrize("case", CASES)
def test_only_senders_that_defeat_lines_are_named(case: str) -> None:
    samples, expected = CASES[case]
    assert hiding_senders(samples, CONFIG, STATE.compiler.table) == expected


@pytest.mark.anyio
@pytest.mark.parametrize(("later", "at"), [(queries(200, RESOLVER), 90), ([], 90 + ROUND_TIMEOUT)])
async def test_the_problem_begins_and_ends_with_the_queries(later: Sequence[Sample], at: float) -> None:
    counters = {"mobile": 1000, "default": 0}
    watch = HiddenClientWatch(lambda: counters, lambda: STATE)
    await watch.step(Now(0, 0))
    assert not watch.needs_samples
    counters["default"] = 100
    await watch.step(Now(0, 30))
    assert watch.needs_samples
    watch.examine(queries(200, GATEWAY), 31)
    (finding,) = (await watch.step(Now(0, 60))).findings
    assert f"private addresses: {GATEWAY} (" in str(finding.reason)
    watch.examine(later, 61)
    assert not (await watch.step(Now(0, at))).findings
    assert not watch.needs_samples
