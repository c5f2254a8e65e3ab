"""The network probe, which shows the answer for one client of each line, and a test of whether this node answers DNS.

The probe sends one query to the DNS port, to check that the port responds. It gets the answers for the lines directly
from the engine, because queries to the port would count as users' queries, and could be rate-limited.
"""

import asyncio
import time
from collections.abc import Sequence
from dataclasses import replace
from heapq import nsmallest
from time import monotonic

import dns.asyncquery
import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.query
import dns.rcode

from trunkline.control.diagnostics.client_answer import answer_for
from trunkline.control.diagnostics.decision import DecisionState, keys_of
from trunkline.control.diagnostics.engine_query import normalize_query, query_engine
from trunkline.control.diagnostics.region_groups import RegionGroups
from trunkline.control.lookup import line_code, queried_name
from trunkline.documents.config import Config
from trunkline.errors import NotFound, NotReady
from trunkline.lines.catalogue import DEFAULT, catalogue, find_line
from trunkline.node.answers.publisher import Publisher
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, text
from trunkline.results.diagnostics import ProbeRow

QUERY_TIMEOUT = 2.0
"""Seconds to wait for the DNS port."""

SELF_QUERY_TIMEOUT = 1.0
"""Seconds that `query_self` waits for each response. It also retries for this long after a wrong response."""

SELF_QUERY_INTERVAL = 0.05
"""Seconds between two queries of `query_self`."""

MAX_QUERIED_ZONES = 8
"""Maximum number of zones that `query_self` tries in turn."""

UNKNOWN_CLIENT = "192.0.2.1"
"""A client that is on no carrier's line. It is a documentation address (RFC 5737)."""


async def probe(node: Node, name: str, type_: str = "A", lines: Sequence[str] | None = None) -> tuple[ProbeRow, ...]:
    """One row for each of `lines`. By default these are the lines directly below `default`, the custom lines, the
    lines that the access domain uses, and `default` itself.

    Raises DocumentError for an invalid name or type, NotFound for a line that does not exist or has no known clients,
    NotReady while the DNS port does not answer.
    """
    name, type_ = normalize_query(name, type_)
    if not node.ready:
        raise NotReady(node.reason)
    name = queried_name(node.answering, name)
    lines = [line_code(node.answering, line) for line in lines or ()]
    key = "" if lines else _answering_key(node, name, type_)
    regions = RegionGroups(node.published.compiled.choices.get(key, {}), node.published.compiler.table.unknown_states)
    probed_lines = lines or _default_lines(node.answering, key, regions.typical_lines)
    clients = await asyncio.to_thread(node.answers.publisher.compiler.clients_on, probed_lines)
    for line in lines:
        if line not in clients:
            raise NotFound(Reason("line_without_clients", line=line))
    port_result = await _query_port(node)
    rows = [
        await _probe_line(node, name, type_, line, clients[line], port_result)
        for line in probed_lines
        if line in clients
    ]
    if regions.typical_lines:
        return tuple(replace(row, regions=regions.summary_for(node.table.find(row.asker).lines)) for row in rows)
    return tuple(rows)


def _answering_key(node: Node, name: str, type_: str) -> str:
    """The access domain that answers the name, perhaps at the end of a CNAME chain; empty if none does."""
    config = node.answering
    names = query_engine(node.engine, name, type_, UNKNOWN_CLIENT).names
    return next((key for key in keys_of(config, names, type_) if key in config.access_domains), "")


def _default_lines(config: Config, key: str, regions: Sequence[str]) -> list[str]:
    """The lines to show for an access domain if the user specifies no lines, with `default` last."""
    refs = config.access_domains[key].pools if key else ()
    lines = [*regions, *config.lines]
    for pool_ref in refs:
        lines += pool_ref.lines
        for address_ref in config.pools[pool_ref.pool].addresses:
            lines += address_ref.lines
    lines += [line.code for line in catalogue().values() if line.parent == DEFAULT]
    without_default = dict.fromkeys(line for line in lines if line != DEFAULT)
    return [*without_default, DEFAULT]


