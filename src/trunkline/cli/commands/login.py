"""The commands `trunkline login` and `trunkline logout`."""

import getpass
import hashlib
import secrets
import socket
import time
from contextlib import suppress

from trunkline.cli.errors import print_error
from trunkline.cli.output import format_time
from trunkline.cli.saved_logins import login_file, save_login, saved_login
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.errors import NotFound, TrunklineError, Unauthorized
from trunkline.reasons.reason import Reason

POLL_INTERVAL = 2.0
"""Seconds between two requests that ask whether the code has been confirmed."""

MAX_CLIENT_LENGTH = 100


def login(session: Session) -> None:
    """Sign in with your company's identity provider: open a link, and type a code into the console.

    Later commands with the same URL use this login, unless you give a token. The browser may be on another machine.
    `trunkline logout` ends the login.

    For example: trunkline login --url https://gtm.example.com:8443
    """
    client = session.client
    secret = secrets.token_urlsafe(24)
    try:
        invitation = client.invite_terminal(hashlib.sha256(secret.encode()).hexdigest(), _user_and_machine())
    except NotFound:
        raise NotFound(Reason("sign_in_off")) from None
    print_error(f"open {invitation.url}")
    print_error(f"and type the code {invitation.code} on that page; waiting ...")
    while not client.terminal_request(invitation.ticket).confirmed:
        time.sleep(POLL_INTERVAL)
    former_secrets = set(filter(None, map(saved_login, client.urls)))
    for url in client.urls:
        save_login(url, secret)
    for former_secret in former_secrets:
        with suppress(TrunklineError):
            _sign_out(client, former_secret)
    client.use_token(secret)
    user = client.me()
    teams = f" in {', '.join(user.teams)}" if user.teams else ""
    session.print(user, [f"logged in as {user.name}, {user.role}{teams}, until {format_time(user.expires or 0)}"])


def logout(session: Session) -> None:
    """End the login that `trunkline login` has saved for a node.

    For example: trunkline logout --url https://gtm.example.com:8443
    """
    client = session.client
    secret = saved_login(",".join(client.urls))
    if secret is None:
        session.print({"logged_out": False}, [f"you are not logged in at {client.url}"])
        return
    for url in set(client.urls):
        login_file(url).unlink()
    try:
        _sign_out(client, secret)
    except TrunklineError:
        print_error("the login is deleted from this machine, but its token stays valid until it expires or is revoked")
        raise
    session.print({"logged_out": True}, [f"logged out at {client.url}"])


def _sign_out(client: Client, secret: str) -> None:
    client.use_token(secret)
    with suppress(Unauthorized):  # it has expired, or was revoked
        client.sign_out()


def _user_and_machine() -> str:
    try:
        user = getpass.getuser()
    except OSError, KeyError:  # a container may run with a user ID that has no name
        user = "?"
    return f"{user}@{socket.gethostname()}"[:MAX_CLIENT_LENGTH]
