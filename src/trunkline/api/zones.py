"""Routes for single zones: their delegation, keys for DNSSEC, transfers from primary servers, and records from dynamic
updates."""

import asyncio
from typing import Annotated

from fastapi import Depends, Query, Request

from trunkline.api.access import Caller, ThisNode, Why
from trunkline.api.change_request import Writing
from trunkline.api.resources import name_in_path
from trunkline.api.router import V1Router
from trunkline.control.delegation.check import check_delegation
from trunkline.control.delegation.moves.check import check_move
from trunkline.control.delegation.parent_zone import hosted_zone
from trunkline.control.dns_client import DnsClient, Overrides
from trunkline.control.dnssec import check_parent, retire_old_key, roll_key, signing_status
from trunkline.control.lookup import read_parameter
from trunkline.control.operations.apply import delete_dynamic_records
from trunkline.control.record_search import find_records
from trunkline.control.roles import OPERATORS, VIEWERS, Principal
from trunkline.control.teams.rights import require_owned
from trunkline.control.transfers.fetch import retransfer
from trunkline.control.writes.plan import plan
from trunkline.documents.config import Config
from trunkline.documents.values.ip_text import read_address
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.results.diagnostics import Delegation, ParentDs
from trunkline.results.documents import ApplyResult, Plan, Retransferred
from trunkline.results.records import FoundRecords
from trunkline.results.security import KeyAdded, Retired, ZoneSigningStatus
from trunkline.runtime.threads import off_loop

router = V1Router()


async def _dns_client(request: Request) -> DnsClient:
    dns_client: DnsClient = request.app.state.dns_client
    return dns_client


async def _overrides(
    resolver: Annotated[str | None, Query(description="the IP address of a resolver; default: the node's")] = None,
    parent: Annotated[
        str | None,
        Query(description="the IP address of a server of the parent zone; default: `parent_server`, or looked up"),
    ] = None,
    port: Annotated[int, Query(ge=1, le=65535, description="the port of all these servers")] = 53,
) -> Overrides:
    return Overrides(_optional_address("resolver", resolver), _optional_address("parent", parent), port)


Dns = Annotated[DnsClient, Depends(_dns_client)]
Servers = Annotated[Overrides, Depends(_overrides)]

RecordName = Annotated[str, Query(max_length=1000, description="the full name of the records")]
RecordType = Annotated[
    str | None, Query(alias="type", max_length=20, description="only those of this type; default: all")
]


@router.add("GET /status/records", VIEWERS, "Search the records of all zones", tags=["status"])
async def search_records(
    node: ThisNode,
    contains: Annotated[str, Query(max_length=255, description="words, each of the name, the type or a value")] = "",
    limit: Annotated[int, Query(ge=1, le=10_000, description="the most record sets to return")] = 100,
) -> FoundRecords:
    """It includes records from dynamic updates and from primary servers. IPv6 addresses match in any spelling."""
    return await asyncio.to_thread(find_records, node.stored.zones.values(), contains, limit)


@router.add("GET /zones/{name:path}/delegation", VIEWERS, "Check the delegation of a zone", tags=["diagnostics"])
async def read_delegation(node: ThisNode, name: str, dns_client: Dns, servers: Servers) -> Delegation:
    """Queries the servers of the parent zone, and then each name server that the parent or the zone itself lists.
    Without parameters, it uses the zone's `parent_server` and the node's resolvers, as the delegation watch does."""
    zone = hosted_zone(node.stored, name_in_path(name))
    return await check_delegation(node.stored, zone, dns_client.for_zone(zone, servers))


@router.add("GET /zones/{name:path}/dnssec", VIEWERS, "The keys of a signed zone, and the next step", tags=["dnssec"])
async def read_signing(node: ThisNode, name: str) -> ZoneSigningStatus:
    """The response includes the DS record that the parent needs. Private keys are never shown."""
    zone = name_in_path(name)
    config = node.stored
    return await off_loop(lambda: signing_status(config, zone), len(config.access_domains))


@router.add("GET /zones/{name:path}/dnssec/parent", VIEWERS, "The DS records of a zone's parent", tags=["dnssec"])
async def read_parent_ds(node: ThisNode, name: str, dns_client: Dns, servers: Servers) -> ParentDs:
    """Queries the servers of the parent zone, and compares their DS records with the zone's keys. If the zone is
    moving, the other provider is queried too, but the progress is not stored, so no wait begins."""
    zone = hosted_zone(node.stored, name_in_path(name))
    return await check_parent(node.stored, zone, dns_client.for_zone(zone, servers))


@router.add(
    "POST /zones/{name:path}/dnssec/move", OPERATORS, "Check the move of a signed zone", teams=True, tags=["dnssec"]
)
async def post_move_check(request: Writing, name: str, dns_client: Dns, servers: Servers) -> ParentDs:
    """Queries the servers of the parent zone and of the other provider, and returns the next step. The progress is
    stored: each waiting period begins when a check first finds that the preceding steps are done. The status is 422 if
    the zone has no `move`."""
    config = request.node.stored
    zone = _owned_zone(config, request.caller, name)
    checked = await check_move(config, zone, dns_client.for_zone(zone, servers), stores=True)
    if checked.change:
        await request.submit(checked.change, is_confirmed=True)
    return checked.result


@router.add(
    "POST /zones/{name:path}/dnssec/roll", OPERATORS, "Add a new key to a signed zone", teams=True, tags=["dnssec"]
)
async def roll(request: Writing, name: str) -> KeyAdded:
    """The zone is signed with the old and the new key until the old one is retired."""
    result = await request.submit(roll_key(name_in_path(name)), is_confirmed=True)
    return KeyAdded(result.revision)


@router.add(
    "POST /zones/{name:path}/dnssec/retire",
    OPERATORS,
    "Retire the old key of a signed zone",
    teams=True,
    tags=["dnssec"],
)
async def retire(request: Writing, name: str, dns_client: Dns, servers: Servers) -> Retired:
    """Queries the servers of the parent zone; 422 while one of them has the DS record of the old key. The key is
    deleted once that DS record has expired from all caches."""
    config = request.node.stored
    zone = _owned_zone(config, request.caller, name)
    retirement = await retire_old_key(config, zone, dns_client.for_zone(zone, servers))
    if retirement.change is None:
        return Retired(config.revisions[ZoneKeys.kind, zone.name], retirement.ends)
    result = await request.submit(retirement.change, is_confirmed=True)
    return Retired(result.revision, retirement.ends)


@router.add(
    "POST /zones/{name:path}/retransfer",
    OPERATORS,
    "Transfer a zone from its primary servers again, in full",
    teams=True,
    tags=["zones"],
)
async def post_retransfer(node: ThisNode, dns_client: Dns, caller: Caller, name: str, why: Why = "") -> Retransferred:
    """Replaces all records, whatever the primary's serial. Any node can do this, provided that the primary servers
    allow it to transfer the zone."""
    zone = _owned_zone(node.stored, caller, name)
    return await retransfer(node, zone.name, dns_client, by=caller, why=why)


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
    return await request.submit(delete_dynamic_records(name, record_type), is_confirmed=True)


def _owned_zone(config: Config, caller: Principal, name: str) -> Zone:
    """The zone in a path. Refuses a caller whose teams do not own it, before other servers are queried about it."""
    zone = hosted_zone(config, name_in_path(name))
    require_owned(caller, zone, config)
    return zone


def _optional_address(parameter: str, text: str | None) -> str | None:
    return None if text is None else str(read_parameter(parameter, read_address, text))
