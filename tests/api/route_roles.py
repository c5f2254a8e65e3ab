"""The roles of each route, read without building the route. test_openapi.py compares them with the description."""

from collections.abc import Mapping
from functools import cache

from trunkline.api.app import ROUTERS
from trunkline.api.router import PREFIX
from trunkline.documents.role import Role


@cache
def roles_by_route() -> Mapping[str, frozenset[Role]]:
    """For every route under /v1 that needs a token, such as "GET /status"."""
    routes = [route for router in ROUTERS for route in router.routes]
    return {
        f"{method} {route.path_format.removeprefix(PREFIX)}": frozenset(route.roles)
        for route in routes
        if route.path.startswith(PREFIX) and route.include_in_schema and route.roles
        for method in route.methods
    }
