"""No regret: `avoid_unsteady` costs no group of users clearly more requests. It uses no code of trunkline."""

from collections import Counter

from tests.simulation.knowledge import Knowledge
from tests.simulation.traffic import Traffic

TOLERANCE = 1.25
"""Chance decides when checks fail. So a group may lose this many times as much, and the requests of one promise."""


def lost_seconds(story, record):
    """For each group of users: its failed requests, in seconds of its traffic.

    Requests are left out that fail on a path which no location shows to the node, because no rule could save them.
    So are those of users who reach no node: which answer they are left with is luck.
    """
    traffic = Traffic(story, record.answers)
    known = Knowledge(story)
    nodes = [node.name for node in story.installation.nodes]
    lost = Counter()
    for second in range(int(story.seconds)):
        position = story.position_at(second)
        world = story.worlds[position]
        for users in story.installation.users if world.may_fail_requests else ():
            if not any(world.runs(node) and world.connects(users.name, node) for node in nodes):
                continue
            for server, share in traffic.requests(users.name, second).items():
                failed = share * traffic.failed_share(server, users.name, second)
                if failed and (world.serves(server, users.name) or known.is_seen_to_fail(position, users, server)):
                    lost[users.name] += failed
    return lost


def regrets(lost, lost_without_field, within):
    """The groups of users that lose clearly more with the field."""
    return [users for users in lost if lost[users] > TOLERANCE * lost_without_field[users] + within]
