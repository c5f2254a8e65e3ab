"""The record of each name whose page fails although checks pass: where, since when, and what its users get.

Problems, statuses, incidents and alerts all read it. No answer depends on it.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, partial
from math import inf

from trunkline.documents.config import Config
from trunkline.documents.servers import Title
from trunkline.health.availability import DomainStatuses
from trunkline.health.status import Health, Status
from trunkline.health.web.name_faults import NameFault, NameFaults
from trunkline.health.web.response import as_reason
from trunkline.health.web.visits import Visit
from trunkline.impact.analyses import dead_ends_of, domain_statuses_of
from trunkline.impact.problems.avoided_pages import AvoidedPage, avoided_pages_of, stored_page, stranded_on
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import Bounds
from trunkline.results.problem_types import SHARED_NAME_FAILS, ProblemType
from trunkline.snapshot.state import EngineState
from trunkline.steering.failing_pages import stored_failures

NOTING_SECONDS = 1.0
"""How much older a response can be than the time at which it was noted."""


@dataclass(frozen=True, slots=True)
class LostPage:
    """Users of the access domain with this `key` get the server of `visit`, which has the fault."""

    key: str
    visit: Visit
    problem_type: ProblemType
    cause: Reason
    began: Bounds = field(compare=False)
    server: Title
    is_behind_failed_check: bool = False
    """Whether the server was down when it was last asked."""
    served_at: float = field(default=-inf, compare=False)
    """When the server last gave this node the page."""
    failed_percent: int = field(default=0, compare=False)
    """0 unless only some requests fail."""
    last_failed: Callable[[], float] = field(default=lambda: -inf, compare=False)
    """Returns when a request has last found the fault. That goes on while the record stays the same."""

    is_critical = True

    @property
    def name(self) -> str:
        return self.visit.name

    @property
    def is_of_check(self) -> bool:
        return not self.visit.domain

    @property
    def identity(self) -> tuple[object, ...]:
        return self.key, self.address, self.name, self.problem_type, bool(self.failed_percent)

    @property
    def address(self) -> str:
        return self.visit.task.address

    @property
    def reason(self) -> Reason:
        return Reason("page_fails", name=self.visit.name, server=self.server, cause=self.cause)


FailingPage = LostPage | AvoidedPage


@dataclass(frozen=True, slots=True)
class Doubt:
    """Users get only these `addresses`, which are down. They have served the name until `began` at least.

    If it `is_behind_gate`, some users get them, and a gateway's status has replaced the failure of their page.
    """

    addresses: frozenset[str]
    began: float = field(compare=False)
    is_behind_gate: bool = False


@dataclass(frozen=True)
class LostPages:
    """`everywhere` has the keys of the access domains that give no user a page. `left` has the failures that users
    no longer meet, because their name has failed over alone. For the access domains in `doubted`, this node cannot
    tell whether users have a page."""

    pages: Sequence[LostPage] = ()
    everywhere: Set[str] = frozenset()
    left: Sequence[AvoidedPage] = ()
    doubted: Mapping[str, Doubt] = frozendict()
    unconfirmed: Sequence[FailingPage] = ()
    """Those that were among `pages` or `left`, until it is known what the users of their name get now."""
    is_known: bool = True
    """False until a starting node has resumed its faults."""
    unused: Sequence[AvoidedPage] = ()
    """For the names in `pages`: the stored failures on servers that none of their users get, such as standbys."""
    silenced: Set[str] = frozenset()
    """The names that have a silence, or whose failure has not been seen since its end."""

    @cached_property
    def all(self) -> Sequence[FailingPage]:
        return [*self.pages, *self.left, *self.unused, *self.unconfirmed]

    @cached_property
    def by_name(self) -> Mapping[str, Sequence[FailingPage]]:
        """`all`, by the name of the access domain."""
        pages: dict[str, list[FailingPage]] = {}
        for page in self.all:
            pages.setdefault(page.key.rpartition("/")[0], []).append(page)
        return pages

    @cached_property
    def left_by_domain(self) -> Mapping[str, Sequence[AvoidedPage]]:
        pages: dict[str, list[AvoidedPage]] = {}
        for page in self.left:
            pages.setdefault(page.key, []).append(page)
        return pages

    @cached_property
    def by_address(self) -> Mapping[str, LostPage]:
        """One page for each address: that of its own check, if that is lost."""
        return {page.address: page for page in sorted(self.pages, key=lambda page: not page.visit.domain)}

    @cached_property
    def by_domain(self) -> Mapping[str, Sequence[LostPage]]:
        pages: dict[str, list[LostPage]] = {}
        for page in self.pages:
            pages.setdefault(page.key, []).append(page)
        return pages

    def is_silenced(self, page: FailingPage) -> bool:
        return page.key.rpartition("/")[0] in self.silenced

    def without_silenced(self) -> LostPages:
        def others[P: FailingPage](pages: Sequence[P]) -> list[P]:
            return [page for page in pages if not self.is_silenced(page)]

        return replace(self, pages=others(self.pages), left=others(self.left), unconfirmed=others(self.unconfirmed))

    def within(self, state: EngineState) -> LostPages:
        """The record in a state which may be newer or older. The pages that this state ends are unconfirmed."""
        answered = {key: _answered_addresses(key, state) for key in self.by_domain}
        known = (page for page in self.pages if not page.is_behind_failed_check or _is_down(page.address, state))
        met = LostPages([page for page in known if _is_met(page.visit, answered[page.key], state)])
        everywhere = {key for key in met.by_domain if answered[key] <= met.useless_addresses(key, state.config)}
        stranded = stranded_on(state)
        doubted = {key: doubt for key, doubt in self.doubted.items() if key in stranded or doubt.is_behind_gate}
        left = [replace(page, is_critical=True) if page.key in stranded else page for page in avoided_pages_of(state)]
        unused = list(_unused_pages(answered, met, left, state.config))
        present = {page.identity for page in LostPages(met.pages, left=left, unused=unused).all}
        ended = {page.identity: page for page in self.all if page.identity not in present}
        unconfirmed = [page for page in ended.values() if page.key in state.compiled.choices]
        return LostPages(met.pages, everywhere, left, doubted, unconfirmed, self.is_known, unused)

    def useless_addresses(self, key: str, config: Config) -> set[str]:
        """The addresses that serve none of the names of an access domain."""
        names: dict[str, set[str]] = {}
        for page in self.by_domain[key]:
            if not (page.visit.task.ip or page.failed_percent):  # a flattened host may have other IP addresses
                names.setdefault(page.address, set()).add(page.visit.name)
        return {address for address, lost in names.items() if lost.issuperset(config.access_domains[key].public_names)}

    def address_status(self, name: str, status: Status) -> Status:
        """An address with a lost page is degraded. It stays available, because it is in answers."""
        page = self.by_address.get(name)
        if page is None or not status.available:
            return status
        return replace(status, health=Health.OK_ALERT, reason=page.reason)

    def domain_status(self, key: str, status: Status) -> Status:
        """A name is not available while some of its users have no page. It is degraded while it avoids a server."""
        if not status.available:
            return status
        if key not in self.by_domain:
            left = self.left_by_domain.get(key)
            reason = Reason("name_avoids", server=left[0].server, cause=left[0].cause) if left else None
            return replace(status, health=Health.OK_ALERT, reason=reason) if reason else status
        health = Health.EXCEPTIONAL if key in self.everywhere else Health.OK_ALERT
        return Status(health, available=False, reason=self.by_domain[key][0].reason)

    def domain_statuses(self, state: EngineState) -> DomainStatuses:
        """`domain_status` for all access domains."""
        checked = domain_statuses_of(state)
        keys = *self.by_domain, *self.left_by_domain
        lost = {key: self.domain_status(key, checked[key]) for key in keys if key in checked}
        if not lost:
            return checked
        return DomainStatuses(state.config, state.availability.pools, dead_ends_of(state).access_domains | lost)


NO_LOST_PAGES = LostPages()


def find_lost_pages(faults: NameFaults, state: EngineState, former: LostPages, now: float, wall: float) -> LostPages:
    """The record after the `former` one. Also notes in `faults` which of them no user meets. `now` is on their clock,
    and `wall` is the same moment in seconds since the epoch."""
    config = state.config
    answered = cache(lambda key: _answered_addresses(key, state))
    keys_of_check = cache(lambda name, address: _keys_with_name(name, address, config))
    covered = cache(faults.covered)
    asked = cache(lambda name: _asked_for_home_page(name, faults))
    pages = []
    found: set[tuple[object, ...]] = set()
    for (visit, problem_type), fault in faults.faults.items():
        at_any_location = visit.check, problem_type
        if not fault.takes_page or at_any_location in found or visit in faults.counted.scattered:
            continue
        address = visit.task.address
        if not visit.domain and address in asked(visit.name):  # the request for the home page knows better
            continue
        of_name = [visit.domain] if visit.domain else keys_of_check(visit.name, address)
        keys = [key for key in of_name if _is_met(visit, answered(key), state)]
        if not keys:
            faults.note_unmet((visit, problem_type), now)
        elif fault.alert and (proof := faults.proof_of((visit, problem_type), covered())):
            found.add(at_any_location)
            began = _onset(proof, fault.unused_at, now, wall)
            (server,) = config.servers.titles([address])
            page = LostPage(
                "",
                visit,
                problem_type,
                as_reason(fault.cause),
                began,
                server,
                is_behind_failed_check=visit in faults.counted.behind_failed_check,
                served_at=wall - now + faults.served_at.get(visit, -inf),
                last_failed=partial(_last_seen, fault, wall - now),
            )
            pages += [replace(page, key=key) for key in keys]
    pages += _scattered_pages(faults, state, wall - now)
    lost = LostPages(pages, doubted=_doubts(faults, state, wall - now), unconfirmed=former.all).within(state)
    ending = {visit.name for (visit, _), fault in faults.ending.items() if fault.takes_page or fault.may_hide_failure}
    is_unknown = cache(lambda key, name: name in ending or may_lack_page(key, name, faults, state, now))
    return replace(lost, unconfirmed=[page for page in lost.unconfirmed if is_unknown(page.key, page.name)])


def _last_seen(fault: NameFault, offset: float) -> float:
    return offset + fault.seen_at


def _unused_pages(
    answered: Mapping[str, Set[str]], met: LostPages, left: Sequence[AvoidedPage], config: Config
) -> Iterator[AvoidedPage]:
    avoided = {(page.key, page.address, page.name) for page in left}
    for key in met.by_domain:
        for address, stored in stored_failures(config.access_domains[key], config):
            if address not in answered[key] and (key, address, stored.name) not in avoided:
                yield stored_page(key, address, stored, config)


def _scattered_pages(faults: NameFaults, state: EngineState, offset: float) -> Iterator[LostPage]:
    """The pages that users meet, and that fail only some requests."""
    for visit, failures in faults.counted.scattered.items():
        if visit.task.address in _answered_addresses(visit.domain, state):
            (server,) = state.config.servers.titles([visit.task.address])
            began = Bounds(offset + failures.earliest, offset + failures.first_failed)
            page = LostPage(visit.domain, visit, SHARED_NAME_FAILS, failures.cause, began, server)
            yield replace(page, failed_percent=failures.percent)


def _doubts(faults: NameFaults, state: EngineState, offset: float) -> dict[str, Doubt]:
    """`offset` turns the record's times into seconds since the epoch."""
    doubts: dict[str, Doubt] = {}
    for (visit, _), fault in faults.faults.items():
        if fault.may_hide_failure and visit.task.address in _answered_addresses(visit.domain, state):
            gated = doubts[visit.domain].addresses if visit.domain in doubts else frozenset()
            doubts[visit.domain] = Doubt(gated | {visit.task.address}, offset + fault.since, is_behind_gate=True)
    for key, addresses in stranded_on(state).items():
        domain = state.config.access_domains[key]
        visits = (
            visit for name in domain.public_names or (domain.name,) for visit in faults.visits_of_name.get(name, ())
        )
        given = (visit for visit in visits if visit.domain == key and visit.task.address in addresses)
        if unserved := [faults.served_at.get(visit, -inf) for visit in given if not faults.is_serving(visit)]:
            doubts[key] = Doubt(frozenset(addresses), offset + min(unserved))
    return doubts


