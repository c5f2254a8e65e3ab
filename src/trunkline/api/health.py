"""Routes for orchestrators and monitoring, usually without a token: liveness, readiness and metrics."""

import asyncio
from typing import Annotated

from fastapi import APIRouter, Query, Request, Response
from prometheus_client import CONTENT_TYPE_LATEST

from trunkline.api.access import ThisNode, is_from_this_machine, require_reader
from trunkline.api.bodies import respond
from trunkline.api.errors import ErrorBody
from trunkline.control.diagnostics.probe import query_self
from trunkline.control.status import problems
from trunkline.errors import NotReady, TrunklineError
from trunkline.node.node import Node
from trunkline.results.status import Alive, Answering, Ready

router = APIRouter(tags=["health"])


@router.get("/healthz", summary="Liveness")
async def read_life() -> Alive:
    """200 as long as the process responds."""
    return Alive(True)


@router.get(
    "/healthz/dns",
    responses={503: {"model": ErrorBody, "description": NotReady.__doc__}},
    summary="Check the DNS answers",
)
async def read_answering(node: ThisNode) -> Answering:
    """For anycast: 503 if the node gets no answer, or a wrong one, when it queries its own DNS port. A failed store
    does not cause a 503."""
    return Answering(await query_self(node.network, node.answers.publisher))


@router.get(
    "/readyz",
    response_model=Ready,
    responses={503: {"model": Ready}},
    summary="Readiness: whether the node answers DNS queries",
)
async def read_readiness(request: Request, node: ThisNode) -> Response:
    """200 if ready, otherwise 503, both with the reason. A node that answers queries is ready even if another part of
    it does not work. `problems` name zones and servers, so they are listed only for the node's own machine, at its
    address for metrics, and for a token that may read."""
    may_see_problems = await _may_see_problems(request, node)
    readiness = Ready(node.ready, node.because, problems(node) if may_see_problems else (), node.stored.revision)
    return respond(readiness, status=200 if node.ready else 503)


async def _may_see_problems(request: Request, node: Node) -> bool:
    if request.app.state.is_metrics_address or is_from_this_machine(request):
        return True
    try:
        await require_reader(request, node)
    except TrunklineError:  # readiness itself needs no token
        return False
    return True


@router.get("/metrics", response_class=Response, summary="Metrics for Prometheus")
async def read_metrics(
    request: Request,
    all: Annotated[
        bool, Query(description="return the series of each access domain, also if there are more than 10,000")
    ] = False,
) -> Response:
    """Counters and gauges in the Prometheus text format. If there are more than 10,000 access domains, only those that
    are down and those with the most queries have series of their own. It needs a token that may read, except at the
    node's address for metrics, or from the node's own machine if there is no such address."""
    state = request.app.state
    is_open = state.is_metrics_address or (not state.has_metrics_address and is_from_this_machine(request))
    if not is_open:
        await require_reader(request, state.node)
    body = await asyncio.to_thread(state.metrics.text, all_domains=all)
    return Response(body, headers={"Content-Type": CONTENT_TYPE_LATEST})
