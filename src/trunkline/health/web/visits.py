"""The requests that show whether a site works for its users: those for shared names, and the checks over TLS."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.health.address_status import checked_endpoints, endpoint_of
from trunkline.health.assignment import assignment_of
from trunkline.health.observation import Report, Task
from trunkline.health.resolution import Resolutions
from trunkline.health.web.shared_names import NameCheck, name_checks

Site = tuple[str, str, str]
"""A name, the access domain or monitor that asks for it, and a location, because each trusts its own authorities."""


class Visit(NamedTuple):
    """One location asks one machine for a name. `host` is the name that the monitor of `task` asks for.

    `domain` is the key of the access domain of a shared name; empty if the visit is the monitor's own check.
    """

    name: str
    domain: str
    task: Task
    endpoint: str
    location: str
    host: str

    @property
    def check(self) -> NameCheck:
        """The request, for a shared name."""
        return NameCheck(self.name, self.domain, self.task)

    @property
    def site(self) -> Site:
        """Equal for the visits that should get the same response."""
        return self.name, self.domain.rpartition("/")[0] or self.task.monitor, self.location

    @property
    def request(self) -> tuple[object, ...]:
        """Stays the same when objects are renamed, copied or shared."""
        return self.name, self.endpoint, self.task.ip, self.task.port, self.location


def find_visits(config: Config, location: str, resolutions: Resolutions) -> dict[Visit, str]:
    """All visits whose results the node at `location` learns, each with the name of its server."""
    visits = [*_of_shared_names(config, location), *_of_monitors(config, location, resolutions)]
    return {visit: config.servers.of(visit.task.address).name for visit in visits}


def visit_of(report: Report, config: Config) -> Visit:
    """The visit whose result this report is."""
    monitor = config.monitors[report.task.monitor]
    host = _judged_name(monitor, config) if isinstance(monitor, WebMonitor) else ""
    endpoint = endpoint_of(report.task, config) or ""
    return Visit(host or endpoint, "", report.task, endpoint, report.place, host)


def _of_shared_names(config: Config, location: str) -> Iterator[Visit]:
    for checks in name_checks(config).values():
        for name, domain, task in checks:
            # An endpoint that only other locations check may be private to their networks.
            target = assignment_of(task, config, location) or config.addresses[task.address]
            monitor = config.monitors[task.monitor]
            assert isinstance(monitor, WebMonitor)
            yield Visit(name, domain, task, target.endpoint, location, _judged_name(monitor, config))


def _of_monitors(config: Config, own_location: str, resolutions: Resolutions) -> Iterator[Visit]:
    for monitor in config.monitors.values():
        if not (isinstance(monitor, WebMonitor) and (isinstance(monitor, HttpsMonitor) or monitor.follow_redirects)):
            continue
        host = _judged_name(monitor, config)
        locations = monitor.places or config.locations | {own_location}
        addresses = (config.addresses[name] for name in config.addresses_of_monitor.get(monitor.name, ()))
        for address in addresses:
            for task, endpoint in checked_endpoints(address, config, resolutions).items():
                if address.enabled and task.monitor == monitor.name:
                    yield from (Visit(host or endpoint, "", task, endpoint, location, host) for location in locations)


def _judged_name(monitor: WebMonitor, config: Config) -> str:
    """The name for which a monitor judges certificates as browsers do, if any. A host that stands for a wildcard gives
    that wildcard."""
    host = (monitor.host or "").partition(":")[0]
    if isinstance(monitor, HttpsMonitor):
        host = (monitor.tls_name or host) if monitor.sni and not monitor.ca_certificate else ""
    label, _, parent = host.partition(".")
    wildcard = f"*.{parent}"
    is_invented = label == "any" and (wildcard in config.domains_of_public_name or config.domains_named(wildcard))
    return wildcard if is_invented else host
