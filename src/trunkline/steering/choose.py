"""Chooses the answers of an access domain for each class of clients, with the reasons.

There are two levels: the policy (such as round robin) of the access domain chooses among its pools, and the policy of
each pool chooses among the pool's addresses.

A line is a set of client networks. A client is on several of them, from the most specific (a carrier in one province)
to the default line (everybody). `CandidateList.best` finds the line that decides in a list of pools or addresses.

With health by line, clients on different lines choose from different available members.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    has_manual_list,
    has_non_preemptive_list,
    is_manual,
    lists_of,
    remaining_pools,
)
from trunkline.documents.config import Config
from trunkline.documents.ip_versions import FollowedIpv4
from trunkline.documents.line_names import lines_in
from trunkline.documents.reference import Share
from trunkline.health.availability import Availability, pool_status, stays_on_lines
from trunkline.health.outlook import Outlook
from trunkline.health.status import SIDELINED_RANKS, Rank, Status, lines_of_statuses
from trunkline.lines.catalogue import DEFAULT
from trunkline.policies import find_policy
from trunkline.policies.policy import Member, Members, Picked
from trunkline.policies.proximity import OWN_REGION
from trunkline.policies.rule import Rule
from trunkline.reasons.reason import Reason
from trunkline.steering.alike_clients import ByExample, alike_clients
from trunkline.steering.candidates import (
    BestLines,
    CandidateList,
    address_members,
    available_members,
    best_line,
    canonical_lines,
    pool_members,
    ranking_of,
)
from trunkline.steering.choice import (
    FALLBACK_RULES,
    FALLBACK_TO_OTHER_LINES,
    NO_PAGE_AMONG_UP,
    NOTHING_FOR_LINE,
    ONLY_UNSTEADY,
    UNSTEADY_KEPT,
    Choice,
    ChosenAddress,
    ChosenPool,
    Down,
    Draw,
    distinct_choices,
)
from trunkline.steering.failing_pages import LEFT, for_name
from trunkline.steering.fallback import (
    AMONG_IN_MAINTENANCE,
    AMONG_RESPONDING,
    AS_IF_UP,
    NOTHING_AVAILABLE,
    all_down_of,
    all_up_availabilities,
    fallback_choice,
    last_good_availability,
    last_resort_statuses,
    responding_availability,
    responding_statuses,
)
from trunkline.steering.sidelined import (
    LAST_RESORTS,
    has_sidelined_server,
    keeps_active_members,
    tolerated_rank,
    why_tolerated,
)
from trunkline.steering.site_orders import Sites, orders_by_line, pools_at_sites, sites_of

Lines = Sequence[str]
"""The lines of a client, the most specific first."""

Choices = dict[tuple[str, ...], Choice]
"""The choice for each class of clients; the key is their lines."""

_ChosenPools = dict[tuple[str, BestLines], tuple[ChosenPool, str | None]]
"""By the name of a pool and a client's best lines in it: its chosen addresses, and the line that decided."""

NOTHING_ON_OWN_LINES = Reason("nothing_on_own_lines")

NO_IPV6 = Choice(
    Draw.EMPTY, pools=(), line=None, rule=Rule.NO_IPV6, steps=(Reason("server_has_no_ipv6"), Reason("empty_answer"))
)


def configured_lines(domain: AccessDomain, config: Config) -> frozenset[str]:
    """The lines that this access domain is configured with: its `named_lines`, and those with an order of its sites.
    If it follows IPv4, it has those lines too."""
    lines = named_lines(domain, config)
    if followed := config.followed_ipv4(domain):
        lines |= configured_lines(followed.domain, config)
    pools = pools_at_sites(domain, config)
    return _with_regions(lines, sites_of(pools)) if pools else lines


@lru_cache(256)
def _with_regions(lines: frozenset[str], sites: Sites) -> frozenset[str]:
    return lines.union(orders_by_line(sites))


