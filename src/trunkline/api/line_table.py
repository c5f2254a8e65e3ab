"""Routes that read and change the line table.

Slow operations run as jobs. Their response has status 202 and an id; `GET /v1/line_table/acts/{id}` returns the
progress.
"""

import asyncio
from datetime import UTC, datetime
from functools import partial
from typing import Annotated, Literal

from fastapi import Depends, Query, Request

from trunkline.api.access import Caller, ThisNode, Why
from trunkline.api.bodies import read_bytes, text_of
from trunkline.api.router import V1Router
from trunkline.control.line_table.jobs import roll_back_table, start, start_with_file, status_of, status_with_impact
from trunkline.control.line_table.status import compare_resolvers, find_client_lines, table_coverage, table_status
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.documents.line_names import line_named
from trunkline.errors import DocumentError, Problem
from trunkline.line_tables.jobs import JobRequest, check_layer_name
from trunkline.lines.known_resolvers import known_resolvers, read_resolvers
from trunkline.lines.layer import LINE_FIELDS
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.line_table import (
    DIVISIBLE_COUNTRIES,
    ClientLines,
    JobStatus,
    TableCoverage,
    TableStatus,
    TestedResolver,
    Used,
)
from trunkline.runtime.audit import audited

router = V1Router("line table")

_CSV = {"text/csv": {"type": "string"}}
_FILE = {"application/octet-stream": {"type": "string", "format": "binary"}}

Name = Annotated[str, Query(max_length=40, description="the layer's name; an existing layer of that name is replaced")]
Format = Annotated[str, Query(max_length=40, description="the file's format; default: detected from its content")]
Line = Annotated[str, Query(max_length=63, description="the line for a plain list of networks")]
File = Annotated[str, Query(max_length=200, description="the file's name, for display")]
Only = Annotated[list[str] | None, Query(description="the fields to use; default: all")]
Countries = Annotated[list[str], Query(max_length=20, description="us, ca, au, in, jp or br; can be repeated")]
Plan = Annotated[bool, Query(description="only show what would change")]
Force = Annotated[bool, Query(description="ignore the safety checks")]

Follows = Annotated[
    int | None, Query(description="the table number that a plan returned; fail if another table is in use by now")
]

TableName = Literal["embedded", "current", "previous"]


@router.add("GET /line_table", VIEWERS, "The layers of the line table")
async def read_line_table(node: ThisNode) -> TableStatus:
    """The top layer comes first. Each has its source, its age and its fields."""
    return await asyncio.to_thread(
        table_status, node.answers.publisher.published, node.line_tables, datetime.now(UTC).date()
    )


@router.add("GET /line_table/at", VIEWERS, "The lines of a client, and how they came about")
async def read_client_lines(
    node: ThisNode, address: Annotated[str, Query(description="an IP address", examples=["202.96.128.86"])]
) -> ClientLines:
    """What each layer says about the address, the top layer first, and the lines that result."""
    return await asyncio.to_thread(find_client_lines, node.answers.publisher.published, node.line_tables, address)


@router.add("GET /line_table/coverage", VIEWERS, "How much of the address space each line covers")
async def read_coverage(
    node: ThisNode, line: Annotated[str | None, Query(description="only this line, with those within it")] = None
) -> TableCoverage:
    """Addresses, IPv6 /48 networks and prefixes by line, and how much of the public address space is unknown."""
    return await asyncio.to_thread(table_coverage, node.answers.publisher.published, line)


@router.add("GET /line_table/test", VIEWERS, "Test the line table with known resolvers")
async def test_known_resolvers(node: ThisNode) -> tuple[TestedResolver, ...]:
    """Uses a built-in list of resolvers whose carriers are publicly known."""
    return compare_resolvers(node.answers.publisher.published, known_resolvers())


@router.add("POST /line_table/test", VIEWERS, "Test the line table with your own resolvers", body=_CSV)
async def test_resolvers(request: Request, node: ThisNode) -> tuple[TestedResolver, ...]:
    """The body is CSV with a header. The columns are address, line and optionally name. If the column line is empty,
    the resolver belongs to no carrier."""
    text = text_of(await read_bytes(request))
    return await asyncio.to_thread(
        lambda: compare_resolvers(node.answers.publisher.published, read_resolvers(text, "body"))
    )


def _new_job(
    caller: Caller, plan: Plan = False, anyway: Force = False, why: Why = "", follows: Follows = None
) -> partial[JobRequest]:
    with audited() as entry:
        entry.dry_run = plan or None
    return partial(JobRequest, dry_run=plan, force=anyway, by=caller.name, why=why, follows=follows)


