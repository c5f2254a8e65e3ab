"""The one description of what a client gets. `explain`, `probe` and `compare` show parts of it."""

from collections.abc import Iterable
from dataclasses import dataclass

import dns.name
from dns.rdatatype import RdataType

from trunkline.control.diagnostics.decision import (
    Decision,
    DecisionState,
    find_decision,
    for_client,
    why_unsteered,
    with_present_times,
)
from trunkline.control.diagnostics.engine_query import DnsAnswer, query_engine
from trunkline.control.diagnostics.flattened import find_alias, without_empty_hosts
from trunkline.control.diagnostics.possible_records import possible_records
from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config
from trunkline.documents.host import Alias
from trunkline.documents.values.dns_name import normalize_name
from trunkline.lines.table import Match
from trunkline.policies.rule import Rule
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import PossibleRecord
from trunkline.snapshot.answers import endpoint_to_wire
from trunkline.snapshot.compile import steered_key
from trunkline.steering.choice import Choice, Draw
from trunkline.steering.flatten import Hosts, alias_choice, flatten, flattened_addresses

MAX_CHAIN_LENGTH = 16
"""The largest number of CNAME records that are followed."""


@dataclass(frozen=True, slots=True)
class ClientAnswer:
    """What one client gets for one question, and why."""

    response: DnsAnswer
    """One response of the engine. For the past, it lists every address that a response could have had."""
    match: Match
    """The client's lines."""
    decision: Decision | None
    """The access domain that answers, with its choice narrowed down to this client."""
    alias: Alias | None
    """The ALIAS record that answers, if no access domain does."""
    reason: Reason
    rule: str | None
    rule_name: str | None
    records: tuple[PossibleRecord, ...] | None
    """See `Explanation`."""


def answer_for(state: DecisionState, name: str, type_: str, client: str) -> ClientAnswer:
    """What the IP address `client` gets. `name` and `type_` are in normal form."""
    config = state.config
    match = state.table.find(client)
    response = query_engine(state.engine, name, type_, client) if state.engine else None
    names = response.names if response else _chain(config, name, type_)

    decision = find_decision(state, names, type_, match)
    alias = None if decision else find_alias(config, names, type_)
    records = None if state.is_past else _records(state, decision, alias, match, client)
    choice = alias_choice(alias) if alias else None
    if decision:
        decision = _narrowed(state, decision, match, client)
        choice = decision.choice

    reason = choice.reason if choice else why_unsteered(config, names, type_)
    if state.is_past and decision and spills_over(decision.domain, config):
        reason = several([reason, Reason("spill_unknown")])
    if response and decision and (doubt := _why_short(state, decision, records or (), response.ttl)):
        reason = several([reason, doubt])
    return ClientAnswer(
        response=response or _past_response(decision, names),
        match=match,
        decision=decision,
        alias=alias,
        reason=config.servers.retitled(reason),
        rule=choice.rule if choice else None,
        rule_name=_rule_name(choice, config, name),
        records=records,
    )


def _narrowed(state: DecisionState, decision: Decision, match: Match, client: str) -> Decision:
    """Takes the steps that follow the choice, in the engine's order: hosts without IP addresses drop out, and then the
    client's network draws from the sticky lists. Response times and lookups have no history."""
    if not state.is_past:
        decision = with_present_times(state, decision, match)
        decision = without_empty_hosts(state, decision, match.lines)
    return for_client(decision, client)


def _records(
    state: DecisionState, decision: Decision | None, alias: Alias | None, match: Match, client: str
) -> tuple[PossibleRecord, ...]:
    """The possible records of a decision that is not narrowed yet, or else of an ALIAS record."""
    hosts: Hosts
    if decision:
        choice = decision.choice
        hosts = dict(flattened_addresses(decision.domain, state.config))
    elif alias:
        choice = alias_choice(alias)
        hosts = {"": alias.host}
    else:
        return ()
    return possible_records(flatten(choice, hosts, match.lines, state.availability), client)


def _why_short(
    state: DecisionState, decision: Decision, records: Iterable[PossibleRecord], ttl: int | None
) -> Reason | None:
    """Why a response has this TTL, if a doubt is the cause."""
    short = state.short_ttls.get(steered_key(decision.domain.key))
    if short is None or short.ttl != ttl:
        return None
    rdatas = (endpoint_to_wire(record.data) for record in records)
    doubted = sorted({short.records[rdata] for rdata in rdatas if rdata in short.records})
    return Reason("ttl_short_in_doubt", seconds=ttl, addresses=tuple(doubted)) if doubted else None


def _rule_name(choice: Choice | None, config: Config, name: str) -> str | None:
    if choice:
        return choice.rule_name
    return Rule.ZONE_RECORDS if config.zone_of(name) else None


def _past_response(decision: Decision | None, names: tuple[str, ...]) -> DnsAnswer:
    """The response that follows from a narrowed decision, with all addresses that it could have had."""
    if decision is None:
        return DnsAnswer(rcode="", answer=(), ttl=None, scope=None, names=names)
    choice = decision.choice
    rcode = "SERVFAIL" if choice.draw is Draw.FAIL else "NOERROR"
    ttl = choice.answered_ttl(decision.domain.ttl)
    return DnsAnswer(rcode=rcode, answer=choice.endpoints, ttl=ttl, scope=None, names=names)


def _chain(config: Config, name: str, type_: str) -> tuple[str, ...]:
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
    return tuple(names)
