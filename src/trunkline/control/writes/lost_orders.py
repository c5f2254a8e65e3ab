"""Finds the drains and maintenance whose loss is harm, because somebody may rely on them to work on a machine.

These are the orders of other people. Authors may change and end their own. But an address has only one plan, so a
further one may replace the plan of a site or a series without anybody meaning that.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from trunkline.control.listing import listing
from trunkline.documents.config import Config, Key
from trunkline.documents.drains.overlapping_drains import drains_of
from trunkline.documents.drains.site_orders import addresses_at
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.impact.changes.safeguards import Safeguard, Safeguards
from trunkline.reasons.reason import Reason


class _Loss(NamedTuple):
    """An order that ends. `code` is that of the sentence about it."""

    code: str
    by: str
    why: str
    is_plan_of_site: bool = False


def lost_orders(before: Config, after: Config, keys: Iterable[Key], author: str, now: float) -> Safeguards:
    """What `author` loses by changing the objects with these keys. The orders of deleted addresses do not count."""
    addresses: defaultdict[_Loss, set[str]] = defaultdict(set)
    for kind, name in keys:
        if kind in (Override.kind, Maintenance.kind) and name in before.of_kind(kind) and name in after.addresses:
            find_losses = _lost_drains if kind == Override.kind else _lost_plan
            for loss in find_losses(name, before, after, author, now):
                addresses[loss].add(name)
    return {
        Safeguard("no_order", repr((*loss, sorted(names)))): _describe(loss, names, before)
        for loss, names in addresses.items()
    }


def _lost_drains(name: str, before: Config, after: Config, author: str, now: float) -> Iterator[_Loss]:
    lasting = drains_of(after.overrides.get(name), now)
    for id, drain in drains_of(before.overrides[name], now).items():
        is_prolonged = any(id.tag and other.tag == id.tag and new.ends > drain.ends for other, new in lasting.items())
        if drain.by != author and id._replace(repetition=0) not in lasting and not is_prolonged:
            yield _Loss("ends_other_drain", drain.by, drain.reason)


def _lost_plan(name: str, before: Config, after: Config, author: str, now: float) -> Iterator[_Loss]:
    old = before.maintenance[name]
    new = after.maintenance.get(name)
    if old.by == author and not (new and _displaces(new, old)):
        return
    if new is None or (new.schedule, new.by, new.for_site) != (old.schedule, old.by, old.for_site):
        yield _Loss("ends_series" if old.repeat else "ends_maintenance", old.by, old.reason, old.for_site)
    elif next(new.occurrences(now), None) != next(old.occurrences(now), None):
        yield _Loss("ends_maintenance", old.by, old.reason, old.for_site)


def _displaces(new: Maintenance, old: Maintenance) -> bool:
    """Whether `new` is a plan of another sort than the plan of a site or the series that it replaces."""
    if old.for_site != new.for_site:
        return old.for_site or bool(old.repeat)
    return bool(old.repeat) and not new.repeat


def _describe(loss: _Loss, addresses: Collection[str], config: Config) -> Reason:
    servers = config.servers.names(addresses)
    author = Reason("drain_author", by=loss.by, why=loss.why)
    sites = config.sites.servers if loss.is_plan_of_site else ()
    site = next((site.name for site in sites if set(addresses_at(site, config)).intersection(addresses)), None)
    return listing(loss.code, servers, author=author, site=site)
