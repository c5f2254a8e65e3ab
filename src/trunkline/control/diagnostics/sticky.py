"""Narrows a choice with sticky lists down to the members that one client gets, and explains why."""

from __future__ import annotations

from dataclasses import replace

from trunkline.control.diagnostics.times import MemberReasons
from trunkline.reasons.reason import Reason
from trunkline.steering.choice import Choice, ChosenPool, Draw
from trunkline.steering.sticky import Network, client_network, winner


def for_network(choice: Choice, client: str) -> tuple[Choice, MemberReasons]:
    """Narrows each sticky list in the choice down to the member that the client's network gets.

    Returns the narrowed choice, and the reasons why the other available members were not chosen.
    """
    network = client_network(client)
    not_chosen = MemberReasons()
    if choice.draw is Draw.STICKY:
        drawn = winner(network, "pool", choice.pools)
        reason = Reason("for_other_networks", network=str(network), name=drawn.name)
        not_chosen |= {("", pool.name): reason for pool in choice.pools if pool is not drawn}
        choice = replace(choice, pools=(drawn,), steps=(*choice.steps, _step(network, drawn.name)))
    pools = tuple(_pool_for_network(pool, network, not_chosen) for pool in choice.pools)
    return replace(choice, pools=pools), not_chosen


def _pool_for_network(pool: ChosenPool, network: Network, not_chosen: MemberReasons) -> ChosenPool:
    """The pool with only the addresses that the network can get. Adds a reason for each other one to `not_chosen`."""
    if pool.draw is not Draw.STICKY:
        return pool
    drawn = winner(network, "address", pool.addresses)
    reason = Reason("for_other_networks", network=str(network), name=drawn.name)
    not_chosen |= {(pool.name, address.name): reason for address in pool.addresses if address is not drawn}
    return pool._replace(addresses=(drawn,), steps=(*pool.steps, _step(network, drawn.name)))


def _step(network: Network, name: str) -> Reason:
    return Reason("network_gets", network=str(network), name=name)
