"""Finds the other addresses of a server, so that a button acts on the whole machine."""

from collections.abc import Collection, Sequence
from contextlib import suppress

from trunkline.console.console_state import DocumentId
from trunkline.console.page import PageContext
from trunkline.documents.pool import Address
from trunkline.errors import NotFound, NotReady
from trunkline.results.servers import ServerStatus

MAX_SINGLE_READS = 10

OUT = ("drain", "down")
"""The kinds of orders that keep an address out of the answers."""


async def servers_of(ctx: PageContext, addresses: Collection[str]) -> list[ServerStatus]:
    """The servers of these addresses."""
    servers: list[ServerStatus] = []
    with suppress(NotFound, NotReady):
        if len(addresses) > MAX_SINGLE_READS:
            wanted = set(addresses)
            return [server for server in await ctx.call(ctx.client.servers) if not wanted.isdisjoint(server.addresses)]
        for name in addresses:
            if not any(name in server.addresses for server in servers):
                servers.append(await ctx.call(ctx.client.server, name))
    return servers


async def with_same_orders(ctx: PageContext, addresses: Sequence[str], kinds: Collection[str]) -> list[str]:
    """The addresses, and the others of their servers that were drained or silenced together with them."""
    orders = [order for server in await servers_of(ctx, addresses) for order in server.orders if order.kind in kinds]
    together: list[str] = []
    for name in addresses:  # the narrowest, so that putting a part back leaves the drain of its server
        if groups := [order.addresses for order in orders if name in order.addresses]:
            narrowest = min(groups, key=len)
            together += narrowest
    return list(dict.fromkeys([*addresses, *await own_addresses(ctx, together)]))


async def own_addresses(ctx: PageContext, addresses: Sequence[str]) -> list[str]:
    """The addresses that the user may change. A server can have those of several teams."""
    if not (ctx.user.teams and addresses):
        return list(addresses)
    ids = [DocumentId(Address.kind, name) for name in addresses]
    state = await ctx.read_documents(ids)
    return [id.key for id in ids if ctx.may_change_object(state.documents.get(id))]
