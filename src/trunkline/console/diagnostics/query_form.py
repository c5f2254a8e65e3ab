"""Inputs for a domain name and a record type."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import urlencode

from nicegui import ui

from trunkline.console.page_context import PageContext
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.search_select import search_select
from trunkline.console.parts.widgets import Text
from trunkline.errors import TrunklineError
from trunkline.results.status import DomainStatus

TYPES = ["A", "AAAA", "CNAME", "TXT", "MX", "NS", "HTTPS", "SRV", "SOA", "CAA"]


class Question(NamedTuple):
    """A domain name, which may be empty, and a record type."""

    name: str
    type: str


async def first_question(ctx: PageContext) -> Question:
    """That of the page's URL, else of the first access domain."""
    name = ctx.query.get("name", "")
    first = Question(name, "A")
    with suppress(TrunklineError):  # the frame reports that the node does not respond
        found = await ctx.statuses(DomainStatus, 20, order="key", contains=name)
        first = next((Question(row.name, row.type) for row in found.rows if name in ("", row.name)), first)
    return Question(first.name, ctx.query.get("type", first.type))


class QueryForm:
    """`asked` is called after each change."""

    def __init__(self, ctx: PageContext, first: Question, asked: Callable[[], None]) -> None:
        names, types = [first.name] if first.name else [], [*dict.fromkeys([*TYPES, first.type])]
        label, value = ctx.t("Domain name"), first.name or None
        self._name = ui.select(names, label=label, value=value, with_input=True, new_value_mode="add-unique")
        self._name.classes("question-name").props("outlined dense").on_value_change(asked)
        search_select(ctx, self._name, "access_domain")
        self._type = ui.select(types, label=ctx.t("Record type"), value=first.type)
        self._type.classes("question-type").props("outlined dense").on_value_change(asked)

    @property
    def name(self) -> str:
        """The domain name; empty if there is none."""
        return str(self._name.value or "").strip()

    @property
    def type(self) -> str:
        """The record type, in upper case."""
        return str(self._type.value)


class Inquiry(RefreshTask):
    """Asks the node on request and after each of its changes. If it refuses, the reason is shown here."""

    def __init__(self, ctx: PageContext, ask: Callable[[], Awaitable[None]]) -> None:
        super().__init__(ask)
        self._t, self._refused = ctx.t, Text("p", "", "refused").props("role=alert")
        ctx.on_update(lambda state: None if state.error else self.request())

    async def now(self) -> None:
        """Asks once."""
        try:
            await self._work()
        except TrunklineError as error:
            self._refused.set_text(self._t.refusal(error))
        else:
            self._refused.set_text("")


def set_page_url(path: str, parameters: Mapping[str, str]) -> None:
    """Stores the inputs in the page's URL, so that it can be shared. Empty ones are left out."""
    ui.navigate.history.replace(page_url(path, parameters))


def page_url(path: str, parameters: Mapping[str, str]) -> str:
    """The URL of a page with these parameters."""
    given = {field: value for field, value in parameters.items() if value}
    return f"{path}?{urlencode(given)}" if given else path
