"""The line table of the package, and its sources. `scripts/build_line_table.py` creates both."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from importlib.resources import files
from typing import Any

from trunkline.lines.compose import ASN, COUNTRY, BaseTable
from trunkline.lines.layer import Layer, Source, source_from_json
from trunkline.lines.lists import special, supernets
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.table_file import unpack_layer, unpack_table


@cache
def embedded() -> LineTable:
    """The embedded table: its layers, composed when the package was made."""
    return read_embedded()


def read_embedded() -> LineTable:
    """The same without a cache. A node must free its 8 MB when it uses another table."""
    table = separate_private(unpack_table(_read("table.zlib")))
    return replace(table, sources=embedded_sources(), read_layers=embedded_layers)


def embedded_sources() -> Mapping[str, Source]:
    """The sources of its layers, without reading the table."""
    return dict(zip((ASN, COUNTRY), map(source_from_json, manifest()["sources"]), strict=True))


@cache
def provinces() -> Layer:
    """The embedded layer of provinces. It is treated like an imported one, because it moves users to other servers:
    new installations begin with it, others get it by `trunkline lines rebuild`."""
    return unpack_layer(_read("province.xz"))


def with_provinces() -> LineTable:
    """The embedded table with that layer."""
    return unpack_table(_read("with_provinces.zlib"))


@cache
def embedded_base() -> BaseTable:
    """The combined layers below imported ones, which is all except special-purpose networks."""
    return BaseTable.of(embedded_layers()[:-1])


@cache
def embedded_layers() -> tuple[Layer, ...]:
    """The embedded layers, the lowest first: country, asn, supernets, special."""
    return unpack_layer(_read(f"{COUNTRY}.xz")), unpack_layer(_read(f"{ASN}.xz")), supernets(), special()


@cache
def manifest() -> Mapping[str, Any]:
    """The manifest of the embedded table: sources, versions, licences, date, counts and SHA-256."""
    manifest: Mapping[str, Any] = json.loads(files(__package__).joinpath("data", "manifest.json").read_text("utf-8"))
    return manifest


def _read(name: str) -> bytes:
    return files(__package__).joinpath("data", name).read_bytes()
