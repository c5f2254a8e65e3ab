"""Wide IPs: their names, pools and persistence."""

import re
from dataclasses import dataclass, field, replace

from trunkline.documents.values.dns_name import normalize_name
from trunkline.importers.answers import POOL_TYPE_OF, Steering
from trunkline.importers.f5.global_settings import read_failure_rcode
from trunkline.importers.f5.objects import (
    EXPORT_ALL,
    Entry,
    is_enabled,
    is_on,
    optional_text,
    plain_name,
    without_folder,
)
from trunkline.importers.f5.pools import DEFAULT_TTL, Pool, in_order, read_pool, read_ratio
from trunkline.importers.f5.servers import Servers
from trunkline.importers.f5.steering import WideIp
from trunkline.importers.f5.syntax import RECORD_TYPES
from trunkline.importers.f5.topology import Topology
from trunkline.importers.listing import Caveat
from trunkline.importers.settings import Settings, Unusable

POOL_MODES = ("round-robin", "ratio", "random", "global-availability", "topology")

PERSISTENCE_MASKS = {"persist-cidr-ipv4": 24, "persist-cidr-ipv6": 48}
"""BIG-IP's setting for the size of a client network → the fixed prefix length of trunkline's sticky answers."""

RECORD_FIELDS = {"mx": {"priority": 10}, "srv": {"priority": 10, "weight": 10, "port": 0}}
"""The types of wide IPs that become plain records.

Each type maps to the numbers before the host name in its records, and their defaults. Pool members set these numbers.
"""

_PATTERN = re.compile(r"[*?]")


