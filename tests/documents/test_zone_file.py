"""Reading and writing of zone files."""

import dns.name
import dns.zone
import pytest
from dns.rdatatype import RdataType
from hypothesis import given
from hypothesis import strategies as st

from tests.documents.record_zoo import ZOO
from tests.support.given import records, zone
from trunkline.documents.zones import reader as zone_reader
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import (
    ZoneFile,
    export_warning_in,
    keep_fields,
    read_zone_file,
    write_zone_file,
)
from trunkline.errors import DocumentError

TOP = "@ IN SOA ns1 hostmaster 1 2h 15m 2w 5m\n@ NS ns1\nns1 A 192.0.2.53\n"
SAMPLE = """\
$TTL 1h
@       IN SOA ns1 hostmaster ( 2026060100 ; serial
                                7200 900 1209600 300 )
        IN NS  ns1
ns1     60 IN A 192.0.2.1
; a comment
$ORIGIN sub.example.com.
www     CNAME example.com.
        TXT   "a;b" "c\\"d"
$GENERATE 1-3 host$ 30 A 192.0.2.$
"""


def read(text: str) -> ZoneFile:
    return read_zone_file(text, "Example.com.", "db.example")


def found_sets(text: str) -> dict[str, object]:
    """Below the top of the zone: name and type → TTL and data."""
    found = {f"{record.name} {record.type}": (record.ttl, *record.data) for record in read(text).zone.records}
    return {key: value for key, value in found.items() if not key.startswith(("example.com.", "ns1."))}


def refusal(text: str) -> str:
    with pytest.raises(DocumentError) as caught:
        read(text)
    return str(caught.value)


def test_zone_files_are_parsed() -> None:
    assert found_sets(SAMPLE) == {
        "www.sub.example.com. CNAME": (3600, "example.com."),
        "www.sub.example.com. TXT": (3600, '"a;b" "c\\"d"'),
        **{f"host{n}.sub.example.com. A": (30, f"192.0.2.{n}") for n in (1, 2, 3)},
    }
    assert [(record.name, record.type, record.ttl) for record in read(SAMPLE).zone.records[:3]] == [
        ("example.com.", "SOA", 3600),
        ("example.com.", "NS", 3600),
        ("ns1.example.com.", "A", 60),
    ]


READ = [
    ("the minimum of the SOA where no TTL is written", TOP + "a 60 A 192.0.2.1\nb A 192.0.2.2\n",
     {"a.example.com. A": (60, "192.0.2.1"), "b.example.com. A": (300, "192.0.2.2")}),
    ("the last TTL where the SOA has one", TOP.replace("IN SOA", "77 IN SOA") + "a 60 A 192.0.2.1\nb A 192.0.2.2\n",
     {"a.example.com. A": (60, "192.0.2.1"), "b.example.com. A": (60, "192.0.2.2")}),
    ("TTL and class in either order", TOP + "a IN 1h A 192.0.2.1\nb 1h30m in a 192.0.2.2\n",
     {"a.example.com. A": (3600, "192.0.2.1"), "b.example.com. A": (5400, "192.0.2.2")}),
    ("one TTL for a set", TOP + "a 60 A 192.0.2.1\na 30 A 192.0.2.2\nA 90 A 192.0.2.1\n",
     {"a.example.com. A": (90, "192.0.2.1", "192.0.2.2")}),
    ("types by number", TOP + "a 9 TYPE1 \\# 4 c0000201\nb 9 CLASS1 TYPE65280 \\# 1 00\n",
     {"a.example.com. A": (9, "192.0.2.1"), "b.example.com. TYPE65280": (9, "\\# 1 00")}),
    ("a number with offset, width and base", "$TTL 9\n" + TOP + "$GENERATE 0-8/8 h${8,3,o} A 192.0.2.$\n",
     {"h010.example.com. A": (9, "192.0.2.0"), "h020.example.com. A": (9, "192.0.2.8")}),
    ("hexadecimal digits as labels", "$TTL 9\n" + TOP + "$GENERATE 26-26 ${0,7,n} TXT ${0,0,N}\n",
     {"a.1.0.0.example.com. TXT": (9, '"A.1"')}),
    ("dollar signs in generated records", "$TTL 9\n" + TOP + r"$GENERATE 1-1 t TXT $$-\$-$" + "\n",
     {"t.example.com. TXT": (9, '"$-$-1"')}),
    ("the date of a cache dump", "$DATE 20260601000000\n" + TOP + "a 9 A 192.0.2.1\n",
     {"a.example.com. A": (9, "192.0.2.1")}),
    ("the TTL of a skipped record",
     TOP.replace("IN SOA", "77 IN SOA") + "a.example.org. 60 A 192.0.2.1\nb A 192.0.2.2\n",
     {"b.example.com. A": (60, "192.0.2.2")}),
    ("quoted data of generated records", "$TTL 9\n" + TOP + '$GENERATE 1-1 HOST-$ MX "0 ."\n',
     {"HOST-1.example.com. MX": (9, "0 .")}),
    ("quotes inside the quoted data of generated records",
     "$TTL 9\n" + TOP + r'$GENERATE 1-1 t$ TXT "\"host $\" x"' + "\n", {"t1.example.com. TXT": (9, '"host 1" "x"')}),
    ("text longer than 255 bytes", f'$TTL 9\n{TOP}a TXT "{"x" * 300}"\n',
     {"a.example.com. TXT": (9, f'"{"x" * 255}" "{"x" * 45}"')}),
    ("unquoted words are separate strings", "$TTL 9\n" + TOP + "a TXT v=spf1 -all\n",
     {"a.example.com. TXT": (9, '"v=spf1" "-all"')}),
    ("any byte as an escape", "$TTL 9\n" + TOP + 'a TXT "M\\252nchen" ; M\udcfcnchen\n',
     {"a.example.com. TXT": (9, '"M\\252nchen"')}),
    ("Chinese text, typed or as escaped bytes",
     "$TTL 9\n" + TOP + r'a TXT "中\230\150\135" "\\228\184\173\226\128\139"' + "\n",
     {"a.example.com. TXT": (9, r'"中文" "\\228\184\173\226\128\139"')}),
    ("full-width punctuation and spaces", "$TTL 9\n" + TOP + "a\u3000TXT\u00a0\u201cx y\u201d \uff1b z\n",
     {"a.example.com. TXT": (9, '"x y"')}),
]  # fmt: skip


