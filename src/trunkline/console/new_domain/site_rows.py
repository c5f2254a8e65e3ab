"""The inputs of the scenario with sites: a row for each site and its addresses."""

from collections.abc import Callable

from nicegui import ui

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import Fields, field_error
from trunkline.console.sites.site_input import suggest_sites
from trunkline.documents.values.words import items_of

SITES = "sites"
"""The parameter of the scenario."""

FIRST_ROWS = 3


class SiteRows:
    """Empty rows are ignored."""

    def __init__(self, t: Translator, fields: Fields, changed: Callable[[], None]) -> None:
        self._t = t
        self._fields = fields
        self._changed = changed
        self._rows: list[tuple[ui.input, ui.input]] = []
        with ui.element("div").classes("whole-row") as self._box:
            self._list = ui.element("div").classes("site-rows")
            ui.button(t("Another site"), icon="add", on_click=self._add_row).props("flat dense")

    def set_visibility(self, is_visible: bool) -> None:
        """The rows are drawn when they are first shown."""
        self._box.set_visibility(is_visible)
        while is_visible and len(self._rows) < FIRST_ROWS:
            self._draw_row()

    def _add_row(self) -> None:
        self._draw_row().run_method("focus")

    def _draw_row(self) -> ui.input:
        t = self._t
        path = f"{SITES}.{len(self._rows)}"
        number = len(self._rows) + 1
        hint = t("a city, province, country or cloud region")
        with self._list:
            site = suggest_sites(t, self._fields.text(f"{path}.site", t("Site {number}", number=number), hint=hint))
            addresses = self._fields.text(f"{path}.addresses", t("Addresses of site {number}", number=number))
        self._rows.append((site.on_value_change(self._changed), addresses.on_value_change(self._changed)))
        return site

    @property
    def has_ipv6(self) -> bool:
        """Whether an IPv6 address is among the servers."""
        return any(":" in addresses.value for _, addresses in self._rows)

    def read(self, *, is_required: bool) -> list[Json]:
        """The sites with their addresses. Raises DocumentError if a row is incomplete."""
        filled = [row for row in self._rows if any(typed.value.strip() for typed in row)]
        empty = [row for row in self._rows if row not in filled]
        for position, (site, addresses) in enumerate([*filled, *empty]):  # the node's errors count only filled rows
            self._fields.add(f"{SITES}.{position}.site", site)
            self._fields.add(f"{SITES}.{position}.addresses", addresses)
        rows = empty[:1] if is_required and not filled else filled
        return [self._read_row(position, *row) for position, row in enumerate(rows)]

    def _read_row(self, position: int, site: ui.input, addresses: ui.input) -> Json:
        endpoints = [word for item in items_of(addresses.value) for word in item.split()]
        if not site.value.strip():
            raise field_error(f"{SITES}.{position}.site", self._t("Enter a site, such as Frankfurt."))
        if not endpoints:
            raise field_error(f"{SITES}.{position}.addresses", self._t("Enter at least one address."))
        return {"site": site.value.strip(), "addresses": endpoints}
