"""From a choice to the response: members with several records, and answers with their own TTL."""

from collections import Counter
from dataclasses import replace

import dns.message
import pytest

from tests.conformance.signing import Validator, make_key, signed
from tests.support.hosting import Host, change, client_table, data, steered, zone
from trunkline.engine import Engine
from trunkline.snapshot.answers import answer_of
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.shares import shares

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n@ 600 NS ns1")
A, B, C, D = (f"192.0.2.{n}" for n in range(1, 5))
CDN = ChosenAddress("cdn", "cdn.example.net", 3, (A, B, C))
OWN = ChosenAddress("own", D, 1)


def choice(draw: Draw, *addresses: ChosenAddress, ttl: int | None = None) -> Choice:
    return Choice(Draw.ALL, (ChosenPool("P", 1, draw, addresses, ()),), None, "", (), ttl=ttl)


def publish(engine: Engine, *choices: Choice, is_signed: bool = False) -> Validator:
    """Clients in 11.N.0.0/16 get the choice with the index N."""
    hosted = signed(ZONE, make_key()) if is_signed else ZONE
    numbers = tuple(range(len(choices)))
    table = client_table({f"11.{number}.0.0/16": number for number in numbers})
    answers = [answer_of(chosen, names_apart=True) for chosen in choices]
    engine.publish(change(table, [hosted], [steered("www.example.com", *answers, plan=numbers)]), whole=True)
    return Validator(hosted)


def query(engine: Engine, client: str = "11.0.0.1") -> dns.message.Message:
    message = dns.message.make_query("www.example.com", "A", want_dnssec=True)
    return dns.message.from_wire(engine.answer(message.to_wire(), client) or b"")


@pytest.mark.slow_cases
@pytest.mark.parametrize("addresses", [(CDN, OWN), (OWN, CDN)], ids=["first", "last"])
def test_a_draw_by_weight_answers_with_all_records_of_one_member(
    engine: Engine, addresses: tuple[ChosenAddress, ...]
) -> None:
    publish(engine, choice(Draw.WEIGHT, *addresses))
    seen = Counter(tuple(data(query(engine))) for _ in range(1000))
    assert set(seen) == {(A, B, C), (C, A, B), (B, C, A), (D,)}
    assert 170 < seen[D,] < 330


@pytest.mark.parametrize(
    ("chosen", "expected"),
    [
        (choice(Draw.ALL, CDN), {"cdn": 1}),
        (choice(Draw.WEIGHT, CDN), {"cdn": 1}),
        (choice(Draw.ROTATE, CDN, OWN), {"cdn": 0.75, "own": 0.25}),
        (choice(Draw.ROTATE, ChosenAddress("twin", A, 1), CDN, OWN), {"twin": 0.25, "cdn": 0.5, "own": 0.25}),
    ],
)
def test_without_a_draw_all_records_rotate_and_count_for_their_address(
    engine: Engine, chosen: Choice, expected: dict[str, float]
) -> None:
    publish(engine, chosen)
    answers = [data(query(engine)) for _ in chosen.endpoints]
    assert all(sorted(answer) == sorted(chosen.endpoints) for answer in answers)
    assert {answer[0] for answer in answers} == set(chosen.endpoints)
    assert {share.address: share.part for share in shares(chosen)} == pytest.approx(expected)


def test_a_flattened_name_is_no_alias_and_its_share_is_its_weight() -> None:
    chosen = choice(Draw.WEIGHT, CDN, OWN)
    assert chosen.endpoints == (A, B, C, D)
    assert not choice(Draw.ALL, CDN).is_alias
    assert [share.part for share in shares(chosen)] == [0.75, 0.25]


@pytest.mark.parametrize("chosen", [choice(Draw.ALL, OWN), choice(Draw.WEIGHT, CDN, OWN)], ids=["copied", "drawn"])
def test_the_lower_ttl_is_answered_and_signed(engine: Engine, chosen: Choice) -> None:
    choices = [replace(chosen, ttl=ttl) for ttl in (20, None, 5, 600, 20)]
    validator = publish(engine, *choices, is_signed=True)
    (address,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    for number, expected in enumerate((20, 60, 5, 60, 20)):
        plain = Host(engine, address).ask("www.example.com", subnet=f"11.{number}.0.0/24")
        with_signature = query(engine, f"11.{number}.0.1")
        validator.check(with_signature)
        records, signatures = with_signature.answer
        assert (plain.answer[0].ttl, records.ttl, signatures[0].original_ttl) == (expected,) * 3
