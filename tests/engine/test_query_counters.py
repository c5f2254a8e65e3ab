"""Queries are counted by access domain, and by the line of the client that it has configured."""

import socket
from collections import Counter
from collections.abc import Iterator

import dns.edns
import dns.message
import pytest

from tests.engine.published import Published
from tests.support.given import addresses, domain, pool, zone
from tests.support.hosting import Host
from trunkline.documents.document import Document
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Limits, SnapshotChange

GTM = text_to_wire("gtm.example.com"), 1
MOBILE = "10.1.2.0/24"
TELECOM = "10.2.3.0/24"
ABROAD = "10.99.0.0/24"


def world(**fields: object) -> list[Document]:
    """One pool for China Mobile, one for everybody."""
    pools = [{"pool": "M", "lines": ["mobile"]}, {"pool": "D", "lines": ["default"]}]
    steered = domain(pools=pools, policy="source_nearest", **fields)
    return [zone(), *addresses("m", "d"), pool("M", ["m"]), pool("D", ["d"]), steered]


@pytest.fixture
def published() -> Iterator[Published]:
    made = Published.of(world())
    yield made
    made.engine.stop()


@pytest.fixture
def host(published: Published) -> Host:
    (address,) = published.engine.bind([("127.0.0.1", 0)], threads=2)
    published.engine.start()
    return Host(published.engine, address)


def send_queries(host: Host, *subnets: str) -> None:
    for subnet in subnets:
        host.ask("gtm.example.com", options=[dns.edns.ECSOption.from_text(subnet)])


def new_queries(engine: Engine) -> list[dict[str, int]]:
    """The queries by line since the last call, for each version of a name."""
    new_counts, _ = engine.take_counts(10)
    return [dict(zip(counts.lines, counts.queries, strict=True)) for counts in new_counts]


def test_queries_are_counted_by_configured_line(published: Published, host: Host) -> None:
    send_queries(host, MOBILE, MOBILE, TELECOM, ABROAD)
    assert new_queries(published.engine) == [{"mobile": 2, "default": 2}]
    assert published.engine.queries_by_line() == {"mobile": 2, "default": 2}
    assert new_queries(published.engine) == []


def test_counters_continue_when_answers_change_and_keep_their_line_when_lines_change(
    published: Published, host: Host
) -> None:
    send_queries(host, MOBILE)
    published.change(domain(pools=["M"], policy="round_robin"))
    send_queries(host, MOBILE)
    assert published.engine.queries_by_line() == {"mobile": 1, "default": 1}
    assert new_queries(published.engine) == [{"mobile": 1, "default": 0}, {"default": 1}]
    published.change(domain(pools=["D"], policy="round_robin"))
    send_queries(host, MOBILE)
    assert new_queries(published.engine) == [{"default": 1}]
    assert published.engine.top_names(1) == ([(*GTM, 3)], 0)


def test_counts_of_a_deleted_access_domain_remain_in_those_of_its_line(published: Published, host: Host) -> None:
    send_queries(host, MOBILE)
    published.change(gone=[next(document for document in published.config.documents if document[0] == "access_domain")])
    assert published.engine.queries_by_line() == {"mobile": 1, "default": 0}
    assert published.engine.top_names(10) == ([], 0)


def test_top_names_are_listed_and_the_others_added_up(published: Published, host: Host) -> None:
    published.change(domain("rare.example.com", pools=["D"]), domain("never.example.com", pools=["D"]))
    send_queries(host, MOBILE, ABROAD)
    host.ask("rare.example.com")
    named, others = published.engine.top_names(1)
    assert (named, others) == ([(*GTM, 2)], 1)


@pytest.mark.parametrize("policy", ["round_robin", "weight"], ids=["fast path", "slow path"])
@pytest.mark.parametrize("slip", [0, 2])
def test_only_the_answers_that_a_rate_limit_lets_through_are_counted(
    published: Published, host: Host, policy: str, slip: int
) -> None:
    published.change(pool("D", ["m", "d"], policy=policy))
    published.engine.publish(SnapshotChange(limits=Limits(identical=5, slip=slip)))
    query = dns.message.make_query("gtm.example.com", "A").to_wire()
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        for _ in range(40):
            client.sendto(query, host.address)
        published.engine.stop()
        sent_count = 40 - published.engine.counters().limited_dropped
        responses = [dns.message.from_wire(client.recv(512, socket.MSG_DONTWAIT)) for _ in range(sent_count)]
    first_records = Counter(response.answer[0][0].to_wire() for response in responses if response.answer)
    (counts,), _ = published.engine.take_counts(10)
    assert dict(counts.answers) == first_records
    assert 5 <= sum(counts.queries) == first_records.total() < 40
