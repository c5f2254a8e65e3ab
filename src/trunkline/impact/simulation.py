"""What would happen if health checks failed. The answers come from `advance`, like the real ones."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain

from trunkline.documents.node_documents import Ranking
from trunkline.health.status import Health, Status
from trunkline.impact.assumed_checks import Cut
from trunkline.impact.known_page_failures import answered_addresses, loses_page
from trunkline.impact.load.loads import changed_loads
from trunkline.impact.present import Present
from trunkline.impact.problems.effects import MAX_IN_SENTENCE, widest_lines
from trunkline.impact.problems.server_problems import first_names
from trunkline.lines.catalogue import DEFAULT
from trunkline.policies import find_policy
from trunkline.policies.proximity import OWN_REGION
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import Fallback, LostLine, Simulation
from trunkline.snapshot.advance import advance, settle
from trunkline.snapshot.braking import brake_refusal
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.step import Inputs
from trunkline.snapshot.views import values_for, view_of
from trunkline.steering.choice import FALLBACK_RULES, FALLBACK_TO_OTHER_LINES, distinct_choices
from trunkline.steering.failing_pages import Failures
from trunkline.steering.ranking import Ranker, ranked_lists

OTHER_LINE_RULES = FALLBACK_TO_OTHER_LINES.union(FALLBACK_RULES)
"""The rules by which clients are not served on their own line."""


def simulate_failures(
    present: Present, names: Sequence[str], cuts: Mapping[str, Cut] | None = None, ranker: Ranker | None = None
) -> Simulation:
    """The answers with the assumed failures, compared with the present answers.

    Changes that the brake holds now are included, because releasing the brake would apply them too.

    names   the addresses that fail at all locations
    cuts    the assumed checks of each address that fails only on some lines
    ranker  orders the lists with the policy `fastest`, from reports that include the cuts
    """
    before = present.state
    config = before.config
    monitored_names = [name for name in names if config.addresses[name].monitors]
    cuts = {name: cut for name, cut in (cuts or {}).items() if name not in names}
    verdicts = dict(present.health.verdicts)
    for name in monitored_names:
        verdicts.update(present.checks.failed(name))
    for cut in cuts.values():
        verdicts.update(cut.verdicts)
    step = advance(before, Inputs(verdicts=verdicts, changed=[*monitored_names, *cuts]), release=True)
    refusal = brake_refusal(step, present.monotonic)
    keys = set(step.keys)
    availability = step.state.availability
    rankings = _new_rankings(replace(ranker, availability=availability), cuts) if ranker else {}
    if any(rankings.values()):
        reranked = config.changed(chain.from_iterable(rankings.values()), (), config.revision)
        step = advance(step.state, Inputs(config=reranked))
        keys.update(step.keys)
    step = settle(replace(step, keys=keys))
    keys.update(step.keys)
    after = step.state

    statuses = availability.addresses
    down_lines_by_address = {name: statuses[name].down_lines for name in cuts if statuses[name].is_split}
    failed_names = [
        name for name in (*monitored_names, *cuts) if name not in down_lines_by_address and _fails(statuses[name])
    ]
    reranked_names = [name for name, changed_orders in rankings.items() if changed_orders]
    noticed = {*down_lines_by_address, *failed_names, *reranked_names}
    old_pools = before.availability.pools
    fallbacks = list(_fallbacks(before.compiled, after.compiled, sorted(keys)))
    for key in sorted((keys & present.page_failures.keys()) - {fallback.access_domain for fallback in fallbacks}):
        fallbacks += _without_page(key, before.compiled, after.compiled, present.page_failures[key])
    return Simulation(
        revision=config.revision,
        addresses_out=tuple(name for name in failed_names if not statuses[name].available),
        kept_by_hand=tuple(name for name in failed_names if statuses[name].available),
        unnoticed=tuple(name for name in (*names, *cuts) if not config.addresses[name].monitors),
        pools_out=tuple(
            name
            for name, pool in config.pools.items()
            if pool.enabled and old_pools[name].anywhere.available and not availability.pools[name].anywhere.available
        ),
        answers=answer_changes(before.compilation, after.compilation, keys),
        own_lines_lost=tuple(dict.fromkeys(_lost_lines(before.compiled, after.compiled, sorted(keys)))),
        fallen_back=tuple(fallbacks),
        brake=str(refusal or ""),
        brake_reason=refusal,
        traffic=changed_loads(present.counted, before, after, present.learned),
        down_for=down_lines_by_address,
        ignored_cuts=tuple(name for name, cut in cuts.items() if cut.verdicts and name not in noticed),
        unchecked_for={name: cut.unchecked_lines for name, cut in cuts.items() if cut.unchecked_lines},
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
        new_choices = after.choices.get(key, {})
        # With health by line, a view may have more lines after the failure.
        old_choices = values_for(tuple(new_choices), before.choices.get(key, {}))
        for old, new in zip(old_choices, new_choices.values(), strict=True):
            if old is None or old.line == OWN_REGION:
                continue
            is_on_own_line = old.line not in (None, "default") and old.rule not in OTHER_LINE_RULES
            leaves_line = new.rule in OTHER_LINE_RULES
            if find_policy(before.config.access_domains[key].policy).by_distance:  # a site is nobody's own line
                is_on_own_line &= old.served == old.line
                leaves_line |= new.served != old.served
            if is_on_own_line and leaves_line:
                yield LostLine(key, old.line or "", new.endpoints, new.rule, new.rule_name, str(new.reason), new.reason)


def _without_page(key: str, before: Compiled, after: Compiled, failures: Failures) -> Iterator[Fallback]:
    """One entry if clients of an access domain would get only servers on which a page fails that they have now."""
    config = after.config
    new_choices = after.choices.get(key, {})
    old_choices = list(values_for(tuple(new_choices), before.choices.get(key, {})))
    for name, failing in sorted(failures.items()):
        pairs = zip(new_choices.items(), old_choices, strict=True)
        lost = {view: new for (view, new), old in pairs if old and loses_page(old, new, [failing])}
        if not lost:
            continue
        addresses = set[str]().union(*map(answered_addresses, lost.values()))
        is_total = all(answered_addresses(choice) <= failing for choice in new_choices.values())
        lines = () if is_total else widest_lines(view[0] if view else DEFAULT for view in lost)
        reason = Reason(
            "would_lose_page",
            name=name if len(config.access_domains[key].public_names) > 1 else None,
            lines=lines[:MAX_IN_SENTENCE] or None,
            more=len(lines[MAX_IN_SENTENCE:]) or None,
            servers=first_names(config.servers.names(sorted(addresses))),
        )
        choice = next(iter(lost.values()))
        yield Fallback(key, choice.rule, choice.rule_name, choice.endpoints, str(reason), reason, lacks_page=True)
        return


def _fallbacks(before: Compiled, after: Compiled, keys: Iterable[str]) -> Iterator[Fallback]:
    """The access domains that would start to use a fallback rule, or would use it for more lines than now.

    With health by line, an access domain is also included if more of its clients than now would reach no server.
    """
    for key in keys:
        if not any(choice.lacks_server for choice in distinct_choices(after.choices.get(key, {}))):
            continue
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
