"""Collects what a trial has found, and words it in a few warnings for any number of names and servers."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from http import HTTPStatus
from typing import NamedTuple

from trunkline.errors import Problem
from trunkline.health.web.advice import state_page
from trunkline.health.web.response import Response
from trunkline.health.web.unexpected_status import named_servers
from trunkline.impact.changes.losses import Loss
from trunkline.impact.changes.services import Service
from trunkline.impact.trial.responses import OVER_LIMIT, UNCHECKED, Request, Result
from trunkline.reasons.check_results import OF_OTHER_NAME
from trunkline.reasons.reason import Reason, several

MAX_CAUSES = 3
"""The most causes that one sentence lists."""

MAX_LEFT_OUT = 30
"""The longest list in the warning about what was not tried."""


class _Fault(NamedTuple):
    """What is wrong with a response. `subject` is the monitor or, for a page, the name."""

    endpoint: str
    subject: str
    is_page: bool
    response: Response

    @classmethod
    def of(cls, request: Request, response: Response) -> _Fault:
        subject = request.page.name if request.page else request.monitor.name
        return cls(request.task.ip or request.endpoint, subject, bool(request.page), response)


class Findings:
    """`losses` are the access domains whose users the change would harm."""

    def __init__(self, location: str = "") -> None:
        self.losses: dict[str, Loss] = {}
        self._location = location
        self._failed: set[_Fault] = set()
        self._worse: set[_Fault] = set()
        self._noticed: set[_Fault] = set()
        self._redirected: set[str] = set()
        self._without_proof: set[str] = set()
        self._harmful: dict[Service, set[_Fault]] = {}
        self._untried: dict[Request, Reason] = {}

    def add_result(self, request: Request, result: Result | None) -> None:
        """Notes a request if it has failed, or was not tried."""
        if not isinstance(result, Response):
            self._untried[request] = result or OVER_LIMIT
        elif result.fails:
            self.add_failed(request, result)

    def add_failed(self, request: Request, response: Response) -> None:
        """Notes a fault that takes the page from nobody."""
        self._failed.add(_Fault.of(request, response))

    def add_noticed(self, request: Request, response: Response) -> None:
        """Notes a check that fails for a fault which its predecessor has let pass."""
        self._noticed.add(_Fault.of(request, response))

    def add_redirect_to_https(self, monitor: str) -> None:
        """Notes a new monitor that cannot verify the certificates that users get."""
        self._redirected.add(monitor)

    def add_without_proof(self, name: str) -> None:
        """Notes a new name whose home page has a 4xx on all servers."""
        self._without_proof.add(name)

    def add_worse(self, request: Request, response: Response, keys: Iterable[str], loss: Loss | None) -> None:
        """Notes a response that is worse than the present ones, and the `loss` that it causes these access domains."""
        fault = _Fault.of(request, response)
        self._worse.add(fault)
        if loss is None:
            return
        self._harmful.setdefault(loss.service, set()).add(fault)
        for key in keys:
            self.losses[key] = _joined(self.losses.get(key, loss), loss)

    def endpoints_behind(self, service: Service) -> list[str]:
        """The endpoints that cause this kind of loss."""
        return sorted({fault.endpoint for fault in self._harmful[service]})

    def cause_of(self, service: Service) -> dict[str, Reason | None]:
        """The responses that cause this kind of loss, and their remedy, as parameters of a reason."""
        causes, faults = zip(*_described(self._harmful[service]), strict=True)
        return {"cause": several(causes[:MAX_CAUSES]), "remedy": next(filter(None, map(_remedy_for, faults)), None)}

    def warnings(self) -> list[Problem]:
        """One warning for each distinct fault, and one note for all that was not tried."""
        reasons = [
            *self._warnings_of("trial_worse", self._worse),
            *self._warnings_of("trial_failed", self._failed - self._worse - self._noticed),
            *(Reason("trial_noticed", cause=cause) for cause, _ in _described(self._noticed - self._worse)),
        ]
        if self._redirected:
            reasons.append(Reason("trial_leads_to_https", subjects=named_servers(self._redirected)))
        if names := self._without_proof:
            reasons.append(Reason("trial_proves_nothing", names=named_servers(names), advice=state_page(min(names))))
        if self._untried:
            reasons.append(self._note())
        return [Problem("", "", reason) for reason in reasons]

    def _warnings_of(self, code: str, faults: Iterable[_Fault]) -> Iterator[Reason]:
        for cause, fault in _described(faults):
            remedy = _remedy_for(fault)
            if code == "trial_failed" and not fault.is_page and _is_4xx(fault.response):
                remedy = Reason("trial_usual_status")
            yield Reason(code, place=self._location, cause=cause, remedy=remedy)

    def _note(self) -> Reason:
        parts = []
        if checks := sum(request.page is None for request in self._untried):
            parts.append(Reason("trial_checks", count=checks))
        if names := {request.page.name for request in self._untried if request.page}:
            parts.append(Reason("trial_names", count=len(names)))
        example_by_code = {cause.code: cause for cause in reversed(self._untried.values())}
        commonest = Counter(cause.code for cause in self._untried.values()).most_common(MAX_CAUSES)
        left_out = list(_left_out(self._untried))
        shown = left_out if len(left_out) <= MAX_LEFT_OUT else left_out[:MAX_CAUSES]  # it cannot be complete
        return Reason(
            "trial_incomplete",
            place=self._location,
            parts=tuple(parts),
            servers=named_servers({request.endpoint for request in self._untried}),
            causes=tuple(example_by_code[code] for code, _ in commonest),
            requests=tuple(shown),
            more=len(left_out) - len(shown) or None,
        )


def _joined(loss: Loss, other: Loss) -> Loss:
    if loss.service is not other.service:
        return loss if loss.service > other.service else other
    if loss.lines and other.lines:
        return Loss(loss.service, loss.views | other.views, loss.lines | other.lines, loss.regions | other.regions)
    return Loss(loss.service)


def _remedy_for(fault: _Fault) -> Reason | None:
    """What to do about the status of a page, or a refused certificate."""
    response = fault.response
    if fault.is_page and response.grade and 0 < (response.status or 0) < HTTPStatus.INTERNAL_SERVER_ERROR:
        return Reason("trial_prepare_or_state", advice=state_page(fault.subject))
    if not (response.failure and response.fails_verification):
        return None
    return Reason("trial_unverified" if response.failure.codes.isdisjoint(OF_OTHER_NAME) else "trial_other_name")


def _is_4xx(response: Response) -> bool:
    return HTTPStatus.BAD_REQUEST <= (response.status or 0) < HTTPStatus.INTERNAL_SERVER_ERROR


def _left_out(requests: Iterable[Request]) -> Iterator[Reason]:
    for (names, is_page, _), endpoints in _grouped({_Fault.of(request, UNCHECKED) for request in requests}).items():
        code = "trial_left_out_pages" if is_page else "trial_left_out_checks"
        yield Reason(code, subjects=_listed(names), servers=_listed(endpoints))


def _listed(names: Sequence[str]) -> Reason:
    return Reason("first_names", names=tuple(names[:MAX_LEFT_OUT]), more=len(names[MAX_LEFT_OUT:]) or None)


def _grouped(faults: Iterable[_Fault]) -> dict[tuple[tuple[str, ...], bool, Response], list[str]]:
    """The endpoints that share a sentence, because they give the same response for the same checks or names."""
    subjects_of: dict[tuple[str, bool, Response], list[str]] = {}
    for fault in sorted(faults, key=lambda fault: (fault.is_page, fault.endpoint, fault.subject)):
        subjects_of.setdefault((fault.endpoint, fault.is_page, fault.response), []).append(fault.subject)
    endpoints_of: dict[tuple[tuple[str, ...], bool, Response], list[str]] = {}
    for (endpoint, is_page, response), subjects in subjects_of.items():
        endpoints_of.setdefault((tuple(subjects), is_page, response), []).append(endpoint)
    return endpoints_of


def _described(faults: Iterable[_Fault]) -> Iterator[tuple[Reason, _Fault]]:
    """Each sentence, with one of its faults."""
    for (names, is_page, response), endpoints in _grouped(faults).items():
        code = "trial_page" if is_page else "trial_check"
        servers = named_servers(endpoints)
        example = _Fault(endpoints[0], names[0], is_page, response)
        yield Reason(code, subjects=named_servers(names), servers=servers, causes=response.faults), example
