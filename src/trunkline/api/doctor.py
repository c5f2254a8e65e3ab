"""Routes of `trunkline doctor`: list the gaps, accept one, and end an acceptance."""

import asyncio
from typing import Annotated

from fastapi import Query, Request

from trunkline.api.access import ThisNode
from trunkline.api.change_request import Writing
from trunkline.api.nodes import members_of
from trunkline.api.router import V1Router
from trunkline.control.doctor import accept_gaps, read_installation, reopen_gap
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.health.web.symptoms import FAILS_EVERYWHERE
from trunkline.impact.gaps.installation import Installation
from trunkline.impact.gaps.rules import RULES, examine, is_gap
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.doctor import AcceptanceChanged, Checkup

router = V1Router("diagnostics")

GapId = Annotated[
    str,
    Query(
        min_length=1,
        max_length=1000,
        description="the id of a gap, or a code for all gaps of that rule",
        examples=["one_name_server"],
    ),
]


@router.add("GET /doctor", VIEWERS, "List the gaps that stand between this installation and production")
async def read_checkup(
    request: Request,
    node: ThisNode,
    full: Annotated[
        bool, Query(description="query the parents and name servers of all zones, and search all objects")
    ] = False,
) -> Checkup:
    """Each gap has its consequence and remedy. Without `full`, no query is sent: the last results of delegations are
    used, and more than 1,000 objects are not searched for weak points and warnings. `unchecked` says what is left out.
    """
    installation = await _installation(request, node, search=full, query=full)
    return await asyncio.to_thread(examine, installation)


@router.add("PUT /doctor/accepted", OPERATORS, "Accept a gap")
async def accept(
    request: Writing,
    gap: GapId,
    also: Annotated[tuple[str, ...], Query(description="a code to accept in the same write; can be repeated")] = (),
) -> AcceptanceChanged:
    """`why` is required. The gap no longer counts, on any node. The status is 404 if there is no such gap."""
    why = request.why.strip()
    if not why:
        raise DocumentError([Problem("query", "why", Reason("acceptance_needs_reason"))])
    if unknown := [code for code in also if code not in RULES]:
        raise NotFound(Reason("gap_unknown", name=unknown[0]))
    if gap not in RULES:
        installation = await _installation(request.http, request.node, search=True, query=False)
        if not await asyncio.to_thread(is_gap, installation, gap):
            is_of_site = gap.startswith(f"{FAILS_EVERYWHERE}:")
            raise NotFound(Reason("acceptance_would_end" if is_of_site else "gap_unknown", name=gap))
    result = await request.submit(accept_gaps([gap, *also], why, request.caller.name))
    return AcceptanceChanged(gap, result.revision)


@router.add("DELETE /doctor/accepted", OPERATORS, "End the acceptance of a gap")
async def reopen(request: Writing, gap: GapId) -> AcceptanceChanged:
    """The gap counts again. The status is 404 if it is not accepted."""
    result = await request.submit(reopen_gap(gap))
    return AcceptanceChanged(gap, result.revision)


async def _installation(request: Request, node: Node, *, search: bool, query: bool) -> Installation:
    members = members_of(request)
    await members.upkeep.refresh()
    nodes = members.at_present_addresses()
    return await read_installation(node, nodes, request.app.state.delegations, search=search, query=query)
