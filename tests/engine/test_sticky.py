"""Sticky answers, from documents to the engine's responses."""

from collections import Counter
from collections.abc import Sequence
from ipaddress import IPv4Address, ip_address
from random import Random
from typing import Any

import dns.edns
import dns.message
import pytest

from tests.conformance.signing import Validator, make_key, signed
from tests.engine.published import Published
from tests.support import hosting
from tests.support.given import address, addresses, choice, domain, monitor, pool, zone
from tests.support.hosting import Host, change, client_table, data, scope, steered
from trunkline.control.diagnostics.sticky import for_network
from trunkline.documents.document import Document
from trunkline.engine import Engine
from trunkline.snapshot.answers import answer_of
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.sticky import client_network, winner

NAME = "gtm.example.com"
SERVERS = [f"s{number}" for number in range(1, 11)]
"""Their endpoints are 192.0.2.1 to 192.0.2.10."""
STICKY: dict[str, Any] = {"policy": "weight", "sticky": True}
COOKIE = dns.edns.GenericOption(dns.edns.OptionType.COOKIE, b"12345678")


def sticky_pool(weights: Sequence[int] = (1,) * 10, name: str = "P", servers: Sequence[str] = SERVERS) -> Document:
    members = [{"address": server, "weight": weight} for server, weight in zip(servers, weights, strict=True)]
    return pool(name, members, **STICKY)


def published(*documents: Document) -> Published:
    return Published.of(zone(), monitor(), addresses(*SERVERS, monitors=["web"]), documents)


def servers_of(node: Published, count: int = 5000, name: str = NAME) -> list[int]:
    """The number of the server that each of `count` consecutive /24 networks gets."""
    query = dns.message.make_query(name, "A").to_wire()
    clients = (f"{11 + (number >> 16)}.{number >> 8 & 255}.{number & 255}.1" for number in range(count))
    return [(node.engine.answer(query, client) or b"")[-1] for client in clients]


def moves(before: Sequence[int], after: Sequence[int]) -> set[tuple[int, int]]:
    return {(old, new) for old, new in zip(before, after, strict=True) if old != new}


@pytest.mark.slow
def test_shares_of_100_000_networks_follow_the_weights() -> None:
    weights = (1, 2, 3, 5, 8, 13, 21, 34, 55, 100)
    counts = Counter(servers_of(published(sticky_pool(weights), domain(pools=["P"])), 100_000))
    shares = [counts[number] / 100_000 for number in range(1, 11)]
    assert shares == pytest.approx([weight / sum(weights) for weight in weights], abs=0.005)


@pytest.mark.parametrize("level", ["addresses", "pools"])
def test_only_clients_of_a_failed_member_move_and_they_return(level: str) -> None:
    if level == "addresses":
        node = published(sticky_pool(), domain(pools=["P"]))
    else:
        node = published(*(pool(server, [server]) for server in SERVERS), domain(pools=SERVERS, **STICKY))
    before = servers_of(node)
    node.fail("s4")
    assert moves(before, servers_of(node)) == {(4, other) for other in range(1, 11) if other != 4}
    node.fail()
    assert servers_of(node) == before


def test_a_higher_weight_moves_clients_only_to_that_member() -> None:
    node = published(sticky_pool(), domain(pools=["P"]))
    before = servers_of(node)
    node.change(sticky_pool((1, 1, 3, 1, 1, 1, 1, 1, 1, 1)))
    assert {new for _, new in moves(before, servers_of(node))} == {3}


def test_names_order_endpoints_and_restarts_move_no_clients() -> None:
    node = published(sticky_pool(), domain(pools=["P"]), domain("other.example.com", ["P"], ttl=5))
    before = servers_of(node)
    assert servers_of(node, name="other.example.com") == before
    node.change(sticky_pool(servers=SERVERS[::-1]), address("s1", "198.51.100.1"))
    node.restart()
    assert servers_of(node) == before


def test_the_draws_among_pools_and_addresses_are_independent_even_with_equal_names() -> None:
    pools = sticky_pool((1, 1), "s1", ["s1", "s2"]), sticky_pool((1, 1), "s2", ["s3", "s4"])
    counts = Counter(servers_of(published(*pools, domain(pools=["s1", "s2"], **STICKY))))
    assert [counts[number] / 5000 for number in (1, 2, 3, 4)] == pytest.approx([0.25] * 4, abs=0.03)


