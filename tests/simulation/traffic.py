"""Where the requests of users go, and how many of them fail. It uses no code of trunkline.

Each group of users sends the same number of requests. Their caches have every age, so the requests of one second follow
the answers of the whole TTL before it, from all nodes that the group reaches.
"""

from bisect import bisect_right
from collections import Counter
from dataclasses import replace
from functools import cache
from itertools import groupby

from tests.simulation.installation import TTL
from tests.simulation.story import refuses_some

CAPACITY = 1.3
"""The requests that a server with little reserve can take, as a multiple of its usual ones."""

OVERLOAD_FAILURES = 0.5
"""The share of all requests that it fails beyond that."""


class Traffic:
    """`answers` has the history of each node. It may still grow, as long as only past seconds are asked for."""

    def __init__(self, story, answers):
        self._story = story
        self._installation = story.installation
        self._answers = answers
        self._usual_loads = Counter(self._installation.preferences(users)[0] for users in self._installation.users)
        self._answered = cache(self._answered_at)
        self.requests = cache(self._requests_at)

    def is_overloaded(self, server, second):
        if server not in self._usual_loads or not self._story.world_at(second).has_little_reserve:
            return False
        load = sum(self.requests(users.name, second)[server] for users in self._installation.users)
        return load > CAPACITY * self._usual_loads[server]

    def failed_share(self, server, users, second):
        """The share of the requests of these users that a server fails. Lost packets only delay requests."""
        world = self._story.world_at(second)
        if not world.serves(server, users):
            return 1.0
        return max(world.refused_shares.get(server, 0.0), OVERLOAD_FAILURES * self.is_overloaded(server, second))

    def story_with_overloads(self):
        """The story as it has turned out: each overload is a fault of its own."""
        if not any(world.has_little_reserve for world in self._story.worlds):
            return self._story
        faults = list(self._story.faults)
        for server in self._installation.servers:
            overloaded = [second for second in range(int(self._story.seconds)) if self.is_overloaded(server, second)]
            for _, row in groupby(enumerate(overloaded), lambda pair: pair[1] - pair[0]):
                seconds = [second for _, second in row]
                faults.append(refuses_some(server, OVERLOAD_FAILURES).at(seconds[0], len(seconds)))
        return replace(self._story, faults=tuple(faults))

    def _requests_at(self, users, second):
        """The share of the requests of these users that each server gets."""
        ttl = TTL[self._installation.within]
        requests = Counter()
        for earlier in range(second - ttl, second):
            for server, share in self._answered(users, earlier).items():
                requests[server] += share / ttl
        return requests

    def _answered_at(self, users, second):
        """The share of each server in the answers. Users who reach no node keep what they have."""
        world = self._story.world_at(max(0, second))
        given = []
        for node in self._installation.nodes:
            history = self._answers.get(node.name, ())
            count = bisect_right(history, second, key=lambda answers: answers.since)
            if count and world.runs(node.name) and world.connects(users, node.name):
                given.append(history[count - 1].servers[users])
        if not given and second > 0:
            return self._answered(users, second - 1)
        shares = Counter()
        for servers in given or [self._installation.preferences(self._installation.machines[users])[:1]]:
            for server in servers:
                shares[server] += 1 / len(servers) / max(1, len(given))
        return shares
