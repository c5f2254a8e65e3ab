"""The zone of a new access domain, and the records that make it reachable."""

from __future__ import annotations

from trunkline.console.page import PageContext
from trunkline.documents.values.dns_name import with_parents
from trunkline.results.status import ZoneStatus


async def hosted_zone(ctx: PageContext, name: str) -> str:
    """The closest hosted zone that contains the name; empty if there is none. Raises TrunklineError."""

    def is_hosted(zone: str) -> bool:
        return any(row.name == zone for row in ctx.client.statuses(ZoneStatus, contains=zone))

    return await ctx.call(lambda: next(filter(is_hosted, with_parents(name)), ""))


async def name_servers(ctx: PageContext, zone: str) -> tuple[list[str], list[tuple[str, str]]]:
    """The name servers of a zone, and pairs of one inside the zone and its address, taken from the node's answers.
    Raises TrunklineError."""

    async def answer(name: str, type_: str) -> tuple[str, ...]:
        (row,) = await ctx.call(ctx.client.probe, name, type_, ["default"])
        return row.answer

    servers = sorted(server.removesuffix(".") for server in await answer(zone, "NS"))
    inside = [server for server in servers if zone in with_parents(server)]
    glue = [(server, ip) for server in inside for type_ in ("A", "AAAA") for ip in await answer(server, type_)]
    return servers, glue
