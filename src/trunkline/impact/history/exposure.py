"""Finds the users whose answers have a failing server, or no working one."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence, Set
from functools import cache
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.documents.line_names import lines_in
from trunkline.documents.line_summary import (
    origin_of,
)
from trunkline.documents.regions import (
    Covered,
    Territory,
    covered_regions,
    has_many_regions,
    subregions,
    territories,
)
from trunkline.health.by_line import category_of, main_lines
from trunkline.health.status import Health, Rank, Status, lines_of_statuses
from trunkline.impact.changes.dead_ends import DeadEnds
from trunkline.impact.history.failing import (
    Statuses,
    further_parts,
    has_failure,
    is_down_for,
    is_failing,
)
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.avoided_pages import avoided_pages_of
from trunkline.impact.problems.effects import ANY, keys_by_choices, widest_lines
from trunkline.impact.problems.lost_pages import FailingPage, LostPages
from trunkline.impact.problems.outages import Outage, outages_among
from trunkline.impact.problems.proof import NO_PROOFS, Proofs, is_unproven, unproven_keys
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, chain
from trunkline.results.incidents import Level
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View, first_alike, view_of
from trunkline.steering.choice import ONLY_UNSTEADY, Choice, ChosenAddress, distinct_choices
from trunkline.steering.choose import configured_lines
from trunkline.steering.failing_pages import LEFT

MAX_TIMELINES = 8
"""If a name has more lines than this, an outage for all users is not shown for each of them."""


class Audience(NamedTuple):
    """The users on a line, and why they have no service; see `results.incidents.Period`.

    For a name with many regions, `excluded` has those within the line whose users are not meant. If it
    `is_unproven`, checks have failed, but the users may have had their page: see `proof`.
    """

    level: Level
    line: str
    is_partial: bool = False
    excluded: tuple[str, ...] | None = None
    is_unproven: bool = False

    @property
    def regions(self) -> Covered:
        """Empty unless the name has many regions."""
        return frozenset() if self.excluded is None else Territory(self.line, self.excluded).covered

    def includes(self, other: Audience) -> bool:
        """Whether the other's line, or each of its regions, is meant here too, and with as much certainty."""
        if self.is_unproven and not other.is_unproven:
            return False
        if self.regions and other.regions:
            return other.regions <= self.regions
        if self.excluded and self.line != DEFAULT:
            return False
        return self.line in (ANY, other.line)


class Exposure(NamedTuple):
    """Users have no service from these names. Caches may keep their answers for `ttl` seconds.

    If the audience is partial only because the names have another record type, `lost_keys` has the access domains
    that fail all users on the line.
    """

    audience: Audience
    names: frozenset[str]
    causes: frozenset[Key]
    ttl: int
    lost_keys: Sequence[str] = ()


class _Effect(NamedTuple):
    """Users have no service from the access domains with these keys."""

    audience: Audience
    keys: Sequence[str]
    causes: frozenset[Key]


class _Members:
    """The addresses of a choice by name, so that a thousand failures need not each search a thousand addresses."""

    def __init__(self, choice: Choice) -> None:
        self.endpoints = frozenset(choice.endpoints)
        self.by_name: dict[str, list[ChosenAddress]] = {}
        for address in _addresses(choice):
            self.by_name.setdefault(address.name, []).append(address)


def recovered_lines(before: Status, now: Status) -> set[str]:
    """The lines for which an address is up again, and the wider ones under which their users may be reported."""
    clients = (chain(*lines_in(line)) for line, ip in further_parts(now, before) if not ip)
    return {line for client in clients for line in (*client[:-1], _line_of(client, ()))}