def _asked_for_home_page(name: str, faults: NameFaults) -> set[str]:
    visits = faults.visits_of_name[name]
    return {visit.task.address for visit in visits if visit.domain and visit not in faults.obstacles}


def may_lack_page(key: str, name: str, faults: NameFaults, state: EngineState, now: float) -> bool:
    """Whether the users of a public name get a server that may be no better than the one that has failed them."""
    domains = state.config.domains_named(state.config.access_domains[key].name)
    answered = set[str]().union(*(_answered_addresses(domain.key, state) for domain in domains))
    visits = [visit for visit in faults.visits_of_name.get(name, ()) if visit.task.address in answered]
    if all(_is_down(address, state) for address in answered):
        return not any(map(faults.gives_page, visits))
    return any(faults.is_in_doubt(visit, now) for visit in visits)


def answered_servers(name: str, state: EngineState) -> set[str]:
    """The servers that respond, and that the users of the access domains with this name get."""
    addresses = (_answered_addresses(domain.key, state) for domain in state.config.domains_named(name))
    return set(state.config.servers.names(set[str]().union(*addresses)))


def common_cause(pages: Iterable[FailingPage]) -> Reason | None:
    """What all these pages have got, such as "HTTP 502"; None if that differs."""
    cause, *others = {page.cause for page in pages}
    return None if others else cause


