"""The requests that show whether a site works for its users: those for shared names, and checks over HTTP or TLS."""

from collections.abc import Iterator
from functools import cache
from hashlib import sha256
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.grpc import GrpcMonitor
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.health.address_status import checked_endpoints, endpoint_of
from trunkline.health.assignment import assignment_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.resolution import Resolutions
from trunkline.health.web.shared_names import NameCheck, name_checks
from trunkline.results.checks import TaskState

Site = tuple[str, str, str]
"""A name, the access domain or monitor that asks for it, and a location, because each trusts its own authorities."""

_FIELDS_OF_PAGE = {"protocol", "host", "path", "method", "follow_redirects"}


class Visit(NamedTuple):
    """One location asks one machine for a name. The monitor of `task` judges certificates for `host`, if any.

    `domain` is the key of the access domain of a shared name; empty if the visit is the monitor's own check. `page`
    identifies what such a check asks for over HTTP. `stated` is the `page` of the access domain.
    """

    name: str
    domain: str
    task: Task
    endpoint: str
    location: str
    host: str
    page: str = ""
    stated: str = ""

    @property
    def check(self) -> NameCheck:
        """The request, for a shared name."""
        return NameCheck(self.name, self.domain, self.task, self.stated)

    @property
    def site(self) -> Site:
        """Equal for the visits that should get the same response."""
        return self.name, self.domain.rpartition("/")[0] or self.task.monitor, self.location

    @property
    def site_at_endpoint(self) -> Site:
        """Like `site`, for what each server may treat in its own way."""
        return self.name, f"at {self.endpoint}", self.location

    @property
    def checked_page(self) -> Site:
        """Equal for the checks that should get the same status. A mistyped path is not compared with the former."""
        return self.name, f"{self.page}:{self.task.port}", self.location

    @property
    def request(self) -> tuple[object, ...]:
        """Stays the same when objects are renamed, copied or shared."""
        name = self.name if self.domain else self.host
        return name, self.endpoint, self.task.ip, self.task.port, self.location


def find_visits(config: Config, location: str, resolutions: Resolutions) -> dict[Visit, str]:
    """All visits whose results the node at `location` learns, each with the name of its server."""
    visits = [*_of_shared_names(config, location), *_of_monitors(config, location, resolutions)]
    return {visit: config.servers.of(visit.task.address).name for visit in visits}


def visit_of(report: Report, config: Config) -> Visit:
    """The visit whose result this report is, as far as its certificate is concerned."""
    host = _judged_name(config.monitors[report.task.monitor], config)
    endpoint = endpoint_of(report.task, config) or ""
    return Visit(host or endpoint, "", report.task, endpoint, report.place, host)


def reports_of_up(task: Task, health: HealthState, now: float) -> list[Report]:
    """The reports that count and find the task up."""
    return [report for report, counts in health.reports_on(task, now) if counts and report.state is TaskState.OK]


def _of_shared_names(config: Config, location: str) -> Iterator[Visit]:
    for checks in name_checks(config).values():
        for name, domain, task, stated in checks:
            # An endpoint that only other locations check may be private to their networks.
            target = assignment_of(task, config, location) or config.addresses[task.address]
            monitor = config.monitors[task.monitor]
            yield Visit(name, domain, task, target.endpoint, location, _judged_name(monitor, config), stated=stated)


def _of_monitors(config: Config, own_location: str, resolutions: Resolutions) -> Iterator[Visit]:
    """A check without a host stands for the first name of its address, as one monitor may check unrelated sites."""

    @cache
    def first_name(pools: tuple[str, ...]) -> str:
        key = min((key for pool in pools for key in config.domains_of_pool.get(pool, ())), default="")
        domain = config.access_domains.get(key)
        return next(iter(domain.public_names), domain.name) if domain else ""

    for monitor in filter(_sees_status_or_certificate, config.monitors.values()):
        host = _judged_name(monitor, config)
        page = _page_of(monitor)
        locations = monitor.places or config.locations | {own_location}
        addresses = (config.addresses[name] for name in config.addresses_of_monitor.get(monitor.name, ()))
        for address in addresses:
            name = host or _host_of(monitor) or first_name(tuple(config.pools_of_address.get(address.name, ())))
            for task, endpoint in checked_endpoints(address, config, resolutions).items():
                for location in locations if address.enabled and task.monitor == monitor.name else ():
                    yield Visit(name or endpoint, "", task, endpoint, location, host, page)


def _sees_status_or_certificate(monitor: Monitor) -> bool:
    return monitor.tls if isinstance(monitor, TcpMonitor | GrpcMonitor) else isinstance(monitor, WebMonitor)


def _page_of(monitor: Monitor) -> str:
    """It is a digest, because it is saved, and a query may be secret."""
    if not isinstance(monitor, WebMonitor):
        return ""
    return sha256(monitor.model_dump_json(include=_FIELDS_OF_PAGE).encode()).hexdigest()[:12]


def _host_of(monitor: Monitor) -> str:
    host = monitor.host if isinstance(monitor, WebMonitor | GrpcMonitor) else None
    return (host or "").partition(":")[0]


def _judged_name(monitor: Monitor, config: Config) -> str:
    """The name for which a monitor judges certificates as browsers do, if any. A host that stands for a wildcard gives
    that wildcard."""
    host = _host_of(monitor)
    if isinstance(monitor, TlsMonitor):
        sends_name = monitor.sni if isinstance(monitor, HttpsMonitor) else True
        host = (monitor.tls_name or host) if sends_name and not monitor.ca_certificate else ""
    label, _, parent = host.partition(".")
    wildcard = f"*.{parent}"
    is_invented = label == "any" and (wildcard in config.domains_of_public_name or config.domains_named(wildcard))
    return wildcard if is_invented else host
