"""Tells a server whose page fails from one that is silent, for `all_down: responding`.

The locations vote a second time, with any HTTP response as a pass. That never changes who is down. A refused
certificate is a response too: otherwise one expired certificate would scatter the users of all names on these servers.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace

from trunkline.health.observation import Report
from trunkline.health.verdict import Verdict
from trunkline.health.voting import Voting
from trunkline.reasons.check_results import DEPENDS_ON_LOCATION, REFUSED_CERTIFICATE, RESPONSES
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

_RESPONSE_AS_TEXT = re.compile(r"HTTP [0-9]{3}\b")
"""Early releases report only sentences."""


def verdict_with_responses(voting: Voting, reports: Collection[Report], now: float) -> Verdict:
    """The verdict on these reports, which includes the second vote if a location has failed with a response."""
    if any(map(_may_misjudge_certificate, reports)) and any(map(_accepts_certificate, voting.counting(reports, now))):
        reports = [_with_doubt(report) if _may_misjudge_certificate(report) else report for report in reports]
    verdict = voting.verdict(reports, now)
    is_down_somewhere = verdict.state is TaskState.ALERT or verdict.lines
    if not (is_down_somewhere and any(map(_fails_with_response, reports))):
        return verdict
    lenient = [replace(report, state=TaskState.OK) if _fails_with_response(report) else report for report in reports]
    return replace(verdict, responding=replace(voting, avoids_unsteady=False).verdict(lenient, now))


def _may_misjudge_certificate(report: Report) -> bool:
    return report.reason.code in REFUSED_CERTIFICATE and not report.reason.codes.isdisjoint(DEPENDS_ON_LOCATION)


def _accepts_certificate(report: Report) -> bool:
    return not report.reason.codes.isdisjoint(RESPONSES)


def _with_doubt(report: Report) -> Report:
    """The report with a reason that points to its location."""
    parameters = dict(report.reason.parameters) | {"location": report.place}
    return replace(report, reason=Reason(report.reason.code, **parameters))


def _fails_with_response(report: Report) -> bool:
    """A location that cannot check now keeps the result of its last check."""
    if report.state is not TaskState.ALERT:
        return False
    last_failure = report.steadiness.cause if report.unable else None
    return is_response(report.reason) or (last_failure is not None and is_response(last_failure))


def is_response(result: Reason) -> bool:
    """Whether this result of a check has an HTTP status, or a certificate that the check has refused."""
    if result.code == "text":
        return _RESPONSE_AS_TEXT.match(str(result)) is not None
    return not result.codes.isdisjoint(RESPONSES | REFUSED_CERTIFICATE)
