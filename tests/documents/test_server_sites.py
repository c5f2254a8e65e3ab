"""Which servers make up a site."""

import pytest

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.pool import Address, Pool
from trunkline.documents.server_sites import ServerSites
from trunkline.documents.servers import Servers
from trunkline.documents.sites import find_site

CASES = {
    "any spelling": (["frankfurt: f1", "法兰克福: f2", "eu-central-1: f3", "tokyo: t1"], "f1 f2 f3", ""),
    "standbys in a sequence": (["frankfurt: f1 > f2 > t1 > t2", "tokyo: t1 > t2 > f1 > f2"], "f1 f2", ""),
    "standbys in a second pool": (["frankfurt: f1", "frankfurt: t1 f2", "tokyo: t1"], "f1 f2", ""),
    "a server of two sites": (["frankfurt: f1 x", "tokyo: t1 x"], "f1", "x"),
    "a standby of two sites": (["frankfurt: f1 > x", "tokyo: t1 > t2 > x"], "f1", "x"),
    "the only server helps another site": (["frankfurt: f1", "tokyo: t1 f1"], "f1", ""),
    "the only server of another site": (["frankfurt: f1 x", "germany: x"], "f1", "x"),
    "a standby behind another site": (["frankfurt: f1 > t1 > x", "tokyo: t1"], "f1", "x"),
    "a standby with other users": (["frankfurt: f1 > x", ": x y"], "f1", "x"),
    "a second pool with other users": (["frankfurt: f1", "frankfurt: x", ": y > x"], "f1", "x"),
    "the same servers without a site": (["frankfurt: f1 > f2", ": f1 > f2"], "f1 f2", ""),
    "one server for both": (["frankfurt: x", "tokyo: x"], "", "x"),
}


@pytest.mark.parametrize(("lists", "own", "shared"), CASES.values(), ids=CASES)
def test_a_server_is_at_the_site_whose_users_get_it_first(lists: list[str], own: str, shared: str) -> None:
    pools = {}
    for number, text in enumerate(lists):
        site, members = text.split(": ")
        fields = {"addresses": members.replace(">", "").split(), "policy": "sequence" if ">" in text else "round_robin"}
        pools[f"p{number}"] = Pool.model_validate({"name": f"p{number}", "site": site or None, **fields})
    names = {ref.address for pool in pools.values() for ref in pool.addresses}
    addresses = {name: Address(name=name, endpoint=f"192.0.2.{number}") for number, name in enumerate(names, 1)}
    domain = AccessDomain.model_validate({"name": "www.example.com", "policy": "proximity", "pools": [*pools]})

    sites = ServerSites(pools, [domain], Servers(addresses, {}, {}))

    frankfurt = find_site("Frankfurt")
    assert [server.name for server in sites.servers[frankfurt]] == own.split()
    assert [server.name for server in sites.shared[frankfurt]] == shared.split()
    assert [server.name for server, site in sites.site_of.items() if site == frankfurt] == own.split()