def caught_users(
    before: EngineState,
    failed: Statuses,
    now: EngineState,
    proofs: Proofs = NO_PROOFS,
    unnoticed: Set[str] = frozenset(),
) -> list[Exposure]:
    """The users who were given one of these addresses until its failure became known.

    A sidelined address that passes its checks hurts nobody. But one that was up and is in no answer `now` may have
    died, although its second monitor has yet to notice. The `unnoticed` ones failed their checks already, but may have
    served their users.
    """
    pools = {pool for name in failed for pool in before.config.pools_of_address.get(name, ())}
    groups = _without_stranded(keys_by_choices(before.compiled, pools), now)
    known = before.current.tolerating(Rank.PASSING).addresses
    if unnoticed:
        known = {name: known[name] for name in failed.keys() - unnoticed if name in known}
    failing = {name: status.tolerating(Rank.PASSING) for name, status in failed.items()}
    sidelined = {name for name in failed if not (has_failure(failing[name]) or is_failing(name, before))}
    failing |= {name: failed[name] for name in sidelined - answered_among(sidelined, now)}
    return _exposures(_as_proven(_given_failing(groups, before, "failover", failing, known), proofs), before)


def _without_stranded(groups: Iterable[list[str]], state: EngineState) -> Iterable[list[str]]:
    """Leaves out the access domains that keep a server which is down, because the others fail their page."""

    def keeps_down_server(choice: Choice) -> bool:
        statuses = (state.current.addresses[address.name] for address in _addresses(choice) if address.name)
        return not choice.lacks_server and any(status.responding for status in statuses)

    moved = {page.key for page in avoided_pages_of(state)}
    stranded = {key for key in moved if any(map(keeps_down_server, distinct_choices(state.compiled.choices[key])))}
    return filter(None, ([key for key in keys if key not in stranded] for keys in groups)) if stranded else groups


def users_of_pages(before: EngineState, pages: Iterable[FailingPage]) -> list[Exposure]:
    """The users who were given these pages in a former state."""
    keys_by_address: defaultdict[str, set[str]] = defaultdict(set)
    for page in pages:
        if page.key in before.compiled.choices:
            keys_by_address[page.address].add(page.key)
    effects = []
    for name, keys in keys_by_address.items():
        effects += _given_failing(_by_choices(sorted(keys), before), before, "failover", {name: LEFT}, known={})
    return _exposures(effects, before)


def answered_among(addresses: Collection[str], state: EngineState) -> set[str]:
    """The names of those of the addresses that some users get."""
    pools = {pool for name in addresses for pool in state.config.pools_of_address.get(name, ())}
    all_choices = (state.compiled.choices[keys[0]] for keys in keys_by_choices(state.compiled, pools))
    answered = (
        address for choices in all_choices for choice in distinct_choices(choices) for address in _addresses(choice)
    )
    return {address.name for address in answered}.intersection(addresses)


def unserved_users(
    state: EngineState, keys: Iterable[str], answered: Statuses, dead_ends: DeadEnds, lost: LostPages, proofs: Proofs
) -> list[Exposure]:
    """The users of these access domains who have no service although the node knows of the failures. `answered` has the
    failing addresses that are still in answers."""
    groups = list(_by_choices(keys, state))
    outages = outages_among(groups, state.compiled, state.availability, dead_ends)
    effects: list[_Effect] = []
    for outage in (outage for outage in outages if not outage.is_served):
        unproven = unproven_keys(outage, state.compiled, proofs)
        effects += (part for effect in _without_server(outage, state) for part in _split(effect, unproven))
    if answered:
        effects += _as_proven(_given_failing(groups, state, "failing", answered, known={}), proofs)
    effects += _without_page((key for group in groups for key in group if key in lost.by_domain), lost, state)
    for key in (key for group in groups for key in group if key in lost.doubted):
        doubt = lost.doubted[key]
        causes = frozenset(("address", name) for name in doubt.addresses)
        effects.append(_Effect(Audience("down", ANY, doubt.is_behind_gate, is_unproven=True), [key], causes))
    return _exposures(effects, state)


def _as_proven(effects: Iterable[_Effect], proofs: Proofs) -> list[_Effect]:
    """The effects of single addresses, divided by what their checks prove."""
    parts: list[_Effect] = []
    for effect in effects:
        addresses = [name for _, name in effect.causes if name in proofs]
        parts += _split(
            effect, {key for key in effect.keys if is_unproven(key, addresses, proofs)} if addresses else ()
        )
    return parts


