"""Three carriers, each with a server and a location, and who should get which server while paths are broken."""

from itertools import product

CARRIERS = ("mobile", "telecom", "unicom")
PATHS = tuple(product(CARRIERS, CARRIERS))
"""From the users of a carrier to the server of a carrier."""


def broken_paths(number):
    """One of the 512 combinations."""
    return frozenset(path for bit, path in enumerate(PATHS) if number >> bit & 1)


def reached(carrier, broken):
    return [server for server in CARRIERS if (carrier, server) not in broken]


def expected(carrier, broken):
    """The servers in the answer for the users of a carrier. This uses no code of trunkline."""
    usable = reached(carrier, broken) or [one for one in CARRIERS if any(one in reached(c, broken) for c in CARRIERS)]
    if not usable:
        return set(CARRIERS)
    return {carrier if carrier in usable else usable[0]}
