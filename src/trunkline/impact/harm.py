"""Describes the harm of a change for users: which names are affected and how, and which settings are lost."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from heapq import nsmallest

from trunkline.documents.settings import Settings
from trunkline.documents.zones.zone import Zone
from trunkline.impact.counted import Counted
from trunkline.impact.forecast import Transition
from trunkline.impact.incidents import widest_lines
from trunkline.impact.losses import Loss, Losses, Service, find_losses
from trunkline.impact.name_counts import names_of
from trunkline.impact.traffic import queries_with_views
from trunkline.reasons.reason import Reason
from trunkline.results.documents import DocumentChange
from trunkline.results.harm import LOST_SETTINGS, Effect, Harm, HarmedNames
from trunkline.results.traffic import rate_text
from trunkline.snapshot.state import EngineState

MAX_EXAMPLES = 20

MAX_LINES = 5
"""The maximum number of client lines that one sentence lists."""

_EFFECTS: Mapping[Service, Effect] = {
    Service.NO_ANSWER: "no_answer",
    Service.NO_SERVER: "no_server",
    Service.NO_HOST: "no_host",
}
"""From the worst to the mildest. A name is listed only with its worst effect."""

_CODES: Mapping[Effect, tuple[str, str]] = {
    "no_answer": ("name_stops_resolving", "names_stop_resolving"),
    "no_server": ("name_loses_server", "names_lose_server"),
    "no_host": ("name_gets_unresolved_host", "names_get_unresolved_host"),
}
"""For each effect, two reason codes: the sentence about one name, and the sentence about several names."""


def find_harm(transitions: Sequence[Transition], changes: Iterable[DocumentChange]) -> Harm | None:
    """The harm of these changes in any of the transitions that they cause; None if there is none."""
    zone_names = [change.key for change in changes if change.kind == Zone.kind]
    losses = _worst([find_losses(old.state, new.state, keys, zone_names) for old, new, keys in transitions])
    if not losses.by_key:
        return None
    before = transitions[0].before.state
    counted = transitions[0].before.counted
    groups = []
    remaining = losses.by_key
    for service, effect in _EFFECTS.items():
        if worst := {key: loss for key, loss in remaining.items() if loss.service is service}:
            lists_types = service is Service.NO_ANSWER and losses.keep_other_types
            groups.append(_group(effect, worst, before, counted, lists_types=lists_types))
            names = names_of(worst)
            remaining = {key: loss for key, loss in remaining.items() if key.rpartition("/")[0] not in names}
    count = sum(group.count for group in groups)
    first_name, _, _ = groups[0].examples[0].rpartition("/")
    return Harm(count, first_name if count == 1 else str(count), tuple(groups))


def with_lost_settings(harm: Harm | None, before: Settings, after: Settings) -> Harm | None:
    """Adds the settings whose loss nobody would notice until they are needed."""
    lost = tuple(
        HarmedNames(effect, 0, (), 0, (), None, str(reason), reason) for effect, reason in _lost_settings(before, after)
    )
    if not lost:
        return harm
    return replace(harm, groups=(*harm.groups, *lost)) if harm else Harm(0, LOST_SETTINGS, lost)


def _lost_settings(before: Settings, after: Settings) -> Iterator[tuple[Effect, Reason]]:
    if before.alert_groups and before.alert_events and not (after.alert_groups and after.alert_events):
        field = "alert_events" if after.alert_groups else "alert_groups"
        yield "no_alerts", Reason("recipients_lost", groups=before.alert_groups, field=field)
    if before.sign_in.issuer and after.sign_in.issuer != before.sign_in.issuer:
        yield "no_sign_in", Reason("sign_in_moved" if after.sign_in.issuer else "sign_in_lost")
    if before.by_line and not after.by_line:
        yield "no_by_line", Reason("by_line_lost")
    lost_rates = tuple(
        f"rate_limit.{rate}"
        for rate in ("responses_per_second", "all_per_second")
        if getattr(before.rate_limit, rate) and not getattr(after.rate_limit, rate)
    )
    if lost_rates:
        yield "no_rate_limit", Reason("rate_limit_lost", fields=lost_rates)


def _worst(all_losses: Sequence[Losses]) -> Losses:
    """The worst loss of each key. Of equally bad losses, the first one counts."""
    by_key: dict[str, Loss] = {}
    for losses in all_losses:
        by_key |= {
            key: loss for key, loss in losses.by_key.items() if key not in by_key or loss.service > by_key[key].service
        }
    return Losses(by_key, any(losses.keep_other_types for losses in all_losses))


def _group(
    effect: Effect, losses: Mapping[str, Loss], before: EngineState, counted: Counted, *, lists_types: bool = False
) -> HarmedNames:
    """The names with these losses. With `lists_types`, the sentence says which record types are affected."""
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
    is_one_name = len(names) == 1
    single_code, plural_code = _CODES[effect]
    reason = Reason(
        single_code if is_one_name else plural_code,
        name=min(names) if is_one_name else None,
        count=None if is_one_name else len(names),
        types=tuple(sorted({key.rpartition("/")[2] for key in losses})) if lists_types else None,
        lines=lines[:MAX_LINES] if is_only_partial else None,
        more=len(lines) - MAX_LINES if is_only_partial and len(lines) > MAX_LINES else None,
        partly=len(partial_names) if partial_names and not is_only_partial else None,
        rate=rate_text(rate) if rate is not None and not is_lower_bound else None,
        least_rate=rate_text(rate) if rate and is_lower_bound else None,
    )
    examples = nsmallest(MAX_EXAMPLES, losses, key=lambda key: (-queries.get(key, 0), key))
    return HarmedNames(effect, len(names), tuple(examples), len(partial_names), lines, rate, str(reason), reason)