def line_of_choice(choice: Choice, domain: AccessDomain, lines: Lines, config: Config) -> str | None:
    """Which of a client's lines has decided its choice."""
    if choice.line != OWN_REGION:
        return choice.line
    sites = sites_of(pools_at_sites(domain, config))
    return best_line(orders_by_line(sites), lines)


def named_lines(domain: AccessDomain, config: Config) -> frozenset[str]:
    """The lines of this access domain's pools and of their addresses, and the lines that have a ranking."""
    pools = [config.pools[ref.pool] for ref in domain.pools]
    shares: list[Share] = []
    if find_policy(domain.policy).uses_lines:
        shares += domain.pools
    for pool in pools:
        if find_policy(pool.policy).by_line:
            shares += pool.addresses
    lines: set[str] = set()
    for share in shares:
        if share.lines:
            lines |= canonical_lines(share.lines)
    if config.rankings:
        owners: list[Owner] = [domain, *pools]
        for owner in owners:
            lines |= {order.line for order in ranking_of(owner, config)} - {DEFAULT}
    return frozenset(lines)


def deciding_lines(domain: AccessDomain, config: Config, availability: Availability) -> frozenset[str]:
    """The lines that make a difference to this access domain now: its `configured_lines` and its `split_lines`."""
    return configured_lines(domain, config) | split_lines(domain, config, availability)


def split_lines(domain: AccessDomain, config: Config, availability: Availability) -> set[str]:
    """The lines on which an address of this access domain has a separate status. An address has such statuses while it
    is up for some lines and down for others, or if `all_down: responding` applies and it responds only for some."""
    statuses = list(responding_statuses(domain, config, for_name(domain, config, availability)).values())
    sidelined_ranks = SIDELINED_RANKS if has_sidelined_server(domain, availability) else ()
    for rank in (Rank.UP, *sidelined_ranks):
        statuses += _statuses_by_line(domain, config, _for_type(domain, config, availability.tolerating(rank)))
    followed = _followed_ipv4(domain, config, availability)
    lines = split_lines(followed.domain, config, availability) if followed else set()
    for status in statuses:
        for code, _ in status.lines if status.is_split else ():
            lines.update(lines_in(code))
    return lines


def choose(domain: AccessDomain, lines: Lines, config: Config, availability: Availability) -> Choice | None:
    """The choice for clients on `lines`, which are canonical codes from `deciding_lines`, the most specific first.

    None if no enabled pool has an enabled address. The records of the zone then answer, as if the access domain were
    disabled.
    """
    choices = _choose_for_all(domain, [lines], config, for_name(domain, config, availability))
    return _following_ipv4(domain, choices, config, availability).get(tuple(lines))


def choose_for_each(
    domain: AccessDomain,
    views: Iterable[tuple[str, ...]],
    config: Config,
    availability: Availability,
    earlier: Mapping[tuple[str, ...], Choice] | None = None,
) -> Mapping[tuple[str, ...], Choice]:
    """The choices for several classes of clients; `views` has the lines of each. Empty if nothing can answer.

    `earlier` has choices that were made for the same configuration. With health by line, clients keep their earlier
    choice if the same addresses are still down for them. A name with sites chooses anew, for a few examples.
    """
    choices = _choose_by_itself(domain, views, config, for_name(domain, config, availability), earlier)
    return _following_ipv4(domain, choices, config, availability)


def _followed_ipv4(domain: AccessDomain, config: Config, availability: Availability) -> FollowedIpv4 | None:
    """None in a trial of failures that knows only the access domain's own pools."""
    followed = config.followed_ipv4(domain)
    is_known = followed and all(reference.pool in availability.pools for reference in followed.domain.pools)
    return followed if is_known else None


