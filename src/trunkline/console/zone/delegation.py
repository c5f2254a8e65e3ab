"""The section Delegation of a zone's page: the records for the provider, a switch for the watch, and its result."""

from collections.abc import Callable

from nicegui import ui

from trunkline.console.new_domain.hosted_zone import ProviderRecords
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import MarkupElement, html_tag, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.state import State, chip
from trunkline.console.parts.widgets import Text, panel
from trunkline.documents.zones.zone import Zone
from trunkline.results.status import ZoneStatus

IN_ORDER = State("ok", "check_circle", "In order")
NOT_IN_ORDER = State("partly", "error", "Not in order")


class DelegationSection(RefreshTask):
    """`switch` is called with True to watch the delegation. The change is part of the page's draft."""

    def __init__(self, ctx: PageContext, zone: Callable[[], Zone], switch: Callable[[bool], None], *, on: bool) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._zone = zone
        t = ctx.t
        with panel(t("Delegation"), "delegation") as self.section:
            ProviderRecords(ctx, ui.element("div"), zone().name)
            self.switch = ui.switch(t("Watch the delegation"), value=on, on_change=lambda event: switch(event.value))
            self.switch.set_enabled(ctx.may_change_object(zone()))
            hint = t("Queries the parent zone and the name servers every ten minutes, and alerts if they do not fit.")
            Text("p", hint, "quiet")
            self._result = MarkupElement("div")

    async def _read(self) -> None:
        t = self._ctx.t
        zone = self._zone()
        if not zone.watch_delegation:
            self._result.show()
            return
        rows = await self._ctx.call(lambda: self._ctx.client.statuses(ZoneStatus, contains=zone.name))
        result = next((row.delegation for row in rows if row.name == zone.name), None)
        if result is None:
            self._result.show(html_tag("p", {}, t("Not checked yet.")))
            return
        state = chip(t, IN_ORDER if result.in_order else NOT_IN_ORDER)
        checked = span(t("Checked at {time}", time=t.time(result.checked)), "quiet")
        self._result.show(html_tag("p", {}, state, " ", checked), html_tag("p", {}, t.reason(result.reason)))
