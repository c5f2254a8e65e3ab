"""Finds the names that have failed over alone. All nodes find the same ones, because the failures are stored."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from trunkline.documents.config import Config
from trunkline.documents.servers import Title
from trunkline.health.web.unexpected_status import MAX_NAMED, named_servers
from trunkline.impact.analyses import once_per_state
from trunkline.impact.problems.server_problems import first_names
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState
from trunkline.steering.choice import distinct_choices
from trunkline.steering.left import stored_failures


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
    """Leaves out the failures whose address is in answers all the same, as when the other servers are down."""
    config = state.config
    pages = []
    for key in sorted(key for key, record in config.left_addresses.items() if record.addresses):
        if not (choices := state.compiled.choices.get(key)):
            continue
        pools = (pool for choice in distinct_choices(choices) for pool in choice.pools)
        answered = {address.name for pool in pools for address in pool.addresses}
        for address, left in stored_failures(config.access_domains[key], config):
            if address not in answered and left.held_by is None:
                cause = read_reason(left.cause, str(left.cause.get("code")))
                began = Bounds(left.worked_at, left.failed_at)
                (server,) = config.servers.titles([address])
                pages.append(LeftPage(key, address, left.name, cause, began, left.alerted_at, server))
    return tuple(pages)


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
