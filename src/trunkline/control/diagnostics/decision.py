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
from trunkline.health.availability import Availability, Status, address_status, pool_status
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
    """Everything that an answer depends on: documents, availability and line table. `choice` is the choice of an access
    domain for clients on these lines. `ranker` has the present times of the policy `fastest`; None for the past."""

    config: Config
    availability: Availability
    table: LineTable
    choice: Callable[[AccessDomain, View], Choice | None]
    ranker: Ranker | None = None

    @classmethod
    def now(cls, node: Node) -> DecisionState:
        """The state that the engine answers from; raises NotReady before there is any."""
        found = node.published
        choices = found.compiled.choices
        return cls(
            found.compiled.config,
            found.availability,
            found.compiler.table,
            lambda domain, view: choices.get(domain.key, {}).get(view),
            node.rankings.ranker(time.monotonic()),
        )

    @classmethod
    def of(cls, config: Config, availability: Availability, table: LineTable) -> DecisionState:
        """Any other state, such as one in the past. Its choices are made by the function that the engine's answers come
        from."""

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
    """The line that decided in a list; or else the one whose locations did, if health differs by line."""
    slower: MemberReasons = field(default_factory=dict)
    """Why the policy `fastest` has not chosen available members."""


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
    """An access domain of type CNAME answers every query type. One of type A or AAAA with domain names answers the
    types of which the zone has no records."""
    yield from dict.fromkeys([f"{owner}/{type_}", f"{owner}/{CNAME}"])
    for other_type in ("A", "AAAA"):
        domain = config.access_domains.get(f"{owner}/{other_type}")
        if domain and other_type != type_ and any(cname_targets(domain, config)) and _lacks(config, owner, type_):
            yield domain.key


def _lacks(config: Config, owner: str, type_: str) -> bool:
    """Whether the zone has no such records, so that a CNAME can answer in their place."""
    zone = config.zone_of(owner)
    queried = dns.rdatatype.from_text(type_)
    if zone is None or queried in ALLOWED_WITH_CNAME - {RdataType.CNAME}:
        return False
    return not zone.contents.has(parse_name(owner), queried)


def find_decision(state: DecisionState, names: Iterable[str], type_: str, match: Match) -> Decision | None:
    """The choice behind the first of these names that has an access domain or a wildcard."""
    for key in keys_of(state.config, names, type_):
        if domain := state.config.access_domains.get(key):
            view = tuple(filter(deciding_lines(domain, state.config, state.availability).__contains__, match.lines))
            choice = state.choice(domain, view)
            if choice and (domain.type == type_ or choice.is_alias or domain.type == CNAME):
                by_health = split_lines(domain, state.config, state.availability)
                line = choice.line or next(filter(by_health.__contains__, view), None)
                return Decision(domain, choice, seen_by(view, domain, state.config, state.availability), line)
    return None


def with_present_times(state: DecisionState, decision: Decision, match: Match) -> Decision:
    """The decision with the times of the policy `fastest` in its reasons, if they are known."""
    if state.ranker is None:
        return decision
    measure = partial(state.ranker.measurements, client_lines=match.lines)
    choice, slower = with_times(decision.choice, decision.domain, state.config, measure)
    return replace(decision, choice=choice, slower=slower)


def why_unsteered(config: Config, names: Sequence[str], type_: str) -> Reason:
    """Why no access domain answered. `names` begins with the queried name, followed by CNAME targets."""
    queried = names[0]
    zone = config.zone_of(queried)
    if zone is None:
        return Reason("no_zone", name=queried)
    records = Reason("zone_records", zone=zone.name)
    own_keys = (key for key in keys_of(config, names, type_) if key.endswith((f"/{type_}", f"/{CNAME}")))
    key = next((key for key in own_keys if key in config.access_domains), None)
    if key is None:
        return steps(_why_no_wildcard(config, queried) or Reason("no_access_domain", name=queried, type=type_), records)
    why = "access_domain_empty" if config.access_domains[key].enabled else "access_domain_disabled"
    return steps(Reason(why, access_domain=key), records)


