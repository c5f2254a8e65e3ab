"""The change that adds a server beside others, for all their names."""

from __future__ import annotations

from collections.abc import Collection, Container, Iterator, Mapping, Sequence
from itertools import count, takewhile

from trunkline.control.documents.change import Change, Draft
from trunkline.control.documents.servers import check_share, domains_using, latest, pools_using, refusal
from trunkline.control.documents.standby_pools import separate_standbys
from trunkline.control.lookup import find_keys, find_server, labelled_server, line_code
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.editing.per_cent import pool_with_share
from trunkline.documents.editing.server_requests import AddServer
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import PoolReference
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.errors import Problem
from trunkline.impact.typed_names import typed_name
from trunkline.lines.catalogue import canonical
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason

MAX_STEM_LENGTH = 120
"""Leaves room for a number in the name of a new object."""


def add_server(request: AddServer, teams: Collection[str]) -> Change:
    """The server gets one address for each IP version and each way in which the others are checked."""

    def derive(present: Config) -> Draft:
        namesakes = [address for server in present.servers.named(request.name) for address in server.addresses]
        if request.name in present.addresses or any(not teams or old.team in (None, *teams) for old in namesakes):
            raise refusal(Reason("server_exists", name=request.name))
        models = {name for text in request.beside for name in _addresses_meant(text, present, teams)}
        separated = _with_room(request, models, present)
        config = present.changed(separated, (), present.revision) if separated else present
        pools = pools_using(models, config)
        server = _NewServer(request, config, _by_type(request.endpoints, pools), models)
        suitable = [pool for pool in pools if pool.type in server.endpoints]
        for missing in sorted({pool.type for pool in pools} - server.endpoints.keys() - {"domain"}):
            server.warnings.append(Reason("server_lacks_version", name=request.name, version=missing))
        changed = server.serve_lines(suitable) if request.lines else server.join(suitable)
        warnings = tuple(Problem("", "", reason) for reason in dict.fromkeys(server.warnings))
        return Draft(put=[*server.addresses.values()], carried_over=latest([*separated, *changed]), warnings=warnings)

    return Change(derive, reason=str(Reason("change_server_added", name=request.name)), covers_all=True)


def _with_room(request: AddServer, models: set[str], config: Config) -> list[Document]:
    """The changes with which the server comes before the standbys from other lines."""
    types = set() if request.lines else set(map(endpoint_type, request.endpoints))
    pools = [pool for pool in pools_using(models, config) if pool.type in types]
    return separate_standbys(pools, models.issuperset, config)


def _addresses_meant(text: str, config: Config, teams: Collection[str]) -> list[str]:
    """A label means the whole server. An address or an endpoint means only itself, preferably that of the teams."""
    server = find_server(config, text, teams)
    if labelled_server(config, text, teams):
        return [address.name for address in server.addresses]
    names = find_keys(config, Address.kind, text, teams)
    return [name for name in names if config.addresses[name].team in teams] or names


def _by_type(endpoints: Sequence[str], pools: Sequence[Pool]) -> dict[str, str]:
    by_type: dict[str, str] = {}
    for endpoint in endpoints:
        type_ = endpoint_type(endpoint)
        if type_ in by_type or not any(pool.type == type_ for pool in pools):
            raise refusal(Reason("no_pool_suits", endpoint=endpoint))
        by_type[type_] = endpoint
    return by_type


