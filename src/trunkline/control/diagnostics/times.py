"""Adds the currently measured response times to the explanation of a choice by the policy `fastest`.

The choice follows from a stored order, which changes only when another member stays faster for some time. So the chosen
member may no longer be the fastest, and its current times may come from other locations.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner
from trunkline.documents.config import Config
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason, several
from trunkline.steering.choice import FALLBACK_RULES, Choice
from trunkline.steering.ranking import MIN_GAIN_DURATION, Measurement

Measure = Callable[[Owner, str], Mapping[str, Measurement]]
"""Returns the measurements of a list's members, by name. Its arguments are the list's owner (a pool or an access
domain) and the name of the member that the client gets."""

MemberReasons = dict[tuple[str, str], Reason]
"""Why members are not chosen. The key is (pool, address) for an address, and ("", pool) for a pool."""


def with_times(choice: Choice, domain: AccessDomain, config: Config, measure: Measure) -> tuple[Choice, MemberReasons]:
    """The choice with the measured times in its reasons, and why the other members of its lists were not chosen."""
    not_chosen = MemberReasons()
    if choice.spill:  # response times affect only the usual choice, which is the choice without spill-over
        usual, _ = with_times(choice.usual, domain, config, measure)
        return replace(choice, spill=choice.spill._replace(usual=usual)), not_chosen

    def explained(steps: tuple[Reason, ...], owner: Owner, list_name: str, chosen: str) -> tuple[Reason, ...]:
        """The steps for one list, with response times in the last step.

        `list_name` is the pool's name for a list of addresses, or "" for the access domain's list of pools.
        """
        if choice.rule in FALLBACK_RULES or not find_policy(owner.policy).by_time:
            return steps
        measured = measure(owner, chosen)
        if chosen not in measured:
            return steps
        for name, measurement in measured.items():
            not_chosen[list_name, name] = _why_not_chosen(measurement, chosen)
        return *steps[:-1], _why_chosen(steps[-1], chosen, measured)

    if not choice.pools:
        return choice, not_chosen
    pools = []
    for pool in choice.pools:
        if pool.name:  # the fixed records of a fallback are in a pool without a name
            pool_steps = explained(pool.steps, config.pools[pool.name], pool.name, pool.addresses[0].name)
            pools.append(pool._replace(steps=pool_steps))
        else:
            pools.append(pool)
    steps = explained(choice.steps, domain, "", pools[0].name)
    return replace(choice, pools=tuple(pools), steps=steps), not_chosen


def _why_chosen(stored: Reason, chosen: str, measured: Mapping[str, Measurement]) -> Reason:
    """The reason for the chosen member, with its time. `stored` is the reason that follows from the stored order."""
    time = _time(measured[chosen])
    seconds_faster_by_name = {
        name: member.faster_for for name, member in measured.items() if member.faster_for is not None
    }
    if stored.code == "not_measured":
        return stored if measured[chosen].seconds is None else Reason("not_ranked", name=chosen, time=time)
    if not seconds_faster_by_name:
        return Reason("with_time", cause=stored, time=time)
    challenger = max(seconds_faster_by_name, key=lambda name: seconds_faster_by_name[name])  # faster for longest
    return Reason("kept_until_gain_lasts", name=chosen, time=time, other=challenger, cause=_gain(measured[challenger]))


def _why_not_chosen(measurement: Measurement, chosen: str) -> Reason:
    if measurement.faster_for is not None:
        return _gain(measurement)
    if measurement.seconds is None:
        return _time(measurement)
    return several([_time(measurement), Reason("not_faster", names=(chosen,))])


def _gain(measurement: Measurement) -> Reason:
    seconds = int(min(measurement.faster_for or 0.0, MIN_GAIN_DURATION))
    return Reason("faster_for", time=_time(measurement), seconds=seconds, needed=int(MIN_GAIN_DURATION))


def _time(measurement: Measurement) -> Reason:
    if not measurement.is_reached:
        return Reason("unreached_from", line=measurement.line)
    if measurement.seconds is None:
        return Reason("no_time")
    milliseconds = round(measurement.seconds * 1000)
    if measurement.line is None:
        return Reason("time_from_all", milliseconds=milliseconds)
    return Reason("time_from_line", milliseconds=milliseconds, line=measurement.line)
