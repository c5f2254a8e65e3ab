"""Finds the names that have failed over alone. All nodes find the same ones, because the failures are stored."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.servers import Title
from trunkline.health.web.unexpected_status import MAX_NAMED, named_servers
from trunkline.impact.analyses import once_per_state
from trunkline.impact.problems.server_problems import first_names
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState
from trunkline.steering.choice import NO_PAGE_AMONG_UP, distinct_choices
from trunkline.steering.failing_pages import own_view, stored_failures


@dataclass(frozen=True, slots=True)
class AvoidedPage:
    """No user of the access domain with this `key` gets the `address`, because the public `name` has failed there."""

    key: str
    address: str
    name: str
    cause: Reason
    began: Bounds
    alerted_at: float
    server: Title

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
                cause = read_reason(left.cause, str(left.cause.get("code")))
                began = Bounds(left.worked_at, left.failed_at)
                (server,) = config.servers.titles([address])
                pages.append(AvoidedPage(key, address, left.name, cause, began, left.alerted_at, server))
    return tuple(pages)


class Stranded(NamedTuple):
    """Access domains that fail on all servers that are up. `addresses_of` has what their users get, by key."""

    addresses_of: Mapping[str, Set[str]]
    reason: Reason

    @property
    def addresses(self) -> set[str]:
        return set[str]().union(*self.addresses_of.values())


@once_per_state
def on_down_servers(state: EngineState) -> Stranded | None:
    """The names that have only a server that is down; None if there are none."""
    pages = avoided_pages_of(state)
    addresses_of: dict[str, set[str]] = {}
    for key in {page.key for page in pages}:
        choices = distinct_choices(state.compiled.choices[key])
        pools = [pool for choice in choices if NO_PAGE_AMONG_UP in choice.steps for pool in choice.pools]
        if pools:
            addresses_of[key] = {address.name for pool in pools for address in pool.addresses}
    if not addresses_of:
        return None
    servers = state.config.servers
    failing = [page for page in pages if page.key in addresses_of]
    reason = Reason(
        "only_down_server",
        names=first_names(sorted({page.name for page in failing})),
        servers=first_names(servers.names(sorted(set[str]().union(*addresses_of.values())))),
        failing=first_names(servers.names(sorted({page.address for page in failing}))),
    )
    return Stranded(addresses_of, reason)


def in_words(pages: Sequence[AvoidedPage], config: Config) -> Reason:
    """Which names have left which servers, and why. Names with the same failure share a sentence."""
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
    return Reason(
        "name_failed_over",
        names=first_names(sorted({page.name for page in pages})),
        servers=first_names(config.servers.names(sorted({page.address for page in pages}))),
        causes=tuple(sentences[:MAX_NAMED]),
        more=len(sentences[MAX_NAMED:]) or None,
    )
