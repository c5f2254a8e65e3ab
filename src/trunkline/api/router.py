"""What all routes under /v1 have in common: a token with the right role, no unknown parameters, the same error format.

A misspelled filter must not return everything, so an unknown parameter is an error.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from typing import Annotated, Any, TypeVar

from fastapi import APIRouter, Depends, Query, Request
from fastapi.dependencies.models import Dependant
from fastapi.routing import APIRoute
from starlette.routing import BaseRoute, compile_path

from trunkline.api.access import Caller
from trunkline.api.errors import ERROR_RESPONSES
from trunkline.control.roles import ADMINS, refusal
from trunkline.documents.reading.read import nearest
from trunkline.documents.token import Role
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

F = TypeVar("F", bound=Callable[..., Any])

PREFIX = "/v1"

FORWARDED_BY_REPLICAS = frozenset({"POST /nodes/promote"})
"""Admins' requests that replicas forward to other nodes. A refusal of these suggests only an admin's token."""

JSON = "application/json"

Schemas = Mapping[str, Any]
"""The JSON schema of a request body, by media type."""

Body = Schemas | Callable[[], Schemas]
"""The schemas of a request body, or a function that builds them when the OpenAPI document is requested."""

MAX_TIME = 253_402_300_799.0
"""The end of the year 9999, in seconds since the epoch."""

Seconds = Annotated[float | None, Query(ge=0, le=MAX_TIME, allow_inf_nan=False)]
"""A time, in seconds since the epoch."""

Revision = Annotated[int, Query(ge=0, le=2**53 - 1)]
Contains = Annotated[str | None, Query(max_length=200)]


class V1Router(APIRouter):
    """Routes under /v1.

    Routers are not nested: FastAPI would build each route again, which takes a third of the node's start time, and
    again during the first request.
    """

    def __init__(self, *tags: str) -> None:
        super().__init__(prefix=PREFIX, tags=[*tags], responses=ERROR_RESPONSES, route_class=LateRoute)

    def add(
        self, route: str, roles: Set[Role], summary: str, body: Body | None = None, **options: Any
    ) -> Callable[[F], F]:
        """The decorator for a route such as "GET /status". `options` are passed on to FastAPI.

        The `roles` are checked before the body is read; `submit` checks which objects they may write. `body` describes
        the request for OpenAPI.
        """

        async def require_role(caller: Caller) -> None:
            if caller.role not in roles:
                raise refusal(caller, ADMINS if route in FORWARDED_BY_REPLICAS else roles)

        method, path = route.split()
        role_names = [role for role in Role if role in roles]
        extra = options.pop("openapi_extra", {}) | {"x-roles": role_names}
        if body:
            extra["requestBody"] = lambda: _request_body(body() if callable(body) else body)
        guards = [Depends(require_role), Depends(refuse_unknown)]
        return self.api_route(
            path, methods=[method], summary=summary, dependencies=guards, openapi_extra=extra, **options
        )


def allowed_routes(routes: Iterable[BaseRoute], role: Role) -> tuple[str, ...]:
    """The routes under /v1 that the role may use, each as method and path, such as "GET /status"."""
    allowed = []
    for route in routes:
        if isinstance(route, LateRoute) and role in route.roles:
            path = route.path_format.removeprefix(PREFIX)
            allowed += [f"{method} {path}" for method in route.methods or ()]
    return tuple(allowed)


def schema_reference(model: type) -> dict[str, str]:
    """A reference to the schema of a type. OpenAPI defines that schema only if some response has the type."""
    return {"$ref": f"#/components/schemas/{model.__name__}"}


def _request_body(schemas: Schemas) -> dict[str, Any]:
    return {"required": True, "content": {media_type: {"schema": schema} for media_type, schema in schemas.items()}}


class LateRoute(APIRoute):
    """A route that FastAPI builds with its first request, or for the OpenAPI document.

    Building all routes would take half of a node's start time and a fifth of its memory, and most nodes use few of
    them.

    A value in `openapi_extra` may be a function, which is called when the route is built.
    """

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        self._options = options
        # Only the attributes that lists of routes and `matches` read are set. Reading any other builds the route.
        self.path = path
        self.endpoint = endpoint
        self.methods = set(options["methods"] or ["GET"])
        self.include_in_schema: bool = options["include_in_schema"]
        self.path_regex, self.path_format, self.param_convertors = compile_path(path)
        extra = options["openapi_extra"] or {}
        self.roles: list[Role] = extra.get("x-roles", [])

    def __getattr__(self, name: str) -> Any:
        """Builds the route when an attribute is read that is not set yet."""
        if name == "_options" or "app" in vars(self):  # a route that is built has `app`
            raise AttributeError(name)
        extra = self._options["openapi_extra"]
        extra = {part: content() if callable(content) else content for part, content in extra.items()}
        options: dict[str, Any] = {**self._options, "openapi_extra": extra}
        super().__init__(self.path, self.endpoint, **options)
        return getattr(self, name)


async def refuse_unknown(request: Request) -> None:
    """Raises DocumentError with each unknown parameter and the most similar known one."""
    route: APIRoute = request.scope["route"]
    known = tuple(dict.fromkeys(_names(route.dependant)))
    problems = [_unknown(name, known) for name in dict.fromkeys(request.query_params) if name not in known]
    if problems:
        raise DocumentError(problems)


def _names(dependant: Dependant) -> Iterator[str]:
    yield from (field.alias for field in dependant.query_params)
    for dependency in dependant.dependencies:
        yield from _names(dependency)


def _unknown(name: str, known: tuple[str, ...]) -> Problem:
    reason = Reason("unknown_parameter")
    return Problem("query", name[:80], reason.with_remedy(nearest(name, known)) if known else reason)
