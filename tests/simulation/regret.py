"""No regret: `avoid_unsteady` costs no group of users clearly more requests. It uses no code of trunkline."""

from collections import Counter

from tests.simulation.knowledge import Knowledge
from tests.simulation.traffic import Traffic

TOLERANCE = 1.25
"""Chance decides when checks fail. So a group may lose this many times as much, and the requests of one promise."""


def lost_seconds(story, record):
    """For each group of users: its failed requests, in seconds of its traffic.

    Requests are left out that fail on a path which no location shows to the node, because no rule could save them.
    """
    traffic = Traffic(story, record.answers)
    known = Knowledge(story)
    lost = Counter()
    for second in range(int(story.seconds)):
        position = story.position_at(second)
        world = story.worlds[position]
        for users in story.installation.users if world.may_fail_requests else ():
            for server, share in traffic.requests(users.name, second).items():
                failed = share * traffic.failed_share(server, users.name, second)
                if failed and (world.serves(server, users.name) or known.is_seen_to_fail(position, users, server)):
                    lost[users.name] += failed
    return lost


def regrets(lost, lost_without_field, within):
    """The groups of users that lose clearly more with the field."""
    return [users for users in lost if lost[users] > TOLERANCE * lost_without_field[users] + within]
