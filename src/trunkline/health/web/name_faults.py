"""Follows the faults of web sites from their start to their end.

    suspected ──► confirmed ──► reported ──► ending: all servers are asked again ─┬─► repaired, after good responses
                                                                                  └─► closed, without them

A stored failure that users meet is reported at once, because three requests have proved it.
A reported fault stays for as long as its server gives no response that shows the symptom gone. `symptoms.py` says what
is a fault. All times are monotonic.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Set
from dataclasses import dataclass, replace
from http import HTTPStatus
from math import inf
from typing import NamedTuple

from trunkline.documents.monitors.http import GATE_STATUSES
from trunkline.health.observation import Task
from trunkline.health.web.page_count import Counted
from trunkline.health.web.response import Cause, Grade, Response
from trunkline.health.web.symptoms import Baselines, SeenWithout, Symptom
from trunkline.health.web.visits import Site, Visit
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_EXPIRED,
    SERVER_CERTIFICATE_EXPIRES,
    SERVER_CERTIFICATE_REFUSED,
    SHARED_NAME_FAILS,
    UNEXPECTED_STATUS,
    ProblemType,
)

CONFIRM_SECONDS = 120.0
"""How long the fault of a shared name has to last. That is longer than the restart of an application."""

SUSPICION_SECONDS = 30.0
"""How long it takes from a page's first failed request until its users are moved, or contacts are told."""

GATHER_SECONDS = 120.0
"""The longest time that a confirmed fault waits for suspected ones, so that one alert has them all."""

MAX_ENDING_SECONDS = 600.0
"""The longest time that the end of a fault waits for the responses of other servers."""

OF_FAILED_CHECK = "failed check"
"""The `alert` of a fault that was found while its server was down. It matters only while users meet it."""

CERTIFICATE_TYPES = (SERVER_CERTIFICATE_EXPIRED, SERVER_CERTIFICATE_EXPIRES, SERVER_CERTIFICATE_REFUSED)

FAULT_TYPES = (SHARED_NAME_FAILS, *CERTIFICATE_TYPES, UNEXPECTED_STATUS)


@dataclass
class NameFault:
    """A fault that was absent or unknown at `absent_at`, first seen at `since`, and last at `seen_at`."""

    symptom: Symptom
    cause: Cause
    absent_at: float = -inf
    since: float = -inf
    seen_at: float = -inf
    confirmed_at: float | None = None
    alert: str = ""
    """Identifies the alert that covers it; empty until it is reported."""
    alerted_at: float = -inf
    ended_at: float = inf
    has_worked: bool = False
    """Whether the site has been seen without the symptom. It stays so if the check is edited, which repairs nothing."""
    unused_at: float = -inf
    """The last time at which no user got the server."""
    began_without_page: bool = False

    @property
    def status(self) -> int:
        """The HTTP status; 0 for other causes."""
        return self.cause if isinstance(self.cause, int) else 0

    @property
    def costs_page(self) -> bool:
        """A check's 4xx does so only in place of a 2xx. Otherwise the check may just miss the site."""
        return self.symptom.costs_page or (self.has_worked and self.status >= HTTPStatus.BAD_REQUEST)

    @property
    def takes_page(self) -> bool:
        """Whether users of the server had a page, and have none now."""
        return self.has_worked and self.costs_page and not self._may_be_of_gate

    @property
    def may_hide_failure(self) -> bool:
        """Whether a gateway's status has replaced a failure. One that came before the failure is no news."""
        return self.began_without_page and self._may_be_of_gate

    @property
    def _may_be_of_gate(self) -> bool:
        return self.status in GATE_STATUSES and self.symptom is not Symptom.FAILS


FaultKey = tuple[Visit, ProblemType]

StoredPage = tuple[str, str, str]
"""The key of an access domain, the name of an address, and a public name."""


class StoredFailure(NamedTuple):
    """A failure that three requests have proved. If it `is_avoided`, the failover has its own problem."""

    alert: str
    is_avoided: bool


