"""The login of a browser, and its open pages.

The token is stored on this machine, encrypted with a key that only the cookie has. So neither a backup of the state
folder nor a stolen cookie alone contains a usable token. Each login has a new key, so older cookies become invalid.
"""

import json
from collections import defaultdict
from collections.abc import Callable, MutableMapping
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from cryptography.fernet import Fernet, InvalidToken
from nicegui import Client, app, context

from trunkline.console.unsaved_input import FORGET_INPUT_SCRIPT
from trunkline.reasons.reason import Reason
from trunkline.runtime.disk import write_whole

MAX_AGE = 30 * 86_400
"""Seconds after which a login and its cookie expire."""

KEY = "key"
"""The name of the entry in the cookie that holds the key with which the token is encrypted."""

LOGIN = "login"
"""The name of the entry in the server-side storage that holds the encrypted token."""

REFUSED = "refused"
"""The name of the entry in the server-side storage that says why the last login was refused or has ended. The login
page shows the reason once, and removes the entry."""

LEGACY_KEYS = ("token", "key")
"""The storage keys of a login whose token is stored unencrypted."""

Session = MutableMapping[str, Any]


class _Tab(NamedTuple):
    """The user of an open page, and the function that gives the page another token."""

    user: str
    use_token: Callable[[str], None]


_open_pages: defaultdict[str, dict[Client, _Tab]] = defaultdict(dict)
"""Browser ID → open pages."""


def store_login(cookie: Session, storage: Session, token: str) -> None:
    """Replaces the login of a browser. `cookie` is the content of its cookie, `storage` its server-side storage."""
    key = Fernet.generate_key()
    cookie[KEY] = key.decode()
    storage[LOGIN] = Fernet(key).encrypt(token.encode()).decode()


def stored_token(cookie: Session, storage: Session) -> str:
    """The token of the browser's login; empty if the browser is not logged in, or if the login has expired."""
    with suppress(InvalidToken, ValueError):
        return Fernet(cookie.get(KEY, "")).decrypt(storage.get(LOGIN, ""), ttl=MAX_AGE).decode()
    return ""


def reason_for_ended_login(error: Reason) -> Reason:
    """The reason that the login page shows when a login ends.

    The token was valid at the login. So if the node no longer knows it, it must have been revoked.
    """
    return Reason("token_revoked") if error.code == "token_unknown" else error


def remove_former_logins(folder: Path) -> None:
    """Removes the tokens that are stored unencrypted. Their users have to log in again."""
    for path in folder.glob("storage-user-*.json"):
        with suppress(OSError, ValueError):
            stored = json.loads(path.read_text(encoding="utf-8"))
            if "token" in stored:
                cleaned = {name: value for name, value in stored.items() if name not in LEGACY_KEYS}
                write_whole(path, json.dumps(cleaned).encode())


def register_tab(user: str, use_token: Callable[[str], None]) -> None:
    """Registers the current page as an open page of its browser, until the page is closed."""
    browser_id = app.storage.browser["id"]
    client = context.client
    _open_pages[browser_id][client] = _Tab(user, use_token)

    def forget() -> None:
        _open_pages[browser_id].pop(client, None)
        if not _open_pages[browser_id]:
            del _open_pages[browser_id]

    client.on_delete(forget)


def resume_tabs(user: str, token: str) -> None:
    """Gives the token of a new sign-in to the user's open pages in this browser, so that they keep their input."""
    for tab in _open_pages.get(app.storage.browser["id"], {}).values():
        if tab.user == user:
            tab.use_token(token)


def log_out_all_tabs() -> None:
    """Sends all pages of this browser to the login page."""
    for client in tuple(_open_pages[app.storage.browser["id"]]):
        client.run_javascript(FORGET_INPUT_SCRIPT)
        client.open("/login")
