"""MaxMind DB files of all vendors, compared with lookups of the maxminddb library."""

from collections.abc import Sequence
from dataclasses import replace
from ipaddress import IPv4Network, ip_network
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import maxminddb
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.generated_files import by_range, rows, write_mmdb
from tests.support.marks import runs
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.mmdb import SEPARATOR, Tree, facts_of_record, leaves
from trunkline.lines.layer import NO_CARRIER, NO_FACTS, Facts
from trunkline.lines.networks import to_address

unhurried = settings(deadline=None, derandomize=True, max_examples=runs(60))

RECORDS: list[tuple[str, dict[str, Any], Facts]] = [
    (
        "GeoLite2-ASN",
        {"autonomous_system_number": 4134, "autonomous_system_organization": "Chinanet"},
        Facts("telecom", evidence="AS4134 Chinanet", asn="4134"),
    ),
    ("GeoLite2-ASN, another", {"autonomous_system_number": 64512}, Facts(NO_CARRIER, asn="64512")),
    (
        "GeoLite2-Country",
        {"country": {"iso_code": "JP", "names": {"en": "Japan"}}, "registered_country": {"iso_code": "US"}},
        Facts(country="JP"),
    ),
    (
        "GeoLite2-City",
        {"country": {"iso_code": "CN"}, "subdivisions": [{"iso_code": "GD", "names": {"en": "Guangdong"}}]},
        Facts(province="GD", country="CN"),
    ),
    ("GeoLite2-City, only registered", {"registered_country": {"iso_code": "US"}}, NO_FACTS),
    (
        "GeoIP2-ISP",
        {"isp": "China Mobile", "organization": "x", "autonomous_system_number": 9808},
        Facts("mobile", evidence="AS9808 China Mobile", asn="9808"),
    ),
    (
        "an ISP and a country",
        {"isp": "China Telecom", "country_code": "CN"},
        Facts("telecom", "", "CN", evidence="China Telecom"),
    ),
    (
        "DB-IP City",
        {"country": {"iso_code": "CN"}, "subdivisions": [{"names": {"en": "Sichuan"}}]},
        Facts(province="SC", country="CN"),
    ),
    (
        "ip-location-db",
        {"country_code": "CN", "state1": "Inner Mongolia", "city": ""},
        Facts(province="NM", country="CN"),
    ),
    (
        "IPinfo Lite",
        {"asn": "AS4134", "as_name": "CHINANET", "country": "China", "country_code": "CN", "continent_code": "AS"},
        Facts("telecom", country="CN", evidence="AS4134 Chinanet", asn="4134"),
    ),
    ("IPinfo, older", {"country": "JP", "country_name": "Japan"}, Facts(country="JP")),
    ("unknown country", {"country_code": "ZZ"}, NO_FACTS),
    (
        "other types",
        {"asn": [1], "country": 7, "subdivisions": {"a": 1}, "country_code": {"a": 1}, "isp": 1.5},
        NO_FACTS,
    ),
    ("empty", {}, NO_FACTS),
]

NETWORKS = st.dictionaries(
    st.one_of(
        st.tuples(st.integers(0, 7), st.integers(2, 4)).map(
            lambda pair: f"{pair[0] >> (4 - pair[1]) << 4}.0.0.0/{pair[1] + 4}"
        ),
        st.sampled_from(("1.2.3.4/32", "255.255.255.255/32", "2001:200::/32", "2400::/12", "ffff::/16", "2400::1/128")),
    ),
    st.sampled_from(("CN", "JP", "ZZ", "HK")).map(lambda code: {"country_code": code}),
    min_size=1,
    max_size=6,
)


@pytest.mark.parametrize(
    ("record", "expected"), [record[1:] for record in RECORDS], ids=[record[0] for record in RECORDS]
)
def test_fields_of_records(record: dict[str, Any], expected: Facts) -> None:
    assert facts_of_record(record) == expected


def test_equal_neighbours_are_joined_and_empty_rows_removed(tmp_path: Path) -> None:
    records = {
        "1.0.0.0/24": {"country_code": "CN", "city": "a"},
        "1.0.1.0/24": {"country_code": "CN", "city": "b"},
        "1.0.2.0/24": {"country_code": "ZZ"},
        "2400::/16": {"country_code": "JP"},
        "2401::/16": {"country_code": "JP"},
    }
    assert by_range(rows(write_mmdb(tmp_path / "x", records), "mmdb")) == {
        "1.0.0.0-1.0.1.255": Facts(country="CN"),
        "2400::-2401:ffff:ffff:ffff:ffff:ffff:ffff:ffff": Facts(country="JP"),
    }


def test_ipv4_trees_give_the_same_rows(tmp_path: Path) -> None:
    records = {"1.0.0.0/24": {"country_code": "CN"}, "128.0.0.0/1": {"country_code": "JP"}}
    assert rows(write_mmdb(tmp_path / "4", records, 4), "mmdb") == rows(write_mmdb(tmp_path / "6", records), "mmdb")


