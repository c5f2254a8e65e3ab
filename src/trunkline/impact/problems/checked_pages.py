"""Says which page has failed, because the names that share its check may still work."""

from __future__ import annotations

from collections.abc import Mapping

from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.web.unexpected_status import named_servers
from trunkline.reasons.reason import Reason

_FAILURES_OF_ONE_SITE = ("http_", "certificate_", "tls_", "redirect", "hung_up", "no_answer")
"""The beginnings of reason codes. A refused connection or a drain concerns all names."""


def only_checked(failures: Mapping[str, Reason], config: Config) -> Reason | None:
    """The note for an outage with these causes, by address; None unless it includes names that no check asks for."""
    if not config.domains_of_public_name:
        return None
    failed = [name for name, cause in failures.items() if name in config.addresses and _may_spare_other_names(cause)]
    monitors = (config.monitors[reference.monitor] for name in failed for reference in config.addresses[name].monitors)
    web_monitors = [monitor for monitor in monitors if isinstance(monitor, WebMonitor)]
    hosts = {monitor.host.partition(":")[0] for monitor in web_monitors if monitor.host}
    pools = {pool for name in failed for pool in config.pools_of_address.get(name, ())}
    domains = (config.access_domains[key] for pool in pools for key in config.domains_of_pool.get(pool, ()))
    names = (name for domain in domains if domain.enabled for name in domain.public_names)
    if not web_monitors or all(host_for(name) in hosts for name in names):
        return None
    pages = {(monitor.host or "") + monitor.path.partition("?")[0] for monitor in web_monitors}  # a query may be secret
    return Reason("only_page_checked", pages=named_servers(pages))


def _may_spare_other_names(cause: Reason) -> bool:
    return any(code.startswith(_FAILURES_OF_ONE_SITE) for code in cause.codes)
