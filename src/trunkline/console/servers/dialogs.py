"""The dialogs that add, change and remove a server, for all its names. Each makes one write after a preview."""

from collections.abc import Awaitable, Callable, Sequence
from functools import partial

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.choice import typed_choice
from trunkline.console.parts.fields import Fields, field_error, fill_in, read_number
from trunkline.console.parts.formatting import site_name
from trunkline.console.parts.widgets import Text
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.sites.site_input import suggest_sites
from trunkline.documents.values.words import items_of
from trunkline.results.servers import ServerStatus

Submit = Callable[[], Awaitable[bool | None]]


async def edit_server(ctx: PageContext, server: ServerStatus) -> None:
    """Changes the IP addresses or the share. Only what the user has changed is sent, so the changes of others stay."""
    t = ctx.t
    present_share = server.shares[0] if len(server.shares) == 1 else None
    known: dict[str, Sequence[object]] = {"endpoints": server.endpoints, "share": server.shares}

    def require_known(field: str, values: Sequence[object]) -> None:
        if values != known[field]:
            known[field] = values
            value = ", ".join(map(str, values)) or "–"
            text = t("Another user has changed this to {value}. Preview again to replace that.", value=value)
            raise field_error(field, text)

    def draw(fields: Fields) -> Submit:
        Text("p", t("This holds for all its names ({count}).", count=server.name_count))
        read_endpoints = _draw_endpoints(t, fields, ", ".join(server.endpoints))
        read_share = _draw_share(t, fields, present_share, t("empty: as it is"))

        async def submit() -> bool | None:
            endpoints = [] if set(read_endpoints()) == set(server.endpoints) else read_endpoints()
            arguments = server.addresses[0], endpoints
            share = None if read_share() == present_share else read_share()
            plan = await ctx.call(partial(ctx.client.plan_change_server, *arguments, share=share))
            current = await ctx.call(ctx.client.server, server.addresses[0])
            if endpoints:
                require_known("endpoints", current.endpoints)
            if share is not None:
                require_known("share", current.shares)
            return await confirm_write(ctx, plan, ctx.client.change_server, *arguments, share=share) or None

        return submit

    await fill_in(ctx, t("Edit {name}", name=server.name), t("Preview changes"), draw)


async def add_server(ctx: PageContext, beside: ServerStatus | None = None, *, needs_site: bool = False) -> None:
    """Adds a server to all pools of another, or to a site of its names. Without `beside`, the user chooses that one."""
    t = ctx.t
    servers = [beside] if beside else await ctx.call(ctx.client.servers)
    choices = [server.name for server in servers if any(map(ctx.acts_for, (None, *server.teams)))]

    def draw(fields: Fields) -> Submit:
        name = fields.text("name", t("Name of its first server" if needs_site else "Name")).props("autofocus")
        read_endpoints = _draw_endpoints(t, fields)
        hint = t("a city, province, country or cloud region" if needs_site else "only for the policy Nearest site")
        site_input = suggest_sites(t, fields.text("site", t("Site"), hint=hint))
        only_choice = choices[0] if len(choices) == 1 else None
        model = typed_choice(choices, t("Beside the server"), only_choice).classes("wide")
        fields.add("beside", model, t("The new server gets the same names and checks."))
        read_share = _draw_share(t, fields, None, t("empty: as much as that server"), is_visible=not needs_site)

        async def submit() -> bool | None:
            site = site_input.value.strip() or None
            if needs_site and not site:
                raise field_error("site", t("Enter a site, such as Frankfurt."))
            if not (model.value or site):
                raise field_error("beside", t("Choose a server. The first servers are created with an access domain."))
            arguments = name.value.strip(), read_endpoints(), [model.value] if model.value else []
            share = read_share()
            plan = await ctx.call(partial(ctx.client.plan_add_server, *arguments, share=share, site=site))
            return await confirm_write(ctx, plan, ctx.client.add_server, *arguments, share=share, site=site) or None

        return submit

    await fill_in(ctx, t("Add a site" if needs_site else "Add a server"), t("Preview changes"), draw)


async def remove_server(ctx: PageContext, server: ServerStatus) -> None:
    """Deletes the server, and what only it used."""
    plan = await ctx.call(ctx.client.plan_remove_server, server.name)
    subject = ctx.t("Remove {name}", name=server.name)
    await confirm_write(ctx, plan, ctx.client.remove_server, server.name, subject=subject)


async def retire_site(ctx: PageContext, site: str, servers: Sequence[str] = ()) -> None:
    """Removes all servers of a site, or only these."""
    plan = await ctx.call(ctx.client.plan_retire_site, site, servers=servers)
    subject = ctx.t("Retire {site}", site=site_name(ctx.t, site))
    await confirm_write(ctx, plan, ctx.client.retire_site, site, servers=servers, subject=subject)


def _draw_endpoints(t: Translator, fields: Fields, value: str = "") -> Callable[[], list[str]]:
    typed = fields.text("endpoints", t("IP addresses"), value=value, hint=t("IPv4 and IPv6, separated by a comma"))

    def read() -> list[str]:
        if endpoints := [word for item in items_of(typed.value) for word in item.split()]:
            return endpoints
        raise field_error("endpoints", t("Enter at least one address."))

    return read


def _draw_share(
    t: Translator, fields: Fields, value: int | None, hint: str, *, is_visible: bool = True
) -> Callable[[], int | None]:
    typed = fields.text("share", t("Share of its pools' users (%)"), value=str(value or ""), hint=hint)
    typed.set_visibility(is_visible)

    def read() -> int | None:
        text = typed.value.strip().rstrip("%\uff05 ")
        if not text:
            return None
        share = read_number(text)
        if isinstance(share, int):
            return share
        raise field_error("share", t("Enter a whole number from 1 to 99."))

    return read
