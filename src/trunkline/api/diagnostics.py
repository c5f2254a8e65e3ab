"""Routes that only inspect, and change nothing: explain, probe, simulate, references, dependencies, lines."""

import asyncio
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import Annotated, Literal, NamedTuple

from fastapi import Query, Request, Response
from pydantic import BaseModel, ConfigDict

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import encode, json_response
from trunkline.api.documents import Documents
from trunkline.api.resources import shown_to
from trunkline.api.router import Seconds, V1Router
from trunkline.control.diagnostics.explain import explain, explain_at
from trunkline.control.diagnostics.probe import probe
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.control.diagnostics.site_map import site_map
from trunkline.control.diagnostics.weak_points import find_weak_points
from trunkline.control.lookup import dependencies, find_key, references
from trunkline.control.object_status import STATUSES
from trunkline.control.roles import VIEWERS, Principal
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.kinds import KINDS
from trunkline.documents.line import CustomLine
from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import ALIASES, DEFAULT, Category, Line, catalogue
from trunkline.lines.province_shares import known_shares
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import Explanation, ProbeRow, Simulation, SiteMap
from trunkline.results.documents import References
from trunkline.results.line_table import CatalogueLine
from trunkline.results.status import StatusRows
from trunkline.results.weak_points import DEFAULT_ROWS, FAILURE_KINDS, MAX_ROWS_OF_SORT, FailureKind, WeakPoints

router = V1Router("diagnostics")
Name = Annotated[str, Query(description="a domain name", examples=["www.example.com"])]
Type = Annotated[str, Query(description="a record type", examples=["A", "AAAA"])]
Names = list[str] | None
MAX_KEYS = 200

ROWS_AT_ONCE = 50
"""How many status rows are encoded before the event loop may do other work."""


class Row(NamedTuple):
    """An object or its status, encoded as JSON, together with the object's kind."""

    kind: str
    json: bytes


