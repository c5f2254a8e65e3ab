"""A story is an installation and its faults. The true state of the world at each moment follows from it."""

from bisect import bisect_right
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import pairwise, product

from tests.simulation.installation import REFERENCE, Installation

CLONE = "clone of "
"""With the name of an agent: the name of a second machine that runs as that agent."""


@dataclass
class World:
    """What is broken between two changes. The sets have names of machines."""

    installation: Installation
    begins: float = 0.0
    ends: float = 0.0
    off: set[str] = field(default_factory=set)
    stopped: set[str] = field(default_factory=set)
    """Their program does not run, so they refuse connections."""
    frozen: set[str] = field(default_factory=set)
    promoted: set[str] = field(default_factory=set)
    demoted: set[str] = field(default_factory=set)
    """With `promoted`: the databases that have changed their roles."""
    blocked: set[tuple[str, str]] = field(default_factory=set)
    """The first machine of a pair cannot connect to the second."""
    unrouted: set[tuple[str, str]] = field(default_factory=set)
    """Blocked pairs in which the first machine has no route to the second."""
    clones: set[str] = field(default_factory=set)
    refused_shares: dict[str, float] = field(default_factory=dict)
    has_little_reserve: bool = False
    """Whether servers fail under the load of others; see `traffic`."""
    bursts_allowed: dict[str, int] = field(default_factory=dict)
    """For each server with a rate limit: how many requests a client may send beyond the rate."""
    loss: float = 0.0
    """The share of the packets between carriers that are lost."""
    has_bursts: bool = False
    link_losses: dict[str, float] = field(default_factory=dict)
    """The share of the packets that are lost in each direction, by machine."""
    request_delays: dict[str, float] = field(default_factory=dict)
    """Seconds for which the requests of a member to nodes are stuck, by machine."""
    clock_errors: dict[str, float] = field(default_factory=dict)
    checking: tuple[str, ...] = ()
    """The locations that the operator has named in the monitors."""

    @property
    def has_network_fault(self):
        """Whether anything is wrong but that machines are dead, or clocks wrong."""
        has_bad_path = self.blocked or self.loss or self.link_losses or self.request_delays
        return bool(has_bad_path or self.frozen or self.clones or self.refused_shares)

    @property
    def may_fail_requests(self):
        return bool(self.off or self.stopped or self.blocked or self.refused_shares or self.has_little_reserve)

    def cut(self, machines, others):
        self.blocked.update(product(machines, others), product(others, machines))

    def with_clones(self, machines):
        """A clone stands beside its original."""
        return {*machines, *(CLONE + name for name in machines)}

    def connects(self, source, target):
        return source not in self.off and target not in self.off and (source, target) not in self.blocked

    def serves(self, server, client):
        return self.connects(client, server) and server not in self.stopped

    def accepts_writes(self, server):
        """The first server begins as the primary."""
        return server not in self.demoted and (server == self.installation.servers[0] or server in self.promoted)

    def is_dead(self, server):
        return server in self.off or server in self.stopped

    def runs(self, machine):
        exists = machine in self.clones or not machine.startswith(CLONE)
        return exists and not (self.is_dead(machine) or machine in self.frozen)


@dataclass(frozen=True)
class Fault:
    """`spans` has the beginning and the end of each time in which the fault lasts."""

    text: str
    apply: Callable[[World], object]
    spans: tuple[tuple[float, float], ...] = ()

    def at(self, begins, seconds):
        return replace(self, spans=((begins, begins + seconds),))

    def repeated(self, times, pause):
        ((begins, ends),) = self.spans
        shifts = [number * (ends - begins + pause) for number in range(times)]
        return replace(self, spans=tuple((begins + shift, ends + shift) for shift in shifts))

    def __str__(self):
        (begins, ends), *later = self.spans
        repeats = f", {len(self.spans)} times with pauses of {later[0][0] - ends:.1f} s" if later else ""
        return f"{begins:6.1f} s: {self.text} for {ends - begins:.1f} s{repeats}"


def stops(machine):
    """A server then refuses connections. A node saves its state first."""
    return Fault(f"{machine} stops", lambda world: world.stopped.add(machine))


def loses_power(machine):
    return Fault(f"{machine} has no power", lambda world: world.off.add(machine))


def site_loses_power(machine):
    def apply(world):
        world.off |= world.with_clones(world.installation.at_site_of(machine))

    return Fault(f"the site of {machine} has no power", apply)


def loses_uplink(machine):
    """The machines at its site still reach each other."""

    def apply(world):
        inside = world.with_clones(world.installation.at_site_of(machine))
        world.cut(inside, world.with_clones(world.installation.machines) - inside)

    return Fault(f"the site of {machine} has no uplink", apply)


