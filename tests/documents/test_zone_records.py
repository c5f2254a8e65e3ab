"""Valid records of a zone, and the errors for invalid ones."""

import dns.name
import pytest
from dns.rdatatype import from_text

from tests.documents.record_zoo import ZOO
from tests.support.given import problems, records, zone

A = dns.name.from_text("a.example.com")


@pytest.mark.parametrize("type", ZOO)
def test_records_of_all_types_are_accepted(type: str) -> None:
    contents = zone("example.com", records("a", type, ZOO[type])).contents
    assert contents.problems == ()
    (rdata,) = contents.sets[A][from_text(type)].rdatas
    again = zone("example.com", records("a", type, rdata.to_text())).contents
    assert again.sets == contents.sets


STRINGS = {
    "v=spf1 include:_spf.example.net ~all": '"v=spf1 include:_spf.example.net ~all"',
    "v=DKIM1; k=rsa; p=AAAA": '"v=DKIM1; k=rsa; p=AAAA"',
    "a  b (c)": '"a  b (c)"',
    '"v=spf1" "-all"': '"v=spf1" "-all"',
    '( "a" "b" )': '"a" "b"',
    'a b "c d" e': '"a b" "c d" "e"',
    '""': '""',
    'a\\;b\\032c\\"': '"a;b c\\""',
    "x" * 256: f'"{"x" * 255}" "x"',
    f'"{"x" * 256}" "y"': f'"{"x" * 255}" "x" "y"',
    "ü": '"\\195\\188"',
    "\\# 2 0161": '"a"',
}
"""Data of a TXT record as people type them → the strings that are served."""


@pytest.mark.parametrize("text", STRINGS)
def test_strings_of_txt_records(text: str) -> None:
    contents = zone("example.com", records("a", "TXT", text)).contents
    assert [rdata.to_text() for rdata in contents.sets[A][from_text("TXT")].rdatas] == [STRINGS[text]]


HOSTS = [f"10.0.{number // 256}.{number % 256}" for number in range(4096)]
LONG_TEXT = " ".join(f'"{"x" * 255}"' for _ in range(255))
HUGE = "\\# 65536 " + "00" * 65536
"""Data that fits into no message; the last exceeds even the length field of a record."""

CASES = [
    (records("a", "A", "192.0.2"), "records.1.data.0", "'192.0.2' is not valid A data", "for example '192.0.2.1'"),
    (records("a", "A", "192.0.2.1", "x"), "records.1.data.1", "'x' is not valid A data", "for example '192.0.2.1'"),
    (records("a", "AAAA", "192.0.2.1"), "records.1.data.0", "is not valid AAAA data", "2001:db8::1"),
    (records("a", "MX", "mail"), "records.1.data.0", "'mail' is not valid MX data", "10 mail.example.com."),
    (records("a", "TXT", '"open'), "records.1.data.0", "is not valid TXT data", "v=spf1"),
    (records("a", "TXT", '"a" ; b'), "records.1.data.0", "what follows ; in", "double quotes"),
    (records("a", "CAA", "0 issue a; b=c"), "records.1.data.0", "what follows ; in", "double quotes"),
    (records("a", "TXT", '"a\nb"'), "records.1.data.0", "has more than one line", "each record as a separate string"),
    (records("a", "TXT", "\\300"), "records.1.data.0", "is not a byte", "v=spf1"),
    (
        records("a", "A", "192.0.2.1\n192.0.2.2"),
        "records.1.data.0",
        "has more than one line",
        "each record as a separate string",
    ),
    (records("a", "TYPE65280", "\\# 3 0a"), "records.1.data.0", "is not valid TYPE65280 data", ""),
    (records("a", "WEB", "x"), "records.1.type", "unknown record type 'WEB'", "as in a zone file"),
    (records("a", "TYPE65536", "x"), "records.1.type", "unknown record type", "as in a zone file"),
    (records("a", "ANY", "x"), "records.1.type", "ANY is not a type that records can have", ""),
    (records("a", "NONE", "\\# 0"), "records.1.type", "NONE is not a type that records can have", ""),
    (records("a", "OPT", "\\# 0"), "records.1.type", "OPT is not a type that records can have", ""),
    (records("a", "TYPE200", "\\# 0"), "records.1.type", "TYPE200 is not a type that records can have", ""),
    (records("a.example.org.", "A", "192.0.2.1"), "records.1.name", "is outside the zone example.com", "relative"),
    (records("a.example.com", "A", "192.0.2.1"), "records.1.name", "means a.example.com.example.com", "final dot"),
    (records("Example.com", "A", "192.0.2.1"), "records.1.name", "means Example.com.example.com", "final dot"),
    (records("a", "CNAME", "b.example.com"), "records.1.data.0", "means b.example.com.example.com", "final dot"),
    (records("a", "MX", "5 example.com"), "records.1.data.0", "has no final dot", "final dot"),
    (records("a..b", "A", "192.0.2.1"), "records.1.name", "is not a domain name", ""),
    (records("x" * 64, "A", "192.0.2.1"), "records.1.name", "is not a domain name", ""),
    (records("a", "SOA", "ns1 host 1 2 3 4 5"), "records.1", "an SOA at a.example.com", "it belongs at @"),
    (records("@", "SOA", "ns1 host 1 2 3 4 5", "ns1 host 2 2 3 4 5"), "records.1.data", "2 SOA records", "keep one"),
    (records("a", "CNAME", "b", "c"), "records.1.data", "a.example.com has 2 CNAMEs", "keep one"),
    (records("a", "DNAME", "b", "c"), "records.1.data", "a.example.com has 2 DNAMEs", "keep one"),
    (records("a", "A", *HOSTS), "records.1.data", "the A records of a.example.com take 65,536 bytes", "fewer"),
    (records("a", "TXT", LONG_TEXT), "records.1.data", "the TXT records of a.example.com take 65,292 bytes", "fewer"),
    (records("a", "TYPE65280", HUGE), "records.1.data", "65,548 bytes, and the limit is 65,000", "shorter"),
    (records("a", "LOC", "1 2 3 N 1 2 3 E 1e30m"), "records.1.data.0", "is not valid LOC data", ""),
    (
        records("@", "CNAME", "b"),
        "records.1",
        "is the apex of the zone: it has SOA and NS",
        "change the type to ALIAS",
    ),
    (records("@", "NS", "ns2"), "records.1", "a second NS record set", "put all of its data into records.0"),
]


