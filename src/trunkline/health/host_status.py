"""The health of a flattened address, from the resolution of its host and the health of each IP address.

The address is up for a client if one of the IP addresses for the client's line is up.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from trunkline.documents.host import Host
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.health.status import Health, Status, split_status
from trunkline.health.tally import NOT_CHECKED
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.reason import Reason, several

MAX_NAMED_IPS = 5
"""The maximum number of IP addresses that a reason lists."""

IpStatuses = Mapping[str, Status]
"""The health of each IP address that monitors check."""


def flattened_health(hosts: Sequence[Host], resolutions: Resolutions, ips: IpStatuses, unchecked: Status) -> Status:
    """The health of a flattened address.

    `hosts` has the address's host for each record type. `ips` has the health of the IP addresses that are checked. The
    status `unchecked` is returned if nothing is wrong and no IP address is checked.
    """
    hosts_with_ips = [host for host in hosts if resolutions.of(host).ips]
    deciding_hosts = hosts_with_ips or hosts[:1]
    statuses = {host.type: _host_health(host, resolutions.of(host), ips, unchecked) for host in deciding_hosts}
    for host in hosts:
        resolution = resolutions.of(host)
        follows_ipv4 = host.type == "AAAA" and not resolution.failure  # many hosts have no AAAA record
        if host.type not in statuses and not follows_ipv4:
            statuses[host.type] = _host_health(host, resolution, ips, unchecked)
    down_ips = tuple((ip, status) for ip, status in ips.items() if status.lines or not status.available)
    if len(statuses) == 2:
        status = _of_both_types(statuses["A"], statuses["AAAA"])
    else:
        (status,) = statuses.values()
    return replace(status, down_ips=down_ips) if down_ips else status


def _of_both_types(ipv4: Status, ipv6: Status) -> Status:
    """The health of an address that is in both IPv4 and IPv6 pools.

    The address is available if it is available for at least one record type. If the two types differ in availability,
    the result keeps both statuses, and each pool uses the status for its own type.
    """
    if ipv4.steers_as(ipv6):
        is_only_ipv6_degraded = ipv6.health is Health.OK_ALERT and ipv4.health is not Health.OK_ALERT
        return ipv6 if is_only_ipv6_degraded else ipv4
    better = ipv4 if ipv4.anywhere.available else ipv6
    reasons = [Reason("for_type", type="A", cause=ipv4.reason), Reason("for_type", type="AAAA", cause=ipv6.reason)]
    health = Health.OK_ALERT if better.available else Health.EXCEPTIONAL
    return replace(better, health=health, reason=several(reasons), types=(("A", ipv4), ("AAAA", ipv6)))


def _host_health(host: Host, resolution: Resolution, ips: IpStatuses, unchecked: Status) -> Status:
    if resolution.failure:
        return _down(Reason("host_never_resolved", host=host.name, cause=resolution.failure))
    if not resolution.results:
        return replace(unchecked, reason=Reason("host_pending", host=host.name))
    checked = {ip: ips[ip] for ip in resolution.ips if ip in ips}
    troubles = _troubles(host, resolution, checked)
    if not troubles:
        return _representative(list(checked.values())) if checked else unchecked
    answered = [status for status in checked.values() if status.available and not status.lines]
    answered_failures = [status.reason for status in answered if status.health is Health.OK_ALERT][:1]

    def status_on(client_lines: Sequence[str]) -> Status:
        result = resolution.on(client_lines)
        assert result is not None, "the line default has a result"
        statuses_on_lines = {ip: checked[ip].on(client_lines) for ip in result.ips if ip in checked}
        cause = _why_down(host, result, statuses_on_lines)
        if cause:
            return replace(_down(cause), unsteady=any(status.unsteady for status in statuses_on_lines.values()))
        return Status(Health.OK_ALERT, True, several([*troubles, *answered_failures]))

    by_line = [status.lines for status in checked.values() if status.lines]
    return split_status([resolution.results, *by_line], status_on)


def _troubles(host: Host, resolution: Resolution, checked: IpStatuses) -> list[Reason]:
    """The problems of the host and its IP addresses on all lines, without duplicates."""
    troubles = []
    for _, result in resolution.results:
        if missing := why_without_ips(host, result):
            troubles.append(missing)
        elif result.failure:
            troubles.append(Reason("host_stale", host=host.name, cause=result.failure))
    down = {ip: status for ip, status in checked.items() if status.lines or not status.available}
    if down:
        troubles.append(Reason("ips_left_out", cause=_ips_down(down)))
    return list(dict.fromkeys(troubles))


def why_without_ips(host: Host, result: HostResult) -> Reason | None:
    """The fault of the host that the result shows: its name does not exist, or has no A record. Otherwise None.

    A missing AAAA record is not a fault, because many hosts have only IPv4.
    """
    if not result.exists:
        return Reason("host_missing", host=host.name)
    if not result.ips and host.type == "A":
        return Reason("host_without_address", host=host.name)
    return None


def why_unresolved(hosts: Sequence[Host], resolutions: Resolutions) -> Reason | None:
    """Why a host name has no IP address of any of these types; None if it has one, or is not looked up yet."""
    if any(resolutions.of(host).ips for host in hosts):
        return None
    host = hosts[0]
    resolution = resolutions.of(host)
    if resolution.failure:
        return Reason("host_never_resolved", host=host.name, cause=resolution.failure)
    result = resolution.on((DEFAULT,))
    return why_without_ips(host, result) if result else None


def _why_down(host: Host, result: HostResult, checked: IpStatuses) -> Reason | None:
    """Why the clients that get this result have no working IP address; None if they have one."""
    if missing := why_without_ips(host, result):
        return missing
    if checked and not any(status.available for status in checked.values()):
        return _ips_down(checked)
    return None


def _ips_down(statuses: IpStatuses) -> Reason:
    """A reason that lists up to MAX_NAMED_IPS of these IP addresses, sorted, and says why the first one is down."""
    ips = sorted(statuses)
    return Reason("at_addresses", addresses=tuple(ips[:MAX_NAMED_IPS]), cause=statuses[ips[0]].reason)


def _representative(statuses: Sequence[Status]) -> Status:
    """Selects one status to show when all IP addresses are up. A degraded status is preferred, then a status that comes
    from a check."""
    return min(statuses, key=lambda status: (status.health is not Health.OK_ALERT, status.reason == NOT_CHECKED))


def _down(reason: Reason) -> Status:
    return Status(Health.EXCEPTIONAL, False, reason)
