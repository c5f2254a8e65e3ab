"""Documents that nodes write, so that all nodes agree. Configuration files have no section for these documents."""

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal

from pydantic import Field, StringConstraints

from trunkline.documents.document import Document, Name, Part
from trunkline.documents.values.dns_name import DomainName


class ActiveMember(Document):
    """The member that a non-preemptive sequence now uses: a pool of an access domain, or an address of a pool."""

    kind: ClassVar[str] = "incumbent"

    name: str = Field(description="the owner of the list: `access_domain gtm.example.com/A`, or `pool Global`")
    member: str = Field(description="name of the active pool or address")
    position: int | None = Field(None, description="with manual_failback: the number of members before it")
    returns: int = Field(0, description="with manual_failback: how often operators have lowered the position")
    is_ordered: bool | None = Field(
        None, description="after the first member: whether an operator has caused or confirmed the move, if known"
    )
    since: float | None = Field(None, description="seconds since the epoch, when checks moved the list here")
    marks: tuple[str, ...] = Field((), description="once the list is deleted: the endpoints and servers of the member")
    left_marks: tuple[str, ...] = Field((), description="the same for the members before it")

    @property
    def progress(self) -> tuple[int, int] | None:
        """With manual_failback, it grows with each move. So nodes agree on the latest one without clocks or a store."""
        return None if self.position is None else (self.returns, self.position)


def list_name(kind: str, key: str) -> str:
    """The name of the ActiveMember or Ranking that belongs to the list of this access domain or pool."""
    return f"{kind} {key}"


class LineOrder(Part):
    """The members of a list, ordered by the response times that the locations on one line measure."""

    line: str = Field(description="the code of the line")
    members: tuple[str, ...] = Field(description="names of those with a measured time, the fastest first")
    active: str = Field(description="the one in use; a faster one replaces it only for a clear and lasting gain")


class Ranking(Document):
    """The order of the members of a list with the policy fastest."""

    kind: ClassVar[str] = "ranking"

    name: str = Field(description="the owner of the list: `access_domain gtm.example.com/A`, or `pool Global`")
    orders: tuple[LineOrder, ...] = Field((), description="for each line that differs from the next wider one")


class FoundLines(Document):
    """The lines of the IP address from which a location reports. This object is named after the location."""

    kind: ClassVar[str] = "found_lines"

    lines: tuple[str, ...] = Field(description="their codes, the most specific first, without default")


class LastGood(Document):
    """The addresses of an access domain that were most recently available. With `all_down: last_good`, they are the
    answer while everything is down."""

    kind: ClassVar[str] = "last_good"

    name: str = Field(description="the access domain's key, such as gtm.example.com/A")
    addresses: tuple[str, ...] = Field((), description="names of the addresses")


class LeftAddress(Part):
    """The failure of a home page at one endpoint. Times are in seconds since the epoch."""

    endpoint: str = Field(description="stands for the machine, whatever its addresses are called")
    name: str = Field(description="the public name that has failed")
    cause: Mapping[str, Any] = Field(description="the failure, as a reason")
    worked_at: float = Field(description="the earliest time at which the failure can have begun")
    failed_at: float = Field(description="the first failed request")
    alerted_at: float = Field(description="equal for the failures that share an alert")
    held_by: int | None = Field(None, description="the limit of the brake, while it keeps the users there")

    @property
    def failed_percent(self) -> int:
        """0 unless only some requests have failed. It is an entry of `cause`, because nodes refuse unknown fields."""
        percent = self.cause.get("failed_percent")
        return percent if isinstance(percent, int) else 0


class LeftAddresses(Document):
    """Where an access domain with `fail_over_alone` fails, although the checks pass.

    It is kept when it becomes empty, because a node without the store would miss its deletion.
    """

    kind: ClassVar[str] = "left_addresses"

    name: str = Field(description="the access domain's key, such as gtm.example.com/A")
    addresses: tuple[LeftAddress, ...] = Field((), description="one for each endpoint and public name that fails")


class BrakeRelease(Document):
    """Releases the changes that the brake held when an operator wrote this object."""

    kind: ClassVar[str] = "agreement"

    name: Literal["brake"] = Field("brake", description="always brake")
    at: float = Field(description="when, in seconds since the epoch")


class ClusterNode(Document):
    """One of several nodes that share a configuration. A single node has no such object until a replica joins.

    The object is named after the location from which the node runs its health checks.
    """

    kind: ClassVar[str] = "node"

    url: str = Field("", description="where the other nodes reach its API; empty for one that follows another")
    joined: float = Field(description="when, in seconds since the epoch")


class NodeSchema(Document):
    """What the release of a node can read. It has the name of the node.

    Every later release must be able to read this object, so it gets no new fields.
    """

    kind: ClassVar[str] = "node_schema"

    digest: str = Field(description="identifies the rules and features; the status of the node has it too")
    rules: Mapping[str, tuple[Mapping[str, Any], ...]] = Field(description="the values that each field accepts")
    features: tuple[str, ...] = Field((), description="what the node understands in messages between nodes")