def _following_ipv4(
    domain: AccessDomain, choices: Mapping[tuple[str, ...], Choice], config: Config, availability: Availability
) -> Mapping[tuple[str, ...], Choice]:
    """The choices, with empty answers for the clients whose working server has no IPv6."""
    followed = _followed_ipv4(domain, config, availability)
    if not (followed and choices):
        return choices
    of_ipv4 = choose_for_each(followed.domain, tuple(choices), config, availability)
    without_ipv6 = set()
    for choice in distinct_choices(of_ipv4):
        names = {address.name for pool in choice.pools for address in pool.addresses}
        has_working_server = choice.rule == Rule.IN_MAINTENANCE or not choice.lacks_server
        if has_working_server and names <= followed.without_ipv6:
            without_ipv6.add(id(choice))
    views = [view for view, choice in of_ipv4.items() if id(choice) in without_ipv6 and choices[view].pools]
    return {**choices, **dict.fromkeys(views, NO_IPV6)}


def _choose_by_itself(
    domain: AccessDomain,
    views: Iterable[tuple[str, ...]],
    config: Config,
    availability: Availability,
    earlier: Mapping[tuple[str, ...], Choice] | None,
) -> Mapping[tuple[str, ...], Choice]:
    pools = pools_at_sites(domain, config)
    if not pools:
        return _choose_for_all(domain, views, config, availability, earlier)
    statuses = address_statuses(domain, config, availability).values()
    other_lines = named_lines(domain, config) | lines_of_statuses(statuses)
    working = [position for position, pool in enumerate(pools) if availability.pools[pool.name].is_available_everywhere]
    if config.flattened and any(status.types for status in statuses):  # a pool may be down for this record type
        working = []
    alike = alike_clients(tuple(views), sites_of(pools), other_lines, tuple(working))
    choices = _choose_for_all(domain, alike.examples, config, availability)
    return ByExample(alike, [choices[view] for view in alike.examples]) if choices else {}


def _choose_for_all(
    domain: AccessDomain,
    views: Iterable[Lines],
    config: Config,
    availability: Availability,
    earlier: Mapping[tuple[str, ...], Choice] | None = None,
) -> Choices:
    choices = _choose_among_up(domain, views, config, availability, earlier)
    if responding := responding_statuses(domain, config, availability):
        cause = NO_PAGE_AMONG_UP if LEFT in responding.values() else NOTHING_AVAILABLE
        among_responding = _choose_assuming(domain, choices.keys(), config, responding)
        choices |= _as_fallback(among_responding, Rule.RESPONDING, (cause, AMONG_RESPONDING))
    if has_sidelined_server(domain, availability):
        choices = _with_sidelined_servers(domain, choices, config, availability)
    if last_resorts := last_resort_statuses(domain, config, availability):
        choices |= _choose_in_maintenance(domain, choices, config, availability, last_resorts)
    return choices


def _choose_in_maintenance(
    domain: AccessDomain, choices: Choices, config: Config, real: Availability, statuses: Mapping[str, Status]
) -> Choices:
    """New choices for the clients for whom only servers in planned maintenance work."""
    used = [ref.address for pool in config.pools_of([domain]) if pool.enabled for ref in pool.addresses]

    def needs_them(lines: Lines) -> bool:
        working = [name for name in used if statuses[name].on(lines).available]
        return bool(working) and all(real.addresses[name].last_resort for name in working)

    views = [view for view, choice in choices.items() if choice.lacks_server and needs_them(view)]
    assumed = _choose_assuming(domain, views, config, statuses)
    allowed = {view: choice for view, choice in assumed.items() if keeps_active_members(choice, domain, config)}
    return _as_fallback(allowed, Rule.IN_MAINTENANCE, (NOTHING_AVAILABLE, AMONG_IN_MAINTENANCE))


def _with_sidelined_servers(
    domain: AccessDomain, choices: Choices, config: Config, availability: Availability
) -> Choices:
    if not has_non_preemptive_list(domain, config):
        choices |= _keep_sidelined_servers(domain, choices, config, availability)
    for rank in LAST_RESORTS:
        unserved = [view for view, choice in choices.items() if _shortfall(choice)]
        for view, choice in _choose_tolerating(rank, domain, unserved, config, availability, ONLY_UNSTEADY).items():
            if _shortfall(choice) < _shortfall(choices[view]) and keeps_active_members(choice, domain, config):
                choices[view] = choice
    return choices


