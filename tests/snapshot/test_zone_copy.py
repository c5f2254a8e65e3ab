"""What other name servers get of a zone."""

from ipaddress import ip_address
from typing import Any

import dns.message
import dns.name
import dns.rdatatype
import pytest
from hypothesis import given as cases

from tests.support import given
from tests.support.given import (
    active_member,
    address,
    addresses,
    carriers,
    config,
    domain,
    monitor,
    override,
    pool,
    records,
    zone,
)
from tests.support.random_configs import Situation, situations
from trunkline.documents.active_members import Owner, moved_to
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.serial import copied_revisions, have_same_zones
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.zone_copy import ZoneCopy, copy_zone

TABLE = carriers()
Found = dict[tuple[str, str], tuple[int, set[str]]]


def copied(config: Config, name: str = "example.com") -> ZoneCopy:
    served = Compiler(TABLE).compile(config, Situation(config, frozenset()).availability).snapshot
    return copy_zone(config.zones[name], served.zones[text_to_wire(name)], config)


def contents(copy: ZoneCopy, name: str = "example.com") -> Found:
    """TTL and data by name and type."""
    question = text_to_wire(name) + b"\0\xfc\0\1"
    records: Found = {}
    for record in (copy.soa, *copy.records):
        message = dns.message.from_wire(b"\0\0\x84\0\0\1\0\1\0\0\0\0" + question + record)
        (rrset,) = message.answer
        ttl, data = records.setdefault(
            (rrset.name.to_text()[:-1], dns.rdatatype.to_text(rrset.rdtype)), (rrset.ttl, set())
        )
        assert ttl == rrset.ttl
        data.add(rrset[0].to_text())
    return records


AB = addresses("a", "b", monitors=["web"])
NAMES = [address("x", "x.example.net"), address("y", "y.example.net")]
TWO = pool("P", ["a", {"address": "b", "weight": 3}])
CASES: list[tuple[str, list[Document], dict[tuple[str, str], set[str]]]] = [
    ("all addresses in turn", [domain(pools=["P"]), TWO], {("gtm.example.com", "A"): {"192.0.2.1", "192.0.2.2"}}),
    (
        "all addresses by weight",
        [domain(pools=["P"]), pool("P", ["a", {"address": "b", "weight": 3}], policy="weight")],
        {("gtm.example.com", "A"): {"192.0.2.1", "192.0.2.2"}},
    ),
    (
        "the default line",
        [
            domain(
                pools=[{"pool": "P", "lines": ["telecom"]}, {"pool": "Q", "lines": ["default"]}],
                policy="source_nearest",
            ),
            pool("P", ["a"]),
            pool("Q", ["b"]),
        ],
        {("gtm.example.com", "A"): {"192.0.2.2"}},
    ),
    (
        "no active members",
        [
            domain(pools=["P"]),
            pool("P", ["a", "b"], policy="sequence", sequence_mode="non_preemptive"),
            active_member(pool("P"), "b"),
        ],
        {("gtm.example.com", "A"): {"192.0.2.1"}},
    ),
    (
        "no drained server",
        [domain(pools=["P"]), pool("P", ["a", "b"]), override("a", "drain")],
        {("gtm.example.com", "A"): {"192.0.2.2"}},
    ),
    (
        "one of several names",
        [domain(pools=["N"]), pool("N", ["x", {"address": "y", "weight": 2}], type="domain", policy="weight")],
        {("gtm.example.com", "CNAME"): {"y.example.net."}},
    ),
    (
        "all addresses of sticky pools",
        [domain(pools=["P"]), pool("P", ["a", "b"], policy="weight", sticky=True)],
        {("gtm.example.com", "A"): {"192.0.2.1", "192.0.2.2"}},
    ),
    (
        "no records if its answer is empty",
        [
            domain(pools=["P"], all_down="empty"),
            pool("P", ["off"]),
            address("off", mode="manual", manual_status="unavailable"),
        ],
        {},
    ),
    ("the records of the zone while disabled", [domain(enabled=False)], {("gtm.example.com", "A"): {"192.0.2.99"}}),
    ("those of the zone without an enabled address", [domain()], {("gtm.example.com", "A"): {"192.0.2.99"}}),
]


@pytest.mark.parametrize(("documents", "expected"), [case[1:] for case in CASES], ids=[case[0] for case in CASES])
def test_an_access_domain_is_copied_with(documents: list[Document], expected: dict[tuple[str, str], set[str]]) -> None:
    parsed_zone = zone("example.com", records("gtm", "A", "192.0.2.99"), records("www", "A", "192.0.2.98", ttl=7))
    zone_contents = contents(copied(config(parsed_zone, AB, NAMES, monitor(), documents)))
    assert zone_contents.pop(("www.example.com", "A")) == (7, {"192.0.2.98"})
    assert {key: data for key, (_, data) in zone_contents.items() if key[0].startswith("gtm")} == expected
    assert zone_contents.keys() - expected.keys() == {("example.com", "SOA"), ("example.com", "NS")}


