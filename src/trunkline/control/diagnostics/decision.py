"""Finds the access domain that answers a query, and explains its choice, now or for a time in the past.

An access domain is a DNS name whose answers are chosen from pools of addresses, by health and by the client's lines
(its carrier and region). Other names have fixed records in their zone.
"""

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import pairwise

import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.control.diagnostics.sticky import for_network
from trunkline.control.diagnostics.times import MemberReasons, with_times
from trunkline.control.object_status import check_warning
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.documents.reference import PoolReference
from trunkline.documents.values.dns_name import parse_name, with_parents
from trunkline.documents.zones.hosted_names import existing_name
from trunkline.documents.zones.records import ALLOWED_WITH_CNAME
from trunkline.documents.zones.rules import cname_targets
from trunkline.documents.zones.wildcard_gaps import wildcard_below
from trunkline.engine import Engine
from trunkline.errors import NotFound
from trunkline.health.address_status import Verdicts, address_status, latest_reason
from trunkline.health.availability import Availability, pool_status
from trunkline.health.status import Status
from trunkline.health.tally import RECOVERING
from trunkline.lines.catalogue import canonical
from trunkline.lines.table import LineTable, Match
from trunkline.node.answers.saved_state import read_status
from trunkline.node.node import Node
from trunkline.policies import find_policy
from trunkline.policies.policy import Member
from trunkline.reasons.reason import Reason, several, steps
from trunkline.results.diagnostics import Considered
from trunkline.snapshot.short_ttl import ShortTtl
from trunkline.snapshot.snapshot import SteeredKey
from trunkline.snapshot.views import View
from trunkline.steering.brake import HeldAnswers
from trunkline.steering.candidates import CandidateList, pool_members, why_not
from trunkline.steering.choice import Choice, ChosenPool
from trunkline.steering.choose import choose, deciding_lines, line_of_choice, seen_by, split_lines
from trunkline.steering.ranking import Ranker
from trunkline.store.contract import LogEntry, Store

CNAME = "CNAME"

NO_SHARE = Reason("spill_no_share")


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
    engine: Engine | None = None
    """The engine that answers from this state; None for a state in the past."""
    check_warning: Callable[[str, str], Reason | None] = lambda address, domain: None
    """Returns the present warning about the checks of an address, for the access domain with this key."""
    held: HeldAnswers = field(default_factory=dict)
    verdicts: Verdicts = field(default_factory=dict)
    """The present verdicts. `availability` has the details of the checks that last changed a status."""
    short_ttls: Mapping[SteeredKey, ShortTtl] = frozendict()

    @property
    def is_past(self) -> bool:
        """Whether the engine no longer answers from this state."""
        return self.engine is None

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
            node.watches.rankings.ranker(time.monotonic()),
            node.engine,
            partial(_warning_for_domain, node),
            published.compiled.held,
            node.monitoring.health.verdicts,
            node.answers.publisher.short_ttls.present,
        )

    @classmethod
    def of(cls, config: Config, availability: Availability, table: LineTable) -> DecisionState:
        """A state that the engine does not answer from, such as a past one. It chooses answers as the node does,
        but without spill-over, because the demand has no history."""

        def choice(domain: AccessDomain, view: View) -> Choice | None:
            return choose(domain, view, config, availability) if domain.enabled else None

        return cls(config, availability, table, choice)


@dataclass(frozen=True, slots=True)
class Decision:
    """The access domain that answers, and its choice for the client."""

    domain: AccessDomain
    choice: Choice
    seen: Availability
    """The availability as it applies to the client's lines. The choice was made from it."""
    line: str | None
    """The client's line that decided the choice. If the policy used no line, but health differs by line, this is the
    line whose health was used."""
    not_chosen: MemberReasons = field(default_factory=dict)
    """For each available member that the policy `fastest` or a sticky list skipped: why it was not chosen."""
    is_spilled: bool = False
    """Whether the clients on these lines are distributed by spill-over instead of by the policies."""


def keys_of(config: Config, names: Iterable[str], type_: str) -> Iterator[str]:
    """Yields the keys of the access domains that could answer these names, whether or not they exist.

    For each name, the name itself comes first, and then its wildcards, the closest first. If a name exists, the
    wildcards above it answer neither for that name nor for the names below it (RFC 4592 section 3.3.1).
    """
    for name in names:
        yield from _keys_at(config, name, type_)
        for child, parent in pairwise(with_parents(name)):
            if existing_name(child, config):
                break
            yield from _keys_at(config, f"*.{parent}", type_)


