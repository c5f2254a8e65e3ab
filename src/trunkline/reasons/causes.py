"""Finds what failed in a reason, so that changes with the same cause can be shown together."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from trunkline.reasons.check_results import FAILURES
from trunkline.reasons.reason import Reason, reasons_among

DEAD_ENDS = frozenset({"cname_to_missing_name", "cname_to_name_without_address"})
"""The codes of reasons that say that a CNAME record leads to no address."""

_AVOIDED_TROUBLES = frozenset({"ips_left_out", "host_stale", "host_missing", "host_without_address"})


class FailedCheck(NamedTuple):
    """The `result` of a check. `monitor` is empty if the address has only one."""

    monitor: str
    result: Reason


def failed_checks(reason: Reason, monitor: str = "") -> Iterator[FailedCheck]:
    """The results of failed checks in the reason of a status."""
    if reason.code in FAILURES:
        yield FailedCheck(monitor, reason)
        return
    parameters = dict(reason.parameters)
    if reason.code == "monitor_result":
        monitor = parameters["monitor"]
    for nested in reasons_among(parameters.values()):
        yield from failed_checks(nested, monitor)


def short_result(reasons: Iterable[Reason]) -> Reason | None:
    """Such as "HTTP 502", for a title. None unless all failed checks in these reasons have had that result."""
    results = {_shortened(result) for reason in reasons for _, result in failed_checks(reason)}
    return results.pop() if len(results) == 1 else None


def _shortened(result: Reason) -> Reason:
    if result.code in ("http_status", "http_status_unlisted"):
        return Reason("trial_status", status=dict(result.parameters)["status"])
    return Reason("certificate_refused_short") if result.code == "certificate_untrusted" else result


def spares_users(reason: Reason) -> bool:
    """Whether this reason of a degraded address says only what answers avoid: IP addresses that are left out, a record
    type that has failed over, or a lookup that fails while the last IP addresses work."""
    parameters = dict(reason.parameters)
    if reason.code == "silenced":
        return spares_users(parameters["cause"])
    if reason.code == "several":
        return all(map(spares_users, parameters["reasons"]))
    if reason.code == "for_type":
        return "judgement_met" not in reason.codes
    return reason.code in _AVOIDED_TROUBLES


def fails_somewhere(reason: Reason) -> bool:
    """Whether this reason of an address that is up says that some locations find it down."""
    return reason.code in ("failing_at", "monitor_result", "silenced") and "failing_at" in reason.codes


def doubted_refusal(reason: Reason) -> Reason | None:
    """The first refusal of a certificate in this reason that points to a location, because others accept it."""
    parameters = dict(reason.parameters)
    if reason.code == "certificate_untrusted" and "location" in parameters:
        return reason
    refusals = map(doubted_refusal, reasons_among(parameters.values()))
    return next(filter(None, refusals), None)


def causes_in(reason: Reason, *, is_cause: bool = False) -> Iterator[Reason | str]:
    """The root causes of a reason, which are its innermost reasons.

    An innermost reason is yielded whole if a parameter named `cause` leads to it, or if it is plain text. Of any other
    innermost reason, only the code is yielded.

    The reasons in between, such as the pool that a failed address takes down, are left out, because they differ between
    access domains that have the same root cause. `is_cause` is for the recursion: it says that a parameter `cause` has
    led here.
    """
    parameters = dict(reason.parameters)
    if "cause" in parameters:
        is_cause = True
        nested_reasons = reasons_among([parameters["cause"]])
    else:
        nested_reasons = reasons_among(value for name, value in parameters.items() if name != "expected")
    for nested_reason in nested_reasons:
        yield from causes_in(nested_reason, is_cause=is_cause)
    if not nested_reasons:
        yield reason if is_cause or reason.code == "text" else reason.code