def _keep_sidelined_servers(domain: AccessDomain, replacements: Choices, config: Config, real: Availability) -> Choices:
    """New choices for the clients whose replacement is no better than a sidelined server."""
    views_by_rank: dict[Rank, list[Lines]] = {}
    for view, replacement in replacements.items():
        if not _shortfall(replacement):
            views_by_rank.setdefault(tolerated_rank(replacement, view, real), []).append(view)
    choices = Choices()
    for rank, views in views_by_rank.items():
        if rank is not Rank.UP:
            choices |= _choose_tolerating(rank, domain, views, config, real, UNSTEADY_KEPT)
    return choices


def _choose_tolerating(
    rank: Rank, domain: AccessDomain, views: Iterable[Lines], config: Config, real: Availability, if_failing: Reason
) -> Choices:
    """Chooses as if the servers up to this rank were up. A choice that has such a server says so in its first step."""
    choices = _choose_among_up(domain, views, config, real.tolerating(rank))
    shared: dict[tuple[int, tuple[Reason, ...]], Choice] = {}
    explained = Choices()
    for view, choice in choices.items():
        first_steps = () if _shortfall(choice) else why_tolerated(choice, view, real, if_failing)
        with_steps = replace(choice, steps=first_steps + choice.steps, down=None)
        explained[view] = shared.setdefault((id(choice), first_steps), with_steps)
    return explained


def _shortfall(choice: Choice) -> int:
    """0 if the clients get a server that works for them, 1 for one that works for others, and 2 for `all_down`."""
    return 2 if choice.rule in FALLBACK_RULES else int(NOTHING_FOR_LINE in choice.steps)


def _choose_among_up(
    domain: AccessDomain,
    views: Iterable[Lines],
    config: Config,
    availability: Availability,
    earlier: Mapping[tuple[str, ...], Choice] | None = None,
) -> Choices:
    availability = _for_type(domain, config, availability)
    members = pool_members(domain, config, availability.pools)
    if not members:
        return {}
    if not any(availability.pools[member.name].anywhere.available for member in members):
        return _choose_fallback(domain, members, views, config, availability)
    if not config.settings.by_line and not _statuses_by_line(domain, config, availability):
        choices = _choose_available(domain, members, views, config, availability)
    else:
        choices = _choose_by_line(domain, [*map(tuple, views)], config, availability, earlier or {})
    if stays_on_lines(domain):
        choices |= _replace_other_lines(domain, choices, config, availability)
    return choices


def seen_by(lines: Lines, domain: AccessDomain, config: Config, availability: Availability) -> Availability:
    """The availability of the addresses and pools of an access domain for a client on these lines.

    If no pool is available or sidelined on the client's lines, the pools that are available on other lines count as
    available. The fault may lie with the locations that check from the client's lines, not with the servers.
    """
    availability = for_name(domain, config, availability)
    tolerant = _for_type(domain, config, availability.tolerating(SIDELINED_RANKS[-1]))
    availability = _for_type(domain, config, availability)
    if on_own_lines := _seen_on_own_lines(lines, domain, config, availability):
        return on_own_lines
    return (
        availability.seen_from(lines) if _seen_on_own_lines(lines, domain, config, tolerant) else availability.anywhere
    )


def _for_type(domain: AccessDomain, config: Config, availability: Availability) -> Availability:
    """The availability for the record type of an access domain. A flattened address can be up for one type only."""
    return availability.of_type(domain.type) if config.flattened else availability


def address_statuses(domain: AccessDomain, config: Config, availability: Availability) -> dict[str, Status]:
    """The status of each address in the pools of an access domain."""
    names = (member.address for ref in domain.pools for member in config.pools[ref.pool].addresses)
    return {name: availability.addresses[name] for name in names}


