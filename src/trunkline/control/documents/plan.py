"""Shows what a change would do to objects and answers, without making it."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from trunkline.control.diagnostics.assumed_checks import AssumedChecks
from trunkline.control.documents.change import Change
from trunkline.control.documents.differences import document_changes
from trunkline.control.documents.harm import find_harm
from trunkline.control.documents.prepare import PreparedChange, prepare, with_serials
from trunkline.control.documents.record_changes import zone_changes
from trunkline.control.documents.rename import rename
from trunkline.control.documents.warnings import find_warnings
from trunkline.control.roles import Principal
from trunkline.control.traffic import changed_loads
from trunkline.control.weak_points.created import WEAK_POINT_CODES, Side, warn_of_weak_points
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import spill_addresses
from trunkline.documents.config import Config, Key, affected_domains
from trunkline.documents.pool import Address
from trunkline.errors import Problem
from trunkline.health.address_status import Verdicts
from trunkline.health.availability import Availability
from trunkline.health.demand import Demand
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.node.engine_state import EngineState
from trunkline.node.node import Node
from trunkline.node.query_rates import Counted
from trunkline.probes.assignment import expected_of, is_judged_otherwise
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.harm import Harm
from trunkline.results.traffic import Loads
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.dead_ends import DeadEnds, causes, find_dead_ends
from trunkline.snapshot.losses import Answers

MAX_NAMED_ADDRESSES = 5
"""The maximum number of addresses that a warning lists by name."""


class _Forecast(NamedTuple):
    """The answers after a change."""

    compiler: Compiler
    compiled: Compiled
    availability: Availability
    verdicts: Verdicts
    affected_keys: set[str]
    changed_at_once: tuple[AnswerChange, ...]
    changed_when_up: tuple[AnswerChange, ...]
    """The further changes if servers that are down now pass the checks of their new endpoint or monitor."""


async def plan(node: Node, change: Change, principal: Principal) -> Plan:
    """Compiles the answers that the change would give with the current health, and compares them with today's answers.

    Raises the same errors as `submit`, except that every role may plan. Raises NotReady before the node answers.
    The comparison uses the configuration and the answers at the start of the call, and ignores later writes.
    """
    present = node.config
    published = node.published
    prepared = await asyncio.to_thread(prepare, node, change, principal, present)
    return await asyncio.to_thread(_plan, node, published, prepared)


async def plan_rename(node: Node, key: Key, new_name: str, principal: Principal) -> Plan:
    """The plan of a renaming. It has no change of traffic and no new weak points, because the same servers get the
    same queries."""
    result = await plan(node, rename(key, new_name), principal)
    warnings = tuple(warning for warning in result.warnings if warning.reason.code not in WEAK_POINT_CODES)
    return replace(result, traffic=Loads(), warnings=warnings)


def _plan(node: Node, published: EngineState, prepared: PreparedChange) -> Plan:
    before = prepared.before
    changes = document_changes(before, prepared.after)
    forecast = _forecast(node, published, prepared.after)
    zones = zone_changes(before.zones, changes, published.compiled, forecast.compiled)
    counted = node.queries.read()
    traffic = changed_loads(counted, published, forecast.compiler, forecast.compiled)
    after = _answers_after(forecast)
    warnings = (
        *prepared.draft.warnings,
        *_warn_of_fallbacks(published.compiled, forecast.compiled),
        *find_warnings(with_serials(prepared).after, node.table, changes),
        *_warn_of_dead_ends(published, after),
        *_warn_of_total_capacities(published.compiled, forecast.compiled),
        *_warn_of_weak_points(node, published, forecast, counted),
    )
    return Plan(
        revision=before.revision,
        documents=changes,
        answers=forecast.changed_at_once,
        warnings=warnings,
        answers_when_up=forecast.changed_when_up,
        zones=zones,
        traffic=traffic,
        servers=_server_names(forecast.changed_at_once, published.compiled, forecast.compiled),
        harm=find_harm(_answers_of(published), after, forecast.affected_keys, changes, counted),
    )


def harm_done(
    node: Node, earlier: EngineState, prepared: PreparedChange, result: ApplyResult, counted: Counted | None
) -> Harm | None:
    """The harm of a change that has just been written; `earlier` are the answers before it. Call it in a thread.

    It needs no compilation if the node already answers from the change. `counted` are the queries before the change,
    or None if the change leaves the engine's counters as they are.
    """
    if result.published:
        after = _answers_of(node.published)
    else:
        after = _answers_after(_forecast(node, earlier, prepared.after))
    keys = _affected_keys(prepared.before, prepared.after)
    return find_harm(_answers_of(earlier), after, keys, result.documents, counted or node.queries.read())


def _answers_of(published: EngineState) -> Answers:
    return Answers(published.compiler, published.compiled, published.dead_ends)


def _answers_after(forecast: _Forecast) -> Answers:
    config = forecast.compiled.config
    dead_ends = DeadEnds()
    if any(pool.type == "domain" for pool in config.pools.values()):
        dead_ends = find_dead_ends(forecast.compiled, Availability.of(config, {}))
    return Answers(forecast.compiler, forecast.compiled, dead_ends)


def _server_names(changes: Sequence[AnswerChange], *sides: Compiled) -> dict[str, str]:
    """The names of the addresses in the changed answers, by record. Addresses with the same record are all named."""
    keys = {change.access_domain for change in changes}
    names_by_record: dict[str, set[str]] = {}
    for compiled in sides:
        all_choices = (compiled.choices.get(key, {}) for key in keys)
        distinct_choices = {id(choices): choices for choices in all_choices}  # equal access domains share one dict
        pools = (pool for choices in distinct_choices.values() for choice in choices.values() for pool in choice.pools)
        for address in {address for pool in pools for address in pool.addresses if address.name}:
            for record in address.shown:
                names_by_record.setdefault(record, set()).add(address.name)
    return {record: "/".join(sorted(names)) for record, names in sorted(names_by_record.items()) if names != {record}}


def _warn_of_fallbacks(before: Compiled, after: Compiled) -> list[Problem]:
    """A warning about the access domains that start to use their fallback because of the change.

    The list of changed answers may not show this, because the fallback can be the same as the present answer. For
    example, an access domain whose only address is drained keeps answering with that address.
    """
    recompiled = [key for key, choices in after.choices.items() if choices is not before.choices.get(key)]
    keys = [key for key in recompiled if _fallback_lines(after, key) - _fallback_lines(before, key)]
    if not keys:
        return []
    unnamed_count = len(keys) - 1
    return [
        Problem("", "", Reason("left_without_address", count=len(keys), name=min(keys), more=unnamed_count or None))
    ]


def _fallback_lines(compiled: Compiled, key: str) -> set[str]:
    lines = (choice.fallback_line for choice in compiled.choices.get(key, {}).values())
    return {line for line in lines if line}


def _warn_of_dead_ends(published: EngineState, after: Answers) -> list[Problem]:
    """Warnings about dead ends: addresses that will be in answers, but are hosted names without an IP address."""
    cause_by_address = causes(after.dead_ends, after.compiled)
    new_dead_ends = sorted(cause_by_address.keys() - published.dead_ends.users.keys())
    return [Problem(f"{Address.kind} {name}", "endpoint", cause_by_address[name]) for name in new_dead_ends]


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


def _demand_for(node: Node, present: Compiled, config: Config) -> Demand:
    """The demand for a forecast.

    If the change turns on spill-over for a name, no demand has been agreed for that name yet, so the measured demand is
    used instead. The forecast then shows the shares that spill-over will reach after its first steps.
    """
    agreed = present.demand
    used_addresses = spill_addresses(config)
    if not used_addresses or used_addresses <= present.spill_addresses:
        return agreed
    measured = node.queries.read().rates
    missing = {(key, lines): rates for (key, lines), rates in measured.items() if key not in agreed.lines_by_key}
    return Demand({**agreed.rates, **missing}, agreed.capacities)


def _warn_of_weak_points(node: Node, published: EngineState, forecast: _Forecast, counted: Counted) -> list[Problem]:
    resolutions = published.availability.resolutions
    before = Side(published, AssumedChecks.of(node, published.compiled.config, resolutions))
    checks_after = replace(AssumedChecks.of(node, forecast.compiled.config, resolutions), verdicts=forecast.verdicts)
    after = Side(EngineState(forecast.compiler, forecast.availability, forecast.compiled), checks_after)
    return warn_of_weak_points(before, after, forecast.affected_keys, counted)


def _affected_keys(before: Config, after: Config) -> set[str]:
    """The keys of the access domains whose answers may differ, including deleted ones."""
    if after.lines != before.lines or is_judged_otherwise(before, after):
        return after.access_domains.keys() | before.access_domains.keys()
    return affected_domains(before, after)


def _forecast(node: Node, published: EngineState, config: Config) -> _Forecast:
    compiler = published.compiler
    present = published.compiled
    affected_keys = _affected_keys(present.config, config)
    if config.lines != present.config.lines:
        compiler = Compiler(apply_custom_lines(node.table, config.lines.values()))
    resolutions = published.availability.resolutions
    expected_reports = expected_of(config, node.place, resolutions=resolutions)
    verdicts = node.health.predict(expected_reports, time.time())

    def availability_of(verdicts: Verdicts) -> Availability:
        return node.publisher.with_held_statuses(config, Availability.of(config, verdicts, resolutions))

    demand = _demand_for(node, present, config)
    availability = availability_of(verdicts)
    at_once = compiler.recompile(present, config, availability, affected_keys, demand)
    affected_keys |= at_once.spill_keys
    changed_at_once = answer_changes((published.compiler, present), (compiler, at_once), affected_keys, with_ttl=True)
    unconfirmed = node.health.unconfirmed(expected_reports)
    if not unconfirmed:
        return _Forecast(compiler, at_once, availability, verdicts, affected_keys, changed_at_once, changed_when_up=())

    dependents = config.dependents((Address.kind, task.address) for task in unconfirmed)
    affected_when_up = {key for kind, key in dependents if kind == AccessDomain.kind}
    confirmed = {task: verdict for task, verdict in verdicts.items() if task not in unconfirmed}
    when_up = compiler.recompile(at_once, config, availability_of(confirmed), affected_when_up)
    affected_when_up |= when_up.spill_keys
    changed_when_up = answer_changes((compiler, at_once), (compiler, when_up), affected_when_up)
    return _Forecast(compiler, at_once, availability, verdicts, affected_keys, changed_at_once, changed_when_up)
