"""Explains an answer: from the client to its line, policy, pool and address, with the real response of the engine."""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import ip_address, summarize_address_range

import dns.edns
import dns.message
import dns.name
import dns.rcode
import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.control.diagnostics.decision import (
    DecisionState,
    availability_at,
    considered,
    drain_or_disable,
    find_decision,
    for_client,
    why_unsteered,
    with_present_times,
)
from trunkline.control.diagnostics.flattened import find_alias, lookups_behind, without_empty_hosts
from trunkline.control.documents.rollback import config_at, revision_at
from trunkline.control.lookup import read_parameter
from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config
from trunkline.documents.dns_name import host_in_url, normalize_name
from trunkline.documents.ip_text import read_address
from trunkline.documents.zones.record_data import data_text
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.table import Match
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import Explanation
from trunkline.steering.choice import ZONE_RECORDS, Choice, Draw
from trunkline.steering.flatten import alias_choice

MAX_CHAIN_LENGTH = 16
"""The largest number of CNAME records that are followed."""

UDP_PAYLOAD_SIZE = 1232
"""UDP payload size in bytes, as recommended by the DNS flag day 2020."""


@dataclass(frozen=True, slots=True)
class DnsAnswer:
    """The content of a DNS response."""

    rcode: str
    answer: tuple[str, ...]
    """One text for each record."""
    ttl: int | None
    """The lowest TTL of the records."""
    scope: int | None
    """The scope prefix length of the EDNS client subnet."""
    names: tuple[str, ...]
    """The queried name, followed by the targets of CNAME records."""


def explain(node: Node, name: str, client: str, type_: str = "A") -> Explanation:
    """Queries the engine, and explains its answer.

    Raises DocumentError for an invalid name, type or address, NotReady before the node answers.
    """
    client = str(read_parameter("from", read_address, client))
    name, type_ = normalize_query(name, type_)
    return _explain(DecisionState.now(node), type_, client, query_engine(node, name, type_, client), node=node)


async def explain_at(node: Node, name: str, client: str, type_: str, at: float) -> Explanation:
    """Explains the answer at a past time (seconds since the epoch), with the documents and the health of that time.

    The line table is the current one, with the custom lines of that time. Raises NotFound if the logs do not go back
    that far.
    """
    client = str(read_parameter("from", read_address, client))
    name, type_ = normalize_query(name, type_)
    config = await config_at(node, await revision_at(node, at))
    table = apply_custom_lines(node.table, config.lines.values())
    state = DecisionState.of(config, await availability_at(node, config, at), table)
    return _explain(state, type_, client, _expected_answer(state, name, type_, client), at)


def _explain(
    state: DecisionState, type_: str, client: str, answer: DnsAnswer, at: float | None = None, node: Node | None = None
) -> Explanation:
    """Explains an answer.

    For the present, pass `node`: the node's lookups of flattened hosts are then added to the explanation. For the past,
    pass the time `at` instead. The explanation then has no lookups, because past lookups are not stored.
    """
    match = state.table.find(client)
    decision = find_decision(state, answer.names, type_, match)
    if decision:
        decision = with_present_times(state, decision, match)
        decision = without_empty_hosts(state, decision, match.lines)
        decision = for_client(decision, client)
    alias = None if decision else find_alias(state.config, answer.names, type_)
    choice: Choice | None = None
    if decision:
        choice = decision.choice
    elif alias:
        choice = alias_choice(alias)
    reason = choice.reason if choice else why_unsteered(state.config, answer.names, type_)
    if at is not None and decision and spills_over(decision.domain, state.config):
        reason = several([reason, Reason("spill_unknown")])
    rule_name = None
    if choice:
        rule_name = choice.rule_name
    elif state.config.zone_of(answer.names[0]):
        rule_name = ZONE_RECORDS
    comparison = drain_or_disable(state, decision, match.lines) if decision else None
    return Explanation(
        name=answer.names[0],
        type=type_,
        chain=answer.names,
        asker=client,
        network=_network(match, client),
        asker_lines=match.lines,
        access_domain=decision.domain.key if decision else None,
        policy=str(decision.domain.policy) if decision else None,
        line=decision.line if decision else None,
        rule=choice.rule if choice else None,
        rule_name=rule_name,
        because=str(reason),
        reason=reason,
        pools=considered(state, decision) if decision else (),
        rcode=answer.rcode,
        answer=answer.answer,
        ttl=answer.ttl,
        scope=answer.scope,
        at=at,
        drain_or_disable=str(comparison or ""),
        drain_or_disable_reason=comparison,
        hosts=lookups_behind(node, decision, alias, match.lines) if node else (),
    )


