"""Finds the names whose clients a change takes from the active member of a list to another machine."""

from __future__ import annotations

from collections.abc import Iterator, Set

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    active_member,
    active_position,
    addresses_of_member,
    lists_of,
    member_names,
)
from trunkline.documents.config import Config
from trunkline.impact.changes.forecast import Transition
from trunkline.snapshot.compile import Choices
from trunkline.steering.choice import distinct_choices
from trunkline.steering.following import marks_of_addresses


def moved_keys(transition: Transition) -> Iterator[str]:
    """The keys of these access domains."""
    before = transition.before.state.compiled
    after = transition.after.state.compiled
    judged: dict[tuple[int, int], bool] = {}  # equal access domains share their choices
    for key in transition.keys if before.config.active_members else ():
        old = before.choices.get(key)
        new = after.choices.get(key)
        if not old or old is new:
            continue
        domain = before.config.access_domains[key]
        if not new:  # the records of the zone answer, and these usually have the primary
            if _has_standby(domain, _answered(old), before.config):
                yield key
            continue
        if (id(old), id(new)) not in judged:
            judged[id(old), id(new)] = _has_moved(domain, _answered(old), before.config, _answered(new), after.config)
        if judged[id(old), id(new)]:
            yield key


def is_edit(transition: Transition) -> bool:
    """Whether it changes the objects that answers are made from. Drains and failbacks are meant to move clients."""
    before = transition.before.state.config
    after = transition.after.state.config
    return any(before.of_kind(kind) is not after.of_kind(kind) for kind in ("access_domain", "pool", "address"))


def _answered(choices: Choices) -> set[str]:
    pools = (pool for choice in distinct_choices(choices) for pool in choice.pools)
    return {address.name for pool in pools for address in pool.addresses if address.name}


def _has_standby(domain: AccessDomain, answered: Set[str], config: Config) -> bool:
    """Whether clients get an active member that is not the first of its list."""
    on_standby = (owner for owner in lists_of(domain, config) if active_position(owner, config))
    members = (addresses_of_member(active_member(owner, config) or "", owner, config) for owner in on_standby)
    return not all(map(answered.isdisjoint, members))


def _has_moved(domain: AccessDomain, old: Set[str], before: Config, new: Set[str], after: Config) -> bool:
    """Whether clients get another member of a list, or only addresses that have nothing in common with the active
    one. So an address that gets a new endpoint counts only if that is the endpoint of another member."""
    old_marks = marks_of_addresses(old, before)
    new_marks = marks_of_addresses(new, after)
    for owner in lists_of(domain, before):
        addresses = {member: addresses_of_member(member, owner, before) for member in member_names(owner)}
        active = addresses.get(active_member(owner, before) or "", ())
        if old.isdisjoint(active):
            continue
        active_marks = marks_of_addresses(active, before)
        all_marks = marks_of_addresses((name for names in addresses.values() for name in names), before)
        has_other_member = new_marks & (all_marks - active_marks - old_marks)
        if has_other_member or (new and new.isdisjoint(active) and new_marks.isdisjoint(active_marks)):
            return True
    return False
