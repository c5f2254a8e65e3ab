"""Converts between zones and their JSON. A zone may have 200,000 record sets, for which Pydantic would be too slow.

The text of a large zone is cached in chunks. After a change of some records, only their chunks are encoded or parsed.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

from trunkline.documents.former_defaults import former_defaults
from trunkline.documents.zones.records import text_of
from trunkline.documents.zones.zone import RECORD_FIELDS, RecordSet, Zone
from trunkline.store.contract import Body
from trunkline.store.json_object import JsonObject, encode, fields_of
from trunkline.store.text_parts import find_part

CHUNK_SIZE: Final = 2000
"""The number of record sets that a new chunk should have. A chunk may have up to twice as many."""

MAX_CACHED_FIELDS: Final = 4
"""A zone has its record sets in the RECORD_FIELDS. The chunks of at most this many such fields are cached, in all
zones together. One field may take many megabytes."""

_PLACEHOLDER: Final = "NaN"
"""Replaces each unchanged chunk in the text that is given to `json.loads`. For this JSON constant, `json.loads` calls
`parse_constant`, which puts the chunk back. No stored text contains the constant."""

_quoted = json.encoder.encode_basestring
"""Puts a text in quotes, as JSONEncoder does without `ensure_ascii`."""


class _Chunk(NamedTuple):
    """Consecutive record sets, and their JSON texts joined by commas."""

    records: Sequence[RecordSet]
    text: str


_cached_chunks: dict[tuple[str, str], Sequence[_Chunk]] = {}
"""The most recently used chunks, by the zone's name and the name of the field that has the record sets."""


def zone_text(zone: Zone) -> str:
    """The JSON text of a zone, equal to what `encode` writes for its body."""
    settings = zone.model_dump(mode="json", exclude_defaults=True, exclude={*RECORD_FIELDS})
    for name, absent in former_defaults(Zone).items():
        settings[name] = getattr(zone, name)
        if settings[name] == absent:
            del settings[name]
    record_fields = [field for field in RECORD_FIELDS if getattr(zone, field)]
    pieces = ["{"]  # joined only once, because the text may have many megabytes
    for field in sorted([*settings, *record_fields]):
        if field in settings:
            pieces.append(encode({field: settings[field]})[1:-1])  # without the braces
        else:
            pieces.append(f'"{field}":[')
            for chunk in _chunks_of(zone, field):
                pieces += [chunk.text, ","]
            pieces[-1] = "]"  # replaces the last comma
        pieces.append(",")
    pieces[-1] = "}"  # replaces the last comma
    return "".join(pieces)


def zone_of(body: Body, earlier: Zone) -> Zone:
    """The zone in a stored body. Only the record sets that its `earlier` version lacks are validated."""
    if isinstance(body, JsonObject):
        fields, unmatched_record_sets = _parse_changed_chunks(body, earlier)
    else:
        fields = body
        unmatched_record_sets = [*earlier.records, *earlier.dynamic_records]
    reusable = {text_of(record_set): record_set for record_set in unmatched_record_sets}
    settings = {field: value for field, value in fields.items() if field not in RECORD_FIELDS}
    records = {field: _record_sets(fields[field], reusable) for field in RECORD_FIELDS if field in fields}
    zone = Zone.model_validate(Zone.with_former_defaults(settings)).compact()
    return zone.model_copy(update=records).with_known_records(earlier)


