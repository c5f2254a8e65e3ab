"""Stores drafts on disk until they are applied or discarded.

Drafts survive a restart of the browser and of the console. All tabs of a browser share the drafts, but each API token
has its own drafts.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Mapping

from nicegui import app, context

from trunkline.client import Json
from trunkline.console.page import PageContext, browser_storage

PREFIX = "draft of"

_open_drafts: defaultdict[tuple[str, str], set[StoredDraft]] = defaultdict(set)
"""(browser, storage key) → open pages with that draft."""


class StoredDraft:
    """The stored draft of the page at `path`.

    `changed` is called with the new draft when another tab changes it, or with None when another tab deletes it.
    """

    def __init__(self, ctx: PageContext, path: str, changed: Callable[[Json | None], None]) -> None:
        self._store = browser_storage()
        self._name = f"{_prefix(ctx)}{path}"
        self._client = context.client
        self._changed = changed
        self._tabs = _open_drafts[app.storage.browser["id"], self._name]
        self._tabs.add(self)
        self._client.on_delete(lambda: self._tabs.discard(self))

    def read(self) -> Json | None:
        """The saved draft, or None."""
        saved = self._store.get(self._name)
        return json.loads(json.dumps(saved))  # a copy, because the storage would save each change of the original

    def save(self, draft: Json | None) -> None:
        """Replaces the saved draft; None deletes it."""
        if draft == self._store.get(self._name):
            return
        if draft is None:
            self._store.pop(self._name)
        else:
            self._store[self._name] = draft
        for tab in self._tabs - {self}:
            with tab._client:
                tab._changed(self.read())


def draft_paths(ctx: PageContext) -> list[str]:
    """Paths of the pages for which this token has a draft in this browser."""
    stored: Mapping[str, Json] = browser_storage()
    return sorted(name.removeprefix(_prefix(ctx)) for name in stored if name.startswith(_prefix(ctx)))


def _prefix(ctx: PageContext) -> str:
    return f"{PREFIX} {ctx.user.name}: "
