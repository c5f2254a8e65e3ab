"""The status of the node itself, as the API returns it.

This module is separate from `status`, so that `trunkline status` does not have to import the statuses of objects.
"""

from dataclasses import dataclass

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class ProblemStatus:
    """A part of the node that does not work. `code` is for programs, and `message` also says what still works."""

    code: str
    message: str
    reason: Reason
    since: float


@dataclass(frozen=True)
class XdpStatus:
    """An interface that is served through AF_XDP. `mode` is "zero-copy", "native" or "generic"."""

    interface: str
    mode: str
    queues: int


@dataclass(frozen=True)
class NodeStatus:
    """The status of the node: whether it is ready, and the revision that it answers from.

    `stale`           whether its answers may be outdated
    `held`            why the brake holds changes; empty if the brake holds none
    `problems`        the parts of the node that do not work now
    `dns_xdp`         the interfaces that are served through AF_XDP
    `dns_proxy`       the addresses on which it listens for the PROXY protocol
    `dns_proxy_from`  the networks that may send to these addresses
    """

    ready: bool
    because: str
    reason: Reason
    stale: bool
    revision: int
    line_table: str
    documents: dict[str, int]
    dns: tuple[str, ...]
    held: str = ""
    held_reason: Reason | None = None
    problems: tuple[ProblemStatus, ...] = ()
    dns_xdp: tuple[XdpStatus, ...] = ()
    dns_proxy: tuple[str, ...] = ()
    dns_proxy_from: tuple[str, ...] = ()
