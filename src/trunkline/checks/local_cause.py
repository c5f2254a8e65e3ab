"""Causes on this machine that affect the checks of all servers, such as too few file descriptors.

A check needs one or two descriptors, and by default a process may have only 1,024.
"""

import resource
from enum import StrEnum

from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason


class LocalCause(StrEnum):
    """The `cause` of a CannotProbe.

    `NO_ROUTE` counts as `NETWORK` if it affects all checks. Otherwise it concerns only the addresses without a route.
    """

    RESOLVER = "resolver"
    NETWORK = "network"
    NO_ROUTE = "no_route"
    PORTS = "local_ports"
    DESCRIPTORS = "file_descriptors"
    MEMORY = "memory"


WANTED_DESCRIPTORS = 65_536
"""The soft limit of file descriptors to set. The system's default is low only to protect programs that use select()."""

RESERVED_DESCRIPTORS = 16
"""The number of descriptors that checks leave free, so that the API, alerts and the store always have some."""


def raise_descriptor_limit() -> None:
    """Raises the soft limit of this process as far as the system allows."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = WANTED_DESCRIPTORS if hard == resource.RLIM_INFINITY else min(hard, WANTED_DESCRIPTORS)
    if soft != resource.RLIM_INFINITY and soft < wanted:
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))


def descriptor_limit() -> int:
    """How many file descriptors this process may have."""
    limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return WANTED_DESCRIPTORS if limit == resource.RLIM_INFINITY else limit


def require_unreserved(descriptor: int) -> None:
    """Raises CannotProbe if a new socket has one of the reserved descriptors.

    The system assigns the lowest free number, so a high number means that nearly all are in use.
    """
    limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    if limit != resource.RLIM_INFINITY and descriptor >= limit - RESERVED_DESCRIPTORS:
        raise CannotProbe(Reason("no_descriptors"), LocalCause.DESCRIPTORS)