class Dependencies(BaseModel):
    """Objects by section, and the statuses of the objects that have a status."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    documents: Documents
    status: StatusRows


@router.add("GET /explain", VIEWERS, "Explain the answer for a client, now or in the past")
async def read_explanation(
    node: ThisNode,
    name: Name,
    client: Annotated[str, Query(alias="from", description="the client's IP address")],
    type: Type = "A",
    at: Annotated[Seconds, Query(description="a time in the past, in seconds since the epoch; default: now")] = None,
) -> Explanation:
    """Each step from the client's address through line, policy, pool and address to TTL and ECS scope, and why the
    other pools and addresses were not chosen."""
    if at is None:
        return explain(node, name, client, type)
    if at > time.time():
        raise DocumentError([Problem("query", "at", Reason("in_the_future"))])
    return await explain_at(node, name, client, type, at)


@router.add("GET /probe", VIEWERS, "Show the answer for each line")
async def read_probe(
    node: ThisNode,
    name: Name,
    type: Type = "A",
    line: Annotated[Names, Query(description="only these lines; default: the main ones")] = None,
) -> tuple[ProbeRow, ...]:
    """The answer for one client of each line, one row per line."""
    return await probe(node, name, type, line)


@router.add("GET /simulate", VIEWERS, "Simulate failures")
async def read_simulation(
    node: ThisNode,
    address: Annotated[Names, Query(description="these addresses")] = None,
    pool: Annotated[Names, Query(description="all addresses of these pools")] = None,
    line: Annotated[Names, Query(description="everything that serves these lines, or narrower ones")] = None,
    cut: Annotated[Names, Query(description="ADDRESS:LINE: the address fails only for locations on the line")] = None,
    site: Annotated[Names, Query(description="all servers of these sites")] = None,
) -> Simulation:
    """The answers if these addresses failed, with the current configuration and health. Nothing is changed."""
    failing = Failing(address or (), pool or (), line or (), cut or (), site or ())
    if not (address or pool or line or cut or site):
        raise DocumentError([Problem("query", "", Reason("nothing_to_simulate"))])
    return await simulate(node, failing)


@router.add("GET /sites", VIEWERS, "Show who gets which site")
async def read_sites(
    node: ThisNode,
    name: Name,
    type: Type = "A",
    down: Annotated[str, Query(description="a site whose checks are assumed to fail")] = "",
) -> SiteMap:
    """The users of each site of an access domain with the policy proximity, and the sites of each region."""
    return await site_map(node, name, type, down)


@router.add("GET /weak-points", VIEWERS, "Try every failure, and list the weak points")
async def read_weak_points(
    node: ThisNode,
    request: Request,
    only: Annotated[list[FailureKind] | None, Query(description="only these kinds of failures")] = None,
    pairs: Annotated[bool, Query(description="also every two failures at once; at most 10,000 pairs")] = False,
    limit: Annotated[
        int, Query(ge=1, le=MAX_ROWS_OF_SORT, description="rows for each effect and kind of failure")
    ] = DEFAULT_ROWS,
) -> WeakPoints:
    """The failures of a server, a pool or the path from a line to a server after which clients have no working server,
    a server is overloaded, or nothing would notice. The search ends after 60 seconds, and then says what is left."""
    kinds = only or FAILURE_KINDS
    return await find_weak_points(node, kinds, pairs=pairs, rows_of_sort=limit, is_abandoned=request.is_disconnected)


@router.add("GET /references", VIEWERS, "The objects that refer to an object")
async def read_references(
    node: ThisNode,
    kind: Annotated[str, Query(description="the object's kind", examples=["pool"])],
    key: Annotated[str, Query(description="its name; of an access domain with the type", examples=["Mobile"])],
) -> References:
    """Direct and indirect references: everything that a change of the object could affect."""
    return references(node.stored, kind, find_key(node.stored, kind, key))


@router.add("GET /dependencies", VIEWERS, "Read objects with everything that they use", response_model=Dependencies)
async def read_dependencies(
    node: ThisNode,
    caller: Caller,
    kind: Annotated[Literal["monitor", "address", "pool", "access_domain"], Query(description="the objects' kind")],
    key: Annotated[
        list[str],
        Query(max_length=MAX_KEYS, description="their names; of access domains with the type", examples=[["Mobile"]]),
    ],
) -> Response:
    """The objects, everything that they refer to directly or indirectly, the overrides of the addresses among them, and
    the status of each. Objects that do not exist are left out. The ETag is the revision of the store."""
    config = node.stored
    keys = dependencies(config, [(kind, name) for name in key])
    documents = [_encode_document(config.documents[object_key], caller, config) for object_key in keys]
    statuses = await _encode_statuses(node, keys)
    body = b'{"documents":%b,"status":%b}' % (_by_section(documents), _by_section(statuses))
    return json_response(body, config.revision)


@router.add("GET /catalogue", VIEWERS, "All lines that pools may serve")
async def read_catalogue(node: ThisNode) -> list[CatalogueLine]:
    """Custom lines come first, then the standard lines. A wider line comes before the narrower lines within it."""
    custom = node.stored.lines
    built_in = [line for code, line in catalogue().items() if code not in custom]
    lines = [*map(_custom_line, custom.values()), *map(_published_line, built_in)]
    matched_codes = await asyncio.to_thread(lambda: node.answers.publisher.compiler.table.matched)
    shares = known_shares(matched_codes)
    return [replace(line, matched=line.code in matched_codes, known=shares.get(line.code)) for line in lines]


def _custom_line(line: CustomLine) -> CatalogueLine:
    title = line.title or line.name
    return CatalogueLine(line.name, title, title, DEFAULT, Category.CUSTOM.name.lower())


def _published_line(line: Line) -> CatalogueLine:
    aliases = tuple(alias for alias, code in ALIASES.items() if code == line.code)
    return CatalogueLine(line.code, line.name, line.zh, line.parent, line.category.name.lower(), aliases)


def _encode_document(document: Document, caller: Principal, config: Config) -> Row:
    return Row(document.kind, encode(shown_to(caller, document, config), KINDS[document.kind]))


async def _encode_statuses(node: Node, keys: Sequence[Key]) -> list[Row]:
    """The status rows of those objects that are already published. It pauses between batches, so that health checks
    keep running."""
    rows = []
    for number, (kind, name) in enumerate(keys, start=1):
        if number % ROWS_AT_ONCE == 0:
            await asyncio.sleep(0)
        if kind in STATUSES and (kind, name) in node.answering.documents:
            status_type, read_status = STATUSES[kind]
            rows.append(Row(kind, encode(read_status(node, name), status_type)))
    return rows


def _by_section(rows: Sequence[Row]) -> bytes:
    """A JSON object with a list of rows for each section."""
    sections: dict[str, list[bytes]] = {}
    for row in rows:
        sections.setdefault(SECTION_OF[row.kind], []).append(row.json)
    members = [b'"%b":[%b]' % (section.encode(), b",".join(texts)) for section, texts in sections.items()]
    return b"{%b}" % b",".join(members)
