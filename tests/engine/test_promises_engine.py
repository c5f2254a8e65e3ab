"""The documented behaviour of steering, from documents and failing checks to the engine's responses."""

from collections.abc import Sequence
from typing import Any

import pytest

from tests.engine.published import Published, world
from tests.support.given import address, addresses, domain, monitor, pool, problems, records, tutorial_config, zone
from tests.support.hosting import scope
from trunkline.lines.embedded import embedded

ONE = "192.0.2.1"
TWO = "192.0.2.2"
THREE = "192.0.2.3"
MOBILE = "10.1.0.1"
TELECOM = "10.2.0.1"
UNICOM = "10.3.0.1"
OTHER = "10.99.0.1"
CLIENTS = (MOBILE, TELECOM, UNICOM, OTHER)
OWN_RECORDS = (records("gtm", "A", "192.0.2.99"), records("gtm", "MX", "10 mail"))


# Item 1


def test_each_carrier_gets_its_own_server_or_one_of_the_default_line() -> None:
    tutorial = Published.of(tutorial_config().documents.values())
    mobile = "127.1.1.1"
    telecom = "127.2.2.2"
    unicom = "127.3.3.3"
    normal = (mobile, telecom, unicom, mobile)
    for down, expected in [
        ("", normal),
        ("server-mobile", (telecom, telecom, unicom, telecom)),
        ("server-mobile server-telecom", (unicom, unicom, unicom, unicom)),
        ("", normal),
    ]:
        tutorial.fail(*down.split())
        assert tuple(map(tutorial.query, CLIENTS)) == expected, down


def test_when_all_servers_fail_every_carrier_gets_all_of_them_rotated() -> None:
    tutorial = Published.of(tutorial_config().documents.values())
    tutorial.fail("server-mobile", "server-telecom", "server-unicom")
    for client in CLIENTS:
        assert [tutorial.query(client) for _ in range(4)] == [
            "127.1.1.1 127.2.2.2 127.3.3.3",
            "127.3.3.3 127.1.1.1 127.2.2.2",
            "127.2.2.2 127.3.3.3 127.1.1.1",
            "127.1.1.1 127.2.2.2 127.3.3.3",
        ]
    tutorial.fail("server-telecom", "server-unicom")
    assert {tutorial.query(client) for client in CLIENTS} == {"127.1.1.1"}


# Item 2


def test_preemptive_returns_to_the_first_address_as_soon_as_it_recovers() -> None:
    published = Published.of(world("sequence"))
    published.check_answers(("", ONE), ("a1", TWO), ("a1 a2", THREE), ("", ONE))


def test_non_preemptive_keeps_the_active_member_until_it_fails_also_after_a_restart() -> None:
    published = Published.of(world("sequence", sequence_mode="non_preemptive"))
    published.check_answers(("", ONE), ("a1", TWO), ("a1 a2", THREE), ("", THREE))
    published.restart()
    assert published.query() == THREE
    published.check_answers(("a1", THREE), ("a3", ONE), ("", ONE))


def test_non_preemptive_applies_to_the_addresses_of_a_pool_too() -> None:
    inside = pool("P", ["a1", "a2", "a3"], policy="sequence", sequence_mode="non_preemptive")
    published = Published.of(
        zone(), monitor(), addresses("a1", "a2", "a3", monitors=["web"]), inside, domain(pools="P")
    )
    published.check_answers(("a1", TWO), ("", TWO))
    published.restart()
    assert published.query() == TWO
    published.check_answers(("a2", ONE), ("", ONE))


# Item 3


@pytest.mark.parametrize("weights", [(1, 1), (3, 1), (1, 1, 2)])
def test_answers_are_in_proportion_to_the_weights(weights: tuple[int, ...]) -> None:
    members = [{"pool": f"P{n}", "weight": weight} for n, weight in enumerate(weights, start=1)]
    assert_shares(Published.of(world("weight", members=members)), weights)


def test_the_other_members_share_the_weight_of_unavailable_ones() -> None:
    members = [{"pool": "P1", "weight": 3}, {"pool": "P2", "weight": 1}, {"pool": "P3", "weight": 6}]
    published = Published.of(world("weight", members=members))
    published.fail("a3")
    assert_shares(published, (3, 1))
    published.fail("a1")
    assert_shares(published, (0, 1, 6))
    published.fail("a1", "a3")
    assert published.query_often() == {TWO: 10_000}


def assert_shares(published: Published, weights: Sequence[int]) -> None:
    """10,000 answers in this proportion, seven standard deviations allowed: a fair engine fails once in 10^11 runs."""
    expected = {f"192.0.2.{n}": weight / sum(weights) for n, weight in enumerate(weights, start=1) if weight}
    seen = published.query_often()
    assert seen.keys() == expected.keys()
    for answer, share in expected.items():
        assert abs(seen[answer] - 10_000 * share) < 7 * (10_000 * share * (1 - share)) ** 0.5


# Item 4


def test_round_robin_answers_with_all_addresses_and_rotates_them() -> None:
    published = Published.of(world("round_robin"))
    orders = [f"{ONE} {TWO} {THREE}", f"{THREE} {ONE} {TWO}", f"{TWO} {THREE} {ONE}", f"{ONE} {TWO} {THREE}"]
    assert [published.query() for _ in range(4)] == orders
    published.fail("a2")
    assert [published.query() for _ in range(3)] == [f"{ONE} {THREE}", f"{THREE} {ONE}", f"{ONE} {THREE}"]


