"""The graph of an access domain, which the canvas shows.

It has a card for each line and each document. The cards are arranged in columns, with connections between them.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import lru_cache

from trunkline.console.canvas.answers import chosen_pools, shown_answers
from trunkline.console.console_state import CACHED_STATES, ConsoleState, DocumentId
from trunkline.console.drafts.draft import Draft, members
from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import policy_name, site_name
from trunkline.console.parts.state import (
    ALL_DOWN,
    DEGRADED,
    DOWN,
    NO_PAGE,
    UNKNOWN,
    UP,
    State,
    line_state,
    state_of,
    task_state,
)
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.policies import find_policy
from trunkline.reasons.causes import DEAD_ENDS
from trunkline.reasons.reason import Reason, several
from trunkline.results.status import AddressStatus, DomainStatus, LineStatus, MonitorStatus, PoolStatus

MAX_SHARE_ROWS = 3


@dataclass(frozen=True, slots=True)
class Card:
    """A document, or a line (a group of clients) with its answer. The ID of a line's card has the kind `line`."""

    id: DocumentId
    title: str
    state: State
    facts: tuple[str, ...]
    """Short texts that are shown side by side, such as the type and the policy."""
    reason: str = ""
    """The node's reason for the state, translated."""
    drafted: bool = False
    """Whether the draft changes the document."""
    failover: str = ""
    """For an access domain, a sentence that says how long a failover takes."""
    has_shares: bool = False
    """Whether the facts are the shares of spill-over, which need several rows."""


@dataclass(frozen=True, slots=True)
class Edge:
    """Connects cards of neighbouring columns. It has the state of the card on the right."""

    start: DocumentId
    end: DocumentId
    state: State


@dataclass(frozen=True, slots=True, eq=False)
class Graph:
    """The columns are lines, access domain, pools, addresses and monitors. `edges` has one tuple for each gap between
    two columns.

    Graphs are compared by identity, so that drawings of a graph can be cached for all pages.
    """

    columns: tuple[tuple[Card, ...], ...]
    edges: tuple[tuple[Edge, ...], ...]

    def card(self, id: DocumentId) -> Card | None:
        """The card, or None if it is no longer part of the graph."""
        return next((card for column in self.columns for card in column if card.id == id), None)


EMPTY = Graph(columns=((), (), (), (), ()), edges=((), (), (), ()))


def build_graph(t: Translator, state: ConsoleState, id: DocumentId, draft: Draft) -> Graph | None:
    """The graph of an access domain with the changes of a draft; None if there is no such access domain."""
    return _build_graph(t, state, id, draft) if draft.changes else _cached_graph(t, state, id)


@lru_cache(CACHED_STATES)
def _cached_graph(t: Translator, state: ConsoleState, id: DocumentId) -> Graph | None:
    """Without a draft the graph is the same for all users."""
    return _build_graph(t, state, id, Draft())


def _build_graph(t: Translator, state: ConsoleState, id: DocumentId, draft: Draft) -> Graph | None:
    state = draft.applied_to(state)
    row = state.rows.get(id)
    domain = state.documents.get(id)
    if not isinstance(row, DomainStatus) or not isinstance(domain, AccessDomain):
        return None

    def card(id: DocumentId) -> Card:
        document = state.documents[id]
        full_note = (t("full"),) if id in full_addresses else ()
        active_note = (t("Active member"),) if id in active else ()
        shared = _card(t, document, (*_facts(t, document, domain), *active_note, *full_note), state, draft)
        if shared.state is UP and _is_left(document, row):
            return replace(shared, state=NO_PAGE, reason=t.reason(Reason("name_has_left")))
        has_own_page = state_of(row) is not NO_PAGE and not _is_left(document, row)
        if shared.state is NO_PAGE and has_own_page:  # the page of another name fails there
            return replace(shared, state=DEGRADED)
        return shared

    shares = (share for answer in row.answers for share in answer.shares)
    full_addresses = {DocumentId("address", share.address) for share in shares if share.full}
    pool_rows = (pool for pool in map(state.rows.get, members(domain)) if isinstance(pool, PoolStatus))
    active = {("pool", row.on_duty), *(("address", pool.on_duty) for pool in pool_rows)}
    dead_ends = _dead_ends(state)
    answers = in_order_of_pools(shown_answers(row), domain)
    lines = tuple(_line_card(t, answer, row, dead_ends) for answer in answers)
    pools = {pool: card(pool) for pool in members(domain) if pool in state.documents}
    addresses: dict[DocumentId, Card] = {}
    address_edges = []
    for pool in pools:
        for address in members(state.documents[pool]):
            if address in state.documents:
                addresses[address] = card(address)
                address_edges.append(Edge(pool, address, addresses[address].state))
    monitor_edges = tuple(edge for address in addresses for edge in _monitor_edges(state, address))
    monitors = _monitor_cards(t, state, monitor_edges, draft)
    line_edges = tuple(Edge(line.id, id, line.state) for line in lines)
    pool_edges = tuple(Edge(id, pool.id, pool.state) for pool in pools.values())
    return Graph(
        columns=(lines, (card(id),), tuple(pools.values()), tuple(addresses.values()), monitors),
        edges=(line_edges, pool_edges, tuple(address_edges), monitor_edges),
    )


def _is_left(document: Document, row: DomainStatus) -> bool:
    """Whether the name has left this address, or all addresses of this pool. They are up for other names."""
    if isinstance(document, Pool):
        return bool(document.addresses) and all(ref.address in row.left_addresses for ref in document.addresses)
    return isinstance(document, Address) and document.name in row.left_addresses


