"""Contacts learn that a server is dead, whatever they were told before. It reads messages as a person does.

"Flapping", "unsteady" and "down for China Mobile" all say that the server still serves some requests.
"""

import re
from itertools import groupby

from tests.simulation.knowledge import View

CHECKS_UNTIL_DEAD = 8
"""So many failed checks in a row tell a dead server from an unsteady one."""

RESTART = 45
"""Seconds for which a flapping server may be down without a message."""

GATHERING = 20
"""Seconds for which a message may wait for other failures."""


def untold_deaths(story, record, known, server):
    """The times at which a message about the death of this server is overdue, each with the last title about it."""
    about_server = [message for message in record.messages if any(one["key"] == server for one in message.alerts)]
    for died, due in deadlines(story, known, server):
        earlier = [message for message in about_server if message.at < died]
        later = [message for message in about_server if died <= message.at <= due]
        last = (earlier + later)[-1:]
        if not any(_says_dead(message, server) for message in later or last):
            yield due, last[0].title if last else None


def deadlines(story, known, server):
    """When the server has died, and when that must have been told.

    Any node may be the one that sends, so all that run must see the death. When members come or go, the time begins
    anew, after their former reports have expired.
    """
    nodes = [node.name for node in story.installation.nodes]
    allowed = max(CHECKS_UNTIL_DEAD * known.between_checks, known.detection + RESTART) + GATHERING

    def seen_since(position):
        running = list(filter(story.worlds[position].runs, nodes))
        if not running or any(set(known.views(position, node, server).values()) != {View.DOWN} for node in running):
            return None
        changes = known.contact_gained_at, known.contact_lost_at
        return max(changed_at(position, node) for node in running for changed_at in changes) + known.dissent

    for is_dead, run in groupby(range(len(story.worlds)), lambda position: story.worlds[position].is_dead(server)):
        positions = list(run)
        for since, part in groupby(positions, seen_since) if is_dead else ():
            worlds = [story.worlds[position] for position in part]
            if since is not None and (due := max(since, worlds[0].begins) + allowed) <= worlds[-1].ends:
                yield story.worlds[positions[0]].begins, due


def _says_dead(message, server):
    paragraphs = f"{message.title}\n{message.body}".split("\n\n")
    return any(re.search(f"{server} is down(?! for)", text) and "unsteady" not in text for text in paragraphs)
