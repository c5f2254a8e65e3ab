"""What a server has responded, and when one response is worse than another.

The record of faults, the trial of a change and the ends of alerts all read this value, and no result of a check.
"""

import re
from enum import IntEnum
from http import HTTPStatus
from typing import NamedTuple

from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.page import read_page
from trunkline.health.outlook import Outlook
from trunkline.health.web.symptoms import Symptom
from trunkline.reasons.check_results import FLAWS, PASSES, REFUSED_CERTIFICATE
from trunkline.reasons.reason import Reason, reasons_among

Cause = int | Reason
"""What shows a symptom: an HTTP status, an error, or the flaw of a certificate."""

_SUCCESSES = frozenset(range(200, 300))

_PASSED_AS_TEXT = re.compile(r"HTTP ([0-9]{3}) in ")
"""A result that an agent continues with after a restart is only a sentence."""

_WRONG_NAME = Reason("browsers_refuse", cause=Reason("certificate_for_another_name"))
"""It leaves out the name, so that many names have one cause."""


class Grade(IntEnum):
    """How well a server responds, apart from its certificate; the best first."""

    WORKS = 0
    CLIENT_ERROR = 1
    FAILS = 2


class Response(NamedTuple):
    """It has no measured values, so a plan and its write say the same."""

    grade: Grade
    status: int | None = None
    failure: Reason | None = None
    """Why a check has failed, or why a page has no status."""
    has_certificate: bool = False
    flaws: tuple[Reason, ...] = ()
    """Why browsers refuse the certificate, or soon will."""
    is_unasked: bool = False
    """Whether a check has passed with a 3xx or 4xx status that its monitor does not name."""
    is_expired_copy: bool = False
    is_empty: bool = False
    """Whether a trial has got an empty home page, as Caddy gives for a name that has a certificate, but no site."""
    has_lost_trust: bool = False
    """Whether a trial has got an untrusted chain for a name that is known to have no private CA."""
    leaves_host: bool = False
    """Whether a check that follows no redirects has passed with one to another host."""
    certificate: int = 0
    """For the page of a shared name: see `Observation.certificate`."""
    outlook: Outlook | None = None
    """For a check that has failed in a trial: see `Observation.seen_outlook`."""

    @classmethod
    def of_pass(cls, monitor: Monitor, reason: Reason) -> Response | None:
        """The response in the result of a check; None unless it passes this monitor, as only a pass has all flaws."""
        result, *notes = _parts_of(reason)
        values = dict(result.parameters)
        if result.code in PASSES:
            status = values.get("status")
            has_tls = "transport" in values or isinstance(monitor, HttpsMonitor)
        elif result.code == "text" and (passed := _PASSED_AS_TEXT.match(str(result))):
            status = int(passed[1])
            has_tls = False
        else:
            return None
        flaws = tuple(note for note in notes if note.code in FLAWS)
        # Browsers may not trust the CA with which a check has verified.
        has_own_authority = isinstance(monitor, TlsMonitor) and monitor.verify and monitor.ca_certificate
        has_certificate = (has_tls and not has_own_authority) or bool(flaws)
        if not isinstance(monitor, WebMonitor):
            return cls(Grade.WORKS, None, None, has_certificate, flaws)
        if not (isinstance(status, int) and monitor.accepts(status)) or _fails_by_expiry(monitor, flaws):
            return None
        is_unasked = monitor.passes_unasked(status)
        grade = _grade_of(status) if is_unasked else Grade.WORKS
        is_expired_copy = any(note.code == "http_expired_copy" for note in notes)
        leaves_host = "other_host" in values
        return cls(grade, status, None, has_certificate, flaws, is_unasked, is_expired_copy, leaves_host=leaves_host)

    @classmethod
    def of_check(cls, monitor: Monitor, reason: Reason, *, passes: bool) -> Response:
        """The response to any check."""
        if passes:
            return cls.of_pass(monitor, reason) or cls(Grade.WORKS)
        status = dict(_parts_of(reason)[0].parameters).get("status")
        return cls(Grade.FAILS, status if isinstance(status, int) else None, reason)

    @classmethod
    def of_page(cls, monitor: Monitor, reason: Reason, stated: str = "") -> Response:
        """The response for a name's page, which this monitor has asked for. It accepts every status."""
        passed = cls.of_pass(monitor, reason)
        if not (passed and passed.status):
            return cls.of_check(monitor, reason, passes=False)
        flaws = tuple(_WRONG_NAME if Symptom.of_flaw(flaw) is Symptom.WRONG_NAME else flaw for flaw in passed.flaws)
        grade = _grade_of(passed.status)
        if stated:
            grade = Grade.WORKS if read_page(stated).accepts(passed.status) else Grade.FAILS
        return passed._replace(grade=grade, flaws=flaws, is_expired_copy=False)

    @property
    def fails(self) -> bool:
        """Whether the check fails, or the page has a 5xx, another status than is stated, or no response."""
        return self.grade is Grade.FAILS

    @property
    def symptoms(self) -> dict[Symptom, Cause]:
        """Each symptom with its cause."""
        symptoms: dict[Symptom, Cause] = {}
        cause = self.failure or self.status or 0
        if self.grade:
            symptoms[Symptom.FAILS if self.fails else Symptom.CLIENT_ERROR] = cause
        if self.is_unasked or self.is_expired_copy:
            symptoms[Symptom.UNASKED_STATUS if self.is_unasked else Symptom.EXPIRED_COPY] = cause
        return symptoms | {Symptom.of_flaw(flaw): flaw for flaw in self.flaws}

    @property
    def ruled_out(self) -> set[Symptom]:
        """The symptoms that this response shows to be absent. With one of them, another response is worse.

        What both have in common does not count: an API may have no home page, and users may trust a private CA. A
        certificate that no browser accepts rules nothing out.
        """
        symptoms = self.symptoms.keys()
        possible = set()
        if not self.fails:
            possible |= {Symptom.FAILS, Symptom.CLIENT_ERROR} if self.status else {Symptom.FAILS}
        if not self.fails and self.status in _SUCCESSES:
            possible.add(Symptom.UNASKED_STATUS)
        if self.has_certificate and not self.is_refused_by_all:
            possible |= {Symptom.WRONG_NAME, Symptom.UNTRUSTED, Symptom.EXPIRED}
        return possible - symptoms

    @property
    def refusals(self) -> set[Symptom]:
        """Why browsers refuse the certificate for all its names."""
        return {Symptom.EXPIRED, Symptom.UNTRUSTED}.intersection(map(Symptom.of_flaw, self.flaws))

    @property
    def is_refused_by_all(self) -> bool:
        """Whether even those users refuse the certificate who trust a private CA."""
        symptoms = set(map(Symptom.of_flaw, self.flaws))
        return self.has_lost_trust or not symptoms.isdisjoint((Symptom.WRONG_NAME, Symptom.EXPIRED))

    @property
    def faults(self) -> tuple[Reason, ...]:
        """All that may cost users their page."""
        faults = tuple(as_reason(cause) for symptom, cause in self.symptoms.items() if symptom.costs_page)
        return (Reason("trial_empty_page"), *faults) if self.is_empty else faults

    @property
    def badness(self) -> tuple[Grade, int]:
        """The sort key that puts the best response first."""
        return self.grade, len(self.faults)

    def is_worse_than(self, present: Response) -> bool:
        """A trial compares with one response. The record of faults compares with all that a web site has given."""
        return not present.fails and any(symptom.costs_page for symptom in self.symptoms.keys() & present.ruled_out)

    def takes_page_from(self, present: Response) -> bool:
        """For home pages. With an expired certificate or one for another name, users have no page to lose."""
        if present.is_refused_by_all:
            return False
        if not present.grade and self.is_empty and not present.is_empty:
            return True
        return self.is_worse_than(present._replace(has_certificate=True))  # no browser refuses plain HTTP

    @property
    def fails_verification(self) -> bool:
        """Whether a check with `verify` has refused the certificate."""
        return self.failure is not None and not self.failure.codes.isdisjoint(REFUSED_CERTIFICATE)


