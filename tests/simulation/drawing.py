"""Draws an installation and a sequence of faults from a seed."""

from dataclasses import replace
from random import Random

from tests.simulation import story
from tests.simulation.installation import CARRIERS, PROVINCES, Installation, Location, server_of
from tests.simulation.knowledge import MAX_RETURN

FIRST_FAULT = 45
LAST_REPAIR = 420
"""Seconds."""

AFTERMATH = 120
"""Seconds after the last repair that show whether everything comes back. With `avoid_unsteady`, it is MAX_RETURN."""

WHOLE_STORY = 3600

REQUEST_TIMEOUT = 5
"""Seconds after which an agent gives up a request, and sends the next."""


def draw_story(seed):
    """Tests name some seeds. New kinds of faults are drawn last and for other seeds, so that those stories stay."""
    chance = Random(seed)
    installation = replace(_installation(chance), avoid_unsteady=seed % 2 == 0)
    # Faults that meet are the interesting ones, so one server and one location get more than their share.
    servers = [*installation.servers, *[chance.choice(installation.servers)] * 2]
    locations = [*installation.locations, *[chance.choice(installation.nodes)] * len(installation.locations)]
    servers = [server for server in servers if server != installation.standby]
    plot = _pick(chance, PLOTS)
    faults = list(plot(chance, installation, [server for server in installation.servers if server in servers]))
    for _ in range(chance.randint(0, 2) if faults else chance.randint(1, 5)):
        faults += _faults(chance, installation, servers, locations)
    repaired = max(ends for fault in faults for _, ends in fault.spans if ends < WHOLE_STORY)
    seconds = round(repaired + (MAX_RETURN + 1 if installation.avoid_unsteady else AFTERMATH))
    faults += _closed_paths(chance, installation)
    if seed % 11 in (3, 5):
        installation = replace(installation, fail_back_delay=chance.choice([10, 30, 60]))
    if seed % 19 in (0, 1, 4, 5, 7, 8):
        installation = replace(installation, is_behind=True)
    if seed % 13 in (3, 5, 9) and installation.agents:
        faults += _stuck_requests(chance, installation, faults)
    return story.Story(installation, tuple(faults), seconds + installation.fail_back_delay, seed)


def _pick(chance, weights):
    return chance.choices(list(weights), list(weights.values()))[0]


def _installation(chance):
    carriers = tuple(chance.sample(CARRIERS, _pick(chance, {2: 1, 3: 1})))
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
        flapping_seconds=chance.choice([0, 300]),
        **{_pick(chance, {"apart": 3, "standby": 1}): server_of(carriers[-1]) if chance.random() < 0.3 else ""},
    )


def _closed_paths(chance, installation):
    """Agents that reach only some nodes, so that the nodes must relay their reports."""
    for agent in installation.agents if len(installation.nodes) > 1 and chance.random() < 0.3 else ():
        yield story.firewall_blocks(agent.name, chance.choice(installation.nodes).name).at(0, WHOLE_STORY)


def _stuck_requests(chance, installation, faults):
    """An agent loses the nodes when another fault begins. Its requests of that time arrive after the repair."""
    agent = chance.choice(installation.agents).name
    begins = chance.choice([begins for fault in faults for begins, _ in fault.spans if begins])
    delay = chance.randint(REQUEST_TIMEOUT + 3, 25)
    yield story.path_breaks(agent, *(node.name for node in installation.nodes)).at(begins, delay)
    yield story.requests_are_stuck(agent, delay).at(begins, delay - REQUEST_TIMEOUT)


def _time(chance, earliest, latest):
    return round(chance.uniform(earliest, latest), 1)


def _death(chance, installation, servers, begins):
    """It lasts for more than twice the promise."""
    dies = chance.choice([story.stops, story.loses_power, story.site_loses_power])
    return dies(chance.choice(servers)).at(begins, 2 * installation.within + _time(chance, 10, 100))


def _nothing_planned(chance, installation, servers):
    return ()


def _deployments_and_a_death(chance, installation, servers):
    """A deployment, its rollback, and perhaps a second attempt."""
    seconds, pause = _time(chance, 8, 25), _time(chance, 2, 10)
    begins = _time(chance, FIRST_FAULT, FIRST_FAULT + 10)
    for _ in range(_pick(chance, {1: 1, 2: 3, 3: 1})):
        yield from story.deployment(servers, begins, seconds, pause)
        begins += len(servers) * (seconds + pause) + _time(chance, 0, 20)
    if chance.random() < 0.7:
        yield _death(chance, installation, servers, begins)


def _partial_failures(chance, installation, servers):
    """Of one server, of all but the last, or of all, as when their database is slow. One may then die."""
    share = chance.choice([0.05, 0.1, 0.15, 0.3, 0.3, 0.5, 0.5, 0.7])
    begins, seconds = _time(chance, FIRST_FAULT, FIRST_FAULT + 10), _time(chance, 40, 330)
    count = chance.choice([1, len(installation.servers) - 1, len(installation.servers) - 1, len(servers)])
    yield from (story.refuses_some(server, share).at(begins, seconds) for server in servers[:count])
    if chance.random() < 0.5:
        yield _death(chance, installation, servers, begins + _time(chance, 30, min(seconds + 30, 180)))


def _overload(chance, installation, servers):
    """Nothing can tell that a standby without a monitor is overloaded."""
    if not installation.standby:
        yield story.reserves_are_small().at(0, WHOLE_STORY)
        dies = chance.choice([story.stops, story.loses_power])
        yield dies(chance.choice(servers)).at(_time(chance, FIRST_FAULT, FIRST_FAULT + 10), _time(chance, 20, 120))


def _rate_limits(chance, installation, servers):
    burst = chance.choice([2, 5])
    yield from (story.limits_requests(server, burst).at(0, WHOLE_STORY) for server in servers)
    yield story.stops(chance.choice(servers)).at(_time(chance, FIRST_FAULT, FIRST_FAULT + 10), _time(chance, 3, 40))


def _server_and_location(chance, installation, servers):
    """The server refuses, which the others find before they miss the location."""
    begins, seconds = _time(chance, FIRST_FAULT, 120), 2 * installation.within + _time(chance, 10, 100)
    yield story.stops(chance.choice(servers)).at(begins, seconds)
    yield story.loses_power(chance.choice(installation.locations).name).at(begins, seconds)


PLOTS = {
    _nothing_planned: 9,
    _deployments_and_a_death: 3,
    _partial_failures: 4,
    _overload: 2,
    _rate_limits: 1,
    _server_and_location: 2,
}
"""What happens in a story besides its random faults, with the weights."""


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
        story.refuses_some(server, chance.choice([0.05, 0.1, 0.3, 0.5])): 1,
        story.packets_are_lost(chance.choice([0.01, 0.05]), in_bursts=chance.random() < 0.3): 2,
    }
    if others:
        weights[story.path_breaks(location, chance.choice(others))] = 2
        weights[story.path_breaks(location, server, *others)] = 2
        weights[story.firewall_blocks(location, chance.choice(others))] = 1
    if installation.agents:
        weights[story.is_cloned(chance.choice(installation.agents).name, server)] = 1
    return _pick(chance, weights)
