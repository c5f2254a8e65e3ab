"""The type of a page, and what an open page needs: the user and their language, the node's state, and the API."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cache
from typing import Any, Protocol
from urllib.parse import unquote

from fastapi import Request
from nicegui import app, ui
from nicegui import context as page_context
from nicegui.storage import request_contextvar

from trunkline.client import Client, Fetched, Json, StatusPage
from trunkline.console.console_state import ConsoleState, DocumentId, stored_document
from trunkline.console.feed import Feed, Listener
from trunkline.console.i18n import Translator, preferred_language, zone_of
from trunkline.console.trial_notice import trial_notice
from trunkline.documents.document import Document
from trunkline.documents.team import team_of
from trunkline.errors import TrunklineError
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder

TIME_ZONE_COOKIE = "zone"
"""Name of the cookie with the browser's time zone."""

RESEND_CHECK_INTERVAL = 0.02
"""Seconds between two checks of whether a reconnected browser has been sent all the messages that it missed."""

ERROR_SECONDS = 20


class Group(StrEnum):
    """The groups of the menu, in their order. The values are their titles. The page Home is in the group NONE."""

    NONE = ""
    OBJECTS = "Objects"
    DIAGNOSTICS = "Diagnostics"
    ADMINISTRATION = "Administration"


@dataclass(frozen=True, slots=True)
class Page:
    """A page of the console. `path` can have parameters, as in `/domains/{name}/{type}`.

    `group` and `position` place the page in the menu; `position` is None for a page that is not in the menu.

    `parts` is title → URL of those parts of the page that the search finds too.

    A page with `has_own_heading` draws its `h1` itself.
    """

    path: str
    title: str
    icon: str
    build: Callable[[PageContext], Awaitable[None]]
    position: int | None = None
    group: Group = Group.NONE
    parts: Mapping[str, str] = field(default_factory=dict, compare=False)
    has_own_heading: bool = False

    def contains(self, page: Page) -> bool:
        """Whether `page` is this page or lies below it, as `/pools/{name}` lies below the list `/pools`."""
        return page is self or page.path.startswith(f"{self.path}/")


class Written(Protocol):
    """The result of a write."""

    @property
    def revision(self) -> int:
        """The revision of the documents after the write."""


