"""What the clients of a name get in the end, after all CNAME records that lead to hosted names."""

from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum
from typing import NamedTuple

from dns.rdata import Rdata
from dns.rdatatype import RdataType

from trunkline.documents.line_names import lines_in
from trunkline.documents.pool import Address
from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.hosts import MAX_CHAIN
from trunkline.health.status import Health, Status
from trunkline.health.verdict import UNKNOWN
from trunkline.policies.rule import Rule
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.sources import Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View, view_of
from trunkline.steering.choice import WITHOUT_RECORDS, Choice, ChosenAddress, distinct_choices


class Service(IntEnum):
    """What clients get, from the best to the worst."""

    WORKS = 0
    UNEVEN_IPV6 = 1
    NOT_STEERED = 2
    OTHER_MEMBER = 3
    NO_HOST = 4
    DEAD_SERVER = 5
    NO_SERVER = 6
    NO_ANSWER = 7


class Outcome(NamedTuple):
    """What one client gets. `dead` are the servers in its answers that checks have found down."""

    service: Service = Service.WORKS
    dead: frozenset[str] = frozenset()
    has_only_dead: bool = False
    ends_elsewhere: bool = False
    """Whether other name servers have the last word, so that the IP versions of the name are unknown."""


class Outcomes:
    """What each client gets. Names with the same answers share one object."""

    def __init__(self, by_view: Mapping[View, Outcome]) -> None:
        distinct = set(by_view.values())
        self.by_view: Mapping[View, Outcome] = {(): distinct.pop()} if len(distinct) == 1 else by_view
        self.lines = frozenset[str]().union(*self.by_view)

    def on(self, lines: Sequence[str]) -> Outcome:
        """The outcome for a client on these lines. One that the line table does not know has nothing to lose."""
        return self.by_view.get(view_of(lines, self.lines), Outcome(Service.NO_ANSWER))


WORKING = Outcomes({(): Outcome()})
ELSEWHERE = Outcomes({(): Outcome(ends_elsewhere=True)})
UNANSWERED = Outcomes({(): Outcome(Service.NO_ANSWER)})


