"""How BIG-IP DNS answers, after F5's manual. It shares no code with the conversion.

A wide IP picks a pool. The pool tries its preferred, alternate and fallback mode; the last one ignores health. With
the fallback mode none, the wide IP picks another pool, and finally its last resort. What remains goes to BIND, which
has the addresses of all members. docs/reference/import-rules.md names what the manual leaves open.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from functools import cache, cached_property
from ipaddress import ip_address, ip_network

BIND = "return-to-dns"
SILENCE = {frozenset(): 1.0}
KINDS_BY_PRECEDENCE = ["subnet", "datacenter", "pool", "region", "isp", "state", "country", "continent"]


@dataclass
class Client:
    """`lines` are what trunkline's table says about the client; the model does not use them."""

    ip: str
    lines: tuple = ()
    continent: str = ""
    country: str = ""
    state: str = ""
    isp: str = ""


@dataclass
class Monitor:
    """An empty `address` and a `port` of 0 stand for those of the checked object."""

    name: str
    type: str
    address: str = ""
    port: int = 0


@dataclass
class Rule:
    monitors: list
    at_least: int = 0
    """0 stands for all."""


@dataclass
class Datacenter:
    name: str
    disabled: bool = False


@dataclass
class Server:
    name: str
    datacenter: Datacenter
    address: str
    rule: Rule | None = None
    disabled: bool = False


@dataclass
class VirtualServer:
    name: str
    server: Server
    address: str
    port: int
    rule: Rule | None = None
    disabled: bool = False
    depends_on: list = field(default_factory=list)


@dataclass
class Member:
    """The target of a CNAME pool's member is a host name."""

    target: VirtualServer | str
    ratio: int = 1
    rule: Rule | None = None
    disabled: bool = False

    @property
    def data(self):
        return self.target if isinstance(self.target, str) else self.target.address


@dataclass
class Pool:
    name: str
    type: str
    members: list
    modes: tuple = ("round-robin", "round-robin", BIND)
    rule: Rule | None = None
    fallback_ip: str = ""
    max_answers: int = 1
    disabled: bool = False


@dataclass
class WideIp:
    name: str
    type: str
    pools: list
    """Pairs of a pool and its ratio."""
    mode: str = "round-robin"
    last_resort: Pool | None = None
    aliases: list = field(default_factory=list)
    failure_rcode: str = ""


@dataclass
class Match:
    """One side of a topology record, or a member of a region."""

    kind: str
    value: str
    negated: bool = False


@dataclass
class Record:
    ldns: Match
    server: Match
    score: int


@dataclass
class BigIp:
    monitors: list = field(default_factory=list)
    datacenters: list = field(default_factory=list)
    servers: list = field(default_factory=list)
    virtual_servers: list = field(default_factory=list)
    pools: list = field(default_factory=list)
    wide_ips: list = field(default_factory=list)
    regions: dict = field(default_factory=dict)
    records: list = field(default_factory=list)
    longest_match: bool = True
    allow_zero_scores: bool = True
    respect_fallback_dependency: bool = False

    @cached_property
    def sorted_records(self):
        return sorted(self.records, key=_longest_match) if self.longest_match else self.records


