"""What each node can know in each state of the world, and what must follow for users. It uses no code of trunkline."""

from enum import Enum, IntEnum
from functools import cache
from math import inf

from tests.simulation.installation import INTERVAL, MAIL_SERVER, REFERENCE, TIMEOUT, TTL
from tests.simulation.story import CLONE

RECONNECTION = 8
"""Seconds in which members are in contact again after a repair: a request times out, and TCP repeats the next."""

MAX_RETURN = 300
"""Seconds after its last failure for which users may be kept from a server that has failed more than once."""


class View(Enum):
    """How a location sees a server."""

    UP = "up"
    DOWN = "down"
    HALF_DEAD = "either, because it fails some requests"
    LOSSY = "either, because packets are lost"


class Doubt(IntEnum):
    """Why a location may hold something against a server. Each includes those before it."""

    DOWN = 1
    BY_REFUSALS = 2
    BY_CHANCE = 3
    BY_MEMORY = 4


_LEAST_DOUBT = {View.DOWN: Doubt.DOWN, View.HALF_DEAD: Doubt.BY_REFUSALS, View.LOSSY: Doubt.BY_CHANCE}


class Knowledge:
    """States of the world are given by their positions in the story."""

    def __init__(self, story):
        installation = story.installation
        within = installation.within
        self.installation = installation
        self.worlds = story.worlds
        self.ttl = TTL[within]
        self.detection = within - self.ttl
        """Seconds from a failure until the answer must have changed, so that the youngest cache keeps the promise."""
        expiry = 3 * INTERVAL[within] + TIMEOUT[within]
        self.between_checks = 1.1 * INTERVAL[within] + TIMEOUT[within]
        self.dissent = expiry + self.between_checks
        """Seconds for which a lost location that has disagreed with the others may still outvote them."""
        recovery = (installation.recovery_count - 1) * INTERVAL[within] * 1.1
        recovery += installation.fail_back_delay
        self.settling = RECONNECTION + expiry + self.detection + recovery
        """Seconds after any change until nothing is left of the state before it."""
        self.reconnection = max(RECONNECTION, self.between_checks)
        self.returning = self.reconnection + self.detection
        """Seconds after a member has come back until it has taken part in a detection."""
        self._locations = {location.name: location for location in installation.locations}
        self.views = cache(self._views)
        self.circle = cache(self._circle)
        self.ranks = cache(self._ranks)
        self.must_be_out = cache(self._must_be_out)
        self.must_be_in = cache(self._must_be_in)
        self.recent = cache(self._recent)
        self._contacts = cache(self._contacts_of)
        self._troubled_until = cache(self._trouble_of)
        self._doubters = cache(self._doubters_of)

    def _recent(self, position):
        """This state, and the earlier ones that may still have an effect when it begins."""
        since = self.worlds[position].begins - self.settling
        return tuple(earlier for earlier in range(position + 1) if self.worlds[earlier].ends > since)

    def _last_of(self, position):
        """This state, and the earlier ones that may still have an effect when it ends."""
        since = self.worlds[position].ends - self.settling
        return tuple(earlier for earlier in range(position + 1) if self.worlds[earlier].ends > since)

    def _circle(self, position, node):
        """The running nodes whose messages reach this node, directly or through others."""
        world = self.worlds[position]
        circle = {node} if world.runs(node) else set()
        others = [other.name for other in self.installation.nodes if world.runs(other.name)]
        for _ in others:
            circle |= {
                far for far in others for near in circle if world.connects(near, far) or world.connects(far, near)
            }
        return frozenset(circle)

    def _contacts_of(self, position, node, by_any_path):
        """The nodes of its circle, its uplink, and the connections on which the locations report to them.

        With `by_any_path`, all connections of a location are one.
        """
        world = self.worlds[position]
        circle = self.circle(position, node)
        senders = [name for name in self._locations if world.runs(name)]
        senders = [name for name in senders if not world.checking or name in world.checking]
        connections = {(sender, receiver) for sender in senders for receiver in circle}
        reporting = {pair[0] if by_any_path else pair for pair in connections if world.connects(*pair)}
        has_uplink = not self._knows_itself_cut_off(world, node, self._locations[node])
        return {*circle, *["uplink"] * has_uplink, *reporting}

    def contact_gained_at(self, position, node, by_any_path=False):
        """When this node last began to run, or to hear a location on a further connection."""
        return self._last_change(position, node, by_any_path, lambda before, after: after - before)

    def contact_lost_at(self, position, node, by_any_path=False):
        return self._last_change(position, node, by_any_path, lambda before, after: before - after)

    def _last_change(self, position, node, by_any_path, difference):
        for at in range(position, 0, -1):
            if difference(self._contacts(at - 1, node, by_any_path), self._contacts(at, node, by_any_path)):
                return self.worlds[at].begins
        return -inf

    def _views(self, position, node, server):
        """The view of each location that can check and that this node hears."""
        views = {name: self._view(position, node, server, name) for name in self._locations}
        for name, view in views.items():
            clone_view = self._view(position, node, server, CLONE + name)
            if clone_view not in (None, view) and not self._is_held_up(position, node, server, name):
                views[name] = View.HALF_DEAD
        return {name: view for name, view in views.items() if view}

    def _is_held_up(self, position, node, server, agent):
        """Whether an agent with a clone has always been heard to find the server up, so that its view must stay."""
        return all(self._view(earlier, node, server, agent) is View.UP for earlier in range(position + 1))

    def _view(self, position, node, server, machine):
        world = self.worlds[position]
        location = self._locations[machine.removeprefix(CLONE)]
        circle = self.circle(position, node)
        is_agent = location not in self.installation.nodes
        is_heard = machine in circle or (is_agent and any(world.connects(machine, other) for other in circle))
        is_assigned = not world.checking or location.name in world.checking
        if not (world.runs(machine) and is_heard and is_assigned):
            return None
        if not world.connects(machine, server) and self._knows_itself_cut_off(world, machine, location):
            return None
        return self._own_view(world, server, machine)

    def _own_view(self, world, server, machine):
        if server == self.installation.standby:
            return View.UP
        if not world.serves(server, machine):
            is_late = self._locations[machine.removeprefix(CLONE)].max_checks
            return View.HALF_DEAD if is_late else View.DOWN
        if server in world.refused_shares or machine in world.link_losses or server in world.link_losses:
            return View.HALF_DEAD
        return View.LOSSY if world.has_bursts or (world.loss and self.installation.within == 10) else View.UP

    def may_avoid(self, position, server, at=None):
        """The locations that may avoid the server in this state: at its beginning, or from the time `at` on."""
        at = at or self.worlds[position].begins
        return {name for name in self._locations if self._troubled_until(position, server, name) > at}

    def _trouble_of(self, position, server, name):
        """Until when a location may avoid a server, if it has failed there in part, or more than once."""
        failures = 0
        until = -inf
        was_down = False
        for world in self.worlds[: position + 1]:
            views = {self._own_view(world, server, machine) for machine in (name, CLONE + name) if world.runs(machine)}
            if not views or world.is_dead(name):
                until += world.ends - world.begins  # a location that does not run forgets nothing
            elif views == {View.UP}:
                was_down = False
            else:
                failures += 2 if views != {View.DOWN} or world.loss else not was_down
                was_down = True
                until = world.ends + MAX_RETURN if failures > 1 else until
        return until

    def _knows_itself_cut_off(self, world, machine, location):
        """A location can tell by its reference addresses, or else if it reaches neither a node nor a server."""
        if location.references == "working":
            return not world.connects(machine, REFERENCE)
        if self.installation.standby and location in self.installation.nodes:
            return False  # it would rather move users to the standby
        nodes = [node.name for node in self.installation.nodes if node.name != machine]
        servers = [*self.installation.servers, *[MAIL_SERVER] * self.installation.has_mail_server]
        return bool(nodes) and not any(world.connects(machine, other) for other in (*nodes, *servers))

    def _ranks(self, users):
        """The groups of locations that stand for these users, the best first."""
        everybody = frozenset(self._locations)
        if not (self.installation.by_line and users.carrier):
            return (everybody,)
        on_lines = [location for location in self.installation.locations if location.carrier]
        on_carrier = [location for location in on_lines if location.carrier == users.carrier]
        in_country = [location for location in on_lines if not location.has_written_line]
        ranks = []
        for candidates in (on_carrier, in_country):
            chosen = [one for one in candidates if one in self.installation.agents or one.has_written_line]
            for group in (chosen, [one for one in candidates if one not in chosen]):
                ranks.append([one for one in group if one.province == users.province and not one.has_written_line])
                ranks.append(group)
        return (*(frozenset(location.name for location in rank) for rank in ranks if rank), everybody)

    def _doubters_of(self, position, node, server, doubt):
        """The locations that may find the server down. One that has fallen silent may have done so just before."""
        views = self.views(position, node, server)
        doubters = {name for name, view in views.items() if _LEAST_DOUBT.get(view, inf) <= doubt}
        if self.installation.avoid_unsteady and doubt is Doubt.BY_MEMORY:
            doubters |= self.may_avoid(position, server)
        for name in self._locations.keys() - views.keys():
            for heard_at, hearer in self._last_hearings(position, node, server, name):
                if name in self.doubters(self._last_of(heard_at), hearer, server, max(doubt, Doubt.BY_CHANCE)):
                    doubters.add(name)
        return doubters

    def _last_hearings(self, position, node, server, name):
        """The last state in which the node has heard a silent location. With health by line, also that of each node
        which has heard it later, and has been in contact with this node since. Each comes with its node."""

        def last_heard(hearer, before):
            return next((at for at in reversed(range(before)) if name in self.views(at, hearer, server)), -1)

        own = last_heard(node, position)
        if own >= 0:
            yield own, node
        last_contacts = {peer: at for at in range(own + 1, position + 1) for peer in self.circle(at, node)}
        for peer, contact in last_contacts.items() if self.installation.by_line else ():
            if (heard_at := last_heard(peer, contact)) > own:
                yield heard_at, peer

    def doubters(self, positions, node, server, doubt=Doubt.BY_MEMORY):
        return set().union(*(self._doubters(position, node, server, doubt) for position in positions))

    def _must_be_out(self, position, node, users, server):
        """Whether these users cannot reach the server, and the locations that stand for them say so."""
        if self.worlds[position].serves(server, users.name):
            return False
        views = self.views(position, node, server)
        for rank in self.ranks(users):
            if voters := rank & views.keys():
                is_steady = all(views[name] in (View.UP, View.DOWN) for name in voters)
                failing = {name for name in voters if views[name] is View.DOWN}
                return self._is_enough(failing, len(voters)) and (is_steady or not self._is_tie(failing, len(voters)))
        return False

    def has_lasting_witnesses(self, first, last, node, users, server):
        """Whether the locations that the node has heard all along, and that find the server down from the first of
        these states to the last, outvote those that have come or gone, whatever these say."""
        positions = range(first, last + 1)
        since = self.worlds[first].begins - self.reconnection
        connecting = [at for at in range(last + 1) if self.worlds[at].ends > since]
        heard = set(self._locations).intersection(*(self.views(at, node, server) for at in connecting))
        witnesses = {name for name in heard if all(self.views(at, node, server)[name] is View.DOWN for at in positions)}
        lately_heard = set().union(*(self.views(at, node, server) for at in (*self.recent(first), *positions)))
        voters = next(rank & lately_heard for rank in self.ranks(users) if rank & lately_heard)
        return self._is_enough(voters & witnesses, len(voters)) and not self._is_tie(voters & witnesses, len(voters))

    def is_seen_to_fail(self, position, users, server):
        return any(self.must_be_out(position, node.name, users, server) for node in self.installation.nodes)

    def _must_be_in(self, positions, node, users, server, doubt=Doubt.BY_MEMORY):
        """Whether these users reach the server in all these states, and too few locations can have found otherwise."""
        if not all(self.worlds[position].serves(server, users.name) for position in positions):
            return False
        doubters = self.doubters(positions, node, server, doubt)
        always_heard = set(self._locations).intersection(*(self.views(at, node, server) for at in positions))
        lately_heard = set().union(*(self.views(at, node, server) for at in (*self.recent(positions[0]), *positions)))
        for rank in self.ranks(users):
            against = rank & doubters
            in_favour = rank & always_heard - doubters
            if in_favour and rank is self.ranks(users)[-1]:  # among all locations, one that is long silent has no vote
                against &= lately_heard
            if against and self._may_be_enough(against, in_favour, positions[-1], node, server, doubt):
                return False
            if in_favour:
                return True
        return True

    def _may_be_enough(self, against, in_favour, position, node, server, doubt):
        """A tie keeps a server up only if nobody who is in favour has ever been against it, or unheard."""
        count = len(against) + len(in_favour)
        if self._is_enough(against, count):
            return True
        if not self._is_tie(against, count):
            return False
        past = range(position + 1)
        were_heard = all(in_favour <= self.views(earlier, node, server).keys() for earlier in past)
        return not (were_heard and self.doubters(past, node, server, max(doubt, Doubt.BY_CHANCE)) <= against)

    def _is_tie(self, failing, count):
        return self.installation.failure_rate == 50 and 2 * len(failing) == count

    def _is_enough(self, failing, count):
        installation = self.installation
        if not self._is_tie(failing, count):
            return bool(failing) and 100 * len(failing) >= installation.failure_rate * count
        has_references = any(self._locations[name].references == "working" for name in failing)
        return installation.tie == "down" or (not installation.tie and (has_references or len(installation.nodes) == 1))
