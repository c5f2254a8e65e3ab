"""Which node a command uses, and which token it may send there.

A running node writes its URL to the file `url` in its state folder, and keeps that file locked. If the node is killed,
the lock is gone and the file is ignored. So no token is sent to another program that later listens at that URL.

Tokens can be read from files, so that they appear neither in the list of processes nor in the shell's history.
"""

import fcntl
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any
from urllib.parse import urlsplit

import typer

from trunkline.errors import Unauthorized, Unreachable
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_word
from trunkline.runtime.destinations import is_local, shown_url, split_urls
from trunkline.runtime.image import container_serves
lazy from trunkline.runtime.member_file import read_member

DEFAULT_URL = "http://127.0.0.1:8300"
DEFAULT_STATE = Path(".trunkline")

URL_FILE = "url"

URL_ORIGINS = {
    "COMMANDLINE": "the URL is from --url: correct it, or leave it out",
    "ENVIRONMENT": "the URL is from the variable TRUNKLINE_URL: correct it, or unset it",
}
"""What an error says about a URL that the user gave. The keys are Typer's names for where an option's value comes from.
With any other source, the URL is a default."""

STATE_FILTERS = {
    **{health: f"--health {health}" for health in ("up", "degraded", "down")},
    **{state: f"--{state}" for state in ("available", "unavailable", "enabled", "disabled")},
    "ok": "--health up",
    "not monitored": "--health 'not monitored'",
    "fallback": "--unavailable",
}
"""For each state that `show` prints: the option that lists only objects in that state."""


RETRY_DELAY = 1.0
"""Seconds between two attempts to find a running node."""

START_TIMEOUT = 10.0
"""Seconds that a node may need to open its store and to write its token."""

CONTAINER_START_TIMEOUT = 60.0
"""Seconds that the node of a new container may need to open its ports."""

POLL_INTERVAL = 0.05
"""Seconds between two attempts while a node starts."""


@dataclass(frozen=True, slots=True)
class NodeAddress:
    """The URL of a node, or several separated by commas, and where that URL comes from."""

    url: str
    origin: str
    """A text for error messages: where the URL comes from, and what to do if it is wrong."""
    is_given: bool = False
    """Whether the user gave the URL, and is therefore responsible for what listens at it."""
    is_from_folder: bool = False
    """Whether the URL belongs to the node that runs with the state folder."""


def find_node(context: typer.Context, url: str, state: Path) -> NodeAddress:
    """The node to use. In order of priority: `--url`, TRUNKLINE_URL, the node of the state folder, the default URL."""
    source = context.get_parameter_source("url")
    if source and source.name in URL_ORIGINS:
        origin = f"{URL_ORIGINS[source.name]} to use the node of the state folder"
        urls = [read_url(one) for one in split_urls(url)]
        origin += "; the URLs of other nodes can follow it, separated by commas" if len(urls) == 1 else ""
        return NodeAddress(",".join(urls), origin, is_given=True)
    try:
        running_url = _url_once_started(state)
    except OSError as error:
        reason = f"{state / URL_FILE} cannot be read: {error.strerror}"
    else:
        if running_url:
            origin = f"the URL is from {state / URL_FILE}, written by the running node: see the log of that node"
            return NodeAddress(running_url, origin, is_from_folder=True)
        reason = f"no node runs with the state folder {state}"
    return NodeAddress(url, f"the URL is the default, because {reason}: give --state or --url")


def _url_once_started(state: Path) -> str | None:
    """Like `running_node_url`, but waits for a container's node, because `docker run --detach` does not."""
    deadline = time.monotonic() + CONTAINER_START_TIMEOUT
    while container_serves(state) and not running_node_url(state) and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
    return running_node_url(state)


def refuse_state_as_filter(context: typer.Context, state: Path) -> None:
    """Raises a usage error for `show --state down` and the like, unless there is a folder of that name."""
    remedy = STATE_FILTERS.get(str(state).lower())
    if remedy and "health" in context.params and not state.is_dir():
        raise typer.BadParameter(f"--state names the node's state folder: to filter by state, write {remedy}")


def read_url(text: str, option: str = "--url") -> str:
    """Returns the text if it is the URL of HTTP, HTTPS or a Unix socket; otherwise raises a usage error."""
    if text.startswith("unix:/"):
        return text
    with suppress(ValueError):
        parts = urlsplit(text)
        if parts.scheme in ("http", "https") and parts.hostname and "," not in shown_url(text):
            return text
    text = shown_url(text)
    addresses = (part.rpartition("://")[2].strip() or "127.0.0.1:8300" for part in text.split(","))
    scheme = "https" if text.startswith("https:") else "http"
    corrected = ",".join(f"{scheme}://{address}" for address in addresses)
    raise typer.BadParameter(f"{text!r} is not a URL: write {corrected}", param_hint=option)