@dataclass(slots=True)
class WideIpReader:
    """Adds a wide IP to the conversion under one `name`, which is the wide IP's own name or an alias."""

    servers: Servers
    topology: Topology
    entry: Entry
    name: str
    caveats: list[Caveat] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add(self) -> None:
        """Adds the answers, differences and notes. Raises ValueError if the name has to be left out."""
        conversion = self.servers.objects.conversion
        settings = self.entry.settings
        settings.named_children("aliases")  # marks them as read; each alias has a reader of its own
        if _PATTERN.search(self.name.removeprefix("*.")):
            raise Unusable("DNS has wildcards only for a whole first label", "add each name that it stands for")
        if not is_enabled(settings):
            settings.skip_all()  # it has no answers
            conversion.note(self.name, "is disabled on BIG-IP: left out")
            return
        if self.entry.type == "naptr":
            raise Unusable("it is a wide IP for NAPTR records", "add the records to the zone")
        if rules := settings.named_children("rules"):
            for rule in rules.values():
                rule.skip("priority")
            text = f"its iRules are not converted: {', '.join(map(plain_name, rules))}"
            self.caveats.append(Caveat(text, "if they change answers, express that with lines and pools"))
        is_answered = self._add_records() if self.entry.type in RECORD_FIELDS else self._add_addresses()
        settings.skip("topology-prefer-edns0-client-subnet")  # already read if there are answers, else without effect
        if not is_answered:
            text = "left out, because it has no pool with an enabled member"
            self.caveats.append(Caveat(text, "if BIG-IP's BIND has records for it, add them to the zone"))
        for caveat in self.caveats:
            conversion.differs(self.name, *caveat)
        for note in self.notes:
            conversion.note(self.name, note)

    def _add_addresses(self) -> bool:
        """Adds the answers, and returns whether there are any. A wide IP of version 11 answers both A and AAAA."""
        record_types = [self.entry.type.upper()] if self.entry.type else list(POOL_TYPE_OF)
        results = [self._add_steering(record_type) for record_type in record_types]
        return any(results)

    def _add_steering(self, record_type: str) -> bool:
        wide_ip = self._read(record_type)
        steering = self._with_persistence(wide_ip.steering(self.topology), wide_ip)
        pools = wide_ip.all_pools
        self.caveats += [*pool.caveats for pool in pools]
        self.notes += [*pool.notes for pool in pools]
        if not steering.groups:
            return False
        self.caveats += wide_ip.caveats
        self._list_choices(wide_ip, steering)
        ttls = {pool.ttl for pool in pools if pool.members or pool.fallback_ip}
        if len(ttls) > 1:
            self.notes.append("its pools have different TTLs: all answers get the lowest")
        self.servers.objects.conversion.steer(self.name, record_type, min(ttls), steering)
        return True

    def _list_choices(self, wide_ip: WideIp, steering: Steering) -> None:
        """Lists what differs in the choice of servers. With a single address, clients cannot notice that."""
        conversion = self.servers.objects.conversion
        health_caveats = [*pool.health_caveats for pool in wide_ip.all_pools]
        if _has_one_address(steering):
            for caveat in health_caveats:
                conversion.note("names with one address", caveat.difference)
        else:
            self.caveats += [*wide_ip.choice_caveats, *health_caveats]
        prefers_subnet = is_on(self.entry.settings, "topology-prefer-edns0-client-subnet")
        if steering.is_by_line and not (prefers_subnet or self.servers.global_settings.prefer_client_subnet):
            text = "BIG-IP locates the resolver; trunkline locates the client if the resolver sends a client subnet"
            conversion.note("topology", text)

    def _read(self, record_type: str) -> WideIp:
        settings = self.entry.settings
        global_settings = self.servers.global_settings
        pools = []
        for type, name, reference in self._pool_references():
            ratio = read_ratio(reference)
            if pool := self._pool(type, name, record_type):
                pools.append((pool, ratio))
        mode = settings.choice("pool-lb-mode", POOL_MODES, "round-robin")
        if mode == "ratio":
            self.notes += [f"the pool {pool.name} has the ratio 0: left out" for pool, ratio in pools if not ratio]
        last_resort = self._last_resort()
        last_pool = self._pool(*last_resort, record_type) if last_resort else None
        rcode = read_failure_rcode(settings) or global_settings.failure_rcode
        return WideIp(pools, last_pool, mode, rcode, global_settings.allow_zero_scores)

    def _pool_references(self) -> list[tuple[str, str, Settings]]:
        """The type, name and settings of each pool, in order."""
        settings = self.entry.settings
        references = {f"{self.entry.type} {name}": pool for name, pool in settings.named_children("pools").items()}
        references |= {f"cname {name}": pool for name, pool in settings.named_children("pools-cname").items()}
        return [(*_type_and_name(key), reference) for key, reference in in_order(references)]

    def _last_resort(self) -> tuple[str, str] | None:
        """The type and name of the last resort pool."""
        reference = optional_text(self.entry.settings, "last-resort-pool")
        if not reference:
            return None
        type, name = _type_and_name(reference)
        if name and type.lower() in RECORD_TYPES:
            return type.lower(), name
        return self.entry.type, reference

    def _find_pool(self, type: str, name: str) -> Entry | None:
        """The pool, unless it is missing or disabled."""
        entry = self.servers.objects.find("pool", name, type)
        if entry is None:
            self.caveats.append(Caveat(f"its pool {plain_name(name)} is not in the export", EXPORT_ALL))
            return None
        if not is_enabled(entry.settings):
            entry.settings.skip_all()  # it has no answers
            self.notes.append(f"the pool {entry.name} is disabled on BIG-IP: left out")
            return None
        return entry

    def _pool(self, type: str, name: str, record_type: str) -> Pool | None:
        entry = self._find_pool(type, name)
        return read_pool(self.servers, entry, record_type) if entry else None

    def _with_persistence(self, steering: Steering, wide_ip: WideIp) -> Steering:
        """Makes weighted choices sticky if the wide IP or a pool keeps each client on the same server."""
        settings = self.entry.settings
        is_persistent = is_on(settings, "persistence")
        settings.skip("ttl-persistence")  # the caveat about persistence covers this setting too
        masks = {key: settings.number(key, length) for key, length in PERSISTENCE_MASKS.items()}
        static_pools = {without_folder(pool.name) for pool in wide_ip.all_pools if pool.is_sticky}
        groups = [
            replace(group, sticky=group.policy == "weight" and (is_persistent or group.name in static_pools))
            for group in steering.groups
        ]
        steering = replace(steering, groups=groups, sticky=is_persistent and steering.policy == "weight")
        if not is_persistent or not groups:
            return steering
        no_state = "no state is kept, so clients return to their first server after it recovers"
        if not steering.sticky and not any(group.sticky for group in groups):
            text = f"uses persistence, but has no choice by weight to make sticky: {no_state}"
            if _has_one_address(steering):
                self.notes.append(text)
            else:
                self.caveats.append(Caveat(text, "to stay with the standby, set `sequence_mode: non_preemptive`"))
            return steering
        text = f"uses persistence, which became sticky answers for each /24 or /48: {no_state}"
        self.caveats.append(Caveat(text, "expect clients to change their server once"))
        for key, length in PERSISTENCE_MASKS.items():
            if masks[key] != length:
                text = f"has {key} {masks[key]}: sticky answers always use {length}"
                self.caveats.append(Caveat(text, "nothing, unless sessions must survive a change of network"))
        return steering

    def _add_records(self) -> bool:
        """Adds the enabled members of all MX or SRV pools as plain records. Returns whether there are any."""
        references = [(type, name) for type, name, _ in self._pool_references()]
        if last_resort := self._last_resort():
            references.append(last_resort)
        data = []
        ttls = []
        for type, name in references:
            entry = self._find_pool(type, name)
            if entry is None or type != self.entry.type:
                continue
            ttls.append(entry.settings.number("ttl", DEFAULT_TTL))
            for target, member in in_order(entry.settings.named_children("members")):
                numbers = [str(member.number(key, default)) for key, default in RECORD_FIELDS[type].items()]
                if is_enabled(member):
                    host = normalize_name(without_folder(target))
                    data.append(" ".join([*numbers, host]))
            entry.settings.skip_all()  # the choice among the members is listed as a whole
        self.entry.settings.skip_all()
        if not data:
            return False
        record_type = self.entry.type.upper()
        self.servers.objects.conversion.record(self.name, record_type, min(ttls), data)
        text = f"its {record_type} records are all returned at all times, while BIG-IP chooses among those that are up"
        self.caveats.append(Caveat(text, "review their priorities"))
        return True


def _has_one_address(steering: Steering) -> bool:
    """Whether all clients get the same address, also when it is down."""
    endpoints = {server.endpoint for group in steering.groups for server in group.servers}
    return len(endpoints) == 1 and steering.all_down == "all_addresses"


def _type_and_name(reference: str) -> tuple[str, str]:
    type, _, name = reference.partition(" ")
    return type, name
