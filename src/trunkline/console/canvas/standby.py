"""The line above the graph that says that a name is on its standby, with the buttons that decide about it."""

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.page import PageContext
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.take_out.actions import fail_back
from trunkline.results.status import DomainStatus


class StandbyLine:
    """The line is hidden while the first member is active."""

    def __init__(self, ctx: PageContext, *, may_change: bool) -> None:
        self._t = ctx.t
        self._may_change = may_change
        self._standby: str | None = None
        name = ctx.path["name"]
        with ui.element("div").classes("row standby-note").set_visibility(False) as self._row:
            self._text = Text("p")
            back = ui.button(ctx.t("Fail back {name} …", name=name), on_click=on_page(lambda: fail_back(ctx, name)))
            back.props("outline dense").set_visibility(may_change)
            self._confirm = ui.button(on_click=on_page(lambda: fail_back(ctx, name, self._standby)))
            self._confirm.props("outline dense")

    def show(self, state: ConsoleState, id: DocumentId) -> None:
        """Updates the line for one access domain of the name."""
        row = state.rows.get(id)
        self._standby = row.standby if isinstance(row, DomainStatus) else None
        self._row.set_visibility(bool(self._standby))
        if isinstance(row, DomainStatus) and row.standby:
            self._text.set_text(self._t("On its standby {name}", name=row.standby))
            self._confirm.set_text(self._t("Confirm {name}", name=row.standby) + " …")
            self._confirm.set_visibility(self._may_change and row.awaits_confirmation)
