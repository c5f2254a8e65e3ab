"""Finds the names that have failed over alone. All nodes find the same ones, because the failures are stored."""

from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass
from typing import Protocol

from trunkline.documents.config import Config
from trunkline.documents.node_documents import LeftAddress
from trunkline.documents.servers import Title
from trunkline.health.web.name_faults import StoredFailure, StoredPage
from trunkline.health.web.unexpected_status import MAX_NAMED, named_servers
from trunkline.impact.analyses import once_per_state
from trunkline.impact.problems.server_problems import first_names
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState
from trunkline.steering.choice import NO_PAGE_AMONG_UP, distinct_choices
from trunkline.steering.failing_pages import all_stored_failures, own_view, stored_failures


@dataclass(frozen=True, slots=True)
class AvoidedPage:
    """No user of the access domain with this `key` gets the `address`, because the public `name` has failed there."""

    key: str
    address: str
    name: str
    cause: Reason
    began: Bounds
    server: Title
    failed_percent: int = 0
    """0 unless only some requests have failed."""
    is_critical: bool = False
    """Whether the users have only a server that is down instead."""

    is_of_check = False
    is_behind_failed_check = False

    @property
    def identity(self) -> tuple[object, ...]:
        return self.key, self.address, self.name, self.is_critical

    @property
    def reason(self) -> Reason:
        return Reason("page_fails", name=self.name, server=self.server, cause=self.cause)

    def is_stored_in(self, config: Config) -> bool:
        """Whether the failure is older than this move. If users have met it meanwhile, it was a lost page then."""
        record = config.left_addresses.get(self.key)
        entries = (left for left in (record.addresses if record else ()) if left.held_by is None)
        return any((left.name, left.failed_at) == (self.name, self.began.high) for left in entries)


@once_per_state
def avoided_pages_of(state: EngineState) -> tuple[AvoidedPage, ...]:
    """The stored failures that users avoid. They meet the others, as when the page fails on all servers."""
    config = state.config
    pages = []
    for key in sorted(key for key, record in config.left_addresses.items() if record.addresses):
        if not (choices := state.compiled.choices.get(key)):
            continue
        pools = (pool for choice in distinct_choices(choices) for pool in choice.pools)
        answered = {address.name for pool in pools for address in pool.addresses}
        domain = config.access_domains[key]
        avoided = own_view(domain, config, state.availability).avoided
        for address, left in stored_failures(domain, config):
            if address in avoided.get(left.name, ()) and address not in answered:
                pages.append(stored_page(key, address, left, config))
    return tuple(pages)


def stored_page(key: str, address: str, left: LeftAddress, config: Config) -> AvoidedPage:
    """A stored failure on an address that no user of the access domain with this key gets."""
    cause = read_reason(left.cause, str(left.cause.get("code")))
    (server,) = config.servers.titles([address])
    began = Bounds(left.worked_at, left.failed_at)
    return AvoidedPage(key, address, left.name, cause, began, server, left.failed_percent)


@once_per_state
def stranded_on(state: EngineState) -> Mapping[str, Set[str]]:
    """The access domains that fail on all servers that are up, each with the addresses that its users get."""
    addresses_of: dict[str, set[str]] = {}
    for key in {page.key for page in avoided_pages_of(state)}:
        choices = distinct_choices(state.compiled.choices[key])
        pools = [*choice.pools for choice in choices if NO_PAGE_AMONG_UP in choice.steps]
        if pools:
            addresses_of[key] = {address.name for pool in pools for address in pool.addresses}
    return addresses_of


@once_per_state
def stored_failures_of(state: EngineState) -> Mapping[StoredPage, StoredFailure]:
    """What an operator overrules counts only as a part of a failure on all servers."""
    config = state.config
    avoided = {(page.key, page.address, page.name) for page in avoided_pages_of(state)}
    moved = {key for key, _, _ in avoided}
    failures = {}
    for key in filter(state.compiled.choices.__contains__, config.left_addresses):
        domain = config.access_domains[key]
        fails_everywhere = key not in moved and stored_failures(domain, config)
        for address, left in (all_stored_failures if fails_everywhere else stored_failures)(domain, config):
            page = key, address, left.name
            failures[page] = StoredFailure(str(left.alerted_at), page in avoided)
    return failures


class _Page(Protocol):
    @property
    def name(self) -> str: ...
    @property
    def address(self) -> str: ...
    @property
    def cause(self) -> Reason: ...


def causes_in_words(pages: Iterable[_Page], config: Config) -> Reason:
    """Which names have failed on which servers, and how. Names with the same failure share a sentence."""
    addresses_of: dict[tuple[str, Reason], set[str]] = {}
    for page in pages:
        addresses_of.setdefault((page.name, page.cause), set()).add(page.address)
    names_of: dict[tuple[Reason, tuple[str, ...]], list[str]] = {}
    for (name, cause), addresses in addresses_of.items():
        names_of.setdefault((cause, tuple(config.servers.names(sorted(addresses)))), []).append(name)
    sentences = [
        Reason("names_failed_on", names=named_servers(names), servers=first_names(servers), cause=cause)
        for (cause, servers), names in names_of.items()
    ]
    return Reason("page_causes", causes=tuple(sentences[:MAX_NAMED]), more=len(sentences[MAX_NAMED:]) or None)