def _split(effect: _Effect, unproven: Collection[str]) -> Iterator[_Effect]:
    if not unproven:
        yield effect
        return
    for is_doubted in (False, True):
        if keys := [key for key in effect.keys if (key in unproven) is is_doubted]:
            yield _Effect(effect.audience._replace(is_unproven=is_doubted), keys, effect.causes)


def _without_page(keys: Iterable[str], lost: LostPages, state: EngineState) -> Iterator[_Effect]:
    """The users who get a server that passes its checks, but does not serve their page."""
    keys_by_loss: defaultdict[tuple[str, bool], list[str]] = defaultdict(list)
    keys_by_causes: defaultdict[frozenset[Key], list[str]] = defaultdict(list)
    for key in keys:
        addresses = {page.address for page in lost.by_domain[key]}
        if key in lost.everywhere:
            keys_by_causes[frozenset(("address", name) for name in addresses)].append(key)
            continue
        useless = lost.useless_addresses(key, state.config)
        for name in sorted(addresses):
            keys_by_loss[name, name in useless].append(key)
    yield from (_Effect(Audience("down", ANY), down, causes) for causes, down in keys_by_causes.items())
    for (name, is_useless), hurt in keys_by_loss.items():
        failing = Status(Health.EXCEPTIONAL, available=False, reason=lost.by_address[name].reason)
        for effect in _given_failing(_by_choices(hurt, state), state, "failing", {name: failing}, known={}):
            yield effect if is_useless else effect._replace(audience=effect.audience._replace(is_partial=True))


def _without_server(outage: Outage, state: EngineState) -> list[_Effect]:
    """The names of an outage share a cause, but each has its own lines."""
    keys_by_audience: defaultdict[Audience, list[str]] = defaultdict(list)
    for keys in _by_choices(outage.keys, state):
        for line in (ANY, *_main_lines_of_name(state.config.access_domains[keys[0]], state.config)):
            keys_by_audience[Audience("down", line, _works_in_part(keys[0], state))] += keys
    for keys in _by_choices(outage.partial_keys, state):
        for audience in _users_without_server(state.config.access_domains[keys[0]], state):
            keys_by_audience[audience] += keys
    return [_Effect(audience, keys, frozenset(outage.causes)) for audience, keys in keys_by_audience.items()]


def _works_in_part(key: str, state: EngineState) -> bool:
    """Whether all clients of an access domain who lack a server that is up get an unsteady one."""
    lacking = [choice for choice in state.compiled.choices[key].values() if choice.lacks_server]
    return bool(lacking) and all(ONLY_UNSTEADY in choice.steps for choice in lacking)


def _by_choices(keys: Iterable[str], state: EngineState) -> Iterable[list[str]]:
    """These access domains, in groups that have the same answers."""
    groups: defaultdict[int, list[str]] = defaultdict(list)
    for key in keys:
        groups[id(state.compiled.choices[key])].append(key)
    return groups.values()


def _users_without_server(domain: AccessDomain, state: EngineState) -> Iterator[Audience]:
    """A region is left out beside a carrier, whose location it repeats, unless the name is steered by it."""
    choices = state.compiled.choices[domain.key]
    configured = configured_lines(domain, state.config)
    is_partial = _works_in_part(domain.key, state)

    def reported(lines: Sequence[str]) -> set[str]:
        return {*main_lines(lines), *(configured | {DEFAULT}).intersection(lines)}

    lacking = [view[0] if view else DEFAULT for view, choice in choices.items() if choice.lacks_server]
    if not has_many_regions(configured):
        yield from (Audience("down", line, is_partial) for line in reported(widest_lines(lacking)))
        return
    lines = reported(lacking)
    served = [view for view, choice in choices.items() if not choice.lacks_server]
    spared = {origin_of(view).region for view in served}
    for territory in territories(covered_regions(lines, spared)):
        has_served_users = not spared.isdisjoint(territory.covered)
        yield Audience("down", territory.line, is_partial or has_served_users, territory.excluded)
    for line in widest_lines(lines - subregions().keys()):
        has_served_users = any(line in view for view in served)
        yield Audience("down", line, is_partial or has_served_users)


