"""Compresses the messages with reports, which agents and nodes exchange all the time."""

import gzip
import re
import zlib

from fastapi import Request, Response

from trunkline.api.bodies import json_response, read_parsed, too_large
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import BadRequest
from trunkline.reasons.reason import Reason

_GZIP_FORMAT = 31
"""The value of zlib's parameter wbits for gzip."""

MAX_GZIP_BYTES_IN_LOOP = 30_000
"""Enough for some hundred reports, which take a millisecond. A thread's result would wait for a busy loop."""

_ACCEPTS_GZIP = re.compile(r"(^|,)\s*gzip\s*(,|$)", re.IGNORECASE)


async def accept_gzip(request: Request) -> None:
    """Decompresses the body, if needed, for those that read it later."""
    if request.headers.get("content-encoding", "").lower() == "gzip":
        request.state.body = await read_parsed(request, _decompress, MAX_GZIP_BYTES_IN_LOOP)


def _decompress(body: bytes) -> bytes:
    stream = zlib.decompressobj(_GZIP_FORMAT)
    try:
        content = stream.decompress(body, MAX_BODY + 1)
    except zlib.error:
        raise BadRequest(Reason("body_invalid_gzip")) from None
    if len(content) > MAX_BODY:
        raise too_large(MAX_BODY)
    if not stream.eof or stream.unused_data:
        raise BadRequest(Reason("body_invalid_gzip"))
    return content


def compressed_response(request: Request, body: bytes) -> Response:
    """A response with a JSON body, which is compressed if the client accepts gzip."""
    if not _ACCEPTS_GZIP.search(request.headers.get("accept-encoding", "")):
        return json_response(body)
    response = json_response(gzip.compress(body, zlib.Z_DEFAULT_COMPRESSION))
    response.headers["Content-Encoding"] = "gzip"
    return response
