"""Draws an installation and a sequence of faults from a seed."""

from dataclasses import replace
from random import Random

from tests.simulation import story
from tests.simulation.installation import CARRIERS, PROVINCES, Installation, Location, server_of

FIRST_FAULT = 45
LAST_REPAIR = 480
"""Seconds. The two minutes after it show whether everything comes back."""


def draw_story(seed):
    chance = Random(seed)
    installation = replace(_installation(chance), avoid_unsteady=seed % 2 == 0)
    # Faults that meet are the interesting ones, so one server and one location get more than their share.
    servers = [*installation.servers, *[chance.choice(installation.servers)] * 2]
    locations = [*installation.locations, *[chance.choice(installation.nodes)] * len(installation.locations)]
    faults = []
    for _ in range(chance.randint(1, 5)):
        faults += _faults(chance, installation, servers, locations)
    return story.Story(installation, tuple(faults), seed=seed)


def _pick(chance, weights):
    return chance.choices(list(weights), list(weights.values()))[0]


def _installation(chance):
    carriers = tuple(chance.sample(CARRIERS, _pick(chance, {2: 2, 3: 1})))
    references = _pick(chance, {("",): 5, ("working",): 3, ("", "working", "not permitted"): 2})

    def location(name, carrier, share_beside_server):
        is_beside = carrier in carriers and chance.random() < share_beside_server
        return Location(
            name,
            carrier,
            PROVINCES[0] if is_beside else chance.choice(PROVINCES),
            server_of(carrier) if is_beside else "",
            chance.choice(references),
            has_written_line=bool(carrier) and chance.random() < 0.15,
        )

    node_count = _pick(chance, {1: 4, 2: 7, 3: 1})
    nodes = [location(f"ns{number + 1}", chance.choice(["", *CARRIERS]), 0.7) for number in range(node_count)]
    agent_counts = _pick(chance, {(0,): 3, (0, 1): 4, (1,): 3, (0, 1, 2, 3): 1})
    agents = [
        location(f"{carrier}-{number + 1}", carrier, 0.25)
        for carrier in CARRIERS
        for number in range(chance.choice(agent_counts))
    ]
    return Installation(
        tuple(nodes),
        tuple(agents),
        carriers,
        within=_pick(chance, {10: 1, 30: 6, 90: 5}),
        by_line=chance.random() < 0.6,
        tie=_pick(chance, {None: 6, "down": 1, "keep": 1}),
        failure_rate=_pick(chance, {50: 10, 20: 1, 100: 1}),
        recovery_count=_pick(chance, {1: 6, 3: 1}),
        second_monitor=_pick(chance, {"": 18, "any_ok": 1, "all_ok": 1}),
        has_mail_server=chance.random() < 0.2,
        ip_lifetime=_pick(chance, {0: 27, 5: 1, 20: 1, 60: 1}),
    )


def _faults(chance, installation, servers, locations):
    """A fault, or two that begin together and are repaired one after the other."""
    begins = round(chance.uniform(FIRST_FAULT, LAST_REPAIR - 30), 1)
    faults = []
    for _ in range(_pick(chance, {1: 2, 2: 1})):
        longest = LAST_REPAIR - begins
        fault = _fault(chance, installation, chance.choice(servers), chance.choice(locations).name)
        if chance.random() < 0.2:
            seconds, pause = (round(installation.within * chance.uniform(0.1, 0.9), 1) for _ in range(2))
            times = min(12, int(longest // (seconds + pause)))
            faults.append(fault.at(begins, min(seconds, longest)).repeated(max(1, times), pause))
        else:
            seconds = chance.uniform(*_pick(chance, {(1, 20): 2, (20, 100): 3, (100, 400): 4}))
            faults.append(fault.at(begins, round(min(seconds, longest), 1)))
    return faults


def _fault(chance, installation, server, location):
    node = chance.choice(installation.nodes).name
    carrier = chance.choice(CARRIERS)
    others = [other.name for other in installation.nodes if other.name != location]
    weights = {
        story.stops(server): 3,
        story.loses_power(server): 3,
        story.site_loses_power(server): 3,
        story.loses_uplink(server): 2,
        story.carrier_loses(carrier, server): 2,
        story.carrier_loses(server.removeprefix("server-"), server): 2,
        story.carrier_loses(carrier, server, node): 1,
        story.carrier_is_cut_off(carrier): 1,
        story.path_breaks(location, server): 3,
        story.stops(location): 2,
        story.loses_power(location): 2,
        story.loses_uplink(location): 4,
        story.references_fail(location): 1,
        story.freezes(location): 1,
        story.clock_is_wrong(location, chance.choice([-28_800, -30, 30, 28_800])): 1,
        story.refuses_some(server, chance.choice([0.1, 0.5])): 1,
        story.packets_are_lost(chance.choice([0.01, 0.05]), in_bursts=chance.random() < 0.3): 2,
    }
    if others:
        weights[story.path_breaks(location, chance.choice(others))] = 2
        weights[story.path_breaks(location, server, *others)] = 2
        weights[story.firewall_blocks(location, chance.choice(others))] = 1
    if installation.agents:
        weights[story.is_cloned(chance.choice(installation.agents).name, server)] = 1
    return _pick(chance, weights)