def as_reason(cause: Cause) -> Reason:
    """The cause as part of a message."""
    return Reason("trial_status", status=cause) if isinstance(cause, int) else cause


def differs_only_in_time(result: Reason, other: Reason) -> bool:
    """A quick test that two results of a check have the same response. It may miss that if they have notes."""
    if result.code != other.code or len(result.parameters) != len(other.parameters):
        return False
    for parameter, of_other in zip(result.parameters, other.parameters, strict=True):
        if parameter != of_other and parameter[0] != "milliseconds":
            return False
    return True


def _parts_of(reason: Reason) -> list[Reason]:
    """The result of a check, followed by its notes."""
    parts = reasons_among(value for _, value in reason.parameters) if reason.code == "several" else []
    return [inner for part in parts for inner in _parts_of(part)] or [reason]


def _grade_of(status: int) -> Grade:
    if status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return Grade.FAILS
    return Grade.CLIENT_ERROR if status >= HTTPStatus.BAD_REQUEST else Grade.WORKS


def _fails_by_expiry(monitor: WebMonitor, flaws: tuple[Reason, ...]) -> bool:
    has_expiry = any(Symptom.of_flaw(flaw).is_expiry for flaw in flaws)
    return has_expiry and isinstance(monitor, HttpsMonitor) and monitor.certificate_fails
