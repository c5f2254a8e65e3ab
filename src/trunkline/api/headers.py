"""Headers of writes: If-Match and If-None-Match with document revisions (RFC 9110 section 13.1), and `Idempotency-Key`.

A connection may break after a write but before its response. With a key the client can safely repeat the request: it is
executed once, and gets the same response.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Annotated

from fastapi import Depends, Header, Request

from trunkline.api.access import Caller, CallerName, ThisNode, Why
from trunkline.api.bodies import read_bytes
from trunkline.control.tokens import LOCAL, local_name
from trunkline.errors import BadRequest, Conflict
from trunkline.store.contract import IdempotencyKey

RELEVANT_HEADERS = ("content-type", "if-match", "if-none-match")
"""Headers that change what a request does."""

_TAG = re.compile(r'"(0|[1-9]\d{0,17})"')


async def client_token(
    request: Request,
    node: ThisNode,
    caller: CallerName,
    sent: Annotated[
        str | None,
        Header(
            alias="Idempotency-Key",
            min_length=1,
            max_length=64,
            pattern=r"^[\x20-\x7e]+$",
            description="a unique key for this request, such as a random UUID: repeated with it, it is executed once "
            "and gets the same response; another request with it is a conflict",
        ),
    ] = None,
) -> IdempotencyKey | None:
    """The key, with a digest of everything that distinguishes the request from others; None without a key."""
    if sent is None:
        return None
    headers = [request.headers.get(one, "") for one in RELEVANT_HEADERS]
    request_line = "\n".join([request.method, request.url.path, request.url.query, *headers])
    body = await read_bytes(request)

    def token_of(name: str) -> IdempotencyKey:
        return IdempotencyKey.of(sent, f"{name}\n{request_line}\n".encode() + body)

    if caller in map(local_name, node.config.nodes):  # a promotion renames the token of the first primary
        return replace(token_of(caller), former_digest=token_of(LOCAL).digest)
    return token_of(caller)


IdempotencyKeyHeader = Annotated[IdempotencyKey | None, Depends(client_token)]


@dataclass(frozen=True)
class WriteRequest:
    """What the requests that change documents have in common."""

    request: Request
    node: ThisNode
    caller: Caller
    token: IdempotencyKeyHeader
    why: Why = ""


Sent = Annotated[WriteRequest, Depends()]


def expected_revision(request: Request, present: int, what: str) -> int | None:
    """The revision that the document must be at: 0 if it must not exist, None for any.

    `present` is its current revision, 0 if it does not exist. If-Match takes one ETag from a GET, or `*`; If-None-Match
    only `*`. Raises BadRequest for other values, Conflict if `*` is not met.
    """
    match = request.headers.get("if-match")
    none_match = request.headers.get("if-none-match")
    if match is not None and none_match is not None:
        raise BadRequest("If-Match and If-None-Match exclude each other: send one")
    if none_match is not None:
        if none_match.strip() != "*":
            raise BadRequest(f"If-None-Match: {none_match} is not supported: send * to create only")
        return 0
    if match is None:
        return None
    if tag := _TAG.fullmatch(match.strip()):
        return int(tag[1])
    if match.strip() != "*":
        raise BadRequest(f'If-Match: {match} is no ETag of this API: send the one from GET, such as "12", or *')
    if not present:
        raise Conflict(f"{what} does not exist, as If-Match: * requires: leave out the header to create it")
    return present
