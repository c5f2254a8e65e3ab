"""Three carriers, each with a server and a location, and who should get which server while paths are broken."""

from itertools import product

CARRIERS = ("mobile", "telecom", "unicom")
PATHS = tuple(product(CARRIERS, CARRIERS))
"""From the users of a carrier to the server of a carrier."""


def broken_paths(number):
    """The combination of broken paths with this number, from 0 to 511."""
    return frozenset(path for bit, path in enumerate(PATHS) if number >> bit & 1)


def reached(carrier, broken):
    """The servers that the users of a carrier can reach."""
    return [server for server in CARRIERS if (carrier, server) not in broken]


def expected(carrier, broken):
    """The servers in the answer for the users of a carrier. This uses no code of trunkline."""
    reached_by_anyone = [server for server in CARRIERS if any((users, server) not in broken for users in CARRIERS)]
    usable = reached(carrier, broken) or reached_by_anyone
    if not usable:
        return set(CARRIERS)
    return {carrier if carrier in usable else usable[0]}
