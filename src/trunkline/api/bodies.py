"""Reads request bodies with a size limit: JSON, text and zone files. Writes responses as JSON."""

import asyncio
import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, replace
from functools import cache
from http import HTTPStatus
from io import BytesIO
from itertools import groupby, islice
from types import GenericAlias
from typing import Any

from fastapi import Request, Response
from pydantic import TypeAdapter
from starlette.exceptions import HTTPException

from trunkline.documents.document import Document
from trunkline.documents.reading.decode import decode, decode_text, decoding_warnings, undecoded_problem
from trunkline.documents.reading.json_errors import json_mistake
from trunkline.documents.reading.json_text import DECODER, has_escaped_surrogate
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.documents.validation.repeats import join_repeats
from trunkline.documents.zones.zone_file import keep_fields, read_zone_file
from trunkline.errors import BadRequest, Problem
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, Plan

MAX_WARNINGS_OF_KIND = 1000
"""Up to so many are all listed, because the console and programs show the objects that they are about."""

MAX_BYTES_IN_LOOP = 8192
"""A body of up to this size is parsed in the event loop, because handing it to a thread would take longer."""

MAX_REPORT_BYTES_IN_LOOP = 300_000
"""The same for reports, which the event loop has to process anyway. A thread would only compete with it."""

BATCH_SIZE = 200
"""How many elements of a long list are encoded in one step. A step takes less than a millisecond."""

ZONE_FILE = "text/dns"
"""The media type of a zone file (RFC 4027)."""

UNCHANGED: dict[int | str, dict[str, Any]] = {304: {"description": "Not changed since If-None-Match"}}
"""How OpenAPI describes the response that `not_modified` returns."""


async def read_bytes(request: Request) -> bytes:
    """Reads the whole body, and keeps it for later calls. A body above its limit gets status 413; if Content-Length
    already shows that, nothing is read."""
    if not hasattr(request.state, "body"):
        request.state.body = await read_limited(request, getattr(request.state, "max_body", MAX_BODY))
    body: bytes = request.state.body
    return body


async def read_limited(request: Request, limit: int) -> bytes:
    """Reads the whole body. A body of more than `limit` bytes gets status 413."""
    declared_length = request.headers.get("content-length", "")
    if declared_length.isdecimal() and int(declared_length) > limit:
        raise too_large(limit)
    chunks: list[bytes] = []
    size = 0
    async for chunk in request.stream():
        size += len(chunk)
        if size > limit:
            raise too_large(limit)
        chunks.append(chunk)
    return b"".join(chunks)


async def take_bytes(request: Request) -> bytes:
    """Reads the whole body, and removes it from the request. So a large body can be freed before a long request
    ends."""
    body = await read_bytes(request)
    request.state.body = b""
    return body


class BodyTooLarge(HTTPException):
    """The body of a request exceeds a limit."""

    def __init__(self, reason: Reason) -> None:
        super().__init__(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, str(reason))
        self.reason = reason


def too_large(limit: int) -> BodyTooLarge:
    """The error for a body of more than `limit` bytes."""
    if limit < MAX_BODY:
        return BodyTooLarge(Reason("body_over_limit", size=limit))
    return BodyTooLarge(Reason("body_too_large", size=limit, mib=limit >> 20))


async def read_json(request: Request) -> Any:
    """The body as JSON, parsed in a thread if it is large; BadRequest names the line and column of an error."""
    return await read_parsed(request, parse_json)


async def read_object(request: Request) -> tuple[Any, list[Problem]]:
    """Like `read_json`, for a route that responds with warnings."""
    return await read_parsed(request, _parse_object)


def _parse_object(body: bytes) -> tuple[Any, list[Problem]]:
    text, warnings = text_with_warnings(body)
    return parse_json_text(text), warnings


async def read_parsed[T](request: Request, parse: Callable[[bytes], T], max_in_loop: int = MAX_BYTES_IN_LOOP) -> T:
    """What `parse` makes of the body. It runs in a thread if the body is large."""
    body = await read_bytes(request)
    return parse(body) if len(body) <= max_in_loop else await asyncio.to_thread(parse, body)


def is_zone_file(request: Request) -> bool:
    """Whether the body is a zone file instead of JSON."""
    media_type, _, _ = request.headers.get("content-type", "").partition(";")
    return media_type.strip().lower() == ZONE_FILE


async def zone_from_file(request: Request, documents: StoreSession, name: str) -> tuple[Document, tuple[Problem, ...]]:
    """Parses the zone file in the body. Returns the zone and warnings. If the zone exists already, the fields that a
    zone file cannot express keep their current values."""
    text = await asyncio.to_thread(decode_text, await read_bytes(request))
    parsed = await asyncio.to_thread(read_zone_file, text, name, "zone file")
    stored_zone = documents.config.zones.get(name)
    zone = await asyncio.to_thread(keep_fields, parsed.zone, stored_zone) if stored_zone else parsed.zone
    return zone, parsed.warnings


def parse_json(body: bytes) -> Any:
    """Parses a body with `parse_json_text`."""
    return parse_json_text(text_of(body))


