"""Layers and tables as files, and back."""

import lzma
import sys
import zlib
from dataclasses import replace
from ipaddress import ip_address

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.line_table import table
from trunkline.errors import LineTableUnreadable
from trunkline.lines.compose import compose
from trunkline.lines.embedded import special
from trunkline.lines.layer import Facts, Source, build_layer
from trunkline.lines.networks import parse_network
from trunkline.lines.table_file import (
    MAGIC,
    layer_from_bytes,
    layer_to_bytes,
    pack_layer,
    pack_table,
    table_from_bytes,
    table_to_bytes,
    unpack_layer,
    unpack_table,
)

unhurried = settings(deadline=None, derandomize=True)

NETWORKS = {
    "1.1.0.0/16": Facts("mobile", evidence="移动"),
    "2400::/12": Facts("unicom"),
    "2400::1:2:300/120": Facts("edu"),
}
LAYER = build_layer("a", ((*parse_network(network), facts) for network, facts in NETWORKS.items()), Source("cidr", "x"))
FILE = b"".join(layer_to_bytes(LAYER))
TABLE = table({"1.1.0.0/16": ("mobile",), "2400::/12": ("unicom",)}, version="by hand")


def test_a_layer_is_read_as_it_was_written() -> None:
    back = layer_from_bytes(FILE)
    assert (back.name, back.facts, back.source) == (LAYER.name, LAYER.facts, LAYER.source)
    assert back.find(ip_address("1.1.2.3")) == LAYER.find(ip_address("1.1.2.3"))
    assert compose((back, special()), "v") == compose((LAYER, special()), "v")


def test_a_table_is_read_as_it_was_written() -> None:
    assert table_from_bytes(b"".join(table_to_bytes(TABLE))) == TABLE


@unhurried
@given(st.integers(0, len(FILE) - 1))
def test_a_truncated_file_is_refused(length: int) -> None:
    with pytest.raises(LineTableUnreadable):
        layer_from_bytes(FILE[:length])


@unhurried
@given(st.integers(0, len(FILE) - 1), st.integers(1, 255))
def test_any_damaged_byte_is_detected(position: int, flip: int) -> None:
    with pytest.raises(LineTableUnreadable):
        layer_from_bytes(FILE[:position] + bytes([FILE[position] ^ flip]) + FILE[position + 1 :])


def test_a_file_with_a_right_checksum_must_also_have_the_length_that_its_header_states() -> None:
    content = FILE[:-4] + b"\0\0"
    with pytest.raises(LineTableUnreadable, match="too short or too long"):
        layer_from_bytes(content + zlib.crc32(content).to_bytes(4, "little"))


def test_a_layer_without_the_entry_for_unknown_addresses_is_refused() -> None:
    written = layer_to_bytes(replace(LAYER, facts=LAYER.facts[::-1]))
    with pytest.raises(LineTableUnreadable, match="the first entry is not empty"):
        layer_from_bytes(b"".join(written))


def test_layers_and_tables_are_distinguished() -> None:
    with pytest.raises(LineTableUnreadable, match="another type"):
        table_from_bytes(FILE)
    with pytest.raises(LineTableUnreadable, match="another type"):
        layer_from_bytes(b"".join(table_to_bytes(TABLE)))


def test_a_file_of_a_machine_with_the_other_byte_order_is_converted(monkeypatch: pytest.MonkeyPatch) -> None:
    other = {"little": "big", "big": "little"}[sys.byteorder]
    monkeypatch.setattr(sys, "byteorder", other)
    ranges = layer_from_bytes(FILE).v4
    assert ranges.starts[1].to_bytes(4, "little") == LAYER.v4.starts[1].to_bytes(4, "big")


PACKED = pack_layer(LAYER)
PACKED_TABLE = pack_table(TABLE)


def test_packed_files_are_read_as_they_were_written() -> None:
    layer = unpack_layer(PACKED)
    assert (layer.name, layer.facts, layer.source) == (LAYER.name, LAYER.facts, LAYER.source)
    assert unpack_table(PACKED_TABLE) == TABLE


def test_packing_is_deterministic() -> None:
    assert pack_layer(unpack_layer(PACKED)) == PACKED
    assert pack_table(unpack_table(PACKED_TABLE)) == PACKED_TABLE


@unhurried
@given(st.integers(0, len(PACKED) - 1), st.integers(0, 255))
def test_damaged_packed_files_are_refused(position: int, flip: int) -> None:
    damaged = PACKED[:position] + (bytes([PACKED[position] ^ flip]) + PACKED[position + 1 :] if flip else b"")
    with pytest.raises(LineTableUnreadable):
        unpack_layer(damaged)


CONTENTS = [b"", b"{}", MAGIC, MAGIC + b"[]\n", MAGIC + b"{}\n", MAGIC + b'{"kind": "layer", "v4": 9, "v6": 1}\n']


@pytest.mark.parametrize("content", CONTENTS)
def test_other_packed_content_is_refused(content: bytes) -> None:
    with pytest.raises(LineTableUnreadable):
        unpack_layer(lzma.compress(content))
    with pytest.raises(LineTableUnreadable):
        unpack_table(zlib.compress(content))
