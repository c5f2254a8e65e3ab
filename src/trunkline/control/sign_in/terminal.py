"""The tickets of `trunkline login`, with which a user passes a sign-in from the console to a terminal.

The command makes a secret, and sends only its hash. The node returns a code, and a link with a signed ticket that
contains the hash. When a user opens the link in the console and types the code, the node stores a token with that hash.

So the secret is never sent before it is valid. The link alone gives nothing away, because the code cannot be computed
from the link.
"""

import base64
import hmac
import json
import re
from typing import NamedTuple

from trunkline.control.sign_in.browser import settings_of
from trunkline.documents.config import Config
from trunkline.errors import BadRequest, Forbidden, NotReady
from trunkline.reasons.reason import Reason
from trunkline.results.sign_in import TERMINAL_PATH, TerminalInvitation

TICKET_MINUTES = 10

CODE_LETTERS = "BCDFGHJKLMNPQRSTVWXZ"
"""Letters that are hard to confuse and form no words (RFC 8628 section 6.1)."""

CODE_LENGTH = 8

SIGNATURE_LENGTH = 32
"""Hexadecimal digits of a ticket's signature."""


class Ticket(NamedTuple):
    """Who asks for a token, and when. See `TerminalRequest`."""

    secret_hash: str
    client: str
    address: str
    created: int


def invite(config: Config, ticket: Ticket) -> TerminalInvitation:
    """Signs a ticket. Raises NotFound if sign-in is off."""
    console_url = settings_of(config).console_urls[0]
    key = _keys(config)[0]
    ticket_json = json.dumps(ticket, separators=(",", ":"))
    content = base64.urlsafe_b64encode(ticket_json.encode(), padded=False).decode()
    signed = f"{content}.{_signature(key, content)}"
    code = _code(key, content)
    half = CODE_LENGTH // 2
    return TerminalInvitation(f"{console_url}{TERMINAL_PATH}?ticket={signed}", f"{code[:half]}-{code[half:]}", signed)


def read_ticket(config: Config, signed: str, now: float, typed_code: str | None = None) -> Ticket:
    """The content of a ticket. Raises BadRequest if no node has signed it or it has expired, and Forbidden if there is
    a `typed_code` that is not the ticket's."""
    settings_of(config)  # raises NotFound if sign-in is off
    content, _, signature = signed.partition(".")
    key = next((key for key in _keys(config) if _are_equal(signature, _signature(key, content))), None)
    if key is None:
        raise BadRequest(Reason("ticket_invalid"))
    ticket = Ticket(*json.loads(base64.urlsafe_b64decode(content)))
    if now > ticket.created + TICKET_MINUTES * 60:
        raise BadRequest(Reason("ticket_expired", minutes=TICKET_MINUTES))
    if typed_code is not None:
        typed_letters = re.sub(r"[\s-]", "", typed_code).upper()
        if not _are_equal(typed_letters, _code(key, content)):
            raise Forbidden(Reason("terminal_code_wrong"))
    return ticket


def _keys(config: Config) -> list[bytes]:
    """The keys for tickets, the newest first. They are derived from the cookie secret, which all nodes share and no
    role can read."""
    secret = config.cookie_secret
    if secret is None:
        raise NotReady(Reason("store_not_open"))
    secrets = filter(None, (secret.present, secret.former))
    return [hmac.digest(text.encode(), b"trunkline login", "sha256") for text in secrets]


def _signature(key: bytes, content: str) -> str:
    return hmac.digest(key, f"ticket {content}".encode(), "sha256").hex()[:SIGNATURE_LENGTH]


def _code(key: bytes, content: str) -> str:
    digest = hmac.digest(key, f"code {content}".encode(), "sha256")
    return "".join(CODE_LETTERS[byte % len(CODE_LETTERS)] for byte in digest[:CODE_LENGTH])


def _are_equal(text: str, secret: str) -> bool:
    return hmac.compare_digest(text.encode(), secret.encode())
