"""Narrows a choice with sticky lists or spill-over down to the members that one client gets, and explains why."""

from collections.abc import Sequence
from dataclasses import replace

from trunkline.control.diagnostics.times import MemberReasons
from trunkline.reasons.reason import Reason
from trunkline.results.shares import ClientShare
from trunkline.steering.choice import Choice, ChosenPool, Draw
from trunkline.steering.sticky import Network, client_network, winner


def for_network(choice: Choice, client: str) -> tuple[Choice, MemberReasons]:
    """Narrows each sticky list in the choice down to the member that the client's network gets.

    Returns the narrowed choice, and the reasons why the other available members were not chosen.
    """
    network = client_network(client)
    if choice.spill:
        return _spilled_for_network(choice, network)
    not_chosen = MemberReasons()
    if choice.draw is Draw.STICKY:
        drawn = winner(network, "pool", choice.pools)
        reason = Reason("for_other_networks", network=str(network), name=drawn.name)
        not_chosen |= {("", pool.name): reason for pool in choice.pools if pool is not drawn}
        choice = replace(choice, pools=(drawn,), steps=(*choice.steps, _step(network, drawn.name)))
    pools = tuple(_pool_for_network(pool, network, not_chosen) for pool in choice.pools)
    return replace(choice, pools=pools), not_chosen


def _spilled_for_network(choice: Choice, network: Network) -> tuple[Choice, MemberReasons]:
    """Narrows a choice with spill-over down to one address. The steps of the result begin with the steps of the usual
    choice, which is the choice without spill-over."""
    pool = winner(network, "pool", choice.pools)
    address = winner(network, "address", pool.addresses)
    not_chosen = MemberReasons()
    shares_by_pool: dict[str, list[ClientShare]] = {}
    for share in choice.spill_shares:
        shares_by_pool.setdefault(share.pool, []).append(share)
        not_chosen[share.pool, share.address] = _why_not_share([share], network, address.name)
    for name, shares in shares_by_pool.items():
        not_chosen["", name] = _why_not_share(shares, network, address.name)
    drawn_pool = pool._replace(addresses=(address,), steps=(_step(network, address.name),))
    return replace(choice, pools=(drawn_pool,), steps=(choice.reason,), spill=None), not_chosen


def _why_not_share(shares: Sequence[ClientShare], network: Network, drawn: str) -> Reason:
    """Why the network does not get the address or the pool that has these shares."""
    percent = sum(share.percent for share in shares)
    if not percent:
        return Reason("spill_no_room")
    code = "spill_full_with_others" if all(share.full for share in shares) else "spill_for_others"
    return Reason(code, percent=f"{percent:g}", network=str(network), name=drawn)


def _pool_for_network(pool: ChosenPool, network: Network, not_chosen: MemberReasons) -> ChosenPool:
    """The pool with only the addresses that the network can get. Each removed address gets a reason in `not_chosen`."""
    if pool.draw is not Draw.STICKY:
        return pool
    drawn = winner(network, "address", pool.addresses)
    reason = Reason("for_other_networks", network=str(network), name=drawn.name)
    not_chosen |= {(pool.name, address.name): reason for address in pool.addresses if address is not drawn}
    return pool._replace(addresses=(drawn,), steps=(*pool.steps, _step(network, drawn.name)))


def _step(network: Network, name: str) -> Reason:
    return Reason("network_gets", network=str(network), name=name)
