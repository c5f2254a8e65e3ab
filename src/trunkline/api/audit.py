"""Adds the details of an HTTP request to its entry in the audit log."""

from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager

from fastapi import Request
from fastapi.exceptions import RequestValidationError
from starlette.exceptions import HTTPException

from trunkline.api.access import Caller
from trunkline.api.errors import client_address
from trunkline.documents.role import Role
from trunkline.reasons.reason import text
from trunkline.runtime.audit import Entry, Event, audited


@contextmanager
def audited_request(request: Request, event: Event) -> Iterator[Entry]:
    """Like `audited`, but also records the request, its client and its caller.

    The query string may hold anything, so only its parameter `why` is logged.
    """
    with audited(event) as entry:
        entry.client = client_address(request) or None
        entry.request = f"{request.method} {request.scope['path']}"
        entry.why = request.query_params.get("why") or None
        request.state.audit_entry = entry
        try:
            yield entry
        except RequestValidationError:
            entry.end_with("refused", text("a parameter is missing or invalid"))
            raise
        except HTTPException as error:
            entry.end_with("refused", text(error.detail))
            raise


async def audit_change(request: Request) -> AsyncIterator[None]:
    """Audits a request that changes something. It is the route's first dependency, so that all refusals are logged."""
    with audited_request(request, "change"):
        yield


async def audit_login(request: Request) -> AsyncIterator[None]:
    """Like `audit_change`, for a login with a token, or the confirmation of a terminal."""
    with audited_request(request, "sign_in"):
        yield


async def audit_sign_out(request: Request) -> AsyncIterator[None]:
    """Like `audit_change`, for a sign-out."""
    with audited_request(request, "sign_out"):
        yield


async def audit_secrets(request: Request, caller: Caller) -> AsyncIterator[None]:
    """Audits a request for the store's contents with all secrets, unless a replica sends it, as it does all day."""
    if caller.role is Role.REPLICA:
        yield
        return
    with audited_request(request, "read_secrets") as entry:
        caller.sign(entry)
        yield
