"""Shows the line table: its layers, the lines of a client and which layer decided, how much of the address space it
covers, and whether known resolvers are on the right lines."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date

from trunkline.control.lookup import line_code, read_parameter
from trunkline.documents.config import Config
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical, find_line
from trunkline.lines.compose import SPECIAL, LayerMatch, explain_layers
from trunkline.lines.coverage import AddressCount
from trunkline.lines.custom_lines import networks_of, top_layer_with_asns
from trunkline.lines.known_resolvers import KnownResolver, check_resolvers
from trunkline.lines.layer import LINE_FIELDS, Facts, Layer, Source
from trunkline.lines.networks import IPAddress, parse_address, parse_network, to_address
from trunkline.lines.table import LineTable
from trunkline.node.node import Node
from trunkline.results.line_table import (
    ClientLines,
    LayerStatus,
    LayerValue,
    LineCoverage,
    TableCoverage,
    TableStatus,
    TestedResolver,
)

CUSTOM_LINES = "own lines"
"""The name of the layer of custom lines."""


def table_in_use(node: Node) -> LineTable:
    """The line table that answers are based on, with custom lines."""
    return node.publisher.compiler.table


def table_status(node: Node, today: date) -> TableStatus:
    """The layers and size of the line table in use."""
    table = table_in_use(node)
    current = node.line_tables.current
    imported = current.info.layers if current.info else ()
    layers = [_status(layer, layer.name in imported, today) for layer in reversed(current.layers)]
    if own := _own_status(current.layers, node.publisher.compiled.config):
        layers.insert(0, own)
    clients = table.client_classes
    sizes = len(table.classes), len(clients.v4.classes), len(clients.v6.classes)
    return TableStatus(table.version, *sizes, tuple(layers), current.info, node.line_tables.previous is not None)


def table_coverage(node: Node, line: str | None = None) -> TableCoverage:
    """The coverage of all lines, or of one and those within it; raises NotFound for an unknown line.

    Takes half a second after a change of the table: not for the event loop.
    """
    compiler = node.publisher.compiler
    config = node.publisher.compiled.config
    wanted = DEFAULT if line is None else canonical(line_code(config, line))
    found = compiler.coverage
    rows = [_covered(code, one) for code, one in found.lines.items() if wanted in (code, *ancestors(code))]
    if line and not any(row.line == wanted for row in rows):
        rows.append(_covered(wanted, AddressCount()))
    rows.sort(key=lambda row: (row.line != wanted, -row.v4, -row.v6, row.line))
    return TableCoverage(compiler.table.version, found.v4, found.v6, found.unknown_v4, found.unknown_v6, tuple(rows))


def find_client_lines(node: Node, address: str) -> ClientLines:
    """The lines of an address, and how they came about; raises DocumentError if it is invalid."""
    client = read_parameter("address", parse_address, address)
    match = table_in_use(node).find(client)
    layers = node.line_tables.current.layers
    matches, facts = explain_layers(layers, client)
    known = _fields(facts)
    config = node.publisher.compiled.config
    own = (*_by_network(config, client), *_by_asn(config, layers, client))
    words = (*own, *(_layer_value(one, known) for one in matches))
    return ClientLines(str(client), match.lines, str(match.first), str(match.last), known, words)


def compare_resolvers(node: Node, resolvers: Sequence[KnownResolver]) -> tuple[TestedResolver, ...]:
    """Compares the expected lines of these resolvers with those in the table."""
    results = ((one.resolver, one) for one in check_resolvers(table_in_use(node), resolvers))
    return tuple(
        TestedResolver(known.address, known.line, known.name, one.lines, one.right, str(one.reason), one.reason)
        for known, one in results
    )


def age_in_days(source: Source, today: date) -> int | None:
    """The age of the data; None without a date."""
    try:
        return (today - date.fromisoformat(source.date)).days
    except ValueError:
        return None


def _status(layer: Layer, imported: bool, today: date) -> LayerStatus:
    source = layer.source
    speaks_of = tuple(field for field in LINE_FIELDS if any(getattr(facts, field) for facts in layer.facts))
    return LayerStatus(
        layer.name,
        imported,
        source.format,
        source.file,
        source.sha256,
        source.date,
        age_in_days(source, today),
        source.licence,
        source.attribution,
        speaks_of,
        len(layer.v4),
        len(layer.v6),
    )


def _own_status(layers: Sequence[Layer], config: Config) -> LayerStatus | None:
    lines = config.lines.values()
    if not lines:
        return None
    by_number = networks_of(layers, {asn for line in lines for asn in line.asns})
    networks = [parse_network(network)[0] for line in lines for network in line.networks]
    networks += [bits for pieces in by_number.values() for bits, _, _ in pieces]
    return LayerStatus(
        CUSTOM_LINES, True, "documents", "", "", "", None, "", (), ("line",), networks.count(32), networks.count(128)
    )


def _covered(code: str, one: AddressCount) -> LineCoverage:
    line = find_line(code)
    return LineCoverage(code, line.parent if line else DEFAULT, one.v4, one.v6, one.v4_prefixes, one.v6_prefixes)


def _by_network(config: Config, client: IPAddress) -> Iterator[LayerValue]:
    """Custom lines that match by network, in the order of precedence: the longest prefix first, then by code."""
    found = [
        (bits, last - first, line.name, first, last, network)
        for line in config.lines.values()
        for network in line.networks
        for bits, first, last in (parse_network(network),)
    ]
    for bits, _, code, first, last, network in sorted(found):
        if bits == client.max_prefixlen and first <= int(client) <= last:
            ends = (str(to_address(bits, end)) for end in (first, last))
            yield LayerValue(CUSTOM_LINES, network, {"line": code}, ("line",), *ends)


def _by_asn(config: Config, layers: Sequence[Layer], client: IPAddress) -> Iterator[LayerValue]:
    """Custom lines that match by AS number, which come after those by network."""
    if not (layer := top_layer_with_asns(layers)):
        return
    found = layer.find(client)
    for code, line in sorted(config.lines.items()):
        if found.facts.asn in map(str, line.asns):
            words = f"AS{found.facts.asn}"
            yield LayerValue(CUSTOM_LINES, words, {"line": code}, ("line",), str(found.first), str(found.last))


def _layer_value(matches: LayerMatch, known: Mapping[str, str]) -> LayerValue:
    """Special-purpose networks have no values, and so clear all fields. A supernet has, besides its carrier, the
    country that follows from it."""
    statement = matches.found
    says = _fields(statement.facts) | {field: known[field] for field in matches.fields}
    holds = LINE_FIELDS if matches.layer == SPECIAL else matches.fields
    words = statement.facts.evidence or (statement.facts.asn and f"AS{statement.facts.asn}")
    return LayerValue(matches.layer, words, says, holds, str(statement.first), str(statement.last))


def _fields(facts: Facts) -> dict[str, str]:
    return {field: found for field in LINE_FIELDS if (found := getattr(facts, field))}
