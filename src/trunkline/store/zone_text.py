"""Zones as JSON. One may have 200,000 record sets, for which the usual way would take several times as long.

The texts of large zones are kept, so that after a change of some records only these are written again.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

from trunkline.documents.zones.records import text_of
from trunkline.documents.zones.zone import RECORD_FIELDS, RecordSet, Zone
from trunkline.store.json_object import encode

PIECE: Final = 2000
"""Record sets in a text that is kept."""

MAX_KNOWN: Final = 4
"""Fields of zones whose texts are kept: each may take many megabytes."""

_string = json.encoder.encode_basestring
"""A text in quotes, as JSONEncoder writes it without `ensure_ascii`."""


class _Piece(NamedTuple):
    """Some record sets in a row, and their text."""

    records: Sequence[RecordSet]
    text: str

    def is_at(self, place: int, records: Sequence[RecordSet]) -> bool:
        """Whether these are the same objects. If the first one is, comparing all takes a nanosecond each."""
        return records[place] is self.records[0] and records[place : place + len(self.records)] == self.records


_known: dict[tuple[str, str], Sequence[_Piece]] = {}
"""The last texts, by zone and field."""


def zone_text(zone: Zone) -> str:
    """The same text as `encode` writes for the body of the zone."""
    others = zone.model_dump(mode="json", exclude_defaults=True, exclude={*RECORD_FIELDS})
    fields = {name: [encode({name: value})[1:-1]] for name, value in others.items()}
    fields |= {name: _records(zone, name) for name in RECORD_FIELDS if getattr(zone, name)}
    parts = [part for name in sorted(fields) for part in (",", *fields[name])]
    return "".join(["{", *parts[1:], "}"])  # once, because it may have many megabytes


def zone_of(body: Mapping[str, Any], known: Zone) -> Zone:
    """The zone in a stored body. Only record sets that an earlier version lacks are validated."""
    zone = Zone.model_validate({name: value for name, value in body.items() if name not in RECORD_FIELDS}).compact()
    found = {name: _sets_of(body[name], getattr(known, name)) for name in RECORD_FIELDS if name in body}
    return zone.model_copy(update=found).with_known_records(known)


def _sets_of(bodies: Iterable[Mapping[str, Any]], known: Iterable[RecordSet]) -> tuple[RecordSet, ...]:
    by_text = {text_of(one): one for one in known}
    fields = RecordSet.model_fields.keys()

    def read(body: Mapping[str, Any]) -> RecordSet:
        same = by_text.get((body.get("name", "@"), body.get("type"), body.get("ttl"), tuple(body.get("data", ()))))
        return same if same and body.keys() <= fields else RecordSet.model_validate(body).compact()

    return tuple(map(read, bodies))


def _records(zone: Zone, field: str) -> list[str]:
    """The parts of the text of a field."""
    records: Sequence[RecordSet] = getattr(zone, field)
    if len(records) <= PIECE:
        return [f'"{field}":[', _text(records), "]"]
    key = zone.name, field
    pieces = _known[key] = _pieces(records, _known.pop(key, ()))
    if len(_known) > MAX_KNOWN:
        _known.pop(next(iter(_known)), None)  # another thread may do the same
    return [f'"{field}":[', *[part for one in pieces for part in (",", one.text)][1:], "]"]


def _pieces(records: Sequence[RecordSet], known: Sequence[_Piece]) -> Sequence[_Piece]:
    """The texts of all record sets. Known pieces are used from the first and from the last one on, up to a change."""
    first: list[_Piece] = []
    last: list[_Piece] = []
    begin = 0
    end = len(records)
    for one in known:
        if end - begin < len(one.records) or not one.is_at(begin, records):
            break
        first.append(one)
        begin += len(one.records)
    for one in reversed(known[len(first) :]):
        if end - begin < len(one.records) or not one.is_at(end - len(one.records), records):
            break
        last.append(one)
        end -= len(one.records)
    parts = max((end - begin) // PIECE, 1)
    limits = [begin + (end - begin) * part // parts for part in range(parts + 1)]
    changed = [records[at:to] for at, to in pairwise(limits) if to > at]
    return [*first, *(_Piece(one, _text(one)) for one in changed), *reversed(last)]


def _text(sets: Iterable[RecordSet]) -> str:
    """Fields are in alphabetical order, without those that have their default."""
    return ",".join(
        [
            f'{{"data":[{",".join(map(_string, one.data))}]'
            f"{'' if one.name == '@' else f',{_NAME}{_string(one.name)}'}"
            f'{"" if one.ttl is None else f",{_TTL}{one.ttl}"},"type":{_string(one.type)}}}'
            for one in sets
        ]
    )


_NAME = '"name":'
_TTL = '"ttl":'
