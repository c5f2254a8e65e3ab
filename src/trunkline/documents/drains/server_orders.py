"""Drains, maintenance and silences are stored for addresses. What all addresses of a server have is the server's, and
holds for the addresses that it gets later too."""

from collections.abc import Collection, Container, Iterable, Iterator, Sequence

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.drains.overlapping_drains import drains_of, with_only
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.pool import Address, Override
from trunkline.documents.servers import Server
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

STATES = {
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
    """Different drains with one tag keep the server out too, until the shortest of them ends."""
    lists = [drains_of(override, override.since) for override in overrides]
    ids = set.intersection(*map(set, lists))
    tags = set.intersection(*({id.tag for id in drains} for drains in lists)) - {id.tag for id in ids}
    if ids or tags:
        shortest = min(overrides, key=lambda override: override.drains[0].ends)
        drains = [drain for id, drain in drains_of(shortest, shortest.since).items() if id in ids or id.tag in tags]
        yield from filter(None, [with_only(shortest, drains)])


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
        in_use = in_use or [address for address in earlier.values() if not address.enabled]
        of_all_teams = {order.kind for order in common_orders([address.name for address in in_use], after)}
        for team in dict.fromkeys(after.addresses[name].team for name in names):
            trusted = [address.name for address in in_use if address.team in (team, None)]
            by_kind = {order.kind: order for order in common_orders(trusted, after)}
            of_team = [name for name in names if after.addresses[name].team == team]
            for kind in sorted(of_all_teams | by_kind.keys()):
                lacking = [name for name in of_team if name not in after.of_kind(kind)]
                if lacking and kind in by_kind:
                    orders += [by_kind[kind].model_copy(update={"name": name}) for name in lacking]
                    warnings[Reason("order_inherited", name=server.name, state=STATES[kind])] = None
                elif lacking:
                    warnings[Reason("order_of_other_team", name=server.name, state=STATES[kind])] = None
    return orders, [Problem("", "", reason) for reason in warnings]


def orders_of_deleted(before: Config, written: Sequence[Document], deleted: Collection[Key]) -> list[Key]:
    """The orders that end with the deleted addresses, apart from those that the change writes or deletes itself.

    Raises DocumentError if an endpoint would lose its order only by getting another name.
    """
    names = [name for kind, name in deleted if kind == Address.kind]
    orders = [(kind, name) for name in names for kind in OPERATIONS if name in before.of_kind(kind)]
    if not orders:
        return []
    changed_keys = {*deleted, *((document.kind, document.key) for document in written)}
    orders = [key for key in orders if key not in changed_keys]
    joined = [document for document in written if type(document) is Address and _may_have_joined(document, before)]
    successors = {address.endpoint: address.name for address in joined}
    for kind, name in orders:
        successor = successors.get(before.addresses[name].endpoint)
        if successor and (kind, successor) not in changed_keys and successor not in before.of_kind(kind):
            reason = Reason("order_lost_by_new_name", address=successor, name=name)
            raise DocumentError([Problem(f"{kind} {name}", "", reason)])
    return orders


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


def following(
    name: str,
    own: Document | None,
    old: Document | None,
    new: Document | None,
    now: float,
    *,
    only_if_had: bool = False,
) -> Document | None:
    """The order of the address `name`, if it changes as another's does from `old` to `new`. What was ordered for this
    address alone stays. With `only_if_had`, it changes only if it has what the other loses."""
    own_drains, old_drains, new_drains = (drains_of(order, now) for order in (own, old, new))
    if isinstance(own, Override) and own_drains:
        ended = old_drains.keys() - new_drains.keys()
        if only_if_had and ended.isdisjoint(own_drains):
            return own
        drains = {id: drain for id, drain in own_drains.items() if id not in ended}
        drains |= {id: drain for id, drain in new_drains.items() if id not in old_drains}
        return own if drains.keys() == own_drains.keys() else with_only(own, drains.values())
    if _effect(own) == _effect(old) != _effect(new) and (own or not only_if_had):
        return new and new.model_copy(update={"name": name})
    return own


def _effect(order: Document | None) -> object:
    return order and order.model_dump(exclude={"name", "reason", "by", "since"})
