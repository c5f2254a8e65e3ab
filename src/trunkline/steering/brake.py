"""The brake keeps clients where they are if failed checks would change too many answers at once.

It holds answers, not servers. So all other clients avoid a failing server, also while some are kept on it.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config
from trunkline.documents.settings import Brake
from trunkline.health.availability import Availability, pool_status
from trunkline.health.status import Health, Status, lines_of_statuses
from trunkline.reasons.reason import Reason
from trunkline.steering.alike_clients import View, alike_clients
from trunkline.steering.candidates import best_line
from trunkline.steering.choice import Choice, Hold
from trunkline.steering.choose import choose, named_lines
from trunkline.steering.site_orders import Sites, orders_by_line, pools_at_sites, sites_of

HeldAnswers = Mapping[str, Mapping[tuple[str, ...], Choice]]
"""The choices of access domains, by key and by the clients' lines. The brake keeps those that have a `hold`."""


class Move(NamedTuple):
    """A change of an answer. `at` is in seconds on a clock that is never adjusted."""

    at: float
    before: tuple[str, ...]
    after: tuple[str, ...]
    is_failover: bool


History = Mapping[tuple[str, ...], tuple[Move, ...]]
"""The moves of the clients of an access domain, by their lines, the oldest first."""


@dataclass(frozen=True, slots=True)
class BrakeHold:
    """What the brake holds.

    `since` is in seconds since the epoch. `revision` is the revision of the configuration at that time; only a release
    with a later revision counts. `statuses` has the failing addresses, each with its status before the failure.
    `per_cent` is the limit that was exceeded, and `moves` has the earlier changes that count towards it, by key.

    A saved hold may lack `answers`. They then follow from `statuses`.
    """

    since: float
    reason: Reason
    revision: int
    statuses: Mapping[str, Status]
    answers: HeldAnswers = field(default_factory=dict)
    per_cent: int | None = None
    moves: Mapping[str, History] = frozendict()


def answer_count(domain: AccessDomain, config: Config, views: Collection[View]) -> int:
    """How many answers the clients with these lines count as. Each line is one, but all lines with the same nearest
    site count once: otherwise one name with sites would outweigh dozens of others."""
    pools = pools_at_sites(domain, config)
    if not pools:
        return len(views)
    enabled = tuple([pool.enabled for pool in pools])
    return _count_by_site(tuple(views), sites_of(pools), enabled, named_lines(domain, config))


@lru_cache(1024)
def _count_by_site(views: tuple[View, ...], sites: Sites, enabled: tuple[bool, ...], named: frozenset[str]) -> int:
    orders = orders_by_line(sites)
    only_for_distance = orders.keys() - named
    answers = set()
    for view in views:
        origin = best_line(orders, view)
        order = orders[origin] if origin else range(len(sites))
        nearest = next((position for position in order if enabled[position]), None)
        answers.add((nearest, frozenset(view) - only_for_distance))
    return len(answers)


def examples_of(
    views: tuple[View, ...], domain: AccessDomain, config: Config, former: Iterable[Choice], *states: Availability
) -> tuple[View, ...]:
    """For each view, one for which `still_held` judges the same choices alike, in these states of health."""
    pools = pools_at_sites(domain, config)
    if not pools:
        return views
    statuses = [state.addresses.get(name) for state in states for name in _members(domain.settings.pool_names, config)]
    statuses += [status for choice in former if choice.hold for status in choice.hold.statuses.values()]
    other_lines = named_lines(domain, config) | lines_of_statuses(statuses)
    return alike_clients(views, sites_of(pools), other_lines).example_of_view


def refusal(brake: Brake, changed: int, changing: int, total: int) -> Reason | None:
    """Why the brake refuses to change `changing` of `total` answers, after `changed` others; None if it allows it."""
    if brake.per_cent is None or not changing or (changed + changing) * 100 <= brake.per_cent * total:
        return None
    return Reason(
        "brake_limit",
        changing=changed + changing,
        count=total,
        changed=changed or None,
        seconds=brake.window,
        per_cent=brake.per_cent,
    )


def with_hold(choice: Choice, domain: AccessDomain, config: Config, availability: Availability) -> Choice:
    """The choice, with the availability that it was made from, so that `still_held` can examine it later.

    A sidelined server that has kept its users beside one that is up counts as up: their failover is still to come.
    """
    if choice.hold:
        return choice
    statuses = {name: availability.addresses[name] for name in _members(domain.settings.pool_names, config)}
    if choice.keeps_sidelined_server and any(status.available for status in statuses.values()):
        answered = {address.name for pool in choice.pools for address in pool.addresses}
        statuses = {name: status for name, status in statuses.items() if name not in answered}
    return replace(choice, hold=Hold(_failing(statuses, config)))


