"""The zone of a new access domain, and the records that make it reachable."""

from __future__ import annotations

import re

from trunkline.console.page import PageContext
from trunkline.documents.dns_name import with_parents
from trunkline.results.status import ZoneStatus

REGISTRY = re.compile(r"[^.]*|(com|net|org|gov|edu|ac|co)\.[a-z]{2}")
"""Names under which domains are registered, such as com and com.cn. They are not suggested as a new zone."""


def likely_zone(typed: str) -> str:
    """The zone to suggest for a name: its parent, or the name itself if that is a registered domain."""
    name = typed.strip().lower().removesuffix(".")
    _, _, parent = name.partition(".")
    return name if REGISTRY.fullmatch(parent) else parent


async def hosted_zone(ctx: PageContext, name: str) -> str:
    """The closest hosted zone that contains the name; empty if there is none. Raises TrunklineError."""

    def is_hosted(zone: str) -> bool:
        return any(row.name == zone for row in ctx.client.statuses(ZoneStatus, contains=zone))

    return await ctx.call(lambda: next(filter(is_hosted, with_parents(name)), ""))


async def delegation_records(ctx: PageContext, zone: str) -> tuple[list[str], list[str]]:
    """Returns two lists. The first has the NS and glue records to add to the parent zone, taken from the node's
    answers. The second has the name servers that are inside `zone` and have no address. Raises TrunklineError."""

    async def answer(name: str, type_: str) -> tuple[str, ...]:
        (row,) = await ctx.call(ctx.client.probe, name, type_, ["default"])
        return row.answer

    servers = [server.removesuffix(".") for server in await answer(zone, "NS")]
    records = [f"{zone}. NS {server}." for server in servers]
    without_address = []
    for server in servers:
        if zone in with_parents(server):
            glue = [f"{server}. {type_} {ip}" for type_ in ("A", "AAAA") for ip in await answer(server, type_)]
            records += glue
            if not glue:
                without_address.append(server)
    return records, without_address
