"""Signed zones: what clients with the flag DO get. Every signature and proof is checked with dnspython."""

import random
from collections.abc import Callable, Iterable
from dataclasses import replace
from pathlib import Path

import dns.edns
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdatatype
import pytest
from dns.rdatatype import RdataType

from tests.conformance.example_zones import CLIENTS, CONDUCT, STEERED, ZONES
from tests.conformance.signing import NXNAME, Validator, listed_types, make_key, signed
from tests.support.hosting import Serve, change, client_table, is_authoritative, is_truncated, scope, texts, zone
from trunkline.engine import Engine
from trunkline.node.answers.state_file import SnapshotFile
from trunkline.snapshot.snapshot import Snapshot, ZoneRecords

CLIENT = "192.0.2.200"
SEED = 20261222
TYPES = ("A", "AAAA", "CNAME", "TXT", "MX", "NS", "SOA", "SRV", "DS", "DNSKEY", "DNAME", "ANY", "KEY")


def without_signatures(zone: ZoneRecords) -> ZoneRecords:
    """Some names have RRSIG records of their own, which the engine does not check."""
    signed_sets = {
        name: tuple(record_set for record_set in sets if record_set.type != RdataType.RRSIG)
        for name, sets in zone.names.items()
    }
    return replace(zone, names=signed_sets)


COM, NET, CHILD, LONE = map(without_signatures, ZONES)
SIGNED = (signed(COM, make_key()), signed(NET, make_key(), make_key()), CHILD, LONE)
"""Two signed zones, one of them with two keys, and two that are not signed."""
PLAIN = tuple(replace(zone, keys=()) for zone in SIGNED)
VALIDATOR = Validator(*SIGNED)

Ask = Callable[..., dns.message.Message]


def engine(zones: Iterable[ZoneRecords]) -> Engine:
    made = Engine()
    made.publish(change(client_table(CLIENTS), zones, STEERED, CONDUCT), whole=True)
    return made


def send(
    to: Engine, name: str, type: str = "A", *, subnet: str = "", tcp: bool = True, payload: int = 1232, flags: int = 0
) -> dns.message.Message:
    """The response to a query with the flag DO, without sockets."""
    options = [dns.edns.ECSOption.from_text(subnet)] if subnet else None
    query = dns.message.make_query(name, type, payload=payload, options=options, ednsflags=dns.flags.DO | flags)
    answer = to.answer(query.to_wire(), CLIENT, tcp=tcp)
    assert answer is not None
    return dns.message.from_wire(answer)


@pytest.fixture(scope="module")
def ask() -> Ask:
    """Sends a query to an engine with signed zones, and checks the response."""
    host = engine(SIGNED)

    def ask(name: str, type: str = "A", **options: object) -> dns.message.Message:
        response = send(host, name, type, **options)  # type: ignore[arg-type]
        VALIDATOR.check(response)
        return response

    return ask


def proof(response: dns.message.Message) -> tuple[str, set[int]]:
    """The owner and the types of the NSEC record."""
    (nsec,) = (rrset for rrset in response.authority if rrset.rdtype == RdataType.NSEC)
    return nsec.name.to_text(omit_final_dot=True), listed_types(nsec)


def types(response: dns.message.Message, section: str = "answer") -> list[str]:
    """The types in a section, signatures with the type that they cover."""
    return [
        dns.rdatatype.to_text(rrset.rdtype) + (f" {rrset.covers.name}" if rrset.covers else "")
        for rrset in getattr(response, section)
    ]


