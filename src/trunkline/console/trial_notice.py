"""Tells the user that a preview or a write is waiting for the servers at which the node tries the change."""

import asyncio
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from nicegui import app, ui

from trunkline.client.harm import on_trial
from trunkline.console.i18n import Translator

NOTICE_AFTER = 1.5
"""Seconds after which the notice appears."""


@contextmanager
def trial_notice(t: Translator) -> Iterator[None]:
    """Shows the notice until the block ends, if a request from one of its threads waits for a trial."""
    client = None
    with suppress(RuntimeError):  # a background task has no page
        client = ui.context.client if app.is_started else None
    trials: list[bool] = []

    def show() -> None:
        if trials and client and client.has_socket_connection:
            with client:
                text = t("Trying the change at the servers, and waiting for their responses …")
                cleanup.callback(ui.notification(text, spinner=True, timeout=None, position="top").dismiss)

    with ExitStack() as cleanup:
        cleanup.callback(on_trial.reset, on_trial.set(lambda: trials.append(True)))
        cleanup.callback(asyncio.get_running_loop().call_later(NOTICE_AFTER, show).cancel)
        yield
