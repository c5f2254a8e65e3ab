"""What all routes under /v1 have in common: a token with the right role, no unknown parameters, the same error format.

An unknown parameter is an error, because a misspelled filter would otherwise return everything.
"""

from collections.abc import AsyncIterator, Callable, Collection, Iterable, Iterator, Mapping, Set
from functools import partial
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request
from fastapi.dependencies.models import Dependant
from fastapi.routing import APIRoute
from starlette.routing import BaseRoute, compile_path

from trunkline.api.access import Caller
from trunkline.api.audit import audit_change
from trunkline.api.errors import ERROR_RESPONSES
from trunkline.control.roles import ADMINS, Principal, refusal
from trunkline.documents.reading.read import suggest_similar
from trunkline.documents.role import Role
from trunkline.errors import DocumentError, Forbidden, Problem
from trunkline.reasons.reason import Reason

PREFIX = "/v1"

FORWARDED_BY_REPLICAS = frozenset({"POST /nodes/promote"})
"""Admin routes that replicas forward, and which therefore accept a replica's token too. If such a request is refused,
the error names only the role admin."""

MAX_SHOWN_NAME = 80
"""An error shows at most this many characters of the name of an unknown parameter."""

JSON = "application/json"

Audit = Callable[..., AsyncIterator[None]]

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

    Routers are not nested with `include_router`. FastAPI would then build each route again at the start, which takes a
    third of the node's start time, and once more during the first request.
    """

    def __init__(self, *tags: str) -> None:
        super().__init__(prefix=PREFIX, tags=[*tags], responses=ERROR_RESPONSES, route_class=LateRoute)

    def add[F: Callable[..., Any]](
        self,
        route: str,
        roles: Set[Role],
        summary: str,
        body: Body | None = None,
        *,
        teams: bool = False,
        team_refusal: str = "route_of_all_teams",
        audit: Audit | Literal["if it changes"] | None = "if it changes",
        **options: Any,
    ) -> Callable[[F], F]:
        """The decorator for a route such as "GET /status". `options` are passed on to FastAPI.

        The caller must have one of the `roles`. That is checked before the body is read; which objects the caller may
        write is checked later, by `submit`. `body` describes the request body for OpenAPI.

        Operators of teams may use the routes that are open to viewers, and also the routes with `teams`. A route with
        `teams` must limit these operators to what their teams own, as `submit` does. Other routes refuse them with the
        reason code `team_refusal`.

        By default, requests are in the audit log if the route may change something, which means that it is not a GET
        and is closed to viewers. To log them differently, pass another dependency as `audit`. To log nothing, pass
        None; that is meant for the messages that nodes and agents exchange all the time.
        """

        async def require_role(caller: Caller) -> None:
            if _admits(caller, roles, teams=teams):
                return
            if caller.role in roles:
                raise Forbidden(Reason(team_refusal, name=caller.name, teams=caller.teams))
            raise refusal(caller, ADMINS if route in FORWARDED_BY_REPLICAS else roles)

        method, path = route.split()
        role_names = [role for role in Role if role in roles]
        openapi_extra = options.pop("openapi_extra", {}) | {"x-roles": role_names}
        if teams:
            openapi_extra["x-teams"] = True
        if body:
            openapi_extra["requestBody"] = partial(request_body, body)  # LateRoute calls it when the route is built
        guards = [Depends(require_role), Depends(refuse_unknown)]
        if isinstance(audit, str):
            may_change = method != "GET" and Role.VIEWER not in roles
            audit = audit_change if may_change else None
        if audit:
            guards.insert(0, Depends(audit, scope="function"))
        return self.api_route(
            path, methods=[method], summary=summary, dependencies=guards, openapi_extra=openapi_extra, **options
        )


def _admits(caller: Principal, roles: Collection[Role], *, teams: bool) -> bool:
    if caller.is_team_operator:
        return teams or Role.VIEWER in roles
    return caller.role in roles


def allowed_routes(routes: Iterable[BaseRoute], caller: Principal) -> tuple[str, ...]:
    """The routes under /v1 that the caller may use, each as method and path, such as "GET /status"."""
    allowed_names = []
    for route in routes:
        if isinstance(route, LateRoute) and _admits(caller, route.roles, teams=route.admits_teams):
            path = route.path_format.removeprefix(PREFIX)
            allowed_names += [f"{method} {path}" for method in route.methods or ()]
    return tuple(allowed_names)


def schema_reference(model: type) -> dict[str, str]:
    """A reference to the schema of a type. OpenAPI defines that schema only if some response has the type."""
    return {"$ref": f"#/components/schemas/{model.__name__}"}


def request_body(body: Body) -> dict[str, Any]:
    schemas = body() if callable(body) else body
    return {"required": True, "content": {media_type: {"schema": schema} for media_type, schema in schemas.items()}}


class LateRoute(APIRoute):
    """A route that is not built until its first request arrives, or the OpenAPI document is requested.

    Building all routes would take half of a node's start time and a fifth of its memory, and most nodes use few of
    them.

    A value in `openapi_extra` may be a function, which is called when the route is built.
    """

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        self._options = options
        # Set only the attributes that are needed to list routes and to match a path. Reading any other attribute builds
        # the route; see `__getattr__`.
        self.path = path
        self.endpoint = endpoint
        self.methods = set(options["methods"] or ["GET"])
        self.include_in_schema: bool = options["include_in_schema"]
        self.path_regex, self.path_format, self.param_convertors = compile_path(path)
        extra = options["openapi_extra"] or {}
        self.roles: list[Role] = extra.get("x-roles", [])
        self.admits_teams: bool = extra.get("x-teams", False)

    def __getattr__(self, name: str) -> Any:
        """Builds the route when an attribute is read that is not set yet."""
        # `app` exists once the route is built, so then the attribute really is missing.
        if name == "_options" or "app" in vars(self):
            raise AttributeError(name)
        extra = self._options["openapi_extra"] or {}
        extra = {part: content() if callable(content) else content for part, content in extra.items()}
        options: dict[str, Any] = {**self._options, "openapi_extra": extra}
        super().__init__(self.path, self.endpoint, **options)
        return getattr(self, name)


async def refuse_unknown(request: Request) -> None:
    """Raises DocumentError if the query has unknown parameters. For each, the error suggests the most similar known
    name."""
    route: APIRoute = request.scope["route"]
    known_names = tuple(dict.fromkeys(_query_parameter_names(route.dependant)))
    problems = [
        _unknown_parameter(name, known_names) for name in dict.fromkeys(request.query_params) if name not in known_names
    ]
    if problems:
        raise DocumentError(problems)


def _query_parameter_names(dependant: Dependant) -> Iterator[str]:
    yield from (field.alias for field in dependant.query_params)
    for dependency in dependant.dependencies:
        yield from _query_parameter_names(dependency)


def _unknown_parameter(name: str, known_names: tuple[str, ...]) -> Problem:
    reason = Reason("unknown_parameter")
    if known_names:
        reason = reason.with_remedy(suggest_similar(name, known_names))
    return Problem("query", name[:MAX_SHOWN_NAME], reason)