@pytest.mark.parametrize(("text", "expected"), [case[1:] for case in READ], ids=[case[0] for case in READ])
def test_records_equal_those_of_bind(text: str, expected: dict[str, object]) -> None:
    assert found_sets(text) == expected


SKIPPED = [
    (
        "www.example.org. A 192.0.2.1\n TXT x",
        "www.example.org is outside the zone example.com, so it is skipped (import",
    ),
    ("@ 0 WINS 192.0.2.10", "WINS is skipped: WINS is specific to Windows DNS servers, so example.com gets no answer"),
    ("@ 60 AWS ALIAS MX mail $self false", "AWS ALIAS is skipped: only aliases for A and AAAA can become an ALIAS"),
    ("@ 60 AZURE ALIAS A /subscriptions/1/lb", "AZURE ALIAS is skipped: it names a resource of Azure, not a host"),
    ('@ 60 AWS ALIAS A lb.example.net. Z1 true ; AWS routing="FAILOVER"', "an alias of example.com is skipped"),
    ("www URL301 https://www.example.net/", "URL301 is skipped: it is a web redirect of the provider that exported"),
    ("a TXT v=DKIM1; k=rsa; p=AAAA", "the text ends with v=DKIM1, because a comment begins at the ; (if the rest"),
    ('a TXT \\"v=DKIM1; k=rsa\\"', "the text ends with "),
    ("a TXT v=spf1 -all;x", "the text ends with -all"),
    ("a TXT v=spf1 -all", "the 2 unquoted words become separate strings"),
    (
        '$GENERATE 1-2 a$ TXT "host $"',
        "the 2 unquoted words become separate strings, which clients join without spaces (write ",
    ),
    ("a 4294967295 A 192.0.2.1", "a TTL of 4294967295 is too large and counts as 0"),
]


@pytest.mark.parametrize(("line", "message"), SKIPPED)
def test_skipped_entries_cause_a_warning_with_its_line(line: str, message: str) -> None:
    (warning,) = read(f"$TTL 60\n{TOP}{line}\n").warnings
    assert str(warning).startswith(f"db.example:5: {message}")


def test_many_warnings_are_summarized() -> None:
    warnings = read(f"$TTL 60\n{TOP}$GENERATE 1-1100 a$.example.org. A 192.0.2.1\n").warnings
    assert len(warnings) == zone_reader.MAX_WARNINGS + 1
    assert warnings[-1].message == "1,000 more warnings"


