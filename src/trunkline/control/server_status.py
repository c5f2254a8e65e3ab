"""The current status of servers, each summed up from its addresses."""

import time
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence, Set
from dataclasses import replace
from functools import cache
from itertools import chain, islice

from trunkline.control.lookup import domains_using, pools_using
from trunkline.documents.config import Config
from trunkline.documents.drains.drain_tags import given_tag
from trunkline.documents.pool import Pool
from trunkline.documents.servers import Server
from trunkline.health.address_status import Verdicts, latest_reason
from trunkline.health.status import Health
from trunkline.impact.analyses import dead_ends_of, once_per_state
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.avoided_pages import AvoidedPage, avoided_pages_of
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPage, LostPages, common_cause
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import Naming
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason, several
from trunkline.results.servers import ServerOrder, ServerStatus
from trunkline.results.traffic import Loads
from trunkline.snapshot.state import EngineState

MAX_NAMES = 100
MAX_NAMED_PARTS = 3


def server_statuses(
    servers: Iterable[Server],
    published: EngineState,
    loads: Loads,
    lost: LostPages = NO_LOST_PAGES,
    verdicts: Verdicts | None = None,
) -> tuple[ServerStatus, ...]:
    """The status of these servers of the published configuration, by name. Call it in a thread."""
    config = published.compiled.config
    rates = {load.name: load.summed.now for load in loads.addresses}
    naming = Naming(config)
    left_pages = defaultdict(list)
    for page in avoided_pages_of(published):
        left_pages[page.address].append(page.reason)

    @cache
    def names_using(pools: tuple[str, ...]) -> tuple[tuple[str, ...], int]:
        names = sorted({domain.name for domain in domains_using(pools, config)})
        return tuple(map(naming.typed, names[:MAX_NAMES])), len(names)

    def status_of(server: Server) -> ServerStatus:
        addresses = sorted(address.name for address in server.addresses)
        pools = pools_using(addresses, config)
        names, name_count = names_using(tuple(pool.name for pool in pools))
        state, reason = server_state(server, published, lost, verdicts)
        if state == "up":
            failures = dict.fromkeys(failure for name in addresses for failure in left_pages[name])
            reason = several([reason, *islice(failures, MAX_NAMED_PARTS)])
        endpoints = sorted({(address.type, address.endpoint) for address in server.addresses})
        site = config.sites.site_of.get(server)
        return ServerStatus(
            name=server.name,
            endpoints=tuple(endpoint for _, endpoint in endpoints),
            state=state,
            because=str(reason),
            reason=reason,
            addresses=tuple(addresses),
            names=names,
            name_count=name_count,
            rate=round(sum(rates.get(name, 0.0) for name in addresses), 3),
            shares=tuple(sorted(set(_shares(set(addresses), pools, config)))),
            orders=_orders(addresses, config),
            teams=tuple(sorted({address.team for address in server.addresses if address.team})),
            site=site.name if site else None,
            used_addresses=tuple(sorted(server.types)),
        )

    return tuple(map(status_of, sorted(servers, key=lambda server: server.name)))


def server_state(
    server: Server, published: EngineState, lost: LostPages, verdicts: Verdicts | None = None
) -> tuple[str, Reason]:
    """The state and its reason. Only addresses in use count. Their health is as checked, also while the brake keeps
    them in answers. With `verdicts`, the reason has the latest latency."""
    if not any(address.enabled for address in server.addresses):
        return "disabled", published.availability.addresses[server.addresses[0].name].reason
    if not server.types:
        return "unused", Reason("server_unused")
    overrides = published.compiled.config.overrides
    dead_ends = dead_ends_of(published).addresses
    statuses = {
        name: dead_ends.get(name) or published.current.addresses.get(name) or published.availability.addresses[name]
        for name in sorted(server.types, key=lambda name: (server.types[name], name))
    }
    statuses = {name: lost.address_status(name, status) for name, status in statuses.items()}
    first = next(iter(statuses.values()))
    if all(name in overrides and overrides[name].state == "drain" for name in statuses):
        return "drained", first.reason
    if all(status.is_standby for status in statuses.values()):
        return "standby", first.reason
    if all(status.health is Health.EXCEPTIONAL or not status.anywhere.available for status in statuses.values()):
        return "down", first.reason
    faults = Health.OK_ALERT, Health.EXCEPTIONAL
    impaired = [
        name
        for name, status in statuses.items()
        if status.health in faults or not (status.available or status.is_standby)
    ]
    if impaired:
        if fault := _fault_of_some_names(server, impaired, published, lost):
            return "degraded", fault
        parts = server.titles(impaired)
        more = len(parts[MAX_NAMED_PARTS:]) or None
        worst = next(filter(lost.by_address.__contains__, impaired), impaired[0])
        cause = statuses[worst].reason
        return "degraded", Reason("server_impaired", names=tuple(parts[:MAX_NAMED_PARTS]), more=more, cause=cause)
    config = published.config
    for name, status in statuses.items():
        if status.health is Health.OK:
            return "up", latest_reason(config.addresses[name], status, config, verdicts) if verdicts else status.reason
    return "not monitored", first.reason