class NameFaults:
    """The last result of each visit, and the faults that follow from them. Only its own methods change it.

    `is_in_service` takes an address's name.
    """

    def __init__(self, is_in_service: Callable[[str], bool], counted: Counted) -> None:
        self.is_in_service = is_in_service
        self.counted = counted
        self.baselines = Baselines()
        self.server_of: Mapping[Visit, str] = {}
        self.visits_of_name: dict[str, list[Visit]] = {}
        self.visits_of_task: dict[Task, list[Visit]] = {}
        """Without those for shared names."""
        self.results: dict[Visit, Response] = {}
        self.served_at: dict[Visit, float] = {}
        """When each shared name last got its page."""
        self.unused_at: dict[Visit, float] = {}
        """When each shared name was last not asked for, because no user could get the server."""
        self.obstacles: dict[Visit, Reason] = {}
        """Why visits have no result."""
        self.faults: dict[FaultKey, NameFault] = {}
        self.ending: dict[FaultKey, NameFault] = {}
        self._to_repeat: set[Visit] = set()
        self._stored: Mapping[StoredPage, StoredFailure] = {}
        self.has_expired = False
        """Whether the last notice of an expiry ended because the certificate had expired."""
        self.known_at: dict[Visit, float] = {}
        self._just_ended: set[Visit] = set()
        self._just_broken: set[str] = set()
        """The endpoints at which a check has just lost its page."""
        self._left_with_fault: set[Site] = set()

    # The configuration

    def resume(self, seen_without: SeenWithout, faults: Iterable[tuple[Visit, NameFault]]) -> None:
        """Continues with what an earlier process has saved."""
        self.baselines.seen_without = dict(seen_without)
        for visit, fault in faults:
            fault.has_worked |= not self.baselines.was_always_so(visit, fault.symptom)
            self.faults[visit, fault.symptom.problem_type] = fault

    def expect(self, server_of: Mapping[Visit, str], now: float) -> None:
        """Sets the visits. A new one continues with what is known of the same request."""
        self._pass_on_to(server_of.keys() - self.server_of.keys())
        self.server_of = server_of
        self.visits_of_name = {}
        self.visits_of_task = {}
        for visit in server_of:
            self.visits_of_name.setdefault(visit.name, []).append(visit)
            if not visit.domain:
                self.visits_of_task.setdefault(visit.task, []).append(visit)
        self.known_at = {visit: self.known_at.get(visit, now) for visit in server_of}
        self.results = {visit: result for visit, result in self.results.items() if visit in server_of}
        self.served_at = {visit: at for visit, at in self.served_at.items() if visit in server_of}
        self.unused_at = {visit: at for visit, at in self.unused_at.items() if visit in server_of}
        self.obstacles = {visit: cause for visit, cause in self.obstacles.items() if visit in server_of}
        for visit, problem_type in [key for key in self.faults if key[0] not in server_of]:
            self.end(visit, problem_type, now)
            self._left_with_fault |= {visit.site, visit.site_at_endpoint, visit.checked_page}  # for an undo
        sites = {site for visit in server_of for site in (visit.site, visit.checked_page)} | self._left_with_fault
        sites.update(visit.site_at_endpoint for visit in server_of if visit.domain)
        for site in self.baselines.seen_without.keys() - sites:
            del self.baselines.seen_without[site]

    def _pass_on_to(self, new: Iterable[Visit]) -> None:
        """A check for another page takes over a status only if that is a failure of the site."""
        known = [*self.server_of, *(visit for visit, _ in self.faults)]
        by_request = {visit.request: visit for visit in known}
        by_page = {(visit.request, visit.page): visit for visit in known if visit.page}
        failed = (visit for (visit, of), fault in self.faults.items() if of is UNEXPECTED_STATUS and fault.costs_page)
        failed_by_task = {(visit.task, visit.endpoint, visit.location): visit for visit in failed}
        for visit in new:
            if former := by_request.get(visit.request):
                self.baselines.pass_on(former.site, visit.site)
                self._copy_faults(former, visit, [type_ for type_ in types_of(visit) if type_ is not UNEXPECTED_STATUS])
                if former.domain and visit.domain and former in self.results and former.stated == visit.stated:
                    self.results[visit] = self.results[former]
                    self.known_at[visit] = self.known_at[former]
            if former := by_page.get((visit.request, visit.page)):
                self.baselines.pass_on(former.checked_page, visit.checked_page)
            if visit.page and (former := failed_by_task.get((visit.task, visit.endpoint, visit.location), former)):
                self._copy_faults(former, visit, [UNEXPECTED_STATUS])

    def _copy_faults(self, former: Visit, present: Visit, problem_types: Iterable[ProblemType]) -> None:
        for problem_type in problem_types:
            if (fault := self.faults.get((former, problem_type))) and fault.alert:
                self.faults.setdefault((present, problem_type), replace(fault))

    def accept(self, accepted_at: Mapping[str, float], guessed_names: Set[str], now: float) -> None:
        """Sets the accepted gaps and the names that perhaps nobody types, and ends the faults that they cover."""
        self.baselines.guessed_names = guessed_names
        if accepted_at != self.baselines.accepted_at:  # the last checks are read anew, as a good one ends an acceptance
            self.results = {visit: result for visit, result in self.results.items() if visit.domain}
        self.baselines.accepted_at = accepted_at
        for (visit, problem_type), fault in list(self.faults.items()):
            if not self.baselines.is_fault(visit, fault.symptom):
                self.end(visit, problem_type, now)

    # Results

    def record(self, visit: Visit, result: Response, now: float, unchanged_at: float = -inf) -> bool:
        """Adds a result. The former one held at least until `unchanged_at`. Returns whether a new fault of the site is
        suspected."""
        absent_at = max(self.known_at[visit], unchanged_at)
        self.known_at[visit] = now
        self.results[visit] = result
        self.obstacles.pop(visit, None)
        is_news = self.baselines.learn(visit, absent_symptoms(visit, result))
        is_suspected = False
        for peer in self.peers(visit) if is_news else [visit]:
            if peer in self.results:
                is_suspected |= self._judge(peer, absent_at, now)
        if visit.domain and not any(fault.costs_page for fault in self.of_visit(visit)):
            self.served_at[visit] = now
        return is_suspected

    def _judge(self, visit: Visit, absent_at: float, now: float) -> bool:
        result = self.results[visit]
        symptoms = result.symptoms
        counted = {symptom.problem_type: symptom for symptom in symptoms if self.baselines.is_fault(visit, symptom)}
        if Symptom.WRONG_NAME in symptoms and Symptom.WRONG_NAME not in counted.values():
            # The expiry of another site's certificate does not concern this one.
            counted = {type_: symptom for type_, symptom in counted.items() if not symptom.is_expiry}
        is_suspected = False
        for problem_type in types_of(visit):
            if symptom := counted.get(problem_type):
                seen = NameFault(symptom, symptoms[symptom], absent_at, now, unused_at=self.unused_at.get(visit, -inf))
                is_suspected |= self._note(visit, seen, now)
            elif can_show(visit, result, problem_type):
                self.end(visit, problem_type, now)
        return is_suspected

    def _note(self, visit: Visit, seen: NameFault, now: float) -> bool:
        """Returns whether the fault is new. So is one that begins to take the page, like a 404 after a 403."""
        fault = self.faults.setdefault((visit, seen.symptom.problem_type), seen)
        took_page = fault.takes_page
        fault.has_worked &= seen.symptom is fault.symptom or seen.symptom is not Symptom.CLIENT_ERROR
        fault.symptom = seen.symptom
        fault.cause = seen.cause
        fault.seen_at = now
        fault.has_worked |= not self.baselines.was_always_so(visit, seen.symptom)
        fault.began_without_page |= fault is seen and fault.takes_page
        is_worse = fault.takes_page and not took_page
        if fault.takes_page != took_page:
            fault.absent_at = seen.absent_at
            fault.since = seen.since
        if not visit.domain:
            fault.alert = fault.alert or visit.task.address
            if is_worse:
                self._just_broken.add(visit.endpoint)
        elif fault.confirmed_at is None and self.known_at[visit] >= fault.since + CONFIRM_SECONDS:
            fault.confirmed_at = now
        if fault is seen and seen.symptom is Symptom.EXPIRED:
            self._expire_alike(visit, seen)
        return fault is seen or is_worse

    def _expire_alike(self, visit: Visit, expired: NameFault) -> None:
        """One certificate often serves many names. Those that had the notice of this expiry need not be asked first."""
        notice = _identity(visit, replace(expired, symptom=Symptom.EXPIRES))
        for (other, _), fault in list(self.faults.items()):
            if other.domain and _identity(other, fault) == notice:
                since = replace(expired, has_worked=True, unused_at=fault.unused_at, confirmed_at=None)
                self.faults.setdefault((other, SERVER_CERTIFICATE_EXPIRED), since)

    def note_obstacle(self, visit: Visit, cause: Reason) -> None:
        self.obstacles[visit] = cause

    def note_unused(self, visit: Visit, now: float) -> None:
        self.unused_at[visit] = now

    def note_unmet(self, key: FaultKey, now: float) -> None:
        """Notes that no user gets the server of a fault."""
        self.faults[key].unused_at = now

    def take_repeats(self) -> list[Visit]:
        """The visits of shared names that should be made out of turn, as when a fault may have ended."""
        repeats = sorted(self._to_repeat & self.server_of.keys())
        self._to_repeat.clear()
        return repeats

    def give_up(self, visit: Visit, now: float) -> None:
        """Ends the faults of a visit from which no more results can be expected."""
        self.results.pop(visit, None)
        for problem_type in FAULT_TYPES:
            self.end(visit, problem_type, now)

    def of_visit(self, visit: Visit) -> list[NameFault]:
        return [self.faults[visit, type_] for type_ in types_of(visit) if (visit, type_) in self.faults]

    def has_fault(self, visit: Visit) -> bool:
        return bool(self.of_visit(visit))

    def is_serving(self, visit: Visit) -> bool:
        """Whether the last response for a shared name was its page."""
        return self.served_at.get(visit, -inf) >= self.known_at[visit]

    def worked_at(self, visit: Visit) -> float:
        """The last time at which the visit had no fault that costs the page, as far as is known."""
        return min(
            (fault.absent_at for fault in self.of_visit(visit) if fault.costs_page), default=self.known_at[visit]
        )

    def peers(self, visit: Visit) -> list[Visit]:
        """All visits of the same site."""
        site = visit.site
        return [peer for peer in self.visits_of_name.get(visit.name, ()) if peer.site == site]

    def note_stored(self, stored: Mapping[StoredPage, StoredFailure]) -> None:
        """Sets the stored failures. A page is asked for at once if one begins or ends that users could meet."""
        changed = {page for page, _ in self._stored.items() ^ stored.items()}
        self._stored = stored
        for visit in (
            visit for name in {name for _, _, name in changed} for visit in self.visits_of_name.get(name, ())
        ):
            is_as_stored = visit in self.results and self.has_fault(visit) == (_page_of(visit) in stored)
            if _page_of(visit) in changed and not (is_as_stored or self.has_left(visit)):
                self._to_repeat.add(visit)

    def is_stored(self, visit: Visit) -> bool:
        return _page_of(visit) in self._stored

    def has_left(self, visit: Visit) -> bool:
        stored = self._stored.get(_page_of(visit))
        return stored is not None and stored.is_avoided

    def _met_failure(self, visit: Visit) -> StoredFailure | None:
        """The stored failure of a visit, if the server is in service and the name does not avoid it."""
        stored = self._stored.get(_page_of(visit))
        return stored if stored and not stored.is_avoided and self.is_in_service(visit.task.address) else None

    def has_users(self, visit: Visit) -> bool:
        """Whether the server is in service, or users get it because there is no better one."""
        return self.is_in_service(visit.task.address) or visit in self.counted.behind_failed_check

    def is_in_view(self, visit: Visit) -> bool:
        """Whether users get the server, and results can be expected."""
        return visit not in self.obstacles and self.has_users(visit) and not self.has_left(visit)

    def met_relapses(self) -> Iterator[Visit]:
        """The visits whose users would not be moved if the page failed once more."""
        return filter(self._met_failure, self.counted.relapsed)

    def is_in_doubt(self, visit: Visit, now: float) -> bool:
        """Whether a shared name's first response is awaited, or its last one had no page. A 401 or 403 may hide a
        failure, and so counts until it is confirmed, or for good if it has replaced one."""
        asked_at = max(self.known_at[visit], self.unused_at.get(visit, -inf))
        if not (visit.domain and self.is_in_view(visit)) or now >= asked_at + MAX_ENDING_SECONDS:
            return False
        faults = self.of_visit(visit)
        recent = (fault for fault in faults if fault.costs_page and now < fault.since + CONFIRM_SECONDS)
        is_known = visit in self.results and not self.is_outdated(visit)
        return not is_known or any(fault.takes_page or fault.may_hide_failure for fault in faults) or any(recent)

    def is_outdated(self, visit: Visit) -> bool:
        """Whether the server has been out since its last response for a shared name."""
        return self.known_at[visit] <= self.unused_at.get(visit, -inf)

    def is_suspected(self, keys: Container[str], now: float) -> bool:
        """Whether a page of these access domains has just failed where users get it, and may soon have an alert."""
        lost = ((visit, fault) for (visit, _), fault in self.faults.items() if visit.domain in keys)
        new = (visit for visit, fault in lost if fault.takes_page and now < fault.since + SUSPICION_SECONDS)
        return any(map(self.is_in_view, new))

    def gives_page(self, visit: Visit) -> bool:
        """Whether the last response was as good as the web site has ever been, even if its symptom is accepted."""
        result = self.results.get(visit)
        if result is None or result.fails or visit in self.obstacles:
            return False
        is_error = result.grade is Grade.CLIENT_ERROR
        costly = (one for one in result.symptoms if one.costs_page or (is_error and one is Symptom.UNASKED_STATUS))
        return all(self.baselines.was_always_so(visit, symptom) for symptom in costly)

    def serves(self, server: str, name: str, *, needs_home_page: bool = False) -> bool:
        """Whether a server has been seen to give the page of a name. A request for the home page knows best."""
        visits = [visit for visit in self.visits_of_name.get(name, ()) if self.server_of[visit] == server]
        if needs_home_page:
            visits = [visit for visit in visits if visit.domain] or visits
        asked = [visit for visit in visits if visit not in self.obstacles]
        deciding = [visit for visit in asked if visit.domain] or asked
        return bool(deciding) and all(map(self.gives_page, deciding))

    def proof_of(self, key: FaultKey, covered: Mapping[FaultKey, FaultKey]) -> NameFault | None:
        """The finding that makes a fault certain enough to page somebody, if there is one.

        A server that has just got users, or passes its checks again, may have been repaired. So it is first asked again
        for a shared name.
        """
        visit, _ = key
        fault = self.faults[key]
        if not visit.domain:
            return self._found_by_most(*key)
        if visit in self.obstacles:
            return None
        is_up_again = visit in self.counted.behind_failed_check and self.is_in_service(visit.task.address)
        if is_up_again or self.known_at[visit] <= fault.unused_at:
            self._to_repeat.add(visit)
            return None
        if key in covered and self.faults[covered[key]].takes_page and visit not in self.counted.may_leave:
            return self._found_by_most(*covered[key])
        is_counted = self.is_stored(visit) or self.counted.behind_failed_check.get(visit)
        is_confirmed = is_counted or self.known_at[visit] >= fault.since + CONFIRM_SECONDS
        return fault if is_confirmed else None

    def _found_by_most(self, visit: Visit, problem_type: ProblemType) -> NameFault | None:
        """The latest finding, if more locations have lost the page than may still get it. One clock may be wrong."""
        symptom = self.faults[visit, problem_type].symptom
        findings = []
        doubts = 0
        for other in (other for other in self.visits_of_task[visit.task] if other not in self.obstacles):
            fault = self.faults.get((other, problem_type))
            if fault and fault.takes_page:
                findings.append(fault)
            elif other not in self.results or symptom in self.results[other].ruled_out:
                doubts += 1
        return max(findings, key=lambda fault: fault.since) if len(findings) > doubts else None

    # Reporting

    def covered(self) -> dict[FaultKey, FaultKey]:
        """The faults of shared names that a monitor has found too, each with the monitor's fault. One certificate often
        serves all names."""
        flaws = {key: _identity(key[0], fault) for key, fault in self.faults.items() if not fault.status}
        of_monitors = {flaw: key for key, flaw in flaws.items() if not key[0].domain}
        return {key: of_monitors[flaw] for key, flaw in flaws.items() if key[0].domain and flaw in of_monitors}

    def report(self, problem_type: ProblemType, now: float, delay: float) -> None:
        """Reports the confirmed faults of a type, if the first of them has waited for `delay` seconds.

        A round finds the names with one fault one after the other. So a fault belongs to an earlier alert about the
        same server and cause, unless the name has worked since that alert. That also holds if the first names have
        failed over meanwhile.
        """
        for key, of_monitor in self.covered().items():
            self.faults[key].alert = self.faults[key].alert or self.faults[of_monitor].alert
        faults = [(self.server_of[visit], fault) for (visit, of), fault in self.faults.items() if of is problem_type]
        confirmations = [fault.confirmed_at for _, fault in faults if not fault.alert]
        waited = now - min((at for at in confirmations if at is not None), default=inf)
        if waited < delay + (GATHER_SECONDS if None in confirmations else 0):
            return
        moved = ((visit, fault) for (visit, of), fault in self.ending.items() if of is problem_type)
        faults += [(self.server_of.get(visit, ""), fault) for visit, fault in moved if self.has_left(visit)]
        faults.sort(key=lambda pair: pair[1].alerted_at)
        last_reported = {(server, fault.cause): fault for server, fault in faults if fault.alert}
        for server, fault in faults:
            if fault.alert or fault.confirmed_at is None:
                continue
            earlier = last_reported.get((server, fault.cause))
            if earlier and fault.absent_at <= earlier.alerted_at:
                fault.alert = earlier.alert
                fault.alerted_at = earlier.alerted_at
            else:
                fault.alert = str(now)
                fault.alerted_at = now

    # The end of faults

    def end(self, visit: Visit, problem_type: ProblemType, now: float) -> None:
        """Ends a fault, if it exists. `FaultEnds` decides whether that was a repair."""
        fault = self.faults.pop((visit, problem_type), None)
        if fault and fault.alert:
            self.ending[visit, problem_type] = replace(fault, ended_at=now)
            self._just_ended.add(visit)

    def note_expiry(self, visit: Visit) -> None:
        """Drops the notices of a certificate whose expiry now fails this check. That failure has its own problem."""
        overtaken = visit, SERVER_CERTIFICATE_EXPIRES
        if overtaken in self.faults:
            identity = _identity(visit, self.faults[overtaken])
            for key in [key for key, fault in self.faults.items() if _identity(key[0], fault) == identity]:
                del self.faults[key]
                self.results.pop(key[0], None)
            self.has_expired = True

    def forget_expiry(self) -> None:
        self.has_expired = False

    def settle(self, now: float) -> None:
        """Reports the stored failures that users meet. Drops suspicions of servers that are out, and the faults that a
        failover has replaced."""
        of_stored = (
            (key, fault) for key, fault in (self.ending | self.faults).items() if _page_of(key[0]) in self._stored
        )
        alerts = {(visit.name, type_): fault.alert for (visit, type_), fault in of_stored if fault.alert}
        for key, fault in list(self.faults.items()):
            visit, problem_type = key
            if fault.costs_page and not fault.alert and (stored := self._met_failure(visit)):
                fault.alert = alerts.get((visit.name, problem_type), stored.alert)
                fault.alerted_at = now
            elif fault.costs_page and not fault.alert and self.counted.behind_failed_check.get(visit):
                fault.alert = OF_FAILED_CHECK
                fault.alerted_at = now
            is_replaced = fault.costs_page and self.has_left(visit)
            needs_users = fault.alert in ("", OF_FAILED_CHECK)
            if is_replaced or (needs_users and not self.has_users(visit)):
                if fault.takes_page and not (fault.alert or is_replaced):
                    self._pass_on_beginning(visit, fault)
                self.end(visit, problem_type, now)
                self.results.pop(visit, None)
        if self.ending or self._just_broken:
            self._find_repeats()

    def _pass_on_beginning(self, visit: Visit, dropped: NameFault) -> None:
        """A server is out before its fault is confirmed. If that has spread, users have met it from its beginning."""
        for peer in self.peers(visit):
            for fault in self.of_visit(peer):
                if fault.takes_page and not fault.alert:
                    fault.absent_at = min(fault.absent_at, dropped.absent_at)

    def _find_repeats(self) -> None:
        """A fault may have moved to another server. And what a check finds often holds for the shared names too."""
        names = {visit.name for visit in self._just_ended}
        renewed = {visit.endpoint for visit in self._just_ended if not visit.domain}
        self._just_ended.clear()
        ended_at = {visit.name: fault.ended_at for (visit, _), fault in self.ending.items()}
        repeats = [visit for name in names for visit in self.not_seen_since(ended_at[name], name)]
        repeats += [visit for visit, _ in self.faults if visit.endpoint in renewed]
        if self._just_broken:
            repeats += [visit for visit in self.server_of if visit.endpoint in self._just_broken]
            self._just_broken.clear()
        self._to_repeat.update(visit for visit in repeats if visit.domain)

    def not_seen_since(self, time: float, name: str) -> Iterator[Visit]:
        """The visits of a name whose result is awaited. That of a check is always the latest."""
        for visit in filter(self.is_in_view, self.visits_of_name.get(name, ())):
            if visit not in self.results or (visit.domain and self.known_at[visit] < time):
                yield visit

    def close(self, keys: Iterable[FaultKey]) -> None:
        """Forgets ending faults whose outcome is known."""
        for key in keys:
            del self.ending[key]