@pytest.mark.parametrize(
    ("name", "type", "expected"),
    [
        ("example.com", "SOA", ["SOA", "RRSIG SOA"]),
        ("example.com", "DNSKEY", ["DNSKEY", "RRSIG DNSKEY"]),
        ("a.wild.example.com", "A", ["A", "RRSIG A"]),
        ("*.wild.example.com", "A", ["A", "RRSIG A"]),
        ("WWW.Example.COM", "A", ["A", "RRSIG A"]),
        ("names.example.com", "A", ["CNAME", "RRSIG CNAME", "A", "RRSIG A"]),
        ("names.example.com", "CNAME", ["CNAME", "RRSIG CNAME"]),
        ("tonet.example.com", "A", ["CNAME", "RRSIG CNAME", "A", "RRSIG A"]),
        ("abroad.example.com", "A", ["CNAME", "RRSIG CNAME"]),
        ("a.deep.moved.example.com", "A", ["DNAME", "RRSIG DNAME", "CNAME", "A", "RRSIG A"]),
        ("www.child.example.com", "A", ["A"]),
        ("www.example.com", "ANY", ["A", "RRSIG A"]),
        ("www.example.com", "NSEC", ["NSEC", "RRSIG NSEC"]),
        ("nothing.example.com", "NSEC", ["NSEC", "RRSIG NSEC"]),
        ("www.example.com", "RRSIG", ["RRSIG NSEC"]),
        ("child.example.com", "DS", ["DS", "RRSIG DS"]),
    ],
)
def test_answers_of_signed_zones_are_signed(ask: Ask, name: str, type: str, expected: list[str]) -> None:
    assert types(ask(name, type, subnet="10.0.0.0/8" if name.startswith("names") else "")) == expected


@pytest.mark.parametrize(
    ("name", "type", "listed"),
    [
        ("www.example.com", "AAAA", {"A", "TXT"}),
        ("deep.tree.example.com", "A", set()),
        ("a.wild.example.com", "TXT", {"A", "MX"}),
        ("nothing.example.com", "A", {NXNAME}),
        ("dangling.example.com", "A", {NXNAME}),
        ("cname.example.com", "KEY", {"CNAME", "A", "MX", "TXT"}),
        ("sub.cname.example.com", "DS", {"NS"}),
        ("lone.example.net", "DS", {"NS"}),
        ("example.net", "MX", {"SOA", "NS", "DNSKEY"}),
        ("partial.example.com", "AAAA", {"A"}),
    ],
)
def test_a_negative_answer_has_a_proof(ask: Ask, name: str, type: str, listed: set[str | int]) -> None:
    response = ask(name, type)
    numbers = {RdataType[entry] if isinstance(entry, str) else entry for entry in listed}
    owner = "nothing.example.com" if name.startswith("dangling") else name
    assert proof(response) == (owner, numbers | {RdataType.RRSIG, RdataType.NSEC})
    assert response.rcode() == dns.rcode.NOERROR


def test_clients_with_the_flag_co_get_nxdomain(ask: Ask) -> None:
    for type in ("A", "NSEC", "RRSIG"):
        response = ask("nothing.example.com", type, flags=dns.flags.CO)
        assert (response.rcode(), response.ednsflags) == (dns.rcode.NXDOMAIN, dns.flags.DO | dns.flags.CO)
        assert NXNAME in proof(response)[1]
    assert ask("www.example.com", "AAAA", flags=dns.flags.CO).rcode() == dns.rcode.NOERROR
    assert ask("nothing.child.example.com", flags=dns.flags.CO).ednsflags == dns.flags.DO


@pytest.mark.parametrize(("name", "types"), [("www.sub", "NS DS"), ("below.cut", "NS DS"), ("a.sub.cname", "NS NSEC")])
def test_a_delegation_has_its_ds_records_or_the_proof_that_it_has_none(ask: Ask, name: str, types: str) -> None:
    response = ask(f"{name}.example.com")
    found = [rrset.rdtype.name for rrset in response.authority if rrset.rdtype != RdataType.RRSIG]
    assert (found, is_authoritative(response)) == (types.split(), False)


def test_glue_is_not_signed_and_must_not_be_missing(ask: Ask) -> None:
    response = ask("www.sub.example.com", tcp=False)
    assert [rrset.to_text() for rrset in response.additional] == [
        "ns.sub.example.com. 60 IN A 192.0.2.53",
        "ns.sub.example.com. 60 IN AAAA 2001:db8::53",
    ]
    assert is_truncated(ask("www.many.example.com", tcp=False))