def still_held(
    former: Choice, free: Choice, domain: AccessDomain, lines: Sequence[str], config: Config, availability: Availability
) -> Choice | None:
    """The `former` choice, if only failed checks make the `free` choice differ from it. Otherwise None.

    So if a recovery or an operator would change the answer too, its clients get the free choice, which has no failing
    server while another works.
    """
    hold = former.hold
    if hold is None or former.answers == free.answers:
        return None
    statuses = {name: availability.addresses[name] for name in _members(domain.settings.pool_names, config)}
    failed = {
        name: hold.status_of(name)
        for name, status in statuses.items()
        if _follows_checks(name, config) and _has_failed(hold.status_of(name), status, domain.type, lines)
    }
    statuses |= failed
    pools = {name: pool_status(config.pools[name], config, statuses) for name in domain.settings.pool_names}
    without_failures = choose(domain, lines, config, Availability(statuses, pools, availability.resolutions))
    if without_failures is None or _content(without_failures) != _content(former.usual):
        return None
    if former.spill and not _may_keep_shares(former, domain, lines, config, statuses):
        return None
    servers = failed.keys() & {address.name for pool in former.pools for address in pool.addresses}
    if not servers and former.usual.answers != free.usual.answers:  # the judgement of their pool is no longer met
        servers = set(failed)
    if not servers:
        return None
    names = tuple(sorted(servers))
    # An address that fails while an operator keeps it out of answers must not count as up when it is put back.
    withdrawn = {
        name: status for name, status in statuses.items() if not (_follows_checks(name, config) or status.available)
    }
    return replace(
        former,
        pools=tuple(pool._replace(steps=()) for pool in former.pools),
        steps=(Reason("answer_held", servers=names),),
        down=None,
        hold=Hold({**_failing(withdrawn, config), **hold.statuses}, names),
    )


def holdable_statuses(config: Config, current: Availability, former: Mapping[str, Status]) -> dict[str, Status]:
    """The `former` statuses that the brake may hold, because only health checks make them differ from `current`.

    Changes by an operator (switch, mode, override) are never held.
    """
    return {
        name: status
        for name, status in former.items()
        if _follows_checks(name, config) and not status.steers_as(current.addresses[name])
    }


def _failing(statuses: Mapping[str, Status], config: Config) -> dict[str, Status]:
    """The addresses whose checks fail, with the status that they have without an operator's decision."""
    checked = {
        name: status if _follows_checks(name, config) else _as_checked(status) for name, status in statuses.items()
    }
    return {name: status for name, status in checked.items() if not status.is_available_everywhere}


def _as_checked(status: Status) -> Status:
    lines = tuple((line, _as_checked(on_line)) for line, on_line in status.lines)
    return replace(status, available=status.health is not Health.EXCEPTIONAL, lines=lines)


def _has_failed(former: Status, present: Status, record_type: str, lines: Sequence[str]) -> bool:
    former = former.of_type(record_type)
    present = present.of_type(record_type)
    if present.on(lines).available:
        return False
    return former.on(lines).available or (former.anywhere.available and not present.anywhere.available)


def _content(choice: Choice) -> object:
    """What a choice gives clients, without the explanation."""
    return choice.draw, [(pool.name, pool.weight, pool.draw, pool.addresses) for pool in choice.pools]


def _may_keep_shares(
    choice: Choice, domain: AccessDomain, lines: Sequence[str], config: Config, statuses: Mapping[str, Status]
) -> bool:
    """Whether the documents still let spill-over use all addresses of the choice."""
    return spills_over(domain, config) and all(
        pool.name in domain.settings.pool_names
        and config.pools[pool.name].enabled
        and address.name in _members([pool.name], config)
        and config.addresses[address.name].endpoint == address.endpoint
        and statuses[address.name].of_type(domain.type).on(lines).available
        for pool in choice.pools
        for address in pool.addresses
    )


def _members(pools: Iterable[str], config: Config) -> set[str]:
    return {ref.address for name in pools for ref in config.pools[name].addresses}


def _follows_checks(name: str, config: Config) -> bool:
    address = config.addresses.get(name)
    return address is not None and address.enabled and address.mode == "auto" and name not in config.overrides
