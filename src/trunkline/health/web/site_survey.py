"""Finds the sites that work on no server, and the shared names of which nothing is known."""

from collections.abc import Iterable, Mapping, Sequence, Set
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.observation import Report
from trunkline.health.web.name_faults import NameFaults, absent_symptoms
from trunkline.health.web.response import Cause, Grade, Response
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.visits import visit_of
from trunkline.reasons.reason import Reason, several


class SiteFault(NamedTuple):
    """A symptom that all servers of a name have. `has_worked` is False if that was always so."""

    name: str
    symptom: Symptom
    cause: Reason
    has_worked: bool = True


class SiteSurvey(NamedTuple):
    """What `trunkline doctor` reads. `unseen` says why some names have no result."""

    failing: Sequence[SiteFault] = ()
    never_served: Sequence[SiteFault] = ()
    unseen: Mapping[str, Reason] = {}
    acceptable: Set[str] = frozenset()
    """The gaps whose acceptance would hold, because no server is known to be without their symptom."""
    spent: Mapping[str, float] = {}
    """The times of the acceptances that no longer cover a failing site, because it has worked since; by gap."""
    working: Set[str] = frozenset()
    """The shared names for which all servers have responded without an error status."""


def survey(faults: NameFaults) -> SiteSurvey:
    """The state of all sites."""
    unseen = {}
    working = set()
    acceptable: set[str] = set()
    unserved: list[SiteFault] = []
    for name, visits in faults.visits_of_name.items():
        seen = (visit for visit in visits if visit in faults.results and visit not in faults.obstacles)
        absent = {*absent_symptoms(visit, faults.results[visit]) for visit in seen}
        acceptable.update(symptom.gap_of(name) for symptom in set(Symptom) - absent if symptom.may_be_meant)
        if shared := [visit for visit in visits if visit.domain]:
            unserved += filter(None, [never_served(name, faults)])
            if {faults.results[visit].grade for visit in shared if visit in faults.results} == {Grade.WORKS}:
                working.add(name)
            seen_servers = {faults.server_of[visit] for visit in shared if visit not in faults.obstacles}
            if hidden := [visit for visit in shared if faults.server_of[visit] not in seen_servers]:
                unseen[name] = faults.obstacles[hidden[0]]
    failing = [fault for fault in failing_everywhere(faults) if fault not in unserved]
    gaps = {fault.symptom.gap_of(fault.name) for fault in failing}
    spent = {gap: at for gap, at in faults.baselines.accepted_at.items() if gap in gaps}
    return SiteSurvey(failing, unserved, unseen, acceptable, spent, working)


def failing_everywhere(faults: NameFaults) -> list[SiteFault]:
    """The reported faults that no server in answers is free of, and that operators can accept."""
    covered = faults.covered()
    examples = {
        (key[0].site, fault.symptom): key
        for key, fault in faults.faults.items()
        if fault.alert and fault.symptom.may_be_meant and key not in covered
    }
    found = {}
    for (_, symptom), (visit, problem_type) in sorted(examples.items()):
        peers = list(filter(faults.is_in_view, faults.peers(visit)))
        if peers and all((peer, problem_type) in faults.faults or faults.is_stored(peer) for peer in peers):
            cause = _as_reason(faults.faults[visit, problem_type].cause)
            has_worked = not faults.baselines.was_always_so(visit, symptom)
            found[visit.name, symptom] = SiteFault(visit.name, symptom, cause, has_worked)
    return list(found.values())


def fault_in_passes(reports: Iterable[Report], config: Config, faults: NameFaults) -> Reason | None:
    """The 4xx status or the refused certificate, if all passed web checks among these reports have one. The alert about
    a recovery cannot wait until the record has them."""
    found = []
    for report in reports:
        response = Response.of_pass(config.monitors[report.task.monitor], report.reason)
        if response and response.status:
            visit = visit_of(report, config)
            flaws = (flaw for flaw in response.flaws if faults.baselines.is_fault(visit, Symptom.of_flaw(flaw)))
            found.append(response._replace(flaws=tuple(flaws)).faults)
    return several(found[0]) if found and all(found) else None


def never_served(name: str, faults: NameFaults) -> SiteFault | None:
    """The symptom that all servers have always had for a shared name. May be called from another thread."""
    visits = [visit for visit in faults.visits_of_name.get(name, ()) if visit.domain and faults.is_in_view(visit)]
    results = list(filter(None, map(faults.results.get, visits)))
    for symptom in (Symptom.WRONG_NAME, Symptom.FAILS, Symptom.CLIENT_ERROR):
        causes = [result.symptoms[symptom] for result in results if symptom in result.symptoms]
        is_constant = all(faults.baselines.was_always_so(visit, symptom) for visit in visits)
        if causes and len(causes) == len(visits) and is_constant:
            is_known = not faults.baselines.may_be_unknown_name(visits[0], symptom)
            return SiteFault(name, symptom, _as_reason(causes[0]), has_worked=False) if is_known else None
    return None


def _as_reason(cause: Cause) -> Reason:
    return Reason("site_status", status=cause) if isinstance(cause, int) else cause
