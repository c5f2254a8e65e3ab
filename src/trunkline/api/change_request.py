"""What all requests that change the configuration have: a caller, a reason, `Idempotency-Key`, and preconditions on the
revision of an object (If-Match and If-None-Match, RFC 9110 section 13.1).

A connection may break after a write but before its response. With a key the client can safely repeat the request: it is
executed once, and gets the same response.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Annotated

from fastapi import Depends, Header, Request

from trunkline.api.access import Caller, ThisNode, Why
from trunkline.api.bodies import read_bytes
from trunkline.control.documents.change import NO_PRECONDITION, Change, Precondition
from trunkline.control.documents.submit import submit
from trunkline.control.tokens import LOCAL, local_name
from trunkline.documents.config import Key
from trunkline.errors import BadRequest
from trunkline.results.documents import ApplyResult
from trunkline.store.contract import IdempotencyKey

RELEVANT_HEADERS = ("content-type", "if-match", "if-none-match")
"""Headers that change what a request does."""

_ETAG = re.compile(r'"(0|[1-9]\d{0,17})"')


async def _read_idempotency_key(
    request: Request,
    node: ThisNode,
    caller: Caller,
    value: Annotated[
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
    if value is None:
        return None
    headers = [request.headers.get(name, "") for name in RELEVANT_HEADERS]
    request_head = "\n".join([request.method, request.url.path, request.url.query, *headers])
    body = await read_bytes(request)

    def key_for(caller_name: str) -> IdempotencyKey:
        return IdempotencyKey.of(value, f"{caller_name}\n{request_head}\n".encode() + body)

    key = key_for(caller.name)
    if caller.name in map(local_name, node.config.nodes):  # a promotion renames the token of the first primary
        return replace(key, former_digest=key_for(LOCAL).digest)
    return key


@dataclass(frozen=True)
class ChangeRequest:
    """A request that changes the configuration."""

    http: Request
    node: ThisNode
    caller: Caller
    idempotency_key: Annotated[IdempotencyKey | None, Depends(_read_idempotency_key)]
    why: Why = ""

    async def submit(self, change: Change, expected: Precondition = NO_PRECONDITION) -> ApplyResult:
        """Makes the change for the caller, with the reason and the idempotency key of the request."""
        reason = self.why or change.reason
        change = replace(change, reason=reason, expected=expected, idempotency_key=self.idempotency_key)
        return await submit(self.node, change, self.caller)

    def precondition_for(self, key: Key) -> Precondition:
        """What the headers require of an object. If-Match takes one ETag from a GET, or `*`. If-None-Match takes only
        `*`. Raises BadRequest for other values."""
        match = self.http.headers.get("if-match")
        none_match = self.http.headers.get("if-none-match")
        if match is not None and none_match is not None:
            raise BadRequest("If-Match and If-None-Match exclude each other: send one")
        if none_match is not None:
            if none_match.strip() != "*":
                raise BadRequest(f"If-None-Match: {none_match} is not supported: send * to create only")
            return Precondition(key=key, object_revision=0)
        if match is None:
            return NO_PRECONDITION
        if match.strip() == "*":
            return Precondition(key=key, must_exist=True)
        etag = _ETAG.fullmatch(match.strip())
        if etag is None:
            raise BadRequest(f'If-Match: {match} is not an ETag of this API: send the one from GET, such as "12", or *')
        return Precondition(key=key, object_revision=int(etag[1]))


Writing = Annotated[ChangeRequest, Depends()]