def _page_of(visit: Visit) -> StoredPage:
    return visit.domain, visit.task.address, visit.name


def types_of(visit: Visit) -> tuple[ProblemType, ...]:
    """A monitor asks for another page than users do."""
    return SHARED_NAME_FAILS if visit.domain else UNEXPECTED_STATUS, *CERTIFICATE_TYPES


def can_show(visit: Visit, result: Response, problem_type: ProblemType) -> bool:
    """A request without a response shows no certificate."""
    return problem_type in types_of(visit) and (problem_type is SHARED_NAME_FAILS or not result.failure)


def absent_symptoms(visit: Visit, result: Response) -> Iterator[Symptom]:
    """A check without a host sees a certificate that users may never get. A stated page says nothing about `/`."""
    problem_types = types_of(visit) if visit.domain or visit.host else (UNEXPECTED_STATUS,)
    absent = result.ruled_out - {Symptom.CLIENT_ERROR} if visit.stated else result.ruled_out
    return (symptom for symptom in absent if symptom.problem_type in problem_types)


def _identity(visit: Visit, fault: NameFault) -> tuple[object, ...]:
    """Equal for one flaw of one certificate, also while the days until its expiry count down."""
    if fault.symptom is Symptom.WRONG_NAME:
        return visit.endpoint, visit.task.port, fault.symptom, visit.name
    date = dict(fault.cause.parameters).get("date") if isinstance(fault.cause, Reason) else None
    return visit.endpoint, visit.task.port, fault.symptom, date or fault.cause
