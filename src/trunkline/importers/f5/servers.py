"""Virtual servers: their addresses, whether they are enabled, and the checks of all levels that decide their health."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.documents.reference import Judgement
from trunkline.importers.answers import Check, Server, checks_needed
from trunkline.importers.f5.destinations import Destination, read_address, read_destination
from trunkline.importers.f5.global_settings import GlobalSettings
from trunkline.importers.f5.monitors import Monitor, read_monitor
from trunkline.importers.f5.objects import Entry, Objects, is_enabled, is_on, names_of_blocks, plain_name
from trunkline.importers.listing import Caveat
from trunkline.importers.settings import Settings, Unusable

PARTIAL_JUDGEMENTS = [judgement for judgement in Judgement if judgement is not Judgement.ALL_OK]

LIMITS = ("cpu-usage", "mem-avail", "max-bps", "max-connections", "max-pps")


class Rule(NamedTuple):
    """The setting `monitor`: monitors, and how many of them must succeed."""

    monitors: tuple[Monitor, ...] = ()
    needed: int = 0


NO_RULE = Rule()


class Requirement(NamedTuple):
    """Checks, of which `needed` must succeed."""

    checks: tuple[Check, ...]
    needed: int


class Host(NamedTuple):
    """What BIG-IP calls a server: a machine or load balancer with virtual servers."""

    datacenter: str
    addresses: tuple[str, ...]
    rule: Rule
    is_enabled: bool


@dataclass(slots=True)
class VirtualServer:
    """An address that pools can answer with. `caveats` concern only the way in which its health is judged."""

    destination: Destination
    datacenter: str
    is_enabled: bool
    requirements: list[Requirement] = field(default_factory=list)
    stand_ins: list[Requirement] = field(default_factory=list)
    """Replacements for `bigip` monitors. They are used only if nothing else checks the virtual server."""
    caveats: list[Caveat] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Servers:
    """Reads data centres, servers and virtual servers."""

    objects: Objects
    global_settings: GlobalSettings

    def member(self, name: str, pool_rule: Rule, dependencies: Sequence[str]) -> tuple[VirtualServer, Server]:
        """A member of a pool, and its address with the checks of all levels, which must all succeed."""
        virtual_server = self.virtual_server(*self.objects.find_member(name), dependencies)
        self._require(virtual_server, pool_rule)
        requirements = virtual_server.requirements or virtual_server.stand_ins
        checks, judgement, is_exact = _combined(requirements)
        if not is_exact:
            text = "no judgement expresses `min N of` together with the other monitors: it counts all checks alike"
            virtual_server.caveats.append(Caveat(text, "review the `judgement` of the addresses"))
        return virtual_server, Server(virtual_server.destination.address, checks=checks, judgement=judgement)

    def host(self, entry: Entry) -> Host:
        """Reads a server. It counts as disabled if its data centre is disabled."""
        settings = entry.settings
        skip_limits(settings)
        name = settings.text("datacenter", "")
        datacenter = self.objects.find("datacenter", name)
        is_datacenter_enabled = datacenter is None or is_enabled(datacenter.settings)
        addresses = settings.named_children("addresses")
        devices = settings.child("devices")
        for device in names_of_blocks(devices):
            addresses |= devices.child(device).named_children("addresses")
        for address in addresses.values():
            address.skip("translation")  # the address behind NAT, at which BIG-IP devices reach each other
            address.skip("explicit-link-name")  # links are listed for their whole data centre
        own_addresses = tuple(filter(None, map(read_address, addresses)))
        is_server_enabled = is_enabled(settings)
        datacenter_name = datacenter.name if datacenter else plain_name(name)
        return Host(datacenter_name, own_addresses, self.rule(settings), is_server_enabled and is_datacenter_enabled)

    def virtual_server(self, server: Entry, entry: Entry, dependencies: Sequence[str] = ()) -> VirtualServer:
        """Reads a virtual server, and adds the checks of every virtual server that it depends on, even indirectly."""
        virtual_server = self._by_itself(server, entry)
        visited = {entry}
        pending = [*entry.settings.named_children("depends-on"), *dependencies]
        while pending:
            try:
                other_server, other_entry = self.objects.find_member(pending.pop(0))
            except Unusable as error:
                virtual_server.caveats.append(Caveat(f"a dependency is ignored, because {error}", error.remedy))
                continue
            if other_entry not in visited:
                visited.add(other_entry)
                pending += other_entry.settings.named_children("depends-on")
                _add_dependency(virtual_server, self._by_itself(other_server, other_entry))
        return virtual_server

    def rule(self, settings: Settings, default: Rule = NO_RULE) -> Rule:
        """The setting `monitor` of an object. `default` applies if it has none, or has the value `default`."""
        words = settings.text("monitor", "default").split("\n")
        match words:
            case ["default"]:
                return default
            case ["none"]:
                return NO_RULE
            case ["min", count, "of", *names] if count.isdecimal() and 0 < int(count) <= len(names):
                return Rule(self._monitors(names), int(count))
            case ["require", _, "from", _, *names] if names:
                monitors = self._monitors(names)
                text = f"the monitor {monitors[0].name} needs a number of probers, but trunkline counts locations"
                monitors[0].caveats.append(Caveat(text, "add agents, and set the monitor's `failure_rate`"))
                return Rule(monitors, len(monitors))
            case ["min" | "require", *_]:
                raise Unusable(f"the monitor rule of {settings.label} is not valid: {' '.join(words)}")
        monitors = self._monitors(words[::2])  # every second word is `and`
        return Rule(monitors, len(monitors))

    def _monitors(self, names: Sequence[str]) -> tuple[Monitor, ...]:
        return tuple(read_monitor(self.objects, name) for name in names)

    def _by_itself(self, server: Entry, entry: Entry) -> VirtualServer:
        settings = entry.settings
        host = self.host(server)
        skip_limits(settings)
        settings.skip("translation-address", "translation-port")  # clients and checks use the public destination
        destination = read_destination(settings.text("destination"))
        virtual_server = VirtualServer(destination, host.datacenter, is_enabled(settings) and host.is_enabled)
        self._require(virtual_server, host.rule, host)
        self._require(virtual_server, self.rule(settings))
        settings.skip("explicit-link-name")  # links are listed for their whole data centre
        for link in self.objects.all("link"):
            if plain_name(str(link.settings.peek("datacenter"))) == host.datacenter:
                text = f"BIG-IP takes servers out with the link {link.name}, which trunkline does not watch"
                virtual_server.caveats.append(Caveat(text, "add a ping monitor with the router as `endpoint`"))
        return virtual_server

    def _require(self, virtual_server: VirtualServer, rule: Rule, host: Host | None = None) -> None:
        """Adds the checks of a rule. `host` is set if the rule belongs to a server, and is that server."""
        checks = []
        for monitor in rule.monitors:
            endpoint = self._endpoint(virtual_server, monitor, host) if host else ""
            check, caveats = monitor.check(self.objects.conversion, virtual_server.destination.port, endpoint)
            virtual_server.caveats += caveats
            checks.append(check)
        if not checks:
            return
        is_stand_in = all(monitor.type == "bigip" for monitor in rule.monitors)
        requirements = virtual_server.stand_ins if is_stand_in else virtual_server.requirements
        requirements.append(Requirement(tuple(checks), rule.needed))

    def _endpoint(self, virtual_server: VirtualServer, monitor: Monitor, host: Host) -> str:
        """What a monitor of a server checks; empty for the address of the virtual server."""
        own_address = virtual_server.destination.address
        if monitor.needs_a_port or monitor.alias.address or set(host.addresses) <= {own_address}:
            return ""
        if len(host.addresses) == 1 and self.global_settings.virtuals_depend_on_server:
            return host.addresses[0]
        text = f"BIG-IP runs the monitor {monitor.name} against the server, trunkline against the virtual server"
        virtual_server.caveats.append(Caveat(text, "set `endpoint` in the address's monitor, or remove it"))
        return ""


def skip_limits(settings: Settings) -> None:
    """Skips the limits on load that are switched off. Active limits stay unread, so that they are listed."""
    for limit in LIMITS:
        status = f"limit-{limit}-status"
        if settings.peek(status) != "enabled" and not is_on(settings, status):
            settings.skip(f"limit-{limit}")


def _add_dependency(virtual_server: VirtualServer, other: VirtualServer) -> None:
    def at_other_address(requirement: Requirement) -> Requirement:
        address = other.destination.address
        endpoint = "" if address == virtual_server.destination.address else address
        checks = (Check(check.monitor_json, check.port, check.endpoint or endpoint) for check in requirement.checks)
        return Requirement(tuple(checks), requirement.needed)

    virtual_server.is_enabled &= other.is_enabled
    virtual_server.requirements += map(at_other_address, other.requirements)
    virtual_server.stand_ins += map(at_other_address, other.stand_ins)
    virtual_server.caveats += other.caveats


def _combined(requirements: Sequence[Requirement]) -> tuple[tuple[Check, ...], str, bool]:
    """Combines requirements that an address must all meet.

    Returns the checks, the judgement, and whether these two express the requirements exactly.
    """
    checks = tuple(dict.fromkeys(check for requirement in requirements for check in requirement.checks))
    strict = [requirement for requirement in requirements if requirement.needed == len(requirement.checks)]
    mandatory = {*requirement.checks for requirement in strict}
    if len(mandatory) == len(checks):
        judgement = "all_ok" if len(checks) > 1 else "any_ok"
        return checks, judgement, True
    partial = {requirement for requirement in requirements if requirement.needed < len(requirement.checks)}
    may_fail = max(len(requirement.checks) - requirement.needed for requirement in partial)
    needed = max(len(checks) - may_fail, 1)
    needed_by = {judgement.value: checks_needed(judgement, len(checks)) for judgement in PARTIAL_JUDGEMENTS}
    judgement = min(needed_by, key=lambda name: abs(needed_by[name] - needed))
    is_exact = not mandatory and len(partial) == 1 and needed_by[judgement] == needed
    return checks, judgement, is_exact
