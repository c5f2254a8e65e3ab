"""The dialogs that invite a node or an agent, and show the command for its machine."""

from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts import widgets
from trunkline.console.parts.data_table import DataTable
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time
from trunkline.documents.role import MemberRole
from trunkline.documents.values.words import items_of
from trunkline.results.joining import MadeInvitation, OpenInvitation


def may_invite(ctx: PageContext) -> bool:
    """Whether the user may invite machines."""
    return ctx.may_use("POST /invitations")


def invite_button(ctx: PageContext, role: MemberRole) -> None:
    """The button that adds a node or an agent, for users who may."""
    if may_invite(ctx):
        ui.button(_title(ctx.t, role), icon="add", on_click=lambda: invite(ctx, role)).props("outline")


async def invite(ctx: PageContext, role: MemberRole, name: str = "") -> None:
    """Asks for the new member's name, makes the invitation, and shows its command."""
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[MadeInvitation]]:
        name_input = fields.text("name", t("Name"), value=name)
        name_input.props("autofocus").on("keydown.enter", fields.submit)
        lines_input = None
        if role is MemberRole.AGENT and not name:
            hint = t("Such as mobile. Empty: the lines of its own address.")
            lines_input = fields.text("lines", t("Lines"), hint=hint)

        async def make_invitation() -> MadeInvitation:
            lines = items_of(lines_input.value) if lines_input else []
            typed_name = name_input.value.strip()
            return await ctx.call(ctx.client.invite, role, typed_name, lines=lines, replaces=typed_name == name)

        return make_invitation

    if invitation := await fill_in(ctx, _title(t, role), t("Invite"), draw):
        await show_invitation(t, invitation)


def draw_open_invitations(ctx: PageContext) -> None:
    """The invitations that can still be used, for users who may withdraw them. It is hidden while there are none."""
    if not may_invite(ctx):
        return
    t = ctx.t

    def cells(invitation: OpenInvitation) -> tuple[str, ...]:
        role = t("Node") if invitation.role is MemberRole.NODE else t("Agent")
        return invitation.name, role, invitation.by, format_time(t, invitation.expires)

    def draw_actions(name: str) -> Callable[[OpenInvitation], None]:
        withdraw = partial(ctx.try_call, ctx.client.withdraw_invitation, name)
        with ui.element("td").classes("number"):
            widgets.row_button(t("Withdraw the invitation of {name}", name=name), withdraw, t("Withdraw"))
        return lambda invitation: None

    with ui.element("section").classes("panel") as section:
        widgets.Text("h2", t("Open invitations"))
        rows = DataTable((t("Name"), t("Role"), t("Invited by"), t("Expires"), ""), cells, "", draw_actions)
    section.set_visibility(False)

    async def read() -> None:
        invitations = await ctx.call(ctx.client.invitations)
        rows.show({invitation.name: invitation for invitation in invitations})
        section.set_visibility(bool(invitations))

    reading = RefreshTask(read)
    ctx.on_update(lambda state: reading.request_for(state.revision))


def _title(t: Translator, role: MemberRole) -> str:
    return t("Add node") if role is MemberRole.NODE else t("Add agent")


async def show_invitation(t: Translator, invitation: MadeInvitation) -> None:
    """Escape and clicks outside do not close the dialog, because the command is shown only once."""
    with widgets.titled_dialog(t("The invitation of {name}", name=invitation.name)) as dialog:
        dialog.props("persistent")
        instruction = t(
            "On the other machine, install trunkline and run this command. It works once, until {when}.",
            when=format_time(t, invitation.expires),
        )
        widgets.Text("p", instruction)
        command = ui.input(t("Command"), value=invitation.command).props("readonly autofocus").classes("wide mono")
        widgets.Text("p", t("That machine must reach {urls}.", urls=", ".join(invitation.urls)), "quiet")
        copied = widgets.Text("p", "", "quiet").props("role=status")
        with ui.row().classes("actions"):
            widgets.copy_button(t, command, copied)
            ui.button(t("Close"), on_click=dialog.close)
    await widgets.dialog_result(dialog)
