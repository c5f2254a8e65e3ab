"""The form for names that share the pools of an existing one, and the records that they then need."""

import asyncio
import re
from collections.abc import Sequence
from typing import NamedTuple

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId, stored_documents
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.forms.dialog import PREVIEW_DELAY
from trunkline.console.i18n import Translator
from trunkline.console.new_domain.form import cancel_form
from trunkline.console.new_domain.going_live import put_into_service
from trunkline.console.new_domain.hosted_zone import draw_copyable
from trunkline.console.page import PageContext, browser_storage
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.fields import Fields, field_error
from trunkline.console.parts.formatting import NEW_DOMAIN_PATH, shorten_list
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.parts.widgets import Text, panel
from trunkline.console.previews.confirm import draw_left_out_count
from trunkline.console.shared_pools import checked_hosts, draw_name_choice
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.sharing import MAX_NAMES
from trunkline.documents.values.dns_name import host_in_url, normalize_hosted_name, unicode_name
from trunkline.documents.values.ip_text import is_address
from trunkline.documents.values.words import plain_punctuation
from trunkline.errors import DocumentError, TrunklineError
from trunkline.reasons.reason import reason_of
from trunkline.results.documents import ScenarioSetUp
from trunkline.scenarios.notes import promise

MAX_ROWS = 50
"""How many names the preview lists."""

ADDED_NAMES = "added_names"
"""The key in the browser's storage for the result of the form, which is too long for a URL."""

_PASTED_NAME = re.compile(r"""[^\s,;|"'“”\[\]\u200b\ufeff]+""")


class Proposal(NamedTuple):
    """The node's dry run, its access domains as a draft, and the existing objects that they use."""

    result: ScenarioSetUp
    draft: Draft
    state: ConsoleState


def pasted_names(t: Translator, text: str) -> list[str]:
    """The different names in a text, normalized. Raises DocumentError."""
    names = []
    for word in _PASTED_NAME.findall(plain_punctuation(text)):
        try:
            name = normalize_hosted_name(word)
        except ValueError as error:
            raise field_error("name", t.reason(reason_of(error))) from None
        if "." not in name or is_address(name) or host_in_url(name):
            raise field_error("name", t("“{text}” is not a name such as shop.example.com.", text=word))
        names.append(name)
    if not names:
        raise field_error("name", t("Enter a domain name."))
    if len(set(names)) > MAX_NAMES:
        raise field_error("name", t("Enter at most {count} names at a time.", count=MAX_NAMES))
    return list(dict.fromkeys(names))