@pytest.mark.parametrize(
    ("line", "number", "reason"),
    [
        (
            "www A 192.0.2",
            11,
            "'192.0.2' is not valid A data: Text input is malformed. (write it as in a zone file, for exa",
        ),
        ("\n\nwww  A  192.0.2", 13, "'192.0.2' is not valid A data"),
        ("www MX 10", 11, "for example '10 mail.example.com.'"),
        ("www MX ( 10\n mail\n ) junk", 11, "there is text after the data of the first record"),
        ("www A 192.0.2.1 # web", 11, "a comment begins with ;, not with #"),
        (" www 60 IN A 192.0.2.1", 11, "has the name of the line above: remove the space before www"),
        (" www A", 11, "unknown record type 'www'"),
        ("www WEB 1", 11, "unknown record type 'WEB'"),
        ("www CH A 192.0.2.1", 11, "records of the class CH are not supported"),
        ("\n$INCLUDE other.db", 12, "$INCLUDE works in the command line only"),
        ("$TTL soon", 11, "'soon' is not a TTL: write seconds, or units as in 1h30m"),
        ("$TTL 60 60", 11, "$TTL takes one value, not 2"),
        ("$TLL 60", 11, "$TLL is an unknown directive: use $TTL, $ORIGIN, $INCLUDE and $GENERATE"),
        ("$GENERATE 3-1 a$ A 192.0.2.$", 11, "3-1 is not a range"),
        ("$GENERATE 1-3 a${0,2 A 192.0.2.$", 11, "is not a valid modifier"),
        ("$GENERATE 1..3 a$ A 192.0.2.$", 11, "1..3 is not a range"),
        ("$GENERATE 1-3 a$ A", 11, "$GENERATE"),
        ('$GENERATE 1-3 a$ MX "( 10 mail"', 11, "a parenthesis is not closed"),
        ("www AXFR 192.0.2.1", 11, "AXFR"),
        ("www", 11, "there is no record type"),
        ("a..b A 192.0.2.1", 11, "label is empty"),
        ('www TXT "open', 11, "a quoted text is not closed on its line"),
        ("www TXT", 11, "the text is empty"),
        ("www A ( 192.0.2.1", 11, "a parenthesis is not closed"),
        ("www A 192.0.2.1 )", 11, "there is a ) without a ( before it"),
    ],
)
def test_an_invalid_line_is_reported_with_its_number(line: str, number: int, reason: str) -> None:
    text = refusal(f"{SAMPLE}{line}\nmail A 192.0.2.9\n")
    assert text.startswith(f"db.example:{number}: ")
    assert reason in text


def test_all_invalid_lines_are_reported_together() -> None:
    lines = refusal(f"$TTL 60\n{TOP}a A x\nb A 192.0.2.1\nc A y\n" + "d A z\n" * 99).splitlines()
    assert [line.partition(": ")[0] for line in lines[:3]] == ["db.example:5", "db.example:7", "db.example:8"]
    assert lines[20:] == ["db.example:26: reading stops here, after 20 problems (correct them, and try again)"]


def test_a_missing_ttl_is_reported_once() -> None:
    text = refusal("@ NS ns1\nns1 A 192.0.2.53\n")
    assert text == "db.example:1: there is no TTL: add a line such as $TTL 3600 at the beginning of the file"


@pytest.mark.parametrize("origin", ["", ".", "a..b", "a b"])
def test_a_zone_needs_a_valid_name(origin: str) -> None:
    with pytest.raises(DocumentError, match="is not a domain name"):
        read_zone_file(SAMPLE, origin, "db.example")


NAMESERVERS = [
    ("@ NS ns2", "the name server ns2.example.com has no address in this zone (add an A record for ns2 with"),
    ("@ NS 192.0.2.53", "has no address in this zone (write the name of a host with this address)"),
    ("@ NS ns2\nns2 TXT x", "ns2.example.com has no address"),
    ("@ NS ns2.example.net", "ns2.example.net.example.com has no address in this zone (write ns2.example.net. with a"),
    ("@ NS ns2\nns2 CNAME ns1", "ns2.example.com is a CNAME or below a DNAME, which resolvers do not follow"),
    ("@ NS a.b\nb DNAME example.net.", "a.b.example.com is a CNAME or below a DNAME"),
    ("@ NS x.w\n*.w A 192.0.2.1\nx.w TXT x", "x.w.example.com has no address"),
]


