"""Decides when a fault that is no longer seen is over, and whether it was repaired. All times are monotonic."""

from trunkline.health.web.name_faults import CERTIFICATE_TYPES, MAX_ENDING_SECONDS, FaultKey, NameFaults, can_show
from trunkline.health.web.response import Grade
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.visits import Visit
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_EXPIRES,
    SHARED_NAME_FAILS,
    UNEXPECTED_STATUS,
    ProblemType,
)


class FaultEnds:
    """A fault may have moved to another server, so its end waits until all have been asked again."""

    def __init__(self, faults: NameFaults) -> None:
        self.was_repaired: dict[str, bool] = {}
        """By the code of a problem: whether its faults that ended last were repaired."""
        self._faults = faults

    def settle(self, now: float) -> None:
        """Drops the ending faults of names whose state is known again."""
        faults = self._faults
        if not faults.ending:
            return
        continued = {
            (visit.name, problem_type) for (visit, problem_type), fault in faults.faults.items() if fault.alert
        }
        suspected = {visit.name for (visit, _), fault in faults.faults.items() if not fault.alert}
        suspected_types = {problem_type for (_, problem_type), fault in faults.faults.items() if not fault.alert}
        by_name: dict[tuple[str, ProblemType], list[FaultKey]] = {}
        for visit, problem_type in faults.ending:
            by_name.setdefault((visit.name, problem_type), []).append((visit, problem_type))
        unserved = self._without_known_replacement()
        repaired: dict[str, bool] = {}
        for (name, problem_type), keys in by_name.items():
            ended_at = max(faults.ending[key].ended_at for key in keys)
            if (name, problem_type) not in continued:
                may_continue = name in suspected or problem_type in suspected_types
                is_awaited = may_continue or name in unserved or any(faults.not_seen_since(ended_at, name))
                if is_awaited and problem_type is not UNEXPECTED_STATUS and now < ended_at + MAX_ENDING_SECONDS:
                    continue
                code = problem_type.code
                has_doubtful_certificate = is_awaited and any((name, other) in by_name for other in CERTIFICATE_TYPES)
                is_in_doubt = problem_type is UNEXPECTED_STATUS and has_doubtful_certificate
                repaired[code] = repaired.get(code, True) and not is_in_doubt and self._is_repaired(name, keys)
            faults.close(keys)
        self.was_repaired |= repaired
        if SERVER_CERTIFICATE_EXPIRES.code in repaired:
            faults.forget_expiry()

    def _without_known_replacement(self) -> set[str]:
        """The names whose users have met a fault, and now get a server that has not served them since."""
        moved = (
            (visit, fault)
            for (visit, _), fault in self._faults.ending.items()
            if fault.takes_page and self._faults.has_left(visit)
        )
        return {visit.name for visit, fault in moved if not self._is_served_elsewhere(visit, fault.since)}

    def _is_served_elsewhere(self, visit: Visit, since: float) -> bool:
        faults = self._faults
        others = (peer for peer in faults.peers(visit) if peer in faults.served_at and not faults.has_left(peer))
        return any(faults.is_serving(peer) and faults.served_at[peer] >= since for peer in others)

    def _is_repaired(self, name: str, keys: list[FaultKey]) -> bool:
        """Whether each of these addresses has given a good response, and the name's users meet no other fault."""
        faults = self._faults
        for visit in faults.visits_of_name.get(name, ()):
            if any(fault.costs_page for fault in faults.of_visit(visit)) and faults.is_in_service(visit.task.address):
                return False
        of_address: dict[str, list[Visit]] = {}
        for visit in faults.results.keys() & faults.visits_of_name.get(name, []):
            of_address.setdefault(visit.task.address, []).append(visit)
        for key in keys:
            if key[1] is UNEXPECTED_STATUS and not faults.ending[key].costs_page:
                continue  # the check has only missed the site, which an edit repairs
            if not any(self._shows_repair(visit, key) for visit in of_address.get(key[0].task.address, ())):
                return False
        return True

    def _shows_repair(self, visit: Visit, key: FaultKey) -> bool:
        faults = self._faults
        faulty, problem_type = key
        result = faults.results[visit]
        if visit in faults.obstacles or not can_show(visit, result, problem_type):
            return False
        if problem_type is SHARED_NAME_FAILS:
            is_usual = result.grade is Grade.CLIENT_ERROR and faults.baselines.was_always_so(
                visit, Symptom.CLIENT_ERROR
            )
            return is_usual or result.grade is Grade.WORKS
        is_comparable = visit == faulty or result.has_certificate or problem_type is UNEXPECTED_STATUS
        return is_comparable and all(symptom.problem_type is not problem_type for symptom in result.symptoms)