def _why_no_wildcard(config: Config, queried: str) -> Reason | None:
    """The existing name that hides a wildcard from the queried name; None if there is no wildcard."""
    because: str | None = None
    for child, parent in pairwise(with_parents(queried)):
        because = because or existing_name(child, config)
        if wildcard := wildcard_below(parent, config):
            return Reason("wildcard_hidden", access_domain=wildcard, name=because) if because else None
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
    names = tuple(pool.name for pool in choice.pools)
    first = _comes_first(ref.pool, names, order)
    if chosen:
        reason = chosen.reason
    elif status.available and ("", ref.pool) in decision.slower:
        reason = decision.slower["", ref.pool]
    else:
        reason = why_not(ref, status, decision.domain.policy, choice.served, names, first=first)
    row = Considered(ref.pool, chosen is not None, status.available, str(status.health), str(reason), reason, ref.lines)
    return replace(row, addresses=tuple(_addresses(state, decision, ref.pool, chosen)))


def _addresses(
    state: DecisionState, decision: Decision, pool_name: str, chosen: ChosenPool | None
) -> Iterator[Considered]:
    config = state.config
    statuses = decision.seen.addresses
    names = tuple(address.name for address in chosen.addresses) if chosen else ()
    refs = sorted(config.pools[pool_name].addresses, key=lambda ref: (ref.serial, ref.address))
    order = [ref.address for ref in refs]
    for ref in refs:
        status = statuses[ref.address]
        is_chosen = ref.address in names
        reason = status.reason
        if status.available and not is_chosen and (pool_name, ref.address) in decision.slower:
            reason = decision.slower[pool_name, ref.address]
        elif chosen and not is_chosen:
            first = _comes_first(ref.address, names, order)
            reason = why_not(ref, status, config.pools[pool_name].policy, chosen.served, names, first=first)
        if (whole := state.availability.addresses[ref.address]).is_split:
            reason = whole.reason if reason is status.reason else several([reason, whole.reason])
        health = str(status.health)
        endpoint = config.addresses[ref.address].endpoint
        yield Considered(ref.address, is_chosen, status.available, health, str(reason), reason, ref.lines, endpoint)


def _comes_first(name: str, chosen: Sequence[str], order: Sequence[str]) -> bool:
    """Whether `name` is before everything that was chosen. This happens only if the policy does not return to an
    earlier member when it recovers."""
    return bool(chosen) and order.index(name) < min(map(order.index, chosen))


def drain_or_disable(state: DecisionState, decision: Decision, lines: Sequence[str]) -> Reason | None:
    """The pools that a client on these lines would get instead while its pool is drained, and while it is disabled;
    None if both lead to the same ones.

    A drained pool keeps its lines: its clients get the line `default`, as if it were down. A disabled one has none, so
    that the next wider line counts, such as that of the whole carrier.
    """
    domain = decision.domain
    config = state.config
    lines_of = {ref.pool: frozenset(map(canonical, ref.lines)) for ref in domain.pools}
    line = next((line for line in lines if any(line in own for own in lines_of.values())), None)
    if line is None or not find_policy(domain.policy).by_line:
        return None
    own = [ref for ref in domain.pools if line in lines_of[ref.pool]]
    names = tuple(ref.pool for ref in own)
    others = [one for one in pool_members(domain, config, decision.seen.pools) if one.name not in names]
    if not any(one.available for one in others):
        return None
    drained = [Member(ref.pool, ref.serial, ref.weight, lines_of[ref.pool], Reason("disabled"), "pool") for ref in own]
    with_line, without = (CandidateList(domain, some, config) for some in ([*others, *drained], others))
    found = [
        tuple(one.name for one in candidates.pick(best, parent_lines=domain.parent_lines).members)
        for candidates, best in ((with_line, line), (without, without.best(lines)))
    ]
    if found[0] == found[1]:
        return None
    return Reason("drain_or_disable", pools=names, drained=found[0], disabled=found[1])


async def availability_at(node: Node, config: Config, at: float) -> Availability:
    """The status of each address and pool of these documents at `at`, in seconds since the epoch.

    An address without a log entry counts as available, as it did then. Raises NotFound if the log does not go back that
    far.
    """
    entries = await node.store.last_per_subject("standing", until=at)
    if not entries and config.addresses:
        raise NotFound(Reason("health_unknown", at=at))
    known = {entry.key: _status(entry) for entry in entries if entry.kind == Address.kind}
    addresses = {name: known.get(name) or address_status(one, config, {}) for name, one in config.addresses.items()}
    return Availability(addresses, {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()})


def _status(entry: LogEntry) -> Status:
    """The status that answers were based on: if the brake held a change back, the one before it."""
    status = read_status(entry.body)
    if entry.body.get("held"):
        return Status(status.health, not status.available or status.is_split, Reason("was_held", cause=status.reason))
    return status