def _statuses_by_line(domain: AccessDomain, config: Config, availability: Availability) -> list[Status]:
    """The statuses of an access domain's addresses, but only the statuses that differ by line."""
    statuses = []
    for ref in domain.pools:
        for member in config.pools[ref.pool].addresses:
            status = availability.addresses[member.address]
            if status.lines:
                statuses.append(status)
    return statuses


def _seen_on_own_lines(
    lines: Lines, domain: AccessDomain, config: Config, availability: Availability
) -> Availability | None:
    """The availability for a client on these lines; None if no pool is available for them."""
    addresses = address_statuses(domain, config, availability.seen_from(lines))
    pools = {ref.pool: pool_status(config.pools[ref.pool], config, addresses) for ref in domain.pools}
    seen = Availability(addresses, pools)
    if has_manual_list(domain, config) and _would_part(domain, config, seen, availability.anywhere):
        return None
    return seen if any(pools[ref.pool].available for ref in remaining_pools(domain, config)) else None


def _would_part(domain: AccessDomain, config: Config, seen: Availability, anywhere: Availability) -> bool:
    """Whether some clients would leave a member that a list with manual_failback keeps for the others. They would
    write to a second database, and return from it when their line recovers."""
    return any(
        available_members(owner, config, seen)[:1] != available_members(owner, config, anywhere)[:1]
        for owner in filter(is_manual, lists_of(domain, config))
    )


def _choose_by_line(
    domain: AccessDomain,
    views: Sequence[tuple[str, ...]],
    config: Config,
    availability: Availability,
    earlier: Mapping[tuple[str, ...], Choice],
) -> Choices:
    """Chooses once for each set of clients that have the same addresses down. A choice in `earlier` is reused if it was
    made for the same configured lines and the same unavailable addresses."""
    configured = configured_lines(domain, config)
    statuses = address_statuses(domain, config, availability)
    unhealthy = {name: status for name, status in statuses.items() if status.lines or not status.available}

    def configured_part(view: Lines) -> tuple[str, ...]:
        return tuple([line for line in view if line in configured])

    reusable = {(configured_part(view), choice.down): choice.usual for view, choice in earlier.items()}
    choices = Choices()
    undecided_views: dict[Down, list[tuple[str, ...]]] = {}
    for view in views:
        down = _down_for(view, unhealthy)
        if choice := reusable.get((configured_part(view), down)):
            choices[view] = choice
        else:
            undecided_views.setdefault(down, []).append(view)
    for down, similar_views in undecided_views.items():
        if on_own_lines := _seen_on_own_lines(similar_views[0], domain, config, availability):
            members = pool_members(domain, config, on_own_lines.pools)
            choices |= _choose_available(domain, members, similar_views, config, on_own_lines, down)
        else:
            anywhere = availability.anywhere
            members = pool_members(domain, config, anywhere.pools)
            cause = _why_nothing_for(similar_views[0], statuses.values())
            choices |= _choose_available(domain, members, similar_views, config, anywhere, first_steps=(cause,))
    return {view: choices[view] for view in views}


def _why_nothing_for(lines: Lines, statuses: Collection[Status]) -> Reason:
    """Locations find a server down one after the other. A name that keeps it for its page does so on each line."""
    given = (status for status in statuses if status.anywhere.available)
    is_kept = LEFT in statuses and all(status.passing(Outlook.ERROR).on(lines).available for status in given)
    return NO_PAGE_AMONG_UP if is_kept else NOTHING_FOR_LINE


def _down_for(lines: Lines, statuses: Mapping[str, Status]) -> Down:
    """The addresses that are not available for a client on these lines, with the reasons."""
    down = []
    for name, status in statuses.items():
        on_lines = status.on(lines)
        if not on_lines.available:
            down.append((name, on_lines.reason))
    return tuple(down)


