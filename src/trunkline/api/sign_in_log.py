"""Logs sign-ins and sign-outs. Every outcome passes through `record_sign_in`."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Literal

from fastapi import Request

from trunkline.api.audit import audited_request
from trunkline.api.errors import AccessLog, client_address
from trunkline.documents.token import Token, User
from trunkline.errors import TrunklineError
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.audit import Entry
from trunkline.runtime.logs import log


@dataclass
class SignInAttempt:
    """What is known about a sign-in or sign-out. The route fills it in as it proceeds."""

    action: Literal["sign-in", "sign-in of a terminal", "sign-out"]
    user: User | None = None
    token: Token | None = None
    """The token that was issued or removed."""
    refusal: Reason | None = None


def record_sign_in(request: Request, attempt: SignInAttempt) -> None:
    """Logs an accepted or refused sign-in, or a sign-out."""
    access_log: AccessLog = request.app.state.access_log
    address = client_address(request) or "a local client"
    user = f" by {attempt.user.name}" if attempt.user else ""
    if attempt.refusal:
        access_log.warn(f"refused a {attempt.action}{user} from {address}: {attempt.refusal}")
    elif attempt.token:
        if attempt.action == "sign-in":
            access_log.logins += 1
        log.info(f"{attempt.action}{user} from {address}, with the token {attempt.token.name}")


@contextmanager
def recorded(request: Request, attempt: SignInAttempt) -> Iterator[SignInAttempt]:
    """Audits the attempt. At the end of the block, also logs it if it was refused, or has issued or removed a token."""
    with audited_request(request, "sign_out" if attempt.action == "sign-out" else "sign_in") as entry:
        try:
            yield attempt
        except TrunklineError as error:
            attempt.refusal = reason_of(error)
            raise
        finally:
            _name_user(entry, attempt)
            if attempt.refusal or attempt.token:
                record_sign_in(request, attempt)


def _name_user(entry: Entry, attempt: SignInAttempt) -> None:
    """Names the user in the audit log, in place of the internal author that has stored the token."""
    if attempt.user is None:
        return
    entry.user = attempt.user.name
    entry.issuer, entry.subject = attempt.user.identity
    token = attempt.token
    entry.token = token.name if token else None
    entry.role = token.role.value if token else None
    entry.teams = token.teams if token and token.teams else None