@dataclass
class Query:
    """`passes(monitor name, address, port)` says whether a probe succeeds. A ping has the port None."""

    bigip: BigIp
    client: Client
    passes: object

    def answers(self, wide_ip):
        """The possible answers with their probabilities."""
        pools = [(pool, ratio) for pool, ratio in wide_ip.pools if not pool.disabled]
        answers = defaultdict(float)
        for answer, probability in self._from_pools(wide_ip, pools).items():
            for final, share in (self._failure(wide_ip) if answer == BIND else {answer: 1.0}).items():
                answers[final] += probability * share
        return dict(answers)

    def _from_pools(self, wide_ip, pools):
        """Picks a pool, and picks again among the others if it has no answer."""
        picks = self._picks(wide_ip, pools)
        if not picks:
            last_resort = wide_ip.last_resort
            return (last_resort and not last_resort.disabled and self._from_pool(last_resort)) or {BIND: 1.0}
        answers = defaultdict(float)
        for pool, weight in picks:
            others = [pair for pair in pools if pair[0] is not pool]
            for answer, probability in (self._from_pool(pool) or self._from_pools(wide_ip, others)).items():
                answers[answer] += probability * weight / sum(weight for _, weight in picks)
        return answers

    def _picks(self, wide_ip, pools):
        if wide_ip.mode == "ratio":
            return [(pool, ratio) for pool, ratio in pools if ratio]
        if wide_ip.mode == "global-availability":
            return [(pool, 1) for pool, _ in pools[:1]]
        scores = [self._pool_score(pool) if wide_ip.mode == "topology" else 0 for pool, _ in pools]
        return [(pool, 1) for (pool, _), score in zip(pools, scores, strict=True) if score == max(scores)]

    def _from_pool(self, pool):
        """None if the wide IP has to try another pool."""
        enabled = [member for member in pool.members if self._is_enabled(member)]
        available = [member for member in enabled if self._is_up(member, pool)]
        for_fallback = available if self.bigip.respect_fallback_dependency else enabled
        for mode, members in zip(pool.modes, (available, available, for_fallback), strict=True):
            if mode == BIND:
                return {BIND: 1.0}
            if mode == "drop-packet":
                return SILENCE
            if mode == "fallback-ip" and pool.fallback_ip:
                return {frozenset([pool.fallback_ip]): 1.0}
            if mode not in ("none", "fallback-ip") and (answers := self._from_members(pool, mode, members)):
                return answers
        return None

    def _from_members(self, pool, mode, members):
        if mode == "ratio":
            members = [member for member in members if member.ratio]
        if mode == "topology" and not self.bigip.allow_zero_scores:
            members = [member for member in members if self._score(_facts(member))]
        if not members:
            return None
        if pool.max_answers > 1:
            return {frozenset(member.data for member in members[: pool.max_answers]): 1.0}
        if mode == "global-availability":
            members = members[:1]
        if mode == "topology":
            best = max(self._score(_facts(member)) for member in members)
            members = [member for member in members if self._score(_facts(member)) == best]
        weights = [member.ratio if mode == "ratio" else 1 for member in members]
        answers = defaultdict(float)
        for member, weight in zip(members, weights, strict=True):
            answers[frozenset([member.data])] += weight / sum(weights)
        return answers

    def _failure(self, wide_ip):
        if wide_ip.failure_rcode:
            return SILENCE
        pools = [pool for pool, _ in wide_ip.pools] + [wide_ip.last_resort]
        members = [member for pool in pools if pool and not pool.disabled for member in pool.members]
        addresses = [member.data for member in members if self._is_enabled(member) and member.data != member.target]
        return {frozenset(addresses): 1.0}

    def _is_enabled(self, member):
        return not member.disabled and (isinstance(member.target, str) or _is_switched_on(member.target))

    def _is_up(self, member, pool):
        if isinstance(member.target, str):
            return True
        return self._is_healthy(member.target) and self._holds(member.rule or pool.rule, member.target)

    def _is_healthy(self, virtual_server):
        server = virtual_server.server
        return (
            self._holds(server.rule, virtual_server, server.address)
            and self._holds(virtual_server.rule, virtual_server)
            and all(map(self._is_healthy, virtual_server.depends_on))
        )

    def _holds(self, rule, virtual_server, server_address=""):
        """A monitor of a server checks the server's address, unless it needs the port of a virtual server."""
        if rule is None:
            return True
        results = []
        for monitor in rule.monitors:
            is_ping = monitor.type == "gateway-icmp"
            address = monitor.address or (server_address if is_ping or monitor.port else "") or virtual_server.address
            results.append(self.passes(monitor.name, address, None if is_ping else monitor.port or virtual_server.port))
        return sum(results) >= (rule.at_least or len(results))

    def _pool_score(self, pool):
        members = [_facts(member) for member in pool.members if self._is_enabled(member)] or [{}]
        return max(self._score(facts | {"pool": pool.name}) for facts in members)

    def _score(self, destination):
        """The score of the first record that matches both the client and the destination."""
        for record in self.bigip.sorted_records:
            if self._matches(record.server, destination) and self._matches(record.ldns, vars(self.client)):
                return record.score
        return 0

    def _matches(self, match, facts):
        if match.kind == "region":
            members = self.bigip.regions[match.value]
            included = [self._matches(member, facts) for member in members if not member.negated]
            not_excluded = [self._matches(member, facts) for member in members if member.negated]
            is_match = bool(members) and all(not_excluded) and (any(included) or not included)
        elif match.kind == "subnet":
            is_match = match.value == "0.0.0.0/0" or _is_in_subnet(facts.get("ip", "::"), match.value)
        else:
            is_match = facts.get(match.kind) == match.value
        return is_match != match.negated


@cache
def _is_in_subnet(address, subnet):
    return ip_address(address) in ip_network(subnet)


def _is_switched_on(virtual_server):
    server = virtual_server.server
    is_disabled = virtual_server.disabled or server.disabled or server.datacenter.disabled
    return not is_disabled and all(map(_is_switched_on, virtual_server.depends_on))


def _facts(member):
    if isinstance(member.target, str):
        return {}
    return {"ip": member.target.address, "datacenter": member.target.server.datacenter.name}


def _longest_match(record):
    def width(match):
        length = ip_network(match.value).prefixlen if match.kind == "subnet" else 0
        return KINDS_BY_PRECEDENCE.index(match.kind), -length

    group = (record.ldns.value == "0.0.0.0/0", record.ldns.negated, record.server.negated)
    return group, width(record.ldns), width(record.server), -record.score
