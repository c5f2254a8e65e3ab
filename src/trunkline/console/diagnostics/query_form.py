"""What the diagnostic pages share: inputs for a domain name and a record type, their URL, names of addresses."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import urlencode

from nicegui import ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.drafts.draft import members
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import search_select
from trunkline.console.parts.refresh import RefreshTask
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
        names = [first.name] if first.name else []
        types = [*dict.fromkeys([*TYPES, first.type])]
        label = ctx.t("Domain name")
        value = first.name or None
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
        self._t = ctx.t
        self._refused = Text("p", "", "refused").props("role=alert")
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


async def read_names(ctx: PageContext, access_domains: Iterable[str]) -> ConsoleState:
    """A state with the addresses of these access domains, for `names_by_endpoint`. Raises TrunklineError."""
    return await ctx.call(ctx.feed.reader.documents, ctx.state, {("access_domain", key) for key in access_domains})


def names_by_endpoint(state: ConsoleState, name: str = "", type: str = "A") -> Mapping[str, str]:
    """Endpoint → name of its address. If there are several, those that this access domain uses, else all of them."""
    pools = members(state.documents.get(("access_domain", f"{name}/{type}")))
    used = {address for pool in pools for _, address in members(state.documents.get(pool))}
    found = defaultdict[str, list[str]](list)
    for row in state.addresses:
        found[row.endpoint].append(row.name)
    return {endpoint: " / ".join([one for one in names if one in used] or names) for endpoint, names in found.items()}
