"""Warns when a name is deleted although the checks of other names ask for it."""

from collections.abc import Iterable, Iterator

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.errors import Problem
from trunkline.impact.typed_names import name_behind, typed_names
from trunkline.reasons.reason import Reason


def warn_of_former_names(before: Config, after: Config, deleted: Iterable[Key]) -> Iterator[Problem]:
    """Once the servers stop serving such a name, the checks fail on all of them."""
    keys = (key for kind, key in deleted if kind == AccessDomain.kind)
    domains = [before.access_domains[key] for key in keys if key in before.access_domains]
    kept = (after.monitors.get(monitor.name) for monitor in before.monitors_of(domains))
    hosts = {monitor.name: monitor.host for monitor in kept if isinstance(monitor, WebMonitor) and monitor.host}
    if not hosts:
        return
    former_names = {host_for(typed): typed for domain in domains for typed in typed_names(domain.name, before)}
    for monitor, host in hosts.items():
        name = former_names.get(host.partition(":")[0])
        if name is None or after.domains_named(name_behind(name, after)):
            continue
        if after.dependent_names([(WebMonitor.kind, monitor)]).get(AccessDomain.kind):
            yield Problem("", "", Reason("checks_ask_for_former_name", name=name, monitor=monitor))
