"""A site has the rule of a server: what was ordered for it, and all its addresses still have, holds for the machines
that join it. An order says itself that it is for a site, because a site may have only one machine."""

from collections.abc import Iterator, Sequence

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.drains.overlapping_drains import drains_of, with_only
from trunkline.documents.drains.server_orders import STATES, common_orders
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.sites import Site
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def has_site_orders(config: Config) -> bool:
    """Whether anything is ordered for a site. It is much quicker than finding the sites."""
    is_drained = any(drain.is_of_site for override in config.overrides.values() for drain in override.drains)
    return is_drained or any(planned.for_site for planned in config.maintenance.values())


def addresses_at(site: Site, config: Config) -> list[str]:
    """The addresses of all servers of the site."""
    return [address.name for server in config.sites.servers.get(site, ()) for address in server.addresses]


def site_orders(addresses: Sequence[str], config: Config, now: float) -> dict[str, Document]:
    """By kind, what all these addresses have as an order for their site."""
    orders: dict[str, Document] = {}
    for order in common_orders(addresses, config):
        drains = [drain for drain in drains_of(order, now).values() if drain.is_of_site]
        if isinstance(order, Override) and drains:
            orders[order.kind] = order.with_drains(drains).model_copy(update={"since": now})
        elif isinstance(order, Maintenance) and order.for_site:
            orders[order.kind] = order
    return orders


def trusted_by(team: str | None, addresses: Sequence[str], config: Config) -> list[str]:
    """The addresses whose orders pass to those of this team. No team moves the users of another."""
    return [name for name in addresses if config.addresses[name].team in (team, None)]


def inherited_from_sites(before: Config, after: Config, now: float) -> tuple[list[Document], list[Problem]]:
    """The new orders of the addresses that have joined a site, and warnings of what they get and what they miss."""
    orders = []
    reasons: list[Reason] = []
    for site in before.sites.servers:
        earlier = addresses_at(site, before)
        present = set(addresses_at(site, after))
        if not present and after.addresses.keys().isdisjoint(earlier):
            ending = site_orders(earlier, before, now)
            reasons += (Reason("site_order_ends", site=site.name, state=STATES[kind]) for kind in ending)
        joined = sorted(present.difference(earlier))
        if not joined:
            continue
        staying = [name for name in earlier if name in present]
        members, source = (staying, after) if staying else (earlier, before)
        inherited = list(_inherited(joined, after, members, source, now))
        orders += inherited
        reasons += (Reason("site_order_inherited", site=site.name, state=STATES[order.kind]) for order in inherited)
        result = after.changed(inherited, (), after.revision)
        ordered = {id for name in members for id in _order_ids(name, source, now)}
        missed = {kind for name in joined for kind, _ in ordered - _order_ids(name, result, now)}
        reasons += (Reason("site_order_missed", site=site.name, state=STATES[kind]) for kind in sorted(missed))
    return orders, [Problem("", "", reason) for reason in dict.fromkeys(reasons)]


def _inherited(
    joined: Sequence[str], after: Config, members: Sequence[str], source: Config, now: float
) -> Iterator[Document]:
    """What `joined` take over from the `members` in `source`. They keep their own drains and maintenance."""
    teams = {after.addresses[name].team for name in joined}
    by_team = {team: site_orders(trusted_by(team, members, source), source, now) for team in teams}
    for name in joined:
        for kind, order in by_team[after.addresses[name].team].items():
            own = after.of_kind(kind).get(name)
            own_drains = drains_of(own, now)
            if isinstance(own, Override) and own_drains:
                merged = with_only(own, (own_drains | drains_of(order, now)).values())
                if merged and merged != own:
                    yield merged
            elif not isinstance(own, Maintenance):
                yield order.model_copy(update={"name": name})


def _order_ids(name: str, config: Config, now: float) -> set[tuple[str, object]]:
    """The kind of each order that an address has for its site, with what tells it from others."""
    drains = drains_of(config.overrides.get(name), now).values()
    ids: set[tuple[str, object]] = {(Override.kind, drain.tag) for drain in drains if drain.is_of_site}
    planned = config.maintenance.get(name)
    if planned and planned.for_site:
        ids.add((Maintenance.kind, planned.schedule))
    return ids
