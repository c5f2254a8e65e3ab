"""Finds the access domain that answers a query, and explains its choice, now or for a time in the past.

An access domain is a DNS name whose answers are chosen from pools of addresses, by health and by the client's lines
(its carrier and region). Other names have fixed records in their zone.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import pairwise

import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.control.diagnostics.sticky import for_network
from trunkline.control.diagnostics.times import MemberReasons, with_times
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.dns_name import parse_name, with_parents
from trunkline.documents.pool import Address
from trunkline.documents.reference import PoolReference
from trunkline.documents.zones.records import ALLOWED_WITH_CNAME
from trunkline.documents.zones.rules import cname_targets
from trunkline.documents.zones.wildcard_gaps import existing_name, wildcard_below
from trunkline.errors import NotFound
from trunkline.health.address_status import address_status
from trunkline.health.availability import Availability, pool_status
from trunkline.health.status import Status
from trunkline.lines.catalogue import canonical
from trunkline.lines.table import LineTable, Match
from trunkline.node.node import Node
from trunkline.node.saved_state import read_status
from trunkline.policies import find_policy
from trunkline.policies.policy import Member
from trunkline.reasons.reason import Reason, several, steps
from trunkline.results.diagnostics import Considered
from trunkline.snapshot.views import View
from trunkline.steering.choice import Choice, ChosenPool
from trunkline.steering.choose import CandidateList, choose, deciding_lines, pool_members, seen_by, split_lines, why_not
from trunkline.steering.ranking import Ranker
from trunkline.store.contract import LogEntry

CNAME = "CNAME"


@dataclass(frozen=True, slots=True)
class DecisionState:
    """Everything that an answer depends on: documents, availability and line table."""

    config: Config
    availability: Availability
    table: LineTable
    choice: Callable[[AccessDomain, View], Choice | None]
    """Returns the choice of an access domain for clients on these lines."""
    ranker: Ranker | None = None
    """The source of the current response times for the policy `fastest`; None for a state in the past."""

    @classmethod
    def now(cls, node: Node) -> DecisionState:
        """The state that the engine answers from; raises NotReady before there is any."""
        published = node.published
        choices = published.compiled.choices
        return cls(
            published.compiled.config,
            published.availability,
            published.compiler.table,
            lambda domain, view: choices.get(domain.key, {}).get(view),
            node.rankings.ranker(time.monotonic()),
        )

    @classmethod
    def of(cls, config: Config, availability: Availability, table: LineTable) -> DecisionState:
        """A state that the engine does not answer from, such as a past one. It chooses answers as the node does."""

        def choice(domain: AccessDomain, view: View) -> Choice | None:
            return choose(domain, view, config, availability) if domain.enabled else None

        return cls(config, availability, table, choice)


@dataclass(frozen=True, slots=True)
class Decision:
    """The access domain that answers, and its choice for the client."""

    domain: AccessDomain
    choice: Choice
    seen: Availability
    """The availability that the choice follows from."""
    line: str | None
    """The line that selected the members of a list. If no line did, and health differs by line, this is the line whose
    health counted."""
    not_chosen: MemberReasons = field(default_factory=dict)
    """Why the policy `fastest`, or a sticky list, has not chosen available members."""


def keys_of(config: Config, names: Iterable[str], type_: str) -> Iterator[str]:
    """The access domains that could answer one of these names: the name itself, then wildcards, the closest first.

    An existing name, and its closest existing ancestor, hide the wildcards above them (RFC 4592 section 3.3.1).
    """
    for name in names:
        yield from _keys_at(config, name, type_)
        for child, parent in pairwise(with_parents(name)):
            if existing_name(child, config):
                break
            yield from _keys_at(config, f"*.{parent}", type_)


def _keys_at(config: Config, owner: str, type_: str) -> Iterator[str]:
    """The access domains with this name that could answer the type.

    An access domain of type CNAME answers every query type. An access domain of type A or AAAA answers other types too,
    if its addresses are domain names and the zone has no records of the queried type.
    """
    yield from dict.fromkeys([f"{owner}/{type_}", f"{owner}/{CNAME}"])
    for other_type in ("A", "AAAA"):
        domain = config.access_domains.get(f"{owner}/{other_type}")
        if domain is None or other_type == type_:
            continue
        if any(cname_targets(domain, config)) and _cname_can_answer(config, owner, type_):
            yield domain.key


def _cname_can_answer(config: Config, owner: str, type_: str) -> bool:
    """Whether the zone has no records of this name and type, so that a CNAME can answer in their place."""
    zone = config.zone_of(owner)
    queried = dns.rdatatype.from_text(type_)
    if zone is None or queried in ALLOWED_WITH_CNAME - {RdataType.CNAME}:
        return False
    return not zone.contents.has(parse_name(owner), queried)


def find_decision(state: DecisionState, names: Iterable[str], type_: str, match: Match) -> Decision | None:
    """The choice behind the first of these names that has an access domain or a wildcard."""
    config = state.config
    for key in keys_of(config, names, type_):
        domain = config.access_domains.get(key)
        if domain is None:
            continue
        deciding = deciding_lines(domain, config, state.availability)
        view = tuple(line for line in match.lines if line in deciding)
        choice = state.choice(domain, view)
        if choice and (domain.type in (type_, CNAME) or choice.is_alias):
            lines_with_own_health = split_lines(domain, config, state.availability)
            health_line = next((line for line in view if line in lines_with_own_health), None)
            availability = seen_by(view, domain, config, state.availability)
            return Decision(domain, choice, availability, choice.line or health_line)
    return None


def with_present_times(state: DecisionState, decision: Decision, match: Match) -> Decision:
    """The decision with the times of the policy `fastest` in its reasons, if they are known."""
    if state.ranker is None:
        return decision
    measure = partial(state.ranker.measurements, client_lines=match.lines)
    choice, slower = with_times(decision.choice, decision.domain, state.config, measure)
    return replace(decision, choice=choice, not_chosen=slower)


def for_client(decision: Decision, client: str) -> Decision:
    """The decision with only those members of sticky lists that this IP address gets."""
    choice, not_drawn = for_network(decision.choice, client)
    return replace(decision, choice=choice, not_chosen=decision.not_chosen | not_drawn)


def why_unsteered(config: Config, names: Sequence[str], type_: str) -> Reason:
    """Why no access domain answered. `names` begins with the queried name, followed by CNAME targets."""
    queried = names[0]
    zone = config.zone_of(queried)
    if zone is None:
        return Reason("no_zone", name=queried)
    records = Reason("zone_records", zone=zone.name)
    for key in keys_of(config, names, type_):
        if key.endswith((f"/{type_}", f"/{CNAME}")) and key in config.access_domains:
            code = "access_domain_empty" if config.access_domains[key].enabled else "access_domain_disabled"
            return steps(Reason(code, access_domain=key), records)
    cause = _why_no_wildcard(config, queried) or Reason("no_access_domain", name=queried, type=type_)
    return steps(cause, records)


def _why_no_wildcard(config: Config, queried: str) -> Reason | None:
    """A reason that names the existing name that hides a wildcard from the queried name; None if none is hidden."""
    hiding_name: str | None = None
    for child, parent in pairwise(with_parents(queried)):
        hiding_name = hiding_name or existing_name(child, config)
        if wildcard := wildcard_below(parent, config):
            return Reason("wildcard_hidden", access_domain=wildcard, name=hiding_name) if hiding_name else None
    return None


def considered(state: DecisionState, decision: Decision) -> tuple[Considered, ...]:
    """All pools of the access domain with their addresses: whether each was chosen, and why."""
    refs = sorted(decision.domain.pools, key=lambda ref: (ref.serial, ref.pool))
    names = [ref.pool for ref in refs]
    return tuple(_considered_pool(state, ref, decision, names) for ref in refs)


def _considered_pool(state: DecisionState, ref: PoolReference, decision: Decision, order: Sequence[str]) -> Considered:
    status = decision.seen.pools[ref.pool]
    choice = decision.choice
    chosen = next((pool for pool in choice.pools if pool.name == ref.pool), None)
    chosen_names = tuple(pool.name for pool in choice.pools)
    first = _comes_first(ref.pool, chosen_names, order)
    if chosen:
        reason = chosen.reason
    elif status.available and ("", ref.pool) in decision.not_chosen:
        reason = decision.not_chosen["", ref.pool]
    else:
        reason = why_not(ref, status, decision.domain.policy, choice.served, chosen_names, first=first)
    row = Considered(ref.pool, chosen is not None, status.available, str(status.health), str(reason), reason, ref.lines)
    return replace(row, addresses=tuple(_addresses(state, decision, ref.pool, chosen)))


def _addresses(
    state: DecisionState, decision: Decision, pool_name: str, chosen: ChosenPool | None
) -> Iterator[Considered]:
    config = state.config
    statuses = decision.seen.addresses
    chosen_names = tuple(address.name for address in chosen.addresses) if chosen else ()
    refs = sorted(config.pools[pool_name].addresses, key=lambda ref: (ref.serial, ref.address))
    order = [ref.address for ref in refs]
    for ref in refs:
        status = statuses[ref.address]
        is_chosen = ref.address in chosen_names
        reason = status.reason
        if status.available and not is_chosen and (pool_name, ref.address) in decision.not_chosen:
            reason = decision.not_chosen[pool_name, ref.address]
        elif chosen and not is_chosen:
            first = _comes_first(ref.address, chosen_names, order)
            reason = why_not(ref, status, config.pools[pool_name].policy, chosen.served, chosen_names, first=first)
        overall = state.availability.addresses[ref.address]
        if overall.is_split:
            reason = overall.reason if reason is status.reason else several([reason, overall.reason])
        health = str(status.health)
        endpoint = config.addresses[ref.address].endpoint
        yield Considered(ref.address, is_chosen, status.available, health, str(reason), reason, ref.lines, endpoint)


def _comes_first(name: str, chosen: Sequence[str], order: Sequence[str]) -> bool:
    """Whether `name` is before everything that was chosen. This happens only if the policy does not return to an
    earlier member when it recovers."""
    if not chosen:
        return False
    first_chosen = min(order.index(member) for member in chosen)
    return order.index(name) < first_chosen


def drain_or_disable(state: DecisionState, decision: Decision, lines: Sequence[str]) -> Reason | None:
    """Compares draining the client's pool with disabling it. Returns the pools that a client on these lines would get
    in each case; None if they are the same.

    A drained pool keeps its lines, so its clients get the line `default`, as if the pool were down. A disabled pool has
    no lines, so its clients get the next wider line, such as the line of the whole carrier.
    """
    domain = decision.domain
    config = state.config
    lines_of = {ref.pool: frozenset(map(canonical, ref.lines)) for ref in domain.pools}
    configured_lines = frozenset().union(*lines_of.values())
    line = next((line for line in lines if line in configured_lines), None)
    if line is None or not find_policy(domain.policy).by_line:
        return None
    refs_on_line = [ref for ref in domain.pools if line in lines_of[ref.pool]]
    pool_names = tuple(ref.pool for ref in refs_on_line)
    others = [member for member in pool_members(domain, config, decision.seen.pools) if member.name not in pool_names]
    if not any(member.available for member in others):
        return None
    drained = [
        Member(ref.pool, ref.serial, ref.weight, lines_of[ref.pool], Reason("disabled"), "pool") for ref in refs_on_line
    ]
    with_drained = CandidateList(domain, [*others, *drained], config)
    without_disabled = CandidateList(domain, others, config)
    if_drained = with_drained.pick(line, parent_lines=domain.parent_lines)
    if_disabled = without_disabled.pick(without_disabled.best(lines), parent_lines=domain.parent_lines)
    pools_if_drained = tuple(member.name for member in if_drained.members)
    pools_if_disabled = tuple(member.name for member in if_disabled.members)
    if pools_if_drained == pools_if_disabled:
        return None
    return Reason("drain_or_disable", pools=pool_names, drained=pools_if_drained, disabled=pools_if_disabled)


async def availability_at(node: Node, config: Config, at: float) -> Availability:
    """The status of each address and pool of these documents at `at`, in seconds since the epoch.

    An address without a log entry counts as available, as it did then. Raises NotFound if the log does not go back that
    far.
    """
    entries = await node.store.last_per_subject("standing", until=at)
    if not entries and config.addresses:
        raise NotFound(Reason("health_unknown", at=at))
    logged = {entry.key: _status(entry) for entry in entries if entry.kind == Address.kind}
    addresses = {}
    for name, address in config.addresses.items():
        addresses[name] = logged.get(name) or address_status(address, config, {})
    pools = {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()}
    return Availability(addresses, pools)


def _status(entry: LogEntry) -> Status:
    """The status that answers were based on: if the brake held a change back, the status before that change."""
    status = read_status(entry.body)
    if entry.body.get("held"):
        was_available = not status.available or status.is_split
        return Status(status.health, was_available, Reason("was_held", cause=status.reason))
    return status