def _main_lines_of_name(domain: AccessDomain, config: Config) -> Collection[str]:
    """The lines that get their own timeline although all users are affected."""
    lines = widest_lines({*configured_lines(domain, config), DEFAULT})
    return lines if 1 < len(lines) <= MAX_TIMELINES else ()


def _exposures(effects: Sequence[_Effect], state: EngineState) -> list[Exposure]:
    """If a name still works for another record type, only some of its users are affected."""
    lost: defaultdict[Audience, set[str]] = defaultdict(set)
    for audience, keys, _ in effects:
        if not audience.is_partial:
            lost[audience].update(keys)

    @cache
    def lost_for(audience: Audience) -> set[str]:
        return set().union(*(keys for wider, keys in lost.items() if wider.includes(audience)))

    def has_records(key: str) -> bool:
        return any(choice.pools for choice in distinct_choices(state.compiled.choices.get(key, {})))

    def has_working_type(name: str, audience: Audience) -> bool:
        keys = (f"{name}/{type_}" for type_ in ACCESS_DOMAIN_TYPES)
        return not lost_for(audience).issuperset(key for key in keys if has_records(key))

    @cache  # the regions of a site all have the same names
    def describe(keys: tuple[str, ...]) -> tuple[int, frozenset[str], set[str]]:
        """The longest TTL, the names, and those of them that have further access domains."""
        names = frozenset(names_of(keys))
        other_keys = {f"{name}/{type_}" for name in names for type_ in ACCESS_DOMAIN_TYPES}.difference(keys)
        ttl = max(state.config.access_domains[key].ttl for key in keys)
        return ttl, names, names_of(key for key in other_keys if key in state.compiled.choices)

    exposures = []
    for audience, keys, causes in effects:
        ttl, names, with_other_types = describe(tuple(keys))
        still_working = (name for name in with_other_types if has_working_type(name, audience))
        partly = names if audience.is_partial else frozenset(still_working)
        wholly = names - partly if partly else names
        if wholly:
            exposures.append(Exposure(audience, wholly, causes, ttl))
        if partly:
            lost_keys = () if audience.is_partial else keys
            exposures.append(Exposure(audience._replace(is_partial=True), partly, causes, ttl, lost_keys))
    return exposures


def _given_failing(
    groups: Iterable[list[str]], state: EngineState, level: Level, failing: Statuses, known: Statuses
) -> list[_Effect]:
    """The users whose answers have an address that is `failing` for them, but not according to `known`."""
    config = state.config
    keys_by_effect: defaultdict[tuple[str, Audience], list[str]] = defaultdict(list)
    audiences: dict[Hashable, list[Audience]] = {}
    for keys in groups:
        domain = config.access_domains[keys[0]]
        choices = state.compiled.choices[domain.key]
        members_by_id = {id(choice): _Members(choice) for choice in distinct_choices(choices)}
        distinct = members_by_id.values()
        names = {name for members in distinct for name in members.by_name if name in failing}
        if not names:
            continue
        layout = configured_lines(domain, config), tuple(choices), first_alike(choices.values())
        for name in names:
            statuses = failing[name], known.get(name)
            pattern: Hashable = domain.key, name
            if not lines_of_statuses(statuses):  # names with other servers can then share the result
                losses = tuple([_is_whole_loss(members, (), name, *statuses, domain) for members in distinct])
                pattern = layout, losses
            if pattern not in audiences:
                audiences[pattern] = [
                    Audience(level, *line) for line in _lines_that_get(name, *statuses, domain, state, members_by_id)
                ]
            for audience in audiences[pattern]:
                keys_by_effect[name, audience] += keys
    return [
        _Effect(audience, keys, frozenset({("address", name)})) for (name, audience), keys in keys_by_effect.items()
    ]


