"""Turns trunkline's errors into HTTP responses, which all have the same JSON format. Also logs and counts refused
requests."""

import time
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from ipaddress import ip_address
from typing import Any

from fastapi import FastAPI, Request
from fastapi.exceptions import RequestValidationError
from fastapi.responses import Response
from starlette.exceptions import HTTPException
from starlette.requests import ClientDisconnect
from starlette.routing import Match

from trunkline import errors
from trunkline.api.bodies import BodyTooLarge, encode
from trunkline.documents.reading.secret_values import shown_path
from trunkline.documents.reading.value_errors import value_error
from trunkline.documents.values.ip_text import unmap_ipv4
from trunkline.reasons.reason import Reason, reason_of, text
from trunkline.runtime.logs import LogLimit, log

STATUS: Mapping[type[errors.TrunklineError], HTTPStatus] = {
    errors.DocumentError: HTTPStatus.UNPROCESSABLE_ENTITY,
    errors.LayerRefused: HTTPStatus.UNPROCESSABLE_ENTITY,
    errors.NotFound: HTTPStatus.NOT_FOUND,
    errors.StillReferenced: HTTPStatus.CONFLICT,
    errors.HarmRefused: HTTPStatus.CONFLICT,
    errors.Conflict: HTTPStatus.PRECONDITION_FAILED,
    errors.Unauthorized: HTTPStatus.UNAUTHORIZED,
    errors.Forbidden: HTTPStatus.FORBIDDEN,
    errors.LineTableUnreadable: HTTPStatus.SERVICE_UNAVAILABLE,
    errors.StoreUnreadable: HTTPStatus.SERVICE_UNAVAILABLE,
    errors.NotReady: HTTPStatus.SERVICE_UNAVAILABLE,
    errors.BadRequest: HTTPStatus.BAD_REQUEST,
}
"""The status for each class of errors. A subclass has the status of its base class. All other errors get 500."""

NO_TOKEN = "token_missing"

REFUSALS = (NO_TOKEN, "token_unknown", "token_expired", "role_refused", "token_of_place")
"""The reason codes with which a request is refused for its token."""


@dataclass(frozen=True, slots=True)
class ErrorBody:
    """The name of the error, a sentence, and each problem of an object with its field and remedy.

    `reasons` has the same content as data: one reason for each problem. If there are no problems, it has one reason,
    for the sentence.
    """

    error: str
    message: str
    problems: tuple[errors.Problem, ...] = ()
    reasons: tuple[Reason, ...] = ()


_BODY = {"application/json": {"schema": {"$ref": f"#/components/schemas/{ErrorBody.__name__}"}}}

ERROR_RESPONSES: dict[int | str, dict[str, Any]] = {
    HTTPStatus.REQUEST_ENTITY_TOO_LARGE.value: {"description": "The body has more than 64 MiB.", "content": _BODY},
    **{status.value: {"description": error.__doc__, "content": _BODY} for error, status in STATUS.items()},
    HTTPStatus.CONFLICT.value: {"description": "Others refer to the object, or harm was refused.", "content": _BODY},
}
"""The error responses for OpenAPI. They refer to ErrorBody only by name. If they named the class, FastAPI would build
its schema again for each status of each route, which takes seconds. Only `/healthz/dns` names the class, so that
OpenAPI defines the schema."""


def translate_errors(app: FastAPI) -> None:
    """Installs a handler for every way in which a request can fail."""
    app.add_exception_handler(errors.TrunklineError, _known_error)
    app.add_exception_handler(RequestValidationError, _invalid_parameters)
    app.add_exception_handler(HTTPException, _routing_error)
    app.add_exception_handler(ClientDisconnect, _client_gone)
    app.add_exception_handler(Exception, _internal_error)


async def _known_error(request: Request, error: Exception) -> Response:
    assert isinstance(error, errors.TrunklineError)
    if isinstance(error, errors.Unauthorized | errors.Forbidden):
        request.app.state.access_log.refused(client_address(request), error)
    headers = {"WWW-Authenticate": "Bearer"} if isinstance(error, errors.Unauthorized) else None
    problems = error.problems if isinstance(error, errors.DocumentError) else ()
    reasons = tuple(problem.reason for problem in problems) if problems else (reason_of(error),)
    body = ErrorBody(type(error).__name__, _sentence(error), problems, reasons)
    return _response(_status_of(error), body, headers)