def test_round_robin_of_names_answers_with_one_in_the_same_order() -> None:
    names = [address(f"n{n}", f"{n}.example.net") for n in (1, 2, 3)]
    inside = pool("N", ["n1", "n2", "n3"], type="domain")
    for type in ("A", "CNAME"):
        published = Published.of(zone(), names, inside, domain(type=type, pools=["N"]))
        assert [published.query() for _ in range(4)] == [f"{n}.example.net." for n in (1, 3, 2, 1)]


def test_round_robin_never_mixes_addresses_and_names() -> None:
    names = pool("N", ["n1"], type="domain")
    documents = [*world("round_robin", members=["P1", "N"]), address("n1", "elsewhere.example.net"), names]
    (problem,) = problems(documents)
    assert "N" in problem
    by_weight = Published.of([*documents, domain(pools=["P1", "N"], policy="weight")])
    assert by_weight.query_often(200).keys() == {ONE, "elsewhere.example.net."}


# Item 7


def by_line(*lines: str) -> list[dict[str, Any]]:
    """Pools P1, P2 … under these lines."""
    return [{"pool": f"P{n}", "lines": [line]} for n, line in enumerate(lines, start=1)]


def test_clients_of_a_failed_line_get_the_first_available_pool_of_the_default_line() -> None:
    published = Published.of(world("source_nearest", members=by_line("mobile", "default", "default")))
    for down, expected in [("", ONE), ("a1", TWO), ("a1 a2", THREE), ("a2", ONE)]:
        published.fail(*down.split())
        assert published.query(MOBILE) == expected


def test_when_all_is_down_the_first_pool_of_the_default_line_that_is_not_empty_answers() -> None:
    empty = pool("P2", [])
    published = Published.of([*world("source_nearest", members=by_line("mobile", "default", "default")), empty])
    published.fail("a1", "a3")
    assert (published.query(MOBILE), published.query(OTHER)) == (THREE, THREE)


def test_when_all_is_down_without_a_default_line_the_first_pool_answers() -> None:
    published = Published.of(world("source_nearest", members=by_line("mobile", "telecom", "unicom")))
    published.fail("a1", "a2", "a3")
    assert [published.query(client) for client in CLIENTS] == [ONE] * 4


# Item 8: 123.123.123.123 is China Unicom in Beijing, 221.130.33.52 China Mobile there.


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (("cn_region_beijing", "unicom", "default"), TWO),
        (("unicom", "cn_unicom_beijing", "default"), TWO),
        (("cn_unicom_huabei", "cn_unicom_beijing", "unicom"), TWO),
        (("internal", "cn_region_beijing", "default"), TWO),
        (("telecom", "cn_region_huabei", "default"), TWO),
        (("telecom", "mobile", "default"), THREE),
    ],
)
def test_a_carrier_line_precedes_a_region_line_and_a_narrower_line_a_wider_one(
    lines: tuple[str, ...], expected: str
) -> None:
    published = Published.of(world("source_nearest", members=by_line(*lines)), table=embedded())
    assert published.query("123.123.123.123") == expected


def test_custom_lines_precede_all_others() -> None:
    table = embedded().with_custom_lines({"office": ["123.123.123.0/24"]})
    documents = world("source_nearest", members=by_line("office", "cn_unicom_beijing", "default"))
    published = Published.of(documents, table=table)
    assert [published.query(client) for client in ("123.123.123.123", "123.123.122.1", "8.8.8.8")] == [ONE, TWO, THREE]


def test_the_client_subnet_precedes_the_address_of_the_resolver() -> None:
    published = Published.of(world("source_nearest", members=by_line("mobile", "unicom", "default")), table=embedded())
    resolver = "221.130.33.52"
    assert published.query(resolver) == ONE
    assert published.query(resolver, subnet="123.123.123.0/24") == TWO
    assert published.query(resolver, subnet="0.0.0.0/0") == ONE
    length = scope(published.response(resolver, subnet="123.123.123.0/24"))
    assert length is not None
    assert 0 < length <= 32


# Item 9


def test_the_zone_answers_after_an_access_domain_was_disabled_or_deleted() -> None:
    enabled = domain(pools=["P1"])
    published = Published.of([*world("sequence"), enabled, zone("example.com", *OWN_RECORDS)])
    disabled = domain(pools=["P1"], enabled=False)
    for put, gone, expected in [
        ([], [], ONE),
        ([disabled], [], "192.0.2.99"),
        ([enabled], [], ONE),
        ([], [("access_domain", enabled.key)], "192.0.2.99"),
    ]:
        published.change(*put, gone=gone)
        assert (published.query(), published.query(type="MX")) == (expected, "10 mail.example.com.")


def test_a_steered_cname_replaces_all_types_while_it_is_enabled() -> None:
    names = [address("n1", "elsewhere.example.net"), pool("N", ["n1"], type="domain")]
    published = Published.of(zone("example.com", *OWN_RECORDS), names, domain(type="CNAME", pools=["N"]))
    assert [published.query(type=type) for type in ("A", "MX", "TXT")] == ["elsewhere.example.net."] * 3
    published.change(domain(type="CNAME", pools=["N"], enabled=False))
    answers = [published.query(type=type) for type in ("A", "MX", "TXT")]
    assert answers == ["192.0.2.99", "10 mail.example.com.", "NOERROR"]


def test_a_disabled_name_without_records_does_not_exist() -> None:
    published = Published.of(world("sequence"))
    published.change(domain(pools=["P1"], enabled=False))
    assert (published.query(), published.query(type="MX")) == ("NXDOMAIN", "NXDOMAIN")