def _choose_available(
    domain: AccessDomain,
    members: Members,
    views: Iterable[Lines],
    config: Config,
    availability: Availability,
    down: Down | None = None,
    first_steps: tuple[Reason, ...] = (),
) -> Choices:
    """Chooses among the available pools and addresses.

    The answer depends only on the best line among the pools, and on the best line in each chosen pool. Classes of
    clients with the same best lines share one choice. `down` is recorded in each choice, and its explanation begins
    with `first_steps`.
    """
    pool_list = CandidateList(domain, members, config)
    address_lists = {}
    for member in members:
        if member.available:
            pool = config.pools[member.name]
            addresses = address_members(pool, config, availability.addresses)
            address_lists[pool.name] = CandidateList(pool, addresses, config)
    # For each best line among the pools: the address lists of the chosen pools, but only the lists that use lines.
    lists_with_lines: dict[BestLines, list[CandidateList]] = {}
    choices = Choices()
    by_best_lines: dict[tuple[BestLines, ...], Choice] = {}
    chosen_pools: _ChosenPools = {}
    for lines in views:
        pool_line = pool_list.best(lines)
        picked = pool_list.pick(pool_line, parent_lines=domain.parent_lines)
        if pool_line not in lists_with_lines:
            chosen_lists = [address_lists[pool.name] for pool in picked.members]
            lists_with_lines[pool_line] = [addresses for addresses in chosen_lists if addresses.has_lines]
        best_lines = pool_line, *[addresses.best(lines) for addresses in lists_with_lines[pool_line]]
        if best_lines not in by_best_lines:
            pools, address_line = _choose_addresses(domain, picked.members, address_lists, lines, config, chosen_pools)
            line = picked.line or address_line
            rule = _deciding_rule(picked.rule, pools)
            steps = first_steps + picked.steps
            by_best_lines[best_lines] = Choice(picked.draw, pools, line, rule, steps, picked.served, down)
        choices[tuple(lines)] = by_best_lines[best_lines]
    return choices


def _choose_fallback(
    domain: AccessDomain, members: Members, views: Iterable[Lines], config: Config, availability: Availability
) -> Choices:
    """The choices when no pool is available."""
    all_down = all_down_of(domain, config)
    if all_down == "as_if_up":
        choices = _choose_as_if_up(domain, views, config, availability)
        return _as_fallback(choices, Rule.AS_IF_UP, (NOTHING_AVAILABLE, AS_IF_UP))
    last_available = last_good_availability(domain, config) if all_down == "last_good" else None
    if last_available is None:
        return dict.fromkeys(map(tuple, views), fallback_choice(domain, members, config))
    members = pool_members(domain, config, last_available.pools)
    choices = _choose_available(domain, members, views, config, last_available)
    return _as_fallback(choices, Rule.LAST_GOOD, (NOTHING_AVAILABLE, Reason("last_available")))


def _choose_assuming(
    domain: AccessDomain, views: Iterable[Lines], config: Config, statuses: Mapping[str, Status]
) -> Choices:
    """The usual choices if the addresses had these statuses, for the clients who would then have a server."""
    views_by_silent: dict[Down, list[Lines]] = {}
    for view in views:
        views_by_silent.setdefault(_down_for(view, statuses), []).append(view)
    choices = Choices()
    for similar_views in views_by_silent.values():
        if assumed := responding_availability(domain, similar_views[0], config, statuses):
            members = pool_members(domain, config, assumed.pools)
            choices |= _choose_available(domain, members, similar_views, config, assumed)
    return choices


