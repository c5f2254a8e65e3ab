"""How long a failover takes at most: until the failure is detected, and then until caches have the new answer.

It takes longer if the checking process lacks CPU time, and up to two seconds longer with reference addresses.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from math import ceil

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.reasons.reason import Reason

JITTER = 0.1
"""Maximum random delay of a check, as a part of its interval. It prevents checks of several tasks from staying
synchronized."""

MAX_MISSED_INTERVALS = 3
"""Number of intervals without a report after which a location no longer counts."""


def lasts(monitor: Monitor) -> float:
    """The number of seconds for which a location's report on a task of this monitor counts."""
    return MAX_MISSED_INTERVALS * monitor.interval + monitor.timeout


def detection_time(interval: float, timeout: float, evaluation_count: int) -> int:
    """The seconds until a failure is detected, rounded up.

    At worst the server fails just after a good check. The last of the required failures begins `evaluation_count`
    intervals after that check, or one jitter later, and ends at its timeout. By then all locations have found it down,
    so their number and the failure rate make no difference.
    """
    return ceil(round((evaluation_count + JITTER) * interval + timeout, 3))


def monitor_failover(monitor: Monitor) -> Reason:
    """How soon this monitor detects a failure, as a sentence."""
    seconds = detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count)
    return Reason("detected_within", seconds=seconds)


def address_detection_time(address: Address, monitors: Mapping[str, Monitor]) -> int | None:
    """The seconds until an address whose server fails is down; None if health checks do not decide that.

    The judgement decides how many of its monitors must have detected the failure.
    """
    if address.mode == "manual" or not address.monitors:
        return None
    used = [monitors[reference.monitor] for reference in address.monitors]
    times = sorted(detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count) for monitor in used)
    failed = 1
    while address.judgement.met(len(times) - failed, len(times)):
        failed += 1
    return times[failed - 1]


def domain_failover(domain: AccessDomain, config: Config) -> Reason:
    """How soon clients of an access domain get another answer when any of its addresses fails, as a sentence."""
    times = {address.name: address_detection_time(address, config.monitors) for address in _addresses(domain, config)}
    detected = [time for time in times.values() if time is not None]
    if not detected:
        return Reason("no_failover")
    unchecked = len(times) - len(detected)
    return Reason("failover_within", seconds=max(detected), ttl=domain.ttl, unchecked=unchecked or None)


def _addresses(domain: AccessDomain, config: Config) -> Iterator[Address]:
    """The addresses that the access domain can answer with."""
    for reference in domain.pools:
        pool = config.pools[reference.pool]
        for member in pool.addresses:
            address = config.addresses[member.address]
            is_usable = address.mode == "auto" or address.manual_status == "available"
            if pool.enabled and address.enabled and is_usable:
                yield address