@dataclass(frozen=True, slots=True)
class PageContext:
    """What an open page works with."""

    t: Translator
    feed: Feed
    user: Holder
    """The name, role and permissions of the token with which the user logged in."""
    path: Mapping[str, str]
    """The parameters in the path of the page's URL."""
    query: Mapping[str, str]
    """The parameters in the query string of the page's URL."""
    after_write: list[Callable[[], Awaitable[None]]] = field(default_factory=list)
    """Functions that each read and show one part of the page. All of them run after a write."""
    on_written: list[Callable[[ApplyResult], None]] = field(default_factory=list)
    """Functions that get the result of each write that this page makes."""

    @property
    def client(self) -> Client:
        """The API client with this user's token. Its calls block, so use `call`."""
        return self.feed.client

    @property
    def state(self) -> ConsoleState:
        """The newest state of the node; an empty state until the first has been read."""
        return self.feed.state or ConsoleState()

    def may_change(self, kind: str) -> bool:
        """Whether the user may write documents of that kind."""
        permissions = self.user.permissions
        return permissions is None or kind in permissions.writable_kinds

    def may_change_object(self, document: Document | None) -> bool:
        """Whether the user may write this object. For a zone, all names in it must belong to the user's teams."""
        if document is None or not self.may_change(document.kind):
            return False
        if document.kind == "zone":
            return self.owns_zone(document.name)
        return self.acts_for(team_of(document, self.state.name_owners))

    def acts_for(self, team: str | None) -> bool:
        """Whether the user may act for `team`: the user is in that team, or is not limited to any teams.

        A `team` of None stands for shared objects.
        """
        return not self.user.teams or team in self.user.teams

    def owns_name(self, name: str) -> bool:
        """Whether the user may act for the team that owns this DNS name."""
        return self.acts_for(self.state.name_owners.team_of(name))

    def owns_zone(self, name: str) -> bool:
        """Whether the user may act for every team that owns this DNS name or a name below it."""
        return all(map(self.acts_for, self.state.name_owners.teams_within(name)))

    def may_use(self, route: str) -> bool:
        """Whether the user may use a route of the API, such as "POST /tokens".

        The node enforces permissions; pages only hide what the node would refuse.
        """
        permissions = self.user.permissions
        return permissions is None or route in permissions.routes

    async def call[**P, T](self, work: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> T:
        """Runs a method of the client in a thread and returns its result. Raises TrunklineError."""
        with trial_notice(self.t):
            return await asyncio.to_thread(work, *args, **kwargs)

    async def statuses[T](self, row_type: type[T], limit: int, **filters: Json) -> StatusPage[T]:
        """Up to `limit` status rows of `row_type`. Pages that ask for the same rows share one request to the node.
        Raises TrunklineError.

        For `filters`, see `NodeReader.statuses`.
        """
        read_at = self.state.read_at
        return await self.call(lambda: self.feed.reader.statuses(read_at, row_type, limit=limit, **filters))

    async def get[D: Document](self, model: type[D], key: str) -> Fetched[D]:
        """A document as it is now, and its revision. Raises NotFound and other TrunklineErrors."""
        fetched = await self.call(self.client.get, model.kind, key)
        document = await self.call(stored_document, model, fetched.body)
        return Fetched(document, fetched.revision)

    async def read_documents(self, ids: Iterable[DocumentId]) -> ConsoleState:
        """The state with these documents as they are now, and everything that they use. Raises TrunklineError."""
        return await self.call(self.feed.reader.read_documents, self.state, ids)

    async def write[**P, W: Written](self, work: Callable[P, W], *args: P.args, **kwargs: P.kwargs) -> W:
        """Runs a method of the client that changes documents. Returns its result once this page shows the change."""
        result = await self.call(work, *args, **kwargs)
        await self.wait_for_revision(result.revision)
        self._announce(result)
        return result

    def _announce(self, result: object) -> None:
        if isinstance(result, ApplyResult):
            for listener in self.on_written:
                listener(result)

    async def wait_for_revision(self, revision: int) -> None:
        """Returns when this page shows that revision of the documents, or after WRITE_TIMEOUT."""
        await self.feed.wait_for_revision(revision)
        for update in self.after_write:
            await update()

    async def try_call[**P](self, work: Callable[P, Any], *args: P.args, **kwargs: P.kwargs) -> bool:
        """Runs a method of the client, and shows its error to the user. Returns whether it succeeded."""
        try:
            result = await self.call(work, *args, **kwargs)
        except TrunklineError as error:
            self.show_error(error)
            return False
        self.feed.refresh_now()
        self._announce(result)
        return True

    def show_error(self, error: Exception) -> None:
        """Shows an exception to the user. Internal errors are shown too, so that a button never seems to do nothing."""
        if isinstance(error, TrunklineError):
            self.show_error_text(self.t.refusal_with_advice(error))
        else:
            self.show_error_text(self.t("Internal error. Details are in the console's log: {fault}", fault=repr(error)))

    def show_error_text(self, text: str) -> None:
        """Shows a message above the buttons of the open dialog. If no dialog is open, shows a notification. That
        ends by itself, because nothing tells when its cause has gone."""
        elements = page_context.client.elements.values()
        open_dialogs = [element for element in elements if isinstance(element, ui.dialog) and element.value]
        if not open_dialogs:
            ui.notify(
                text, type="negative", multi_line=True, timeout=ERROR_SECONDS * 1000, close_button=self.t("Close")
            )
            return
        top_dialog = open_dialogs[-1]
        card = top_dialog.default_slot.children[0]
        earlier_messages = [element for element in card if "dialog-error" in element.classes]
        for earlier_message in earlier_messages:
            earlier_message.delete()
        with card:
            message = ui.label(text).classes("refused dialog-error").props("role=alert")
        buttons_index = len(card.default_slot.children) - 2  # the new message is last, and the buttons are before it
        message.move(target_index=buttons_index)

    def on_update(self, listener: Listener) -> None:
        """Calls `listener` with the current state. While a browser shows the page, also calls it with each new state.

        A browser that reconnects, for example after the computer slept, gets the newest state when it is back.
        """
        client = page_context.client
        feed = self.feed
        shown_state = self.feed.state

        def update(state: ConsoleState) -> None:
            nonlocal shown_state
            if state is not shown_state:
                shown_state = state
                request_contextvar.set(client.request)  # buttons that are created now may need the browser's storage
                with client:
                    listener(state)

        async def resume() -> None:
            # Wait until the missed messages have been sent again, or they would overwrite newer updates.
            while client.outbox.messages and client.has_socket_connection:  # noqa: ASYNC110  there is no event for it
                await asyncio.sleep(RESEND_CHECK_INTERVAL)
            if not client.has_socket_connection:
                return
            feed.subscribe(update)
            if feed.state is not None:
                update(feed.state)

        def pause() -> None:
            if not client.has_socket_connection:
                feed.unsubscribe(update)

        client.on_connect(resume)
        client.on_disconnect(pause)
        client.on_delete(lambda: feed.unsubscribe(update))
        if client.has_socket_connection:  # this part of the page was created after the page was loaded
            feed.subscribe(update)
        if shown_state is not None:
            listener(shown_state)

    def run_every(self, seconds: float, work: Callable[[], Awaitable[None]]) -> None:
        """Runs `work` at this interval, but only while the browser is connected: updates for a disconnected browser
        would be lost. TrunklineErrors are ignored, because the frame reports that the node does not respond."""
        client = page_context.client
        element = page_context.slot.parent

        async def run_if_connected() -> None:
            if client.has_socket_connection:
                with suppress(TrunklineError):
                    await work()

        @cache  # starts the timer only once, even if the browser reconnects
        def start() -> None:
            with element:
                ui.timer(seconds, run_if_connected)

        # If the timer were created before the browser connects, the framework would send an incomplete page.
        client.on_connect(start)
        if client.has_socket_connection:
            start()


def browser_storage() -> dict[str, Any]:
    """The data that this machine stores for this browser: token, language, theme and drafts."""
    return app.storage.user


def save_choice(name: str, value: str) -> None:
    """Saves the language or the theme for this browser, and reloads the page so that the choice takes effect."""
    browser_storage()[name] = value
    ui.navigate.reload()


def client_host(request: Request) -> str:
    """The address of the browser."""
    return request.client.host if request.client else ""


def translator_for(request: Request) -> Translator:
    """A translator with the browser's time zone. Its language is the user's choice, or else the browser's language."""
    language = browser_storage().get("language") or preferred_language(request.headers.get("accept-language", ""))
    time_zone = unquote(request.cookies.get(TIME_ZONE_COOKIE, ""))
    return Translator(language, zone_of(time_zone))