def with_other_server(pages: Iterable[LostPage], faults: NameFaults, config: Config) -> list[LostPage]:
    """The pages whose name has another server in service, which has given the page since its return or is
    not asked for it."""
    faulty = {(visit.name, visit.task.address) for (visit, _), fault in faults.faults.items() if fault.takes_page}
    drained = {name for name, override in config.overrides.items() if override.state == "drain"}

    @cache
    def has_other_server(key: str, name: str) -> bool:
        domains = config.domains_named(config.access_domains[key].name)
        addresses = [address.name for address in config.addresses_of(domains)]
        stored = {visit.task.address for visit in faults.visits_of_name[name] if faults.is_stored(visit)}
        failing = config.servers.names(stored.union(address for address in addresses if (name, address) in faulty))
        undrained = (address for address in addresses if address not in drained)
        in_service = config.servers.names(list(filter(faults.is_in_service, undrained)))
        asked = {faults.server_of[visit] for visit in faults.visits_of_name[name]}
        others = set(in_service).difference(failing, just_returned(name, faults))
        return any(server not in asked or faults.serves(server, name) for server in others)

    return [page for page in pages if has_other_server(page.key, page.visit.name)]


def just_returned(name: str, faults: NameFaults) -> set[str]:
    """The servers in service that have not been asked for a shared name since they were out."""
    visits = (visit for visit in faults.visits_of_name.get(name, ()) if visit not in faults.obstacles)
    outdated = filter(faults.is_outdated, visits)
    return {faults.server_of[visit] for visit in outdated if faults.is_in_service(visit.task.address)}