def _parse_changed_chunks(body: JsonObject, earlier: Zone) -> tuple[Mapping[str, Any], Sequence[RecordSet]]:
    """Parses the body, except for the unchanged chunks of the `earlier` version, which appear as _Chunk objects.

    Returns the fields of the body, and the record sets of the earlier chunks that were not found in the text.
    """
    text = body.text
    chunks = [chunk for field in sorted(RECORD_FIELDS) for chunk in _chunks_of(earlier, field)]
    matched_chunks: list[_Chunk] = []
    unmatched_record_sets: list[RecordSet] = []
    texts_between_chunks: list[str] = []
    position = 0
    skipped_length = 0
    for chunk in chunks:
        start = find_part(chunk.text, text, position, skipped_length)
        if start < 0:
            unmatched_record_sets += chunk.records
            skipped_length += len(chunk.text)
            continue
        matched_chunks.append(chunk)
        texts_between_chunks.append(text[position:start])
        position = start + len(chunk.text)
        skipped_length = 0
    texts_between_chunks.append(text[position:])
    chunks_to_insert = iter(matched_chunks)
    try:
        short_text = _PLACEHOLDER.join(texts_between_chunks)
        fields = json.loads(short_text, parse_constant=lambda _: next(chunks_to_insert))
    except ValueError, StopIteration:  # the text is damaged; `fields_of` raises the proper error
        fields = fields_of(body)
    return fields, unmatched_record_sets


def _record_sets(items: Iterable[Any], reusable: Mapping[Any, RecordSet]) -> tuple[RecordSet, ...]:
    """The record sets in a list of chunks and JSON objects. Record sets in `reusable` are not validated again."""
    known_fields = RecordSet.model_fields.keys()
    record_sets: list[RecordSet] = []
    for item in items:
        if isinstance(item, _Chunk):
            record_sets += item.records
            continue
        content = (item.get("name", "@"), item.get("type"), item.get("ttl"), tuple(item.get("data", ())))
        if content in reusable and item.keys() <= known_fields:
            record_sets.append(reusable[content])
        else:
            record_sets.append(RecordSet.if_plain(item) or RecordSet.model_validate(item).compact())
    return tuple(record_sets)


def _chunks_of(zone: Zone, field: str) -> Sequence[_Chunk]:
    """All record sets of a field, in chunks."""
    records: Sequence[RecordSet] = getattr(zone, field)
    if len(records) <= CHUNK_SIZE:
        return list(_new_chunks(records))
    key = (zone.name, field)
    chunks = list(_reuse_chunks(records, _cached_chunks.pop(key, ())))
    _cached_chunks[key] = chunks
    for oldest in list(_cached_chunks)[:-MAX_CACHED_FIELDS]:
        _cached_chunks.pop(oldest, None)  # another thread may have removed it already
    return chunks


def _reuse_chunks(records: Sequence[RecordSet], cached: Sequence[_Chunk]) -> Iterator[_Chunk]:
    """All record sets in chunks. Cached chunks whose record sets are unchanged are reused; the others are new."""
    # Small chunks are not reused, so that they merge with the record sets that are added next to them.
    by_first_record = {id(chunk.records[0]): chunk for chunk in cached if len(chunk.records) >= CHUNK_SIZE // 2}
    changed_from = 0
    index = 0
    while index < len(records):
        chunk = by_first_record.get(id(records[index]))
        # This comparison is fast: unchanged record sets are the same objects, and take a nanosecond each.
        if chunk and records[index : index + len(chunk.records)] == chunk.records:
            yield from _new_chunks(records[changed_from:index])
            yield chunk
            index += len(chunk.records)
            changed_from = index
        else:
            index += 1
    yield from _new_chunks(records[changed_from:])


def _new_chunks(records: Sequence[RecordSet]) -> Iterator[_Chunk]:
    if not records:
        return
    count = max(len(records) // CHUNK_SIZE, 1)
    boundaries = [len(records) * index // count for index in range(count + 1)]
    for start, stop in pairwise(boundaries):
        yield _Chunk(records[start:stop], _records_text(records[start:stop]))


def _records_text(records: Iterable[RecordSet]) -> str:
    """The JSON objects of the record sets, with their fields in alphabetical order and without defaults."""
    texts = []
    for record_set in records:
        data = ",".join(map(_quoted, record_set.data))
        name = "" if record_set.name == "@" else f',"name":{_quoted(record_set.name)}'
        ttl = "" if record_set.ttl is None else f',"ttl":{record_set.ttl}'
        texts.append(f'{{"data":[{data}]{name}{ttl},"type":{_quoted(record_set.type)}}}')
    return ",".join(texts)
