"""Describes the harm of a change for users: which names are affected and how, and which settings are lost."""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256
from heapq import nsmallest

from trunkline.documents.config import Config
from trunkline.impact.analyses import once_per_state
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.changes.losses import Loss, Losses, find_losses, lines_to_name
from trunkline.impact.changes.moved_names import is_edit, moved_keys
from trunkline.impact.changes.other_version import bypassed_keys
from trunkline.impact.changes.safeguards import Safeguards
from trunkline.impact.changes.services import Service
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.traffic import queries_with_views
from trunkline.impact.name_counts import names_of
from trunkline.impact.present import Present
from trunkline.impact.problems.effects import widest_lines
from trunkline.impact.trial.findings import Findings
from trunkline.reasons.reason import Reason
from trunkline.results.harm import LOST_SETTINGS, MAX_NAMES, Effect, Harm, HarmedNames
from trunkline.results.traffic import rate_text
from trunkline.snapshot.state import EngineState

MAX_EXAMPLES = 20

MAX_SAFEGUARDS = 5
"""The maximum number of lost safeguards of one kind that get a sentence each."""

MAX_LINES = 5
"""The maximum number of client lines that one sentence lists."""

_EFFECTS: Mapping[Service, Effect] = {
    Service.NO_ANSWER: "no_answer",
    Service.NO_SERVER: "no_server",
    Service.DEAD_SERVER: "dead_server",
    Service.NO_HOST: "no_host",
    Service.OTHER_MEMBER: "other_member",
    Service.NOT_STEERED: "not_steered",
    Service.UNEVEN_IPV6: "uneven_ipv6",
}
"""From the worst to the mildest. A name is listed only with its worst effect."""

_CODES: Mapping[Effect, tuple[str, str]] = {
    "no_answer": ("name_stops_resolving", "names_stop_resolving"),
    "no_server": ("name_loses_server", "names_lose_server"),
    "dead_server": ("name_gets_dead_server", "names_get_dead_server"),
    "no_host": ("name_gets_unresolved_host", "names_get_unresolved_host"),
    "other_member": ("name_changes_member", "names_change_member"),
    "not_steered": ("name_keeps_static_version", "names_keep_static_version"),
    "uneven_ipv6": ("name_gets_uneven_ipv6", "names_get_uneven_ipv6"),
}
"""For each effect, two reason codes: the sentence about one name, and the sentence about several names."""

_TRIAL_CODES: Mapping[Effect, tuple[str, str]] = {
    "no_server": ("trial_name_loses_check", "trial_names_lose_check"),
    "dead_server": ("trial_name_gets_worse", "trial_names_get_worse"),
}
"""The same for what a trial has found."""


def find_harm(transitions: Sequence[Transition], lost: Safeguards, trial: Findings | None = None) -> Harm | None:
    """The harm of a change that causes these transitions, and loses these safeguards; None if there is none."""
    trial = trial or Findings()
    losses = _worst([_losses_in(transition) for transition in transitions])
    tried = trial.losses
    if transitions and not any(map(is_edit, transitions)):  # drains belong to the work that a silence announces
        silenced = transitions[-1].after.state.config.silenced_names
        losses = replace(losses, by_key=_without_names(losses.by_key, silenced))
        tried = _without_names(tried, silenced)
    if not (losses.by_key or tried or lost):
        return None
    listed = replace(losses, by_key=_without_milder(losses.by_key, tried))
    groups = list(_groups_of_names(listed, transitions[0].before)) if listed.by_key else []
    if tried:
        groups += _groups_of_names(Losses(_without_names(tried, names_of(listed.by_key))), transitions[0].before, trial)
    count = sum(group.count for group in groups)
    confirmation = groups[0].examples[0].rpartition("/")[0] if count == 1 else str(count or LOST_SETTINGS)
    names = tuple(nsmallest(MAX_NAMES, names_of([*losses.by_key, *tried])))
    config = transitions[0].before.state.config if names else Config()
    public_names = {
        domain.name: domain.public_names
        for name in names
        for domain in config.domains_named(name)
        if domain.public_names
    }
    groups += _groups_of_safeguards(lost)
    return Harm(count, confirmation, tuple(groups), _digest(losses, lost, trial), names, public_names)


@once_per_state
def _losses_in(transition: Transition) -> Losses:
    """The guard, the result of a write and its plan all need them. They must not be changed."""
    states = transition.before.state, transition.after.state
    losses = find_losses(*states, transition.keys, transition.zones, transition.indirect)
    for key in moved_keys(transition) if is_edit(transition) else ():
        losses.by_key.setdefault(key, Loss(Service.OTHER_MEMBER))
    for key, service in bypassed_keys(transition):
        losses.by_key.setdefault(key, Loss(service))
    return losses