def failing_pages_on(addresses: Container[str], lost: LostPages) -> list[LostPage]:
    """The failing pages that users meet on these addresses."""
    return [page for page in lost.pages if page.address in addresses]


def working_names_on(server: Server, published: EngineState, lost: LostPages) -> int:
    """The number of names whose addresses on a server pass their checks, and whose pages do not fail there."""
    faults = _faults_of(published)
    pages: Iterable[LostPage | AvoidedPage] = chain(lost.pages, avoided_pages_of(published))
    return faults.working_names(server, names_of(page.key for page in pages if page.address in server.types))


@once_per_state
def _faults_of(state: EngineState) -> Faults:
    return Faults.at(state.config, state.current)


def _fault_of_some_names(
    server: Server, impaired: Sequence[str], published: EngineState, lost: LostPages
) -> Reason | None:
    """Which pages fail on a server; None unless it has failing pages, and other names work on it."""
    if lost.by_address.keys().isdisjoint(impaired) or not (working := working_names_on(server, published, lost)):
        return None
    pages = failing_pages_on(server.types, lost)
    names = first_names(sorted({page.visit.name for page in pages}))
    where = Reason("on_servers", servers=server.name)
    is_one_name = len({page.visit.name for page in pages}) == 1
    title = Reason("name_fails_on" if is_one_name else "pages_fail_on", name=names, servers=where, count=working)
    return Reason("fault_with_cause", title=title, cause=common_cause(pages))


def _shares(addresses: Set[str], pools: Iterable[Pool], config: Config) -> Iterator[int]:
    for pool in (pool for pool in pools if find_policy(pool.policy).by_weight):
        members = [ref for ref in pool.addresses if config.addresses[ref.address].enabled]
        total = sum(ref.weight for ref in members)
        own = sum(ref.weight for ref in members if ref.address in addresses)
        if 0 < own < total:
            yield round(100 * own / total)


def _orders(addresses: Sequence[str], config: Config) -> tuple[ServerOrder, ...]:
    """Orders that differ only in when they were written are one."""
    now = time.time()
    alike: defaultdict[ServerOrder, dict[str, ServerOrder]] = defaultdict(dict)
    for name in addresses:
        for order in _orders_of_address(name, config):
            if order.ends is None or order.ends > now:
                alike[order if order.kind == "maintenance" else replace(order, starts=None)][name] = order
    return tuple(replace(orders[min(orders)], addresses=tuple(orders)) for orders in alike.values())


def _orders_of_address(name: str, config: Config) -> Iterator[ServerOrder]:
    if override := config.overrides.get(name):
        yield ServerOrder(
            override.state, override.reason, override.by, override.since, override.expires, given_tag(override.tag)
        )
        for drain in override.others:
            yield ServerOrder("drain", drain.reason, drain.by, override.since, drain.expires, given_tag(drain.tag))
    if planned := config.maintenance.get(name):
        yield ServerOrder("maintenance", planned.reason, planned.by, *planned.upcoming)
    if silence := config.silences.get(name):
        yield ServerOrder("silence", silence.reason, silence.by, silence.since, silence.expires)
