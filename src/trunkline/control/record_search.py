"""Searches the records of all zones. It reads their texts, because parsing large zones takes seconds."""

import re
from collections.abc import Iterable, Iterator, Sequence
from heapq import nsmallest
from socket import AF_INET6, inet_ntop, inet_pton

from trunkline.documents.zones.zone import Zone
from trunkline.results.records import FoundRecord, FoundRecords

_ESCAPE = re.compile(r'\\(["\\])')


def find_records(zones: Iterable[Zone], text: str, limit: int) -> FoundRecords:
    """The record sets for which each word is their type, begins their name, or is in their host or a value. Those with
    a word as their whole name or value come first. Call it in a thread."""
    words = [_normal(word.removesuffix(".")) for word in text.casefold().split()]
    found = [record for zone in zones for record in _matching(zone, words)] if words else []

    def rank(record: FoundRecord) -> tuple[bool, str, str]:
        whole = {record.name, record.host, *(_normal(value.casefold()) for value in record.data)}
        return whole.isdisjoint(words), record.name, record.type

    return FoundRecords(tuple(nsmallest(limit, found, key=rank)), len(found))


def _matching(zone: Zone, words: Sequence[str]) -> Iterator[FoundRecord]:
    suffix = f".{zone.name}"
    for record_set in (*zone.records, *zone.dynamic_records):
        given = record_set.name.casefold()
        name = zone.name if given == "@" else given + suffix
        if given.endswith("."):
            name = given[:-1]
        host = "@" if name == zone.name else name.removesuffix(suffix)
        record_type = record_set.type.casefold()
        values = map(_normal, record_set.data) if record_type == "aaaa" else record_set.data
        text = f"{host} {' '.join(values).casefold()}"
        if "\\" in text:  # the console shows texts without their escapes
            text += " " + _ESCAPE.sub(r"\1", text)
        if all(word in text or word == record_type or name.startswith(word) for word in words):
            yield FoundRecord(name, host, record_type.upper(), record_set.data, zone.name)


def _normal(text: str) -> str:
    """An IPv6 address has many spellings."""
    try:
        return inet_ntop(AF_INET6, inet_pton(AF_INET6, text)) if ":" in text else text
    except OSError, ValueError:
        return text
