"""The line on a name's page that says whether it shares its pools, and the dialogs that change that."""

from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.drafts.draft import members
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, field_error, fill_in
from trunkline.console.parts.markup import MarkupElement, html_tag, span
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.shared_pools import checked_hosts, draw_name_choice, usual_name, without_traffic
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.results.status import PoolStatus

Submit = Callable[[], Awaitable[bool | None]]


class SharingLine:
    """The line is hidden while there is no other name."""

    def __init__(self, ctx: PageContext, name: str) -> None:
        self._ctx = ctx
        self._name = name
        self._monitors: list[Monitor] = []
        with ui.element("div").classes("row sharing").set_visibility(False) as self._row:
            self._text = MarkupElement("p")
            self._unshare = self._draw_button(ctx.t("Give it its own checks …"), self._draw_unshare_form)
            self._share = self._draw_button(ctx.t("Share pools …"), self._draw_share_form)
        self._suggested_name = ""

    def _draw_button(self, label: str, draw: Callable[[Fields], Submit]) -> ui.button:
        async def open_form() -> None:
            self._suggested_name = await usual_name(self._ctx, without=self._name)
            await fill_in(self._ctx, label.rstrip(" …"), self._ctx.t("Preview"), draw)

        return ui.button(label, on_click=on_page(open_form)).props("outline dense")

    def show(self, state: ConsoleState, id: DocumentId) -> None:
        """Updates the sentence and the button for one access domain of the name."""
        domain = state.documents.get(id)
        pools = [row for row in map(state.rows.get, members(domain)) if isinstance(row, PoolStatus)]
        domain_count = state.status.documents.get("access_domains", 0) if state.status else 0
        self._row.set_visibility(bool(pools) and domain_count > len(state.of_kind(AccessDomain)))
        if not (isinstance(domain, AccessDomain) and self._row.visible):
            return
        config = Config.of(state.documents.values())
        self._monitors = list(config.monitors_of([domain]))
        other_users = {pool.name: pool.referrers.count - len(config.domains_of_pool[pool.name]) for pool in pools}
        self._show_sentence(other_users)
        is_shared = any(other_users.values())
        may_change = self._ctx.may_change_object(domain)
        self._unshare.set_visibility(may_change and is_shared)
        self._share.set_visibility(may_change and not is_shared)

    def _show_sentence(self, other_users: dict[str, int]) -> None:
        """`other_users` counts the other names of each pool."""
        t = self._ctx.t
        pool = max(other_users, key=other_users.__getitem__)
        count = other_users[pool] + 1
        link = partial(html_tag, "a", {"href": page_url("/domains", {"pool": pool})})
        if count == 1:
            users = span(t("No other name uses these pools."))
        elif len(set(other_users.values())) == 1:
            users = link(t("{count} names share these pools and their checks.", count=count))
        else:
            users = link(t("{count} names share the pool {pool} and its checks.", count=count, pool=pool))
        hosts = t(", ").join(checked_hosts(self._monitors))
        self._text.show(users, " ", t("The checks ask for {names}.", names=hosts) if hosts else "")

    def _draw_unshare_form(self, fields: Fields) -> Submit:
        ctx = self._ctx
        t = ctx.t
        Text("p", t("The name gets copies of its pools and checks, so it leaves a server on which it fails alone."))
        path_input = fields.text("path", t("Path"), hint=t("empty: that of the shared check")).props("autofocus")
        path_input.set_visibility(any(isinstance(monitor, WebMonitor) for monitor in self._monitors))
        path_input.on("keydown.enter", fields.submit)

        async def review() -> bool | None:
            path = path_input.value.strip() or None
            plan = without_traffic(await ctx.call(ctx.client.plan_unshare, self._name, path=path))
            return await confirm_write(ctx, plan, ctx.client.unshare, self._name, path=path) or None

        return review

    def _draw_share_form(self, fields: Fields) -> Submit:
        ctx = self._ctx
        t = ctx.t
        Text("p", t("The name then moves with the checks of the other one. Its own pools and checks are deleted."))
        choice = draw_name_choice(ctx, fields, self._suggested_name)

        async def review() -> bool | None:
            if not choice.value:
                raise field_error("pools_of", t("Enter a domain name."))
            arguments = choice.value, [self._name]
            plan = without_traffic(await ctx.call(ctx.client.plan_share, *arguments, drop_checks=True))
            return await confirm_write(ctx, plan, ctx.client.share, *arguments, drop_checks=True) or None

        return review
