"""The changes of an existing server: its IP addresses, its share, and its removal. Each covers all its names."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.listing import listing
from trunkline.control.lookup import domains_using, find_server, pools_using
from trunkline.control.operations.standby_pools import first_pools, pools_of_retired_sites, separate_standbys
from trunkline.control.other_ways import MAX_NAMED_RECORDS, records_with
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.editing.per_cent import pool_with_share, with_share
from trunkline.documents.editing.server_requests import ChangeServer, RemoveServer
from trunkline.documents.editing.unused import left_unused
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.node_documents import ActiveMember, Ranking, list_name
from trunkline.documents.pool import Address, Pool
from trunkline.documents.servers import Server
from trunkline.documents.sites import Site
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.errors import DocumentError, Problem
from trunkline.health.status import Status
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


def change_server(request: ChangeServer, teams: Collection[str]) -> ConfigChange:
    """The addresses keep their names, and so their drains and maintenance."""

    def derive(present: Config) -> Draft:
        server = find_server(present, request.name, teams)
        moves = _new_endpoints(request, server, present)
        addresses = [moved(address, moves) for address in _switched(server, enabled=request.enabled)]
        changed: list[Document] = [*addresses]
        warnings = [*_warn_of_records(moves, present)]
        if request.enabled and (left := [address.name for address in addresses if not address.enabled]):
            warnings.append(Problem("", "", listing("part_stays_disabled", left, name=server.name)))
        if request.share:
            names = {address.name for address in server.addresses}
            pools = pools_using(names, present)
            separated = separate_standbys(pools, lambda own: bool(own & names and own - names), present)
            config = present.changed(separated, (), present.revision)
            lists = list(_lists_with_share(names, request.share, config))
            warnings += (Problem("", "", reason) for reason in check_share(server.name, names, lists, config))
            changed += latest([*separated, *lists])
        return Draft(carried_over=changed, warnings=tuple(warnings))

    return ConfigChange(derive, reason=str(Reason("change_server_changed", name=request.name)), covers_all=True)


def _new_endpoints(request: ChangeServer, server: Server, config: Config) -> dict[str, str]:
    """The new endpoint for each that is replaced."""
    owners = {address.endpoint: address.name for address in config.addresses.values()}
    names = {address.name for address in server.addresses}
    present = {address.endpoint for address in server.addresses}
    pools = (pool.name for pool in pools_using(names, config))
    domains = {domain.settings: domain for domain in domains_using(pools, config)}.values()
    answered_together = [{address.endpoint for address in config.addresses_of([domain])} for domain in domains]
    moves: dict[str, str] = {}
    for new in sorted(set(request.endpoints), key=lambda endpoint: (endpoint in present, endpoint)):
        replaceable = present - {*request.endpoints, *moves}
        candidates = sorted(old for old in replaceable if endpoint_type(old) == endpoint_type(new))
        beside = [old for old in candidates if any({old, new} <= endpoints for endpoints in answered_together)]
        if new in present:  # a part of the server has moved, and the rest follows
            is_only = sum(endpoint_type(other) == endpoint_type(new) for other in set(request.endpoints)) == 1
            if beside or (candidates and not is_only):
                raise refusal(Reason("endpoints_not_listed", name=server.name, names=tuple(candidates)))
        elif new in owners and (beside or (server.is_named and config.servers.of(owners[new]).is_named)):
            raise refusal(Reason("endpoint_of_other_server", endpoint=new, name=config.servers.of(owners[new]).name))
        elif not candidates:
            raise refusal(Reason("no_endpoint_to_replace", name=server.name, endpoint=new))
        elif len(candidates) > 1:
            raise refusal(Reason("several_endpoints_to_replace", endpoint=new, names=tuple(candidates)))
        moves |= dict.fromkeys(candidates, new)
    return moves


def _switched(server: Server, *, enabled: bool | None) -> Iterator[Address]:
    """Enabling a server takes back its disabling: the addresses that were disabled before stay so."""
    is_disabled = not any(address.enabled for address in server.addresses)
    has_unmarked = any(not (address.enabled or address.stays_disabled) for address in server.addresses)
    for address in server.addresses:
        if enabled:
            stays = address.stays_disabled and has_unmarked
            yield address.model_copy(update={"enabled": not stays, "stays_disabled": False})
        elif enabled is None or is_disabled:
            yield address
        else:
            yield address.model_copy(update={"enabled": False, "stays_disabled": not address.enabled})


def moved(address: Address, moves: Mapping[str, str]) -> Address:
    """The address with the new endpoint for each old one, also in its checks."""
    monitors = tuple(
        ref.model_copy(update={"endpoint": moves[ref.endpoint]}) if ref.endpoint and ref.endpoint in moves else ref
        for ref in address.monitors
    )
    endpoint = moves.get(address.endpoint, address.endpoint)
    return address.model_copy(update={"endpoint": endpoint, "monitors": monitors})


def check_share(server: str, addresses: Collection[str], lists: Sequence[Document], config: Config) -> Iterator[Reason]:
    """Names the pools of these addresses whose users the server should share, and does not. `lists` are the pools and
    access domains in which it has its share. Raises DocumentError if there are none."""
    weighted = {(document.kind, document.key) for document in lists}
    pools = {pool.name: pool for pool in pools_using(addresses, config)}
    dividing = {name for kind, name in weighted if kind == Pool.kind}
    firsts = {name: min(pool.addresses, key=lambda ref: ref.serial).address for name, pool in pools.items()}
    led = {name for name, first in firsts.items() if first in addresses}
    left: set[str] = set()
    for domain in domains_using(pools, config):
        used = pools.keys() & domain.settings.pool_names
        if (domain.kind, domain.key) not in weighted:
            left |= led & first_pools(domain, config) - dividing if used & dividing else used
    if not lists:
        is_whole_site = pools and all(pool.site and len(pool.addresses) == 1 for pool in pools.values())
        raise refusal(Reason("site_takes_no_share" if is_whole_site else "server_takes_no_share", name=server))
    if left:
        yield listing("pools_take_no_share", left, name=server)


def with_present_share(
    change: ConfigChange, server: str, teams: Collection[str], statuses: Mapping[str, Status]
) -> ConfigChange:
    """The change of a share, with a warning if the server gets more because others of a pool are unavailable."""

    def derive(present: Config) -> Draft:
        draft = change.derive(present)
        own = {address.name for address in draft.put or find_server(present, server, teams).addresses}
        for pool in (pool for pool in draft.written if isinstance(pool, Pool) and find_policy(pool.policy).by_weight):
            weights = {ref.address: ref.weight for ref in pool.addresses}
            out = {name for name in weights.keys() - own if name in statuses and not statuses[name].anywhere.available}
            if others := present.servers.names(name for name in out if present.addresses[name].enabled):
                total = sum(weights[name] for name in weights.keys() - out)
                percent = round(100 * sum(weights.get(name, 0) for name in own) / total)
                reason = listing("share_is_larger", others, name=server, pool=pool.name, percent=percent)
                return replace(draft, warnings=(Problem("", "", reason), *draft.warnings))
        return draft

    return replace(change, derive=derive)


def _lists_with_share(names: Collection[str], per_cent: int, config: Config) -> Iterator[Document]:
    """The pools that the server shares with others, and the access domains that weigh pools with only this server."""
    pools = pools_using(names, config)
    yield from filter(None, (pool_with_share(pool, names, per_cent, config) for pool in pools))
    own_pools = {pool.name for pool in pools if all(ref.address in names for ref in pool.addresses)}
    enabled = {name for name, pool in config.pools.items() if pool.enabled}
    for domain in domains_using(own_pools, config):
        if find_policy(domain.policy).by_weight and (members := with_share(domain.pools, own_pools, enabled, per_cent)):
            yield domain.model_copy(update={"pools": members})


def remove_server(request: RemoveServer, teams: Collection[str]) -> ConfigChange:
    """A pool that becomes empty is deleted too. The change is refused if an access domain would have no pool left."""

    def derive(present: Config) -> Draft:
        server = find_server(present, request.name, teams)
        return removal({address.name for address in server.addresses}, server.name, present)

    return ConfigChange(derive, reason=str(Reason("change_server_removed", name=request.name)), covers_all=True)


def removal(names: Collection[str], subject: str | Site, present: Config, pools: Iterable[str] = ()) -> Draft:
    """Deletes these addresses and pools of a server or site, and what is then empty or unused."""
    domains = domains_using((pool.name for pool in pools_using(names, present)), present)
    retired = pools_of_retired_sites(names, domains, present).union(pools)
    changed, deleted = without_addresses(names, subject, present, retired)
    deleted += left_unused(present, changed, deleted)
    warnings = [*_warn_of_records({present.addresses[name].endpoint for name in names}, present)]
    if even := [pool.name for pool in changed if isinstance(pool, Pool) and _ends_share(pool, present)]:
        warnings.append(Problem("", "", listing("weights_stay", even)))
    return Draft(carried_over=changed, deleted=deleted, warnings=tuple(warnings))


def _ends_share(pool: Pool, before: Config) -> bool:
    """Whether its weights were per cents, and those that remain differ only by rounding."""
    weights = [ref.weight for ref in pool.addresses]
    had_share = (
        find_policy(pool.policy).by_weight and sum(ref.weight for ref in before.pools[pool.name].addresses) == 100
    )
    return had_share and len(weights) > 1 and max(weights) - min(weights) <= 1


def without_addresses(
    names: Collection[str], subject: str | Site, present: Config, retired: Collection[str] = ()
) -> tuple[list[Document], list[Key]]:
    """What changes and what is deleted if these addresses and the `retired` pools go. Raises DocumentError."""
    pools = [
        pool.model_copy(update={"addresses": tuple(ref for ref in pool.addresses if ref.address not in names)})
        for pool in pools_using(names, present)
    ]
    emptied = {pool.name for pool in pools if not pool.addresses} | set(retired)
    domains = [
        domain.model_copy(update={"pools": tuple(ref for ref in domain.pools if ref.pool not in emptied)})
        for domain in domains_using(emptied, present)
    ]
    if keys := [domain.key for domain in domains if not domain.pools]:
        if isinstance(subject, Site):
            raise refusal(Reason("last_site", site=subject.name, domain=keys[0], more=len(keys) - 1 or None))
        raise refusal(Reason("last_server", name=subject, domain=keys[0], more=len(keys) - 1 or None))
    changed: list[Document] = [*(pool for pool in pools if pool.name not in emptied), *domains]
    deleted = sorted(key for key in _with_states(names, emptied) if key in present.documents)
    return changed, deleted


def _warn_of_records(endpoints: Iterable[str], config: Config) -> Iterator[Problem]:
    """Names the static records and the fallbacks that keep these endpoints."""
    fallbacks = {
        key: domain.all_down_records for key, domain in config.access_domains.items() if domain.all_down_records
    }
    targets = set(endpoints)
    record_sets = list(records_with(config.zones.values(), targets))
    for endpoint in sorted(targets):
        names = [name for name, data in record_sets if endpoint in data]
        names += [key for key, records in fallbacks.items() if endpoint in records]
        if names:
            named = tuple(names[:MAX_NAMED_RECORDS])
            more = len(names) - len(named) or None
            yield Problem("", "", Reason("records_keep_endpoint", endpoint=endpoint, names=named, more=more))


def _with_states(addresses: Iterable[str], pools: Iterable[str]) -> Iterator[Key]:
    for name in addresses:
        yield from ((kind, name) for kind in (Address.kind, *OPERATIONS))
    for name in pools:
        yield Pool.kind, name
        yield from ((model.kind, list_name(Pool.kind, name)) for model in (ActiveMember, Ranking))


def latest(documents: Iterable[Document]) -> list[Document]:
    """The last version of each object."""
    return [*{(document.kind, document.key): document for document in documents}.values()]


def refusal(reason: Reason) -> DocumentError:
    """The error for a request that does not suit the configuration."""
    return DocumentError([Problem("", "", reason)])
