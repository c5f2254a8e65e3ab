"""Sites that work on no server, and names of which nobody would learn that they fail."""

from collections.abc import Iterable, Set
from itertools import islice

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.sharing import MAX_NAMES
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.values.ip_text import is_address
from trunkline.health.web.advice import remedy_for_all_servers, state_page
from trunkline.health.web.shared_names import NO_WEB_SITE
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.unexpected_status import named_servers
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown, set_command
from trunkline.impact.problems.unwatched_names import likely_names, unwatched_domains
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
from trunkline.results.doctor import FieldChange


def fails_everywhere(installation: Installation) -> Findings:
    """Faults of shared names and certificates that all servers have, and that may be meant to last."""
    for name, symptom, cause, _ in installation.sites.failing:
        summary = Reason("gap_fails_everywhere", name=name, cause=cause)
        yield Finding(f"{name}:{symptom}", summary, remedy_for_all_servers(name, symptom))


def no_web_site(installation: Installation) -> Findings:
    """Shared names that no server has ever served."""
    config = installation.config
    for name, symptom, cause, _ in installation.sites.never_served:
        if symptom is Symptom.CLIENT_ERROR:
            continue
        summary = Reason("gap_no_web_site", name=name, cause=cause)
        domains = [config.access_domains[key] for key in config.domains_of_public_name.get(name, ())]
        if not name.startswith("*"):
            yield Finding(name, summary, Reason("set_up_web_site", name=name, advice=state_page(name)))
        elif domains and all(domain.public_names == (name,) for domain in domains):
            command = set_command("domain", domains[0].name, public_names=[name, name.replace("*", "SITE")])
            yield Finding(name, Reason("gap_wildcard_unwatched", name=name), Reason("list_real_names"), [command])
    for name, cause in sorted(installation.sites.unseen.items()):
        yield Unknown(Reason("unchecked_shared_name", name=name, cause=cause), name)


def page_proves_nothing(installation: Installation) -> Findings:
    """Names whose home page has always had a 4xx, as from a proxy. If users type another name, that is the gap."""
    config = installation.config
    for name, symptom, cause, _ in installation.sites.never_served:
        is_typed = name in config.domains_of_public_name or name in likely_names(name, config)
        if symptom is Symptom.CLIENT_ERROR and is_typed:
            summary = Reason("gap_page_proves_nothing", name=name, cause=cause)
            yield Finding(name, summary, state_page(name))


def unwatched_names(installation: Installation) -> Findings:
    """Names on shared pools for which no server is asked. Those on the same pools are one gap."""
    config = installation.config
    domains = unwatched_domains(config)
    for names in _by_pools(islice(domains, MAX_NAMES), config):
        summary = Reason("gap_unwatched_names", names=named_servers(likely_names(name, config)[0] for name in names))
        remedy = Reason("close_unwatched_names", name=likely_names(names[0], config)[0])
        command = f"trunkline share --pools-of {shell_arguments(names[0])} {shell_arguments(*names)}"
        yield Finding(names[0], summary, remedy, [command])
    if next(domains, None):
        yield Unknown(Reason("unchecked_unwatched_names", count=MAX_NAMES))


def _by_pools(domains: Iterable[AccessDomain], config: Config) -> Iterable[list[str]]:
    """The names of these access domains, in groups that have the same pools."""
    groups: dict[frozenset[str], list[str]] = {}
    for name in sorted({domain.name for domain in domains}):
        pools = frozenset(pool.name for pool in config.pools_of(config.domains_named(name)))
        groups.setdefault(pools, []).append(name)
    return groups.values()


def check_of_other_name(installation: Installation) -> Findings:
    """Monitors that ask for a name which no access domain has, as after that name was deleted."""
    config = installation.config
    public_hosts = set(map(host_for, config.domains_of_public_name))
    for name, monitor in sorted(config.monitors.items()) if public_hosts else ():
        if not (isinstance(monitor, WebMonitor) and monitor.host):
            continue
        host, colon, port = monitor.host.partition(":")
        if host in public_hosts or "." not in host or is_address(host):
            continue
        names = _names_without(host, monitor, config)
        if not names:
            continue
        best = min(names, key=lambda typed: (typed not in installation.sites.working, "*" in typed, typed))
        fields: dict[str, object] = {"host": f"{host_for(best)}{colon}{port}"}
        if isinstance(monitor, HttpsMonitor) and monitor.tls_name == host:
            fields["tls_name"] = host_for(best)
        summary = Reason("gap_check_of_other_name", monitor=name, name=host)
        yield Finding(name, summary, Reason("close_check_of_other_name"), [FieldChange(monitor.kind, name, fields)])


def _names_without(host: str, monitor: WebMonitor, config: Config) -> list[str]:
    """The public names that depend on a monitor; none if the host is the name of one of its access domains."""
    keys = config.dependent_names([(monitor.kind, monitor.name)]).get(AccessDomain.kind, ())
    domains = [config.access_domains[key] for key in keys]
    own_names = (name for domain in domains for name in (domain.name, *likely_names(domain.name, config)))
    if host in map(host_for, own_names):
        return []
    return [name for domain in domains if domain.enabled for name in domain.public_names if host_for(name)]


def possible_gaps(installation: Installation) -> Set[str]:
    """The gaps that can be accepted before this node has found them, because another node may ask sooner."""
    names = *installation.config.domains_of_public_name, *installation.sites.unseen, *installation.sites.working
    return installation.sites.acceptable | {f"{NO_WEB_SITE}:{name}" for name in names}
