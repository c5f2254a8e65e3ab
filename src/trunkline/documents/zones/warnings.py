"""Warnings about valid zones that probably do not do what the operator expects."""

from __future__ import annotations

import re
import unicodedata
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
from trunkline.documents.dns_name import parse_name, to_text, with_parents
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.zones.dnssec_records import dnssec_problems, signing_problems
from trunkline.documents.zones.host_warnings import static_aliases
from trunkline.documents.zones.lexer import without_apex_label, without_apex_labels
from trunkline.documents.zones.record_data import is_text_type
from trunkline.documents.zones.targets import cname_loops, missing_glue, missing_targets, nameserver_problems
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_NETWORK = re.compile(r"(\d+(?:\.\d+){0,2})(?:\.\d+)?")
"""Matches the address of a network. Its first three bytes are the name of a reverse zone, in reverse order."""

_TYPOGRAPHIC = re.compile("[\u2010-\u2027\u2032-\u203a\u2212\u3000-\u3002\uff01-\uff5e]")
"""Dashes, quotes, ellipses and full-width forms. They are normal beside letters of other scripts."""

_JOINERS = re.compile("[\u200c\u200d\ufe00-\ufe0f]")
"""Some scripts and emojis need these characters."""

_LIKE_LATIN = re.compile("[\u0370-\u052f]")
"""Greek and Cyrillic letters, many of which look like Latin ones. No word has both."""

_PRINTABLE = re.compile(rb"[ -~]*")
_ONE_BYTE = re.compile(rb"(?:[\0-\x7f]|[\x80-\xff](?![\x80-\xff]))*")
"""Text that is not UTF-8 and has no two such bytes in a row: probably from Windows, where one is a character."""

_SHOWN_BEFORE = 20
"""Characters before it that a message shows."""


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
        missing_targets(zone.contents, is_steered),
        cname_loops(zone.contents, is_steered),
        missing_glue(zone.contents, config.zones.__contains__),
        dnssec_problems(zone.contents, signed=zone.dnssec),
        signing_problems(zone, parent, config),
        _odd_characters(zone),
        _apex_labels(zone),
        static_aliases(zone, config),
    )
    if zone.dynamic_records and not zone.updates:
        first = to_text(dns.name.from_text(zone.dynamic_records[0].name, origin))
        yield FieldProblem("dynamic_records", Reason("dynamic_records_without_key", name=first))
    if (kept := config.kept_serials.get(zone.name)) and zone.soa_serial is not None and not zone.primaries:
        field = zone.contents.sets[origin][RdataType.SOA].field
        yield FieldProblem(field, Reason("serial_not_higher", serial=zone.soa_serial, highest=kept.serial))
    dnames = zone.contents.dnames
    for name, types in zone.contents.sets.items() if dnames else ():
        if above := above_in(name, dnames):
            field = next(iter(types.values())).field
            yield FieldProblem(field, Reason("below_dname", name=to_text(name), above=above))


def _reverse_zone(name: str) -> str:
    """The reverse zone for a network that was written as the name of a zone, such as 192.0.2; "" for other names."""
    octets = _NETWORK.fullmatch(name)
    return ".".join([*reversed(octets[1].split(".")), "in-addr.arpa"]) if octets else ""


def _is_steered(config: Config, name: str) -> bool:
    """Whether an access domain answers for the name, directly or by a wildcard."""
    names = (name, *(f"*.{above}" for above in with_parents(name)[1:]))
    return any(f"{one}/{type_}" in config.access_domains for one in names for type_ in ANSWERS_WITH)


def above_in(name: dns.name.Name, dnames: frozenset[dns.name.Name]) -> str | None:
    """The highest of these names that encloses this one: its DNAME answers."""
    parents = (dns.name.Name(name.labels[depth:]) for depth in range(len(name.labels) - 1, 0, -1))
    return next((to_text(one) for one in parents if one in dnames), None)


def odd_character(text: str) -> Reason | None:
    """The first odd character, with its place; None if there is none."""
    for place, character in enumerate(text):
        if not " " <= character <= "~" and _is_odd(character, text[:place][-1:], text[place + 1 :][:1]):
            before = text[max(0, place - _SHOWN_BEFORE) : place]
            title = unicodedata.name(character, "control character").lower()
            code = f"U+{ord(character):04X}"
            return Reason("odd_character", character=code, title=title, position=place + 1, before=before or None)
    return None


def _odd_characters(zone: Zone) -> FieldProblems:
    """A warning for each record set with such characters in its name or data."""
    for index, written in enumerate(zone.records):
        is_text = written.type.upper() in ("TXT", "SPF", "CAA")
        texts = (written.name,) if is_text else (written.name, *written.data)
        if not "".join(texts).isascii() and (found := next(filter(None, map(odd_character, texts)), None)):
            yield FieldProblem(f"records.{index}", found)
    for types in zone.contents.sets.values():
        for one in types.values():
            for number, rdata in enumerate(one.rdatas if isinstance(one.rdatas[0], TXTBase | CAA) else ()):
                data = _bytes_of(rdata)
                if not _PRINTABLE.fullmatch(data) and (found := odd_character(_decoded(data))):
                    yield FieldProblem(f"{one.field}.data.{number}", found)


def _apex_labels(zone: Zone) -> FieldProblems:
    """Names with @ as one of their labels, which is read as the name of the zone."""
    for index, written in enumerate(zone.records):
        if (name := without_apex_label(written.name)) != written.name:
            yield FieldProblem(f"records.{index}.name", Reason("apex_label", given=written.name, name=name))
        for number, data in enumerate(written.data):
            if "@" not in data or (meant := without_apex_labels(data)) == data:
                continue
            if not is_text_type(dns.rdatatype.from_text(written.type)):
                yield FieldProblem(f"records.{index}.data.{number}", Reason("apex_label", given=data, name=meant))


def _bytes_of(rdata: Rdata) -> bytes:
    return rdata.value if isinstance(rdata, CAA) else b"".join(rdata.strings)  # type: ignore[attr-defined]


def _decoded(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError:
        return data.decode("cp1252" if _ONE_BYTE.fullmatch(data) else "utf-8", "ignore")


def _is_odd(character: str, before: str, after: str) -> bool:
    is_foreign = any(one > "~" and (one.isalpha() or unicodedata.category(one) == "So") for one in before + after)
    if _TYPOGRAPHIC.match(character) or _JOINERS.match(character):
        return not is_foreign
    if _LIKE_LATIN.match(character):
        return any(one.isascii() and one.isalpha() for one in (before, after))
    return unicodedata.category(character) in ("Cf", "Zs", "Zl", "Zp", "Cc")
