"""The change that adds a server beside others or at a site, for all their names."""

from collections.abc import Collection, Container, Sequence
from itertools import count, takewhile

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.lookup import find_keys, find_server, labelled_server, pools_using
from trunkline.control.operations.server_places import Places, best_model, find_places
from trunkline.control.operations.servers import check_share, latest, refusal
from trunkline.control.operations.standby_pools import separate_standbys
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.editing.per_cent import pool_with_share
from trunkline.documents.editing.server_requests import AddServer
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import PoolReference
from trunkline.documents.sites import find_site
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.errors import Problem
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.scenarios.nearest_site import site_title

MAX_STEM_LENGTH = 120
"""Leaves room for a number in the name of a new object."""


def add_server(request: AddServer, teams: Collection[str]) -> ConfigChange:
    """The server gets one address for each IP version and each way in which the others are checked."""

    def derive(present: Config) -> Draft:
        namesakes = [*server.addresses for server in present.servers.named(request.name)]
        existing = [old for old in namesakes if not teams or old.team in (None, *teams)]
        if request.name in present.addresses or (existing and not _adds_version(request, existing, present)):
            raise refusal(Reason("server_exists", name=request.name))
        others = request.beside or ((request.name,) if existing else ())
        beside = {name for text in others for name in _addresses_meant(text, present, teams)}
        places = find_places(request, beside, present, teams)
        separated = _with_room(places, present)
        config = present.changed(separated, (), present.revision) if separated else present
        server = _NewServer(request, config, places)
        changed = [*separated, *server.join(), *server.found_pools()]
        warnings = tuple(Problem("", "", reason) for reason in dict.fromkeys(server.warnings))
        return Draft(put=[*server.addresses.values()], carried_over=latest(changed), warnings=warnings)

    return ConfigChange(derive, reason=str(Reason("change_server_added", name=request.name)), covers_all=True)


def _adds_version(request: AddServer, existing: Sequence[Address], config: Config) -> bool:
    """Whether a server that is at the requested site only gets the IP version that it lacks."""
    pools = pools_using((address.name for address in existing), config)
    if not request.site or find_site(request.site) not in {find_site(pool.site) for pool in pools if pool.site}:
        return False
    return {address.type for address in existing}.isdisjoint(map(endpoint_type, request.endpoints))


def _with_room(places: Places, config: Config) -> list[Document]:
    """The changes with which the server comes before the standbys from other lines or sites."""
    return [] if places.lines else separate_standbys(places.pools_to_join(config), places.models.issuperset, config)


def _addresses_meant(text: str, config: Config, teams: Collection[str]) -> list[str]:
    """A label means the whole server. An address or an endpoint means only itself, preferably that of the teams."""
    server = find_server(config, text, teams)
    if labelled_server(config, text, teams):
        return [address.name for address in server.addresses]
    names = find_keys(config, Address.kind, text, teams)
    return [name for name in names if config.addresses[name].team in teams] or names


