"""The embedded line table and its layers, which `scripts/build_line_table.py` creates.

This module also reads the curated lists: the owners of autonomous systems, and the address blocks of carriers.
"""

import json
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from importlib.resources import files
from typing import Any

from trunkline.lines.catalogue import read_rows
from trunkline.lines.compose import ASN, COUNTRY, SPECIAL, SUPERNETS, BaseTable
from trunkline.lines.layer import NO_CARRIER, Facts, Layer, Source, build_layer, source_from_json
from trunkline.lines.networks import SPECIAL_V4, SPECIAL_V6, parse_network
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.table_file import unpack_layer, unpack_table
from trunkline.lines.western_us import WESTERN_US


@cache
def embedded() -> LineTable:
    """The embedded table, read once and then cached. It was composed from its layers when the package was built."""
    return read_embedded()


def read_embedded() -> LineTable:
    """Reads the embedded table without caching it, so that its 11 MB are freed when the node uses another table."""
    table = separate_private(unpack_table(read_data("table.zlib")))
    return replace(table, sources=embedded_sources(), read_layers=embedded_layers)


def embedded_sources() -> Mapping[str, Source]:
    """The sources of the embedded layers, without reading the table."""
    asn, country, _province, western_us, _states = map(source_from_json, manifest()["sources"])
    return {ASN: asn, COUNTRY: country, WESTERN_US: western_us}


def provinces() -> Layer:
    """The embedded layer of provinces.

    It is treated like an imported layer, because adding it moves clients to other servers. A new installation uses it
    from the start; an existing installation gets it with `trunkline lines rebuild`.
    """
    return unpack_layer(read_data("province.xz"))


def all_states() -> Layer:
    """The embedded layer of states. It costs memory, so a table has only the countries of `trunkline lines divide`."""
    return unpack_layer(read_data("states.xz"))


def with_provinces() -> LineTable:
    """The embedded table with the layer of provinces."""
    return unpack_table(read_data("with_provinces.zlib"))


@cache
def embedded_base() -> BaseTable:
    """The embedded layers that lie below imported layers, combined: all embedded layers except `special`."""
    *lower_layers, _special = embedded_layers()
    return BaseTable.of(lower_layers)


@cache
def embedded_layers() -> tuple[Layer, ...]:
    """The embedded layers, the lowest first: country, western_us, asn, supernets, special."""
    country = unpack_layer(read_data(f"{COUNTRY}.xz"))
    western_us = unpack_layer(read_data(f"{WESTERN_US}.xz"))
    asn = unpack_layer(read_data(f"{ASN}.xz"))
    return country, western_us, asn, supernets(), special()


@cache
def manifest() -> Mapping[str, Any]:
    """The manifest of the embedded table: sources, versions, licences, date, counts and SHA-256."""
    manifest: Mapping[str, Any] = json.loads(read_data("manifest.json"))
    return manifest


@cache
def listed_networks() -> dict[str, Facts]:
    """The facts from the curated lists, by AS number as text: a carrier and its province, or a cloud vendor.

    The file of cloud vendors gives the evidence for each entry. It omits office networks and uncertain cases.
    """
    carriers = [(row, Facts(row["line"], row["province"])) for row in read_rows("carriers_asn.csv")]
    clouds = [(row, Facts(NO_CARRIER, cloud=row["line"])) for row in read_rows("clouds_asn.csv")]
    return {
        row["asn"]: replace(facts, evidence=f"AS{row['asn']} {row['name']}", asn=row["asn"])
        for row, facts in carriers + clouds
    }


@cache
def supernets() -> Layer:
    """The layer of address blocks that belong to a carrier, regardless of the AS that announces them.

    A block that contains a known resolver also has the province that the resolver serves.
    """
    rows = []
    for row in read_rows("supernets.csv"):
        facts = Facts(row["line"], row["province"], evidence=row["network"])
        rows.append((*parse_network(row["network"]), facts))
    return build_layer(SUPERNETS, rows)


@cache
def special() -> Layer:
    """Special-purpose address blocks: private, local, documentation, multicast, reserved."""
    rows = ((*parse_network(network), Facts(evidence=network)) for network in (*SPECIAL_V4, *SPECIAL_V6))
    return build_layer(SPECIAL, rows)


def read_data(name: str) -> bytes:
    """The content of a data file in the package."""
    return files(__package__).joinpath("data", name).read_bytes()
