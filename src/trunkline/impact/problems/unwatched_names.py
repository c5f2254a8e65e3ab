"""Finds the names on shared pools that nothing asks for, and says where the others are asked for."""

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cache

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.health.web.shared_names import standing_for_themselves, web_tasks
from trunkline.impact.typed_names import typed_names
from trunkline.reasons.reason import Reason
from trunkline.scenarios.way_in import alias_of


def likely_names(name: str, config: Config) -> tuple[str, ...]:
    """What users type. If that is unknown, it is pay.example.com for pay.gtm.example.com, unless that name is taken."""
    known = typed_names(name, config)
    zone = config.zone_of(name)
    if known != (name,) or zone is None or name in config.domains_of_public_name:
        return known
    alias = alias_of(name, zone.name, "")
    is_taken = alias in config.domains_of_public_name or config.domains_named(alias)
    monitors = config.monitors_of(config.domains_named(name))
    hosts = (monitor.host for monitor in monitors if isinstance(monitor, WebMonitor) and monitor.host)
    is_checked = any(host.partition(":")[0] == host_for(name) for host in hosts)
    return (alias,) if alias and name != zone.name and not (is_taken or is_checked) else known


def unwatched_domains(config: Config) -> Iterator[AccessDomain]:
    """The enabled access domains without `public_names` that share addresses whose checks ask for another name.

    One that stands for itself counts only if users probably type another name.
    """
    enabled = [domain for domain in config.access_domains.values() if domain.enabled]
    tasks_of = cache(lambda pool_names: list(web_tasks(pool_names, config)))
    own_names = standing_for_themselves(config)
    users: Counter[str] = Counter()
    for pool_names, count in Counter(domain.settings.pool_names for domain in enabled).items():
        users.update({task.address: count for task, *_ in tasks_of(pool_names)})
    for domain in (domain for domain in enabled if not domain.public_names):
        checked = [hosts for task, hosts, *_ in tasks_of(domain.settings.pool_names) if users[task.address] > 1]
        likely = likely_names(domain.name, config) if checked else ()
        if checked and not (domain.key in own_names and domain.name in likely):
            own_hosts = set(map(host_for, (domain.name, *likely)))
            if any(own_hosts.isdisjoint(hosts) for hosts in checked):
                yield domain


def where_asked(domains: Iterable[AccessDomain], config: Config) -> Reason:
    """With which protocols and ports nodes ask for the shared names of these access domains."""
    pool_names = tuple({*domain.settings.pool_names for domain in domains})
    ways = set()
    for task, *_ in web_tasks(pool_names, config):
        protocol = "HTTPS" if isinstance(config.monitors[task.monitor], HttpsMonitor) else "HTTP"
        ways.add((protocol, task.port))
    if not ways:
        return Reason("names_not_asked")
    listed = tuple(Reason("protocol_at_port", protocol=protocol, port=port) for protocol, port in sorted(ways))
    return Reason("names_asked" if ways == {("HTTPS", 443)} else "names_asked_only", ways=listed)