class Promotion(Document):
    """The node that an operator made the primary last: it decides about writes, and the others copy them.

    The only object of its kind; there is none until the first promotion.
    """

    kind: ClassVar[str] = "promotion"

    name: Literal["primary"] = Field("primary", description="always primary")
    node: Name = Field(description="the node that is the primary")
    url: str = Field("", description="where the other nodes reach its API; empty if unknown")
    term: int = Field(ge=1, description="higher than the term of every earlier promotion")
    at: float = Field(description="when, in seconds since the epoch")

    def replaces(self, other: Promotion | None) -> bool:
        """Whether this promotion wins over the `other` one. All nodes come to the same result, even if two nodes were
        promoted while they could not reach each other."""
        return other is None or (self.term, self.at, self.node) > (other.term, other.at, other.node)


Secret = Annotated[str, StringConstraints(pattern="^[0-9a-f]{32}$")]
"""16 bytes in hexadecimal."""


class CookieSecret(Document):
    """The secret for DNS server cookies (RFC 9018 section 4.4); the only document of its kind. It is never shown.

    Cookies made with the previous secret stay valid.
    """

    kind: ClassVar[str] = "cookie_secret"

    name: Literal["cookies"] = Field("cookies", description="always cookies")
    present: Secret = Field(repr=False, description="secret for new cookies")
    former: Secret | None = Field(None, repr=False, description="previous secret, still accepted")
    made: float = Field(description="when the secret was created, in seconds since the epoch")

    def rotated(self, secret: str, at: float) -> CookieSecret:
        """A copy with a new secret; the current secret becomes the previous one."""
        return CookieSecret(present=secret, former=self.present, made=at)

    def without_previous(self) -> CookieSecret:
        """A copy without the previous secret, so that a leaked secret can no longer be used."""
        return CookieSecret(present=self.present, made=self.made)


class Installation(Document):
    """Tells this installation from others that use the same paging service; the only document of its kind."""

    kind: ClassVar[str] = "installation"

    name: Literal["paging"] = Field("paging", description="always paging")
    id: str = Field(description="a random text in the keys of its alerts")


class Authority(Document):
    """The certificate authority with which each node signs its own certificate; the only document of its kind.

    There is none until a node or an invitation needs it. Its key is never shown.
    """

    kind: ClassVar[str] = "authority"

    name: Literal["nodes"] = Field("nodes", description="always nodes")
    certificate: str = Field(description="as PEM")
    secret: str = Field(repr=False, description="the private key, as PEM")
    endorsements: tuple[str, ...] = Field(
        (), description="for each replacement, the new certificate signed by the former authority; the newest first"
    )
    made: float = Field(description="when the authority was created, in seconds since the epoch")


class ZoneDeletion(Document):
    """The latest deletion of a document that changed the records that a zone's secondaries get.

    The zone's serial comes from the revisions of its documents, and a deleted document no longer has a revision.
    """

    kind: ClassVar[str] = "zone_deletion"

    name: DomainName = Field(description="the name of the zone")
    after: int = Field(description="the revision before the deletion")


class HandChange(Document):
    """A write by a command or the console, as long as no file has been applied to its objects."""

    kind: ClassVar[str] = "hand_change"

    name: str = Field(description="random")
    by: str = Field(description="the author")
    at: float = Field(description="seconds since the epoch")
    why: str = Field("", description="the author's reason")
    former: Mapping[str, Mapping[str, str]] = Field(
        description="by object, such as `pool Global`, and then by field: a digest of the value before the write"
    )


class EmptiedZone(Document):
    """A zone that has lost most of the names that it had from transfers or from dynamic updates."""

    kind: ClassVar[str] = "emptied_zone"

    name: DomainName = Field(description="the name of the zone")
    names: int = Field(description="how many such names it had before")
    remark: str = Field("", description="the zone's remark at that time")


class KeptSerial(Document):
    """The SOA serial from which a zone continues counting, because its other documents alone would give it a lower
    serial. This object remains when the zone is deleted."""

    kind: ClassVar[str] = "kept_serial"

    name: DomainName = Field(description="the name of the zone")
    serial: Annotated[int, Field(ge=0, lt=2**32)] = Field(description="the highest serial that was in use")
    after: int = Field(description="the revision then, with the skipped ones; each later one adds 1 to the serial")


class SerialSkip(Document):
    """The offset that is added to revisions to get the SOA serials of all zones.

    A node that becomes the primary without the last writes of the former primary, or that starts from a backup, uses
    revision numbers again for different records. So it skips more serials than the lost writes can have used.
    """

    kind: ClassVar[str] = "serial_skip"

    name: Literal["serials"] = Field("serials", description="always serials")
    skipped: int = Field(0, ge=0, description="added to the revision of a change")
    term: int = Field(0, ge=0, description="the term of the last promotion that this takes into account")

    def raised(self, term: int = 0) -> SerialSkip:
        """A copy with a larger offset, for when writes may be lost. If a promotion lost them, pass its `term`."""
        return SerialSkip(skipped=self.skipped + STEP, term=term or self.term)


STEP = 100_000_000
"""How many serials are skipped at once: far more than the writes during an outage, and far fewer than the 2^31 by which
a serial may increase. With a power of ten, the revision can still be read from the last digits of the serial."""

NO_SKIP = SerialSkip()
