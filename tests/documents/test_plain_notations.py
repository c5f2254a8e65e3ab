"""The short cuts for plain records give exactly what dnspython and Pydantic give."""

import dns.exception
import dns.name
import dns.rdata
import pytest
from dns.rdatatype import RdataType
from hypothesis import example, given
from hypothesis import strategies as st

from trunkline.documents.reading import filled_lines
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones import plain, record_head
from trunkline.documents.zones.record_data import read_record_data
from trunkline.documents.zones.records import read_records
from trunkline.documents.zones.zone import RecordSet

ZONE = dns.name.from_text("example.com")
LABELS = ["a", "Www", "_x-1", "", "*", "@", "a\\.b", "\\065", "a\n", "é", "x" * 63, "x" * 64, "example", "COM"]
BYTES = ["0", "9", "10", "199", "249", "255", "256", "01", "", "1 ", "1\n", "\u0661"]


@given(st.lists(st.sampled_from(LABELS), max_size=5).map(".".join))
@example("Www")
@example("www.Example.com.")
def test_a_name_is_read_as_by_dnspython_or_left_to_it(text: str) -> None:
    if name := plain.read_name(text, ZONE):
        assert name.__getstate__() == dns.name.from_text(text, ZONE).__getstate__()


@pytest.mark.parametrize(("length", "fits"), [(49, True), (50, False)])
def test_a_name_has_at_most_255_bytes(length: int, fits: bool) -> None:
    assert bool(plain.read_name(".".join(["x" * 63] * 3 + ["x" * length]), ZONE)) == fits


@pytest.mark.parametrize("text", ["@", ".", "A.b", "a\\.b", "a\\.", "*", "\\200", "a\\010", "a.EXAMPLE.com.", "com."])
def test_a_name_is_written_and_placed_as_by_dnspython(text: str) -> None:
    name = dns.name.from_text(text, ZONE)
    assert plain.name_text(name) == name.to_text()
    assert to_text(name) == name.to_text(omit_final_dot=True).lower()
    assert plain.is_in_zone(name, ZONE) == name.is_subdomain(ZONE)


@pytest.mark.parametrize("last", BYTES)
def test_an_address_is_read_as_by_dnspython_or_left_to_it(last: str) -> None:
    text = f"192.0.2.{last}"
    address = plain.read_data(RdataType.A, text, ZONE)
    assert bool(address) == (last in map(str, range(256)))
    if address:
        parsed = dns.rdata.from_text("IN", "A", text)
        assert address.__getstate__() == parsed.__getstate__()
        assert plain.wire_data(address) == parsed.to_wire()


def joined(separator, words, max_size):
    return st.lists(st.sampled_from(words), max_size=max_size).map(separator.join)


RECORDS = st.one_of(
    st.tuples(st.just(RdataType.AAAA), joined(":", ["1", "db8", "ffff", "1", "2", "0", "", "0a", "A", "1.2.3.4"], 9)),
    st.tuples(st.sampled_from([RdataType.CNAME, RdataType.NS, RdataType.PTR]), joined(".", LABELS, 4)),
    st.tuples(
        st.just(RdataType.TXT), joined("", ["a", " ", ";", "\\", '"', '" "', "é", "x" * 254], 3).map('"{}"'.format)
    ),
)


@given(RECORDS)
@example((RdataType.AAAA, "1:0:3:4:5:6:0:8"))
@example((RdataType.AAAA, "1:2:3:4:5:6::8"))
@example((RdataType.AAAA, "1:2:3:4:5:6:7::"))
@example((RdataType.AAAA, "1:2:3:4:5:6::"))
@example((RdataType.AAAA, "2001:db8:0:1::5"))
@example((RdataType.AAAA, "1:0:0:4::5"))
@example((RdataType.AAAA, "::ffff:1:2"))
@example((RdataType.CNAME, "Www.example.COM."))
@example((RdataType.TXT, '""'))
def test_data_are_read_and_written_as_by_dnspython(record) -> None:
    type_, text = record
    rdata = plain.read_data(type_, text, ZONE)
    try:
        parsed = read_record_data(type_, text, ZONE)
    except ValueError, dns.exception.DNSException:
        assert (rdata, plain.address_wire(type_, text)) == (None, None)
        return
    assert (plain.text_data(parsed), plain.wire_data(parsed)) == (parsed.to_text(), parsed.to_wire())
    assert plain.address_wire(type_, text) in (None, parsed.to_wire())
    if rdata:
        assert (type(rdata), rdata.__getstate__(), rdata.to_text()) == (
            type(parsed),
            parsed.__getstate__(),
            parsed.to_text(),
        )


@pytest.mark.parametrize(("type_", "text"), [("A", "192.0.2.1"), ("aaaa", "2001:db8::1")])
def test_a_plain_address_gets_its_record_when_that_is_needed(type_: str, text: str) -> None:
    contents = read_records("example.com", 60, [RecordSet(type=type_, data=text)])
    (record_set,) = contents.sets[ZONE].values()
    parsed = dns.rdata.from_text("IN", type_, text)
    assert (record_set.rdatas, record_set.wires) == ((parsed,), (parsed.to_wire(),))
    assert record_set.rdatas is record_set.rdatas


TEXTS = st.sampled_from(["a", "A", "", " a", "a\n", "\x1fa", "é", 1, None])
FIELDS = {"name": TEXTS, "ttl": st.sampled_from([None, 0, 60, -1, 2**31 - 1, 2**31, True, 1.0, "1"]), "other": TEXTS}


@given(st.fixed_dictionaries({"type": TEXTS, "data": TEXTS | st.lists(TEXTS, max_size=2)}, optional=FIELDS))
@example({"type": "A", "data": ["a"]})
@example({"name": "a", "type": "A", "ttl": None, "data": ["a", ""]})
@example({"type": "A", "ttl": True, "data": ["a"]})
@example({"data": ["a"]})
def test_a_record_set_is_made_as_by_pydantic_or_left_to_it(fields) -> None:
    if record_set := RecordSet.if_plain(fields):
        validated = RecordSet.model_validate(fields)
        assert (record_set, record_set.model_fields_set) == (validated, validated.model_fields_set)
        assert record_set.model_dump_json() == validated.model_dump_json()


def outcome(read, words):
    try:
        return read(words)
    except (ValueError, record_head.UnsupportedRecord) as error:
        return error.args


@given(st.lists(st.sampled_from(["60", "IN", "A", "TXT", "AWS", "ALIAS", "6/3", "DYNA", "[AGE:1]", "X1"]), max_size=5))
def test_a_known_head_is_that_of_the_whole_record(words) -> None:
    assert outcome(record_head.read_head, words) == outcome(record_head._read_head, words)


@given(joined("\n", ["", " ", "a", " b ", "x" * filled_lines.BLOCK_SIZE], 12))
def test_filled_lines_have_their_numbers(text: str) -> None:
    expected = [(number, line) for number, line in enumerate(text.split("\n"), 1) if line.strip()]
    assert list(filled_lines.filled_lines(text)) == expected
