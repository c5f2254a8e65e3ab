"""The databases that the page about lines imports, made from the built-in table so that they pass the safety checks."""

import gzip
from collections.abc import Iterator
from ipaddress import IPv4Address, summarize_address_range
from pathlib import Path

from tests.support.generated_files import write_mmdb, write_xdb
from trunkline.lines.embedded import embedded_layers
from trunkline.lines.layer import Facts
from trunkline.lines.networks import to_address


def write_line_files(folder: Path) -> None:
    guangzhou = "中国|广东省|广州市|电信|CN"
    write_xdb(folder / "ip2region_v4.xdb", [("14.18.0.0", "14.18.255.255", guangzhou)], version=3)
    write_xdb(folder / "ip2region_v6.xdb", [("240e:3b0::", "240e:3b1::", guangzhou)], version=3, family=6)
    write_mmdb(folder / "GeoLite2-City.mmdb", {"8.8.8.0/24": {"country": {"iso_code": "JP"}}})
    write_mmdb(folder / "GeoLite2-ASN.mmdb", {"14.18.0.0/16": {"autonomous_system_number": 4134}})
    (folder / "crawlers.txt").write_text("220.181.108.0/24\n")
    rows = (
        f"{to_address(bits, first)}\t{to_address(bits, last)}\t{facts.asn}\tCN\tnetwork\n"
        for bits in (32, 128)
        for first, last, facts in _ranges("asn", bits)
        if facts.asn and facts.carrier
    )
    (folder / "ip2asn-combined.tsv.gz").write_bytes(gzip.compress("".join(rows).encode(), 1))
    countries = {"0.0.0.0/1": "US", "128.0.0.0/1": "DE"} | {
        str(network): "CN"
        for first, last, facts in _ranges("country", 32)
        if facts.country == "CN"
        for network in summarize_address_range(IPv4Address(first), IPv4Address(last))
        if network.prefixlen <= 16
    }
    records = {network: {"country_code": code} for network, code in countries.items()}
    write_mmdb(
        folder / "dbip-country-lite.mmdb",
        records
        | {
            "2000::/3": {"country_code": "US"},
            "2408::/13": {"country_code": "CN"},
            "2400::/13": {"country_code": "CN"},
        },
    )


def _ranges(name: str, bits: int) -> Iterator[tuple[int, int, Facts]]:
    layer = next(layer for layer in embedded_layers() if layer.name == name)
    half = layer.v4 if bits == 32 else layer.v6
    for position, number in enumerate(half.classes):
        if (facts := layer.facts[number]).carrier or facts.country == "CN":
            yield half.first(position), half.last(position), facts
