"""The possible records of an answer from a node whose explanations do not have the field `records` yet."""

from __future__ import annotations

from trunkline.control.diagnostics.possible_records import possible_records
from trunkline.documents.config import Config
from trunkline.documents.values.endpoint import RECORD_TYPE_OF, endpoint_type
from trunkline.policies.rule import Rule
from trunkline.results.diagnostics import Considered, Explanation, PossibleRecord
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw

RULES_WITHOUT_WEIGHTS = (Rule.ALL_OF_DEFAULT_LINE, Rule.ALL_OF_FIRST_POOL)
"""The fallback rules that return all addresses of a pool, whatever its policy."""

FOR_OTHER_NETWORKS = frozenset({"for_other_networks", "spill_for_others", "spill_full_with_others"})
"""The codes of the reasons which say that other networks on the client's lines get a pool or an address."""


def derive_records(explanation: Explanation, config: Config) -> tuple[PossibleRecord, ...]:
    """Rebuilds the choice from the explanation and the node's documents, and returns its records."""
    domain = config.access_domains.get(explanation.access_domain or "")
    if domain is None:
        return ()
    weights = {ref.pool: ref.weight for ref in domain.pools}
    chosen_pools = [pool for pool in explanation.pools if pool.chosen and pool.name in weights]
    pools = tuple(_chosen_pool(pool, weights[pool.name], explanation, config) for pool in chosen_pools)
    choice = Choice(_draw_of(domain.policy), pools, line=None, rule="", steps=())
    other_endpoints = [
        address.endpoint or ""
        for pool in explanation.pools
        for address in pool.addresses
        if address.available and not FOR_OTHER_NETWORKS.isdisjoint([pool.reason.code, *address.reason.codes])
    ]
    if not other_endpoints:
        return possible_records(choice, explanation.asker)
    return tuple(
        PossibleRecord(RECORD_TYPE_OF[endpoint_type(endpoint)], endpoint, probability=0, by_network=True)
        for endpoint in (*choice.endpoints, *other_endpoints)
    )


def _chosen_pool(considered: Considered, weight: int, explanation: Explanation, config: Config) -> ChosenPool:
    pool = config.pools[considered.name]
    ips_by_host = {host.host: tuple(ip for ip in host.ips if ip not in host.left_out) for host in explanation.hosts}
    endpoints = {address.name: address.endpoint or "" for address in considered.addresses if address.chosen}
    addresses = tuple(
        ChosenAddress(ref.address, endpoints[ref.address], ref.weight, ips_by_host.get(endpoints[ref.address], ()))
        for ref in pool.addresses
        if ref.address in endpoints
    )
    draw = Draw.ROTATE if explanation.rule in RULES_WITHOUT_WEIGHTS else _draw_of(pool.policy)
    return ChosenPool(pool.name, weight, draw, addresses, steps=())


def _draw_of(policy: str) -> Draw:
    return Draw.WEIGHT if policy == "weight" else Draw.ROTATE
