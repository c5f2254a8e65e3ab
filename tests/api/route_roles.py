"""The roles of each route, as OpenAPI describes them."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from trunkline.api.app import create_app
from trunkline.api.router import PREFIX
from trunkline.documents.role import Role


@cache
def roles_by_route() -> Mapping[str, frozenset[Role]]:
    """For every route under /v1, such as "GET /status"."""
    paths = create_app(None).openapi()["paths"]  # type: ignore[arg-type]  # the description needs no node
    return {
        f"{method.upper()} {path.removeprefix(PREFIX)}": frozenset(map(Role, route["x-roles"]))
        for path, routes in paths.items()
        if path.startswith(PREFIX)
        for method, route in routes.items()
    }
