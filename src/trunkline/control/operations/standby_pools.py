"""A pool either divides users or has standbys. To do both for a line or site, its standbys move to a second pool."""

from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import chain, count, takewhile

from trunkline.control.writes.site_pools import pools_by_site
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.pool import Pool
from trunkline.documents.reference import AddressReference, Judgement
from trunkline.lines.catalogue import DEFAULT, canonical
from trunkline.policies import find_policy

MAX_STEM_LENGTH = 110


def separate_standbys(pools: Iterable[Pool], is_wanted: Callable[[set[str]], bool], config: Config) -> list[Document]:
    """The changed objects, if the sequences among the pools keep only their line's own servers, as round_robin.

    That is done where servers of other lines follow these, and if it `is_wanted` for their addresses.
    """
    changed: dict[str, Pool] = {}
    domains: dict[str, AccessDomain] = {}
    for pool in pools:
        if not (_is_sequence(pool) and pool.sequence_mode == "preemptive" and pool.judgement == Judgement.ANY_OK):
            continue
        users = [config.access_domains[key] for key in config.domains_of_pool.get(pool.name, ())]
        members = _ordered(pool)
        own = _own_members(pool, users, config)
        if not (0 < len(own) < len(members) and is_wanted({ref.address for ref in own})):
            continue
        stem = f"{pool.name[:MAX_STEM_LENGTH]} standby"
        names = chain([stem], (f"{stem} {number}" for number in count(2)))
        name = next(name for name in names if name not in config.pools and name not in changed)
        changed[pool.name] = pool.model_copy(update={"policy": "round_robin", "addresses": own})
        changed[name] = pool.model_copy(update={"name": name, "addresses": members[len(own) :]})
        domains |= {user.key: _with_standby(domains.get(user.key, user), pool.name, name) for user in users}
    return [*changed.values(), *domains.values()]


def first_pools(domain: AccessDomain, config: Config) -> set[str]:
    """The pools that the users of a site, or of a line other than `default`, get first."""
    if by_site := pools_by_site(domain, config):
        return {pools[0].name for pools in by_site.values()}
    references = sorted(domain.pools, key=lambda ref: -ref.serial) if find_policy(domain.policy).by_line else []
    by_line = {line: ref.pool for ref in references for line in ref.lines}
    return {pool for line, pool in by_line.items() if line != DEFAULT}


def own_addresses(pool: Pool, domain: AccessDomain, config: Config) -> set[str]:
    """The addresses of a pool, without its standbys from other lines or sites."""
    own = _own_members(pool, [domain], config) if _is_sequence(pool) else ()
    return {ref.address for ref in own or pool.addresses}


def pool_of_standbys(lines: Collection[str], domain: AccessDomain, config: Config) -> Pool | None:
    """The first pool of exactly these lines, if it is a sequence that begins with a server of another line."""
    firsts = first_pools(domain, config) if lines else set()
    for ref in domain.pools:
        pool = config.pools[ref.pool]
        if pool.name in firsts and _is_sequence(pool) and {*map(canonical, ref.lines)} == {*map(canonical, lines)}:
            others = (own_addresses(config.pools[name], domain, config) for name in firsts - {pool.name})
            if pool.addresses and _ordered(pool)[0].address in chain.from_iterable(others):
                return pool
    return None


def pools_of_retired_sites(removed: Collection[str], domains: Iterable[AccessDomain], config: Config) -> set[str]:
    """The pools of the sites that have nothing but standbys from other sites without the `removed` addresses. A pool
    stays if any access domain uses it in another way."""
    retired: set[str] = set()
    retired_for: dict[object, set[str]] = {}
    for domain in {domain.settings: domain for domain in domains}.values():
        by_site = pools_by_site(domain, config)
        own = {site: own_addresses(pools[0], domain, config) for site, pools in by_site.items()}
        at_any_site = set(removed).union(*own.values())
        for site, pools in by_site.items():
            members = {ref.address for pool in pools for ref in pool.addresses}
            if own[site].issubset(removed) and members <= at_any_site:
                retired_for.setdefault(domain.settings, set()).update(pool.name for pool in pools)
    for name in set(chain.from_iterable(retired_for.values())):
        users = (config.access_domains[key] for key in config.domains_of_pool[name])
        if all(name in retired_for.get(user.settings, ()) for user in users):
            retired.add(name)
    return retired


def _own_members(pool: Pool, users: Sequence[AccessDomain], config: Config) -> tuple[AddressReference, ...]:
    """The members before the first that is there for another line; none unless the pool is the first of a line."""
    others: set[str] = set()
    for domain in {user.settings: user for user in users}.values():
        pools = first_pools(domain, config)
        if pool.name not in pools:
            return ()
        for other in (config.pools[name] for name in pools - {pool.name}):
            others.update(ref.address for ref in (_ordered(other)[:1] if _is_sequence(other) else other.addresses))
    members = _ordered(pool)
    return *members[:1], *takewhile(lambda ref: ref.address not in others, members[1:])


def _is_sequence(pool: Pool) -> bool:
    return find_policy(pool.policy).keeps_active


def _ordered(pool: Pool) -> tuple[AddressReference, ...]:
    return tuple(sorted(pool.addresses, key=lambda ref: ref.serial))


def _with_standby(domain: AccessDomain, pool: str, standby: str) -> AccessDomain:
    serial = next(ref.serial for ref in domain.pools if ref.pool == pool)
    references = []
    for ref in domain.pools:
        references.append(ref.model_copy(update={"serial": ref.serial + 1}) if ref.serial > serial else ref)
        if ref.pool == pool:
            references.append(ref.model_copy(update={"pool": standby, "serial": serial + 1}))
    return domain.model_copy(update={"pools": tuple(references)})