class Services:
    """The outcomes of queries in one state. `known` is the state before a change: a server that was down then is not
    repaired by ending its checks, and a name that was hosted then is not answered by others."""

    def __init__(self, state: EngineState, known: EngineState) -> None:
        self.sources = Sources(state.compiled)
        self._state = state
        self._known = known
        self._outcomes: dict[tuple[int, str, int], Outcomes] = {}
        self._failing: Mapping[str, Status] | None = None

    def of(self, query: str, depth: int = 0) -> Outcomes:
        """The outcomes of a query, to which `depth` CNAME records have led."""
        source = self.sources.of(query)
        if not source.answers or depth > MAX_CHAIN:
            return UNANSWERED
        type_ = query.rpartition("/")[2]
        identity = id(source.records or source.choices), type_, depth
        if identity in self._outcomes:
            return self._outcomes[identity]
        if source.records:
            self._outcomes[identity] = self._of_records(source.records, type_, depth)
        else:
            self._outcomes[identity] = self._of_choices(source.choices, type_, depth)
        return self._outcomes[identity]

    def _of_records(self, records: Sequence[Rdata], type_: str, depth: int) -> Outcomes:
        if records[0].rdtype == RdataType.CNAME:
            return self._of_target(normalize_name(records[0].to_text()), type_, depth)
        if records[0].rdtype not in (RdataType.A, RdataType.AAAA):
            return ELSEWHERE
        addresses = (record.to_text() for record in records)
        servers = {self._of_server(address, self._status_of_endpoint(address)) for address in addresses}
        if len(servers) == 1:
            return servers.pop()
        return Outcomes({view: _together([server.on(view) for server in servers]) for view in self._views(servers)})

    def _of_target(self, name: str, type_: str, depth: int) -> Outcomes:
        is_hosted = self._state.config.zone_of(name) or self._known.config.zone_of(name)
        return self.of(f"{name}/{type_}", depth + 1) if is_hosted else ELSEWHERE

    def _of_choices(self, choices: Choices, type_: str, depth: int) -> Outcomes:
        distinct = {id(choice): choice for choice in distinct_choices(choices)}
        servers = {identity: self._servers_of(choice, type_, depth) for identity, choice in distinct.items()}
        all_servers = set[Outcomes]().union(*servers.values())
        if all_servers == {WORKING} and not any(map(_service_of, distinct.values())):
            return WORKING
        lines = frozenset[str]().union(*choices)
        by_view = {}
        for view in self._views(all_servers, lines):
            choice = choices[view_of(view, lines)]
            outcome = _together([server.on(view) for server in servers[id(choice)]])
            by_view[view] = outcome._replace(service=max(outcome.service, _service_of(choice)))
        return Outcomes(by_view)

    def _servers_of(self, choice: Choice, type_: str, depth: int) -> set[Outcomes]:
        """The outcomes with each address of a choice."""
        servers = {WORKING} if choice.rule == Rule.NO_IPV6 else set()
        for address in (address for pool in choice.pools for address in pool.addresses):
            is_cname = not address.is_flattened and endpoint_type(address.endpoint) == "domain"
            behind = self._of_target(address.endpoint, type_, depth) if is_cname else WORKING
            status = None if choice.keeps_sidelined_server else self._status_of(address)
            servers.add(self._of_server(address.endpoint, status and status.of_type(type_), behind))
        return servers

    def _of_server(self, endpoint: str, status: Status | None, behind: Outcomes = WORKING) -> Outcomes:
        """The outcomes with one endpoint, which are those `behind` it while it is up."""
        if status is None or not _fails(status):
            return behind
        lines = frozenset(line for code, _ in status.lines for line in lines_in(code))
        by_view = {view: behind.on(view) for view in self._views([behind], lines)}
        for view, outcome in by_view.items():
            if status.on(view).health is Health.EXCEPTIONAL:
                by_view[view] = outcome._replace(dead=frozenset({endpoint}), has_only_dead=True)
        return Outcomes(by_view)

    def _status_of(self, address: ChosenAddress) -> Status | None:
        """The latest that checks have said about an address, or else about its endpoint."""
        for state in (self._state, self._known):
            status = state.current.addresses.get(address.name)
            stored = state.config.addresses.get(address.name)
            if status and stored and _is_checked(stored, status) and stored.endpoint == address.endpoint:
                return status
        return self._status_of_endpoint(address.endpoint)

    def _status_of_endpoint(self, endpoint: str) -> Status | None:
        if self._failing is None:
            self._failing = _failing_endpoints(self._known)
        return self._failing.get(endpoint)

    def _views(self, parts: Iterable[Outcomes], lines: frozenset[str] = frozenset()) -> Sequence[View]:
        return self._state.compiler.transient_views(lines.union(*(part.lines for part in parts))).distinct


def _service_of(choice: Choice) -> Service:
    if choice.draw in WITHOUT_RECORDS and choice.rule != Rule.NO_IPV6:
        return Service.NO_ANSWER
    return Service.NO_SERVER if choice.lacks_server else Service.WORKS


def _together(servers: Sequence[Outcome]) -> Outcome:
    """The outcome for a client that may get any of these servers."""
    return Outcome(
        service=min((server.service for server in servers), default=Service.NO_ANSWER),
        dead=frozenset[str]().union(*(server.dead for server in servers)),
        has_only_dead=all(server.has_only_dead for server in servers),
        ends_elsewhere=any(server.ends_elsewhere for server in servers),
    )


def _failing_endpoints(state: EngineState) -> dict[str, Status]:
    """The endpoints at which all checked addresses fail. If only some do, an application is down, not the machine."""
    addresses = state.config.addresses
    statuses = state.current.addresses.items() if state.config.monitors else ()
    failing = {
        addresses[name].endpoint: status for name, status in statuses if _fails(status) and addresses[name].monitors
    }
    for name, status in statuses if failing else ():
        if _is_checked(addresses[name], status) and not _fails(status):
            failing.pop(addresses[name].endpoint, None)
    return failing


def _fails(status: Status) -> bool:
    return status.health is Health.EXCEPTIONAL or bool(status.lines)


def _is_checked(address: Address, status: Status) -> bool:
    if not address.monitors:  # it can be down all the same, as a hosted name without an IP address is
        return False
    return status.health is not Health.OK_NO_MONITOR and status.reason.code != UNKNOWN.reason.code
