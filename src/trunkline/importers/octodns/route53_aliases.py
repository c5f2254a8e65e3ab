"""The type Route53Provider/ALIAS: a name that answers one type of query as another name does."""

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.documents.values.dns_name import normalize_name
from trunkline.importers.answers import Group, Server, Steering
from trunkline.importers.conversion import Conversion, full_name
from trunkline.importers.octodns.values import host_name, values_key
from trunkline.importers.settings import Settings, Unusable

TYPE = "Route53Provider/ALIAS"

SERVICE_TTL = 60
"""Seconds; the TTL with which Route 53 answers for a service of AWS."""

Key = tuple[str, str]
"""A name and a record type."""


@dataclass(frozen=True, slots=True)
class Alias:
    """The target of an alias, and the record that it is written in."""

    target: str
    is_in_zone: bool
    record: Settings


def read_aliases(name: str, zone: str, record: Settings) -> dict[Key, Alias]:
    """The aliases in a record. A target is relative to the zone, unless it has a final dot or a hosted zone."""
    record.skip("ttl")  # an alias has the TTL of its target
    aliases = {}
    for value in record.children(values_key(record, TYPE)):
        written = host_name(value.text("name", ""))
        is_absolute = bool(value.text("hosted-zone-id", "")) or written.endswith(".")
        target = normalize_name(written) if is_absolute else full_name(written, zone)
        is_in_zone = f".{target}".endswith(f".{zone}")
        aliases[name, value.text("type")] = Alias(target, is_in_zone, record)
    if not aliases:
        raise Unusable("it has no value")
    return aliases


def add_aliases(aliases: Mapping[Key, Alias], records: Mapping[Key, Settings], conversion: Conversion) -> None:
    """Adds the aliases, after all other `records` have been added."""
    resolved: dict[Key, Alias] = {}
    for name, type in aliases:
        with conversion.reading(name, f"the alias for {type}"):
            conversion.saw(name, type)
            aliases[name, type].record.use()
            _add(name, type, _last_alias(name, type, aliases, resolved), records, conversion)


def _last_alias(name: str, type: str, aliases: Mapping[Key, Alias], resolved: dict[Key, Alias]) -> Alias:
    """The end of a chain of aliases. `resolved` keeps the results, so that a long chain is followed once."""
    path = {name}
    alias = aliases[name, type]
    while alias.is_in_zone and (alias.target, type) in aliases:
        if alias.target in path:
            raise Unusable("it leads to a loop of aliases")
        path.add(alias.target)
        alias = resolved.get((alias.target, type)) or aliases[alias.target, type]
    resolved.update({(step, type): alias for step in path})
    return alias


def _add(name: str, type: str, alias: Alias, records: Mapping[Key, Settings], conversion: Conversion) -> None:
    target = alias.target
    if (name, type) in records:
        raise Unusable(f"the name also has {type} records")
    if not alias.is_in_zone:
        if type not in ("A", "AAAA"):
            raise Unusable(f"only addresses can be taken from {target}", f"add the {type} records of that name")
        server = Server(target).flattened(type)
        conversion.steer(name, type, SERVICE_TTL, Steering([Group((server,))]))
        return
    if (target, type) in conversion.steered:
        conversion.steer(name, type, *conversion.steered[target, type])
    elif (target, type) in conversion.records:
        conversion.record(name, type, *conversion.records[target, type])
    else:
        raise Unusable(f"its target {target} has no {type} records")
    if (target, type) in records:
        records[target, type].use()
    if target in conversion.differences:
        conversion.differs(name, f"it is an alias for {target}, which is listed", "correct both alike")
