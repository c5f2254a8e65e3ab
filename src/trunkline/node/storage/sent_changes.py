"""The form in which a node passes on and saves the changes that the store does not have yet."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from pydantic import FiniteFloat, TypeAdapter

from trunkline.documents.document import Document
from trunkline.documents.sign_in import USER_ROLES
from trunkline.documents.token import Token
from trunkline.errors import StoreUnreadable
from trunkline.node.storage.unwritten_changes import SHARED_KINDS, Stamp, UnwrittenChange
from trunkline.runtime.logs import log
from trunkline.store.contract import Revision
from trunkline.store.document_codec import document_of, stored_body_of

SentBody = dict[str, Any] | None


@dataclass(frozen=True)
class SentChange:
    """A change that is in effect but not yet in the store. `body` is null for a deletion."""

    kind: str
    name: str
    body: SentBody
    base: Revision
    at: FiniteFloat
    nonce: str
    by: str
    why: str
    superseded: tuple[SentBody, ...] = ()


SENT_CHANGES = TypeAdapter(tuple[SentChange, ...])


def read_changes(messages: Iterable[SentChange]) -> list[UnwrittenChange]:
    """The changes in these messages. An invalid one is logged and left out."""
    changes = []
    for message in messages:
        try:
            changes.append(_received(message))
        except (StoreUnreadable, ValueError) as error:
            log.warning(f"a change of {message.kind} {message.name} made without the store is ignored: {error}")
    return changes


def as_sent(change: UnwrittenChange) -> SentChange:
    """The message for a change."""
    body, *superseded = (
        dict(stored_body_of(document)) if document else None for document in (change.document, *change.superseded)
    )
    return SentChange(*change.key, body, change.base, *change.stamp, change.by, change.why, tuple(superseded))


def _received(message: SentChange) -> UnwrittenChange:
    if message.kind not in SHARED_KINDS:
        raise ValueError("this kind changes only through the store")
    document, *superseded = (_document(message, body) for body in (message.body, *message.superseded))
    key = message.kind, message.name
    stamp = Stamp(message.at, message.nonce)
    change = UnwrittenChange(key, document, message.base, stamp, message.by, message.why, tuple(superseded))
    if message.kind == Token.kind and not (change.is_revocation or _is_sign_in(change)):
        raise ValueError("it is neither a sign-in nor a revocation")
    return change


def _is_sign_in(change: UnwrittenChange) -> bool:
    """Whether the change adds a user's token. Tokens of programs, agents and nodes come only from the store."""
    token = change.document
    if not (isinstance(token, Token) and token.user and token.expires is not None):
        return False
    return token.role in USER_ROLES and token.name == token.user.token_name(token.hash) and change.base == 0


def _document(message: SentChange, body: SentBody) -> Document | None:
    if body is None:
        return None
    document = document_of(message.kind, message.name, body)
    if document.key != message.name:
        raise ValueError("its body has another name")
    return document