async def _query_port(node: Node) -> float | str:
    """Queries the DNS port. Returns the seconds that the response took, or else the text of the error.

    The query is for the root, so that it is not counted for any access domain.
    """
    host, port = node.network.asked_at
    started = time.perf_counter()
    try:
        response = await dns.asyncquery.udp(dns.message.make_query(".", "NS"), host, QUERY_TIMEOUT, port)
    except (dns.exception.DNSException, OSError) as error:
        return str(error)
    node.engine.exclude("udp", dns.rcode.to_text(response.rcode()))
    return time.perf_counter() - started


async def _probe_line(node: Node, name: str, type_: str, line: str, client: str, port_result: float | str) -> ProbeRow:
    """The row of a line. `port_result` is the result of `_query_port`."""
    title = _title(node.answering, line)
    if isinstance(port_result, str):
        error = port_result
        return ProbeRow(
            line=line,
            title=title,
            asker=client,
            rcode="no answer",
            answer=(),
            ttl=None,
            scope=None,
            because=error,
            reason=text(error),
            milliseconds=None,
        )
    await asyncio.sleep(0)  # lets other tasks run between two lines
    if node.stale:  # the engine may answer from a saved snapshot, whose reasons are unknown
        response = query_engine(node.engine, name, type_, client)
        reason = node.reason
        rule_name = None
    else:
        answer = answer_for(DecisionState.now(node), name, type_, client)
        response = answer.response
        reason = answer.reason
        rule_name = answer.rule_name
    milliseconds = round((port_result + response.seconds) * 1000, 2)
    return ProbeRow(
        line=line,
        title=title,
        asker=client,
        rcode=response.rcode,
        answer=response.answer,
        ttl=response.ttl,
        scope=response.scope,
        because=str(reason),
        reason=reason,
        milliseconds=milliseconds,
        rule_name=rule_name,
    )


def _title(config: Config, line: str) -> str:
    """The name of a built-in line, the title of a custom line, or else the line's code."""
    if built_in := find_line(line):
        return built_in.name
    custom = config.lines.get(line)
    return custom.title if custom and custom.title else line


async def query_self(network: Network, publisher: Publisher) -> str:
    """Queries the SOA record of a zone, and returns the question. Raises NotReady if the response is wrong or missing.

    Anycast sites withdraw their routes when this test fails. So the test ignores the store, other nodes and the age of
    the documents: otherwise one lost store would take all sites off the network. For the same reason, only zones that
    this node already serves are queried. After a wrong response the next zone is tried, because the queried zone may
    have just been deleted.
    """
    if not network.dns:
        raise NotReady(Reason("no_dns_port"))
    host, port = network.asked_at
    attempt = 0
    deadline = monotonic() + SELF_QUERY_TIMEOUT
    while True:
        zones = nsmallest(MAX_QUERIED_ZONES, publisher.compiled.snapshot.zones)
        zone = dns.name.root
        if zones:
            zone, _ = dns.name.from_wire(zones[attempt % len(zones)], 0)
        query = dns.message.make_query(zone, "SOA")
        try:
            response = await asyncio.to_thread(dns.query.udp, query, host, timeout=SELF_QUERY_TIMEOUT, port=port)
        except (dns.exception.DNSException, OSError) as error:
            raise NotReady(Reason("dns_port_silent", host=host, port=port, error=str(error))) from None
        name = zone.to_text(omit_final_dot=True) or "."
        if not zones or (response.rcode() == dns.rcode.NOERROR and response.flags & dns.flags.AA):
            return f"{name} SOA"
        if monotonic() >= deadline:
            code = dns.rcode.to_text(response.rcode())
            raise NotReady(Reason("dns_port_fails", host=host, port=port, rcode=code, zone=name))
        attempt += 1
        await asyncio.sleep(SELF_QUERY_INTERVAL)
