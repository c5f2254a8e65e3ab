"""What the diagnostic pages share: the inputs for a domain name and a record type, page URLs that hold the inputs,
and the names of the addresses in an answer."""

from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import urlencode

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.draft import members
from trunkline.console.hosts import endpoint_of
from trunkline.console.page import PageContext
from trunkline.console.parts.choice import typed_choice
from trunkline.console.parts.fields import search_select
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text
from trunkline.documents.pool import Address
from trunkline.errors import TrunklineError
from trunkline.results.status import DomainStatus

TYPES = ["A", "AAAA", "CNAME", "TXT", "MX", "NS", "HTTPS", "SRV", "SOA", "CAA"]


class Question(NamedTuple):
    """A domain name, which may be empty, and a record type."""

    name: str
    type: str


async def first_question(ctx: PageContext) -> Question:
    """The question with which a page starts: the one in its URL, or else one for the first access domain."""
    name = ctx.query.get("name", "")
    question = Question(name, "A")
    with suppress(TrunklineError):  # the frame reports that the node does not respond
        page = await ctx.statuses(DomainStatus, limit=20, order="key", contains=name)
        if matches := [row for row in page.rows if not name or row.name == name]:
            question = Question(matches[0].name, matches[0].type)
    return Question(question.name, ctx.query.get("type", question.type))


class QueryForm:
    """The inputs for a domain name and a record type. `on_change` is called after each change."""

    def __init__(self, ctx: PageContext, first: Question, on_change: Callable[[], None]) -> None:
        names = [first.name] if first.name else []
        types = TYPES.copy() if first.type in TYPES else [*TYPES, first.type]
        label = ctx.t("Domain name")
        value = first.name or None
        self._name = typed_choice(names, label, value)
        self._name.classes("question-name").props("outlined dense").on_value_change(on_change)
        search_select(ctx, self._name, "access_domain")
        self._type = ui.select(types, label=ctx.t("Record type"), value=first.type)
        self._type.classes("question-type").props("outlined dense").on_value_change(on_change)

    @property
    def name(self) -> str:
        """The domain name; empty if there is none."""
        return str(self._name.value or "").strip()

    @property
    def type(self) -> str:
        """The record type, in upper case."""
        return str(self._type.value)


class Inquiry(RefreshTask):
    """Queries the node on request and whenever its state changes. If the node refuses, the reason is shown."""

    def __init__(self, ctx: PageContext, ask: Callable[[], Awaitable[None]]) -> None:
        super().__init__(ask)
        self._t = ctx.t
        self._refused = Text("p", "", "refused").props("role=alert")
        ctx.on_update(self._update)

    def _update(self, state: ConsoleState) -> None:
        if not state.error:
            self.request()

    async def run_once(self) -> None:
        """Queries the node once, and shows or clears the error."""
        try:
            await self._work()
        except TrunklineError as error:
            self._refused.set_text(self._t.refusal(error))
        else:
            self._refused.set_text("")


def set_page_url(path: str, parameters: Mapping[str, str]) -> None:
    """Stores the inputs in the page's URL, so that users can share the URL. Empty inputs are left out."""
    ui.navigate.history.replace(page_url(path, parameters))


def page_url(path: str, parameters: Mapping[str, str]) -> str:
    """The URL of a page with these parameters."""
    set_parameters = {field: value for field, value in parameters.items() if value}
    return f"{path}?{urlencode(set_parameters)}" if set_parameters else path


async def read_addresses(ctx: PageContext, access_domains: Iterable[str]) -> ConsoleState:
    """A state with the addresses of these access domains, for `names_by_endpoint`. Raises TrunklineError."""
    ids = {DocumentId("access_domain", key) for key in access_domains}
    return await ctx.call(ctx.feed.reader.get_documents, ctx.state, ids)


def names_by_endpoint(state: ConsoleState, name: str = "", type: str = "A") -> Mapping[str, str]:
    """Maps each endpoint, in the form that answers show, to the name of its server or address.

    If several addresses share an endpoint, the addresses of the access domain `name`/`type` are preferred.
    """
    pools = members(state.documents.get(DocumentId("access_domain", f"{name}/{type}")))
    domain_addresses = {address.key for pool in pools for address in members(state.documents.get(pool))}
    addresses_by_endpoint: defaultdict[str, list[str]] = defaultdict(list)
    for row in state.addresses:
        addresses_by_endpoint[endpoint_of(row)].append(row.name)
    servers = {address.name: address.server for address in state.of_kind(Address).values()}
    names = {}
    for endpoint, addresses in addresses_by_endpoint.items():
        used_addresses = [address for address in addresses if address in domain_addresses]
        titles = (servers.get(address) or address for address in used_addresses or addresses)
        names[endpoint] = " / ".join(dict.fromkeys(titles))
    return names
