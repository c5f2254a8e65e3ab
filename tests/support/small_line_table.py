"""Reduces the embedded line table for the processes that tests start.

Nodes and line table jobs handle 950,000 ranges in about a second each time, and most of these ranges are places of
small networks, which no test of a process asks for. Carriers stay complete. Tests of the embedded table itself, and
those that start `trunkline` as users do, use all of it.
"""

from array import array
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import cache
from ipaddress import ip_address
from itertools import compress
from operator import sub
from unittest.mock import patch

from trunkline.lines import embedded
from trunkline.lines.compose import COUNTRY, BaseTable, compose
from trunkline.lines.layer import Layer, build_layer
from trunkline.lines.ranges import Ranges
from trunkline.lines.states import STATES
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.western_us import WESTERN_US

CLIENTS = ("8.8.8.8", "2001:da8::1")
"""Addresses in small ranges whose countries tests ask for."""

_unpack_complete = embedded.unpack_layer


def use_small_table() -> None:
    """Makes this process use the small table. Call this before the table is loaded."""
    assert embedded.embedded_layers.cache_info().currsize == embedded.embedded.cache_info().currsize == 0
    embedded.unpack_layer = _unpack_small
    embedded.unpack_table = _compose_small


@contextmanager
def small_table_in_jobs() -> Iterator[None]:
    """During the block, line table jobs of this process and its forks build on the small table."""
    layers = tuple(map(_reduced, embedded.embedded_layers()))
    base = BaseTable.of(layers[:-1])
    table = separate_private(compose(layers, embedded.manifest()["version"], base))
    states = cache(lambda: _reduced(embedded.all_states()))
    with (
        patch("trunkline.line_tables.worker.all_states", states),
        patch.multiple("trunkline.line_tables.worker", embedded=lambda: table, embedded_base=lambda: base),
        patch("trunkline.line_tables.generation.embedded_layers", lambda: layers),
    ):
        yield


def _unpack_small(packed: bytes) -> Layer:
    return _reduced(_unpack_complete(packed))


def _reduced(layer: Layer) -> Layer:
    if layer.name not in (COUNTRY, WESTERN_US, STATES):
        return layer
    v4_size, v6_size = (1 << 14, 1 << 31) if layer.name == STATES else (1 << 16, 1 << 35)
    large = replace(layer, v4=_large(layer.v4, v4_size), v6=_large(layer.v6, v6_size))
    clients = [layer.find(ip_address(client)) for client in CLIENTS]
    rows = [(entry.first.max_prefixlen, int(entry.first), int(entry.last), entry.facts) for entry in clients]
    return build_layer(layer.name, [*large.rows(), *rows], layer.source)


def _compose_small(packed: bytes) -> LineTable:
    """The table of these layers, in place of the one in the package."""
    return _table(with_provinces=packed == embedded.read_data("with_provinces.zlib"))


@cache
def _table(*, with_provinces: bool) -> LineTable:
    *below, special = embedded.embedded_layers()
    layers = (*below, embedded.provinces(), special) if with_provinces else (*below, special)
    return compose(layers, embedded.manifest()["version"], embedded.embedded_base())


def _large(ranges: Ranges, size: int) -> Ranges:
    """Without ranges below this size: IPv4 addresses, or IPv6 /64 networks. The range before each one grows."""
    typecode, width = ("I", 1) if ranges.bits == 32 else ("Q", 2)
    firsts = ranges.starts[::width]
    inner_sizes = map(sub, firsts[2:], firsts[1:], strict=False)
    is_kept = [True, *(inner_size >= size for inner_size in inner_sizes), True]
    columns = [array(typecode, compress(ranges.starts[column::width], is_kept)) for column in range(width)]
    starts = array(typecode, bytes(len(columns[0]) * width * ranges.starts.itemsize))
    for column, words in enumerate(columns):
        starts[column::width] = words
    return Ranges(ranges.bits, starts, array("I", compress(ranges.classes, is_kept)))
