"""Compares what the nodes did with what users and operators may expect. It uses no code of trunkline.

Users have caches of every age, so whatever a node answers at any moment is what some user keeps for the whole TTL.
"""

from bisect import bisect_right
from itertools import combinations, pairwise, product
from typing import NamedTuple

from tests.simulation.knowledge import Knowledge, View
from tests.simulation.story import CLONE

PROPERTIES = {
    1: "users who can reach a working server get one in time",
    2: "users whom a fault does not concern stay",
    3: "no dead server returns",
    4: "operators are told the truth",
    5: "nodes agree, and all servers come back",
    0: "nothing crashes",
}

PROBLEM_TIME = 75
"""Seconds for which a disagreement or a clone must have lasted until the operator knows of it."""

OFTEN_FAIL = "many checks fail"

DELIVERY = 0.1
"""Seconds for which a message is on its way. Times in messages are wrong by as much."""


class Violation(NamedTuple):
    at: float
    property: int
    text: str

    def __str__(self):
        return f"{self.at:6.1f} s: {self.text} (property {self.property}: {PROPERTIES[self.property]})"


def judge(story, record):
    """The first violation of each property."""
    first = {}
    for violation in sorted(_Judge(story, record).violations()):
        first.setdefault(violation.property, violation)
    return list(first.values())


