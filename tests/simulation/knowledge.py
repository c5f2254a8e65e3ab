"""What each node can know in each state of the world, and what must follow for users. It uses no code of trunkline."""

from enum import Enum
from functools import cache
from math import inf

from tests.simulation.installation import MAIL_SERVER, REFERENCE
from tests.simulation.story import CLONE

TTL = {10: 4, 30: 15, 90: 60}
INTERVAL = {10: 1, 30: 5, 90: 10}
DETECTION = {10: 5, 30: 15, 90: 30}
TIMEOUT = {10: 1, 30: 2, 90: 5}
"""Seconds, by the promise, as the manual has them."""

RECONNECTION = 8
"""Seconds in which members are in contact again after a repair: a request times out, and TCP repeats the next."""

MEMORY = 120 + 60
"""Seconds for which a location may hold a server unsteady: two minutes, and then the checks that confirm it."""

LONG_ROW = 16


class View(Enum):
    """How a location sees a server."""

    UP = "up"
    DOWN = "down"
    UNSTEADY = "either, by chance"


class Knowledge:
    """States of the world are given by their positions in the story."""

    def __init__(self, story):
        installation = story.installation
        within = installation.within
        self.installation = installation
        self.worlds = story.worlds
        self.ttl = TTL[within]
        self.detection = DETECTION[within]
        """Seconds from a failure until the answer must have changed, so that the youngest cache keeps the promise."""
        expiry = 3 * INTERVAL[within] + TIMEOUT[within]
        recovery = (installation.recovery_count - 1) * INTERVAL[within] * 1.1
        self.settling = RECONNECTION + expiry + self.detection + recovery
        """Seconds after any change until nothing is left of the state before it."""
        self._locations = {location.name: location for location in installation.locations}
        self.views = cache(self._views)
        self.circle = cache(self._circle)
        self.ranks = cache(self._ranks)
        self.long_row = LONG_ROW * (TIMEOUT[within] + 1)
        """Seconds that a location needs to find a server down where failures are common."""
        self._troubled_until = cache(self._trouble_of)
        self._doubters = cache(self._doubters_of)

    def recent(self, position):
        """This state, and the earlier ones that may still have an effect when it begins."""
        since = self.worlds[position].begins - self.settling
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

    def _views(self, position, node, server):
        """The view of each location that can check and that this node hears."""
        views = {name: self._view(position, node, server, name) for name in self._locations}
        for name, view in views.items():
            clone_view = self._view(position, node, server, CLONE + name)
            if clone_view not in (None, view) and not self._is_held_up(position, node, server, name):
                views[name] = View.UNSTEADY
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
        has_lossy_link = machine in world.link_losses or server in world.link_losses
        if world.has_bursts or has_lossy_link or (world.loss and self.installation.within == 10):
            return View.UNSTEADY
        if not world.serves(server, machine):
            is_late = self._locations[machine.removeprefix(CLONE)].max_checks
            return View.UNSTEADY if is_late else View.DOWN
        return View.UNSTEADY if server in world.refused_shares else View.UP

    def find_unsteady(self, position, server, at=None):
        """The locations that may find the server unsteady in this state: at its beginning, or from the time `at` on."""
        at = at or self.worlds[position].begins
        return {name for name in self._locations if self._troubled_until(position, server, name) > at}

    def _trouble_of(self, position, server, name):
        """Until when a location may find a server unsteady, if it has failed there in more than one row."""
        rows = 0
        last_failure = until = -inf
        was_down = False
        for world in self.worlds[: position + 1]:
            views = {self._own_view(world, server, machine) for machine in (name, CLONE + name) if world.runs(machine)}
            if not views or world.is_dead(name):
                # A location that does not run forgets nothing, and sees the same outage on both sides of its pause.
                until += world.ends - world.begins
                last_failure += world.ends - world.begins
            elif views == {View.UP}:
                was_down = False
            else:
                rows = rows if world.begins < last_failure + MEMORY else 0
                rows += 2 if View.UNSTEADY in views or world.loss else not was_down
                was_down = True
                last_failure = world.ends
                until = last_failure + MEMORY if rows > 1 else until
        return until

    def _knows_itself_cut_off(self, world, machine, location):
        """A location can tell by its reference addresses, or else if it reaches neither a node nor a server."""
        if location.references == "working":
            return not world.connects(machine, REFERENCE)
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

    def _doubters_of(self, position, node, server):
        """The locations that may find the server down. One that has fallen silent may have done so just before."""
        views = self.views(position, node, server)
        doubters = {name for name, view in views.items() if view is not View.UP}
        if self.installation.avoid_unsteady:
            doubters |= self.find_unsteady(position, server)
        for name in self._locations.keys() - views.keys():
            heard = [earlier for earlier in range(position) if name in self.views(earlier, node, server)]
            if heard and name in self.doubters(self.recent(heard[-1]), node, server):
                doubters.add(name)
        return doubters

    def doubters(self, positions, node, server):
        return set().union(*(self._doubters(position, node, server) for position in positions))

    def must_be_out(self, position, node, users, server):
        """Whether these users cannot reach the server, and the locations that stand for them say so."""
        if self.worlds[position].serves(server, users.name):
            return False
        views = self.views(position, node, server)
        for rank in self.ranks(users):
            if voters := rank & views.keys():
                is_steady = not any(views[name] is View.UNSTEADY for name in voters)
                return is_steady and self._is_enough({name for name in voters if views[name] is View.DOWN}, len(voters))
        return False

    def must_be_in(self, positions, node, users, server):
        """Whether these users reach the server in all these states, and too few locations can have found otherwise."""
        if not all(self.worlds[position].serves(server, users.name) for position in positions):
            return False
        doubters = self.doubters(positions, node, server)
        always_heard = set(self._locations).intersection(*(self.views(at, node, server) for at in positions))
        for rank in self.ranks(users):
            against = rank & doubters
            in_favour = rank & always_heard - doubters
            if against and self._may_be_enough(against, in_favour, positions[-1], node, server):
                return False
            if in_favour:
                return True
        return True

    def _may_be_enough(self, against, in_favour, position, node, server):
        """A tie keeps a server up only if nobody who is in favour has ever been against it, or unheard."""
        count = len(against) + len(in_favour)
        if self._is_enough(against, count):
            return True
        if not self._is_tie(against, count):
            return False
        past = range(position + 1)
        were_heard = all(in_favour <= self.views(earlier, node, server).keys() for earlier in past)
        return not (were_heard and self.doubters(past, node, server) <= against)

    def _is_tie(self, failing, count):
        return self.installation.failure_rate == 50 and 2 * len(failing) == count

    def _is_enough(self, failing, count):
        installation = self.installation
        if not self._is_tie(failing, count):
            return bool(failing) and 100 * len(failing) >= installation.failure_rate * count
        has_references = any(self._locations[name].references == "working" for name in failing)
        return installation.tie == "down" or (not installation.tie and (has_references or len(installation.nodes) == 1))
