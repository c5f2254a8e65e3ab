"""Warnings about valid zones that probably do not do what the operator expects."""

import re
import unicodedata
from collections.abc import Iterator
from functools import partial
from itertools import chain

import dns.name
import dns.rdatatype
from dns.rdata import Rdata
from dns.rdatatype import RdataType
from dns.rdtypes.ANY.CAA import CAA
from dns.rdtypes.txtbase import TXTBase

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import parse_name, to_text, with_parents
from trunkline.documents.zones.alias import ALIAS, type_from_text
from trunkline.documents.zones.dnssec_records import dnssec_problems, signing_problems
from trunkline.documents.zones.host_warnings import static_aliases
from trunkline.documents.zones.lexer import without_apex_label, without_apex_labels
from trunkline.documents.zones.move_rules import move_warnings
from trunkline.documents.zones.record_data import is_text_type
from trunkline.documents.zones.records import ParsedRecordSet
from trunkline.documents.zones.targets import Doubt, cname_loops, missing_glue, missing_targets, nameserver_problems
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_NETWORK = re.compile(r"(\d+(?:\.\d+){0,2})(?:\.\d+)?")
"""Matches an IPv4 network such as 192.0.2 or 192.0.2.0. Group 1 has the octets, up to three, that name its reverse
zone."""

_TYPOGRAPHIC = re.compile("[\u2010-\u2027\u2032-\u203a\u2212\u3000-\u3002\uff01-\uff5e]")
"""Typographic dashes, quotes, ellipses and full-width forms. They are odd, except beside non-ASCII letters."""

_JOINERS = re.compile("[\u200c\u200d\ufe00-\ufe0f]")
"""Joiners and variation selectors, which are invisible. Some scripts and emojis need them."""

_LIKE_LATIN = re.compile("[\u0370-\u052f]")
"""Greek and Cyrillic letters, many of which look like Latin ones. No real word mixes them with Latin letters."""

_PRINTABLE = re.compile(rb"[ -~]*")
_LOOKS_LIKE_CP1252 = re.compile(rb"(?:[\0-\x7f]|[\x80-\xff](?![\x80-\xff]))*")
"""Matches text without two non-ASCII bytes in a row. If it is not UTF-8, it is probably Windows-1252, which has one
byte for each character."""

_ADDRESS_TYPES = (RdataType.A, RdataType.AAAA)

_CONTEXT_LENGTH = 20
"""A message shows this many characters before an odd character."""


def zone_warnings(zone: Zone, config: Config) -> FieldProblems:
    """All warnings about a zone."""
    origin = parse_name(zone.name)
    parent = config.zone_of(zone.name.partition(".")[2])
    if parent and not parent.contents.delegation_above(origin):
        yield FieldProblem("name", Reason("not_delegated", parent=parent.name, name=zone.name))
    if reverse := _reverse_zone(zone.name):
        yield FieldProblem("name", Reason("zone_is_network", name=zone.name, reverse=reverse))
    is_steered = partial(_is_steered, config)
    yield from chain(
        nameserver_problems(zone.contents, is_steered),
        (problem for problem, names in zone.once(_doubtful_targets) if not any(map(is_steered, names))),
        missing_glue(zone.contents, config.zones.__contains__),
        dnssec_problems(zone.contents, signed=zone.dnssec, moving=zone.move is not None),
        signing_problems(zone, parent, config),
        move_warnings(zone, config.zone_keys.get(zone.name)),
        zone.once(_odd_characters),
        zone.once(_apex_labels),
        zone.once(_several_spf_records),
        _hidden_aliases(zone),
        static_aliases(zone, config),
    )
    if zone.dynamic_records and not zone.updates:
        first_name = to_text(dns.name.from_text(zone.dynamic_records[0].name, origin))
        yield FieldProblem("dynamic_records", Reason("dynamic_records_without_key", name=first_name))
    kept_serial = config.kept_serials.get(zone.name)
    if kept_serial and zone.soa_serial is not None and not zone.primaries:
        field = zone.contents.sets[origin][RdataType.SOA].field
        yield FieldProblem(field, Reason("serial_not_higher", serial=zone.soa_serial, highest=kept_serial.serial))
    if zone.contents.dnames:
        yield from zone.once(_records_below_dnames)


def _doubtful_targets(zone: Zone) -> Iterator[Doubt]:
    return chain(missing_targets(zone.contents), cname_loops(zone.contents))


def _records_below_dnames(zone: Zone) -> FieldProblems:
    for name, types in zone.contents.sets.items():
        if above := covering_dname(name, zone.contents.dnames):
            first_set = next(iter(types.values()))
            yield FieldProblem(first_set.field, Reason("below_dname", name=to_text(name), above=above))


def _reverse_zone(name: str) -> str:
    """The reverse zone for a network that was written as the name of a zone, such as 192.0.2; "" for other names."""
    octets = _NETWORK.fullmatch(name)
    return ".".join([*reversed(octets[1].split(".")), "in-addr.arpa"]) if octets else ""


