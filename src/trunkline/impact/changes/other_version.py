"""Finds the names whose users a change lets bypass the steering, by the other IP version."""

from collections.abc import Callable, Collection, Iterator
from functools import cache, partial

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.ip_versions import has_uneven_ipv6
from trunkline.documents.twin_lists import other_version
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.host_warnings import unsteered_type
from trunkline.documents.zones.zone import changed_names
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.changes.moved_names import is_edit
from trunkline.impact.changes.services import Service
from trunkline.impact.name_counts import names_of


def bypassed_keys(transition: Transition) -> Iterator[tuple[str, Service]]:
    """Each name and record type through which users newly bypass the steering, and how."""
    before = transition.before.state.config
    after = transition.after.state.config
    names = names_of(transition.keys if is_edit(transition) else ())
    names.update(_with_changed_records(transition.zones, before, after))
    find_before = _finder(before)
    find_after = _finder(after)
    for name in names:
        if bypasses := find_after(name):
            yield from bypasses - find_before(name)


def _with_changed_records(zones: Collection[str], before: Config, after: Config) -> Iterator[str]:
    """At least the steered names among those whose records have changed."""
    for name in zones if after.access_domains else ():
        if name in before.zones and name in after.zones:
            changed = changed_names(before.zones[name], after.zones[name], with_ttl=False)
            yield from map(to_text, changed) if len(changed) < len(after.access_domains) else after.answered_names


def _finder(config: Config) -> Callable[[str], set[tuple[str, Service]]]:
    is_uneven = cache(partial(has_uneven_ipv6, pools=config.pools, addresses=config.addresses))

    def bypasses_of(domain: AccessDomain) -> Iterator[tuple[str, Service]]:
        if other := other_version(domain, config):
            if domain.type == "A" and is_uneven(domain.settings, other.settings):
                yield other.key, Service.UNEVEN_IPV6
        elif record_type := unsteered_type(domain, config):
            yield f"{domain.name}/{record_type}", Service.NOT_STEERED

    return lambda name: {*bypasses_of(domain) for domain in config.domains_named(name) if domain.enabled}
