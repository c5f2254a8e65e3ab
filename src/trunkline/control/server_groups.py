"""All servers in a few rows, by site or carrier: their states, their users and their last day."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from itertools import islice
from operator import attrgetter
from typing import NamedTuple
from weakref import WeakKeyDictionary

from trunkline.control.server_status import failing_pages_on, server_state, working_names_on
from trunkline.documents.config import Config
from trunkline.documents.line_names import lines_in
from trunkline.documents.line_summary import summarise_clients
from trunkline.documents.servers import Server, Servers
from trunkline.health.by_line import category_of, main_lines
from trunkline.health.tally import NOT_CHECKED
from trunkline.impact.problems.avoided_pages import avoided_pages_of
from trunkline.impact.problems.effects import widest_lines
from trunkline.impact.problems.lost_pages import LostPages
from trunkline.impact.problems.server_problems import first_names
from trunkline.lines.catalogue import DEFAULT, Category, chain
from trunkline.node.traffic.series import STEP, SeriesTable
from trunkline.reasons.reason import Reason, several
from trunkline.results.series import SeriesKind, mean_uptime
from trunkline.results.servers import STATE_WORDS, WITHOUT_TROUBLE, ServerGroup, ServerGroups, ServerRow, state_word
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View
from trunkline.steering.candidates import answer_key

MAX_GROUPS = 24

MAX_SINGLE_ROWS = 24
"""With more servers than this, those of a group that have the same state share a row."""

MAX_NAMED_IN_TROUBLE = 3
"""So many servers with the same trouble still have their own rows."""

MAX_EXAMINED = 10
"""The users of a row are those of so many access domains with different settings."""

STEPS_PER_BAR = 6


class _Place(NamedTuple):
    site: str = ""
    carrier: str = ""


_PLACES: WeakKeyDictionary[Servers, Mapping[_Place, Sequence[Server]]] = WeakKeyDictionary()


def server_groups(published: EngineState, lost: LostPages, day: SeriesTable) -> ServerGroups:
    """The servers in use, the worst first. `day` has the series of the last 24 hours. Call it in a thread."""
    config = published.compiled.config
    if config.servers not in _PLACES:
        _PLACES[config.servers] = _servers_by_place(config)
    places = _PLACES[config.servers]
    all_servers = (server for servers in places.values() for server in servers)
    states = {server: state_word(*server_state(server, published, lost)) for server in all_servers}

    def rows_of(place: _Place) -> Iterator[ServerRow]:
        for state in STATE_WORDS:
            alike = [server for server in places[place] if states[server] == state]
            are_few_in_trouble = state not in WITHOUT_TROUBLE and len(alike) <= MAX_NAMED_IN_TROUBLE
            if len(states) <= MAX_SINGLE_ROWS or are_few_in_trouble:
                yield from (_row([server], state, published, lost, day) for server in alike)
            elif alike:
                yield _row(alike, state, published, lost, day)

    def rank(place: _Place) -> tuple[int, bool, _Place]:
        troubles = {states[server] for server in places[place]} - WITHOUT_TROUBLE
        return min(map(STATE_WORDS.index, troubles), default=len(STATE_WORDS)), not any(place), place

    shown = sorted(places, key=rank)[:MAX_GROUPS]
    groups = tuple(ServerGroup(place.site, place.carrier, tuple(rows_of(place))) for place in shown)
    return ServerGroups(groups, Counter(states.values()))


def _servers_by_place(config: Config) -> Mapping[_Place, Sequence[Server]]:
    carriers = cache(lambda: _carriers_of_servers(config))
    places = defaultdict(list)
    for server in sorted(config.servers.grouped(config.addresses), key=attrgetter("name")):
        if server.types:
            site = config.sites.site_of.get(server)
            place = _Place(site=site.name) if site else _Place(carrier=carriers().get(server, ""))
            places[place].append(server)
    return places


def _carriers_of_servers(config: Config) -> dict[Server, str]:
    """The carrier whose users each server is meant for. Of several, the one counts in whose pool it comes earliest."""
    lines_of_pool = defaultdict[str, set[str]](set)
    for settings in {domain.settings for domain in config.access_domains.values()}:
        for reference in settings.pools:
            lines_of_pool[reference.pool].update(reference.lines)
    by_serial: defaultdict[Server, dict[int, set[str]]] = defaultdict(dict)
    for pool, lines in lines_of_pool.items():
        for member in config.pools[pool].addresses:
            if carriers := _carriers_in(member.lines) or _carriers_in(tuple(lines)):
                by_serial[config.servers.of(member.address)].setdefault(member.serial, set()).update(carriers)
    earliest = {server: found[min(found)] for server, found in by_serial.items()}
    return {server: min(found) for server, found in earliest.items() if len(found) == 1}


@lru_cache(256)
def _carriers_in(lines: tuple[str, ...]) -> tuple[str, ...]:
    wider = (line for combined in lines for line in chain(*lines_in(combined)))
    return widest_lines(line for line in wider if category_of(line) is Category.ISP)


def _row(servers: Sequence[Server], state: str, published: EngineState, lost: LostPages, day: SeriesTable) -> ServerRow:
    addresses = dict.fromkeys(name for server in servers for name in sorted(server.types))
    statuses = filter(None, map(published.current.addresses.get, addresses)) if state == "partly down" else ()
    down_lines = {*status.down_lines for status in statuses}
    steps = day.mean_of(SeriesKind.ADDRESS_UPTIME, addresses)
    bars = (_measured(steps[start : start + STEPS_PER_BAR]) for start in range(0, len(steps), STEPS_PER_BAR))
    left_by = {page.name for page in avoided_pages_of(published) if page.address in addresses}
    failing_names = {page.visit.name for page in failing_pages_on(addresses, lost)}
    working_names = (working_names_on(server, published, lost) for server in servers)
    return ServerRow(
        name=servers[0].name,
        address=next(iter(addresses)),
        count=len(servers),
        state=state,
        down_lines=main_lines(widest_lines(down_lines)),
        users=_users(addresses, published),
        day=tuple(min(bar, default=None) for bar in bars),
        uptime=mean_uptime(steps, STEP),
        left_by=tuple(sorted(left_by)[:MAX_EXAMINED]),
        failing_names=tuple(sorted(failing_names)[:MAX_EXAMINED]),
        working_names=min(working_names) if failing_names or left_by else 0,
        awaits_check=state == "up" and all(_awaits_check(name, published) for name in addresses),
    )


def _awaits_check(address: str, published: EngineState) -> bool:
    status = published.current.addresses.get(address)
    return status is not None and status.reason == NOT_CHECKED


def _measured(steps: Sequence[float | None]) -> list[float]:
    return [value for value in steps if value is not None]


def _users(addresses: Collection[str], published: EngineState) -> Reason | None:
    """Who gets these addresses now. Names that tell their users apart in the same way share a phrase."""
    config = published.compiled.config
    choices = published.compiled.choices
    pools = dict.fromkeys(pool for name in addresses for pool in config.pools_of_address.get(name, ()))
    keys = (key for pool in pools for key in config.domains_of_pool.get(pool, ()) if key in choices)
    distinct = {answer_key(config.access_domains[key], config): key for key in keys}
    examined = list(islice(distinct.values(), MAX_EXAMINED))
    moved_names = {page.key: page.name for page in avoided_pages_of(published)}
    usual_keys = [key for key in examined if key not in moved_names] or examined
    served = defaultdict[frozenset[View], set[View]](set)
    for key in usual_keys:
        served[frozenset(choices[key])] |= _views_with(addresses, choices[key])
    if any(views == among for among, views in served.items()):
        return Reason("all_users")
    phrases = [_users_with(views, among) for among, views in served.items() if views]
    for key in (key for key in examined if key not in usual_keys):
        among = frozenset(choices[key])
        if further := _views_with(addresses, choices[key]) - served[among]:
            names = first_names(sorted({name for other, name in moved_names.items() if choices[other] == choices[key]}))
            phrases.append(Reason("only_for_name", users=_users_with(further, among), name=names))
    if not phrases:
        return Reason("no_users") if len(distinct) <= MAX_EXAMINED else None
    return several([*dict.fromkeys(phrases)])


def _views_with(addresses: Collection[str], choices: Choices) -> set[View]:
    answered = ((view, pool) for view, choice in choices.items() for pool in choice.pools)
    return {view for view, pool in answered if any(address.name in addresses for address in pool.addresses)}


def _users_with(views: Collection[View], among: Collection[View]) -> Reason:
    if len(views) == len(among):
        return Reason("all_users")
    if regions := summarise_clients(views, among):
        return regions
    lines = widest_lines(view[0] if view else DEFAULT for view in views)
    named = tuple(line for line in lines if line != DEFAULT)
    others = Reason("others") if DEFAULT in lines else None
    return Reason("users_on", lines=named, others=others) if named else Reason("other_users")
