"""Remembers the answers that stay in caches for longer than the present configuration shows: their TTL was lowered,
or their name has stopped using the server. A drain waits for them."""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, differences
from trunkline.documents.pool import Address, Pool
from trunkline.runtime.memory import Latest


class FormerTtl(NamedTuple):
    """When the last answer with a TTL expires, in seconds since the epoch."""

    expires: float = 0.0
    ttl: int = 0


class SavedTtls(NamedTuple):
    """By endpoint. With `present`, the next process finds the changes that this one did not see or could not save."""

    former: Mapping[str, FormerTtl]
    present: Mapping[str, int]


NO_TTLS = SavedTtls({}, {})


class FormerTtls:
    """The times are those at which this node's answers changed, which may be long after the write."""

    def __init__(self) -> None:
        self._config = Config()
        self._present = Latest[Mapping[str, int]]()
        self._former: Mapping[str, FormerTtl] = {}
        self._before_start: Mapping[str, int] = {}

    def of(self, address: Address) -> FormerTtl:
        """The former answer with this endpoint that expires last."""
        return self._former.get(address.endpoint, FormerTtl())

    def load(self, saved: SavedTtls) -> None:
        """Continues from the last process."""
        self._former, self._before_start = saved

    def saved(self) -> SavedTtls:
        """What to save; may be called from another thread."""
        config = self._config
        basis = config.access_domains, config.pools, config.addresses
        present = self._before_start or self._present.of(
            basis, lambda: _longest_ttls(config.access_domains.values(), config)
        )
        return SavedTtls(self._former, present)

    def note(self, config: Config, now: float) -> None:
        """Called when the engine has begun to answer from this configuration."""
        former = {endpoint: last for endpoint, last in self._former.items() if last.expires > now}
        for endpoint, last in self._ended(config, now):
            former[endpoint] = max(last, former.get(endpoint, last))
        self._former = former
        self._config = config
        self._before_start = {}

    def _ended(self, after: Config, now: float) -> Iterator[tuple[str, FormerTtl]]:
        before = self._config
        present = _longest_ttls(after.access_domains.values(), after) if self._before_start else {}
        ended = {endpoint: ttl for endpoint, ttl in self._before_start.items() if ttl > present.get(endpoint, 0)}
        if before.addresses:
            ended = _longest_ttls(_shortened(before, after), before)
        yield from ((endpoint, FormerTtl(now + ttl, ttl)) for endpoint, ttl in ended.items())
        for _, name in differences(before, after, [Address.kind]) if before.addresses else ():
            old = before.addresses.get(name)
            new = after.addresses.get(name)
            if old and new and old.endpoint != new.endpoint:  # it may be the same machine
                ttl = ended.get(old.endpoint, 0)
                yield new.endpoint, max(self.of(old), FormerTtl(now + ttl, ttl))


def _shortened(before: Config, after: Config) -> Iterator[AccessDomain]:
    """The former versions of the access domains that have a lower TTL, or may have lost an address."""
    for kind, key in differences(before, after, [AccessDomain.kind, Pool.kind]):
        if kind == Pool.kind and _members(key, before) - _members(key, after):
            yield from (before.access_domains[user] for user in before.domains_of_pool.get(key, ()))
        elif kind == AccessDomain.kind and (old := before.access_domains.get(key)):
            new = after.access_domains.get(key)
            if new is None or not new.enabled or new.ttl < old.ttl or new.pools != old.pools:
                yield old


def _members(pool: str, config: Config) -> set[str]:
    return {ref.address for ref in config.pools[pool].addresses} if pool in config.pools else set()


def _longest_ttls(domains: Iterable[AccessDomain], config: Config) -> dict[str, int]:
    """For each endpoint of these access domains, the largest of their TTLs."""
    distinct = {domain.settings for domain in domains}
    pools = {(settings.ttl, pool) for settings in distinct if settings.enabled for pool in settings.pool_names}
    members = ((config.addresses.get(name), ttl) for ttl, pool in sorted(pools) for name in _members(pool, config))
    return {address.endpoint: ttl for address, ttl in members if address}
