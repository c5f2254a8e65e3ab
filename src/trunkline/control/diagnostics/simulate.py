"""Simulates failed health checks. The simulated answers are computed by the same functions as the real answers."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from itertools import chain

from trunkline.control.diagnostics.assumed_checks import ASSUMED_FAILURE, AssumedChecks, Cut
from trunkline.control.lookup import find_keys, find_line_code
from trunkline.control.traffic import changed_loads
from trunkline.documents.config import Config
from trunkline.documents.node_documents import Ranking
from trunkline.documents.reference import Share
from trunkline.errors import DocumentError, Problem
from trunkline.health.address_status import Verdicts, tasks_of
from trunkline.health.status import Health, Status
from trunkline.lines.catalogue import ancestors, canonical, find_line
from trunkline.node.engine_state import EngineState
from trunkline.node.node import Node
from trunkline.node.query_rates import NO_QUERIES, Counted
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import Fallback, LostLine, Simulation
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.views import view_of
from trunkline.steering.choice import FALLBACK_RULES, FALLBACK_TO_OTHER_LINES
from trunkline.steering.ranking import Ranker, ranked_lists

OTHER_LINE_RULES = FALLBACK_TO_OTHER_LINES.union(FALLBACK_RULES)
"""The rules by which clients are not served on their own line."""


@dataclass(frozen=True, slots=True)
class Failing:
    """What is assumed to fail.

    For `pools`, all their addresses fail. For `lines`, all addresses fail that serve such a line or a line below it.
    `cuts` are texts such as `server-telecom:mobile`: the address fails only at the locations on that line.
    """

    addresses: Sequence[str] = ()
    pools: Sequence[str] = ()
    lines: Sequence[str] = ()
    cuts: Sequence[str] = ()


async def simulate(node: Node, failing: Failing) -> Simulation:
    """What would happen if the checks of these addresses failed. The documents and all other checks stay as they are.

    Changes that the brake holds now are included, because releasing the brake would apply them too.

    Raises DocumentError for names that do not exist, NotReady before the node answers.
    """
    published = node.published
    names = failing_addresses(failing, published.compiled.config)
    cuts = [cut for text in failing.cuts for cut in _read_cuts(text, published.compiled.config)]
    cut_checks = _cuts_by_address(node, cuts)
    cut_verdicts = {name: cut.verdicts for name, cut in cut_checks.items()}
    reports = {task: by_location for cut in cut_checks.values() for task, by_location in cut.reports.items()}
    ranker = node.rankings.ranker(time.monotonic(), reports) if cut_verdicts else None
    held = node.publisher.held.statuses if node.publisher.held else ()
    counted = await asyncio.to_thread(node.queries.read)
    verdicts = node.health.verdicts
    brake = node.publisher.brake_refusal
    result = await asyncio.to_thread(_simulate, published, verdicts, names, held, counted, cut_verdicts, brake, ranker)
    unchecked = {name: cut.unchecked_lines for name, cut in cut_checks.items() if cut.unchecked_lines}
    unchecked_for = {name: lines for name, lines in unchecked.items() if name not in names}
    return replace(result, unchecked_for=unchecked_for)


def failing_addresses(failing: Failing, config: Config) -> tuple[str, ...]:
    """The names of all addresses that fail, each once. Raises DocumentError for names that do not exist."""
    failing = Failing(
        addresses=[name for text in failing.addresses for name in find_keys(config, "address", text)],
        pools=failing.pools,
        lines=[find_line_code(config, line) or line for line in failing.lines],
    )
    problems = [
        *_unknown("address", failing.addresses, config.addresses),
        *_unknown("pool", failing.pools, config.pools),
        *_unknown("line", [line for line in failing.lines if not find_line(line)], config.lines),
    ]
    if problems:
        raise DocumentError(problems)
    pools = list(failing.pools)
    for line in failing.lines:
        for domain in config.access_domains.values():
            pools += [ref.pool for ref in domain.pools if _serves(ref, line)]
    addresses = list(failing.addresses)
    for pool_name in pools:
        addresses += [ref.address for ref in config.pools[pool_name].addresses]
    for line in failing.lines:
        for pool in config.pools.values():
            addresses += [ref.address for ref in pool.addresses if _serves(ref, line)]
    return tuple(dict.fromkeys(addresses))


def _read_cuts(text: str, config: Config) -> list[tuple[str, str]]:
    """Parses ADDRESS:LINE into one (address name, line) pair for each address that ADDRESS refers to.

    The text is split at its last colon, because names and IPv6 addresses may contain colons.
    """
    address, _, line = text.replace("：", ":").rpartition(":")
    if not (address.strip() and line.strip()):
        raise DocumentError([Problem("query", "cut", Reason("not_a_cut", given=repr(text)))])
    address_as_typed = text[: len(address)]  # `address` has had its full-width colons replaced
    names = find_keys(config, "address", address_as_typed.strip())
    code = find_line_code(config, line.strip())
    problems = list(_unknown("address", names, config.addresses))
    if not code:
        problems += _unknown("line", [line], config.lines)
    if problems or code is None:
        raise DocumentError(problems)
    return [(name, canonical(code)) for name in names]


def _cuts_by_address(node: Node, cuts: Iterable[tuple[str, str]]) -> dict[str, Cut]:
    """For each cut address, the checks that it would have if all locations on the cut's lines found it down."""
    checks = AssumedChecks.of(node, node.compiled_config, node.published.availability.resolutions)
    lines_by_address: dict[str, list[str]] = {}
    for name, line in cuts:
        lines_by_address.setdefault(name, []).append(line)
    return {name: checks.cut(name, lines) for name, lines in lines_by_address.items()}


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
    """Compiles the answers with the assumed failures, and compares them with the published answers.

    verdicts  the real verdicts
    names     the addresses that fail at all locations
    held      the addresses whose changes the brake holds now
    counted   the recent queries, from which the change of traffic is computed
    cut       the assumed verdicts of each address that fails only on one line
    brake     returns why the brake would hold this number of changed answers, or None
    ranker    orders the lists with the policy `fastest`, from reports that include the cuts
    """
    config = published.compiled.config
    before = published.availability
    monitored_names = [name for name in names if config.addresses[name].monitors]
    tasks = [task for name in monitored_names for task in tasks_of(config.addresses[name], config, before.resolutions)]
    assumed_verdicts = dict.fromkeys(tasks, ASSUMED_FAILURE)
    cut = {name: cut_verdicts for name, cut_verdicts in (cut or {}).items() if name not in names}
    for cut_verdicts in cut.values():
        assumed_verdicts.update(cut_verdicts)
    changed_names = {*monitored_names, *cut, *(name for name in held if name in config.addresses)}
    after = before.with_new_verdicts(config, {**verdicts, **assumed_verdicts}, changed_names)
    dependents = config.dependents(("address", name) for name in changed_names)
    domain_keys = {key for kind, key in dependents if kind == "access_domain"}
    simulated = published.compiler.recompile(published.compiled, config, after, domain_keys)
    changed_keys = domain_keys | simulated.spill_keys
    answers = answer_changes((published.compiler, published.compiled), (published.compiler, simulated), changed_keys)
    down_lines_by_address = {name: after.addresses[name].down_lines for name in cut if after.addresses[name].is_split}
    failed_names = [
        name for name in (*monitored_names, *cut) if name not in down_lines_by_address and _fails(after.addresses[name])
    ]
    changed_answer_count = sum(change.before != change.after for change in answers)  # shares alone do not count
    refusal = brake(changed_answer_count, simulated)
    rankings = _new_rankings(replace(ranker, availability=after), cut) if ranker else {}
    if any(rankings.values()):
        reordered = config.changed(chain.from_iterable(rankings.values()), (), config.revision)
        simulated = published.compiler.recompile(published.compiled, reordered, after, domain_keys)
        changed_keys = domain_keys | simulated.spill_keys
        answers = answer_changes(
            (published.compiler, published.compiled), (published.compiler, simulated), changed_keys
        )
    reranked_names = [name for name, changed_orders in rankings.items() if changed_orders]
    noticed = {*down_lines_by_address, *failed_names, *reranked_names}
    return Simulation(
        revision=config.revision,
        addresses_out=tuple(name for name in failed_names if not after.addresses[name].available),
        kept_by_hand=tuple(name for name in failed_names if after.addresses[name].available),
        unnoticed=tuple(name for name in (*names, *cut) if not config.addresses[name].monitors),
        pools_out=tuple(
            name
            for name, pool in config.pools.items()
            if pool.enabled and before.pools[name].anywhere.available and not after.pools[name].anywhere.available
        ),
        answers=answers,
        own_lines_lost=tuple(dict.fromkeys(_lost_lines(published.compiled, simulated, sorted(domain_keys)))),
        fallen_back=tuple(_fallbacks(published.compiled, simulated, sorted(domain_keys))),
        brake=str(refusal or ""),
        brake_reason=refusal,
        traffic=changed_loads(counted, published, published.compiler, simulated),
        down_for=down_lines_by_address,
        ignored_cuts=tuple(name for name, cut_verdicts in cut.items() if cut_verdicts and name not in noticed),
    )


