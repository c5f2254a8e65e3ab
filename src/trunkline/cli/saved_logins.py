"""The tokens from `trunkline login`. Each URL has its own private file, so a token is sent only to its own node."""

import os
from pathlib import Path
from urllib.parse import quote

from trunkline.errors import Unauthorized
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import shown_url, split_urls


def login_file(url: str) -> Path:
    """The file for the node at this URL, in the user's folder for state (XDG Base Directory Specification)."""
    home = os.path.expanduser("~")  # noqa: PTH111  # Path.home() fails for a user ID without a name
    state_home = os.environ.get("XDG_STATE_HOME") or Path(home, ".local", "state")
    name = quote(shown_url(url.rstrip("/")), safe="")
    return Path(state_home, "trunkline", "logins", name)


def saved_login(url: str) -> str | None:
    """The token for the node at this URL; None if there is none that this user can read.

    Several URLs have a token only if one login was for all of them.
    """
    tokens = set(map(_read_login, split_urls(url)))
    return tokens.pop() if len(tokens) == 1 else None


def _read_login(url: str) -> str | None:
    try:
        return login_file(url).read_text("ascii").strip() or None
    except OSError, UnicodeDecodeError:
        return None


def save_login(url: str, token: str) -> None:
    """Replaces the token for the node at this URL. Raises Unauthorized if the file cannot be written."""
    path = login_file(url)
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        path.touch(mode=0o600)
        path.chmod(0o600)
        path.write_text(f"{token}\n")
    except OSError as error:
        raise Unauthorized(Reason("login_not_saved", path=str(path), error=str(error.strerror))) from None
