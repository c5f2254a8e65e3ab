"""Converts zone files (RFC 1035 section 5) to zone documents, and back.

The result has the records, names and TTLs that BIND would load. Entries that BIND ignores are skipped with a warning,
and so are non-standard entries in the exports of other servers.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass

import dns.exception
import dns.name
import dns.rdata
from dns.rdatatype import RdataType

from trunkline.documents.reading.text_length import MAX_VALUE
from trunkline.documents.values.dns_name import normalize_hosted_name
from trunkline.documents.zones.reader import ZoneReader
from trunkline.documents.zones.records import read_records, text_of
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.targets import nameserver_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason, reason_of

_TABLE = re.compile(r'\s*+("[^"\n]*"|[^,;"\n]+)(,("[^"\n]*"|[^,"\n]*)){2,}$', re.MULTILINE)
"""Matches a first line with at least three values separated by commas."""

HAS_ALIASES = Reason("file_has_aliases")

Include = Callable[[str], tuple[str, str]]
"""File name in $INCLUDE → its name for error messages, and its text. Raises ValueError if it may not be read."""


@dataclass(frozen=True, slots=True)
class ZoneFile:
    """A parsed zone file; `locations` has file and line of each record set."""

    zone: Zone
    locations: tuple[str, ...]
    warnings: tuple[Problem, ...]


def read_zone_file(
    text: str, origin: str, location: str, include: Include | None = None, *, is_whole: bool = True
) -> ZoneFile:
    """Parses a zone file; raises DocumentError with file and line.

    Without `include`, $INCLUDE is refused. Most problems, such as records next to a CNAME, are found later, when the
    zone document is checked.

    If `is_whole` is true, name servers without an address are refused here, because the later check only warns about
    them. Otherwise they are accepted, because their addresses may be among the zone's other records.
    """
    try:
        name = normalize_hosted_name(origin)
    except ValueError as error:
        raise DocumentError([Problem(location, "", reason_of(error))]) from None
    reader = ZoneReader(dns.name.from_text(name), include or _refuse_include)
    try:
        reader.read(text, location)
    except DocumentError:
        if _TABLE.match(text, endpos=MAX_VALUE):
            raise DocumentError([Problem(location, "", Reason("zone_is_table"))]) from None
        raise
    zone = Zone(name=name, records=reader.record_sets())
    if not zone.records:  # a zone without records would keep its stored records when it is applied
        is_foreign = any(warning.reason.code == "outside_zone_skipped" for warning in reader.warnings())
        reason = Reason("records_of_other_zone", zone=name) if is_foreign else Reason("no_ns_records", zone=name)
        raise DocumentError([Problem(location, "", reason)])
    locations = reader.locations()
    excerpt = read_records(name, zone.ttl, reader.sets_of_name_servers())
    is_in_doubt = is_whole and any(nameserver_problems(excerpt))  # only then are all records parsed again
    problems = list(nameserver_problems(zone.contents)) if is_in_doubt else []
    if problems:
        raise DocumentError([Problem(locations[_index(problem.field)], "", problem.reason) for problem in problems])
    return ZoneFile(zone, locations, reader.warnings())


def write_zone_file(zone: Zone) -> str:
    """A zone file with absolute names, in canonical order (RFC 4034 section 6.1), the SOA record first.

    Records from dynamic updates are comments, so that an import does not make them records of the document.
    """
    lines = [f"$ORIGIN {zone.own_contents.origin.to_text()}"]
    if zone.own_contents.alias_owners:
        lines.append(f"; {HAS_ALIASES}")
    for name, types in sorted(zone.own_contents.sets.items()):
        for type_ in sorted(types, key=lambda type_: (type_ != RdataType.SOA, type_)):
            head = f"{name.to_text()} {types[type_].ttl} IN {type_.name}"
            lines += [f"{head} {rdata.to_text()}" for rdata in types[type_].rdatas]
    if zone.dynamic_records:
        lines.append("; from dynamic updates:")
    for record_set in zone.dynamic_records:
        ttl = zone.ttl if record_set.ttl is None else record_set.ttl
        lines += [f"; {record_set.name} {ttl} IN {record_set.type} {data}" for data in record_set.data]
    return "\n".join(lines) + "\n"


def export_warning_in(text: str) -> Reason | None:
    """Why other name servers refuse a file from `write_zone_file`; None if it has only standard records."""
    return HAS_ALIASES if f"\n; {HAS_ALIASES}\n" in text else None


def keep_fields(zone: Zone, present: Zone) -> Zone:
    """The stored zone `present` with the records of `zone`. `zone` comes from a zone file, so it has only records.

    If only notation and order of the record sets differ, the result is the stored document, so nothing changes.
    """
    if _has_same_records(zone, present):
        return present
    return with_records(present, zone.records)


def _has_same_records(zone: Zone, stored: Zone) -> bool:
    """Whether both have the same records with the same TTLs; `zone` is from a zone file.

    If the stored zone came from a file too, equal records have equal text. So the texts are compared first, because
    parsing a large zone is slow.
    """
    if len(zone.records) != len(stored.records):
        return False
    if set(map(text_of, zone.records)) == set(map(text_of, stored.records)):
        return True
    is_from_file = all(record_set.ttl is not None and record_set.name.endswith(".") for record_set in stored.records)
    # Non-ASCII characters may be stored as escapes, so the notation may differ.
    has_non_ascii = any(not text.isascii() for record_set in zone.records for text in record_set.data)
    if is_from_file and not has_non_ascii:
        return False
    return _parsed_sets(zone) == _parsed_sets(stored)


def _parsed_sets(zone: Zone) -> dict[tuple[dns.name.Name, RdataType], tuple[int, tuple[dns.rdata.Rdata, ...]]]:
    """The TTL and data of each record set. The order of the data matters, because it is the order in answers."""
    sets = zone.own_contents.sets
    return {
        (name, type_): (record_set.ttl, record_set.rdatas)
        for name, types in sets.items()
        for type_, record_set in types.items()
    }


def _index(field: str) -> int:
    """The index of the record set in a field such as records.3.data.0."""
    return int(field.split(".")[1])


def _refuse_include(name: str) -> tuple[str, str]:
    raise ValueError(Reason("include_refused"))
