"""How the console closes a gap of `trunkline doctor`: with an invitation, a prepared change, or a link to a page."""

from collections.abc import Callable, Sequence
from functools import partial

from nicegui import ui

from trunkline.console.drafts.draft import DocumentEdit, Draft, parse_document, values_of
from trunkline.console.drafts.writing import review_draft
from trunkline.console.invitations import may_invite, show_invitation
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.widgets import on_page
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.shared_pools import without_traffic
from trunkline.documents.kinds import KINDS
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason
from trunkline.results.doctor import FieldChange, Gap, NeededMember

PAGES = {
    "/contacts": ("no_alerts",),
    "/domains": ("unwatched_names", "split_capacity", "costly_checks"),
    "/pools": ("unused_pools",),
    "/weak-points": ("weak_point",),
    "/settings?part=tokens": ("token_expires",),
    "/nodes": (
        *("one_name_server", "carrier_without_node", "carrier_without_location", "few_locations"),
        *("location_without_agent", "location_without_line", "agent_with_one_node"),
    ),
}
"""The path of a page, and the codes of the gaps that are closed there."""

SUBJECTS = {
    "zone": ("no_delegation", "partial_delegation", "faulty_delegation", "no_ipv4_name_server", "ns_records_differ"),
    "address": ("address_without_monitor",),
    "monitor": ("check_passes_3xx", "check_passes_4xx"),
}
"""A kind of objects, and the codes of the gaps that are closed on the page of such an object."""


def page_of(gap: Gap) -> str:
    """The path of the page on which the gap is closed; empty if there is none."""
    _, _, subject = gap.id.partition(":")
    paths = [path for path, codes in PAGES.items() if gap.code in codes]
    paths += [object_path(kind, subject) for kind, codes in SUBJECTS.items() if gap.code in codes]
    return paths[0] if paths else ""


def needs_commands(gap: Gap) -> bool:
    """Whether the gap can be closed only in a terminal."""
    return gap.code in ("no_backup", "old_line_table")


def _may_apply(ctx: PageContext, gap: Gap) -> bool:
    """Gaps belong to the whole installation, so teams get no prepared changes."""
    kinds = ["access_domain"] if _name_to_share(gap) else [change.kind for change in gap.changes]
    return bool(kinds) and ctx.acts_for(None) and all(map(ctx.may_change, kinds))


def _name_to_share(gap: Gap) -> str:
    """The name whose pools should replace their copies; empty for any other remedy."""
    remedy = gap.remedy_reason
    return str(dict(remedy.parameters)["name"]) if remedy.code == "close_by_sharing" else ""


def draw_remedy(ctx: PageContext, gap: Gap, examined: Callable[[], int], done: Callable[[], None]) -> None:
    """Draws the buttons or the link. `examined` returns the last revision in which the gap was found. `done` is called
    after a button may have closed the gap."""
    t = ctx.t

    async def invite(member: NeededMember, button: ui.button) -> None:
        invitation = await ctx.call(ctx.client.invite, member.role, member.name, lines=member.lines)
        button.set_text(t("Replace the invitation of {name}", name=member.name))
        await show_invitation(t, invitation)
        done()

    async def apply() -> None:
        revision = examined()
        if name := _name_to_share(gap):
            plan = without_traffic(await ctx.call(ctx.client.plan_share, name))
            await confirm_write(ctx, plan, ctx.client.share, name)
        else:
            await review_draft(ctx, await _draft_of(ctx, gap.changes, revision))
        done()

    if gap.members and may_invite(ctx):
        for member in gap.members:
            button = ui.button(t("Invite {name}", name=member.name)).props("dense")
            button.on_click(on_page(partial(invite, member, button)))
    elif _may_apply(ctx, gap):
        ui.button(t("Preview changes"), on_click=on_page(apply)).props("dense")
    elif path := page_of(gap):
        ui.link(t("Open the page"), path)


async def _draft_of(ctx: PageContext, changes: Sequence[FieldChange], examined: int) -> Draft:
    """Raises TrunklineError, also if an object has changed since the revision that was `examined`."""
    edits = []
    for change in changes:
        fetched = await ctx.get(KINDS[change.kind], change.name)
        if fetched.revision > examined:
            raise Conflict(Reason("preview_outdated"))
        changed = await ctx.call(parse_document, change.kind, {**values_of(fetched.body), **change.values})
        edits.append(DocumentEdit(fetched.body, changed))
    return Draft.of(*edits)