def test_a_cname_replaces_all_other_records_of_its_name() -> None:
    parsed_zone = zone("example.com", records("gtm", "TXT", "text"))
    six = [address("six", "2001:db8::6"), pool("Six", ["six"], type="IPv6"), domain(pools=["Six"], type="AAAA")]
    configuration = config(parsed_zone, NAMES, six, pool("N", ["x"], type="domain"), domain(pools=["N"]))
    assert {type_ for name, type_ in contents(copied(configuration)) if name.startswith("gtm")} == {"CNAME"}


def test_access_domains_of_a_zone_below_are_not_copied() -> None:
    configuration = config(zone(), zone("sub.example.com"), AB, monitor(), TWO, domain("www.sub.example.com", ["P"]))
    assert ("www.sub.example.com", "A") not in contents(copied(configuration))
    assert ("www.sub.example.com", "A") in contents(copied(configuration, "sub.example.com"), "sub.example.com")


@cases(situations())
def test_copies_have_what_clients_on_no_line_get_while_all_is_up(situation: Situation) -> None:
    state = [key for key in situation.config.documents if key[0] in ("incumbent", "last_good")]
    plain = situation.config.changed([], state, 1)
    compiled = Compiler(TABLE).compile(plain, Situation(plain, frozenset()).availability)
    elsewhere = TABLE.find("203.0.113.1").client_class
    zone_contents = contents(copied(situation.config))
    for steered in compiled.snapshot.steered.values():
        answer = steered.answers[steered.plan.answer_of_class[elsewhere]]
        possible = {_text(rdata) for group in answer.groups for rdata in group.rdatas}
        name = _text(steered.name)[:-1]
        sets = [zone_contents.get((name, type_)) for type_ in (dns.rdatatype.to_text(steered.type), "CNAME")]
        data = next((record_set[1] for record_set in sets if record_set), set())
        assert data <= possible
        assert bool(data) == bool(possible)


def _text(wire: bytes) -> str:
    """An address or a name."""
    return str(ip_address(wire)) if len(wire) == 4 else dns.name.from_wire(wire, 0)[0].to_text()


def test_a_copy_has_only_as_many_addresses_of_a_large_pool_as_bind_accepts() -> None:
    servers = [address(f"a{number:03}", f"192.0.2.{number}") for number in range(1, 102)]
    large = config(zone(), servers, pool("P", [server.name for server in servers]), domain(pools=["P"]))
    _, copied_addresses = contents(copied(large))["gtm.example.com", "A"]
    assert copied_addresses == {server.endpoint for server in servers[:100]}


def test_the_apex_keeps_its_records_if_its_access_domain_answers_with_a_cname() -> None:
    configuration = config(zone(), NAMES, pool("N", ["x"], type="domain"), domain("example.com", ["N"]))
    assert contents(copied(configuration)).keys() == {("example.com", "SOA"), ("example.com", "NS")}


def test_the_copy_of_a_signed_zone_has_no_keys() -> None:
    key = SigningKey(private="01" * 32, public="02" * 64, made=0, announced=True)
    signed = config(zone(dnssec=True), ZoneKeys(name="example.com", keys=(key,), since=0))
    assert contents(copied(signed)).keys() == {("example.com", "SOA"), ("example.com", "NS")}


@pytest.mark.parametrize("owner_kind", ["pool", "access_domain"])
def test_secondaries_follow_a_failover_that_only_an_operator_takes_back(owner_kind: str) -> None:
    manual: dict[str, Any] = {"policy": "sequence", "sequence_mode": "manual_failback"}
    owner: Owner = pool("P", ["a", "b"], **manual) if owner_kind == "pool" else domain(pools=["a", "b"], **manual)
    others = [domain(pools=["P"])] if owner_kind == "pool" else [pool("a", ["a"]), pool("b", ["b"])]
    before = given.config(given.zone(secondaries=["192.0.2.53"]), given.monitor(), AB, owner, others)
    after = before.changed([moved_to("b", owner, None)], (), before.revision + 1)
    assert contents(copied(after))["gtm.example.com", "A"][1] == {"192.0.2.2"}
    assert not have_same_zones(before, after)
    assert copied_revisions(after)["example.com"] > copied_revisions(before)["example.com"]
