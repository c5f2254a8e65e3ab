"""Results of the diagnostic functions, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.hosts import ResolvedHost
from trunkline.results.traffic import Loads


@dataclass(frozen=True)
class Considered:
    """A pool or an address that was a candidate for an answer: whether it was chosen, its health, and the reason.

    `check_warning` is as in the status of the address, followed by the faults that a shared name has on it. It is None
    for pools, and for a time in the past.
    """

    name: str
    chosen: bool
    available: bool
    health: str
    because: str
    reason: Reason
    lines: tuple[str, ...] = ()
    endpoint: str | None = None
    addresses: tuple[Considered, ...] = ()
    flatten: bool = False
    check_warning: Reason | None = None


@dataclass(frozen=True)
class PossibleRecord:
    """A record that a client or another network on its lines can get.

    `probability` is the share of the client's responses that have the record, from 0 to 1. It disregards that a
    response has at most 50 records. With `by_network`, other networks on the client's lines may have another
    probability, because of a sticky list or spill-over.
    """

    type: str
    data: str
    probability: float
    by_network: bool = False


@dataclass(frozen=True)
class Explanation:
    """Why a client gets its answer. `answer` is what the engine returns: one text per record.

    `chain`          the queried name, followed by the targets of CNAME records
    `asker`          the IP address of the client
    `asker_lines`    the client's lines, the most specific first
    `line`           the line that decided the answer, or None
    `access_domain`  None if the zone's own records answer
    `scope`          the scope prefix length of the EDNS client subnet, or None

    `at` is None for the current answer. Otherwise it is a time in the past, in seconds since the epoch, and
    `answer` has all addresses that a query could get at that time.

    `drain_or_disable` says which pools the client gets while its own pool is drained, and while that pool is disabled.
    It is empty if draining and disabling have the same result.

    `hosts` has the lookups behind the flattened addresses or the ALIAS record in the answer. Lookups have no history,
    so for a time in the past `hosts` is empty, and `answer` has the host names.

    `records` has each record that the access domain or the ALIAS record can return. It is empty if other records of the
    zone answer. It is None for a time in the past.
    """

    name: str
    type: str
    chain: tuple[str, ...]
    asker: str
    network: str
    asker_lines: tuple[str, ...]
    access_domain: str | None
    policy: str | None
    line: str | None
    rule: str | None
    rule_name: str | None
    because: str
    reason: Reason
    pools: tuple[Considered, ...]
    rcode: str
    answer: tuple[str, ...]
    ttl: int | None
    scope: int | None
    at: float | None = None
    drain_or_disable: str = ""
    drain_or_disable_reason: Reason | None = None
    hosts: tuple[ResolvedHost, ...] = ()
    records: tuple[PossibleRecord, ...] | None = None


@dataclass(frozen=True)
class ProbeRow:
    """The answer that a client on one line gets. `asker` is the IP address of that client.

    `milliseconds` is the time that the engine needs for the answer, plus the duration of a query to the DNS port.
    If the name has many regions, `regions` sums up all whose clients are answered like this one.
    """

    line: str
    title: str
    asker: str
    rcode: str
    answer: tuple[str, ...]
    ttl: int | None
    scope: int | None
    because: str
    reason: Reason
    milliseconds: float | None
    rule_name: str | None = None
    regions: Reason | None = None


@dataclass(frozen=True)
class SiteUsers:
    """A site by its full English name, with its pools and its own servers.

    `users` says who gets it, and `gained` who of them gets it only because of the assumed failure. None is nobody.
    """

    site: str
    pools: tuple[str, ...]
    servers: tuple[str, ...]
    users: Reason | None
    gained: Reason | None


@dataclass(frozen=True)
class RegionSites:
    """The sites that clients get whose narrowest region is this line.

    `network` is empty, or a carrier, cloud or custom line that gets other sites than the rest of the region.
    `moved` says that they get other sites because of the assumed failure.
    """

    region: str
    network: str
    sites: tuple[str, ...]
    moved: bool = False


@dataclass(frozen=True)
class SiteMap:
    """Who gets which site of an access domain. It is empty if that is disabled, or if its policy ignores sites.

    `unserved` says for whom no server is available. `brake` says why the brake would hold the assumed failover.
    `nearer` says who would get a nearer site if the countries in `divide` were divided into states.
    """

    sites: tuple[SiteUsers, ...] = ()
    regions: tuple[RegionSites, ...] = ()
    unserved: Reason | None = None
    brake: Reason | None = None
    nearer: Reason | None = None
    divide: tuple[str, ...] = ()


@dataclass(frozen=True)
class LostLine:
    """A line whose clients would no longer get a server on their own line, with their new answer and its reason."""

    access_domain: str
    line: str
    after: tuple[str, ...]
    rule: str
    rule_name: str
    because: str
    reason: Reason


@dataclass(frozen=True)
class Fallback:
    """An access domain that would have nothing available, and what it would answer then.

    With the rule `as_if_up` or with health by line, only some lines may be affected. `after` is then the answer for one
    of the affected lines. With `lacks_page`, servers would be available, but the page of the name fails on those that
    users would get.
    """

    access_domain: str
    rule: str
    rule_name: str
    after: tuple[str, ...]
    because: str
    reason: Reason
    lacks_page: bool = False


@dataclass(frozen=True)
class Simulation:
    """What would happen if some addresses failed, with the configuration of `revision` and the current health.

    `addresses_out`  the addresses that would be removed from answers
    `kept_by_hand`   the addresses that would stay in answers, because of manual mode or an override
    `unnoticed`      the addresses that would stay in answers, because they have no monitor
    `brake`          why the brake would hold the changes until they are released; empty if it would not hold them
    `traffic`        the addresses and pools that would get more or fewer queries
    `server_of`      the server of each address that fails with its whole server, and with the same result
    `left_out`       the servers that do not fail with their site, because they may be elsewhere

    Three fields describe addresses that fail only at the locations on one line (a cut):

    `down_for`       for each address that would stay up for some lines, the lines for which it would be down
    `ignored_cuts`   the addresses that would stay in all answers, because too few locations would find them down
    `unchecked_for`  for each address, the cut lines on which no location checks it
    """

    revision: int
    addresses_out: tuple[str, ...]
    kept_by_hand: tuple[str, ...]
    unnoticed: tuple[str, ...]
    pools_out: tuple[str, ...]
    answers: tuple[AnswerChange, ...]
    own_lines_lost: tuple[LostLine, ...]
    fallen_back: tuple[Fallback, ...]
    brake: str
    brake_reason: Reason | None = None
    traffic: Loads = field(default_factory=Loads)
    down_for: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    ignored_cuts: tuple[str, ...] = ()
    unchecked_for: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    server_of: Mapping[str, str] = field(default_factory=dict)
    left_out: tuple[Reason, ...] = ()


@dataclass(frozen=True)
class NameServer:
    """One name server of a zone: its addresses, whether it answers authoritatively, and its SOA serial."""

    name: str
    addresses: tuple[str, ...]
    in_order: bool
    because: str
    reason: Reason
    serial: int | None


@dataclass(frozen=True)
class Delegation:
    """Whether a zone is delegated correctly.

    `parent` lists the name servers according to the parent zone, and `own` according to the zone itself. `servers` has
    the state of each name server.
    """

    zone: str
    in_order: bool
    because: str
    reason: Reason
    parent: tuple[str, ...]
    own: tuple[str, ...]
    servers: tuple[NameServer, ...]


@dataclass(frozen=True)
class MoveNote:
    """One finding about a zone's move between providers, as a sentence and as data."""

    because: str
    reason: Reason


@dataclass(frozen=True)
class MoveCheck:
    """The details of the next step in a zone's move between providers.

    `records` are the records that the step is about, in zone file notation. If the step is to wait, `wait_until` is the
    end of the wait in seconds since the epoch. `observed` says which records were found at the servers of the parent
    zone and of the other provider.
    """

    records: tuple[str, ...]
    wait_until: float | None
    observed: tuple[MoveNote, ...]
    warnings: tuple[MoveNote, ...]


@dataclass(frozen=True)
class ParentDs:
    """The DS records of a zone at its parent: the data of each, and their TTL.

    `in_order` says whether validating resolvers accept the zone's answers. It is also true without DS records.
    `next` is the operator's next step as a sentence, and `next_reason` is the same step as data. Both are None if no
    server of the parent answered.
    `move` is only for a zone that moves from or to another provider.
    """

    zone: str
    in_order: bool
    because: str
    reason: Reason
    ds: tuple[str, ...] = ()
    ttl: int | None = None
    next: str | None = None
    next_reason: Reason | None = None
    move: MoveCheck | None = None
