"""Shows what a change would do to objects and answers, without making it."""

import asyncio
import time
from collections.abc import Iterable, Sequence
from dataclasses import fields, replace
from operator import attrgetter

from trunkline.control.change import ConfigChange
from trunkline.control.delegation.parent_zone import parents_have_ds
from trunkline.control.dns_client import DnsClient
from trunkline.control.present import present_without_queries, read_present
from trunkline.control.record_changes import zone_changes
from trunkline.control.roles import Principal
from trunkline.control.writes.differences import document_changes
from trunkline.control.writes.new_hosts import has_new_hosts, warn_of_unknown_hosts, with_new_hosts
from trunkline.control.writes.prepare import PreparedChange, prepare, with_serials
from trunkline.control.writes.trial import Trial
from trunkline.control.writes.warnings import (
    find_warnings,
    warn_of_ipv6,
    warn_of_other_ways,
    warn_of_unresolved_hosts,
)
from trunkline.documents.config import affected_domains, changed_zones
from trunkline.documents.pool import Address
from trunkline.documents.staged import staged_changes
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Forbidden, Problem
from trunkline.health.assignment import addresses_with_changed_checks, may_change_verdicts
from trunkline.health.health_state import ReportsByTask
from trunkline.health.status import Health
from trunkline.impact.analyses import dead_ends_of
from trunkline.impact.changes.dead_ends import causes
from trunkline.impact.changes.forecast import Forecast, Transition, forecast
from trunkline.impact.changes.harm import find_harm
from trunkline.impact.changes.safeguards import Safeguards, lost_safeguards
from trunkline.impact.changes.side_effects import with_side_effects
from trunkline.impact.load.loads import changed_loads
from trunkline.impact.name_counts import names_of
from trunkline.impact.present import Present
from trunkline.impact.trial.findings import Findings
from trunkline.impact.weak_points.created import warn_of_weak_points
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ApplyResult, Plan, PlannedResult
from trunkline.runtime.audit import audited
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Step
from trunkline.steering.choice import distinct_choices

MAX_NAMED_ADDRESSES = 5
"""The maximum number of addresses that a warning lists by name."""


async def plan(node: Node, change: ConfigChange, principal: Principal, *, is_tried: bool = True) -> Plan:
    """Compiles the answers that the change would give with the current health, and compares them with today's answers.

    Raises the same errors as `submit`, except that every role may plan. Raises NotReady before the node answers.
    The comparison uses the configuration and the answers at the start of the call, and ignores later writes.
    """
    stored = node.stored
    present = await read_present(node)
    try:
        prepared = await asyncio.to_thread(prepare, node.cluster, change, principal, stored, is_plan=True)
    except Forbidden:
        with audited() as entry:  # commands and the console plan first, so they never send a forbidden change
            principal.sign(entry)
            entry.dry_run = True
            raise
    present = await with_lookups(present, node, prepared)
    expected = await asyncio.to_thread(forecast, present, prepared.after)
    findings = await Trial(node, change, principal).run(expected.transitions) if is_tried else Findings()
    return await asyncio.to_thread(_plan, present, prepared, expected, findings, node.monitoring.health.reports.copy())


def _plan(
    present: Present,
    prepared: PreparedChange,
    expected: Forecast,
    findings: Findings,
    reports: ReportsByTask,
    object_warnings: Sequence[Problem] | None = None,
) -> Plan:
    """`object_warnings` is the result of `find_warnings`, if that is known."""
    changes = document_changes(prepared.before, prepared.after)
    if object_warnings is None:
        object_warnings = find_warnings(with_serials(prepared).after, present.state.table, changes)
    first = expected.first_effect
    last = expected.transitions[-1]
    answers = expected.at_once.answers()
    later_answers = _without(answers, expected.after_rollout.answers()) if expected.after_rollout else ()
    warnings = (
        *findings.warnings(),
        *prepared.draft.warnings,
        *_warn_of_stalled_rollout(expected, prepared),
        *_warn_of_fallbacks(first.before.state.compiled, first.after.state.compiled),
        *object_warnings,
        *warn_of_unresolved_hosts(prepared.after, present.resolutions, changes),
        *warn_of_ipv6(prepared.after, reports, changes, time.time()),
        *warn_of_unknown_hosts(present, prepared),
        *warn_of_other_ways(prepared.after, present.state.availability.resolutions, changes),
        *_warn_of_dead_ends(last.before.state, last.after.state),
        *_warn_of_total_capacities(last.before.state.compiled, last.after.state.compiled),
        *warn_of_weak_points(first, time.thread_time),
    )
    sides = [side.state.compiled for step in expected.transitions for side in (step.before, step.after)]
    wildcards = {source.key for change in last.indirect for source in (change.old, change.new) if source.wildcard}
    answers_when_up, compiled_when_up = last.when_up()
    names_by_record = _server_names((*answers, *later_answers, *answers_when_up), wildcards, *sides, compiled_when_up)
    addresses = [name for names in names_by_record.values() for name in names.split("/")]
    addresses += (change.key for change in changes if change.kind == "address")
    return Plan(
        revision=prepared.before.revision,
        documents=changes,
        answers=answers,
        warnings=with_side_effects(warnings, expected.transitions),
        answers_when_up=answers_when_up,
        zones=zone_changes(prepared.before.zones, changes, last.before.state.compiled, last.after.state.compiled),
        traffic=changed_loads(present.counted, first.before.state, first.after.state, present.learned),
        servers=names_by_record,
        server_of=_servers_of(addresses, prepared),
        harm=find_harm(expected.transitions, lost_by(prepared, present), findings),
        answers_after_rollout=later_answers,
        digest=prepared.digest,
        notes=prepared.draft.notes,
    )