def _status_of(error: errors.TrunklineError) -> HTTPStatus:
    for error_class in type(error).__mro__:
        if error_class in STATUS:
            return STATUS[error_class]
    return HTTPStatus.INTERNAL_SERVER_ERROR


def _sentence(error: errors.TrunklineError) -> str:
    if not isinstance(error, errors.DocumentError) or len(error.problems) < 2:
        return str(error)
    return f"{error.problems[0]}; and {len(error.problems) - 1} more"


async def _invalid_parameters(request: Request, error: Exception) -> Response:
    assert isinstance(error, RequestValidationError)
    return await _known_error(request, errors.DocumentError([*map(_problem, error.errors())]))


def _problem(error: Any) -> errors.Problem:
    """Converts one of Pydantic's errors to a Problem. The first step of its path says where the value came from, such
    as "query"."""
    path = [str(step) for step in error["loc"]]
    source = path[0] if path else ""
    return errors.Problem(source, shown_path(path[1:]), value_error(error))


async def _routing_error(request: Request, error: Exception) -> Response:
    assert isinstance(error, HTTPException)
    status = HTTPStatus(error.status_code)
    if status is HTTPStatus.NOT_FOUND:
        return await _known_error(request, errors.NotFound(Reason("route_not_found", path=request.url.path)))
    cause = error.reason if isinstance(error, BodyTooLarge) else text(error.detail)
    headers = error.headers
    allowed = None
    if status is HTTPStatus.METHOD_NOT_ALLOWED:
        cause = Reason("method_not_allowed")
        allowed = tuple(_methods_at(request))
        headers = {"Allow": ", ".join(allowed)}
    reason = Reason("request_refused", method=request.method, path=request.url.path, cause=cause, methods=allowed)
    return _response(status, error_body("BadRequest", reason), headers)


def _methods_at(request: Request) -> list[str]:
    """The methods that are allowed for the path of the request. The router's own Allow header is incomplete: each
    method has its own route, and the header lists only the method of the first route."""
    methods: set[str] = set()
    for route in request.app.routes:
        match, _ = route.matches(request.scope)
        if match is not Match.NONE:
            methods.update(route.methods)
    return sorted(methods)


async def _client_gone(request: Request, error: Exception) -> Response:
    """Handles a client that has disconnected. Nobody gets this response; it only keeps a traceback out of the log."""
    return await _known_error(request, errors.BadRequest(Reason("body_incomplete")))


async def _internal_error(request: Request, error: Exception) -> Response:
    reason = Reason("request_internal_error", error=type(error).__name__)
    return _response(HTTPStatus.INTERNAL_SERVER_ERROR, error_body("TrunklineError", reason))


def error_body(error: str, reason: Reason) -> ErrorBody:
    """The body for a failure that is not a TrunklineError. `error` is the class that clients raise for it."""
    return ErrorBody(error, str(reason), reasons=(reason,))


def _response(status: HTTPStatus, body: ErrorBody, headers: Mapping[str, str] | None = None) -> Response:
    return Response(encode(body, ErrorBody), status.value, headers, media_type="application/json")


def client_address(request: Request) -> str:
    """The IP address of the client; empty if it is unknown. If a trusted proxy or console forwards the request,
    this is the address of the original client."""
    try:
        return str(unmap_ipv4(ip_address(request.client.host))) if request.client else ""
    except ValueError:
        return ""


class AccessLog:
    """Logs and counts refused requests and logins. The counts are metrics."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._limit = LogLimit(clock)
        self.refusals = Counter(dict.fromkeys(REFUSALS, 0))
        self.logins = 0

    def refused(self, address: str, error: errors.TrunklineError) -> None:
        """Counts a refused request, and logs it if it had a token. The error has the token's name, never its secret."""
        code = reason_of(error).code
        code = "token_expired" if code == "sign_in_expired" else code
        if code not in REFUSALS:
            return
        self.refusals[code] += 1
        if code != NO_TOKEN and self._limit.allows((address, str(error))):
            log.warning(f"refused a request from {address or 'a local client'}: {error}")

    def warn(self, line: str) -> None:
        """Logs a warning, unless it was logged shortly before or there have been too many warnings."""
        if self._limit.allows(line):
            log.warning(line)

    def logged_in(self, address: str, name: str) -> None:
        """Counts and logs a login to the console with the token of that name."""
        self.logins += 1
        log.info(f"login to the console from {address or 'a local client'} with the token {name}")