def token_for(node: NodeAddress, token: str | None, state: Path) -> str | None:
    """The token to send: `token` if the user gave one, or else the token in the state folder, or else None.

    The folder's token is sent only to the node of that folder, or to a node on this machine whose URL the user gave.
    Raises Unreachable if the folder has a token, but no node runs with it and the user gave no URL.
    """
    if token or (node.is_given and not is_local(node.url)):
        return token
    if not (node.is_given or node.is_from_folder):
        _refuse_folder_of_agent(state)
    saved_token = _saved_token(state)
    if saved_token and not (node.is_given or node.is_from_folder):
        command = f"serve --state {shell_word(str(state))}"
        raise Unreachable(Reason("no_node_in_folder", folder=str(state), command=command, url=shown_url(node.url)))
    return saved_token


def _refuse_folder_of_agent(state: Path) -> None:
    """Raises Unreachable. The usual advice, to start a node, would be wrong on an agent's machine."""
    member = read_member(state)
    if member and member.role == "agent":
        raise Unreachable(Reason("command_at_agent", name=member.name))


def wait_for_node(
    context: typer.Context, url: str, token: str | None, state: Path, warn: Callable[[str], object]
) -> tuple[NodeAddress, str | None]:
    """Waits until a node can be found, and returns it with its token. A process may start before its node does."""
    has_warned = False
    while True:
        node = find_node(context, url, state)
        try:
            return node, token_for(node, token, state)
        except Unreachable as error:
            if not has_warned:
                warn(f"{error}; waiting for it ...")
            has_warned = True
            time.sleep(RETRY_DELAY)


def read_other_nodes(urls: Sequence[str], token: str | None) -> tuple[str, ...]:
    """Checks and returns the URLs of --other-node. A node on another machine needs an explicit token, because the token
    of the state folder is sent only to nodes on this machine."""
    node_urls = tuple(read_url(url, "--other-node") for text in urls for url in split_urls(text))
    if not token and not all(map(is_local, node_urls)):
        raise typer.BadParameter(
            "it needs a token: give --token or --token-file, or set TRUNKLINE_TOKEN", param_hint="--other-node"
        )
    return node_urls


def missing_token(node: NodeAddress, state: Path) -> Reason:
    """The message that no token was found: where it was expected, and how to give one."""
    if node.is_from_folder or is_local(node.url):
        return Reason("no_token_in_folder", path=str(state / "token"))
    return Reason("no_token_for_url", url=shown_url(node.url))


def _saved_token(state: Path) -> str | None:
    """The token that the node wrote to its state folder; None if there is none.

    Waits for a node that is starting for the first time.
    """
    deadline = time.monotonic() + START_TIMEOUT
    token = _read_token(state)
    while token is None and _is_running(state) and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
        token = _read_token(state)
    return token


def _is_running(state: Path) -> bool:
    with suppress(OSError):
        return running_node_url(state) is not None
    return False


def _read_token(state: Path) -> str | None:
    try:
        return (state / "token").read_text().strip() or None
    except FileNotFoundError:
        return None
    except (OSError, UnicodeDecodeError) as error:
        code = "saved_token_forbidden" if isinstance(error, PermissionError) else "saved_token_unreadable"
        raise Unauthorized(Reason(code, path=str(state / "token"), error=str(error))) from None


class TokenFromFile(str):
    """The value of --token-file: the token, which remembers its file so that hints can name it."""

    path: str


def parse_token_file(path: str) -> TokenFromFile:
    """Like `read_token_file`, for the option --token-file."""
    token = TokenFromFile(read_token_file(path))
    token.path = path
    return token


def read_token_file(path: str | Path) -> str:
    """Reads a file that contains only a token. Raises a usage error if the file is unreadable or has other content."""
    try:
        token = Path(path).read_text("ascii").strip()
    except UnicodeDecodeError:
        raise typer.BadParameter(f"{path} contains characters that are not valid in a token") from None
    except OSError as error:
        if "/" not in str(path) and "." not in str(path):  # it may be the token itself, which must not be printed
            raise typer.BadParameter("there is no such file: give its path, not the token") from None
        raise typer.BadParameter(f"{path} cannot be read: {error.strerror}") from None
    if not token:
        raise typer.BadParameter(f"{path} is empty: write the token into it")
    if len(token.splitlines()) > 1:
        raise typer.BadParameter(f"{path} has several lines: it must contain only the token")
    return token


def given_token(context: typer.Context, token: str | None, from_file: str | None) -> str | None:
    """The token of --token-file, --token or TRUNKLINE_TOKEN, in this order. Giving both options is a usage error."""
    source = context.get_parameter_source("token")
    if from_file and token and source and source.name == "COMMANDLINE":
        raise typer.BadParameter("--token and --token-file exclude each other: give one of them")
    return str(from_file) if from_file else token


def running_node_url(state: Path) -> str | None:
    """The URL of the node that runs with this state folder; None if there is none.

    Raises OSError if the file exists but cannot be read.
    """
    try:
        with (state / URL_FILE).open(encoding="utf-8", errors="replace") as file:
            if not is_locked(file):
                return None
            return file.read().strip() or None
    except FileNotFoundError, NotADirectoryError:
        return None


def is_locked(file: IO[Any]) -> bool:
    """Whether another process holds the exclusive lock of an open file.

    To find out, this takes a shared lock for a moment, which other readers can do at the same time.
    """
    try:
        fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    fcntl.flock(file, fcntl.LOCK_UN)
    return False
