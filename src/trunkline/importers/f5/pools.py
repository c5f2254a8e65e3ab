"""Reads pools, and arranges the members of each in a chain according to its preferred, alternate and fallback modes."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.importers.answers import POOL_TYPE_OF, Group, Server
from trunkline.importers.f5.chains import Chain, group_of, without_repeats, without_weight
from trunkline.importers.f5.destinations import read_address
from trunkline.importers.f5.objects import Entry, is_enabled, is_on, optional_text, plain_name, without_folder
from trunkline.importers.f5.selectors import Traits
from trunkline.importers.f5.servers import Rule, Servers, skip_limits
from trunkline.importers.f5.topology import traits_of_server
from trunkline.importers.listing import Caveat
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.catalogue import DEFAULT

DEFAULT_TTL = 30

STATIC_MODES = ("round-robin", "ratio", "global-availability", "topology", "static-persistence")
DYNAMIC_MODES = (
    *("completion-rate", "cpu", "fewest-hops", "kilobytes-per-second", "least-connections", "lowest-round-trip-time"),
    *("packet-rate", "quality-of-service", "virtual-server-capacity", "virtual-server-score"),
)
"""The modes that depend on what BIG-IP measures."""
FINAL_MODES = ("return-to-dns", "drop-packet")
"""The modes that end the search: BIG-IP tries no further mode, and no further pool."""
MODES = (*STATIC_MODES, *DYNAMIC_MODES, *FINAL_MODES, "fallback-ip", "none")

MODE_SETTINGS = {
    "load-balancing-mode": "round-robin",
    "alternate-mode": "round-robin",
    "fallback-mode": "return-to-dns",
}

QOS_FACTORS = (
    *("hit-ratio", "hops", "kilobytes-second", "lcs", "packet-rate", "rtt", "topology", "vs-capacity", "vs-score"),
)


class Member(NamedTuple):
    """An enabled member. The weight of its `server` is its ratio, which may be 0."""

    server: Server
    traits: Traits


class Step(NamedTuple):
    """A mode of a pool, and whether it skips members that are down."""

    mode: str
    respects_health: bool


@dataclass(slots=True)
class Pool:
    """A pool with the members for one record type.

    `final_mode` is what happens when no step has an answer; it is empty if the next pool is tried.
    """

    name: str
    ttl: int
    max_answers: int = 1
    fallback_ip: str = ""
    final_mode: str = ""
    members: list[Member] = field(default_factory=list)
    steps: list[Step] = field(default_factory=list)
    caveats: list[Caveat] = field(default_factory=list)
    health_caveats: list[Caveat] = field(default_factory=list)
    """Caveats that matter only if clients get another answer while a member is down."""
    notes: list[str] = field(default_factory=list)

    @property
    def uses_topology(self) -> bool:
        """Whether a step selects members by their scores."""
        return any(step.mode == "topology" for step in self.steps)

    @property
    def is_sticky(self) -> bool:
        """Whether a client keeps its member."""
        return bool(self.steps) and self.steps[0].mode == "static-persistence"

    def traits(self) -> list[Traits]:
        """What the topology of a wide IP knows of the pool: its name, together with the traits of each member."""
        own_traits: Traits = frozenset({DEFAULT, ("pool", self.name)})
        return [own_traits | member.traits for member in self.members] or [own_traits]

    def chain(self, scores: Sequence[float | None]) -> Chain:
        """The groups for a client. `scores` has None for each member that topology must not select."""
        groups: list[Group] = []
        for step in self.steps:
            servers = [member.server for member in self.members]
            if not step.respects_health:
                servers = [Server(server.endpoint, server.weight) for server in servers]
            if step.mode == "fallback-ip":
                name = f"{without_folder(self.name)} fallback"
                groups.append(group_of([Server(self.fallback_ip)], "sequence", name))
            elif step.mode == "topology":
                groups += self._by_score(servers, scores)
            else:
                groups.append(self._group(servers, step.mode))
        return without_repeats(groups)

    def _by_score(self, servers: Sequence[Server], scores: Sequence[float | None]) -> list[Group]:
        tiers: dict[float, list[Server]] = {}
        for server, score in zip(servers, scores, strict=True):
            if score is not None:
                tier = score if self.max_answers == 1 else 0  # an answer with several addresses has all members
                tiers.setdefault(tier, []).append(server)
        return [self._group(tiers[score], "round-robin") for score in sorted(tiers, reverse=True)]

    def _group(self, servers: Sequence[Server], mode: str) -> Group:
        if mode == "ratio":
            servers = [server for server in servers if server.weight > 0]
        else:
            servers = list(map(without_weight, servers))
        if self.max_answers > 1:
            policy = "round_robin"
        elif mode == "global-availability":
            policy = "sequence"
        else:
            policy = "weight"
        return group_of(servers, policy, without_folder(self.name))


def read_pool(servers: Servers, entry: Entry, record_type: str) -> Pool:
    """A pool as a wide IP of this type sees it. In version 11, one pool has the members for both A and AAAA."""
    settings = entry.settings
    pool = Pool(entry.name, settings.number("ttl", DEFAULT_TTL))
    settings.skip("enabled", "disabled")  # the wide IP has looked at them
    skip_limits(settings)
    settings.skip("dynamic-ratio", *(f"qos-{factor}" for factor in QOS_FACTORS))  # for dynamic modes, which are listed
    if settings.peek("min-members-up-mode") in (None, "off"):
        settings.skip("min-members-up-mode", "min-members-up-value")
    pool_rule = servers.rule(settings)
    for name, member in in_order(settings.named_children("members")):
        if entry.type == "cname":
            _add_host_name(pool, name, member)
        else:
            _add_virtual_server(pool, servers, name, member, pool_rule)
    if entry.type != "cname":
        pool.members = [member for member in pool.members if _has_type(member.server.endpoint, record_type)]
        fallback_keys = ("fallback-ip", "fallback-ipv4", "fallback-ipv6")
        addresses = [read_address(settings.text(key, "any")) for key in fallback_keys]
        pool.fallback_ip = next((address for address in addresses if _has_type(address, record_type)), "")
        _read_max_answers(pool, settings)
    _read_modes(pool, settings, respects_health=servers.global_settings.fallback_respects_health)
    _read_health_options(pool, settings)
    if host_name := optional_text(settings, "cname"):  # version 11 returns this name instead of the members
        pool.members = [Member(Server(normalize_name(host_name)), frozenset({DEFAULT}))]
        pool.steps = [Step("round-robin", respects_health=True)]
    return pool


def in_order(members: dict[str, Settings]) -> list[tuple[str, Settings]]:
    """The members of a pool, or the pools of a wide IP, in their configured order."""

    def position(member: tuple[str, Settings]) -> int:
        _, settings = member
        order = settings.number("order", 0)
        return settings.number("member-order", order)

    return sorted(members.items(), key=position)


def read_ratio(settings: Settings) -> int:
    """The ratio of a member or pool."""
    ratio = settings.number("ratio", 1)
    if ratio < 0:
        raise Unusable(f"{settings.label} has the negative ratio {ratio}")
    return ratio


def _add_virtual_server(pool: Pool, servers: Servers, name: str, settings: Settings, pool_rule: Rule) -> None:
    ratio = read_ratio(settings)
    is_member_enabled = is_enabled(settings)
    rule = servers.rule(settings, pool_rule)
    skip_limits(settings)
    dependencies = list(settings.named_children("depends-on"))
    try:
        virtual_server, server = servers.member(name, rule, dependencies)
    except Unusable as error:
        text = f"a member of the pool {pool.name} is left out, because {error}"
        pool.caveats.append(Caveat(text, error.remedy or "correct the export, or add the address by hand"))
        return
    if not (is_member_enabled and virtual_server.is_enabled):
        pool.notes.append(f"{plain_name(name)} ({server.endpoint}) is disabled on BIG-IP: left out")
    elif not server.endpoint:
        pool.caveats.append(Caveat(f"{plain_name(name)} has a wildcard address: left out", "add the address by hand"))
    else:
        traits = traits_of_server(server.endpoint, virtual_server.datacenter)
        pool.members.append(Member(replace(server, weight=ratio), traits))
        pool.health_caveats += virtual_server.caveats


def _add_host_name(pool: Pool, name: str, settings: Settings) -> None:
    server = Server(normalize_name(without_folder(name)), read_ratio(settings))
    is_static = is_on(settings, "static-target")
    if not is_enabled(settings):
        pool.notes.append(f"{server.endpoint} is disabled on BIG-IP: left out")
        return
    pool.members.append(Member(server, frozenset({DEFAULT})))
    if not is_static:
        text = f"BIG-IP answers with {server.endpoint} only while that wide IP is up, trunkline always"
        pool.health_caveats.append(Caveat(text, "give the address a monitor"))


def _read_max_answers(pool: Pool, settings: Settings) -> None:
    """Reads how many addresses an answer has. trunkline answers with one address of a pool, or with all that are up."""
    older_setting = settings.number("max-address-returned", 1)
    pool.max_answers = max(settings.number("max-answers-returned", older_setting), 1)
    if 1 < pool.max_answers < len(pool.members):
        text = f"the pool {pool.name} answers with all members that are up, on BIG-IP with at most {pool.max_answers}"
        pool.caveats.append(Caveat(text, "for one address in each answer, set the policy weight"))


def _read_modes(pool: Pool, settings: Settings, *, respects_health: bool) -> None:
    """Adds a step for each mode. The fallback mode ignores health, unless `respects_health` is set."""
    modes = [settings.choice(key, MODES, default) for key, default in MODE_SETTINGS.items()]
    for position, mode in enumerate(modes):
        is_fallback = position == len(modes) - 1
        step = Step(mode, respects_health or not is_fallback)
        if mode in FINAL_MODES:
            pool.final_mode = mode
            return
        if mode == "none" or (mode == "fallback-ip" and not pool.fallback_ip):
            continue
        # Where possible, the alternate mode replaces a dynamic mode, as it does on BIG-IP without measurements.
        if mode in DYNAMIC_MODES:
            has_static_alternate = position == 0 and modes[1] in STATIC_MODES
            step = step._replace(mode=modes[1] if has_static_alternate else "round-robin")
        if mode in (*DYNAMIC_MODES, "static-persistence"):
            _list_replaced_mode(pool, mode, step)
        pool.steps.append(step)


def _list_replaced_mode(pool: Pool, mode: str, step: Step) -> None:
    """Lists a mode that has no equivalent, unless the mode is never reached or has only one endpoint to choose."""
    modes_for_all_members = ("round-robin", "global-availability", "static-persistence")
    is_never_reached = step.respects_health and any(earlier.mode in modes_for_all_members for earlier in pool.steps)
    endpoints = {member.server.endpoint for member in pool.members}
    if is_never_reached or len(endpoints) < 2:
        return
    if mode == "static-persistence":
        text = f"the pool {pool.name} uses static-persistence, which became sticky answers for each /24 or /48"
        pool.caveats.append(Caveat(text, "expect clients to change their server once"))
    else:
        text = f"the pool {pool.name} chooses by {mode}, which only BIG-IP measures: trunkline uses {step.mode}"
        pool.caveats.append(Caveat(text, "set weights, or the policy fastest"))


def _read_health_options(pool: Pool, settings: Settings) -> None:
    is_verified = is_on(settings, "verify-member-availability", default=True)
    resumes_by_hand = is_on(settings, "manual-resume")
    if not any(member.server.checks for member in pool.members):
        return
    if not is_verified:
        text = f"the pool {pool.name} has verify-member-availability disabled, but trunkline leaves out dead servers"
        pool.health_caveats.append(Caveat(text, "to ignore health, remove the monitors"))
    if resumes_by_hand:
        text = f"the pool {pool.name} has manual-resume, but in trunkline a server returns when it recovers"
        pool.health_caveats.append(Caveat(text, "set `sequence_mode: non_preemptive`, or drain the server"))


def _has_type(address: str, record_type: str) -> bool:
    return bool(address) and endpoint_type(address) == POOL_TYPE_OF.get(record_type)