def _new_rankings(ranker: Ranker, addresses: Iterable[str]) -> dict[str, list[Ranking]]:
    """For each address, the new rankings of the lists that contain the address and have the policy `fastest`.

    If health is not judged by line, a new ranking is the only thing that moves a line's clients away from an address
    that they cannot reach.
    """
    config = ranker.config
    if config.settings.by_line or not config.rankings:
        return {}
    ranked = ranked_lists(config)
    rankings = {}
    for name in addresses:
        dependents = set(config.dependents([("address", name)]))
        owners = (owner for owner in ranked if (owner.kind, owner.key) in dependents)
        rankings[name], _ = ranker.documents_to_store(owners)
    return rankings


def _fails(status: Status) -> bool:
    return status.health is Health.EXCEPTIONAL or bool(status.lines)


def _lost_lines(before: Compiled, after: Compiled, keys: Iterable[str]) -> Iterator[LostLine]:
    """Lines whose clients are served on their own line now, but would not be."""
    for key in keys:
        old_choices = before.choices.get(key, {})
        # With health by line, a view may have more lines after the failure. To find the view's old choice, leave out
        # those extra lines.
        old_lines = frozenset().union(*old_choices)
        for view, new in after.choices.get(key, {}).items():
            old_view = tuple(line for line in view if line in old_lines)
            old = old_choices.get(old_view)
            if old is None:
                continue
            is_on_own_line = old.line not in (None, "default") and old.rule not in OTHER_LINE_RULES
            if is_on_own_line and new.rule in OTHER_LINE_RULES:
                yield LostLine(key, old.line or "", new.endpoints, new.rule, new.rule_name, str(new.reason), new.reason)


