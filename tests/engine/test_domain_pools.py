"""Pools of domain names: one CNAME in each answer, by rotation or weight, never with addresses."""

from collections import Counter
from collections.abc import Callable

import dns.message
import dns.rdatatype
import pytest

from tests.support.hosting import answer, change, client_table, counted, data, group, names, steered, texts, zone
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Answer, Draw, Group

ZONE = zone(
    "example.com",
    "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n@ 600 NS ns1\nours 60 A 192.0.2.9\nwww 60 TXT own",
)
A = "a.test."
B = "b.test."
C = "c.test."
D = "d.test."

Grouping = Callable[..., Group]


def domain_pool(*members: str, draw: Draw = Draw.ALL, weights: tuple[int, ...] = ()) -> Group:
    """Names that answer for addresses."""
    return group(*members, draw=draw, weights=weights, cname=True)


either_type = pytest.mark.parametrize(
    ("type", "pool"), [pytest.param("A", domain_pool, id="A"), pytest.param("CNAME", names, id="CNAME")]
)


def publish(engine: Engine, type: str, drawn: Answer) -> None:
    engine.publish(
        change(client_table({}), [ZONE], [steered("www.example.com", drawn, plan=(0,), type=type)]), whole=True
    )


def query(engine: Engine, type: str = "A") -> dns.message.Message:
    raw = engine.answer(dns.message.make_query("www.example.com", type).to_wire(), "127.0.0.1")
    assert raw is not None
    return dns.message.from_wire(raw)


def targets(engine: Engine, times: int) -> list[str]:
    """Queries this many times and returns the only CNAME of each answer."""
    answers = [data(query(engine), "CNAME") for _ in range(times)]
    assert {len(answer) for answer in answers} == {1}
    return [target for (target,) in answers]


def many(engine: Engine) -> Counter[tuple[str, ...]]:
    """10,000 answers."""
    query = dns.message.make_query("www.example.com", "A").to_wire()
    return counted(engine.answer(query, "127.0.0.1") or b"" for _ in range(10_000))


@either_type
def test_names_rotate_like_addresses_and_the_first_is_answered(engine: Engine, type: str, pool: Grouping) -> None:
    publish(engine, type, answer(pool(A, B, C, draw=Draw.ROTATE)))
    assert targets(engine, 7) == [A, C, B, A, C, B, A]


@either_type
def test_pools_of_names_rotate_too(engine: Engine, type: str, pool: Grouping) -> None:
    publish(engine, type, answer(pool(A), pool(B), pool(C), draw=Draw.ROTATE))
    assert targets(engine, 4) == [A, C, B, A]


@either_type
def test_when_both_levels_rotate_each_name_is_answered_equally_often(engine: Engine, type: str, pool: Grouping) -> None:
    publish(engine, type, answer(pool(A, B, draw=Draw.ROTATE), pool(C, D, draw=Draw.ROTATE), draw=Draw.ROTATE))
    assert Counter(targets(engine, 40)) == {A: 10, B: 10, C: 10, D: 10}


@either_type
def test_without_rotation_the_first_name_is_answered(engine: Engine, type: str, pool: Grouping) -> None:
    publish(engine, type, answer(pool(A, B)))
    assert targets(engine, 3) == [A, A, A]


@either_type
@pytest.mark.parametrize("between", ["names", "pools"])
def test_names_are_selected_by_weight(engine: Engine, type: str, pool: Grouping, between: str) -> None:
    by_weight = (Draw.WEIGHT, (3, 1))
    drawn = {
        "names": answer(pool(A, B, draw=by_weight[0], weights=by_weight[1])),
        "pools": answer(pool(A), pool(B), draw=by_weight[0], weights=by_weight[1]),
    }
    publish(engine, type, drawn[between])
    seen = many(engine)
    assert seen.keys() == {(A,), (B,)}
    # Seven standard deviations: a fair engine fails once in 10^11 runs.
    assert abs(seen[A,] - 7500) < 303


def test_a_name_is_never_answered_together_with_addresses(engine: Engine) -> None:
    publish(engine, "A", answer(domain_pool(A), group("192.0.2.1"), draw=Draw.ROTATE))
    types = [{rrset.rdtype for rrset in query(engine).answer} for _ in range(4)]
    assert types == [{dns.rdatatype.CNAME}, {dns.rdatatype.A}] * 2


def test_by_weight_an_answer_is_a_name_or_addresses(engine: Engine) -> None:
    publish(engine, "A", answer(domain_pool(A), group("192.0.2.1"), draw=Draw.WEIGHT, weights=(1, 1)))
    seen = many(engine)
    assert seen.keys() == {(A,), ("192.0.2.1",)}
    assert abs(seen[A,] - 5000) < 350


def test_the_address_of_a_name_in_an_own_zone_is_added(engine: Engine) -> None:
    publish(engine, "A", answer(domain_pool("ours.example.com", A, draw=Draw.ROTATE)))
    assert [data(query(engine)) for _ in range(4)] == [["192.0.2.9"], []] * 2


@pytest.mark.parametrize("steered_type", ["A", "AAAA"])
def test_a_pool_of_names_answers_every_type_without_records(engine: Engine, steered_type: str) -> None:
    publish(engine, steered_type, answer(domain_pool(A)))
    for type in ("A", "AAAA", "HTTPS", "MX", "CAA", "CNAME", "ANY"):
        assert data(query(engine, type), "CNAME") == [A], type
    assert texts(query(engine, "TXT")) == ['www.example.com. 60 IN TXT "own"']
    assert query(engine, "KEY").answer == []


def test_the_cname_is_followed_for_the_queried_type(engine: Engine) -> None:
    publish(engine, "AAAA", answer(domain_pool("ours.example.com")))
    assert data(query(engine, "A")) == ["192.0.2.9"]


def test_an_access_domain_of_the_queried_type_comes_before_the_cname_of_another(engine: Engine) -> None:
    publish(engine, "A", answer(domain_pool(A)))
    ipv6_name = steered("www.example.com", answer(group("2001:db8::1")), plan=(0,), type="AAAA")
    engine.publish(change(None, [], [ipv6_name]))
    assert texts(query(engine, "AAAA")) == ["www.example.com. 60 IN AAAA 2001:db8::1"]


def test_a_cname_for_a_share_of_the_queries_does_not_answer_other_types(engine: Engine) -> None:
    publish(engine, "A", answer(domain_pool(A), group("192.0.2.1"), draw=Draw.WEIGHT, weights=(9, 1)))
    assert [query(engine, "AAAA").answer for _ in range(20)] == [[]] * 20


def test_records_behind_a_steered_cname_are_answered_after_its_removal(engine: Engine) -> None:
    publish(engine, "CNAME", answer(names(A)))
    assert data(query(engine, "TXT"), "CNAME") == [A]
    engine.publish(change(None, [], [steered("www.example.com", answer(), plan=(0,), type="CNAME")]))
    assert data(query(engine, "TXT"), "TXT") == ['"own"']