async def with_lookups(present: Present, node: Node, prepared: PreparedChange) -> Present:
    """`present` with what only other name servers know about a change."""
    present = await with_new_hosts(present, node.monitoring.hosts, prepared)
    has_ds = await parents_have_ds(_no_longer_signed(prepared), prepared.before, DnsClient(node.network))
    return replace(present, parent_has_ds=has_ds)


def needs_lookups(present: Present, prepared: PreparedChange) -> bool:
    """Whether `with_lookups` would add anything."""
    return bool(_no_longer_signed(prepared)) or has_new_hosts(present, prepared)


def _no_longer_signed(prepared: PreparedChange) -> list[Zone]:
    zones = (prepared.after.zones.get(name) for name in changed_zones(prepared.before, prepared.after))
    stored = (prepared.before.zones.get(zone.name) for zone in zones if zone and not zone.dnssec)
    return [zone for zone in stored if zone and zone.dnssec]


async def try_change(node: Node, prepared: PreparedChange, trial: Trial) -> Findings:
    """Runs the trial of a change that is not written yet. Raises NotReady before the node answers."""
    present = await with_new_hosts(present_without_queries(node), node.monitoring.hosts, prepared)
    _, transitions = await asyncio.to_thread(foresee, present, prepared)
    return await trial.run(transitions)


def lost_by(prepared: PreparedChange, present: Present | None) -> Safeguards:
    """The settings and orders that a change ends."""
    return {**lost_safeguards(prepared.before, prepared.after, present), **prepared.lost_orders}


def foresee(present: Present, prepared: PreparedChange) -> tuple[Present, Sequence[Transition]]:
    """The node just before the change, and the transitions that the change causes."""
    if present.waiting is None and present.state.config is not prepared.before:  # the last write is not published yet
        present = forecast(present, prepared.before).at_once.after
    return present, forecast(present, prepared.after).transitions


async def with_consequences(
    result: ApplyResult,
    prepared: PreparedChange,
    earlier: Present | None,
    node: Node,
    trial: Trial,
    transitions: Sequence[Transition] = (),
    *,
    wants_plan: bool = False,
    object_warnings: Sequence[Problem] | None = None,
) -> ApplyResult:
    """The result of a write, with its trial, harm and side effects. `earlier` is the node before the write, if it
    answered then. `transitions` are those that were foreseen. For `object_warnings`, see `_plan`."""
    if earlier and not transitions:
        transitions = await asyncio.to_thread(_transitions_of_write, earlier, node.published, prepared, result)
    findings = await trial.run(transitions)
    node.watches.page_record.note_trial(result.revision, trial.page_responses())

    def describe() -> ApplyResult:
        harm = find_harm(transitions, lost_by(prepared, earlier), findings)
        warnings = with_side_effects(result.warnings, transitions)
        return replace(result, harm=harm, warnings=(*findings.warnings(), *warnings))

    result = await asyncio.to_thread(describe)
    if not (wants_plan and earlier):
        return result
    reports = node.monitoring.health.reports.copy()
    carried_out = await asyncio.to_thread(
        _plan, earlier, prepared, Forecast(*transitions), Findings(), reports, object_warnings
    )
    values = {field.name: getattr(result, field.name) for field in fields(result) if field.init}
    return PlannedResult(**values, plan=carried_out)


def _transitions_of_write(
    earlier: Present, published: EngineState, prepared: PreparedChange, result: ApplyResult
) -> Sequence[Transition]:
    """Needs no compilation if `published` already has the whole effect of the change."""
    before = prepared.before
    after = prepared.after
    has_further_steps = earlier.waiting is not None or earlier.state.held or may_change_verdicts(before, after)
    # A new check can fail within milliseconds, and `published` then hides what users got first.
    statuses = map(published.current.addresses.get, addresses_with_changed_checks(before, after))
    has_failed = any(status and status.health is Health.EXCEPTIONAL for status in statuses)
    # Once the node has stored the active members that follow, they no longer show which names the change has moved.
    has_moved_on = published.config.active_members != after.active_members
    if has_further_steps or has_failed or has_moved_on or not result.published:
        return forecast(earlier, after).transitions
    keys = (
        affected_domains(before, after)
        if after.lines == before.lines
        else {*before.access_domains, *after.access_domains}
    )
    step = Step(earlier.state, published, keys, reevaluated=())
    return [Transition.of(earlier, step, earlier.health, changed_zones(before, after))]


