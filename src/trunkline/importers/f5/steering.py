"""How a wide IP chooses among its pools, expressed as the steering of an access domain."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from trunkline.documents.values.endpoint import endpoint_type
from trunkline.importers.answers import Group, Server, Steering, by_line
from trunkline.importers.f5.chains import Chain, Draw, as_one_group, can_fail, merged, merges_exactly, without_repeats
from trunkline.importers.f5.pools import Pool
from trunkline.importers.f5.selectors import Traits
from trunkline.importers.f5.topology import Scores, Topology
from trunkline.importers.listing import Caveat
from trunkline.lines.catalogue import DEFAULT

ALL_DOWN = {"noerror": "empty", "servfail": "servfail"}
"""The value of `all_down` for each response code that has an equivalent."""

BIND_BEFORE_NEXT_POOL = Caveat(
    "while a pool with fallback-mode return-to-dns is down, BIG-IP's BIND answers with all addresses, also dead ones; "
    "trunkline uses the next pool",
    "keep that for failover, as with fallback-mode none",
)
DROPPED = Caveat(
    "while a pool with drop-packet is down, BIG-IP does not answer; trunkline uses the next pool, or answers SERVFAIL",
    "review `all_down`",
)
MERGED = Caveat(
    "pools that BIG-IP draws among were merged, so shares and the order of failover can differ",
    "review the weights of the merged pools",
)
SPANS_SITES = Caveat(
    "topology gives the members of one pool different scores: the pool gets the highest",
    "review the `lines` of the pools",
)
ONLY_BIND = Caveat(
    "no pool answers, so BIG-IP's BIND does, whose zone is not in the export: trunkline answers with all members",
    "compare them with the zone in ZoneRunner",
)


@dataclass(slots=True)
class WideIp:
    """The enabled pools of a wide IP for one record type, in order, each with its ratio."""

    pools: list[tuple[Pool, int]]
    last_resort: Pool | None
    mode: str
    failure_rcode: str
    allow_zero_scores: bool
    caveats: dict[Caveat, None] = field(default_factory=dict)
    choice_caveats: dict[Caveat, None] = field(default_factory=dict)
    """Caveats that matter only if the name has more than one possible answer."""

    @property
    def all_pools(self) -> list[Pool]:
        """The pools, and the last resort."""
        pools = [pool for pool, _ in self.pools]
        return [*pools, self.last_resort] if self.last_resort else pools

    def steering(self, topology: Topology) -> Steering:
        """Returns the steering, and adds to the caveats. The steering has no groups if there is nothing to answer."""
        scores = topology.scores(self._candidates())
        draws = scores.by_line(lambda client: self._draws(scores, client))
        self.choice_caveats |= dict.fromkeys(scores.caveats)
        if len(draws) == 1 and (by_weight := self._by_weight(draws[DEFAULT])):
            return by_weight
        chains = {line: self._chain(draws_of_line) for line, draws_of_line in draws.items()}
        if not any(chains.values()):
            return self._from_bind()
        return self._with_all_down(self._in_sequence(chains))

    def _candidates(self) -> list[Traits]:
        """The traits of the pools and members among which topology chooses."""
        candidates = []
        if self.mode == "topology" and len(self.pools) > 1:
            candidates += [traits for pool, _ in self.pools for traits in pool.traits()]
        for pool in self.all_pools:
            if self._needs_scores(pool):
                candidates += [member.traits for member in pool.members]
        return candidates

    def _needs_scores(self, pool: Pool) -> bool:
        return pool.uses_topology and (len(pool.members) > 1 or not self.allow_zero_scores)

    def _draws(self, scores: Scores, client: Traits) -> tuple[Draw, ...]:
        """What a client gets: a draw among the first pools, or else among the next ones, and so on."""

        def chain_of(pool: Pool) -> Chain:
            if not self._needs_scores(pool):
                return pool.chain([0] * len(pool.members))
            member_scores = [scores.of(member.traits, client) for member in pool.members]
            scores.list_ties(member_scores)
            return pool.chain([score if score or self.allow_zero_scores else None for score in member_scores])

        tiers = self._tiers(scores, client)
        offers = [[(pool, weight, chain_of(pool)) for pool, weight in tier] for tier in tiers]
        self._list_final_modes(offers)
        draws = (tuple((weight, chain) for _, weight, chain in tier if chain) for tier in offers)
        return tuple(draw for draw in draws if draw)

    def _tiers(self, scores: Scores, client: Traits) -> list[list[tuple[Pool, int]]]:
        """The pools by precedence, with their weights. Pools of equal precedence take turns."""
        by_rank: dict[float, list[tuple[Pool, int]]] = {}
        for position, (pool, ratio) in enumerate(self.pools):
            rank: float = position if self.mode == "global-availability" else 0
            if self.mode == "topology" and len(self.pools) > 1:
                pool_scores = {scores.of(traits, client) for traits in pool.traits()}
                rank = -max(pool_scores)  # the highest score comes first
                if len(pool_scores) > 1:
                    self.choice_caveats[SPANS_SITES] = None
            weight = ratio if self.mode == "ratio" else 1
            if weight:
                by_rank.setdefault(rank, []).append((pool, weight))
        scores.list_ties([-rank for rank in by_rank])
        tiers = [by_rank[rank] for rank in sorted(by_rank)]
        return [*tiers, [(self.last_resort, 1)]] if self.last_resort else tiers

    def _list_final_modes(self, offers: Sequence[Sequence[tuple[Pool, int, Chain]]]) -> None:
        """Lists pools at which BIG-IP gives up, although another pool may have an answer."""
        for index, tier in enumerate(offers):
            remaining = [chain for later_tier in offers[index:] for _, _, chain in later_tier]
            for pool, _, chain in tier:
                if pool.final_mode == "drop-packet" and can_fail(chain):
                    self.caveats[DROPPED] = None
                elif pool.final_mode and can_fail(chain) and _adds_servers(chain, remaining):
                    caveats = self.choice_caveats if chain else self.caveats  # an empty pool is always down
                    caveats[BIND_BEFORE_NEXT_POOL] = None
            if not all(can_fail(chain) for _, _, chain in tier):
                return

    def _by_weight(self, draws: Sequence[Draw]) -> Steering | None:
        """A steering that chooses among the pools with the policy `weight`; None if that policy does not fit.

        The policy fits if there is one draw among several pools, followed by nothing or by a fixed answer.
        """
        if not draws or len(draws[0]) == 1:
            return None
        weights: dict[Group, int] = {}
        for weight, chain in draws[0]:
            group = as_one_group(chain)
            if group is None:
                return None
            weights[group] = weights.get(group, 0) + weight
        steering = Steering([replace(group, weight=weight) for group, weight in weights.items()], "weight")
        whole_chain = without_repeats([*weights, *self._chain(draws[1:])])
        drawn_count = len(without_repeats(weights))
        last_resort = whole_chain[drawn_count:]
        if not last_resort:
            return self._with_all_down(steering)
        if not last_resort[0].is_a_record_set:
            return None
        records = tuple(server.endpoint for server in last_resort[0].servers)
        return replace(steering, all_down="records", all_down_records=records)

    def _chain(self, draws: Sequence[Draw]) -> Chain:
        groups: list[Group] = []
        for draw in draws:
            if can_fail(groups) and not merges_exactly(draw):
                self.choice_caveats[MERGED] = None
            groups += merged(draw)
        return without_repeats(groups)

    def _in_sequence(self, chains: dict[str, Chain]) -> Steering:
        """The steering for a chain on each line.

        If a client's whole chain is down, trunkline would return the servers of other lines. To prevent that, a chain
        that lacks some of those servers gets a last group with BIND's answer, which is all members.
        """
        if set(chains.values()) == {chains[DEFAULT]}:
            return Steering(chains[DEFAULT], "sequence")
        for line, chain in list(chains.items()):
            if can_fail(chain) and _adds_servers(chain, list(chains.values())):
                chains[line] = (*chain, self._all_members())
                if self.failure_rcode:
                    text = (
                        f"clients without a matching topology record get all members in place of {self.failure_rcode}"
                    )
                    self.caveats[Caveat(text, "review the last pool of each line")] = None
        return Steering(by_line(chains), "source_nearest")

    def _with_all_down(self, steering: Steering) -> Steering:
        """Adds the answer for when all servers are down. BIG-IP's BIND has the addresses of all members."""
        lines = {*group.lines for group in steering.groups}
        chains = ([group for group in steering.groups if line in group.lines] for line in lines)
        if not any(map(can_fail, chains)):
            return steering
        if DROPPED in self.caveats:
            return replace(steering, all_down="servfail")
        if self.failure_rcode:
            if self.failure_rcode not in ALL_DOWN:
                text = f"when all servers are down, BIG-IP answers {self.failure_rcode.upper()} and trunkline SERVFAIL"
                self.caveats[Caveat(text, "review `all_down`")] = None
            return replace(steering, all_down=ALL_DOWN.get(self.failure_rcode, "servfail"))
        addresses = tuple(server.endpoint for server in self._all_members().servers)
        first_group = next(group for group in steering.groups if DEFAULT in group.lines)
        if not addresses or set(addresses) == {server.endpoint for server in first_group.servers}:
            return steering
        return replace(steering, all_down="records", all_down_records=addresses)

    def _from_bind(self) -> Steering:
        group = self._all_members()
        if not group.servers:
            return Steering(())
        self.caveats[ONLY_BIND] = None
        return Steering((group,))

    def _all_members(self) -> Group:
        endpoints = dict.fromkeys(member.server.endpoint for pool in self.all_pools for member in pool.members)
        return Group(tuple(Server(endpoint) for endpoint in endpoints if endpoint_type(endpoint) != "domain"))


def _adds_servers(chain: Chain, others: Sequence[Chain]) -> bool:
    """Whether the other chains have a server that this chain lacks."""
    return any(len(without_repeats((*chain, *other))) > len(chain) for other in others)