@pytest.mark.parametrize(("lines", "message"), NAMESERVERS)
def test_a_name_server_without_an_address_is_refused_as_by_bind(lines: str, message: str) -> None:
    text = refusal(f"$TTL 60\n{TOP}{lines}\n")
    assert text.startswith("db.example:3: the name server ")
    assert message in text


@pytest.mark.parametrize(
    "lines", ["@ NS ns.example.net.", "@ NS x.w\n*.w AAAA ::1", "@ NS ns.sub\nsub NS ns.sub\nns.sub A 192.0.2.1"]
)
def test_name_servers_whose_address_is_elsewhere_are_accepted(lines: str) -> None:
    assert read(f"$TTL 60\n{TOP}{lines}\n").warnings == ()


def test_misplaced_soa_records_of_exports_are_accepted() -> None:
    for owner in ("example.com", "."):
        text = f"{owner} 60 IN SOA a.example.net. b.example.net. 1 2 3 4 5\nexample.com. 60 IN NS a.example.net.\n"
        assert [record.type for record in read(text).zone.records if record.name == "example.com."] == ["SOA", "NS"]


@pytest.mark.parametrize("apex", ["shop.example.", "shop.example"])
def test_the_file_of_another_zone_is_named(apex: str) -> None:
    text = f"$TTL 60\n{apex} SOA ns1.{apex} h.{apex} 1 2 3 4 5\n{apex} NS ns1.{apex}\nns1.{apex} A 192.0.2.53\n"
    assert refusal(text).startswith("db.example:2: this is the file of the zone shop.example, not of example.com")


def test_a_soa_record_below_the_apex_is_not_taken_for_another_zone() -> None:
    assert "the file of the zone" not in refusal("sub 60 SOA ns1 hostmaster 1 2 3 4 5\nsub 60 A invalid\n")


def test_a_zone_with_a_long_name_can_be_read() -> None:
    name = f"{'a' * 63}.{'b' * 63}.example"
    assert [record.type for record in read_zone_file(TOP, name, "db").zone.records] == ["SOA", "NS", "A"]


def test_a_file_without_records_is_refused() -> None:
    assert "NS" in refusal("$TTL 60\n; nothing yet\n")


def test_a_table_of_records_is_not_taken_for_a_zone_file() -> None:
    assert "table" in refusal("Name,Type,Value,TTL\nwww,A,192.0.2.1,600\n")


def test_an_alias_of_route_53_causes_a_warning_only_if_it_answers_a_type_more() -> None:
    text = f"$TTL 60\n{TOP}www AWS ALIAS A lb.example.net. Z1 false\n"
    assert "alias_adds_type" in {warning.reason.code for warning in read(text).warnings}
    assert "alias_adds_type" not in {warning.reason.code for warning in read(f"{text}www AAAA 2001:db8::1\n").warnings}


def test_included_files_do_not_change_origin_and_owner() -> None:
    files = {"more.db": "x A 192.0.2.7\n$TTL 77\n$ORIGIN deep\ny A 192.0.2.8\n", "loop.db": "$INCLUDE loop.db\n"}
    text = f"$TTL 60\n{TOP}a A 192.0.2.1\n$INCLUDE more.db sub\n TXT owner\n"
    zone_file = read_zone_file(text, "example.com", "db", lambda name: (f"zones/{name}", files[name]))
    locations = dict(
        zip([f"{record.name} {record.ttl}" for record in zone_file.zone.records], zone_file.locations, strict=True)
    )
    assert {name: location for name, location in locations.items() if "zones/" in location} == {
        "x.sub.example.com. 60": "zones/more.db:1",
        "y.deep.sub.example.com. 77": "zones/more.db:4",
    }
    assert locations["a.example.com. 77"] == "db:7"
    with pytest.raises(DocumentError, match="more than 100 files are included"):
        read_zone_file(f"$TTL 60\n{TOP}$INCLUDE loop.db\n", "example.com", "db", lambda name: (name, files[name]))


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("$GENERATE 1-1000000000 a$ A invalid\n", 1),
        ("$GENERATE 1-1000000000 a$.example.net. A invalid\n", 1),
        ("$GENERATE 1-600000 a$ A invalid\n$generate 1-800000/2 b$ A invalid\n$TTL 60\n; none\n A invalid\n", 5),
        ("$GENERATE 1-999999 a$ A invalid\na A (\ninvalid )\nb A invalid\n", 4),
    ],
    ids=["generated", "outside the zone", "several ranges", "entries of several lines"],
)
def test_too_many_records_are_refused_before_any_is_parsed(text: str, line: int) -> None:
    assert refusal(text).startswith(f"db.example:{line}: more than 1000000 records")


