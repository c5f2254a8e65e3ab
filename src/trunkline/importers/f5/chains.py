"""Chains: groups of servers in the order of failover.

BIG-IP can draw one of several pools, each of which has a chain of its own. An access domain has one level of choice
less, so such a draw is rewritten as a single chain.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from fractions import Fraction
from itertools import zip_longest

from trunkline.importers.answers import Group, Server, whole_weights

Chain = tuple[Group, ...]
Draw = Sequence[tuple[int, Chain]]
"""Chains with their weights. One chain is drawn from among the chains that have an available server."""


def without_weight(server: Server) -> Server:
    """The server with the weight 1, so that it equals the same server in another group."""
    return server if server.weight == 1 else replace(server, weight=1)


def group_of(servers: Iterable[Server], policy: str, name: str) -> Group:
    """A normalized group: two groups that answer alike are equal."""
    members = tuple(servers)
    if len(members) > 1 and policy == "weight":
        return Group(members, policy=policy, name=name)
    unweighted = tuple(dict.fromkeys(map(without_weight, members)))
    return Group(unweighted, policy=policy if len(unweighted) > 1 else "sequence", name=name)


def without_repeats(groups: Iterable[Group]) -> Chain:
    """Removes from each group the servers that an earlier group has too.

    A later group is used only if all earlier groups are down, so these servers could never be returned from it.
    """
    earlier: set[Server] = set()
    chain = []
    for group in groups:
        servers = [server for server in group.servers if without_weight(server) not in earlier]
        earlier.update(map(without_weight, servers))
        if servers:
            chain.append(group_of(servers, group.policy, group.name))
    return tuple(chain)


def can_fail(groups: Iterable[Group]) -> bool:
    """Whether all servers can be down."""
    return all(server.checks for group in groups for server in group.servers)


def as_one_group(chain: Chain) -> Group | None:
    """A group that answers like the whole chain; None if there is none."""
    if len(chain) == 1:
        return chain[0]
    servers = [*group.servers for group in chain]
    has_repeats = len({server.endpoint for server in servers}) < len(servers)
    if has_repeats or any(group.policy != "sequence" or group.type != chain[0].type for group in chain):
        return None
    return group_of(servers, "sequence", chain[0].name)


def merged(draw: Draw) -> Chain:
    """One chain for a draw: the first choices of all its chains, then their second choices, and so on."""
    if len(draw) == 1:
        _, only_chain = draw[0]
        return only_chain
    weights = [weight for weight, _ in draw]
    groups: list[Group] = []
    for level in zip_longest(*(_levels(chain) for _, chain in draw)):
        by_type: dict[str, list[tuple[int, Group]]] = {}
        for weight, group in zip(weights, level, strict=True):
            if group is not None:
                by_type.setdefault(group.type, []).append((weight, group))
        groups += map(_merged_groups, by_type.values())
    return without_repeats(groups)


def merges_exactly(draw: Draw) -> bool:
    """Whether the merged chain answers like the draw in every state of health."""
    if len(draw) == 1:
        return True
    has_one_type = len({chain[0].type for _, chain in draw}) == 1
    return has_one_type and all(_keeps_its_share(_levels(chain)) for _, chain in draw)


def _keeps_its_share(levels: Chain) -> bool:
    """Whether a chain keeps its share of the answers after merging.

    That requires a first choice that cannot fail, or a chain with only one server.
    """
    first = levels[0]
    if first.policy == "round_robin":
        return False
    has_one_server = len(levels) == 1 and len(first.servers) == 1
    return has_one_server or not first.has_checks


def _levels(chain: Chain) -> Chain:
    """The chain with each sequence split into one group for each of its servers."""
    levels = []
    for group in chain:
        if group.policy == "sequence":
            levels += [replace(group, servers=(server,)) for server in group.servers]
        else:
            levels.append(group)
    return tuple(levels)


def _merged_groups(groups: Sequence[tuple[int, Group]]) -> Group:
    if len(groups) == 1:
        _, only_group = groups[0]
        return only_group
    shares: dict[Server, Fraction] = {}
    for weight, group in groups:
        total = sum(server.weight for server in group.servers)
        for server in group.servers:
            unweighted = without_weight(server)
            share = Fraction(weight * server.weight, total)
            shares[unweighted] = shares.get(unweighted, Fraction()) + share
    weights = whole_weights(shares.values())
    servers = [replace(server, weight=weight) for server, weight in zip(shares, weights, strict=True)]
    returns_all = all(group.policy == "round_robin" for _, group in groups)
    name = " + ".join(dict.fromkeys(group.name for _, group in groups))
    return group_of(servers, "round_robin" if returns_all else "weight", name)