def _replace_other_lines(domain: AccessDomain, choices: Choices, config: Config, availability: Availability) -> Choices:
    """For `all_down: as_if_up`: new choices for the clients that got the pool of another line.

    With health by line, such a client first gets a pool of its own lines that is available for other clients. The
    fault may lie with the locations that check from the client's lines, not with the pool.
    """
    views = [view for view, choice in choices.items() if _has_other_line(domain, choice)]
    if not views:
        return {}
    anywhere = availability.anywhere
    members = pool_members(domain, config, anywhere.pools)
    replacements = _choose_available(domain, members, views, config, anywhere, first_steps=(NOTHING_FOR_LINE,))
    views = [view for view in views if _has_other_line(domain, replacements[view])]
    as_if_up = _choose_as_if_up(domain, views, config, availability)
    return replacements | _as_fallback(as_if_up, Rule.AS_IF_UP, (NOTHING_ON_OWN_LINES, AS_IF_UP))


def _choose_as_if_up(domain: AccessDomain, views: Iterable[Lines], config: Config, real: Availability) -> Choices:
    """What these clients would get if all servers were up. None of them gets the pool of another line."""
    choices = Choices()
    undecided = [*map(tuple, views)]
    availabilities = all_up_availabilities(domain, config, real)
    while undecided:
        assumed = next(availabilities)  # the last one has a pool for every client
        members = pool_members(domain, config, assumed.pools)
        if any(member.available for member in members):
            candidates = _choose_available(domain, members, undecided, config, assumed)
            choices |= {view: choice for view, choice in candidates.items() if not _has_other_line(domain, choice)}
            undecided = [view for view in undecided if view not in choices]
    return choices


def _has_other_line(domain: AccessDomain, choice: Choice) -> bool:
    """Whether the clients got the pool of another line, through the rule FIRST_AVAILABLE.

    A choice also has that rule if it only chose among the addresses of a pool. In that case `choice.served` is set.
    """
    return choice.rule == Rule.FIRST_AVAILABLE and choice.served is None and find_policy(domain.policy).by_line


def _as_fallback(choices: Choices, rule: Rule, first_steps: tuple[Reason, ...]) -> Choices:
    """Marks choices that were made with an assumed availability as a fallback: each choice gets this `rule`, and its
    explanation begins with `first_steps`. Clients that shared a choice object still share one."""
    distinct = {id(choice): choice for choice in choices.values()}
    marked = {key: replace(choice, rule=rule, steps=first_steps + choice.steps) for key, choice in distinct.items()}
    return {view: marked[id(choice)] for view, choice in choices.items()}


def _choose_addresses(
    domain: AccessDomain,
    members: Members,
    address_lists: Mapping[str, CandidateList],
    lines: Lines,
    config: Config,
    known: _ChosenPools,
) -> tuple[tuple[ChosenPool, ...], str | None]:
    """These pools with their addresses for clients on `lines`, and the first line that decided among addresses."""
    deciding_line = None
    pools = []
    for member in members:
        addresses = address_lists[member.name]
        best = addresses.best(lines)
        if (member.name, best) not in known:
            picked = addresses.pick(best, parent_lines=domain.parent_lines)
            known[member.name, best] = _chosen_pool(member, picked, config), picked.line
        pool, line = known[member.name, best]
        pools.append(pool)
        deciding_line = deciding_line or line
    return tuple(pools), deciding_line


def _deciding_rule(rule: str, pools: Sequence[ChosenPool]) -> str:
    """The rule to report for a choice: usually `rule`, which selected the pools. But if `rule` selected a single pool
    without a fallback, and that pool fell back to other lines, the pool's fallback rule is reported."""
    if len(pools) == 1 and rule not in FALLBACK_TO_OTHER_LINES and pools[0].rule in FALLBACK_TO_OTHER_LINES:
        return pools[0].rule
    return rule


def _chosen_pool(pool: Member, picked: Picked, config: Config) -> ChosenPool:
    """A pool with the addresses that its policy has picked."""
    addresses = []
    for member in picked.members:
        addresses.append(ChosenAddress.of(config.addresses[member.name], member.weight))
    return ChosenPool(pool.name, pool.weight, picked.draw, tuple(addresses), picked.steps, picked.served, picked.rule)