def test_everything_but_the_records_is_kept() -> None:
    key = {"name": "transfer", "secret": "c2VjcmV0"}
    present = zone(
        "example.com",
        min_ttl=60,
        ttl=300,
        remark="ours",
        secondaries="192.0.2.9",
        tsig=key,
        updates=[{"key": key}],
        dynamic_records=[records("token", "TXT", "dynamic")],
    )
    kept = keep_fields(read(SAMPLE).zone, present)
    changed = {field for field in Zone.model_fields if getattr(kept, field) != getattr(present, field)}
    assert (changed, len(kept.records)) == ({"records"}, 8)
    assert kept.contents.has(dns.name.from_text("token.example.com"), RdataType.TXT)


def test_an_exported_zone_changes_nothing_when_it_is_applied_again() -> None:
    present = zone("example.com", records("ns1", "A", "192.0.2.53"), records("a", "TXT", "two words"), remark="ours")
    exported = write_zone_file(present)
    assert keep_fields(read(exported).zone, present) is present
    assert keep_fields(read(exported.replace("600", "60")).zone, present).records != present.records
    again = read(exported).zone
    lines = exported.splitlines()
    assert keep_fields(read("\n".join([lines[0], *lines[:0:-1]])).zone, again) is again


def test_a_file_with_one_other_value_replaces_the_records_of_the_last_file() -> None:
    changed = read(SAMPLE.replace("60 IN A 192.0.2.1", "60 IN A 192.0.2.9")).zone
    assert keep_fields(changed, read(SAMPLE).zone).records == changed.records


def test_only_an_export_with_alias_records_has_a_warning() -> None:
    with_alias = zone("example.com", records("@", "ALIAS", "cdn.example.net."))
    assert "ALIAS" in str(export_warning_in(write_zone_file(with_alias)))
    assert export_warning_in(write_zone_file(zone())) is None


def test_zone_files_begin_with_the_soa_record() -> None:
    text = write_zone_file(read(SAMPLE.replace("www     CNAME example.com.\n", "www A 192.0.2.7\n")).zone)
    assert text.splitlines()[1].startswith("example.com. 3600 IN SOA")
    assert len(dns.zone.from_text(text, "example.com").nodes) == 6


names = st.sampled_from(["@", "www", "*", "a.b", "_443._tcp", "移动", "x.example.com."])
texts = st.sampled_from(sorted(ZOO.items())).map(lambda one: (one[0], (one[1],)))
octets = st.binary(max_size=40).map(lambda data: ("TXT", ('"' + "".join(f"\\{byte:03}" for byte in data) + '"',)))
ttls = st.none() | st.integers(0, 2**31 - 1)
sets = st.builds(lambda name, one, ttl: records(name, one[0], *one[1], ttl=ttl), names, texts | octets, ttls)


@given(st.lists(sets, max_size=8, unique_by=lambda one: (one["name"], one["type"])), st.integers(0, 2**31 - 1))
def test_zones_survive_export_and_import(written: list[dict[str, object]], ttl: int) -> None:
    others = (one for one in written if one["name"] != "@" or one["type"] not in ("NS", "DNAME"))
    before = zone("example.com", *others, records("ns1", "A", "192.0.2.53"), ttl=ttl)
    after = read_zone_file(write_zone_file(before), "example.com", "db.example").zone
    assert {name: set(one) for name, one in after.contents.sets.items()} == {
        name: set(one) for name, one in before.contents.sets.items()
    }
    for name, types in before.contents.sets.items():
        for type_, record_set in types.items():
            again = after.contents.sets[name][type_]
            assert (again.ttl, set(again.rdatas)) == (record_set.ttl, set(record_set.rdatas))


@pytest.mark.parametrize(
    "lines", ["@ NS ns.example.net.", "@ NS ns\nNS AAAA ::1", "@ NS ns.sub\nsub NS a.example.net."]
)
def test_the_check_of_valid_name_servers_does_not_parse_the_zone_again(lines: str) -> None:
    assert "own_contents" not in vars(read(f"$TTL 60\n{lines}\nwww A 192.0.2.1\n").zone)


def test_an_open_quote_hides_no_later_mistake() -> None:
    with pytest.raises(DocumentError) as caught:
        read_zone_file('$TTL 60\n@ NS ns.example.net.\na TXT "x\nb A x\n', "example.com", "db")
    assert [problem.place for problem in caught.value.problems] == ["db:3", "db:4"]