def test_ipv4_aliases_are_skipped(tmp_path: Path) -> None:
    again = {
        "1.0.0.0/24": "CN",
        "2002:100::/32": "JP",
        "::ffff:1.0.0.0/120": "JP",
        "64:ff9b::1.0.0.0/120": "JP",
        "2001::/32": "JP",
    }
    path = write_mmdb(tmp_path / "x", {network: {"country_code": code} for network, code in again.items()})
    assert by_range(rows(path, "mmdb")) == {"1.0.0.0-1.0.0.255": Facts(country="CN")}


@unhurried
@given(NETWORKS)
def test_rows_equal_lookups_of_the_library(records: dict[str, dict[str, str]]) -> None:
    with TemporaryDirectory() as folder:
        path = write_mmdb(Path(folder) / "x", records)
        try:
            imported = rows(path, "mmdb")
        except LayerRefused:
            imported = []
        with maxminddb.open_database(path, maxminddb.MODE_MEMORY) as library:
            for network in map(ip_network, records):
                for address in (
                    network.network_address - 1 if int(network.network_address) else network[0],
                    network[0],
                    network[-1],
                ):
                    record = library.get(address)
                    expected = facts_of_record(record) if isinstance(record, dict) else NO_FACTS
                    bits = 32 if isinstance(network, IPv4Network) else 128
                    covering = [row for row in imported if row[0] == bits and row[1] <= int(address) <= row[2]]
                    assert [row[3] for row in covering] == [expected] * (expected != NO_FACTS), to_address(
                        bits, int(address)
                    )


def test_files_without_known_fields_are_refused_with_their_fields(tmp_path: Path) -> None:
    path = write_mmdb(tmp_path / "x", {"1.0.0.0/24": {"is_anonymous": True, "score": 1}})
    with pytest.raises(LayerRefused, match=r"x: .*its records have no carriers or countries, only is_anonymous, score"):
        rows(path, "mmdb")


def test_a_record_with_too_many_values_is_refused(tmp_path: Path) -> None:
    path = write_mmdb(tmp_path / "x", {"1.0.0.0/24": {"country_code": "CN", "more": [[1] * 40] * 40}})
    with pytest.raises(LayerRefused, match="too many"):
        rows(path, "mmdb")


def tree(nodes: Sequence[tuple[int, int]], record_size: int, bits: int = 32) -> Tree:
    """A tree of these nodes, each of two records (https://maxmind.github.io/MaxMind-DB/)."""
    packed = b""
    for left, right in nodes:
        if record_size == 28:
            middle = left >> 24 << 4 | right >> 24
            packed += (left & 0xFFFFFF).to_bytes(3) + middle.to_bytes() + (right & 0xFFFFFF).to_bytes(3)
        else:
            packed += left.to_bytes(record_size // 8) + right.to_bytes(record_size // 8)
    return Tree(packed + bytes(SEPARATOR), bits, len(nodes), record_size)


@pytest.mark.parametrize(("record_size", "far"), [(24, 0xFFFFFF), (28, 0xFEDCBA9), (32, 0xFEDCBA98)])
def test_records_of_each_size_are_read(record_size: int, far: int) -> None:
    result = leaves(tree([(1, far), (2, far - 1)], record_size), lambda done, size: None)
    offset = record_size // 4 * 2 - 2
    assert [*result] == [(32, 1 << 30, (1 << 31) - 1, far - 1 + offset), (32, 1 << 31, (1 << 32) - 1, far + offset)]


HOSTILE = {
    "itself below itself": [(0, 0)],
    "a loop": [(1, 2), (2, 2), (0, 0)],
    "one way of many to each": [(number + 1, number + 1) for number in range(99)] + [(100, 100)],
    "deeper than an address": [(number + 1, 200) for number in range(199)] + [(200, 200)],
}


@pytest.mark.parametrize("nodes", HOSTILE.values(), ids=HOSTILE.keys())
def test_invalid_trees_are_refused(nodes: list[tuple[int, int]]) -> None:
    with pytest.raises(ValueError, match="its search tree has loops"):
        [*leaves(tree(nodes, 24, 128), lambda done, size: None)]


@pytest.mark.parametrize(
    "wrong", [{"bits": 0}, {"bits": 64}, {"nodes": 0}, {"nodes": 1 << 40}, {"record_size": 20}, {"nodes": 9}]
)
def test_unsupported_metadata_are_refused(wrong: dict[str, int]) -> None:
    with pytest.raises(ValueError, match=r"its metadata describe an unsupported tree|it is incomplete"):
        replace(tree([(1, 1)], 24), **wrong)


def test_trees_with_loops_are_refused(tmp_path: Path) -> None:
    path = write_mmdb(tmp_path / "x", {"1.0.0.0/24": {"country_code": "CN"}}, 4)
    content = bytearray(path.read_bytes())
    content[0:3] = content[3:6] = bytes(3)
    path.write_bytes(content)
    with pytest.raises(LayerRefused, match="its search tree has loops"):
        rows(path, "mmdb")
