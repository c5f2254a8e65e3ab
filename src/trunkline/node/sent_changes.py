"""The message in which a node passes on the overrides that the store does not have yet."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from pydantic import FiniteFloat, TypeAdapter

from trunkline.documents.document import Document
from trunkline.errors import StoreUnreadable
from trunkline.node.unwritten_changes import SHARED_KINDS, Stamp, UnwrittenChange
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
            log.warning(f"another node's change of {message.kind} {message.name} is ignored: {error}")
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
    return UnwrittenChange(key, document, message.base, stamp, message.by, message.why, tuple(superseded))


def _document(message: SentChange, body: SentBody) -> Document | None:
    if body is None:
        return None
    document = document_of(message.kind, message.name, body)
    if document.key != message.name:
        raise ValueError("its body has another name")
    return document