def _lines_that_get(
    name: str,
    status: Status,
    known: Status | None,
    domain: AccessDomain,
    state: EngineState,
    members_by_id: Mapping[int, _Members],
) -> Iterator[tuple[str, bool, tuple[str, ...] | None]]:
    """The lines whose users get an address that fails for them, each with the other fields of its `Audience`."""
    choices = state.compiled.choices[domain.key]
    configured = configured_lines(domain, state.config)
    deciding = frozenset(line for view in choices for line in view)
    clients = _clients(configured, deciding, status, known, state)
    is_whole_by_client: dict[View, bool] = {}
    for client in clients:
        choice = _choice_for(view_of(client, deciding), choices)
        is_whole = _is_whole_loss(members_by_id[id(choice)], client, name, status, known, domain) if choice else None
        if is_whole is not None:
            is_whole_by_client[client] = is_whole
    if len(is_whole_by_client) == len(clients):
        yield ANY, not all(is_whole_by_client.values()), None
        return
    lines = {_line_of(client, configured) for client in is_whole_by_client}
    if has_many_regions(configured):
        spared = {origin_of(client).region for client in clients if not is_whole_by_client.get(client)}
        for territory in territories(covered_regions(lines, deciding & configured)):
            yield territory.line, not spared.isdisjoint(territory.covered), territory.excluded
        lines -= subregions().keys()
    for line in widest_lines(lines):
        on_line = [client for client in clients if line == _line_of(client, configured) or DEFAULT != line in client]
        yield line, not all(is_whole_by_client.get(client) for client in on_line), None


def _is_whole_loss(
    members: _Members, client: View, name: str, status: Status, known: Status | None, domain: AccessDomain
) -> bool | None:
    """Whether the failure of an address leaves a client nothing of its choice. None if it takes nothing new."""
    addresses = members.by_name.get(name, ())
    failed = _failed_records(addresses, status, domain.type, client)
    if failed <= _failed_records(addresses, known, domain.type, client):
        return None
    return failed >= members.endpoints and not status.on(client).unsteady


def _clients(
    configured: frozenset[str], deciding: frozenset[str], status: Status, known: Status | None, state: EngineState
) -> Sequence[View]:
    """The groups of clients that may differ in their answers, or in whether an address fails for them.

    The users of a carrier without a location follow their region, so the regions count for them. For users on no known
    carrier, a region is left out beside a carrier, whose location it repeats, unless the address is down by default.
    """
    present = [seen for seen in (status, known) if seen]
    with_ips = [*present, *(of_ip for seen in present for _, of_ip in seen.down_ips)]
    codes = sorted({code for seen in with_ips for code, _ in seen.lines} - {DEFAULT})
    counted = list if status.health is Health.EXCEPTIONAL else main_lines
    main = configured.union(counted(sorted(deciding)), [DEFAULT], *map(lines_in, counted(codes)))
    differing = main.union(deciding, *map(lines_in, codes))
    views = state.compiler.views(differing.union(filter(_is_whole_network, chain(*(differing - configured))))).distinct
    clients = (view_of(view, main) if _line_of(view, configured) == DEFAULT else view for view in views)
    return tuple(dict.fromkeys(clients))


def _choice_for(view: View, choices: Mapping[View, Choice]) -> Choice | None:
    """If all clients of a carrier are in a region that has answers of its own, no choice is for the carrier alone."""
    return choices.get(view) or next((choice for lines, choice in choices.items() if set(view) < set(lines)), None)


def _addresses(choice: Choice) -> Iterator[ChosenAddress]:
    return (address for pool in choice.pools for address in pool.addresses)


def _line_of(client: View, configured: Collection[str]) -> str:
    """The line under which a client is reported. A region or a part of a carrier counts only if the name is steered by
    it."""
    return next((line for line in chain(*client) if line in configured or _is_whole_network(line)), DEFAULT)


def _is_whole_network(line: str) -> bool:
    return category_of(line) < Category.REGION and ancestors(line) == (DEFAULT,)


def _failed_records(addresses: Iterable[ChosenAddress], status: Status | None, type_: str, client: View) -> set[str]:
    """The records of these addresses that fail for the client."""
    if status is None:
        return set()
    records = {*address.answered for address in addresses}
    if is_down_for(status.of_type(type_), client):
        return records
    return records & {ip for ip, of_ip in status.down_ips if is_down_for(of_ip, client)}