def _is_steered(config: Config, name: str) -> bool:
    """Whether an access domain answers for the name, directly or by a wildcard."""
    wildcards = [f"*.{ancestor}" for ancestor in with_parents(name)[1:]]
    owners = [name, *wildcards]
    return any(f"{owner}/{type_}" in config.access_domains for owner in owners for type_ in ANSWERS_WITH)


def covering_dname(name: dns.name.Name, dnames: frozenset[dns.name.Name]) -> str | None:
    """The owner of the DNAME record that answers for `name`, which is the topmost ancestor of `name` in `dnames`. None
    if no ancestor is in `dnames`."""
    parents = (dns.name.Name(name.labels[depth:]) for depth in range(len(name.labels) - 1, 0, -1))
    return next((to_text(parent) for parent in parents if parent in dnames), None)


def odd_character(text: str) -> Reason | None:
    """A warning about the first character that was probably not meant, such as a typographic dash, an invisible
    character, or a Cyrillic letter in a Latin word. None if there is no such character."""
    for index, character in enumerate(text):
        if " " <= character <= "~":
            continue
        before = text[max(0, index - _CONTEXT_LENGTH) : index]
        neighbours = before[-1:] + text[index + 1 : index + 2]
        if _is_odd(character, neighbours):
            title = unicodedata.name(character, "control character").lower()
            code = f"U+{ord(character):04X}"
            return Reason("odd_character", character=code, title=title, position=index + 1, before=before or None)
    return None


def _odd_characters(zone: Zone) -> FieldProblems:
    """A warning for each record set with odd characters in its name or data."""
    for index, raw_set in enumerate(zone.records):
        if raw_set.name.isascii() and "".join(raw_set.data).isascii():
            continue
        is_text = raw_set.type.upper() in ("TXT", "SPF", "CAA")
        texts = (raw_set.name,) if is_text else (raw_set.name, *raw_set.data)  # text data is decoded and checked below
        if "".join(texts).isascii():
            continue
        for text in texts:
            if reason := odd_character(text):
                yield FieldProblem(f"records.{index}", reason)
                break
    for types in zone.contents.sets.values():
        for type_, record_set in types.items():
            if type_ not in _ADDRESS_TYPES and isinstance(record_set.rdatas[0], TXTBase | CAA):
                yield from _odd_characters_in_texts(record_set)


def _odd_characters_in_texts(record_set: ParsedRecordSet) -> FieldProblems:
    for number, rdata in enumerate(record_set.rdatas):
        data = _bytes_of(rdata)
        if _PRINTABLE.fullmatch(data):
            continue
        if reason := odd_character(_decoded(data)):
            yield FieldProblem(f"{record_set.field}.data.{number}", reason)


def _several_spf_records(zone: Zone) -> FieldProblems:
    """Receivers treat that as a permanent error (RFC 7208 section 4.5)."""
    for name, types in zone.contents.sets.items():
        texts = types.get(RdataType.TXT)
        if texts is None or len(texts.wires) == 1:
            continue
        if sum(_bytes_of(rdata).lower().partition(b" ")[0] == b"v=spf1" for rdata in texts.rdatas) > 1:
            yield FieldProblem(texts.field, Reason("several_spf_records", name=to_text(name)))


def _hidden_aliases(zone: Zone) -> FieldProblems:
    """ALIAS records beside A or AAAA records, which take precedence."""
    for name in sorted(zone.contents.alias_owners):
        types = zone.contents.sets[name]
        for type_ in _ADDRESS_TYPES:
            if type_ in types:
                yield FieldProblem(types[ALIAS].field, Reason("alias_hidden", name=to_text(name), type=type_.name))


def _apex_labels(zone: Zone) -> FieldProblems:
    """Warns about longer names with the label @, such as `_sip._tls.@`. That label is read as the zone's name."""
    for index, raw_set in enumerate(zone.records):
        name = without_apex_label(raw_set.name)
        if name != raw_set.name:
            yield FieldProblem(f"records.{index}.name", Reason("apex_label", given=raw_set.name, name=name))
        for number, data in enumerate(raw_set.data):
            corrected_data = without_apex_labels(data)
            if corrected_data != data and not is_text_type(type_from_text(raw_set.type)):
                yield FieldProblem(
                    f"records.{index}.data.{number}", Reason("apex_label", given=data, name=corrected_data)
                )


def _bytes_of(rdata: Rdata) -> bytes:
    return rdata.value if isinstance(rdata, CAA) else b"".join(rdata.strings)  # type: ignore[attr-defined]


def _decoded(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError:
        return data.decode("cp1252" if _LOOKS_LIKE_CP1252.fullmatch(data) else "utf-8", "ignore")


def _is_odd(character: str, neighbours: str) -> bool:
    if _TYPOGRAPHIC.match(character) or _JOINERS.match(character):
        return not any(map(_is_foreign_letter_or_symbol, neighbours))
    if _LIKE_LATIN.match(character):
        return any(neighbour.isascii() and neighbour.isalpha() for neighbour in neighbours)
    return unicodedata.category(character) in ("Cf", "Zs", "Zl", "Zp", "Cc")  # format, separator or control


def _is_foreign_letter_or_symbol(character: str) -> bool:
    return not character.isascii() and (character.isalpha() or unicodedata.category(character) == "So")