def in_order_of_pools(answers: Iterable[LineStatus], domain: AccessDomain) -> list[LineStatus]:
    """The answers in the order of the first pool of each line, so that a line is drawn beside its pool."""
    positions: dict[str, int] = {}
    for position, reference in enumerate(domain.pools):
        for line in reference.lines:
            positions.setdefault(line, position)
    return sorted(answers, key=lambda answer: positions.get(answer.line, len(domain.pools)))


def _dead_ends(state: ConsoleState) -> set[str]:
    """The endpoints that are domain names and resolve to no IP address."""
    addresses = (row for row in state.rows.values() if isinstance(row, AddressStatus))
    return {row.endpoint for row in addresses if row.reason.codes & DEAD_ENDS}


def _line_card(t: Translator, row: LineStatus, domain: DomainStatus, dead_ends: set[str]) -> Card:
    """The card of a line.

    If none of the line's CNAME records leads to an IP address, the card shows the line as down, even though the node
    has chosen its answer in the normal way.
    """
    id = DocumentId("line", row.line)
    title = _line_title(t, row, domain)
    facts = _share_rows(t, row) or row.answer or ("—",)
    if domain.reason.codes & DEAD_ENDS and (not domain.available or dead_ends.issuperset(row.answer)):
        return Card(id, title, ALL_DOWN, facts, t.sentence(domain.reason))
    return Card(id, title, line_state(row), facts, t.sentence(row.reason), has_shares=bool(row.shares))


def _line_title(t: Translator, row: LineStatus, domain: DomainStatus) -> str:
    if not find_policy(domain.policy).by_distance:
        return t.line(row.line)
    pools = chosen_pools(row, domain)
    return t("To {name}", name=t(", ").join(pools)) if pools else t("Users")


def _share_rows(t: Translator, row: LineStatus) -> tuple[str, ...]:
    """A row for each share of spill-over. If they do not fit on a card, the last row counts the others."""
    rows = [t.reason(share.reason) for share in row.shares if share.percent]
    if len(rows) <= MAX_SHARE_ROWS:
        return tuple(rows)
    shown = rows[: MAX_SHARE_ROWS - 1]
    return *shown, t("… and {count} more", count=len(rows) - len(shown))


def _card(t: Translator, document: Document, facts: tuple[str, ...], state: ConsoleState, draft: Draft) -> Card:
    """The card of an access domain, a pool or an address. A document that only the draft has gets the state UNKNOWN."""
    id = DocumentId.of(document)
    has_drafted_override = id.kind == "address" and DocumentId("override", id.key) in draft.changes
    drafted = id in draft.changes or has_drafted_override
    title = document.server if isinstance(document, Address) and document.server else document.name
    row = state.rows.get(id)
    if row is None or isinstance(row, MonitorStatus):
        return Card(id, title, UNKNOWN, facts, drafted=drafted)
    notes = (row.flapping, row.overload, row.check_warning) if isinstance(row, AddressStatus) else ()
    reason = t.sentence(several([*filter(None, notes), row.reason]))
    if not isinstance(row, AddressStatus) and row.on_duty:
        reason = t("{why}; active: {name}", why=reason, name=row.on_duty)
    failover = t.reason(row.failover) if isinstance(row, DomainStatus) and row.failover else ""
    return Card(id, title, state_of(row), facts, reason, drafted, failover)


def _facts(t: Translator, document: Document, domain: AccessDomain) -> tuple[str, ...]:
    """The short texts of a card. A pool shows its policy only if it has several addresses to choose from."""
    if isinstance(document, Address):
        return (document.shown_endpoint,)
    if isinstance(document, Pool):
        references = [reference for reference in domain.pools if reference.pool == document.name]
        facts = [t.line(line) for reference in references for line in reference.lines]
        if document.site and find_policy(domain.policy).by_distance:
            facts.insert(0, site_name(t, document.site))
        if len(document.addresses) > 1:
            facts.append(policy_name(t, document.policy, sticky=document.sticky))
        return tuple(facts)
    return policy_name(t, domain.policy, sticky=domain.sticky), "TTL " + t("{seconds} s", seconds=domain.ttl)


def _monitor_edges(state: ConsoleState, address: DocumentId) -> list[Edge]:
    """An edge for each check of the address. It leads to the check's monitor, and has the state of the check."""
    row = state.rows.get(address)
    tasks = row.tasks if isinstance(row, AddressStatus) else ()
    return [Edge(address, DocumentId("monitor", task.monitor), task_state(task)) for task in tasks]


def _monitor_cards(t: Translator, state: ConsoleState, checks: Iterable[Edge], draft: Draft) -> tuple[Card, ...]:
    states_by_monitor: dict[DocumentId, list[State]] = {}
    for check in checks:
        states_by_monitor.setdefault(check.end, []).append(check.state)
    return tuple(_monitor_card(t, state, id, states, id in draft.changes) for id, states in states_by_monitor.items())


def _monitor_card(t: Translator, state: ConsoleState, id: DocumentId, states: list[State], drafted: bool) -> Card:
    """The card of a monitor. `states` has the state of each of its checks in this graph.

    The card shows how many of these checks are up.
    """
    monitor = state.documents.get(id)
    protocol = monitor.protocol if isinstance(monitor, Monitor) else ""
    facts = protocol.upper(), t("{up} of {count} up", up=states.count(UP), count=len(states))
    return Card(id, id.key, _monitor_state(states), facts, drafted=drafted)


def _monitor_state(states: list[State]) -> State:
    """The state of a monitor: down only if all of its checks fail."""
    if DOWN in states:
        return DOWN if all(state is DOWN for state in states) else DEGRADED
    return UNKNOWN if UNKNOWN in states else UP
