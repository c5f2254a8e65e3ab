"""The short cuts for plain names and addresses give exactly what dnspython gives."""

import dns.name
import dns.rdata
import pytest
from dns.rdatatype import RdataType
from hypothesis import example, given
from hypothesis import strategies as st

from trunkline.documents.zones import plain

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
    assert plain.is_in_zone(name, ZONE) == name.is_subdomain(ZONE)


@pytest.mark.parametrize("last", BYTES)
def test_an_address_is_read_as_by_dnspython_or_left_to_it(last: str) -> None:
    text = f"192.0.2.{last}"
    address = plain.read_address(RdataType.A, text)
    assert bool(address) == (last in map(str, range(256)))
    if address:
        parsed = dns.rdata.from_text("IN", "A", text)
        assert address.__getstate__() == parsed.__getstate__()
        assert plain.wire_data(address) == parsed.to_wire()