def test_known_networks_keep_their_members_in_every_release_and_on_every_machine() -> None:
    node = published(sticky_pool(range(1, 11)), domain(pools=["P"]))
    assert servers_of(node, 16) == [8, 7, 4, 9, 6, 10, 8, 10, 1, 9, 10, 9, 10, 7, 9, 7]
    assert [node.query(f"2001:db8:{number}::1") for number in range(3)] == ["192.0.2.9", "192.0.2.5", "192.0.2.3"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", range(5))
def test_the_explanation_has_the_member_that_the_engine_answers(seed: int) -> None:
    chance = Random(seed)
    pools = [sticky_pool(chance.choices(range(1, 101), k=5), name, chance.sample(SERVERS, 5)) for name in "PQR"]
    references = [{"pool": name, "weight": chance.randint(1, 100)} for name in "PQR"]
    node = published(*pools, domain(pools=references, **STICKY))
    chosen = choice(node.config)
    assert chosen
    for _ in range(200):
        client = str(ip_address(chance.randbytes(chance.choice((4, 16)))))
        explained, _ = for_network(chosen, client)
        assert (node.query(client),) == explained.endpoints, client


@pytest.mark.parametrize(
    ("subnet", "deciding", "expected_scope"),
    [
        ("", "11.0.{}.9", None),
        ("0.0.0.0/0", "11.0.{}.9", 0),
        ("12.0.{}.0/24", "12.0.{}.200", 24),
        ("12.0.{}.77/32", "12.0.{}.200", 24),
        ("12.{}.0.0/16", "12.{}.0.1", 24),
        ("192.168.{}.0/24", "192.168.{}.1", 24),
        ("2001:db8:{}:ff00::/56", "2001:db8:{}::1", 48),
        ("2001:{}::/32", "2001:{}::1", 48),
    ],
)
def test_the_subnet_or_else_the_sender_decides_within_its_network(
    subnet: str, deciding: str, expected_scope: int | None
) -> None:
    node = published(sticky_pool(), domain(pools=["P"]))
    for number in range(20):
        response = node.response(f"11.0.{number}.1", subnet=subnet.format(number))
        assert (data(response), scope(response)) == ([node.query(deciding.format(number))], expected_scope)


@pytest.mark.parametrize("all_down", ["all_addresses", "last_good", "servfail", "empty", "as_if_up"])
def test_the_scope_stays_one_network_whichever_servers_fail(all_down: str) -> None:
    backup = sticky_pool((1, 1), servers=["s2", "s3"])
    node = published(pool("Main", ["s1"]), backup, domain(pools=["Main", "P"], policy="sequence", all_down=all_down))
    for count in range(4):
        node.fail(*SERVERS[:count])
        assert scope(node.response("11.0.0.1", subnet="12.0.0.0/24")) == 24, count


def test_the_last_good_answer_is_sticky() -> None:
    node = published(sticky_pool(), domain(pools=["P"], all_down="last_good"))
    before = servers_of(node)
    node.fail(*SERVERS)
    assert servers_of(node) == before


def test_round_robin_over_sticky_pools_gives_one_address_of_each() -> None:
    pools = sticky_pool((1, 1), "P", ["s1", "s2"]), sticky_pool((1, 1), "Q", ["s3", "s4"])
    node = published(*pools, domain(pools=["P", "Q"]))
    per_client = [{frozenset(node.query(f"11.0.{number}.1").split()) for _ in range(3)} for number in range(50)]
    assert all(len(answers) == 1 for answers in per_client)
    assert {len(answer) for (answer,) in per_client} == {2}
    assert len({answer for (answer,) in per_client}) == 4


@pytest.mark.parametrize("type", ["A", "CNAME"])
def test_a_client_keeps_its_domain_name(type: str) -> None:
    names = [address("short", "a.example.net"), address("long", "longer.example.net")]
    node = published(*names, pool("N", ["short", "long"], type="domain", **STICKY), domain(pools=["N"], type=type))
    clients = [f"11.0.{number}.1" for number in range(30)]
    targets = [node.query(client) for client in clients]
    assert set(targets) == {"a.example.net.", "longer.example.net."}
    assert [node.query(client, "AAAA") for client in clients] == targets


def test_all_paths_give_all_records_of_the_same_member(engine: Engine) -> None:
    members = (
        ChosenAddress("own", "192.0.2.1", 1),
        ChosenAddress("cdn", "cdn.example.net", 1, ("192.0.2.2", "192.0.2.3")),
        ChosenAddress("last", "192.0.2.4", 1),
    )
    chosen = Choice(Draw.ALL, (ChosenPool("P", 1, Draw.STICKY, members, ()),), None, "", ())
    hosted = signed(hosting.zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300"), make_key())
    entry = steered(NAME, answer_of(chosen, names_apart=True), plan=(0,))
    engine.publish(change(client_table({}), [hosted], [entry]), whole=True)
    host = Host(engine, engine.bind([("127.0.0.1", 0)])[0])
    engine.start()
    for number in range(20):
        client = str(IPv4Address("11.0.0.0") + 256 * number)
        subnet = f"{client}/24"
        options = [dns.edns.ECSOption.from_text(subnet)]
        with_signature = host.send(dns.message.make_query(NAME, "A", options=options, want_dnssec=True))
        Validator(hosted).check(with_signature)
        fast = host.ask(NAME, subnet=subnet)
        others = host.ask(NAME, subnet=subnet, options=[COOKIE]), host.ask(NAME, subnet=subnet, tcp=True)
        expected = winner(client_network(client), "address", members).answered
        for response in (fast, with_signature, *others):
            assert (sorted(data(response)), scope(response)) == (list(expected), 24)
