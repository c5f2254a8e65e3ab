"""Answers that do not fit: complete sets or none (RFC 2181 section 9), and at most fifty steered records, in
rotation."""

from collections import Counter
from collections.abc import Iterator
from ipaddress import ip_address

import pytest

from tests.support.hosting import Host, Serve, answer, change, client_table, data, group, is_truncated, steered, zone
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Draw, Group

ZONE = """
@ 60 SOA ns1 hostmaster 1 3600 600 86400 300
@ 60 NS ns1
ns1 60 A 192.0.2.1
own 60 TXT {texts}
""".format(texts="\nown 60 TXT ".join(f'"{n:03} {"x" * 60}"' for n in range(30)))


def pool(count: int, first: str, draw: Draw = Draw.ROTATE) -> Group:
    start = ip_address(first)
    return group(*(str(start + n) for n in range(count)), draw=draw)


@pytest.fixture(scope="module")
def large(serve: Serve) -> Iterator[Host]:
    engine = Engine()
    names = [
        steered("sixty.example.com", answer(pool(60, "198.18.0.0")), plan=(0,)),
        steered("sixty.example.com", answer(pool(60, "2001:db8::")), plan=(0,), type="AAAA"),
        steered("fifty.example.com", answer(pool(50, "198.18.0.0")), plan=(0,)),
        steered(
            "pools.example.com",
            answer(pool(30, "198.18.0.0"), pool(30, "198.18.1.0"), draw=Draw.ROTATE),
            plan=(0,),
        ),
    ]
    engine.publish(change(client_table({}), [zone("example.com", ZONE)], names), whole=True)
    with serve(engine, threads=2) as host:
        yield host


@pytest.mark.slow_cases
@pytest.mark.parametrize(("name", "type"), [("sixty", "A"), ("pools", "A"), ("sixty", "AAAA")])
def test_all_addresses_are_returned_equally_often_if_not_all_fit(large: Host, name: str, type: str) -> None:
    """Sixty answers are complete rounds; other queries in between do not change the rotation."""
    returned = [data(large.ask(f"{name}.example.com", type, tcp=True), type) for _ in range(60)]
    assert {len(addresses) for addresses in returned} == {len(set(returned[0]))} == {50}
    assert set(Counter(address for addresses in returned for address in addresses).values()) == {50}
    assert len({addresses[0] for addresses in returned}) == 60


@pytest.mark.parametrize(
    ("name", "type", "payload", "whole"),
    [
        ("sixty", "A", 1232, True),
        ("fifty", "A", 1232, True),
        ("sixty", "A", 512, False),
        ("sixty", "A", 0, False),
        ("sixty", "AAAA", 1232, False),
        ("sixty", "AAAA", 4096, False),
    ],
)
def test_steered_answer_over_udp_is_complete_or_truncated(
    large: Host, name: str, type: str, payload: int, whole: bool
) -> None:
    response = large.ask(f"{name}.example.com", type, payload=payload, edns=payload > 0)
    assert (len(data(response, type)), is_truncated(response)) == ((50, False) if whole else (0, True))
    assert len(data(large.ask(f"{name}.example.com", type, tcp=True), type)) == 50


@pytest.mark.slow
def test_retrying_over_tcp_returns_all_addresses_equally_often(large: Host) -> None:
    returned: Counter[str] = Counter()
    for _ in range(60):
        assert is_truncated(large.ask("sixty.example.com", "AAAA"))
        returned.update(data(large.ask("sixty.example.com", "AAAA", tcp=True), "AAAA"))
    assert (len(returned), set(returned.values())) == (60, {50})


def test_record_sets_of_the_zone_are_never_returned_partially(large: Host) -> None:
    for payload in range(512, 1232, 60):
        response = large.ask("own.example.com", "TXT", payload=payload)
        assert (response.answer, is_truncated(response)) == ([], True)
    assert len(data(large.ask("own.example.com", "TXT", tcp=True), "TXT")) == 30