def _groups_of_names(losses: Losses, before: Present, trial: Findings | None = None) -> Iterator[HarmedNames]:
    remaining = losses.by_key
    for service, effect in _EFFECTS.items():
        if worst := {key: loss for key, loss in remaining.items() if loss.service is service}:
            lists_types = service is Service.NOT_STEERED or (service is Service.NO_ANSWER and losses.keep_other_types)
            cause = trial.cause_of(service) if trial else {}
            yield _group(effect, worst, before.state, before.counted, cause, lists_types=lists_types)
            remaining = _without_names(remaining, names_of(worst))


def _without_names(losses: Mapping[str, Loss], names: Container[str]) -> dict[str, Loss]:
    return {key: loss for key, loss in losses.items() if key.rpartition("/")[0] not in names}


def _without_milder(losses: Mapping[str, Loss], tried: Mapping[str, Loss]) -> dict[str, Loss]:
    """A server that fails its trial matters more than how the IP versions of its name fit together."""
    names = names_of(tried)
    milder = {key: loss for key, loss in losses.items() if loss.service in (Service.NOT_STEERED, Service.UNEVEN_IPV6)}
    return {key: loss for key, loss in losses.items() if key not in milder} | _without_names(milder, names)


def _groups_of_safeguards(lost: Safeguards) -> Iterator[HarmedNames]:
    by_effect: dict[tuple[Effect, bool], list[Reason]] = {}
    for safeguard, reason in lost.items():
        by_effect.setdefault((safeguard.effect, safeguard.is_by_hand), []).append(reason)
    for (effect, is_by_hand), reasons in by_effect.items():
        if more := len(reasons[MAX_SAFEGUARDS:]):
            reasons[MAX_SAFEGUARDS:] = [Reason("more_lost_settings", count=more)]
        yield from (HarmedNames(effect, 0, (), 0, (), None, str(reason), reason, is_by_hand) for reason in reasons)


def _digest(losses: Losses, lost: Safeguards, trial: Findings) -> str:
    """Differs if any name, type, line or effect does. The number of queries is left out, as it changes all the time."""
    texts = {loss: f"{loss.service.name} {sorted(loss.lines)}" for loss in set(losses.by_key.values())}
    lines = [f"{key} {texts[loss]}" for key, loss in losses.by_key.items()]
    lines += (f"{safeguard.effect} {safeguard.subject}" for safeguard in lost)
    for service in {loss.service for loss in trial.losses.values()}:
        lines.append(f"trial {service.name} {trial.endpoints_behind(service)}")
    return sha256("\n".join(sorted(lines)).encode()).hexdigest()[:32]


def _worst(all_losses: Sequence[Losses]) -> Losses:
    """The worst loss of each key. Of equally bad losses, the first one counts."""
    by_key: dict[str, Loss] = {}
    for losses in all_losses:
        by_key |= {
            key: loss for key, loss in losses.by_key.items() if key not in by_key or loss.service > by_key[key].service
        }
    return Losses(by_key, any(losses.keep_other_types for losses in all_losses))


def _group(
    effect: Effect,
    losses: Mapping[str, Loss],
    before: EngineState,
    counted: Counted,
    cause: Mapping[str, Reason | None],
    *,
    lists_types: bool = False,
) -> HarmedNames:
    """The names with these losses. With `lists_types`, the sentence says which record types are affected. Only the
    losses of a trial have a `cause`."""
    names = names_of(losses)
    partial_names = names - names_of(key for key, loss in losses.items() if not loss.lines)
    lines = widest_lines(line for loss in set(losses.values()) for line in loss.lines) if partial_names else ()
    views_by_key = {key: losses[key].views for key, _ in counted.counts if key in losses}
    queries = queries_with_views(counted.counts, before.compiled, before.compiler.table, views_by_key)
    steered_count = sum(1 for key in losses if before.compiled.choices.get(key))
    rate = counted.rate(sum(queries.values())) if steered_count else None
    may_be_left_out = counted.left_out > 0 and len(views_by_key) < len(losses)
    is_lower_bound = steered_count < len(losses) or may_be_left_out or bool(counted.missing)

    is_only_partial = len(partial_names) == len(names)
    named = lines_to_name(set(losses.values())) if is_only_partial else ()
    is_one_name = len(names) == 1
    single_code, plural_code = _TRIAL_CODES[effect] if cause else _CODES[effect]
    reason = Reason(
        single_code if is_one_name else plural_code,
        name=min(names) if is_one_name else None,
        count=None if is_one_name else len(names),
        types=tuple(sorted({key.rpartition("/")[2] for key in losses})) if lists_types else None,
        lines=named[:MAX_LINES] or None,
        more=len(named[MAX_LINES:]) or None,
        partly=len(partial_names) if partial_names and not is_only_partial else None,
        rate=rate_text(rate) if rate is not None and not is_lower_bound else None,
        least_rate=rate_text(rate) if rate and is_lower_bound else None,
        **cause,
    )
    examples = nsmallest(MAX_EXAMPLES, losses, key=lambda key: (-queries.get(key, 0), key))
    return HarmedNames(effect, len(names), tuple(examples), len(partial_names), lines, rate, str(reason), reason)