class _NewServer:
    """Collects the addresses of the new server, while it is put beside the addresses in `models`."""

    def __init__(self, request: AddServer, config: Config, endpoints: Mapping[str, str], models: set[str]) -> None:
        self.request = request
        self.config = config
        self.endpoints = endpoints
        self.models = models
        self.lines = tuple(dict.fromkeys(line_code(config, line) for line in request.lines))
        self.addresses: dict[object, Address] = {}
        self.warnings: list[Reason] = []
        self._taken = {*config.addresses, *config.pools}

    def join(self, pools: Sequence[Pool]) -> Sequence[Document]:
        """The pools with the server as their last member."""
        joined = [self._joined(pool) for pool in pools]
        if not (self.request.share or self.request.weight):
            return joined
        after = self.config.changed([*self.addresses.values()], (), self.config.revision)
        names = {address.name for address in self.addresses.values()}
        weighted = [self._weighted(pool, names, after) for pool in joined]
        self.warnings += check_share(self.request.name, self.models, [*filter(None, weighted)], self.config)
        return [new or old for new, old in zip(weighted, joined, strict=True)]

    def _joined(self, pool: Pool) -> Pool:
        models = (ref for ref in pool.addresses if ref.address in self.models)
        added = {self._address_like(ref.address, pool).name: ref for ref in models}
        serials = count(max(ref.serial for ref in pool.addresses) + 1)
        members = (ref.model_copy(update={"address": name, "serial": next(serials)}) for name, ref in added.items())
        return pool.model_copy(update={"addresses": (*pool.addresses, *members)})

    def _weighted(self, pool: Pool, names: Container[str], after: Config) -> Pool | None:
        weight = self.request.weight
        if weight is None:
            return pool_with_share(pool, names, self.request.share or 1, after)
        if find_policy(pool.policy).by_weight or all(ref.weight == weight for ref in pool.addresses):
            members = (
                ref.model_copy(update={"weight": weight}) if ref.address in names else ref for ref in pool.addresses
            )
            return pool.model_copy(update={"addresses": tuple(members)})
        per_cent = min(weight, 99)
        if weighted := pool_with_share(pool, names, per_cent, after):
            self.warnings.append(Reason("weight_taken_as_share", name=self.request.name, percent=per_cent))
        return weighted

    def serve_lines(self, pools: Sequence[Pool]) -> Sequence[Document]:
        """New pools with only the server, and the access domains of `pools` with them on the requested lines."""
        suitable = {pool.name: pool for pool in pools}
        new_pools: dict[str, Pool] = {}
        domains = []
        left = []
        for domain in domains_using(suitable, self.config):
            if cause := next(self._obstacles(domain), None):
                left.append(cause)
                continue
            model_pool = next(suitable[ref.pool] for ref in domain.pools if ref.pool in suitable)
            pool = self._pool_like(model_pool, domain)
            new_pools[pool.name] = pool
            serial = max(ref.serial for ref in domain.pools) + 1
            added = PoolReference(pool=pool.name, serial=serial, weight=domain.pools[0].weight, lines=self.lines)
            domains.append(domain.model_copy(update={"pools": (*domain.pools, added)}))
        if not domains:
            raise refusal(left[0] if left else Reason("no_pool_suits", endpoint=self.request.endpoints[0]))
        self.warnings += left
        return [*new_pools.values(), *domains]

    def _obstacles(self, domain: AccessDomain) -> Iterator[Reason]:
        name = typed_name(domain.name, self.config)
        if not find_policy(domain.policy).by_line:
            yield Reason("name_has_no_lines", name=name, policy=domain.policy)
        served = {canonical(line) for ref in domain.pools for line in ref.lines}
        for line in self.lines:
            if canonical(line) in served:
                yield Reason("line_has_pool", name=name, line=line)

    def _pool_like(self, model: Pool, domain: AccessDomain) -> Pool:
        """Its name begins as those of the other pools do: "www AAAA hk-1 1"."""
        columns = zip(*(ref.pool.split()[:-1] for ref in domain.pools), strict=False)
        prefix = "".join(f"{words[0]} " for words in takewhile(lambda words: len(set(words)) == 1, columns))
        member = next(ref.address for ref in model.addresses if ref.address in self.models)
        address = self._address_like(member, model, f"{prefix}{self.request.name} ")
        fields = {"name": address.name, "type": model.type, "team": address.team, "addresses": [address.name]}
        return Pool.model_validate(fields)

    def _address_like(self, model_name: str, pool: Pool, stem: str = "") -> Address:
        """An address that is checked like the model. Its name is the stem, or else the model's, with a free number."""
        model = self.config.addresses[model_name]
        monitors = tuple(ref.model_copy(update={"endpoint": None}) for ref in model.monitors)
        key = pool.type, monitors, model.team, model.mode, model.judgement
        if key not in self.addresses:
            start = (stem or model.name.rstrip("0123456789"))[:MAX_STEM_LENGTH]
            names = (f"{start}{number}" for number in count(1 if stem else 2))
            name = next(name for name in names if name not in self._taken)
            self._taken.add(name)
            fields = {field: getattr(model, field) for field in ("mode", "manual_status", "judgement", "team")}
            endpoint = self.endpoints[pool.type]
            self.addresses[key] = Address(
                name=name, endpoint=endpoint, server=self.request.name, monitors=monitors, **fields
            )
        return self.addresses[key]