NewJob = Annotated[partial[JobRequest], Depends(_new_job)]
"""Creates a job with the parameters that all changes of the table have in common."""


@router.add("POST /line_table/layers", OPERATORS, "Import a file", status_code=202, body=_FILE)
async def import_file(
    request: Request,
    node: ThisNode,
    new_job: NewJob,
    name: Name,
    format: Format = "",
    line: Line = "",
    file: File = "",
    only: Only = None,
) -> JobStatus:
    """The body is the file. It becomes a layer above the built-in layers, and is used once it has passed the safety
    checks."""
    name = _valid_name(name)
    job = new_job("import", name, file=file or name, format=format, line=line, only=_valid_fields(only or []))
    return status_of(await start_with_file(node, job, request.stream()))


@router.add("DELETE /line_table/layers/{name}", OPERATORS, "Remove an imported layer", status_code=202)
async def remove_layer(node: ThisNode, new_job: NewJob, name: str) -> JobStatus:
    """The layers below it apply again."""
    return status_of(start(node, new_job("remove", name)))


@router.add("POST /line_table/compose", OPERATORS, "Rebuild the table", status_code=202)
async def compose_anew(node: ThisNode, new_job: NewJob) -> JobStatus:
    """Combines the built-in layers of this version with the imported layers. Use it after an upgrade."""
    return status_of(start(node, new_job("compose")))


@router.add("POST /line_table/divide", OPERATORS, "Divide countries into their states", status_code=202)
async def divide_countries(node: ThisNode, new_job: NewJob, country: Countries) -> JobStatus:
    """Adds them to the layer `states`. Removing that layer ends the division."""
    return status_of(start(node, new_job("divide", countries=tuple(map(_valid_country, country)))))


@router.add("POST /line_table/rollback", OPERATORS, "Return to the previous line table")
async def roll_back(node: ThisNode, caller: Caller, why: Why = "", follows: Follows = None) -> Used:
    """Takes effect at once. A second rollback undoes the first."""
    restored = await roll_back_table(node, by=caller.name, why=why, follows=follows)
    return Used(restored.table.version)


@router.add("POST /line_table/diff", VIEWERS, "Compare two line tables", status_code=202)
async def compare(node: ThisNode, caller: Caller, old: TableName, new: TableName) -> JobStatus:
    """The clients whose lines differ between the two tables, by line and by access domain."""
    return status_of(start(node, JobRequest("diff", old=old, new=new, by=caller.name)))


@router.add("POST /line_table/agreement", VIEWERS, "Compare a file with the line table", status_code=202, body=_FILE)
async def agree(
    request: Request, node: ThisNode, caller: Caller, format: Format = "", line: Line = "", file: File = ""
) -> JobStatus:
    """Compares the file in the body with the line table; nothing is changed."""
    job = JobRequest("agreement", "compared", file=file or "the file", format=format, line=line, by=caller.name)
    return status_of(await start_with_file(node, job, request.stream()))


@router.add("GET /line_table/acts", VIEWERS, "Jobs on the line table")
async def read_acts(node: ThisNode) -> list[JobStatus]:
    """The newest job comes first. The list does not say which clients each job has moved to other lines."""
    return [status_of(job) for job in node.line_tables.jobs]


@router.add("GET /line_table/acts/{act}", VIEWERS, "The state and result of a job")
async def read_act(node: ThisNode, act: str) -> JobStatus:
    """The job is finished when `state` is done, refused or failed."""
    return await status_with_impact(node, node.line_tables.jobs.find(act))


def _valid_name(name: str) -> str:
    try:
        return check_layer_name(name)
    except ValueError as error:
        raise DocumentError([Problem("query", "name", Reason("layer_name_refused", cause=reason_of(error)))]) from None


def _valid_country(text: str) -> str:
    for code, line in DIVISIBLE_COUNTRIES.items():
        if text.lower() == code or line_named(text) == line:
            return code.upper()
    reason = Reason("country_not_divisible", given=repr(text[:40]), names=tuple(DIVISIBLE_COUNTRIES))
    raise DocumentError([Problem("query", "country", reason)])


def _valid_fields(only: list[str]) -> tuple[str, ...]:
    unknown_fields = [field for field in only if field not in LINE_FIELDS]
    if unknown_fields:
        reason = Reason("unknown_line_field", given=unknown_fields[0][:40], names=tuple(LINE_FIELDS))
        raise DocumentError([Problem("query", "only", reason)])
    return tuple(only)