class _Judge:
    def __init__(self, story, record):
        self._installation = story.installation
        self._worlds = story.worlds
        self._record = record
        self._known = Knowledge(story)
        self._nodes = [node.name for node in story.installation.nodes]
        self._node_alerts = [alert for alert in record.alerts if not alert.subject]

    def violations(self):
        yield from (Violation(0.0, 0, error) for error in self._record.errors)
        for position, world in enumerate(self._worlds):
            running = [node for node in self._nodes if world.runs(node)]
            for node, users in product(running, self._installation.users):
                yield from self._late_moves(position, node, users)
                yield from self._needless_moves(position, node, users)
            for node in running:
                yield from self._untold_disagreements(position, node)
                yield from self._untold_clones(position, node)
            for pair in combinations(running, 2):
                yield from self._differences(position, *pair)
        yield from self._false_alerts()
        for node in self._nodes:
            yield from self._dead_servers_that_return(node)
            yield from self._servers_that_stay_out(node)

    def _answers(self, node, begins, ends):
        """What a node answered between two times, each with the time from which it did."""
        history = self._record.answers[node]
        first = max(0, bisect_right(history, begins, key=lambda answers: answers.since) - 1)
        return [(max(begins, one.since), one) for one in history[first:] if max(begins, one.since) < ends]

    def _is_single_failure(self, position, node, server):
        """Whether all was quiet before this state, nobody had doubts about the server, and no location has just
        come back. Packets may be lost only if the promise is for 30 s or more."""
        known = self._known
        earlier = known.recent(position)[:-1]
        is_quiet = len(earlier) == 1 and earlier[0] == position - 1 and self._worlds[position - 1].runs(node)
        is_quiet = is_quiet and self._worlds[position - 1].begins + known.settling <= self._worlds[position].begins
        if not is_quiet or known.doubters(earlier, node, server):
            return False
        has_returned = known.views(position, node, server).keys() - known.views(position - 1, node, server).keys()
        return not has_returned

    def _late_moves(self, position, node, users):
        known = self._known
        world = self._worlds[position]
        for server in self._installation.servers:
            if not known.must_be_out(position, node, users, server):
                continue
            is_single = self._is_single_failure(position, node, server)
            is_promised = is_single and self._has_server(known.recent(position), node, users)
            if not (is_promised or self._has_server((position,), node, users)):
                continue
            due = world.begins + (known.detection if is_promised else known.settling)
            if self._may_be_held(position, server) and not is_promised:
                due += known.long_row
            for at, answers in self._answers(node, due, world.ends):
                if server in answers.servers[users.name]:
                    yield Violation(at, 1, f"{node} gives {users.name} {server}, which they cannot reach")
                    return
            if is_promised and self._worlds[position - 1].serves(server, users.name):
                yield from self._untold_outage(position, node, users, server)

    def _may_be_held(self, position, server, at=None):
        return self._installation.avoid_unsteady and bool(self._known.find_unsteady(position, server, at))

    def _has_server(self, positions, node, users):
        return any(self._known.must_be_in(positions, node, users, server) for server in self._installation.servers)

    def _needless_moves(self, position, node, users):
        world = self._worlds[position]
        settled = min(world.begins + self._known.settling, world.ends)
        spans = [(self._known.recent(position), world.begins, settled), ((position,), settled, world.ends)]
        preferences = self._installation.preferences(users)
        for positions, begins, ends in spans:
            for at, answers in self._answers(node, begins, ends):
                given = answers.servers[users.name]
                worst = max(map(preferences.index, given), default=len(preferences))
                for server in preferences[:worst]:
                    if self._known.must_be_in(positions, node, users, server):
                        yield Violation(at, 2, f"{node} gives {users.name} {sorted(given)} in place of {server}")
                        return

    def _dead_servers_that_return(self, node):
        """A report that was made before a server died may still arrive during the time of a detection."""
        for before, after in pairwise(self._record.answers[node]):
            since = after.since - self._known.detection
            worlds = [world for world in self._worlds if world.ends > since and world.begins <= after.since]
            for users, down in before.down.items():
                for server in down - after.down[users]:
                    if all(world.is_dead(server) for world in worlds):
                        yield Violation(after.since, 3, f"{node} finds the dead {server} up again for {users}")

    def _untold_outage(self, position, node, users, server):
        world = self._worlds[position]
        if world.ends < world.begins + self._known.settling:
            return
        history = self._answers(node, world.begins, world.ends)
        moved = next(at for at, answers in history if server not in answers.servers[users.name])
        if moved == world.begins:
            return
        if not any(alert.subject == server and world.begins <= alert.at <= world.ends for alert in self._record.alerts):
            yield Violation(world.ends, 4, f"no alert says that {users.name} have lost {server}")
        lines = {"any", users.carrier if users.carrier in self._installation.carriers else "default", users.carrier}
        may_continue = bool(self._known.find_unsteady(position - 1, server, world.begins))
        for period in self._record.displays[node, world.ends].periods:
            latest = world.ends if may_continue else period.latest
            has_beginning = period.earliest - DELIVERY <= world.begins <= latest + DELIVERY
            has_end = period.ended is None or period.ended >= moved + self._known.ttl
            if period.line in lines and has_beginning and has_end:
                return
        yield Violation(world.ends, 4, f"no incident at {node} has the time in which {users.name} had no service")

    def _untold_disagreements(self, position, node):
        world = self._worlds[position]
        if world.ends < world.begins + self._known.settling + PROBLEM_TIME:
            return
        *_, (_, answers) = self._answers(node, world.begins, world.ends)
        problems = self._record.displays[node, world.ends].problems
        for server in self._installation.servers:
            views = set(self._known.views(position, node, server).values())
            is_shown = any(server in down for down in answers.down.values())
            is_told = problems & {"locations_disagree", "locations_cut_off"} and self._node_alerts
            if views == {View.UP, View.DOWN} and not (is_shown or is_told):
                yield Violation(world.ends, 4, f"{node} does not say that the locations disagree about {server}")

    def _untold_clones(self, position, node):
        world = self._worlds[position]
        if world.ends < world.begins + self._known.settling + PROBLEM_TIME:
            return
        for clone in world.clones:
            machines = clone, clone.removeprefix(CLONE)
            are_heard = all(world.runs(machine) and world.connects(machine, node) for machine in machines)
            if are_heard and "agent_runs_twice" not in self._record.displays[node, world.ends].problems:
                yield Violation(world.ends, 4, f"{node} does not notice the {clone}")

    def _false_alerts(self):
        """While only servers have been dead for a long time, no alert may blame a node, an agent or their network."""
        servers = set(self._installation.servers)
        for alert in self._node_alerts:
            position = bisect_right(self._worlds, alert.at, key=lambda world: world.begins) - 1
            if OFTEN_FAIL in alert.title and any(self._known.find_unsteady(position, server) for server in servers):
                continue
            since = alert.at - self._known.settling - PROBLEM_TIME
            worlds = [world for world in self._worlds if world.ends > since and world.begins <= alert.at]
            if not any(world.has_network_fault or (world.off | world.stopped) - servers for world in worlds):
                yield Violation(alert.at, 4, f"{alert.node} sends a false alert: {alert.title}")

    def _differences(self, position, node, other):
        known = self._known
        world = self._worlds[position]
        views = (view for server in self._installation.servers for view in known.views(position, node, server).values())
        if other not in known.circle(position, node) or View.UNSTEADY in views:
            return
        if any(self._may_be_held(position, server) for server in self._installation.servers):
            return
        settled = world.begins + known.settling
        for at, _ in self._answers(node, settled, world.ends) + self._answers(other, settled, world.ends):
            ((_, answers),) = self._answers(node, at, at + 1e-9)
            ((_, others),) = self._answers(other, at, at + 1e-9)
            if answers.servers != others.servers:
                yield Violation(at, 5, f"{node} and {other} are in contact, and give different answers")

    def _servers_that_stay_out(self, node):
        last = self._worlds[-1]
        is_repaired = not (last.off or last.stopped or last.has_network_fault)
        if is_repaired and last.ends >= last.begins + self._known.settling:
            history = self._record.answers[node]
            down = set().union(*history[-1].down.values()) if history else self._installation.servers
            if not all(self._may_be_held(len(self._worlds) - 1, server, last.ends) for server in down):
                yield Violation(last.ends, 5, f"all is repaired, but {node} does not have all servers")
