"""Routes for agents: reading their checks, with long polling, and sending reports."""

import asyncio
from hashlib import sha256
from typing import Annotated

from fastapi import Depends, Query, Request, Response
from pydantic_core import from_json

from trunkline.api.access import Caller, ThisNode
from trunkline.api.activity import Wait, until_shutdown
from trunkline.api.bodies import (
    MAX_REPORT_BYTES_IN_LOOP,
    UNCHANGED,
    encode,
    json_response,
    matches_etag,
    not_modified,
    parse_json,
    read_parsed,
)
from trunkline.api.compression import accept_gzip
from trunkline.api.errors import client_address
from trunkline.api.nodes import members_of
from trunkline.api.pagination import Page, list_of, page
from trunkline.api.router import JSON, Schemas, V1Router
from trunkline.checks.agent_protocol import Assignments, Reports
from trunkline.control.agents import (
    accept_reports,
    assignments_for,
    assignments_watch,
    location_statuses,
    note_contact,
    with_reports,
)
from trunkline.control.roles import AGENTS, REPLICAS, VIEWERS, require_location
from trunkline.documents.reading.read import read_document
from trunkline.errors import DocumentError
from trunkline.results.checks import AcceptedReports, LocationStatus

router = V1Router("agents")

MAX_REPORTED_PROBLEMS = 10
"""The most problems that the error for invalid reports lists. An agent sends thousands of similar reports."""


def _body() -> Schemas:
    """The OpenAPI schema of the body of POST /reports.

    Its parts are inlined, because FastAPI defines named schemas only for responses.
    """
    schema = Reports.model_json_schema()
    definitions = schema.pop("$defs")
    definitions["Strikes"]["properties"]["grade"] = definitions["Grade"]
    definitions["CheckReport"]["properties"]["strikes"]["anyOf"][0] = definitions["Strikes"]
    schema["properties"]["reports"]["items"] = definitions["CheckReport"]
    schema["properties"]["lookups"]["items"] = definitions["LookupReport"]
    schema["properties"]["workers"]["anyOf"][0] = definitions["WorkerCount"]
    return {JSON: schema}


@router.add("GET /assignments", AGENTS, "The checks of a location", response_model=Assignments, responses=UNCHANGED)
async def read_assignments(
    request: Request,
    node: ThisNode,
    caller: Caller,
    place: Annotated[str, Query(description="the name of a location", examples=["beijing-telecom"])],
    wait: Wait = 0,
) -> Response:
    """If `If-None-Match` has the ETag of the current assignments, the response is delayed until they change. If they do
    not change within `wait` seconds, the status is 304. The response includes the last reports of the location, but the
    ETag does not cover them."""
    require_location(caller, place)
    members = members_of(request)
    clock = asyncio.get_running_loop().time
    deadline = clock() + wait
    while True:
        note_contact(node, place)
        has_changed = assignments_watch(node)
        authority = node.stored.authority
        cluster = {"nodes": members.urls_for_agents(), "authority": authority.certificate if authority else ""}
        assignments = assignments_for(node, place).model_copy(update=cluster)
        members.note_agent(place)
        etag = sha256(await _json(assignments)).hexdigest()[:32]
        if not matches_etag(request, etag):
            return json_response(await _json(with_reports(node, assignments)), etag)
        seconds_left = max(0.0, deadline - clock())
        if not await until_shutdown(request, node.change_feed.until(has_changed, seconds_left)):
            return not_modified(etag)


async def _json(assignments: Assignments) -> bytes:
    """Encodes in a thread, because thousands of assignments take a while."""
    return (await asyncio.to_thread(assignments.model_dump_json)).encode()


@router.add("POST /reports", AGENTS | REPLICAS, "Send the results of a location", body=_body, audit=None)
async def take_reports(request: Request, node: ThisNode, caller: Caller) -> AcceptedReports:
    """Each report replaces the previous one on the same check. Reports on checks that the location does not run are
    counted and ignored. The body may be compressed with gzip. For a second after the node was paused, the status is
    503 with the reason `reports_after_pause`: wait a second, and send the current reports with their new ages."""
    await accept_gzip(request)
    try:
        reports = await read_parsed(request, _parse_reports, MAX_REPORT_BYTES_IN_LOOP)
    except DocumentError as error:
        raise DocumentError(error.problems[:MAX_REPORTED_PROBLEMS]) from None
    require_location(caller, reports.place)
    accepted = accept_reports(node, reports)
    members_of(request).note_agent(reports.place)
    node.watches.location_lines.note(reports.place, client_address(request))
    return accepted


def _parse_reports(body: bytes) -> Reports:
    """The fields of reports have limits of their own, so only other content is searched for long values."""
    try:
        data = from_json(body, allow_inf_nan=False)
    except ValueError:
        data = parse_json(body)  # it is much slower, but explains the mistake
    has_only_reports = isinstance(data, dict) and data.keys() == {"place", "reports"}
    return read_document(Reports, data, lambda path: "reports", is_short=has_only_reports)


@router.add("GET /status/places", VIEWERS, "The status of every location", **list_of(LocationStatus))
async def read_places(request: Request, node: ThisNode, selection: Annotated[Page, Depends()]) -> Response:
    """How many checks each location runs, when it last sent anything, and whether it is silent. A location is silent if
    it has checks, but no current report."""
    locations = location_statuses(node)
    return page(request, selection, sorted(locations), lambda name: encode(locations[name], LocationStatus))
