"""Simulates failures: computes the answers as if these checks failed, with the functions that compute the real ones."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from itertools import chain
from math import inf

from trunkline.control.lookup import find_key, find_line_code
from trunkline.control.traffic import changed_loads
from trunkline.documents.config import Config
from trunkline.documents.node_documents import Ranking
from trunkline.documents.reference import Share
from trunkline.errors import DocumentError, Problem
from trunkline.health.availability import Health, Status, Verdicts, tasks_of
from trunkline.health.by_line import lines_of_location
from trunkline.health.health_state import ReportsByTask
from trunkline.health.observation import Report, Task
from trunkline.health.tally import UNKNOWN, Verdict
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical, find_line
from trunkline.node.node import Node
from trunkline.node.publisher import EngineState
from trunkline.node.query_rates import NO_QUERIES, Counted
from trunkline.probes.assignment import expected_of
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.results.diagnostics import Fallback, LostLine, Simulation
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled
from trunkline.steering.choice import FALLBACK_RULES, FALLBACK_TO_OTHER_LINES
from trunkline.steering.ranking import Ranker, ranked_lists

ASSUMED_FAILURE = Verdict(TaskState.ALERT, Reason("assumed"))


OTHER_LINE_RULES = FALLBACK_TO_OTHER_LINES.union(FALLBACK_RULES)
"""The rules by which clients are not served on their own line."""


@dataclass(frozen=True, slots=True)
class Failing:
    """What is assumed to fail: addresses, all addresses of pools, and all that serve a line or a narrower one.

    `cuts` are texts such as `server-telecom:mobile`: the address fails only at the locations on that line.
    """

    addresses: Sequence[str] = ()
    pools: Sequence[str] = ()
    lines: Sequence[str] = ()
    cuts: Sequence[str] = ()


async def simulate(node: Node, failing: Failing) -> Simulation:
    """The result if the checks of these addresses failed too, with the current documents and health. Changes that the
    brake holds now are included, because releasing it would apply them together.

    Raises DocumentError for names that do not exist, NotReady before the node answers.
    """
    published = node.published
    names = failing_addresses(failing, published.compiled.config)
    cut, reports = _cut_verdicts(node, [_read_cut(one, published.compiled.config) for one in failing.cuts])
    ranker = node.rankings.ranker(time.monotonic(), reports) if cut else None
    held = node.publisher.held.statuses if node.publisher.held else ()
    counted = await asyncio.to_thread(node.recorder.meter.read)
    verdicts = node.health.verdicts
    brake = node.publisher.brake_refusal
    return await asyncio.to_thread(_simulate, published, verdicts, names, held, counted, cut, brake, ranker)


def failing_addresses(failing: Failing, config: Config) -> tuple[str, ...]:
    """The names of all these addresses, each once."""
    failing = Failing(
        [find_key(config, "address", name) for name in failing.addresses],
        failing.pools,
        [find_line_code(config, line) or line for line in failing.lines],
    )
    problems = [
        *_unknown("address", failing.addresses, config.addresses),
        *_unknown("pool", failing.pools, config.pools),
        *_unknown("line", [one for one in failing.lines if not find_line(one)], config.lines),
    ]
    if problems:
        raise DocumentError(problems)
    domains = config.access_domains.values()
    pools = (ref.pool for line in failing.lines for one in domains for ref in one.pools if _serves(ref, line))
    in_pools = (ref.address for pool in (*failing.pools, *pools) for ref in config.pools[pool].addresses)
    members = [ref for pool in config.pools.values() for ref in pool.addresses]
    on_lines = (ref.address for line in failing.lines for ref in members if _serves(ref, line))
    return tuple(dict.fromkeys([*failing.addresses, *in_pools, *on_lines]))


def _read_cut(text: str, config: Config) -> tuple[str, str]:
    """The address and the line in ADDRESS:LINE. Names and IPv6 addresses may contain colons."""
    address, _, line = text.replace("：", ":").rpartition(":")
    if not (address.strip() and line.strip()):
        raise DocumentError([Problem("query", "cut", Reason("not_a_cut", given=repr(text)))])
    name = find_key(config, "address", text[: len(address)].strip())
    code = find_line_code(config, line.strip())
    problems = [*_unknown("address", [name], config.addresses), *_unknown("line", [] if code else [line], config.lines)]
    if problems or code is None:
        raise DocumentError(problems)
    return name, canonical(code)


def _cut_verdicts(node: Node, cuts: Iterable[tuple[str, str]]) -> tuple[Mapping[str, Verdicts], ReportsByTask]:
    """By address, its verdicts if the locations on these lines found it down; and the reports that they follow from.
    Raises DocumentError if none of these locations checks it."""
    config = node.compiled_config
    now = time.time()
    found: dict[str, dict[Task, Verdict]] = {}
    reports: dict[Task, dict[str, Report]] = {}
    for name, line in cuts:
        expected = expected_of(config, node.place, [name])
        is_checked = False
        found.setdefault(name, {})
        for task, one in expected.items():
            known = reports.setdefault(task, dict(node.health.reports.get(task, {})))
            for place in (place for place in one.places if line in (*lines_of_location(place, config), DEFAULT)):
                known[place] = Report(task, place, TaskState.ALERT, ASSUMED_FAILURE.reason, now, inf)
                is_checked = True
            found[name][task] = one.verdict([*known.values()], node.health.verdicts.get(task, UNKNOWN), now)
        if expected and not is_checked:
            raise DocumentError([Problem("query", "cut", Reason("no_location_on_line", line=line, address=name))])
    return found, reports


def _simulate(
    published: EngineState,
    verdicts: Verdicts,
    names: Sequence[str],
    held: Collection[str] = (),
    counted: Counted = NO_QUERIES,
    cut: Mapping[str, Verdicts] | None = None,
    brake: Callable[[int, Compiled], Reason | None] = lambda changing, after: None,
    ranker: Ranker | None = None,
) -> Simulation:
    config = published.compiled.config
    before = published.availability
    monitored = [name for name in names if config.addresses[name].monitors]
    assumed = {task: ASSUMED_FAILURE for name in monitored for task in tasks_of(config.addresses[name], config)}
    cut = {name: found for name, found in (cut or {}).items() if name not in names}
    assumed |= {task: verdict for found in cut.values() for task, verdict in found.items()}
    changed = {*monitored, *cut, *(name for name in held if name in config.addresses)}
    after = before.with_new_verdicts(config, {**verdicts, **assumed}, changed)
    keys = {key for kind, key in config.dependents(("address", name) for name in changed) if kind == "access_domain"}
    then = published.compiler.recompile(published.compiled, config, after, keys)
    answers = answer_changes((published.compiler, published.compiled), (published.compiler, then), keys)
    split = {name: after.addresses[name].down_lines for name in cut if after.addresses[name].is_split}
    failed = [name for name in (*monitored, *cut) if name not in split and _fails(after.addresses[name])]
    refusal = brake(len(answers), then)
    rankings = _new_rankings(replace(ranker, availability=after), cut) if ranker else {}
    if any(rankings.values()):
        reordered = config.changed(chain.from_iterable(rankings.values()), (), config.revision)
        then = published.compiler.recompile(published.compiled, reordered, after, keys)
        answers = answer_changes((published.compiler, published.compiled), (published.compiler, then), keys)
    noticed = {*split, *failed, *(name for name, changed_orders in rankings.items() if changed_orders)}
    return Simulation(
        revision=config.revision,
        addresses_out=tuple(name for name in failed if not after.addresses[name].available),
        kept_by_hand=tuple(name for name in failed if after.addresses[name].available),
        unnoticed=tuple(name for name in (*names, *cut) if not config.addresses[name].monitors),
        pools_out=tuple(
            name
            for name, pool in config.pools.items()
            if pool.enabled and before.pools[name].anywhere.available and not after.pools[name].anywhere.available
        ),
        answers=answers,
        own_lines_lost=tuple(dict.fromkeys(_lost_lines(published.compiled, then, sorted(keys)))),
        fallen_back=tuple(_fallbacks(published.compiled, then, sorted(keys))),
        brake=str(refusal or ""),
        brake_reason=refusal,
        traffic=changed_loads(counted, published, published.compiler, then),
        down_for=split,
        ignored_cuts=tuple(name for name, found in cut.items() if found and name not in noticed),
    )


def _new_rankings(ranker: Ranker, addresses: Iterable[str]) -> dict[str, list[Ranking]]:
    """By address, the orders that change in its lists with the policy `fastest`. Without health by line, that is how a
    line leaves what it does not reach."""
    config = ranker.config
    if config.settings.by_line or not config.rankings:
        return {}
    ranked = ranked_lists(config)
    rankings = {}
    for name in addresses:
        users = set(config.dependents([("address", name)]))
        rankings[name], _ = ranker.documents_to_store(owner for owner in ranked if (owner.kind, owner.key) in users)
    return rankings


def _fails(status: Status) -> bool:
    return status.health is Health.EXCEPTIONAL or bool(status.lines)


def _lost_lines(before: Compiled, after: Compiled, keys: Iterable[str]) -> Iterator[LostLine]:
    """Lines whose clients are served on their own line now, but would not be."""
    for key in keys:
        earlier = before.choices.get(key, {})
        lines = frozenset().union(*earlier)  # with health by line, the views may have more lines afterwards
        for view, then in after.choices.get(key, {}).items():
            if (choice := earlier.get(tuple(filter(lines.__contains__, view)))) is None:
                continue
            is_on_own_line = choice.line not in (None, "default") and choice.rule not in OTHER_LINE_RULES
            if is_on_own_line and then.rule in OTHER_LINE_RULES:
                yield LostLine(
                    key, choice.line or "", then.endpoints, then.rule, then.rule_name, str(then.reason), then.reason
                )


def _fallbacks(before: Compiled, after: Compiled, keys: Iterable[str]) -> Iterator[Fallback]:
    for key in keys:
        choices = after.choices.get(key, {})
        then = next((one for one in choices.values() if one.rule in FALLBACK_RULES), None)
        if then and not any(one.rule == then.rule for one in before.choices[key].values()):
            yield Fallback(key, then.rule, then.rule_name, then.endpoints, str(then.reason), then.reason)


def _serves(share: Share, line: str) -> bool:
    wanted = canonical(line)
    return any(wanted in (canonical(code), *ancestors(code)) for code in share.lines)


def _unknown(kind: str, names: Iterable[str], known: Iterable[str]) -> Iterator[Problem]:
    known = tuple(known)
    for name in names:
        if name not in known:
            close = get_close_matches(name, known, n=1)
            command = "lines tree" if kind == "line" else f"show {kind}"
            remedy = Reason("did_you_mean", name=close[0]) if close else Reason("listed_by", command=command)
            yield Problem("query", kind, Reason("not_found", kind=kind, name=name, remedy=remedy))
