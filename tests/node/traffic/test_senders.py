"""The large senders in sampled queries, and the one that makes most of the demand for an address."""

from ipaddress import ip_network

import pytest

from tests.support import given
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.engine import Sample
from trunkline.node.loops.senders import Senders, count_by_network, main_senders

MEMBERS = [{"address": "a", "lines": ["mobile"]}, {"address": "b", "lines": ["default"]}]


def samples(count: int, sender: str, line: str = "mobile", answers: int = 1) -> list[Sample]:
    question = text_to_wire("shop.example.com"), 1
    return [Sample(0.0, sender, None, "udp", question, 0, True, line, answers, 60)] * count


@pytest.mark.parametrize(
    ("queries", "named"),
    [
        (samples(80, "192.0.2.1") + samples(20, "198.51.100.1"), ("192.0.2.1", 80)),
        (samples(30, "192.0.2.1") + samples(30, "192.0.2.2") + samples(40, "2001:db8::1"), ("192.0.2.0/24", 60)),
        (samples(30, "2001:db8::1") + samples(30, "2001:db8:0:1::1"), ("2001:db8::/48", 100)),
        (samples(50, "192.0.2.1") + samples(50, "198.51.100.1"), None),
        (samples(49, "192.0.2.1"), None),
        (samples(60, "192.0.2.1") + samples(900, "198.51.100.1", line="default"), ("192.0.2.1", 100)),
        (samples(60, "192.0.2.1") + samples(900, "198.51.100.1", answers=0), ("192.0.2.1", 100)),
    ],
    ids=["one address", "one network", "IPv6", "half", "too few", "another line", "rate-limited"],
)
def test_a_sender_is_named_if_it_makes_most_of_the_demand(queries: list[Sample], named: tuple[str, int] | None) -> None:
    pool = given.pool("P", MEMBERS, policy="source_nearest")
    config = given.config(given.zone(), given.addresses("a", "b"), pool, given.domain("*.example.com", ["P"]))
    senders = Senders(lambda: True)
    senders.examine(samples(500, "203.0.113.1"), now=0)
    senders.examine(queries, now=50)
    reason = main_senders(senders.recent(now=60), ["a"], given.state(config).compiled).get("a")
    assert str(reason).startswith("{} sends about {} %".format(*named)) if named else reason is None


@pytest.mark.parametrize(
    ("subnet", "network"),
    [
        (None, "192.0.2.0/24"),
        ("0.0.0.0/0", "192.0.2.0/24"),
        ("10.1.0.0/16", "10.1.0.0/24"),
        ("2001:db8:0:100::/56", "2001:db8::/48"),
    ],
)
def test_a_sample_counts_for_the_network_that_selects_its_answer(subnet: str | None, network: str) -> None:
    domain = given.domain("*.example.com", ["P"])
    config = given.config(given.zone(), given.addresses("a", "b"), given.pool("P", "ab"), domain)
    queries = [sample._replace(subnet=subnet) for sample in samples(3, "192.0.2.1")]
    queries.append(queries[0]._replace(question=(text_to_wire("example.org"), 1)))
    counts = count_by_network(queries, given.state(config).compiled)
    assert counts == {("*.example.com/A", ip_network(network)): 3}
