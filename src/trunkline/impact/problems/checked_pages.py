"""Says which page has failed, because the names that share its check may still work."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.outlook import is_response
from trunkline.health.web.unexpected_status import named_servers
from trunkline.impact.typed_names import typed_names
from trunkline.reasons.reason import Reason

_FAILURES_OF_ONE_SITE = ("http_", "certificate_", "tls_", "redirect", "hung_up", "no_answer")
"""The beginnings of reason codes. A refused connection or a drain concerns all names."""


def only_checked(failures: Mapping[str, Reason], config: Config) -> Reason | None:
    """The note for an outage with these causes, by address; None unless it includes names that no check asks for."""
    if not config.domains_of_public_name:
        return None
    failed = [name for name, cause in failures.items() if name in config.addresses and _may_spare_other_names(cause)]
    web_monitors = _web_monitors(failed, config)
    hosts = _hosts_of(web_monitors)
    pools = {pool for name in failed for pool in config.pools_of_address.get(name, ())}
    domains = (config.access_domains[key] for pool in pools for key in config.domains_of_pool.get(pool, ()))
    names = (name for domain in domains if domain.enabled for name in domain.public_names)
    if not web_monitors or all(host_for(name) in hosts for name in names):
        return None
    pages = {(monitor.host or "") + monitor.path.partition("?")[0] for monitor in web_monitors}  # a query may be secret
    return Reason("only_page_checked", pages=named_servers(pages))


def uncertain_names(names: Collection[str], failures: Mapping[str, Reason], config: Config) -> Reason | None:
    """Such as "www.example.com and perhaps 4 more names", for names that have no working server. None unless their
    servers still respond, and the failed checks ask for only some of the names."""
    if len(names) < 2 or not config.domains_of_public_name:
        return None
    if not all(is_response(cause) and "page_fails" not in cause.codes for cause in failures.values()):
        return None
    hosts = _hosts_of(_web_monitors(filter(config.addresses.__contains__, failures), config))
    checked = {name: typed for name in names for typed in typed_names(name, config) if host_for(typed) in hosts}
    if not 0 < len(checked) < len(names):
        return None
    more = len(checked) - 1 or None
    return Reason("name_and_perhaps_more", name=min(checked.values()), more=more, count=len(names) - len(checked))


def asks_for_other_site(address: str, cause: Reason, revision: int, config: Config) -> bool:
    """Whether the checks of an address fail since this revision changed them, and ask for none of its names."""
    revisions = {config.revisions.get(("monitor", ref.monitor)) for ref in config.addresses[address].monitors}
    return revisions == {revision} and _may_spare_other_names(cause) and has_only_foreign_checks(address, config)


def foreign_check(addresses: Iterable[str], revision: int | None, config: Config) -> Reason:
    """Why the failure of these addresses proves no outage. It names no host if the check is already corrected."""
    known = filter(config.addresses.__contains__, addresses)
    foreign = (name for name in known if has_only_foreign_checks(name, config))
    hosts = _hosts_of(_web_monitors(foreign, config))
    return Reason("check_of_foreign_name", revision=revision, host=min(hosts)) if hosts else Reason("report_unproven")


def has_only_foreign_checks(address: str, config: Config) -> bool:
    """Whether each check of an address asks for a host that is none of its names."""
    monitors = [monitor for monitor in _web_monitors([address], config) if monitor.host]
    if len(monitors) < len(config.addresses[address].monitors):
        return False
    keys = (key for pool in config.pools_of_address.get(address, ()) for key in config.domains_of_pool.get(pool, ()))
    names = (config.access_domains[key].name for key in keys)
    own_hosts = (host_for(typed) for name in names for typed in (name, *typed_names(name, config)))
    return _hosts_of(monitors).isdisjoint(own_hosts)


def _web_monitors(addresses: Iterable[str], config: Config) -> list[WebMonitor]:
    monitors = (config.monitors[ref.monitor] for name in addresses for ref in config.addresses[name].monitors)
    return [monitor for monitor in monitors if isinstance(monitor, WebMonitor)]


def _hosts_of(monitors: Iterable[WebMonitor]) -> set[str]:
    return {monitor.host.partition(":")[0] for monitor in monitors if monitor.host}


def _may_spare_other_names(cause: Reason) -> bool:
    return any(code.startswith(_FAILURES_OF_ONE_SITE) for code in cause.codes)