def _without(known: Iterable[AnswerChange], changes: Iterable[AnswerChange]) -> tuple[AnswerChange, ...]:
    """The `changes` whose clients get something else than in the `known` changes."""
    result_of = attrgetter("access_domain", "line", "after", "ttl_after", "shares_after")
    known_results = set(map(result_of, known))
    return tuple(change for change in changes if result_of(change) not in known_results)


def _warn_of_stalled_rollout(expected: Forecast, prepared: PreparedChange) -> list[Problem]:
    if not (expected.after_rollout and staged_changes(prepared.before, prepared.after)):
        return []
    return [Problem("", "", Reason("plan_meets_held_rollout", revision=expected.at_once.before.state.config.revision))]


def _server_names(changes: Sequence[AnswerChange], wildcards: Iterable[str], *sides: Compiled) -> dict[str, str]:
    """The names of the addresses in the changed answers, by record. Addresses with the same record are all named."""
    keys = {change.access_domain for change in changes}.union(wildcards)
    names_by_record: dict[str, set[str]] = {}
    for compiled in sides:
        all_choices = (compiled.choices.get(key, {}) for key in keys)
        shared = {id(choices): choices for choices in all_choices}  # equal access domains share one dict
        pools = (pool for choices in shared.values() for choice in distinct_choices(choices) for pool in choice.pools)
        for address in {address for pool in pools for address in pool.addresses if address.name}:
            for record in address.shown:
                names_by_record.setdefault(record, set()).add(address.name)
    return {record: "/".join(sorted(names)) for record, names in sorted(names_by_record.items()) if names != {record}}


def _servers_of(addresses: Iterable[str], prepared: PreparedChange) -> dict[str, str]:
    """The servers of these addresses."""
    servers = {}
    for name in addresses:
        config = prepared.after if name in prepared.after.addresses else prepared.before
        if (server := config.servers.of(name).name) != name:
            servers[name] = server
    return servers


def _warn_of_fallbacks(before: Compiled, after: Compiled) -> list[Problem]:
    """A warning about the access domains that start to use their fallback because of the change.

    The list of changed answers may not show this, because the fallback can be the same as the present answer. For
    example, an access domain whose only address is drained keeps answering with that address.
    """
    recompiled: dict[tuple[int, int], list[str]] = {}  # equal access domains share their choices
    for key, choices in after.choices.items():
        if choices is not (former := before.choices.get(key)):
            recompiled.setdefault((id(former), id(choices)), []).append(key)
    keys = []
    for alike in recompiled.values():
        if _fallback_lines(after, alike[0]) - _fallback_lines(before, alike[0]):
            keys += alike
    if not keys:
        return []
    count = len(names_of(keys))
    return [Problem("", "", Reason("left_without_address", count=count, name=min(keys), more=count - 1 or None))]


def _fallback_lines(compiled: Compiled, key: str) -> set[str]:
    lines = (choice.fallback_line for choice in distinct_choices(compiled.choices.get(key, {})))
    return {line for line in lines if line}


def _warn_of_dead_ends(before: EngineState, after: EngineState) -> list[Problem]:
    """Warnings about new dead ends: addresses that are hosted names without an IP address."""
    cause_by_address = _dead_ends(after)
    new_dead_ends = sorted(cause_by_address.keys() - _dead_ends(before).keys())
    return [Problem(f"{Address.kind} {name}", "endpoint", cause_by_address[name]) for name in new_dead_ends]


def _dead_ends(state: EngineState) -> dict[str, Reason]:
    """Why each address that is in a pool leads nowhere."""
    config = state.config
    dead_ends = {}
    for name, address in config.cname_addresses.items():
        is_used = address.enabled and config.pools_of_address.get(name)
        if is_used and (cause := config.why_no_address(address.endpoint)):
            dead_ends[name] = cause
    return {**dead_ends, **causes(dead_ends_of(state), state.compiled)}


def _warn_of_total_capacities(before: Compiled, after: Compiled) -> list[Problem]:
    """A warning about addresses that newly use spill-over and keep their capacity.

    Without spill-over a capacity applies to each node. With spill-over it applies to all nodes together.
    """
    node_count = len(after.config.nodes)
    if node_count < 2:
        return []
    names = []
    for name in sorted((after.spill_addresses - before.spill_addresses) & before.config.addresses.keys()):
        capacity = after.config.addresses[name].capacity
        if capacity and capacity == before.config.addresses[name].capacity:
            names.append(name)
    if not names:
        return []
    named = tuple(names[:MAX_NAMED_ADDRESSES])
    reason = Reason("capacity_now_total", names=named, more=len(names) - len(named) or None, count=node_count)
    return [Problem("", "", reason)]