class FurtherNamesForm:
    """Creates and enables all names in one write. Their servers are checked already, so nothing has to be awaited."""

    def __init__(self, ctx: PageContext, pools_of: str, names: Sequence[str]) -> None:
        self._ctx = ctx
        t = ctx.t
        self._creating = asyncio.Lock()
        refresh = RefreshTask(self._update_after_pause)
        with ui.element("section").classes("panel filled-in new-domain further-names"):
            self._fields = Fields(t)
            hint = t("as users type them, also *.example.com or in other domains; on lines, or with commas or spaces")
            self._names = self._fields.lines("name", t("New names"), value="\n".join(names), hint=hint)
            self._names.props("autofocus spellcheck=false autocapitalize=off")
            self._pools_of = draw_name_choice(ctx, self._fields, pools_of)
            self._summary = ui.element("div").classes("new-names").props("aria-live=polite")
            with ui.element("div").classes("actions"):
                ui.button(t("Cancel"), on_click=lambda: cancel_form(t, has_input=bool(self._names.value))).props("flat")
                ui.button(t("Create and enable"), on_click=self._create)
        for control in (self._names, self._pools_of):
            control.on_value_change(refresh.request)
        if names:
            refresh.request()

    async def _update_after_pause(self) -> None:
        typed = None
        while typed != self._names.value:  # half a name would be an error
            typed = self._names.value
            await asyncio.sleep(PREVIEW_DELAY)
        if self._creating.locked():
            return
        proposal = await self._fields.attempt(self._propose())
        with self._summary.clear():
            if proposal:
                self._draw_summary(proposal)

    async def _propose(self) -> Proposal:
        """Raises TrunklineError."""
        ctx = self._ctx
        first, *others = pasted_names(ctx.t, self._names.value)
        if not self._pools_of.value:
            raise field_error("pools_of", ctx.t("Enter a domain name."))
        parameters = {"name": first, "more_names": others, "pools_of": self._pools_of.value, "enable": True}
        try:
            result = await ctx.call(ctx.client.set_up, "custom", parameters, dry_run=True)
        except DocumentError as error:
            raise _about_names(ctx.t, error) from None
        draft = Draft({id: DocumentEdit(None, document) for id, document in stored_documents(result.documents).items()})
        return Proposal(result, draft, await ctx.read_documents(set(draft.used())))

    def _draw_summary(self, proposal: Proposal) -> None:
        t = self._ctx.t
        config = Config.of(proposal.draft.applied_to(proposal.state).documents.values())
        names = _names_of(proposal.draft)
        domains = config.domains_named(names[0])
        servers = dict.fromkeys(address.server or address.shown_endpoint for address in config.addresses_of(domains))
        Text("h2", t("Preview"))
        Text("p", t("Names: {count}. Servers: {servers}.", count=len(names), servers=shorten_list(list(servers))))
        Text("p", t.reason(promise(domains[0], config)), "promise")
        if hosts := t(", ").join(checked_hosts(config.monitors_of(domains))):
            Text("p", t("No checks are added: all these names move with the checks of {names}.", names=hosts))
        with draw_table((t("Name that users type"), t("Access domain"), t("Record type"))):
            for name in names[:MAX_ROWS]:
                of_name = config.domains_named(name)
                typed = ", ".join(map(unicode_name, of_name[0].public_names)) or "–"
                draw_row(Cell(typed, tag="th"), unicode_name(name), ", ".join(domain.type for domain in of_name))
        draw_left_out_count(t, len(names) - MAX_ROWS)

    async def _create(self) -> None:
        """A second click is ignored while the write runs."""
        if self._creating.locked():
            return
        async with self._creating:
            try:
                result, draft, _ = await self._propose()
                is_written = await put_into_service(self._ctx, draft)
            except TrunklineError as error:
                self._fields.show_error(error)
                self._summary.clear()
                self._names.run_method("focus")
                return
            if is_written:
                added = {"key": draft.documents()[0].key, "count": len(_names_of(draft)), "records": [*result.records]}
                browser_storage()[ADDED_NAMES] = added
                leave_page(f"{NEW_DOMAIN_PATH}?added=names")


def _names_of(draft: Draft) -> list[str]:
    return list(dict.fromkeys(document.name for document in draft.documents()))


def _about_names(t: Translator, error: DocumentError) -> DocumentError:
    """One sentence for all names that exist, instead of one for each record type of each."""
    taken = [problem.reason for problem in error.problems if problem.reason.code == "name_taken"]
    keys = [dict(reason.parameters)["name"] for reason in taken]
    names = shorten_list(list(dict.fromkeys(key.rpartition("/")[0] for key in keys)))
    return field_error("name", t("Remove the names that exist already: {names}", names=names)) if keys else error


async def draw_added_names(ctx: PageContext) -> None:
    """Shows the records for the names that this browser has added last, until these are undone."""
    t = ctx.t
    added = browser_storage()[ADDED_NAMES]
    id = DocumentId(AccessDomain.kind, added["key"])
    with ui.element("div").classes("new-domain") as box, panel(t("Names added: {count}", count=added["count"])):
        if added["records"]:
            Text("p", t("At your DNS provider, each name needs its record below instead of A and AAAA records."))
            draw_copyable(t, "CNAME", *added["records"]).props("wrap=off")
        if len(added["records"]) < added["count"]:
            Text("p", t("Names in hosted zones need no CNAME record."))
    undone = Text("p", t("Access domain not found."), "notices")
    with ui.element("p").classes("row related-links"):
        ui.link(t("Steps before going live"), "/")
        ui.link(t("Access domains"), "/domains")

    def show(state: ConsoleState) -> None:
        box.set_visibility(id in state.documents)
        undone.set_visibility(not box.visible)

    await DocumentUpdates(ctx, lambda: [id], show).follow(ctx)
