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
"""The maximum random delay of a check, as a fraction of its interval. It keeps the checks of different tasks from
always running at the same moment."""

MAX_MISSED_INTERVALS = 3
"""Number of intervals without a report after which a location no longer counts."""


def lasts(monitor: Monitor) -> float:
    """For how many seconds a location's report on a task of this monitor stays valid."""
    return MAX_MISSED_INTERVALS * monitor.interval + monitor.timeout


def detection_time(interval: float, timeout: float, evaluation_count: int) -> int:
    """The seconds until a failure is detected, rounded up.

    In the worst case, the server fails just after a successful check. The last of the required failed checks begins
    `evaluation_count` intervals later, plus the jitter, and ends at its timeout. By then every location has found the
    server down, so neither the number of locations nor the monitor's failure rate matters.
    """
    return ceil(round((evaluation_count + JITTER) * interval + timeout, 3))


def monitor_failover(monitor: Monitor) -> Reason:
    """How soon this monitor detects a failure, as a sentence."""
    seconds = detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count)
    return Reason("detected_within", seconds=seconds)


def address_detection_time(address: Address, monitors: Mapping[str, Monitor]) -> int | None:
    """The seconds from the failure of a server until its address is down; None if health checks do not decide that.

    The address's `judgement` decides how many of its monitors must have detected the failure.
    """
    if address.mode == "manual" or not address.monitors:
        return None
    used_monitors = [monitors[reference.monitor] for reference in address.monitors]
    times = sorted(
        detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count) for monitor in used_monitors
    )
    failed_count = 1
    while address.judgement.met(good=len(times) - failed_count, total=len(times)):
        failed_count += 1
    return times[failed_count - 1]  # the monitor whose failure takes the address down


def domain_failover(domain: AccessDomain, config: Config, old_ttl: int = 0) -> Reason:
    """How soon clients of an access domain get another answer when any of its addresses fails, as a sentence.

    If the TTL is being changed, `old_ttl` is the TTL before the change. Caches keep their present answers that long.
    """
    times = {address.name: address_detection_time(address, config.monitors) for address in _addresses(domain, config)}
    detection_times = [time for time in times.values() if time is not None]
    if not detection_times:
        return Reason("no_failover")
    unchecked = len(times) - len(detection_times)
    ttl = max(old_ttl, domain.ttl)
    new_ttl = domain.ttl if domain.ttl < ttl else None
    return Reason(
        "failover_within", seconds=max(detection_times), ttl=ttl, new_ttl=new_ttl, unchecked=unchecked or None
    )


def _addresses(domain: AccessDomain, config: Config) -> Iterator[Address]:
    """The addresses that the access domain can answer with."""
    for reference in domain.pools:
        pool = config.pools[reference.pool]
        for member in pool.addresses:
            address = config.addresses[member.address]
            is_usable = address.mode == "auto" or address.manual_status == "available"
            if pool.enabled and address.enabled and is_usable:
                yield address