@pytest.mark.parametrize(("written", "field", "message", "remedy"), CASES, ids=[str(case[0])[:70] for case in CASES])
def test_invalid_records_are_reported_with_field_and_remedy(
    written: dict[str, object], field: str, message: str, remedy: str
) -> None:
    (problem,) = zone("example.com", written).contents.problems
    assert problem.field == field
    assert message in problem.reason.parts[0]
    assert remedy in problem.reason.parts[1]


def test_a_cname_with_other_records_is_refused() -> None:
    for order in (1, -1):
        sets = [records("a", "A", "192.0.2.1"), records("A", "CNAME", "b"), records("a", "TXT", "x")][::order]
        (problem,) = zone("example.com", *sets).contents.problems
        assert (problem.field, problem.reason.parts[0]) == (
            "records.2",
            "a.example.com has a CNAME together with A, TXT",
        )


def test_rrsig_and_nsec_are_allowed_with_a_cname() -> None:
    signature = "CNAME 13 3 60 20300101000000 20260101000000 1 example.com. AAAA"
    assert problems(zone("example.com", records("a", "CNAME", "b"), records("a", "RRSIG", signature))) == []


def test_a_zone_without_ns_records_is_refused() -> None:
    (message,) = problems(zone().model_copy(update={"records": ()}))
    assert message.startswith("zone example.com: records: example.com has no NS records at its apex (add {name: '@'")


def test_relative_and_absolute_names() -> None:
    names = ["@", "www", "WWW.Sub", "a.example.com.", "*", "_tcp"]
    contents = zone("example.com", *(records(name, "A", "192.0.2.1") for name in names)).contents
    expected = {"", "www.", "www.sub.", "a.", "*.", "_tcp."}
    assert {name.to_text() for name in contents.sets} == {f"{prefix}example.com." for prefix in expected}


def test_internationalized_names_become_a_labels() -> None:
    contents = zone("例子.example", records("移动", "CNAME", "电信.例子.example.")).contents
    ((target,),) = (
        record_set.rdatas
        for sets in contents.sets.values()
        for type_, record_set in sets.items()
        if type_.name == "CNAME"
    )
    assert target.to_text() == "电信.例子.example.".encode("idna").decode()


@pytest.mark.parametrize(
    ("name", "cut"),
    [("example.com", None), ("www.example.com", None), ("sub.example.com", "sub"), ("a.b.sub.example.com", "sub")],
)
def test_the_topmost_delegation_is_found(name: str, cut: str | None) -> None:
    sets = [records("sub", "NS", "ns.example.net."), records("b.sub", "NS", "ns.example.net.")]
    contents = zone("example.com", *sets).contents
    found = contents.delegation_above(dns.name.from_text(name))
    assert (found.to_text() if found else None) == (f"{cut}.example.com." if cut else None)


def test_equal_zones_share_their_parsed_records() -> None:
    first, same, other = (
        zone("example.com", records("www", "A", data)) for data in ("192.0.2.1",) * 2 + ("192.0.2.2",)
    )
    assert first.contents is same.contents
    assert first.contents is not other.contents


def test_a_dname_with_ns_is_refused_except_at_the_apex() -> None:
    below = zone("example.com", records("a", "NS", "ns1"), records("a", "DNAME", "example.net."))
    (problem,) = below.contents.problems
    assert (problem.field, problem.reason.parts[0]) == ("records.2", "a.example.com has a DNAME together with NS")
    assert zone("example.com", records("@", "DNAME", "example.net.")).contents.problems == ()


def test_the_largest_record_set_is_accepted() -> None:
    assert zone("example.com", records("a", "A", *HOSTS[:4062])).contents.problems == ()


def test_a_name_in_typographic_quotes_is_refused() -> None:
    (problem,) = problems(zone("example.com", records("“www”", "A", "192.0.2.1")))
    assert "records.1.name: " in problem
    assert "typographic quotes" in problem