def carrier_loses(carrier, *targets):
    """The machines beside a target still reach it."""

    def apply(world):
        installation = world.installation
        on_carrier = {name for name, machine in installation.machines.items() if machine.carrier == carrier}
        for target in targets:
            world.cut(world.with_clones(on_carrier - installation.at_site_of(target)), [target])

    return Fault(f"{carrier} cannot reach {' and '.join(targets)}", apply)


def carrier_is_cut_off(carrier):
    """Its machines still reach each other, and their reference addresses."""

    def apply(world):
        machines = world.installation.machines
        inside = {name for name, machine in machines.items() if machine.carrier == carrier}
        world.cut(world.with_clones(inside), world.with_clones(machines.keys() - inside - {REFERENCE}))

    return Fault(f"{carrier} is cut off from all other networks", apply)


def path_breaks(machine, *targets):
    return Fault(f"{machine} cannot reach {' and '.join(targets)}", lambda world: world.cut([machine], targets))


def route_disappears(machine, target):
    def apply(world):
        world.cut([machine], [target])
        world.unrouted.add((machine, target))

    return Fault(f"{machine} has no route to {target}", apply)


def firewall_blocks(source, target):
    """The target can still connect to the source."""
    return Fault(f"a firewall keeps {source} from {target}", lambda world: world.blocked.add((source, target)))


def requests_are_stuck(location, seconds):
    """TCP repeats a request long after its sender has given up and sent the next one."""

    def apply(world):
        world.request_delays[location] = seconds

    return Fault(f"the requests of {location} arrive {seconds} s late", apply)


def references_fail(location):
    return replace(path_breaks(location, REFERENCE), text=f"the reference addresses of {location} are silent")


def freezes(location):
    return Fault(f"{location} is frozen", lambda world: world.frozen.add(location))


def clock_is_wrong(location, seconds):
    def apply(world):
        world.clock_errors[location] = seconds

    return Fault(f"the clock of {location} is wrong by {seconds:+} s", apply)


def checks_move_to(*locations):
    def apply(world):
        world.checking = locations

    return Fault(f"the monitors run only at {' and '.join(locations)}", apply)


def is_cloned(agent, *unreached):
    def apply(world):
        world.clones.add(CLONE + agent)
        world.cut([CLONE + agent], unreached)

    without = f" that cannot reach {' and '.join(unreached)}" if unreached else ""
    return Fault(f"{agent} has a clone{without}", apply)


def refuses_some(server, share):
    def apply(world):
        world.refused_shares[server] = share

    return Fault(f"{server} refuses {share:.0%} of its connections", apply)


def reserves_are_small():
    def apply(world):
        world.has_little_reserve = True

    return Fault("each server fails half of its requests while it has the users of another", apply)


def limits_requests(server, burst):
    """As nginx does. Each client may send two and a half times as many requests as the usual checks need."""

    def apply(world):
        world.bursts_allowed[server] = burst

    return Fault(f"{server} limits the rate of each client, with a burst of {burst}", apply)


def deployment(servers, begins, seconds, pause):
    """Each server restarts in turn."""
    return tuple(stops(server).at(begins + turn * (seconds + pause), seconds) for turn, server in enumerate(servers))


def link_loses(machine, share):
    def apply(world):
        world.link_losses[machine] = share

    return Fault(f"the link of {machine} loses {share:.0%} of its packets", apply)


def packets_are_lost(share, *, in_bursts=False):
    def apply(world):
        world.loss = max(world.loss, share)
        world.has_bursts |= in_bursts

    return Fault(f"{share:.0%} of the packets between carriers are lost{' in bursts' if in_bursts else ''}", apply)


@dataclass(frozen=True)
class Story:
    """The `seed` decides which packets are lost, and the jitter of checks."""

    installation: Installation
    faults: tuple[Fault, ...]
    seconds: float = 600.0
    seed: int = 0

    @cached_property
    def worlds(self):
        """The states of the world, one after the other."""
        changes = {time for fault in self.faults for span in fault.spans for time in span if time < self.seconds}
        worlds = []
        for begins, ends in pairwise(sorted({0.0, *changes, self.seconds})):
            world = World(self.installation, begins, ends)
            for fault in self.faults:
                if any(start <= begins < end for start, end in fault.spans):
                    fault.apply(world)
            worlds.append(world)
        return worlds

    def position_at(self, time):
        """The position of the state of the world at that time."""
        return bisect_right(self.worlds, time, key=lambda world: world.begins) - 1

    def world_at(self, time):
        return self.worlds[self.position_at(time)]

    def __str__(self):
        faults = sorted(self.faults, key=lambda fault: fault.spans)
        return "\n".join([str(self.installation), *map(str, faults)])
