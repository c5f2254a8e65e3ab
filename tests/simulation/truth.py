"""What happens to users in a story of names, and what a node can know of it. Names are numbers here."""

from bisect import bisect_right
from functools import cache, cached_property
from itertools import groupby, product
from math import inf
from operator import itemgetter

from tests.simulation.installation import CARRIERS, server_of
from tests.simulation.name_stage import Failure
from tests.simulation.story import World

NOTICE_SECONDS = 30
"""A node needs up to this long to learn that a page has failed or works again: a round, and three requests."""

DETECTION_SECONDS = 15
"""The checks need up to this long to find a server down."""

SCATTERED_SECONDS = 120
"""A node needs up to this long to learn that a page fails a third of its requests, and to move its users."""

CALM_SECONDS = 300
"""What fails again within this time may be distrusted for as long after its repair."""

CHECKED = 0


def runs(seconds, length=1):
    """The ranges of at least so many consecutive seconds."""
    for _, run in groupby(enumerate(sorted(seconds)), key=lambda pair: pair[1] - pair[0]):
        (_, first), *others = run
        if len(others) + 1 >= length:
            yield range(first, first + len(others) + 1)


def last_seconds(time, count=NOTICE_SECONDS):
    return range(max(0, int(time) - count), int(time) + 1)


def has_relapse(failures):
    """Whether a page fails again soon after its repair, or fails only some of its requests."""
    pairs = ((first, second) for first, second in product(failures, repeat=2) if first.carrier == second.carrier)
    repeats = ((first, second) for first, second in pairs if set(first.names) & set(second.names))
    is_repeated = any(0 < second.begins - first.ends < CALM_SECONDS for first, second in repeats)
    return is_repeated or any(failure.share < 1 for failure in failures)


def failures_in(story):
    """All that is wrong with servers. One without power is silent for all names."""
    failures = [failure for failure in story.failures if not failure.is_accepted]
    for fault in story.faults:
        world = World(story.installation)
        fault.apply(world)
        for carrier in CARRIERS:
            if world.is_dead(server_of(carrier)):
                failures += [Failure(carrier, *span, "silence", range(story.name_count)) for span in fault.spans]
    return failures


