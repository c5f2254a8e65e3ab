"""Shows the line table: its layers, its coverage of the address space, the lines of a client with the layers that
decided them, and whether known resolvers are on the right lines."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date

from trunkline.control.lookup import line_code, read_parameter
from trunkline.documents.config import Config
from trunkline.line_tables.tables import LineTables
from trunkline.lines.catalogue import DEFAULT, LARGE_CARRIERS, ancestors, canonical, find_line
from trunkline.lines.compose import SPECIAL, LayerMatch, explain_layers
from trunkline.lines.coverage import AddressCount, Coverage
from trunkline.lines.custom_lines import networks_of, top_layer_with_asns
from trunkline.lines.known_resolvers import KnownResolver, check_resolvers
from trunkline.lines.layer import LINE_FIELDS, Facts, Layer, Source
from trunkline.lines.networks import IPAddress, parse_address, parse_network, to_address
from trunkline.lines.province_shares import carrier_shares
from trunkline.results.line_table import (
    ClientLines,
    KnownProvinces,
    LayerStatus,
    LayerValue,
    LineCoverage,
    TableCoverage,
    TableStatus,
    TestedResolver,
)
from trunkline.snapshot.state import EngineState

CUSTOM_LINES = "own lines"
"""The name under which custom lines are listed among the layers."""


def table_status(state: EngineState, tables: LineTables, today: date) -> TableStatus:
    """The layers and size of the line table in use."""
    table = state.compiler.table
    current = tables.current
    imported = current.info.layers if current.info else ()
    layers = []
    for layer in reversed(current.layers):
        source = current.table.sources.get(layer.name, layer.source)
        layers.append(_layer_status(replace(layer, source=source), layer.name in imported, today))
    if custom_layer := _custom_layer_status(current.layers, state.compiled.config):
        layers.insert(0, custom_layer)
    clients = table.client_classes
    return TableStatus(
        version=table.version,
        classes=len(table.classes),
        v4_ranges=len(clients.v4),
        v6_ranges=len(clients.v6),
        layers=tuple(layers),
        made=current.info,
        previous=tables.previous is not None,
        needs_rebuild=current.needs_rebuild,
    )


def table_coverage(state: EngineState, line: str | None = None) -> TableCoverage:
    """The coverage of all lines, or of one line and the lines within it; raises NotFound for an unknown line.

    Call it in a thread: it takes half a second after a change of the table.
    """
    compiler = state.compiler
    config = state.compiled.config
    top_line = DEFAULT if line is None else canonical(line_code(config, line))
    coverage = compiler.coverage
    rows = []
    for code, count in coverage.lines.items():
        if top_line in (code, *ancestors(code)):
            rows.append(_line_coverage(code, count))
    if line and not any(row.line == top_line for row in rows):
        rows.append(_line_coverage(top_line, AddressCount()))
    rows.sort(key=lambda row: (row.line != top_line, -row.v4, -row.v6, row.line))  # `top_line` first, then the largest
    return TableCoverage(
        compiler.table.version,
        coverage.v4,
        coverage.v6,
        coverage.unknown_v4,
        coverage.unknown_v6,
        tuple(rows),
        _known_provinces(coverage, top_line),
    )


def _known_provinces(coverage: Coverage, top_line: str) -> tuple[KnownProvinces, ...]:
    """The shares of all large carriers for `default`; otherwise of the large carrier that the line belongs to."""
    v4_shares = carrier_shares({code: count.v4 for code, count in coverage.lines.items()})
    v6_shares = carrier_shares({code: count.v6 for code, count in coverage.lines.items()})
    return tuple(
        KnownProvinces(carrier, v4_shares.get(carrier, 0.0), v6_shares.get(carrier, 0.0))
        for carrier in LARGE_CARRIERS
        if top_line in (DEFAULT, carrier) or carrier in ancestors(top_line)
    )


def find_client_lines(state: EngineState, tables: LineTables, address: str) -> ClientLines:
    """The lines of an address, and what each layer says about it. Raises DocumentError if the address is invalid."""
    client = read_parameter("address", parse_address, address)
    match = state.compiler.table.find(client)
    layers = tables.current.layers
    layer_matches, facts = explain_layers(layers, client)
    resulting_fields = _known_fields(facts)
    config = state.compiled.config
    values = (
        *_custom_lines_by_network(config, client),
        *_custom_lines_by_asn(config, layers, client),
        *(_layer_value(layer_match, resulting_fields) for layer_match in layer_matches),
    )
    return ClientLines(
        str(client),
        match.lines,
        str(match.first),
        str(match.last),
        resulting_fields,
        values,
        tables.current.needs_rebuild,
    )


def compare_resolvers(state: EngineState, resolvers: Sequence[KnownResolver]) -> tuple[TestedResolver, ...]:
    """Compares the expected lines of these resolvers with those in the table."""
    rows = []
    for check in check_resolvers(state.compiler.table, resolvers):
        resolver = check.resolver
        reason = check.reason
        rows.append(
            TestedResolver(
                resolver.address, resolver.line, resolver.name, check.lines, check.right, str(reason), reason
            )
        )
    return tuple(rows)


def age_in_days(source: Source, today: date) -> int | None:
    """The age of the data; None without a date."""
    try:
        return (today - date.fromisoformat(source.date)).days
    except ValueError:
        return None


def _layer_status(layer: Layer, imported: bool, today: date) -> LayerStatus:
    source = layer.source
    filled_fields = tuple(field for field in LINE_FIELDS if any(getattr(facts, field) for facts in layer.facts))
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
        filled_fields,
        len(layer.v4),
        len(layer.v6),
    )


def _custom_layer_status(layers: Sequence[Layer], config: Config) -> LayerStatus | None:
    lines = config.lines.values()
    if not lines:
        return None
    networks_by_asn = networks_of(layers, {*line.asns for line in lines})
    networks = [parse_network(network) for line in lines for network in line.networks]
    for asn_networks in networks_by_asn.values():
        networks += asn_networks
    count_by_bits = Counter(bits for bits, _, _ in networks)
    return LayerStatus(
        name=CUSTOM_LINES,
        imported=True,
        format="documents",
        file="",
        sha256="",
        date="",
        age_days=None,
        licence="",
        attribution=(),
        speaks_of=("line",),
        v4_ranges=count_by_bits[32],
        v6_ranges=count_by_bits[128],
    )


def _line_coverage(code: str, count: AddressCount) -> LineCoverage:
    line = find_line(code)
    return LineCoverage(
        code, line.parent if line else DEFAULT, count.v4, count.v6, count.v4_prefixes, count.v6_prefixes
    )


def _custom_lines_by_network(config: Config, client: IPAddress) -> Iterator[LayerValue]:
    """Custom lines that match by network, in the order of precedence: the longest prefix first, then by code."""
    matches = []
    for line in config.lines.values():
        for network in line.networks:
            bits, first, last = parse_network(network)
            if bits == client.max_prefixlen and first <= int(client) <= last:
                matches.append((last - first, line.name, to_address(bits, first), to_address(bits, last), network))
    for _, code, first_address, last_address, network in sorted(matches):
        yield LayerValue(CUSTOM_LINES, network, {"line": code}, ("line",), str(first_address), str(last_address))


def _custom_lines_by_asn(config: Config, layers: Sequence[Layer], client: IPAddress) -> Iterator[LayerValue]:
    """Custom lines that match by AS number. They rank below the custom lines that match by network."""
    layer = top_layer_with_asns(layers)
    if not layer:
        return
    entry = layer.find(client)
    for code, line in sorted(config.lines.items()):
        if entry.facts.asn in map(str, line.asns):
            evidence = f"AS{entry.facts.asn}"
            yield LayerValue(CUSTOM_LINES, evidence, {"line": code}, ("line",), str(entry.first), str(entry.last))


def _layer_value(match: LayerMatch, resulting_fields: Mapping[str, str]) -> LayerValue:
    """What one layer contributes to the facts of an address.

    A special-purpose network has no values, and clears all fields. A supernet contributes its carrier, and also the
    country that follows from the carrier.
    """
    entry = match.entry
    values = _known_fields(entry.facts) | {field: resulting_fields[field] for field in match.fields}
    deciding_fields = LINE_FIELDS if match.layer == SPECIAL else match.fields
    evidence = entry.facts.evidence
    if not evidence and entry.facts.asn:
        evidence = f"AS{entry.facts.asn}"
    return LayerValue(match.layer, evidence, values, deciding_fields, str(entry.first), str(entry.last))


def _known_fields(facts: Facts) -> dict[str, str]:
    return {field: getattr(facts, field) for field in LINE_FIELDS if getattr(facts, field)}
