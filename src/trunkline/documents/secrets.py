"""The secrets in documents, and the placeholder that is shown instead.

Secret are the URLs of alert channels, the values of headers whose names suggest credentials, request bodies that
contain such names, and TSIG keys. A document that is written with a placeholder keeps the stored secret.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar, cast

from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.reading.secret_values import HIDDEN
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

D = TypeVar("D", bound=Document)

_SECRET_HEADER = re.compile("auth|cookie|token|secret|pass|key|session|credential|signature", re.IGNORECASE)

_WITH_SECRETS = (Monitor.kind, Zone.kind)
_LARGE = ("records", "dynamic_records")
"""Lists without secrets."""


def is_secret_header(name: str) -> bool:
    """Whether the value of this header is a secret, such as that of Authorization, Cookie or X-Api-Key."""
    return _SECRET_HEADER.search(name) is not None


def hidden_field(name: str, value: Any) -> Any:
    """The value of a field of any document or part, with placeholders for the secrets in it."""
    if name in ("url", "secret"):
        return value and HIDDEN
    if name == "headers" and isinstance(value, Mapping):
        return {header: HIDDEN if is_secret_header(header) else one for header, one in value.items()}
    if name == "request_body" and isinstance(value, str):
        return HIDDEN if _SECRET_HEADER.search(value) else value
    if isinstance(value, Mapping):
        return {inner: hidden_field(inner, one) for inner, one in value.items()}
    if name in _LARGE or not isinstance(value, list | tuple):
        return value
    return type(value)([hidden_field("", one) for one in value])


def without_secrets(document: D) -> D:
    """The document with a placeholder for each secret."""
    if isinstance(document, WebMonitor):
        hidden = {name: hidden_field(name, getattr(document, name)) for name in ("headers", "request_body")}
        return document.model_copy(update=hidden)
    if isinstance(document, ContactGroup):
        channels = (one.model_copy(update={"url": HIDDEN}) if one.url else one for one in document.channels)
        return document.model_copy(update={"channels": tuple(channels)})
    if isinstance(document, Zone) and (document.tsig or document.updates):
        return cast(D, _with_secrets(document, lambda key: HIDDEN))
    return document


def _with_secrets(zone: Zone, secret_of: Callable[[TsigKey], str]) -> Zone:
    """The zone with other secrets, or placeholders, in its TSIG keys."""

    def replaced(key: TsigKey) -> TsigKey:
        return key.model_copy(update={"secret": secret_of(key)})

    updates = tuple(one.model_copy(update={"key": replaced(one.key)}) for one in zone.updates)
    return zone.model_copy(update={"tsig": zone.tsig and replaced(zone.tsig), "updates": updates})


def body_without_secrets(kind: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
    """The same for the stored body of a monitor or zone, which may be of another version. Only operators read the
    bodies of contact groups."""
    return {name: hidden_field(name, value) for name, value in body.items()} if kind in _WITH_SECRETS else body


def with_stored_secrets(documents: Iterable[Document], stored: Config) -> list[Document]:
    """The documents with the stored secrets in place of placeholders; raises DocumentError for those without one."""
    restored_documents = []
    problems = []
    for document in documents:
        if isinstance(document, (WebMonitor, ContactGroup, Zone)):
            document, missing_fields = _restored(document, stored.documents.get((document.kind, document.key)))
            for field in missing_fields:
                reason = Reason("secret_not_stored", given=HIDDEN)
                problems.append(Problem(f"{document.kind} {document.key}", field, reason))
        restored_documents.append(document)
    if problems:
        raise DocumentError(problems)
    return restored_documents


def _restored(document: Document, stored: Document | None) -> tuple[Document, list[str]]:
    """The document with its stored secrets, and the fields whose placeholders stand for nothing."""
    if isinstance(document, WebMonitor) and HIDDEN in (document.request_body, *document.headers.values()):
        known = {name.lower(): value for name, value in getattr(stored, "headers", {}).items()}
        hidden = [name for name, value in document.headers.items() if value == HIDDEN and is_secret_header(name)]
        headers = {name: known.get(name.lower(), HIDDEN) for name in hidden}
        missing = [f"headers.{name}" for name in hidden if name.lower() not in known]
        body = getattr(stored, "request_body", "") if document.request_body == HIDDEN else document.request_body
        missing += ["request_body"] if document.request_body and not body else []
        return document.model_copy(update={"headers": {**document.headers, **headers}, "request_body": body}), missing
    if isinstance(document, ContactGroup):
        before = stored.channels if isinstance(stored, ContactGroup) else ()
        urls = [_stored_url(document.channels, place, before) for place in range(len(document.channels))]
        channels = [one.model_copy(update={"url": url}) for one, url in zip(document.channels, urls, strict=True)]
        missing = [f"channels.{place}.url" for place, url in enumerate(urls) if url == HIDDEN]
        return document.model_copy(update={"channels": tuple(channels)}), missing
    if isinstance(document, Zone):
        return _with_stored_keys(document, stored if isinstance(stored, Zone) else None)
    return document, []


def _with_stored_keys(zone: Zone, stored: Zone | None) -> tuple[Zone, list[str]]:
    """The same for TSIG keys. A key for updates is found by its name, that for transfers also under another name."""
    keys = [("tsig", zone.tsig)] if zone.tsig else []
    keys += [(f"updates.{index}.key", one.key) for index, one in enumerate(zone.updates)]
    if not any(key.secret == HIDDEN for _, key in keys):
        return zone, []
    known = {one.key.name: one.key.secret for one in stored.updates} if stored else {}
    if stored and stored.tsig:
        known.setdefault(zone.tsig.name if zone.tsig else stored.tsig.name, stored.tsig.secret)
    missing = [f"{field}.secret" for field, key in keys if key.secret == HIDDEN and key.name not in known]
    return _with_secrets(zone, lambda key: known.get(key.name, HIDDEN) if key.secret == HIDDEN else key.secret), missing


def _stored_url(channels: Sequence[Channel], place: int, stored: Sequence[Channel]) -> str:
    """The URL of a channel. A placeholder stands for that of the only stored channel with its title. Where several have
    that title, or none has one, it is the channel at the same place, if the number of channels is the same."""
    channel = channels[place]
    if channel.url != HIDDEN:
        return channel.url
    same_title = [one.url for one in stored if one.title == channel.title]
    if len(same_title) == 1:
        return same_title[0] or HIDDEN
    at_same_place = len(channels) == len(stored) and stored[place].title == channel.title
    return stored[place].url or HIDDEN if at_same_place else HIDDEN