class Truth:
    """Users have no caches, and take IPv6 if the answer has it."""

    def __init__(self, stage):
        self.stage = stage
        self.story = stage.story
        self.numbers = range(self.story.name_count)
        self.users = list(product(self.numbers, CARRIERS))
        self.seconds = range(int(self.story.seconds))
        self.failures = failures_in(self.story)
        self.failure = cache(self._failure)
        self.server = cache(self._server)
        self.is_drained = cache(self._is_drained)
        self.is_sole_fault = cache(self._is_sole_fault)

    # Servers

    def _failure(self, second, number, server, for_users=True):
        """What keeps users, or else the node, from getting a page. A firewall stands in front of the application."""
        of_page = (one for one in self.failures if one.carrier == server and number in one.names)
        present = [one for one in of_page if one.begins <= second < one.ends and not (for_users and one.only_for_nodes)]
        return max(present, key=lambda one: (one.response == "silence", one.only_for_nodes, one.share), default=None)

    def gives_page(self, second, number, server, *, for_users=True):
        return self.story.unused.get(number) != server and not self.failure(second, number, server, for_users)

    def is_hidden(self, second, number, server):
        """Whether a firewall keeps the node from seeing the page."""
        failure = self.failure(second, number, server, False)
        return bool(failure and failure.only_for_nodes)

    def is_mistyped(self, second):
        return any(begins <= second < ends for begins, ends in self.story.mistyped)

    def passes_check(self, second, server):
        return not (self.is_mistyped(second) or self.failure(second, CHECKED, server, False))

    def _is_drained(self, second, server):
        written = (one for at, documents in sorted(self.story.writes.items()) if at <= second for one in documents)
        key = "override", f"{server} A"
        is_drained = False
        for one in written:
            if one == key or (getattr(one, "kind", None), getattr(one, "key", None)) == key:
                is_drained = one != key
        return is_drained

    def _is_sole_fault(self, number, failure):
        """Whether the node has had time to see it on a server with which nothing else was wrong."""
        server = failure.carrier

        def is_sole(second):
            seen = {self.failure(second, page, server, False) for page in (number, CHECKED)} - {None}
            return seen == {failure} and not (self.is_drained(second, server) or self.is_mistyped(second))

        needed = NOTICE_SECONDS if failure.share == 1 else SCATTERED_SECONDS
        return any(runs(filter(is_sole, self.seconds), needed + self.stopped_seconds))

    def has_seen_failure(self, time, number, server):
        """Whether the last two requests for this page have failed."""
        requests = [request for request in self.stage.asked[number, server] if request.at < time]
        return [request.has_failed for request in requests[-2:]] == [True, True]

    # Users

    def _server(self, second, number, carrier):
        """The one that these users get."""
        answers = (self.stage.servers_at(second + 0.5, number, type_) for type_ in reversed(self.story.types))
        return next(filter(None, (servers[CARRIERS.index(carrier)] for servers in answers)))

    def several(self, second, number):
        """The servers in an answer that has more than one, as when all are drained."""
        history = self.stage.given_together[number]
        _, servers = history[max(0, bisect_right(history, second + 0.5, key=itemgetter(0)) - 1)]
        return servers

    @cached_property
    def met(self):
        """The failure that users meet in each second, by name and carrier."""
        met = {users: {} for users in self.users}
        for number, carrier in self.users:
            of_name = (failure for failure in self.failures if number in failure.names)
            for second in {second for one in of_name for second in self.seconds if one.begins <= second < one.ends}:
                if failure := self.failure(second, number, self.server(second, number, carrier)):
                    met[number, carrier][second] = failure
        return met

    @cached_property
    def hurt(self):
        """The seconds in which some or all requests fail, by name and carrier."""
        return {users: set(met) for users, met in self.met.items()}

    @cached_property
    def lost(self):
        """The seconds without a page, by name and carrier."""
        return {users: {at for at, failure in met.items() if failure.share == 1} for users, met in self.met.items()}

    @cached_property
    def visibly_hurt(self):
        """Like `hurt`, without what a firewall hides, and scattered failures that requests cannot have shown yet."""
        return {
            (number, carrier): {at for at, failure in met.items() if self._is_visible(at, number, failure)}
            for (number, carrier), met in self.met.items()
        }

    @cached_property
    def unknowable(self):
        """The seconds of a failure that was hidden again before a node could confirm it: by a firewall, a drain, or
        another failure of the same server. So is one that ends just after it has come into view."""
        return {
            (number, carrier): {at for at, failure in met.items() if self._is_hidden_soon(at, number, failure)}
            for (number, carrier), met in self.met.items()
        }

    def _is_hidden_soon(self, second, number, failure):
        server = failure.carrier
        needed = DETECTION_SECONDS if CHECKED in failure.names else NOTICE_SECONDS

        def is_in_view(at):
            seen = {self.failure(at, page, server, False) for page in (number, CHECKED)} - {None, failure}
            return not (seen or self.is_drained(at, server) or self.is_mistyped(at))

        until = next((at for at in range(second, int(failure.ends)) if not is_in_view(at)), inf)
        since = next(
            (at + 1 for at in range(second, int(failure.begins) - 1, -1) if not is_in_view(at)), failure.begins
        )
        if since > failure.begins:  # it has come into view, and may end soon after
            until = min(until, failure.ends)
        return second < until < since + needed

    @cached_property
    def knowable(self):
        """The seconds without a page that a node can find."""
        return {users: lost & self.visibly_hurt[users] - self.unknowable[users] for users, lost in self.lost.items()}

    @cached_property
    def provable(self):
        """Those of them that a node can prove. A wrong path makes all failed checks doubtful, and a 401 may be meant
        only for the node. So may a firewall before the server of the other IP version."""

        def is_provable(at, number, carrier):
            answers = (self.stage.servers_at(at + 0.5, number, type_) for type_ in self.story.types)
            is_hidden = any(self.is_hidden(at, number, servers[CARRIERS.index(carrier)]) for servers in answers)
            return not (self.is_mistyped(at) or is_hidden or self.met[number, carrier][at].response == 401)

        return {users: {at for at in seconds if is_provable(at, *users)} for users, seconds in self.knowable.items()}

    def has_lost_server(self, number, carrier, until):
        """Whether these users have had a server that failed them or its checks, or no page, before this time."""
        seconds = (second for second in self.seconds if second < until)
        servers = ((second, self.server(second, number, carrier)) for second in seconds)
        return any(self.failure(at, number, server) or not self.passes_check(at, server) for at, server in servers)

    def noticeable(self, users, second):
        """The failure that these users meet, unless it is a scattered one that requests cannot have shown yet."""
        failure = self.met[users].get(second)
        return failure if failure and (failure.share == 1 or second in self.visibly_hurt[users]) else None

    def _is_visible(self, second, number, failure):
        if self.is_hidden(second, number, failure.carrier):
            return False
        if failure.share == 1:
            return True
        return self.is_sole_fault(number, failure) and second >= self.first_failed_request(number, failure)

    def first_failed_request(self, number, failure):
        """An error for HEAD proves nothing, because servers may ban that method."""
        failed = (one for one in self.stage.asked[number, failure.carrier] if one.has_failed and one.method == "GET")
        return next((request.at for request in failed if request.at >= failure.begins), inf)

    def hurt_names(self, since, until):
        """The names of which some users have lacked a page between these times."""
        names = {number for (number, _), hurt in self.hurt.items() if any(since <= at < until for at in hurt)}
        for failure in (one for one in self.failures if one.begins < until and since < one.ends):
            times = [at for at in self.seconds if max(since, failure.begins) <= at < min(until, failure.ends)]
            names.update(one for one, at in product(failure.names, times) if failure.carrier in self.several(at, one))
        return names

    def would_hear(self, channel, failure):
        """Whether the events of a channel cover a failure. One of the checked page is an event of pools."""
        return channel != ("nodes" if CHECKED in failure.names else "pools")

    def is_well(self, second):
        """Whether all users get a server that works for them, and for the node."""
        answered = {(number, self.server(second, number, carrier)) for number, carrier in self.users}
        answered.update((number, server) for number in self.numbers for server in self.several(second, number))
        have_pages = all(self.gives_page(second, *page, for_users=False) for page in answered)
        return have_pages and all(self.passes_check(second, server) for _, server in answered)

    # The whole story

    def failures_of(self, span):
        return [failure for failure in self.failures if (failure.begins, failure.ends) == span]

    def look_after(self, time):
        return next((look for look in self.stage.looks if look.at > time and look.listed), self.stage.looks[-1])

    def availability_of(self, number, carrier):
        lines = {line.line: line for line in self.stage.availabilities[number].lines}
        return lines.get(carrier) or lines.get("default") or lines["any"]

    @cached_property
    def last_change(self):
        ends = [failure.ends for failure in self.failures]
        return max([*ends, *self.story.writes, *(end for fault in self.story.faults for _, end in fault.spans)])

    @cached_property
    def calm_seconds(self):
        return CALM_SECONDS if has_relapse(self.failures) else 0

    @cached_property
    def spans(self):
        """The beginning and the end of each failure, of servers or of the check."""
        return {*((failure.begins, failure.ends) for failure in self.failures), *self.story.mistyped}

    @property
    def stopped_seconds(self):
        """For how long the node that shows the reports has not been running."""
        return self.stage.availabilities[0].unknown_seconds