def query_engine(node: Node, name: str, type_: str, client: str) -> DnsAnswer:
    """The engine's answer to that client."""
    reply = node.engine.answer(client_query(name, type_, client).to_wire(), client, tcp=True)
    return read_response(name, dns.message.from_wire(reply or b""))


def _expected_answer(state: DecisionState, name: str, type_: str, client: str) -> DnsAnswer:
    """The answer that follows from the choice, computed without the engine.

    It lists every address that a response could have had, even if each response has only one of them.
    """
    names = tuple(_chain(state.config, name, type_))
    decision = find_decision(state, names, type_, state.table.find(client))
    if decision is None:
        return DnsAnswer(rcode="", answer=(), ttl=None, scope=None, names=names)
    choice = for_client(decision, client).choice
    rcode = "SERVFAIL" if choice.draw is Draw.FAIL else "NOERROR"
    ttl = choice.answered_ttl(decision.domain.ttl)
    return DnsAnswer(rcode=rcode, answer=choice.endpoints, ttl=ttl, scope=None, names=names)


def _chain(config: Config, name: str, type_: str) -> list[str]:
    """The name, followed by the targets of its chain of CNAME records, as far as the chain stays in hosted zones."""
    names = [name]
    while len(names) <= MAX_CHAIN_LENGTH and type_ != "CNAME":
        zone = config.zone_of(names[-1])
        if zone is None:
            break
        record_sets = zone.contents.sets.get(dns.name.from_text(names[-1]), {})
        cname = record_sets.get(RdataType.CNAME)
        if cname is None:
            break
        names.append(normalize_name(cname.rdatas[0].to_text()))
    return names


def _network(match: Match, client: str) -> str:
    """The largest prefix around the client whose addresses are all on the same lines."""
    address = ip_address(client)
    networks = summarize_address_range(match.first, match.last)
    return str(next(network for network in networks if address in network))


def client_query(name: str, type_: str, client: str) -> dns.message.Message:
    """A query for `name` with the client's full address in the client subnet option (RFC 7871)."""
    subnet = dns.edns.ECSOption(client, 32 if ip_address(client).version == 4 else 128)
    return dns.message.make_query(
        dns.name.from_text(name), type_, use_edns=0, payload=UDP_PAYLOAD_SIZE, options=[subnet]
    )


def normalize_query(name: str, type_: str) -> tuple[str, str]:
    """The name and type in normal form. Raises DocumentError, which names the invalid parameter."""
    return read_parameter("name", _query_name, name), read_parameter("type", _query_type, type_)


def _query_name(text: str) -> str:
    """The name in normal form; the root is allowed."""
    if any(letter.isspace() for letter in text):
        raise ValueError(Reason("not_a_domain_name", given=repr(text), cause=Reason("contains_space")))
    name = normalize_name(text)
    if name != "." and (host := host_in_url(name)):
        raise ValueError(Reason("not_a_domain_name", given=repr(text), cause=Reason("write", name=host)))
    return name


def _query_type(text: str) -> str:
    try:
        return dns.rdatatype.from_text(text).name
    except dns.rdatatype.UnknownRdatatype:
        raise ValueError(Reason("no_record_type", given=repr(text))) from None


def read_response(name: str, response: dns.message.Message) -> DnsAnswer:
    """The content of the response to a query for `name`."""
    cname_sets = [rrset for rrset in response.answer if rrset.rdtype is dns.rdatatype.CNAME]
    other_sets = [rrset for rrset in response.answer if rrset not in cname_sets]
    answer = tuple(data_text(rdata) for rrset in other_sets for rdata in rrset)
    scopes = [option.scopelen for option in response.options if isinstance(option, dns.edns.ECSOption)]
    targets = [normalize_name(rrset[0].target.to_text()) for rrset in cname_sets]
    return DnsAnswer(
        rcode=dns.rcode.to_text(response.rcode()),
        answer=answer or tuple(f"CNAME {rrset[0].target}" for rrset in cname_sets),
        ttl=min((rrset.ttl for rrset in response.answer), default=None),
        scope=scopes[0] if scopes else None,
        names=(name, *targets),
    )
