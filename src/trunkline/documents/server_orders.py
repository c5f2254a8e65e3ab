"""Drains, maintenance and silences are stored for addresses. What all addresses of a server have is the server's, and
holds for the addresses that it gets later too."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from functools import cache

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.pool import Address, Override
from trunkline.documents.servers import Server
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

_STATES = {
    "override": Reason("server_is_out"),
    "maintenance": Reason("server_has_maintenance"),
    "silence": Reason("server_is_silenced"),
}


def common_orders(addresses: Sequence[str], config: Config) -> Iterator[Document]:
    """The drain, maintenance and silence that all these addresses have. Each has the name of one of them."""
    if not addresses:
        return
    if all(name in config.overrides for name in addresses):
        yield from _common_drains([config.overrides[name] for name in addresses])
    if all(name in config.maintenance for name in addresses):
        planned = [config.maintenance[name] for name in addresses]
        if len({maintenance.schedule for maintenance in planned}) == 1:
            yield planned[0]
    if all(name in config.silences for name in addresses):
        yield min((config.silences[name] for name in addresses), key=lambda silence: silence.expires)


def _common_drains(overrides: Sequence[Override]) -> Iterator[Override]:
    tags = set.intersection(*({drain.tag for drain in override.drains} for override in overrides))
    if tags:
        shortest = min(overrides, key=lambda override: override.drains[0].ends)
        drains = [drain for drain in shortest.drains if drain.tag in tags]
        yield shortest.with_drains(drains) if shortest.others else shortest


def inherited_orders(before: Config, after: Config, written: Iterable[Address]) -> tuple[list[Document], list[Problem]]:
    """What the addresses that have joined a server take over from it, and a warning for each such server.

    An address takes over only from shared addresses and those of its own team, so that no team moves the users of
    another. Otherwise there is only the warning.
    """
    changed = {address.name for address in written if _may_have_joined(address, before)}
    orders = []
    warnings: dict[Reason, None] = {}
    for server, candidates in after.servers.grouped(sorted(changed)).items():
        earlier = _earlier_members(server, changed, before)
        names = [name for name in candidates if name not in earlier]
        in_use = [address for address in earlier.values() if address.name in before.servers.of(address.name).types]
        of_all_teams = {order.kind for order in common_orders([address.name for address in in_use], after)}
        for team in dict.fromkeys(after.addresses[name].team for name in names):
            trusted = [address.name for address in in_use if address.team in (team, None)]
            by_kind = {order.kind: order for order in common_orders(trusted, after)}
            of_team = [name for name in names if after.addresses[name].team == team]
            for kind in sorted(of_all_teams | by_kind.keys()):
                lacking = [name for name in of_team if name not in after.of_kind(kind)]
                if lacking and kind in by_kind:
                    orders += [by_kind[kind].model_copy(update={"name": name}) for name in lacking]
                    warnings[Reason("order_inherited", name=server.name, state=_STATES[kind])] = None
                elif lacking:
                    warnings[Reason("order_of_other_team", name=server.name, state=_STATES[kind])] = None
    return orders, [Problem("", "", reason) for reason in warnings]


def _earlier_members(server: Server, changed: Container[str], before: Config) -> dict[str, Address]:
    """The addresses that were on this machine already, even if it has now got a label or another IP address."""
    existing = [address.name for address in server.addresses if address.name in before.addresses]
    unchanged = [name for name in existing if name not in changed]
    machines = set(map(before.servers.of, unchanged or existing))
    return {name: before.addresses[name] for name in existing if before.servers.of(name) in machines}


def _may_have_joined(address: Address, before: Config) -> bool:
    """Whether the address is new, or has another endpoint or label."""
    former = before.addresses.get(address.name)
    return former is None or (former.endpoint, former.server) != (address.endpoint, address.server)


def later_copies(keys: Iterable[Key], config: Config, revision: int) -> Iterator[Key]:
    """The drains, maintenance and silences that addresses have taken over from these, after that revision."""
    orders = (config.documents[key] for key in keys if key[0] in OPERATIONS)
    for server, order in {(config.servers.of(order.name), _nameless(order)) for order in orders}:
        for address in server.addresses:
            other = config.of_kind(order.kind).get(address.name)
            if other and _nameless(other) == order and config.revisions[address.kind, address.name] > revision:
                yield other.kind, other.name


def missed_orders(deleted: Mapping[Key, Document], former: Config, present: Config) -> dict[Key, Document | None]:
    """The orders with which deleted addresses return, where these differ from the deleted ones. None is no order.

    An address that had the same order as the others with its endpoint gets what those have now. `former` is the
    configuration just after the deletion.
    """
    remaining: dict[str, list[Address]] = {}
    for name, address in former.addresses.items():
        if name in present.addresses and name in former.servers.of(name).types:
            remaining.setdefault(address.endpoint, []).append(present.addresses[name])

    @cache
    def then_and_now(endpoint: str, team: str | None) -> list[dict[str, Document]]:
        trusted = [other.name for other in remaining.get(endpoint, ()) if other.team in (team, None)]
        return [{order.kind: order for order in common_orders(trusted, config)} for config in (former, present)]

    missed: dict[Key, Document | None] = {}
    for (_, name), document in deleted.items():
        if isinstance(document, Address) and name not in present.addresses:
            then, now = then_and_now(document.endpoint, document.team)
            for kind in OPERATIONS:
                if _effect(deleted.get((kind, name))) == _effect(then.get(kind)) != _effect(now.get(kind)):
                    missed[kind, name] = now[kind].model_copy(update={"name": name}) if kind in now else None
    return missed


def orders_for_later_addresses(restored: Sequence[Document], former: Config, present: Config) -> list[Document]:
    """Copies of the restored orders of servers, for the addresses that these have got since `former`."""
    wanted = {(order.kind, present.servers.of(order.name)) for order in restored if order.kind in OPERATIONS}
    addresses = [address for _, server in wanted for address in server.addresses]
    orders, _ = inherited_orders(former, present.changed(restored, (), present.revision), addresses)
    return [order for order in orders if (order.kind, present.servers.of(order.name)) in wanted]


def _effect(order: Document | None) -> object:
    return order and order.model_dump(exclude={"name", "reason", "by", "since"})


def _nameless(order: Document) -> Document:
    return order.model_copy(update={"name": ""})
