"""The state and the buttons of a server, for its row and its page."""

from collections.abc import Awaitable, Callable, Collection, Iterator
from functools import partial

from trunkline.console.forms.rename import ask_and_rename
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import Markup, join_markup, span
from trunkline.console.parts.state import (
    BY_WORD,
    CHECKING,
    UNKNOWN,
    State,
    chip,
)
from trunkline.console.servers.dialogs import add_server, edit_server, remove_server
from trunkline.console.take_out.actions import end_silence, put_back, silence_address
from trunkline.console.take_out.drain import drain_servers
from trunkline.console.take_out.whole_servers import OUT, own_addresses
from trunkline.results.servers import ServerStatus

Action = Callable[[], Awaitable[object]]


def server_state(server: ServerStatus) -> State:
    if server.state == "up" and server.reason.code == "not_checked":
        return CHECKING
    return BY_WORD.get(server.word, UNKNOWN)


def state_markup(ctx: PageContext, server: ServerStatus) -> Markup:
    """The state with its reason."""
    return join_markup(chip(ctx.t, server_state(server)), span(ctx.t.sentence(server.reason), "quiet block why"))


def _drain_actions(ctx: PageContext, server: ServerStatus) -> Iterator[tuple[str, str, Action]]:
    t = ctx.t
    if not _may_change(ctx, server, "override"):
        return
    if server.state != "drained":
        yield t("Drain …"), t("Drain {name}", name=server.name), partial(drain_servers, ctx, [server])
    if drained := _with_order(server, OUT):
        yield t("Put back …"), t("Put back {name}", name=server.name), partial(_on_own, ctx, put_back, drained)


def row_actions(ctx: PageContext, server: ServerStatus) -> Iterator[tuple[str, str, Action]]:
    """The buttons of its row, each with its text, its label for screen readers, and its action."""
    yield from _drain_actions(ctx, server)
    if _may_change(ctx, server, "address"):
        yield ctx.t("Remove …"), ctx.t("Remove {name}", name=server.name), partial(remove_server, ctx, server)


def all_actions(ctx: PageContext, server: ServerStatus) -> Iterator[tuple[str, Action]]:
    """The buttons of its page."""
    t = ctx.t
    yield from ((text, action) for text, _, action in _drain_actions(ctx, server))
    if _may_change(ctx, server, "silence"):
        if silenced := _with_order(server, ["silence"]):
            yield t("End silence"), partial(_on_own, ctx, end_silence, silenced)
        else:
            yield t("Silence …"), partial(_on_own, ctx, silence_address, [*server.addresses])
    if _may_change(ctx, server, "address"):
        yield t("Edit …"), partial(edit_server, ctx, server)
        yield from machine_actions(ctx, server)


def machine_actions(ctx: PageContext, server: ServerStatus) -> Iterator[tuple[str, Action]]:
    """The actions that the page of its only address would otherwise lack."""
    t = ctx.t
    if _may_change(ctx, server, "address"):
        yield t("Rename …"), partial(ask_and_rename, ctx, "server", server.name)
        yield t("Add a server beside it …"), partial(add_server, ctx, server)
        yield t("Remove …"), partial(remove_server, ctx, server)


def buttons_key(server: ServerStatus) -> object:
    """What the buttons depend on. While it stays the same they are not drawn again, and so keep the focus."""
    return server.name, server.addresses, server.endpoints, server.shares, server.orders, server.name_count


def _may_change(ctx: PageContext, server: ServerStatus, kind: str) -> bool:
    return ctx.may_change(kind) and any(map(ctx.acts_for, (None, *server.teams)))


def _with_order(server: ServerStatus, kinds: Collection[str]) -> list[str]:
    return sorted({*order.addresses for order in server.orders if order.kind in kinds})


async def _on_own(ctx: PageContext, action: Callable[..., Awaitable[object]], addresses: list[str]) -> None:
    """If the user owns none of the addresses, the node's refusal says who does."""
    await action(ctx, *(await own_addresses(ctx, addresses) or addresses))
