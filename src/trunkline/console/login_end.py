"""What an open page does when its login ends: the user logs out, or the token expires or is revoked."""

from nicegui import ui

from trunkline.console.browser_login import LOGIN, REFUSED, log_out_all_tabs, reason_for_ended_login
from trunkline.console.console_state import ConsoleState
from trunkline.console.page import PageContext, browser_storage
from trunkline.console.parts.widgets import Text
from trunkline.console.unsaved_input import FORGET_INPUT_SCRIPT
from trunkline.errors import TrunklineError, Unauthorized
from trunkline.reasons.reason import Reason, reason_of

GO_TO_LOGIN_SCRIPT = "location.assign('/login?then=' + encodeURIComponent(location.pathname + location.search))"
"""Goes to the login page, and returns to this page afterwards."""

UNLESS_UNSAVED_SCRIPT = f"hasUnsavedInput() || {GO_TO_LOGIN_SCRIPT}"


def watch_login(ctx: PageContext) -> None:
    """Sends the browser to the login page when the node no longer accepts the user's token.

    If the user signed in through an identity provider and has unsaved input, the page stays open instead. The user
    then signs in again in another tab, and `resume_tabs` passes the new token to this page.
    """
    storage = browser_storage()
    banner = _draw_banner(ctx) if ctx.user.issuer else None
    has_ended = False

    def show(state: ConsoleState) -> None:
        nonlocal has_ended
        if banner:
            banner.set_visibility(state.is_unauthorized)
        was_banner_shown = banner is not None and has_ended
        if state.is_unauthorized and state.error and not was_banner_shown:
            is_revoked_sign_in = banner and state.error.code == "token_unknown"
            reason = Reason("sign_in_ended") if is_revoked_sign_in else reason_for_ended_login(state.error)
            if LOGIN in storage:  # otherwise the user has logged out, and needs no reason
                storage[REFUSED] = reason.as_json()
            ui.run_javascript(UNLESS_UNSAVED_SCRIPT if banner else FORGET_INPUT_SCRIPT + GO_TO_LOGIN_SCRIPT)
        has_ended = state.is_unauthorized

    ctx.on_update(show)


def _draw_banner(ctx: PageContext) -> ui.element:
    t = ctx.t
    # The framework draws dialogs outside the page, so only an element of the body can lie above them.
    with ui.teleport("body"), ui.element("div").classes("login-ended").props("role=alert") as banner:
        Text("p", t("Your login has ended. Log in again in a new tab, then return to this page: your input stays."))
        ui.link(t("Log in again"), "/login", new_tab=True).classes("sign-in")
    banner.set_visibility(False)
    return banner


async def log_out(ctx: PageContext) -> None:
    """Ends the login in all tabs of the browser. A token from a sign-in is revoked."""
    storage = browser_storage()
    storage.pop(LOGIN, None)
    if ctx.user.issuer:
        try:
            await ctx.call(ctx.client.sign_out)
        except Unauthorized:
            pass  # the login has ended already
        except TrunklineError as error:
            storage[REFUSED] = Reason("sign_out_not_stored", cause=reason_of(error)).as_json()
    log_out_all_tabs()