def _answered_addresses(key: str, state: EngineState) -> set[str]:
    """Without those that are silent, whose failure is a problem of its own."""
    choices = state.compiled.choices.get(key, {}).values()
    names = {address.name for choice in choices for pool in choice.pools for address in pool.addresses}
    return {name for name in names if state.current.addresses[name].responding or not _is_down(name, state)}


def _is_met(visit: Visit, answered: Set[str], state: EngineState) -> bool:
    """Whether users meet a fault. A check that fails says more than its former fault, but nothing of shared names."""
    address = visit.task.address
    return address in answered and (bool(visit.domain) or not _is_down(address, state))


def _is_down(address: str, state: EngineState) -> bool:
    status = state.current.addresses.get(address)
    return status is not None and status.anywhere.health is Health.EXCEPTIONAL


def _keys_with_name(name: str, address: str, config: Config) -> Collection[str]:
    """The access domains of an address whose users type this name, or else those whose names are unknown."""
    pools = config.pools_of_address.get(address, ())
    stating = [config.access_domains[key] for key in config.domains_of_public_name.get(name, ())]
    named = (domain for domain in (*stating, *config.domains_named(name)) if set(pools) & {*domain.settings.pool_names})
    keys = (key for pool in pools for key in config.domains_of_pool.get(pool, ()))
    unnamed = (key for key in keys if not config.access_domains[key].public_names)
    return sorted({domain.key for domain in named} or set(unnamed))


def _onset(fault: NameFault, unused_at: float, now: float, wall: float) -> Bounds:
    """When users began to meet the fault. What an earlier process has seen of it, that process has recorded."""
    if fault.since == -inf:
        return Bounds(wall, wall)
    high = fault.since if unused_at < fault.since else now
    low = min(high, max(fault.absent_at - NOTING_SECONDS, unused_at))
    return Bounds(wall + low - now, wall + high - now)
