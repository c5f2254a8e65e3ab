"""Finds the names that have failed over alone. All nodes find the same ones, because the failures are stored."""

from __future__ import annotations

from collections.abc import Sequence, Set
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
from trunkline.steering.left import own_view, stored_failures


@dataclass(frozen=True, slots=True)
class LeftPage:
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


@once_per_state
def left_pages_of(state: EngineState) -> tuple[LeftPage, ...]:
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
                pages.append(LeftPage(key, address, left.name, cause, began, left.alerted_at, server))
    return tuple(pages)


class Stranded(NamedTuple):
    """The access domains with these `keys` fail on all servers that are up, so users get `servers` that are down."""

    keys: Set[str]
    servers: Sequence[str]
    reason: Reason


@once_per_state
def on_down_servers(state: EngineState) -> Stranded | None:
    """The names that have only a server that is down; None if there are none."""
    servers = state.config.servers
    pages = []
    answered: set[str] = set()
    for page in left_pages_of(state):
        kept = [
            choice for choice in distinct_choices(state.compiled.choices[page.key]) if NO_PAGE_AMONG_UP in choice.steps
        ]
        if kept:
            pages.append(page)
            answered.update(address.name for choice in kept for pool in choice.pools for address in pool.addresses)
    if not pages:
        return None
    down = servers.names(sorted(answered))
    names = first_names(sorted({page.name for page in pages}))
    failing = first_names(servers.names(sorted({page.address for page in pages})))
    reason = Reason("only_down_server", names=names, servers=first_names(down), failing=failing)
    return Stranded({page.key for page in pages}, down, reason)


def in_words(pages: Sequence[LeftPage], config: Config) -> Reason:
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
