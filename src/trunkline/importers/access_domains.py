"""Writes access domains with their pools, addresses and monitors."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from graphlib import CycleError, TopologicalSorter
from math import gcd

from trunkline.importers.answers import MAX_TTL, MAX_WEIGHT, Body, Check, Group, Server, Steering
from trunkline.importers.listing import Listing
from trunkline.importers.naming import generated_name
from trunkline.lines.catalogue import DEFAULT

MAX_SHARE_ERROR = 0.01
"""If rounding the weights changes a member's share of the answers by more than this, the name is listed."""

SERVERS_IN_POOL_NAME = 2


class AccessDomainWriter:
    """Collects the objects in `sections`. Equal objects are written once.

    Every server that the provider does not check gets the `default_check`, except a last standby. The check asks for
    the name of the access domain, so a server that several names share becomes one address for each of them.
    """

    def __init__(self, zones: Iterable[str], listing: Listing, default_check: Check | None) -> None:
        self.sections: dict[str, dict[str, Body]] = defaultdict(dict)
        self._zones_id = generated_name("zones", sorted(zones))
        self._listing = listing
        self._default_check = default_check

    def add(self, name: str, type: str, ttl: int | None, steering: Steering) -> None:
        """Adds an access domain with everything that it refers to."""
        default_policy = "source_nearest" if steering.is_by_line else "round_robin"
        policy = steering.policy or default_policy
        body: Body = {"name": name, "type": type, "enabled": True, "policy": policy}
        groups = _with_last_standby(steering.groups) if policy == "sequence" else steering.groups
        body["pools"] = self._pool_references(name, groups, policy)
        if steering.sticky:
            body["sticky"] = True
        if ttl is not None:
            body["ttl"] = min(max(ttl, 1), MAX_TTL)
            if body["ttl"] != ttl:
                self._listing.note(name, f"its TTL is {body['ttl']:,} instead of {ttl:,}, the limit for access domains")
        if steering.all_down != "all_addresses":
            body["all_down"] = steering.all_down
        if steering.all_down_records:
            body["all_down_records"] = [record.rstrip(".") for record in dict.fromkeys(steering.all_down_records)]
        if policy == "source_nearest" and not any(DEFAULT in group.lines for group in steering.groups):
            difference = "clients on other lines get no answer at the provider, but the first pool after the import"
            self._listing.differs(name, difference, "put the pool that they should get on the line default")
        self.sections["access_domains"][f"{name}/{type}"] = body

    def _pool_references(self, name: str, groups: Sequence[Group], policy: str) -> list[Body]:
        pools = [(self._pool(name, group), group) for group in groups]
        if policy == "source_nearest":
            return [{"pool": pool, "lines": lines} for pool, lines in self._pools_by_line(pools)]
        weights: dict[str, int] = defaultdict(int)
        for pool, group in pools:
            weights[pool] += group.weight
        if policy != "weight":
            return [{"pool": pool} for pool in weights]
        scaled = self._scaled(name, list(weights.values()))
        return [{"pool": pool, "weight": weight} for pool, weight in zip(weights, scaled, strict=True)]

    def _pools_by_line(self, pools: Sequence[tuple[str, Group]]) -> list[tuple[str, list[str]]]:
        """Each pool with its lines, in an order that keeps the order of the pools on every line.

        An access domain can list a pool only once. So if lines need the pools in opposite orders, pools are copied.
        """
        lines_of: dict[str, list[str]] = defaultdict(list)
        predecessors: dict[str, dict[str, None]] = {pool: {} for pool, _ in pools}
        last_pool_on: dict[str, str] = {}
        for pool, group in pools:
            for line in group.lines:
                if line in lines_of[pool]:
                    continue
                lines_of[pool].append(line)
                if line in last_pool_on:
                    predecessors[pool][last_pool_on[line]] = None
                last_pool_on[line] = pool
        try:
            return [(pool, lines_of[pool]) for pool in TopologicalSorter(predecessors).static_order()]
        except CycleError:
            return list(self._pools_with_copies(pools))

    def _pools_with_copies(self, pools: Sequence[tuple[str, Group]]) -> Iterator[tuple[str, list[str]]]:
        """Yields the first pool of every line, then the second pool of every line, and so on.

        A pool that was already yielded at an earlier position is replaced with a copy.
        """
        chains: dict[str, dict[str, None]] = defaultdict(dict)
        for pool, group in pools:
            for line in group.lines:
                chains[line][pool] = None
        lines_at: dict[tuple[int, str], list[str]] = defaultdict(list)
        for line, chain in chains.items():
            for position, pool in enumerate(chain, start=1):
                lines_at[position, pool].append(line)
        used: set[str] = set()
        for (position, pool), lines in sorted(lines_at.items()):
            pool_or_copy = self._copy_of_pool(pool, position) if pool in used else pool
            yield pool_or_copy, lines
            used.add(pool)

    def _copy_of_pool(self, pool: str, position: int) -> str:
        body = {**self.sections["pools"][pool], "remark": f"the same as {pool}, as choice {position} of some lines"}
        label, _, _ = body.pop("name").rpartition("-")
        return self._add("pools", label, body)

    def _pool(self, name: str, group: Group) -> str:
        servers = self._distinct_servers(name, group)
        references: list[Body] = [{"address": self._address(name, server)} for server in servers]
        body: Body = {"type": group.type, "addresses": references}
        if group.site:
            body["site"] = group.site
        if len(servers) == 1:
            return self._add("pools", group.name or _label_of_pool(group), body)
        body["policy"] = group.policy
        if group.policy == "weight":
            weights = self._scaled(name, [server.weight for server in servers])
            for reference, weight in zip(references, weights, strict=True):
                reference["weight"] = weight
        if group.policy == "source_nearest":
            for reference, server in zip(references, servers, strict=True):
                reference["lines"] = list(server.lines)
        if group.sticky:
            body["sticky"] = True
        if group.judgement != "any_ok":
            body["judgement"] = group.judgement
        return self._add("pools", group.name or _label_of_pool(group), body)

    def _distinct_servers(self, name: str, group: Group) -> list[Server]:
        """The servers of a group, merged by endpoint, because a pool cannot have the same endpoint twice."""
        by_endpoint: dict[str, list[Server]] = defaultdict(list)
        for server in group.servers:
            by_endpoint[server.endpoint].append(server)
        is_choice = len(by_endpoint) > 1 and group.policy != "round_robin"
        for endpoint, servers in by_endpoint.items():
            checks_differ = len({(server.checks, server.judgement) for server in servers}) > 1
            needs_several = group.judgement != "any_ok" or any(server.judgement != "any_ok" for server in servers)
            if checks_differ and (is_choice or needs_several):
                difference = f"{endpoint} is in one pool several times with different checks: it is up while any is"
                self._listing.differs(name, difference, "keep the checks that matter")
        return [_merged(servers) for servers in by_endpoint.values()]

    def _address(self, name: str, server: Server) -> str:
        body: Body = {"endpoint": server.endpoint}
        if server.flattened_to:
            body["flatten"] = True
        checks = server.checks
        if self._default_check and not checks and not server.is_last_standby:
            checks = (self._default_check.asking_for(name),)
        if checks:
            body["monitors"] = list(self._monitor_references(server, checks))
        if len(server.checks) > 1 and server.judgement != "any_ok":
            body["judgement"] = server.judgement
        return self._add("addresses", server.name or server.endpoint, body)

    def _monitor_references(self, server: Server, checks: Sequence[Check]) -> Iterator[Body | str]:
        """The references from an address to its monitors.

        An address can use a monitor only once for each port. So a further check with the same monitor and port, but
        with another endpoint, gets a copy of the monitor.

        For a flattened host, the endpoint of a check is written even if it is the host's own name. Without the
        endpoint, each IP address of the host would be checked.
        """
        tasks: set[tuple[str, int | None]] = set()
        for check in dict.fromkeys(checks):
            monitor = check.monitor
            label = monitor.pop("name")
            task = (generated_name(label, monitor), check.port or monitor.get("port"))
            if task in tasks:
                monitor["remark"] = f"for {check.endpoint or server.endpoint}"
            tasks.add(task)
            reference: Body = {"monitor": self._add("monitors", label, monitor)}
            if check.port:
                reference["port"] = check.port
            if check.endpoint and (check.endpoint != server.endpoint or server.flattened_to):
                reference["endpoint"] = check.endpoint
            yield reference if len(reference) > 1 else reference["monitor"]

    def _add(self, section: str, label: str, body: Body) -> str:
        """Adds an object, and returns its name."""
        name = generated_name(label, [self._zones_id, body])
        self.sections[section][name] = {"name": name, **body}
        return name

    def _scaled(self, name: str, weights: Sequence[int]) -> list[int]:
        """The weights as numbers from 1 to 100 in the same proportion, rounded if that is impossible."""
        weights = [max(weight, 1) for weight in weights]
        divisor = gcd(*weights)
        highest = max(weights)
        if highest // divisor <= MAX_WEIGHT:
            return [weight // divisor for weight in weights]
        scaled = [max(1, round(weight * MAX_WEIGHT / highest)) for weight in weights]
        if _largest_share_error(weights, scaled) > MAX_SHARE_ERROR:
            difference = f"the weights {_ratio(weights)} became {_ratio(scaled)}, because 100 is the highest"
            self._listing.differs(name, difference, "adjust them if the shares matter")
        return scaled


def _with_last_standby(groups: Sequence[Group]) -> Sequence[Group]:
    """The groups of a sequence. If the last of several has a single server, it is marked as the last standby."""
    if len(groups) <= 1 or len(groups[-1].servers) > 1:
        return groups
    *earlier, last = groups
    standby = replace(last.servers[0], is_last_standby=True)
    return [*earlier, replace(last, servers=(standby,))]


def _merged(servers: Sequence[Server]) -> Server:
    """Merges servers that have the same endpoint. The merged server is up while any of them is up."""
    first = servers[0]
    if len(servers) == 1:
        return first
    are_all_checked = all(server.checks for server in servers)
    checks = tuple(dict.fromkeys(check for server in servers for check in server.checks)) if are_all_checked else ()
    judgement = first.judgement if set(checks) == set(first.checks) else "any_ok"
    lines = tuple(dict.fromkeys(line for server in servers for line in server.lines))
    weight = sum(server.weight for server in servers)
    return replace(first, weight=weight, checks=checks, judgement=judgement, lines=lines)


def _label_of_pool(group: Group) -> str:
    """A label for a pool, made from its first endpoints.

    The same flattened host names can be in an IPv4 pool and in an IPv6 pool, so the label of such a pool has the type.
    """
    endpoints = list(dict.fromkeys(server.endpoint for server in group.servers))
    label = ", ".join(endpoints[:SERVERS_IN_POOL_NAME])
    unnamed_count = len(endpoints) - SERVERS_IN_POOL_NAME
    if unnamed_count > 0:
        label += f" and {unnamed_count} more"
    return f"{label} {group.type}" if group.has_flattened else label


def _largest_share_error(weights: Sequence[int], scaled: Sequence[int]) -> float:
    """The largest change that rounding makes to a member's share.

    Shares grow when members fail. So the shares are also compared without the heaviest member, without the two
    heaviest members, and so on.
    """
    errors = []
    total = 0
    scaled_total = 0
    pairs = sorted(zip(weights, scaled, strict=True))
    for count, (weight, scaled_weight) in enumerate(pairs, start=1):
        total += weight
        scaled_total += scaled_weight
        errors += [abs(exact / total - rounded / scaled_total) for exact, rounded in pairs[:count]]
    return max(errors)


def _ratio(weights: Sequence[int]) -> str:
    return ":".join(map(str, weights))
