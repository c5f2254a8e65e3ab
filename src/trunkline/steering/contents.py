"""Describes access domains by the contents of their pools, in place of the pools' names.

After an import, each name has its own pools, although many have the same servers in the same order. Access domains with
equal contents always choose the same addresses, so what follows from a choice is computed for only one of them.
"""

from collections.abc import Hashable, Sequence
from operator import attrgetter
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain, SteeringSettings
from trunkline.documents.active_members import Owner, active_member
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.pool import Pool
from trunkline.steering.candidates import outside_key, ranking_of

_WITHOUT_EFFECT_ON_CHOICES = {
    "ttl",
    "fail_over_alone",
    "alert_mode",
    "alert_groups",
    "alert_events",
    *Document.model_fields,
}

_domain_fields = attrgetter(*sorted(SteeringSettings.model_fields.keys() - _WITHOUT_EFFECT_ON_CHOICES - {"pools"}))
_pool_fields = attrgetter(*sorted(Pool.model_fields.keys() - _WITHOUT_EFFECT_ON_CHOICES - {"addresses"}))
_pool_order = attrgetter("serial", "pool")
_address_order = attrgetter("serial", "address")


class PoolContent(NamedTuple):
    """A pool without its name."""

    settings: Hashable
    addresses: tuple[str, ...]


class Content(NamedTuple):
    """What decides the choices of an access domain, apart from the state of addresses and the names of pools."""

    settings: Hashable
    pools: tuple[PoolContent, ...]
    last_good: tuple[str, ...] | None


class Contents:
    """Finds the contents of the access domains of one configuration."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._pools: dict[str, PoolContent] = {}

    def of(self, domain: AccessDomain) -> tuple[Content, Sequence[str]]:
        """The content of an access domain, and the names of its pools in the same order."""
        refs = sorted(domain.pools, key=_pool_order)
        pool_names = [ref.pool for ref in refs]
        pools = tuple([self._of_pool(name) for name in pool_names])  # a list is faster than a generator
        members = tuple([(ref.weight, ref.lines) for ref in refs])
        settings = (
            _domain_fields(domain),
            members,
            self._stored_order(domain, pool_names),
            outside_key(domain, self._config),
        )
        stored = self._config.last_good.get(domain.key) if domain.all_down == "last_good" else None
        return Content(settings, pools, stored.addresses if stored else None), pool_names

    def _of_pool(self, name: str) -> PoolContent:
        content = self._pools.get(name)
        if content is None:
            pool = self._config.pools[name]
            refs = sorted(pool.addresses, key=_address_order)
            addresses = tuple([ref.address for ref in refs])
            members = tuple([(ref.weight, ref.lines) for ref in refs])
            content = PoolContent((_pool_fields(pool), members, self._stored_order(pool, addresses)), addresses)
            self._pools[name] = content
        return content

    def _stored_order(self, owner: Owner, members: Sequence[str]) -> Hashable:
        """The active member and the ranking of a list, with positions in place of names."""
        if not (self._config.active_members or self._config.rankings):
            return None
        positions: dict[str | None, int] = {name: position for position, name in enumerate(members)}
        position_of = positions.get
        orders = ranking_of(owner, self._config)
        ranking = tuple((order.line, position_of(order.active), *map(position_of, order.members)) for order in orders)
        return position_of(active_member(owner, self._config)), ranking
