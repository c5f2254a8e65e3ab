"""Shows what a change would do to documents and answers, without making it."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from dataclasses import replace

from trunkline.control.documents.apply import candidate_of, with_stored_parts
from trunkline.control.documents.commit import warnings, with_notes
from trunkline.control.documents.differences import document_changes
from trunkline.control.documents.exclusive import Derive
from trunkline.control.documents.record_changes import zone_changes
from trunkline.control.documents.rename import with_renamed
from trunkline.control.documents.rollback import config_at, rolled_back
from trunkline.control.traffic import changed_loads
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, affected_domains
from trunkline.documents.document import Document
from trunkline.documents.pool import Address
from trunkline.errors import Problem
from trunkline.health.availability import Availability, Verdicts
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.node.node import Node
from trunkline.node.publisher import EngineState
from trunkline.probes.assignment import expected_of, is_judged_otherwise
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import Plan
from trunkline.results.traffic import Loads
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.dead_ends import causes, find_dead_ends
from trunkline.steering.choice import FALLBACK_RULES
from trunkline.store.contract import Revision


async def plan(node: Node, documents: Sequence[Document], *, prune: bool = False) -> Plan:
    """Compiles the answers that the documents would give with the current health, and compares them.

    Raises DocumentError as `apply` would, and NotReady before the node answers. The plan is made against the documents
    and answers at its start, whatever is written meanwhile.
    """
    before = node.config
    published = node.published
    put, unused = await asyncio.to_thread(with_stored_parts, documents, before)
    found = await _plan(node, before, published, await candidate_of(before, put, prune=prune))
    return replace(found, warnings=(*unused, *found.warnings))


async def plan_rollback(node: Node, revision: Revision) -> Plan:
    """The plan of a rollback to that revision; raises as `rollback` does."""
    past = await config_at(node, revision)
    return await plan_change(node, lambda before: rolled_back(before, past))


async def plan_rename(node: Node, key: Key, new: str) -> Plan:
    """The plan of renaming one document; raises as `with_renamed` does."""
    found = await plan_change(node, lambda before: with_renamed(before, key, new))
    return replace(found, traffic=Loads())  # the same servers get the same queries


async def plan_change(node: Node, derive: Derive) -> Plan:
    """The plan of what `derive` makes of the documents; raises as it does."""
    before = node.config
    published = node.published
    return await _plan(node, before, published, await derive(before))


async def _plan(node: Node, before: Config, published: EngineState, candidate: Config) -> Plan:
    changes = await asyncio.to_thread(document_changes, before, candidate)
    compiler, then, answers, when_up = await asyncio.to_thread(_answers, node, published, candidate)
    zones = await asyncio.to_thread(zone_changes, before.zones, changes, (published.compiled, then))
    counted = await asyncio.to_thread(node.recorder.meter.read)
    traffic = await asyncio.to_thread(changed_loads, counted, published, compiler, then)
    noted, _ = await asyncio.to_thread(with_notes, before, candidate, ())
    stranded = await asyncio.to_thread(_left_without_address, published.compiled, then)
    found = *stranded, *await warnings(node, noted, changes), *await asyncio.to_thread(_new_dead_ends, published, then)
    return Plan(before.revision, changes, answers, found, when_up, zones, traffic)


def _left_without_address(before: Compiled, then: Compiled) -> list[Problem]:
    """A warning about access domains that will use their fallback. It can be the same answer as now, for example an
    address that is drained, so the changed answers do not show it."""
    if not (keys := [key for key in then.choices if _falls_back_only_then(key, before, then)]):
        return []
    return [Problem("", "", Reason("left_without_address", count=len(keys), name=min(keys), more=len(keys) - 1))]


def _falls_back_only_then(key: str, before: Compiled, then: Compiled) -> bool:
    old = before.choices.get(key, {})
    new = then.choices[key]
    if old is new:
        return False
    earlier, later = (any(one.rule in FALLBACK_RULES for one in side.values()) for side in (old, new))
    return later and not earlier


def _new_dead_ends(published: EngineState, then: Compiled) -> list[Problem]:
    """Warnings about addresses that will be answered with, although they lead nowhere."""
    if not any(pool.type == "domain" for pool in then.config.pools.values()):
        return []
    found = causes(find_dead_ends(then, Availability.of(then.config, {})), then)
    new = sorted(found.keys() - published.dead_ends.users.keys())
    return [Problem(f"{Address.kind} {name}", "endpoint", found[name]) for name in new]


def _answers(
    node: Node, published: EngineState, candidate: Config
) -> tuple[Compiler, Compiled, tuple[AnswerChange, ...], tuple[AnswerChange, ...]]:
    """All answers after the change; those that change at once; and those that follow if checks find servers up that are
    down now, because the documents change their endpoint or how they are checked."""
    compiler = published.compiler
    compiled = published.compiled
    keys = affected_domains(compiled.config, candidate)
    if is_judged_otherwise(compiled.config, candidate):
        keys |= candidate.access_domains.keys()
    if candidate.lines != compiled.config.lines:
        compiler = Compiler(apply_custom_lines(node.table, candidate.lines.values()))
        keys = candidate.access_domains.keys() | compiled.config.access_domains.keys()
    expected = expected_of(candidate, node.place)
    verdicts = node.health.predict(expected, time.time())

    def available(verdicts: Verdicts) -> Availability:
        return node.publisher.with_held_statuses(candidate, Availability.of(candidate, verdicts))

    then = compiler.recompile(compiled, candidate, available(verdicts), keys)
    at_once = answer_changes((published.compiler, compiled), (compiler, then), keys, with_ttl=True)
    if not (unconfirmed := node.health.unconfirmed(expected)):
        return compiler, then, at_once, ()
    dependents = candidate.dependents((Address.kind, task.address) for task in unconfirmed)
    keys = {key for kind, key in dependents if kind == AccessDomain.kind}
    confirmed = {task: verdict for task, verdict in verdicts.items() if task not in unconfirmed}
    later = compiler.recompile(then, candidate, available(confirmed), keys)
    return compiler, then, at_once, answer_changes((compiler, then), (compiler, later), keys)
