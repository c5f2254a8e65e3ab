"""Finds out which names use the same pools and checks, and says so. The readers raise TrunklineError."""

from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from nicegui import ui

from trunkline.console.console_state import DocumentId, row_key
from trunkline.console.page import PageContext
from trunkline.console.parts.choice import typed_choice
from trunkline.console.parts.fields import Fields, search_select
from trunkline.console.parts.formatting import MAX_LISTED
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.sharing import MAX_NAMES
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.values.dns_name import unicode_name
from trunkline.errors import TrunklineError
from trunkline.results.documents import Plan
from trunkline.results.status import DomainStatus
from trunkline.results.traffic import Loads

MAX_CANDIDATES = 50
"""The suggested name is chosen among so many of the busiest access domains."""


class UsingNames(NamedTuple):
    """The number of names that use an object, and the first of them as a text."""

    total: int
    examples: str


def typed_name_of(row: DomainStatus) -> str:
    """The name that users type."""
    return unicode_name(next(iter(row.typed_names), row.name))


async def names_using(ctx: PageContext, id: DocumentId) -> UsingNames:
    """The names that use a pool, an address or a monitor, the busiest first."""
    page = await ctx.statuses(DomainStatus, MAX_LISTED, order="queries", by_name=True, **id.as_filter())
    names = dict.fromkeys(map(typed_name_of, page.rows))
    ellipsis = " …" if page.count > MAX_LISTED else ""
    return UsingNames(page.count, ctx.t(", ").join(names) + ellipsis)


async def find_name(ctx: PageContext, name: str) -> DomainStatus | None:
    """An access domain that has this name, or whose users type it."""
    page = await ctx.statuses(DomainStatus, 1, order="key", name=name)
    return next(iter(page.rows), None)


async def read_monitors(ctx: PageContext, row: DomainStatus) -> list[Monitor]:
    """The monitors of an access domain's addresses."""
    state = await ctx.read_documents([DocumentId(AccessDomain.kind, row_key(row))])
    config = Config.of(state.documents.values())
    return list(config.monitors_of(config.access_domains.values()))


def checked_hosts(monitors: Iterable[Monitor]) -> list[str]:
    """The names that these monitors ask for."""
    hosts = ((monitor.host or "").partition(":")[0] for monitor in monitors if isinstance(monitor, WebMonitor))
    return list(dict.fromkeys(host for host in hosts if host))


async def usual_name(ctx: PageContext, without: str = "") -> str:
    """The name whose pools to suggest for sharing: the one that the checks of the most used pools ask for.

    It is empty if no name other than `without` has pools, or if the node does not respond.
    """
    with suppress(TrunklineError):
        page = await ctx.statuses(DomainStatus, MAX_CANDIDATES, order="queries")
        if rows := [row for row in page.rows if row.pools and row.name != without]:
            uses = Counter(row.pools for row in rows)
            best = max(rows, key=lambda row: (ctx.owns_name(row.name), row.enabled, row.type == "A", uses[row.pools]))
            hosts = checked_hosts(await read_monitors(ctx, best))
            checked = await find_name(ctx, hosts[0]) if hosts else None
            return typed_name_of(checked if checked and checked.pools == best.pools else best)
    return ""


async def names_without_ipv6(ctx: PageContext, name: str) -> list[str]:
    """What users type for the enabled names that have the IPv4 pools of this one, and no AAAA."""
    model = await find_name(ctx, name)
    if not (model and model.type == "A" and model.pools):
        return []
    page = await ctx.statuses(DomainStatus, MAX_NAMES, order="key", by_name=True, pool=model.pools[0])
    with_ipv6 = {row.name for row in page.rows if row.type == "AAAA"}
    sharing = (row for row in page.rows if row.enabled and row.pools == model.pools)
    return [typed_name_of(row) for row in sharing if row.name not in with_ipv6]


def without_traffic(plan: Plan) -> Plan:
    """Queries that go from an address to its copy stay on their server, so only an overload is worth showing."""
    is_notable = plan.answers or any(load.warning for load in plan.traffic.addresses)
    return plan if is_notable else replace(plan, traffic=Loads())


def draw_name_choice(ctx: PageContext, fields: Fields, suggested: str) -> ui.select:
    """The input for the name whose pools are shared."""
    label = ctx.t("Share the pools of")
    select = typed_choice([suggested] if suggested else [], label, suggested or None)
    search_select(ctx, select, AccessDomain.kind)
    return fields.add("pools_of", select.classes("wide"))