def _fallbacks(before: Compiled, after: Compiled, keys: Iterable[str]) -> Iterator[Fallback]:
    """The access domains that would start to use a fallback rule, or would use it for more lines than now.

    With health by line, an access domain is also included if more of its clients than now would reach no server.
    """
    for key in keys:
        old_choices = before.choices.get(key, {})
        present = {(choice.rule, choice.fallback_line) for choice in old_choices.values()}
        for view, new in after.choices.get(key, {}).items():
            if not new.lacks_server:
                continue
            old_lines = frozenset[str]().union(*old_choices)
            old = old_choices.get(view_of(view, old_lines))
            is_new_fallback = new.fallback_line and (new.rule, new.fallback_line) not in present
            if is_new_fallback or (old and not old.lacks_server):
                yield Fallback(key, new.rule, new.rule_name, new.endpoints, str(new.reason), new.reason)
                break


def _serves(share: Share, line: str) -> bool:
    """Whether a reference to a pool or an address is for this line, or for a line below it."""
    line_code = canonical(line)
    return any(line_code in (canonical(code), *ancestors(code)) for code in share.lines)


def _unknown(kind: str, names: Iterable[str], known_names: Iterable[str]) -> Iterator[Problem]:
    known_names = tuple(known_names)
    for name in names:
        if name not in known_names:
            similar_names = get_close_matches(name, known_names, n=1)
            command = "lines tree" if kind == "line" else f"show {kind}"
            remedy = (
                Reason("did_you_mean", name=similar_names[0]) if similar_names else Reason("listed_by", command=command)
            )
            yield Problem("query", kind, Reason("not_found", kind=kind, name=name, remedy=remedy))