def _keys_at(config: Config, owner: str, type_: str) -> Iterator[str]:
    """Yields the keys of the access domains with the name `owner` that could answer a query of this type.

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
    queried_type = dns.rdatatype.from_text(type_)
    if zone is None or queried_type in ALLOWED_WITH_CNAME - {RdataType.CNAME}:
        return False
    return not zone.contents.has(parse_name(owner), queried_type)


def find_decision(state: DecisionState, names: Iterable[str], type_: str, match: Match) -> Decision | None:
    """The decision of the first access domain that answers one of these names; None if no access domain does.

    `match` has the client's lines.
    """
    config = state.config
    for key in keys_of(config, names, type_):
        domain = config.access_domains.get(key)
        if domain is None:
            continue
        deciding = deciding_lines(domain, config, state.availability).union(*state.held.get(key, ()))
        view = tuple(line for line in match.lines if line in deciding)  # the client's lines that affect this domain
        choice = state.choice(domain, view)
        if choice and (domain.type in (type_, CNAME) or choice.is_alias):
            lines_with_own_health = split_lines(domain, config, state.availability)
            health_line = next((line for line in view if line in lines_with_own_health), None)
            availability = seen_by(view, domain, config, state.availability)
            line = line_of_choice(choice, domain, view, config) or health_line
            return Decision(domain, choice, seen=availability, line=line, is_spilled=choice.spill is not None)
    return None


def with_present_times(state: DecisionState, decision: Decision, match: Match) -> Decision:
    """Adds the currently measured response times to the reasons of a decision by the policy `fastest`."""
    if state.ranker is None:
        return decision
    measure = partial(state.ranker.measurements, client_lines=match.lines)
    choice, not_chosen_reasons = with_times(decision.choice, decision.domain, state.config, measure)
    return replace(decision, choice=choice, not_chosen=not_chosen_reasons)


def for_client(decision: Decision, client: str) -> Decision:
    """Narrows each sticky list in the decision down to the member that the IP address `client` gets."""
    choice, not_drawn = for_network(decision.choice, client)
    return replace(decision, choice=choice, not_chosen=decision.not_chosen | not_drawn)


def why_unsteered(config: Config, names: Sequence[str], type_: str) -> Reason:
    """Why no access domain answered. `names` begins with the queried name, followed by CNAME targets."""
    queried_name = names[0]
    zone = config.zone_of(queried_name)
    if zone is None:
        return Reason("no_zone", name=queried_name)
    records_step = Reason("zone_records", zone=zone.name)
    for key in keys_of(config, names, type_):
        if key.endswith((f"/{type_}", f"/{CNAME}")) and key in config.access_domains:
            code = "access_domain_empty" if config.access_domains[key].enabled else "access_domain_disabled"
            return steps(Reason(code, access_domain=key), records_step)
    cause = _why_no_wildcard(config, queried_name) or Reason("no_access_domain", name=queried_name, type=type_)
    return steps(cause, records_step)


def _why_no_wildcard(config: Config, queried_name: str) -> Reason | None:
    """Why a wildcard does not answer the queried name: which existing name hides it. None if no wildcard is hidden."""
    hiding_name: str | None = None
    for child, parent in pairwise(with_parents(queried_name)):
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
    chosen_names = tuple(pool.name for pool in choice.pools if pool.name)  # all_down_records are in no pool
    comes_first = _comes_first(ref.pool, chosen_names, order)
    if chosen:
        reason = chosen.reason
    elif status.available and ("", ref.pool) in decision.not_chosen:  # the key of a pool in MemberReasons
        reason = decision.not_chosen["", ref.pool]
    elif status.available and decision.is_spilled:
        reason = NO_SHARE
    else:
        reason = why_not(ref, status, decision.domain.policy, choice.served, chosen_names, first=comes_first)
    return Considered(
        name=ref.pool,
        chosen=chosen is not None,
        available=status.available,
        health=str(status.health),
        because=str(reason),
        reason=reason,
        lines=ref.lines,
        addresses=tuple(_addresses(state, decision, ref.pool, chosen)),
    )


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
        is_passed_over = status.available and not is_chosen
        if is_passed_over and (pool_name, ref.address) in decision.not_chosen:
            reason = decision.not_chosen[pool_name, ref.address]
        elif is_passed_over and chosen and decision.is_spilled:
            reason = NO_SHARE
        elif chosen and not is_chosen:
            first = _comes_first(ref.address, chosen_names, order)
            reason = why_not(ref, status, config.pools[pool_name].policy, chosen.served, chosen_names, first=first)
        status_on_all_lines = state.availability.addresses[ref.address]
        if status_on_all_lines.is_split:  # the address is up for some lines and down for others: say which lines
            split_reason = status_on_all_lines.reason
            reason = split_reason if reason is status.reason else several([reason, split_reason])
        if reason is status.reason:
            reason = latest_reason(config.addresses[ref.address], status, config, state.verdicts)
        if decision.choice.hold and ref.address in decision.choice.hold.servers:
            reason = Reason("held_failing", cause=reason)
        yield Considered(
            name=ref.address,
            chosen=is_chosen,
            available=status.available,
            health=str(status.health),
            because=str(reason),
            reason=reason,
            lines=ref.lines,
            endpoint=config.addresses[ref.address].endpoint,
            flatten=ref.address in config.flattened,
            check_warning=state.check_warning(ref.address, decision.domain.key),
        )


def _warning_for_domain(node: Node, address: str, domain: str) -> Reason | None:
    warnings = [*filter(None, (check_warning(node, address), node.watches.shared_names.warning(address, domain)))]
    return several(warnings) if warnings else None


def _comes_first(name: str, chosen: Sequence[str], order: Sequence[str]) -> bool:
    """Whether the member `name` comes before all chosen members in `order`.

    For an available member, this happens only if the policy does not return to an earlier member that recovers.
    """
    if not chosen:
        return False
    first_chosen = min(order.index(member) for member in chosen)
    return order.index(name) < first_chosen


def drain_or_disable(state: DecisionState, decision: Decision, lines: Sequence[str]) -> Reason | None:
    """Compares draining the client's pool with disabling it.

    Returns a reason that says, for each of the two cases, which pools a client on these lines would get. Returns None
    if both cases give the same pools.

    A drained pool keeps its lines, so its clients get the line `default`, as if the pool were down. A disabled pool has
    no lines, so its clients get the next wider line, such as the line of the whole carrier.
    """
    domain = decision.domain
    config = state.config
    lines_by_pool = {ref.pool: frozenset(map(canonical, ref.lines)) for ref in domain.pools}
    configured_lines = frozenset().union(*lines_by_pool.values())
    line = next((line for line in lines if line in configured_lines), None)
    if line is None or not find_policy(domain.policy).by_line:
        return None
    refs_on_line = [ref for ref in domain.pools if line in lines_by_pool[ref.pool]]
    pool_names = tuple(ref.pool for ref in refs_on_line)
    members = pool_members(domain, config, decision.seen.pools)
    other_members = [member for member in members if member.name not in pool_names]
    if not any(member.available for member in other_members):
        return None
    drained_members = [
        Member(ref.pool, ref.serial, ref.weight, lines_by_pool[ref.pool], down=Reason("disabled"), kind="pool")
        for ref in refs_on_line
    ]
    with_drained = CandidateList(domain, [*other_members, *drained_members], config)
    without_disabled = CandidateList(domain, other_members, config)
    if_drained = with_drained.pick((line, None), parent_lines=domain.parent_lines)
    if_disabled = without_disabled.pick(without_disabled.best(lines), parent_lines=domain.parent_lines)
    pools_if_drained = tuple(member.name for member in if_drained.members)
    pools_if_disabled = tuple(member.name for member in if_disabled.members)
    if pools_if_drained == pools_if_disabled:
        return None
    return Reason("drain_or_disable", pools=pool_names, drained=pools_if_drained, disabled=pools_if_disabled)


async def availability_at(store: Store, config: Config, at: float) -> Availability:
    """The status of each address and pool of `config` at the time `at`, in seconds since the epoch.

    The statuses come from the health log. An address without a log entry counts as available, because it had no result
    at that time. Raises NotFound if the log does not go back that far.
    """
    entries = await store.last_per_subject("standing", until=at)
    if not entries and config.addresses:
        raise NotFound(Reason("health_unknown", at=at))
    logged_statuses = {entry.key: _status(entry) for entry in entries if entry.kind == Address.kind}
    addresses = {}
    for name, address in config.addresses.items():
        addresses[name] = logged_statuses.get(name) or address_status(address, config, {})
    pools = {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()}
    return Availability(addresses, pools)


def _status(entry: LogEntry) -> Status:
    """The status that answers were based on: if the brake held a change back, the status before that change."""
    status = read_status(entry.body)
    if entry.body.get("held"):
        was_available = not status.available or status.is_split
        return Status(status.health, was_available, Reason("was_held", cause=status.reason))
    if not status.available and not status.reason.codes.isdisjoint(("unsteady", *RECOVERING)):
        return replace(status, reason=Reason("was_held_out", cause=status.reason))
    return status
