"""Records that belong to a line, with optional weights: how Chinese providers steer users."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from trunkline.providers.conversion import DEFAULT, Conversion, Group, Server, with_endpoint

ANSWERS = ("A", "AAAA", "CNAME")
"""The types that can depend on the line here."""


@dataclass(frozen=True, slots=True)
class LineRecord:
    """One record. `data` is in the notation of zone files; `weight` is None if it has none."""

    name: str
    type: str
    data: str
    line: str = DEFAULT
    ttl: int | None = None
    weight: int | None = None


NAME_LAST = ("CNAME", "DNAME", "MX", "NS", "PTR", "SRV")
"""Types whose data end with a domain name."""


def absolute_data(type: str, data: str, priority: object = None) -> str:
    """The data of a record as in a zone file: with its priority, and names with a final dot."""
    if type in NAME_LAST and not data.endswith("."):
        data = f"{data}."
    return f"{priority or 0} {data}" if type == "MX" else data


def add_line_records(
    records: Iterable[LineRecord], conversion: Conversion, weighted: Mapping[tuple[str, str, str], bool] | None = None
) -> None:
    """Adds the records of all names. `weighted` says for which names, types and lines the weights are in use; without
    it they are where they differ."""
    by_name: dict[str, dict[str, list[LineRecord]]] = defaultdict(lambda: defaultdict(list))
    for one in records:
        by_name[one.name][one.type].append(one)
    for name, types in by_name.items():
        answers = {type: types.pop(type) for type in ANSWERS if type in types}
        for type, found in types.items():
            _add_others(name, type, found, conversion)
        groups = {type: _groups(name, found, conversion, weighted or {}) for type, found in answers.items()}
        aliases = groups.pop("CNAME", [])
        ttls = {type: min((one.ttl for one in found if one.ttl), default=None) for type, found in answers.items()}
        if not groups:
            conversion.steer(name, "CNAME", ttls.get("CNAME"), aliases)
        for type, own in groups.items():
            conversion.steer(name, type, ttls[type], _without_taken_lines(own, aliases))


def _add_others(name: str, type: str, records: Sequence[LineRecord], conversion: Conversion) -> None:
    """Records of other types are the same for everybody here."""
    usual = [one for one in records if one.line == DEFAULT]
    if lines := sorted({one.line for one in records if one.line != DEFAULT}):
        conversion.decide(
            name, f"has {type} records of its own on {', '.join(lines)}: after the import, all lines get the same"
        )
    chosen = usual or [one for one in records if one.line == lines[0]]
    conversion.record(name, type, chosen[0].ttl, [one.data for one in chosen])


def _groups(
    name: str,
    records: Sequence[LineRecord],
    conversion: Conversion,
    weighted: Mapping[tuple[str, str, str], bool],
) -> list[Group]:
    """One group for each set of servers, with all its lines."""
    by_line: dict[str, list[LineRecord]] = defaultdict(list)
    for one in records:
        by_line[one.line].append(one)
    groups: dict[Group, list[str]] = {}
    for line, found in by_line.items():
        if group := _group(name, found, conversion, weighted.get((name, found[0].type, line))):
            groups.setdefault(group, []).append(line)
    return [Group(group.servers, tuple(lines), group.policy) for group, lines in groups.items()]


def _group(name: str, records: Sequence[LineRecord], conversion: Conversion, is_weighted: bool | None) -> Group | None:
    weights = [1 if one.weight is None else one.weight for one in records]
    if is_weighted is None:
        is_weighted = len(set(weights)) > 1
    servers = []
    for one, weight in zip(records, weights, strict=True):
        if is_weighted and weight == 0:
            conversion.decide(name, f"{one.data} has the weight 0, which is never answered: left out")
            continue
        try:
            servers.append(with_endpoint(Server(one.data, weight if is_weighted else 1)))
        except ValueError as error:
            conversion.decide(name, f"left out on the line {one.line}: {error}")
    return Group(tuple(servers), policy="weight" if is_weighted else "round_robin") if servers else None


def _without_taken_lines(own: Sequence[Group], aliases: Sequence[Group]) -> list[Group]:
    """The addresses of a name, and its CNAMEs on other lines."""
    taken = {line for group in own for line in group.lines}
    others = [(group, tuple(line for line in group.lines if line not in taken)) for group in aliases]
    return [*own, *(Group(group.servers, lines, group.policy) for group, lines in others if lines)]
