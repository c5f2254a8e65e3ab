"""The nodes that share documents, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any


class NodeRole(StrEnum):
    """Whether a node makes writes itself (primary, equal) or sends them to the primary (replica)."""

    PRIMARY = "primary"
    REPLICA = "replica"
    EQUAL = "equal"


class RolloutState(StrEnum):
    """Whether a node delays a new revision until other nodes have applied it.

    The state changes from "waiting" to "held" if the node waits longer than `settings.rollout.wait`.
    """

    CURRENT = "current"
    WAITING = "waiting"
    HELD = "held"


@dataclass(frozen=True)
class AppliedDrain:
    """A drain at one node. `expires` is when its last answer with the address expires; None while it gives such
    answers."""

    since: float
    expires: float | None


@dataclass(frozen=True)
class DnsListener:
    """An address at which a node answers DNS queries."""

    host: str
    port: int


@dataclass(frozen=True)
class Upkeep:
    """When a node's last backup was made, and when its certificate file is valid. 0 means that there is none.

    `load` is the share of the time for which the node has lately been busy, from 0 to 1; 0 if it is not known.
    `worker_loads` has that share for each of its workers.
    """

    last_backup: float = 0.0
    certificate_start: float = 0.0
    certificate_end: float = 0.0
    load: float = 0.0
    worker_loads: tuple[float, ...] = ()


@dataclass(frozen=True)
class MemberProblem:
    """A problem of one node, with the fields of a listed problem. The reasons stay JSON, because a node also relays
    those of newer releases. `shared` says that all nodes with this `id` mean the same problem."""

    id: str
    kind: str
    severity: str
    summary: str
    summary_reason: Mapping[str, Any]
    because: str = ""
    reason: Mapping[str, Any] | None = None
    since: float | None = None
    shared: bool = False


@dataclass(frozen=True)
class Member:
    """The status of a node. All times are in seconds since the epoch.

    `revision`       the revision of its newest configuration
    `published`      the revision that it answers from
    `heard`          when it last sent its status; None if it has not done so since this node started
    `digest`         a digest of its answers, which should be equal for nodes with the same published revision
    `table_since`    when its newest line table was selected
    `alerted`        the time of the last event that it sent an alert for
    `rollout`        whether a newer revision or line table waits for other nodes
    `overrides`      the revision up to which it has applied overrides; overrides do not wait for a rollout
    `checked`        only on a node that applies changes first: the last revision from which it answered correctly
    `table_in_use`   the selection time of the line table that it uses
    `table_checked`  the selection time of the last line table with which it answered correctly
    `because`        why it does not answer from its newest revision
    `url`            the URL of its API for other nodes; empty if unknown
    `upkeep`         its last backup, its certificate and its load; None if it has not reported them
    `process`        a random text that identifies its process, and changes at a restart
    `notified`       the secondary zones for which it got a NOTIFY, each with the time of the last NOTIFY
    `schema_digest`  a digest of the fields and values that it can read; empty if it runs alone
    `configuration_digest`  a digest of the configuration that it answers from; empty unless the nodes' answers differ
    `agents`         the locations whose agents report to it directly; None until its status is known
    `unwritten`      a digest of its changes that the store lacks
    `revoked_tokens`  the tokens that it refuses although its store has no revocation of them
    `drains`         the drains that it has applied, by the name of the address
    `dns`            where it answers DNS queries
    `public_addresses`  where resolvers reach it through NAT or a load balancer; the values of --public-address
    `problems`       its own worst problems; None if it cannot be reached
    `moved`          the other nodes that it has found at a new address, each with the URL that it should advertise
    `calm_since`     since when it has seen all users served; None if they are not now
    """

    name: str
    role: NodeRole
    version: str
    revision: int
    published: int
    heard: float | None
    reachable: bool
    digest: str = ""
    table_since: float = 0.0
    alerted: float = 0.0
    rollout: RolloutState = RolloutState.CURRENT
    overrides: int = 0
    checked: int = 0
    table_in_use: float = 0.0
    table_checked: float = 0.0
    because: str = ""
    url: str = ""
    process: str = ""
    notified: Mapping[str, float] = field(default_factory=dict)
    schema_digest: str = ""
    configuration_digest: str = ""
    agents: tuple[str, ...] | None = None
    unwritten: str = ""
    revoked_tokens: tuple[str, ...] = ()
    drains: Mapping[str, AppliedDrain] = field(default_factory=dict)
    dns: tuple[DnsListener, ...] = ()
    upkeep: Upkeep | None = None
    problems: tuple[MemberProblem, ...] | None = None
    moved: Mapping[str, str] = field(default_factory=dict)
    calm_since: float | None = None
    public_addresses: tuple[str, ...] = ()

    @property
    def own_problems(self) -> tuple[MemberProblem, ...]:
        """Its problems, without those that concern all nodes."""
        return tuple(problem for problem in self.problems or () if not problem.shared)

    @property
    def followed(self) -> int:
        """The newest revision whose overrides are in effect on the node."""
        return max(self.published, self.overrides)


@dataclass(frozen=True)
class Promoted:
    """The new primary, and the revision from which it is in charge of writes.

    `replaced` is the URL of a former primary that could not be reached. It is empty after a planned switch, which loses
    no write. `silent` lists the other nodes that could not be reached during a forced switch. The new primary lacks any
    writes that only the unreachable nodes have.
    """

    name: str
    revision: int
    replaced: str = ""
    silent: tuple[str, ...] = ()


@dataclass(frozen=True)
class RemovedNode:
    """The removed node, and the revision that removed it."""

    name: str
    revision: int