def parse_json_text(text: str) -> Any:
    """Parses strict JSON (RFC 8259), without NaN, duplicate keys or unpaired surrogates. Raises BadRequest."""
    if not text.strip():
        raise BadRequest(Reason("body_empty"))
    try:
        value = DECODER.decode(text)
        if has_escaped_surrogate(text):
            json.dumps(value, ensure_ascii=False).encode()  # raises for a surrogate without its pair
        return value
    except json.JSONDecodeError as error:
        if mistake := json_mistake(text, is_strict=True):
            line_number, description = mistake
            raise BadRequest(Reason("body_json_mistake", number=line_number, cause=description)) from None
        raise BadRequest(_syntax_error(error)) from None
    except UnicodeEncodeError:
        raise BadRequest(Reason("body_lone_surrogate")) from None
    except RecursionError:
        raise BadRequest(Reason("body_too_deep")) from None
    except ValueError as error:
        raise BadRequest(Reason("body_invalid_json", error=str(error))) from None


def _syntax_error(error: json.JSONDecodeError) -> Reason:
    character = error.doc[error.pos : error.pos + 1]
    if not character:
        return Reason("body_json_ends", number=error.lineno, column=error.colno, error=error.msg)
    given = repr(character)
    return Reason("body_json_unexpected", number=error.lineno, column=error.colno, error=error.msg, character=given)


def text_of(body: bytes) -> str:
    """The text of a body in UTF-8 or UTF-16; BadRequest names the line of an invalid byte."""
    return _valid(decode_text(body))


def text_with_warnings(body: bytes) -> tuple[str, list[Problem]]:
    """Like `text_of`, with a warning if a byte-order mark was removed from a value."""
    decoded = decode(body)
    return _valid(decoded.text), decoding_warnings(decoded, "body")


def _valid(text: str) -> str:
    if problem := undecoded_problem(text, "body"):
        raise BadRequest(problem.located_reason)
    return text


def respond(value: Any, *, status: int = 200, etag: int | str | None = None, shape: Any = None) -> Response:
    """A response with `value` as JSON, for routes that set the status or the ETag. `shape` is the type of the value. It
    is only needed if the class does not say enough, as for `tuple[Write, ...]`."""
    value = _with_joined_warnings(value)
    return json_response(encode(value, type(value) if shape is None else shape), etag, status)


def _with_joined_warnings(value: Any) -> Any:
    if not isinstance(value, Plan | ApplyResult):
        return value
    return replace(value, warnings=join_repeats(value.warnings, MAX_WARNINGS_OF_KIND))


def json_response(body: bytes | memoryview, etag: int | str | None = None, status: int = 200) -> Response:
    """A response with a JSON body. `etag` is usually a revision, and is given without its quotation marks."""
    headers = {} if etag is None else {"ETag": f'"{etag}"'}
    return Response(body, status, headers, media_type="application/json")


async def respond_in_parts(value: Any, *, etag: int | None = None) -> Response:
    """A response with a dataclass that has long lists, such as a plan. The lists are encoded in a thread, and in
    batches: encoding 100,000 elements in one call would block all other threads, and so delay health checks."""
    return json_response(await asyncio.to_thread(encode_in_parts, value), etag)


def encode_in_parts(value: Any) -> bytes:
    """A dataclass as JSON, with its tuples encoded in batches."""
    value = _with_joined_warnings(value)
    body = BytesIO()  # joining the parts would need room for several copies
    body.write(b"{")
    for number, field in enumerate(fields(value)):
        body.write(b'%b"%b":' % (b"," if number else b"", field.name.encode()))
        member = getattr(value, field.name)
        if isinstance(member, tuple):
            body.writelines(json_list(_batches(member)))
        else:
            body.write(encode_in_parts(member) if isinstance(member, Plan) else encode(member, type(member)))
    body.write(b"}")
    return body.getvalue()


def _batches(values: Iterable[Any]) -> Iterator[bytes]:
    """Parts of a JSON list, without brackets."""
    for element_type, elements in groupby(values, type):
        while batch := list(islice(elements, BATCH_SIZE)):
            yield encode(batch, GenericAlias(list, element_type))[1:-1]


def json_list(elements: Iterable[bytes], separator: bytes = b",") -> Iterator[bytes]:
    """The pieces of a JSON list with these encoded elements."""
    yield b"["
    for number, element in enumerate(elements):
        yield from (separator, element) if number else (element,)
    yield b"]"


def encode(value: Any, shape: Any) -> bytes:
    """`value`, of the type `shape`, as JSON."""
    return _adapter(shape).dump_json(value)


def matches_etag(request: Request, etag: int | str) -> bool:
    """Whether If-None-Match says that the client already has the version with this ETag (RFC 9110 section 13.1.2). The
    prefix W/ is ignored, because a proxy may have added it."""
    sent_etags = request.headers.get("if-none-match", "").split(",")
    strong_etags = [sent.strip().removeprefix("W/") for sent in sent_etags]
    return f'"{etag}"' in strong_etags or strong_etags == ["*"]


def not_modified(etag: int | str) -> Response:
    """Status 304: the client's version is current."""
    return Response(status_code=304, headers={"ETag": f'"{etag}"'})


@cache
def _adapter(shape: Any) -> TypeAdapter[Any]:
    return TypeAdapter(shape)