@pytest.mark.parametrize(
    ("name", "type", "expected"),
    [
        ("example.com", "MX", ["A", "RRSIG A", "AAAA", "RRSIG AAAA"]),
        ("example.com", "NS", ["A", "RRSIG A"]),
        ("_sip._udp.example.com", "SRV", ["A", "RRSIG A", "AAAA", "RRSIG AAAA"]),
        ("www.crowd.example.com", "A", ["A", "AAAA", "AAAA", "RRSIG AAAA"]),  # glue, then a host of the zone
        ("child.example.com", "NS", ["A"]),
    ],
)
def test_additional_records_of_a_signed_zone_are_signed(ask: Ask, name: str, type: str, expected: list[str]) -> None:
    assert types(ask(name, type), "additional") == expected


def test_addresses_below_another_delegation_are_not_signed() -> None:
    records = "@ 60 SOA ns1 hostmaster 1 3600 600 86400 300\na 60 NS ns.b\nb 60 NS ns.b\nns.b 60 A 192.0.2.53"
    host = engine([signed(zone("example.org", records), make_key())])
    assert types(send(host, "www.a.example.org"), "additional") == ["A"]


def test_signatures_of_additional_records_are_left_out_if_they_do_not_fit() -> None:
    records = "@ 60 SOA ns1 hostmaster 1 3600 600 86400 300\n@ 60 MX 10 mail\nmail 60 A 192.0.2.25"
    four_keys = signed(zone("a.org", records), *(make_key() for _ in range(4)))
    response = send(engine([four_keys]), "a.org", "MX", payload=512, tcp=False)
    assert (is_truncated(response), types(response, "additional")) == (False, ["A"])


@pytest.mark.parametrize("edns", [-1, 0], ids=["without EDNS", "without DO"])
@pytest.mark.parametrize(
    ("name", "type", "code", "expected"),
    [
        ("www.example.com", "NSEC", "NOERROR", ["NSEC"]),
        ("www.example.com", "RRSIG", "NOERROR", ["RRSIG NSEC"]),
        ("alias.example.com", "NSEC", "NOERROR", ["NSEC"]),
        ("a.wild.example.com", "NSEC", "NOERROR", ["NSEC"]),
        ("a.deep.moved.example.com", "NSEC", "NOERROR", ["DNAME", "CNAME", "NSEC"]),
        ("nothing.example.com", "NSEC", "NXDOMAIN", []),
        ("www.sub.example.com", "RRSIG", "NOERROR", []),
        ("www.child.example.com", "NSEC", "NOERROR", []),
    ],
)
def test_queries_for_nsec_and_rrsig_need_no_flag(
    name: str, type: str, code: str, expected: list[str], edns: int
) -> None:
    query = dns.message.make_query(name, type, use_edns=edns)
    response = dns.message.from_wire(engine(SIGNED).answer(query.to_wire(), CLIENT) or b"")
    assert (dns.rcode.to_text(response.rcode()), types(response)) == (code, expected)
    assert types(response, "authority") in ([[]] if expected else [["SOA"], ["NS"]])


def test_the_nsec_record_of_a_pool_of_names_lists_the_cname(ask: Ask) -> None:
    """Otherwise resolvers would conclude from it that queries for other types have no answer (RFC 8198)."""
    assert RdataType.CNAME in listed_types(ask("far.example.com", "NSEC").answer[0])
    assert RdataType.CNAME not in proof(ask("far.example.com", "AAAA"))[1]


@pytest.mark.parametrize("payload", [512, 1232])
def test_a_response_that_becomes_too_large_is_truncated(ask: Ask, payload: int) -> None:
    whole = ask("alias.example.com", payload=payload, tcp=False)
    assert texts(whole)[0] == "alias.example.com. 60 IN CNAME www.example.com."
    cut = ask("hop00.example.com", payload=payload, tcp=False)
    assert (is_truncated(cut), cut.answer, cut.authority, cut.additional) == (True, [], [], [])


