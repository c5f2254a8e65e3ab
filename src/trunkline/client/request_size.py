"""Encodes objects as the body of a request, within the size that nodes accept."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from pydantic_core import to_json

from trunkline.client.http import Json
from trunkline.documents.reading.text_length import MAX_BODY, MAX_WRITE
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason, reason_of

Sections = Mapping[str, Sequence[Json]]


@contextmanager
def json_content(sections: Sections) -> Iterator[dict[str, Any]]:
    """The httpx options for a request with these objects. Pydantic encodes them faster than httpx.

    Raises DocumentError if the body is too large for any node, or if the request in the block is refused for its size.
    """
    content = to_json(dict(sections))
    if len(content) > MAX_BODY and "zones" in sections:
        sections = {**sections, "zones": [_with_relative_names(zone) for zone in sections["zones"]]}
        content = to_json(sections)
    if len(content) > MAX_WRITE:
        raise DocumentError([_too_large(sections, MAX_WRITE)])
    try:
        yield {"content": content, "headers": {"Content-Type": "application/json"}}
    except TrunklineError as error:
        if "body_too_large" not in reason_of(error).codes or len(content) <= MAX_BODY:
            raise
        problems = [
            _too_large(sections, MAX_BODY),
            Problem("", "", Reason("larger_for_writers", limit=MAX_WRITE >> 20)),
        ]
        raise DocumentError(problems) from None


def _too_large(sections: Sections, limit: int) -> Problem:
    """A zone cannot be applied in parts, so it gets another remedy."""
    for zone in sections.get("zones", ()):
        if len(to_json({"zones": [zone]})) > limit:
            remedy = Reason("split_zone", zone=str(zone.get("name")))
            return Problem("", "", Reason("zone_too_large", limit=limit >> 20, remedy=remedy))
    return Problem("", "", Reason("documents_too_large", limit=limit >> 20))


def _with_relative_names(zone: Json) -> Json:
    """The same zone in fewer bytes. Zone files are read with absolute names, which repeat the name of the zone."""
    match zone:
        case {"name": str(origin), "records": list(records)}:
            suffix = f".{origin.removesuffix('.')}"
            return {**zone, "records": [_with_relative_name(record_set, suffix) for record_set in records]}
    return zone


def _with_relative_name(record_set: Json, suffix: str) -> Json:
    """A name stays absolute if it would be misread, or would look like one whose final dot was forgotten."""
    match record_set:
        case {"name": str(name)} if name.endswith(f"{suffix}.") and "\\" not in name and "@" not in name:
            relative = name.removesuffix(f"{suffix}.")
            is_clear = not f".{relative}".lower().endswith((suffix, "."))
            return {**record_set, "name": relative} if is_clear else record_set
    return record_set
