"""Routes for single zones: their delegation, keys for DNSSEC, transfers from primary servers, and records from dynamic
updates."""

from __future__ import annotations

from typing import Annotated

from fastapi import Depends, Query, Request

from trunkline.api.access import Caller, ThisNode, Why
from trunkline.api.change_request import Writing
from trunkline.api.resources import name_in_path
from trunkline.api.router import V1Router
from trunkline.control.diagnostics.delegation import check_delegation, lookup_for
from trunkline.control.diagnostics.parent_zone import Lookup, hosted_zone
from trunkline.control.dnssec import check_parent, retire_old_key, roll_key, signing_status
from trunkline.control.documents.apply import delete_dynamic_records
from trunkline.control.documents.plan import plan
from trunkline.control.lookup import read_parameter
from trunkline.control.moves.check import check_move
from trunkline.control.roles import OPERATORS, VIEWERS, Principal
from trunkline.control.secondary.fetch import retransfer
from trunkline.control.teams.rights import require_owned
from trunkline.documents.ip_text import read_address
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.node.node import Node
from trunkline.results.diagnostics import Delegation, ParentDs
from trunkline.results.documents import ApplyResult, Plan, Retransferred
from trunkline.results.security import KeyAdded, Retired, ZoneSigningStatus
from trunkline.runtime.threads import off_loop

router = V1Router()


async def _lookup(
    request: Request,
    resolver: Annotated[str | None, Query(description="the IP address of a resolver; default: the system's")] = None,
    parent: Annotated[
        str | None, Query(description="the IP address of a server of the parent zone; default: looked up")
    ] = None,
    port: Annotated[int, Query(ge=1, le=65535, description="the port of all these servers")] = 53,
) -> Lookup:
    resolver = _optional_address("resolver", resolver)
    parent = _optional_address("parent", parent)
    return Lookup(resolver, parent, port, destinations=request.app.state.destinations)


LookupParameters = Annotated[Lookup, Depends(_lookup)]

RecordName = Annotated[str, Query(max_length=1000, description="the full name of the records")]
RecordType = Annotated[
    str | None, Query(alias="type", max_length=20, description="only those of this type; default: all")
]


@router.add("GET /zones/{name:path}/delegation", VIEWERS, "Check the delegation of a zone", tags=["diagnostics"])
async def read_delegation(node: ThisNode, name: str, lookup: LookupParameters) -> Delegation:
    """Queries the servers of the parent zone, and then each name server that the parent or the zone itself lists.
    Without parameters, it uses the zone's `parent_server` and the node's resolvers, as the delegation watch does."""
    zone = hosted_zone(node.config, name_in_path(name))
    has_no_parameters = lookup == Lookup(destinations=lookup.destinations)
    if has_no_parameters:
        lookup = lookup_for(node, zone, lookup.destinations)
    return await check_delegation(node, zone.name, lookup)


@router.add("GET /zones/{name:path}/dnssec", VIEWERS, "The keys of a signed zone, and the next step", tags=["dnssec"])
async def read_signing(node: ThisNode, name: str) -> ZoneSigningStatus:
    """The response includes the DS record that the parent needs. Private keys are never shown."""
    zone = name_in_path(name)
    return await off_loop(lambda: signing_status(node, zone), len(node.config.access_domains))


@router.add("GET /zones/{name:path}/dnssec/parent", VIEWERS, "The DS records of a zone's parent", tags=["dnssec"])
async def read_parent_ds(node: ThisNode, name: str, lookup: LookupParameters) -> ParentDs:
    """Queries the servers of the parent zone, and compares their DS records with the zone's keys. If the zone is
    moving, the other provider is queried too, but the progress is not stored, so no wait begins."""
    return await check_parent(node, name_in_path(name), lookup)


@router.add(
    "POST /zones/{name:path}/dnssec/move", OPERATORS, "Check the move of a signed zone", teams=True, tags=["dnssec"]
)
async def post_move_check(request: Writing, name: str, lookup: LookupParameters) -> ParentDs:
    """Queries the servers of the parent zone and of the other provider, and returns the next step. The progress is
    stored: each waiting period begins when a check first finds that the preceding steps are done. The status is 422 if
    the zone has no `move`."""
    _require_owned_zone(request.node, request.caller, name)
    checked = await check_move(request.node, name_in_path(name), lookup, stores=True)
    if checked.change:
        await request.submit(checked.change)
    return checked.result


@router.add(
    "POST /zones/{name:path}/dnssec/roll", OPERATORS, "Add a new key to a signed zone", teams=True, tags=["dnssec"]
)
async def roll(request: Writing, name: str) -> KeyAdded:
    """The zone is signed with the old and the new key until the old one is retired."""
    result = await request.submit(roll_key(name_in_path(name)))
    return KeyAdded(result.revision)


@router.add(
    "POST /zones/{name:path}/dnssec/retire",
    OPERATORS,
    "Retire the old key of a signed zone",
    teams=True,
    tags=["dnssec"],
)
async def retire(request: Writing, name: str, lookup: LookupParameters) -> Retired:
    """Queries the servers of the parent zone; 422 while one of them has the DS record of the old key. The key is
    deleted once that DS record has expired from all caches."""
    _require_owned_zone(request.node, request.caller, name)
    zone = name_in_path(name)
    retirement = await retire_old_key(request.node, zone, lookup)
    if retirement.change is None:
        return Retired(request.node.config.revisions[ZoneKeys.kind, zone], retirement.ends)
    result = await request.submit(retirement.change)
    return Retired(result.revision, retirement.ends)


@router.add(
    "POST /zones/{name:path}/retransfer",
    OPERATORS,
    "Transfer a zone from its primary servers again, in full",
    teams=True,
    tags=["zones"],
)
async def post_retransfer(request: Request, node: ThisNode, caller: Caller, name: str, why: Why = "") -> Retransferred:
    """Replaces all records, whatever the primary's serial. Any node can do this, provided that the primary servers
    allow it to transfer the zone."""
    _require_owned_zone(node, caller, name)
    return await retransfer(node, name_in_path(name), request.app.state.destinations, by=caller, why=why)


@router.add("GET /plan/dynamic_records", VIEWERS, "Plan the deletion of records from dynamic updates", tags=["zones"])
async def plan_record_deletion(
    node: ThisNode, caller: Caller, name: RecordName, record_type: RecordType = None
) -> Plan:
    """Nothing is written."""
    return await plan(node, delete_dynamic_records(name, record_type), caller)


@router.add(
    "DELETE /dynamic_records", OPERATORS, "Delete records that came from dynamic updates", teams=True, tags=["zones"]
)
async def delete(request: Writing, name: RecordName, record_type: RecordType = None) -> ApplyResult:
    """Use this for records that a tool has left behind, because neither an apply nor a rollback changes dynamic
    records."""
    return await request.submit(delete_dynamic_records(name, record_type))


def _require_owned_zone(node: Node, caller: Principal, name: str) -> None:
    """Refuses a caller whose teams do not own the zone. Call it before other servers are queried about the zone."""
    if zone := node.config.zones.get(name_in_path(name)):
        require_owned(caller, zone, node.config)


def _optional_address(parameter: str, text: str | None) -> str | None:
    return None if text is None else str(read_parameter(parameter, read_address, text))
