"""Records that belong to a line, with optional weights: how Chinese providers steer users."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from trunkline.lines.catalogue import DEFAULT
from trunkline.providers.answers import Group, Server, Steering, normalize_server
from trunkline.providers.conversion import Conversion

STEERED_TYPES = ("A", "AAAA", "CNAME", "ALIAS")
"""The record types that can depend on the line in trunkline."""


@dataclass(frozen=True, slots=True)
class LineRecord:
    """One record. `data` is in the notation of zone files; `weight` is None if it has none."""

    name: str
    type: str
    data: str
    line: str = DEFAULT
    ttl: int | None = None
    weight: int | None = None


TYPES_ENDING_IN_NAME = ("ALIAS", "CNAME", "DNAME", "MX", "NS", "PTR", "SRV")
"""Types whose data end with a domain name."""


def absolute_data(type: str, data: str, priority: object = None) -> str:
    """The data of a record as in a zone file: with its priority, and names with a final dot."""
    if type in TYPES_ENDING_IN_NAME and not data.endswith("."):
        data = f"{data}."
    return f"{priority or 0} {data}" if type == "MX" else data


def add_line_records(
    records: Iterable[LineRecord], conversion: Conversion, weighted: Mapping[tuple[str, str, str], bool] | None = None
) -> None:
    """Adds the records of all names.

    `weighted` says, by name, type and line, whether the weights are in use. Where it has no entry, weights are in use
    if they differ.
    """
    by_name: dict[str, dict[str, list[LineRecord]]] = defaultdict(lambda: defaultdict(list))
    for record in records:
        by_name[record.name][record.type].append(record)
    for name, by_type in by_name.items():
        steered = {type: by_type.pop(type) for type in STEERED_TYPES if type in by_type}
        for type, record_set in by_type.items():
            _add_unsteered(name, type, record_set, conversion)
        _add_steered(name, steered, conversion, weighted or {})


def _add_steered(
    name: str,
    records: Mapping[str, Sequence[LineRecord]],
    conversion: Conversion,
    weighted: Mapping[tuple[str, str, str], bool],
) -> None:
    """Adds the A, AAAA, ALIAS and CNAME records of `name`; `records` has them by type.

    A line gets its A or AAAA records, or else its ALIAS records, or else its CNAMEs.
    """
    if not records:
        return
    groups = {type: _groups(name, record_set, conversion, weighted) for type, record_set in records.items()}
    if records.keys() == {"CNAME"}:
        conversion.steer(name, "CNAME", _lowest_ttl(records["CNAME"]), Steering(groups["CNAME"]))
        return
    aliases = groups.get("ALIAS", [])
    cnames = groups.get("CNAME", [])
    has_addresses = "A" in records or "AAAA" in records
    for type in ("A", "AAAA"):
        if type not in records and has_addresses:
            # The name has only the other address type. Do not answer this type from ALIAS or CNAME records: the lines
            # that have their own A or AAAA records would get those answers too.
            is_apex = name in conversion.zones
            if aliases or (cnames and is_apex):
                conversion.note(name, f"has addresses beside host names: after the import, it has no {type} records")
            continue
        flattened = [group.flattened(type) for group in aliases]
        with_aliases = _fill_free_lines(groups.get(type, []), flattened)
        merged = _fill_free_lines(with_aliases, cnames)
        conversion.steer(name, type, _lowest_ttl(records.get(type) or records["ALIAS"]), Steering(merged))


def _lowest_ttl(records: Iterable[LineRecord]) -> int | None:
    return min((record.ttl for record in records if record.ttl), default=None)


def _add_unsteered(name: str, type: str, records: Sequence[LineRecord], conversion: Conversion) -> None:
    """Adds records of a type that is the same for all clients in trunkline."""
    other_lines = sorted({record.line for record in records if record.line != DEFAULT})
    if other_lines:
        conversion.note(
            name, f"has {type} records of its own on {', '.join(other_lines)}: after the import, all lines get the same"
        )
    has_default_line = any(record.line == DEFAULT for record in records)
    chosen_line = DEFAULT if has_default_line else other_lines[0]
    chosen = [record for record in records if record.line == chosen_line]
    conversion.record(name, type, chosen[0].ttl, [record.data for record in chosen])


def _groups(
    name: str,
    records: Sequence[LineRecord],
    conversion: Conversion,
    weighted: Mapping[tuple[str, str, str], bool],
) -> list[Group]:
    """One group for each set of servers, with all its lines."""
    by_line: dict[str, list[LineRecord]] = defaultdict(list)
    for record in records:
        by_line[record.line].append(record)
    groups: dict[Group, list[str]] = {}
    for line, on_line in by_line.items():
        is_weighted = weighted.get((name, on_line[0].type, line))
        if group := _group(name, on_line, conversion, is_weighted):
            groups.setdefault(group, []).append(line)
    return [Group(group.servers, tuple(lines), group.policy) for group, lines in groups.items()]


def _group(name: str, records: Sequence[LineRecord], conversion: Conversion, is_weighted: bool | None) -> Group | None:
    weights = [1 if record.weight is None else record.weight for record in records]
    if is_weighted is None:
        is_weighted = len(set(weights)) > 1
    servers = []
    for record, weight in zip(records, weights, strict=True):
        if is_weighted and weight == 0:
            conversion.note(name, f"{record.data} has the weight 0, which is never answered: left out")
            continue
        server = Server(record.data, weight if is_weighted else 1)
        try:
            servers.append(normalize_server(server))
        except ValueError as error:
            conversion.note(name, f"left out on the line {record.line}: {error}")
    return Group(tuple(servers), policy="weight" if is_weighted else "round_robin") if servers else None


def _fill_free_lines(preferred: Sequence[Group], hosts: Sequence[Group]) -> list[Group]:
    """Returns `preferred`, plus each group of `hosts` limited to the lines that `preferred` does not cover."""
    taken_lines = {line for group in preferred for line in group.lines}
    groups = list(preferred)
    for group in hosts:
        if free_lines := tuple(line for line in group.lines if line not in taken_lines):
            groups.append(replace(group, lines=free_lines))
    return groups