def test_clients_without_the_flag_do_get_no_signatures() -> None:
    query = dns.message.make_query("nothing.example.com", "A", use_edns=0)
    response = dns.message.from_wire(engine(SIGNED).answer(query.to_wire(), CLIENT) or b"")
    assert (response.rcode(), len(response.authority)) == (dns.rcode.NXDOMAIN, 1)


def test_steered_names_are_signed_only_for_clients_that_want_it(serve: Serve) -> None:
    """Over a socket, because the engine has a fast path for such queries there."""
    table = [
        ("www.example.com", False, ["A"]),
        ("www.example.com", True, ["A", "RRSIG A"]),
        ("www.example.com", False, ["A"]),
        ("unhosted.test", True, []),
    ]
    with serve(engine(SIGNED)) as host:
        for name, wants, expected in table:
            query = dns.message.make_query(name, "A", use_edns=0, want_dnssec=wants)
            assert types(host.send(query)) == expected


def random_names(chance: random.Random) -> list[str]:
    """Existing names, names below them, and such that do not exist, in upper and lower case."""
    existing = [name for zone in SIGNED for name in zone.names] + [steered_name.name for steered_name in STEERED]
    names = [dns.name.from_wire(name, 0)[0].to_text() for name in existing]
    below = [f"{chance.choice(['a', 'b.a', '*', 'www'])}.{name}" for name in names]
    return ["".join(map(chance.choice, zip(name, name.upper(), strict=True))) for name in names + below]


@pytest.mark.slow
def test_signed_responses_have_the_records_of_unsigned_ones() -> None:
    """Both engines get the same random queries, so that they rotate their answers alike."""
    chance = random.Random(SEED)
    hosts = (engine(SIGNED), engine(PLAIN))
    names = random_names(chance)
    for _ in range(1000):
        name = chance.choice(names)
        type = chance.choice(TYPES)
        subnet = chance.choice(["", "10.1.2.0/24", "9.0.0.0/8"])
        with_proofs, plain = (send(host, name, type, subnet=subnet) for host in hosts)
        VALIDATOR.check(with_proofs)
        assert scope(with_proofs) == scope(plain)
        assert unsigned(with_proofs.answer) == unsigned(plain.answer), f"{name} {type} {subnet}"
        assert unsigned(with_proofs.authority, RdataType.DS) == unsigned(plain.authority)
        assert unsigned(with_proofs.additional) == unsigned(plain.additional)
        absent = any(NXNAME in listed_types(rrset) for rrset in with_proofs.authority if rrset.rdtype == RdataType.NSEC)
        assert plain.rcode() == (dns.rcode.NXDOMAIN if absent else with_proofs.rcode())


def unsigned(section: Iterable[dns.rrset.RRset], *without: RdataType) -> list[str]:
    hidden = {RdataType.RRSIG, RdataType.NSEC, *without}
    return [rrset.to_text() for rrset in section if rrset.rdtype not in hidden]


def test_keys_of_a_zone_are_replaced_and_removed() -> None:
    host = engine([signed(COM, make_key())])
    for keys in ([make_key(), make_key()], [make_key()], []):
        zone = signed(COM, *keys) if keys else COM
        host.publish(change(None, [zone], []))
        Validator(zone).check(send(host, "www.example.com"))
        Validator(zone).check(send(host, "nothing.example.com"))


def test_a_saved_zone_is_signed_after_a_restart(tmp_path: Path) -> None:
    table = client_table({})
    plain, zone = (Snapshot(table, {COM.origin: zone}) for zone in (COM, SIGNED[0]))
    file = SnapshotFile(tmp_path / "snapshot.bin")
    for snapshot, expected in [(plain, ["A"]), (zone, ["A", "RRSIG A"]), (plain, ["A"])]:
        file.keep(snapshot)
        host = Engine()
        host.publish_bytes(file.path.read_bytes())
        assert types(send(host, "www.example.com")) == expected