class _NewServer:
    """Collects the addresses of the new server, while it is put in its places."""

    def __init__(self, request: AddServer, config: Config, places: Places) -> None:
        self.request = request
        self.config = config
        self.places = places
        self.addresses: dict[object, Address] = {}
        self.warnings = list(places.warnings)
        other_servers = {address.server for address in config.addresses.values()} - {request.name}
        self._taken = {*config.addresses, *config.pools, *other_servers}
        """An address with the name of another server would get the drains that are meant for that server."""

    def join(self) -> Sequence[Document]:
        """The existing pools with the server as their last member, or with lines as their first."""
        joined = [self._joined(pool) for pool in self.places.pools_to_join(self.config)]
        if not (self.request.share or self.request.weight):
            return joined
        after = self.config.changed([*self.addresses.values()], (), self.config.revision)
        names = {address.name for address in self.addresses.values()}
        weighted = [self._weighted(pool, names, after) for pool in joined]
        self.warnings += check_share(self.request.name, self.places.models, [*filter(None, weighted)], self.config)
        return [new or old for new, old in zip(weighted, joined, strict=True)]

    def _joined(self, pool: Pool) -> Pool:
        models = [ref for ref in pool.addresses if ref.address in self.places.models]
        if self.request.site or self.places.lines:  # its servers may be checked in different ways, and one is enough
            _, model = best_model([pool], self.places.beside & self.places.models, self.config)
            models = [ref for ref in pool.addresses if ref.address == model]
        if self.places.lines:
            name = self._address_like(models[0].address, pool, f"{pool.name} ").name
            first = models[0].model_copy(update={"address": name, "serial": 1})
            standbys = (ref.model_copy(update={"serial": ref.serial + 1}) for ref in pool.addresses)
            return pool.model_copy(update={"addresses": (first, *standbys)})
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

    def found_pools(self) -> Sequence[Document]:
        """The new pools, which have only the server, and their access domains."""
        new_pools: dict[str, Pool] = {}
        domains = []
        for key, (model_pool, model) in self.places.new_pools.items():
            domain = self.config.access_domains[key]
            stem = self._stem(domain, model_pool)
            address = self._address_like(model, model_pool, f"{stem} ")
            if address.name not in new_pools:
                new_pools[address.name] = self._pool_of(address, model_pool, stem)
            serial = max(ref.serial for ref in domain.pools) + 1
            name = new_pools[address.name].name
            added = PoolReference(pool=name, serial=serial, weight=domain.pools[0].weight, lines=self.places.lines)
            domains.append(domain.model_copy(update={"pools": (*domain.pools, added)}))
        return [*new_pools.values(), *domains]

    def _stem(self, domain: AccessDomain, model: Pool) -> str:
        """The names of new objects begin as those of the other pools do: "www AAAA hk-1", "www AAAA Sydney"."""
        title = site_title(self.request.site) if self.request.site else self.request.name
        if model.site and model.name.endswith(site_title(model.site)):
            return model.name.removesuffix(site_title(model.site)) + title
        columns = zip(*(ref.pool.split()[:-1] for ref in domain.pools), strict=False)
        return "".join(f"{words[0]} " for words in takewhile(lambda words: len(set(words)) == 1, columns)) + title

    def _pool_of(self, address: Address, model: Pool, stem: str) -> Pool:
        fields = {"name": address.name, "type": model.type, "team": address.team, "addresses": [address.name]}
        if self.request.site:
            name = stem if stem not in self._taken and len(stem) < MAX_STEM_LENGTH else address.name
            self._taken.add(name)
            fields |= {"name": name, "site": self.request.site, "judgement": model.judgement}
        return Pool.model_validate(fields)

    def _address_like(self, model_name: str, pool: Pool, stem: str = "") -> Address:
        """An address that is checked like the model. Its name is the stem, or else the model's, with a free number."""
        model = self.config.addresses[model_name]
        monitors = tuple(ref.model_copy(update={"endpoint": None}) for ref in model.monitors)
        key = pool.type, monitors, model.team, model.mode, model.judgement
        if key not in self.addresses:
            name = self._free_name(stem or model.name.rstrip("0123456789"), first=1 if stem else 2)
            if model.name == model.server and not stem and name != self.request.name:
                name = self._free_name(f"{self.request.name} ", first=1)  # the other would pass for another machine
            self._taken.add(name)
            fields = {field: getattr(model, field) for field in ("mode", "manual_status", "judgement", "team")}
            endpoint = self.places.endpoints[pool.type]
            self.addresses[key] = Address(
                name=name, endpoint=endpoint, server=self.request.name, monitors=monitors, **fields
            )
        return self.addresses[key]

    def _free_name(self, start: str, first: int) -> str:
        names = (f"{start[:MAX_STEM_LENGTH]}{number}" for number in count(first))
        return next(name for name in names if name not in self._taken)
