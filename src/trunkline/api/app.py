"""The FastAPI application: all routes, and the description for OpenAPI."""

import asyncio
from secrets import token_hex

from fastapi import FastAPI, Request, Response
from pydantic_core import to_json

from trunkline import __version__
from trunkline.api import (
    activity,
    agents,
    authority,
    bulk,
    diagnostics,
    doctor,
    documents,
    fail_back,
    health,
    joining,
    line_table,
    logs,
    nodes,
    operations,
    replication,
    resources,
    scenarios,
    servers,
    sharing,
    sign_in,
    status,
    tokens,
    undrain,
    zones,
)
from trunkline.api.errors import AccessLog, translate_errors
from trunkline.api.metrics import Metrics
from trunkline.api.pagination import RowCache, SelectedKeys
from trunkline.api.parts import Parts
from trunkline.api.sign_in_limits import SignInLimits
from trunkline.control.problems import ProblemReader
from trunkline.runtime.memory import Latest

DESCRIPTION = """Authoritative DNS that answers each client on its own carrier's line, with health checks and failover.

A route that has `x-roles` needs a token (`Authorization: Bearer …`) with one of these roles. An object's ETag
is its revision: send it back as `If-Match` to change only the version that you have read, or send `If-None-Match: *`
to create only.

Lists are paged, in order of key: `limit` is the size of a page, and `after` is the last key of the previous page. The
header `X-Total-Count` has the number of all entries, and `Link` has the URL of the next page. An ETag sent back as
`If-None-Match` gets a 304 while nothing has changed.

A write may have an `Idempotency-Key`, such as a random UUID. A repeated request with the same key is executed once and
gets the first response, also after a restart of the node. So a client that got no response can simply repeat it.
Each token has its own keys.

Unknown query parameters are errors.
"""

ROUTERS = (
    health.router,
    zones.router,
    resources.router,
    status.router,
    activity.router,
    documents.router,
    bulk.router,
    diagnostics.router,
    doctor.router,
    line_table.router,
    operations.router,
    authority.public_router,
    authority.router,
    undrain.router,
    fail_back.router,
    logs.router,
    scenarios.router,
    sharing.router,
    servers.router,
    tokens.router,
    sign_in.public_router,
    sign_in.router,
    joining.router,
    joining.public_router,
    agents.router,
    replication.router,
    nodes.router,
)
"""The routers, in the order in which the reference lists them. The order also matters for matching: a zone's name may
contain slashes, so /zones/{name} would swallow /zones/{name}/delegation if it came first."""

OPENAPI_PATH = "/openapi.json"


def create_app(parts: Parts) -> FastAPI:
    """Creates the application for a node. One process may run several applications."""
    app = create_bare_app()
    app.state.node = parts.node
    app.state.members = parts.members
    app.state.dns_client = parts.dns_client
    app.state.announcements = parts.announcements
    app.state.delegations = parts.delegations
    app.state.provider_watch = parts.provider_watch
    app.state.stopping = parts.stopping
    app.state.access_log = AccessLog()
    app.state.is_metrics_address = False
    app.state.has_metrics_address = False
    app.state.metrics = Metrics(parts.node, parts.members, app.state.access_log)
    app.state.sign_in_limits = SignInLimits()
    app.state.process_id = token_hex(4)
    app.state.rows = RowCache()
    app.state.problems = ProblemReader()
    app.state.selected_keys = SelectedKeys()
    app.state.domains_by_zone = Latest()
    return app


def create_bare_app() -> FastAPI:
    """Creates an application with all routes but no node, which is enough to describe the API."""
    app = FastAPI(
        title="trunkline",
        version=__version__,
        description=DESCRIPTION,
        separate_input_output_schemas=False,
        openapi_url=None,  # FastAPI's route would build the description in the event loop
        license_info={"name": "Apache-2.0", "identifier": "Apache-2.0"},
        routes=[*router.routes for router in ROUTERS],
    )
    app.add_route(OPENAPI_PATH, read_description, include_in_schema=False)
    translate_errors(app)
    return app


def create_metrics_app(app: FastAPI) -> FastAPI:
    """Creates the application for the separate metrics address. It serves the metrics and health of the same node,
    without a token.

    As a side effect, the main application `app` requires a token for its metrics from now on, also from loopback.
    """
    metrics_app = FastAPI(title="trunkline", version=__version__, openapi_url=None, routes=health.router.routes)
    metrics_app.add_route(OPENAPI_PATH, read_description, include_in_schema=False)
    for name in ("node", "metrics", "access_log"):
        setattr(metrics_app.state, name, getattr(app.state, name))
    metrics_app.state.is_metrics_address = True
    app.state.has_metrics_address = True
    translate_errors(metrics_app)
    return metrics_app


async def read_description(request: Request) -> Response:
    """The OpenAPI document. The first request builds it in a thread, because that takes seconds."""
    app = request.app
    return Response(await asyncio.to_thread(lambda: to_json(app.openapi())), media_type="application/json")
