"""The secrets in documents, and the placeholder that is shown instead.

These are secrets:

- the URLs of alert channels
- TSIG keys, and the client secret for sign-in
- what the fields of monitors declare with their `Secrecy`

A document that is written with a placeholder keeps the stored secret.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, cast

from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.kind_names import KINDS_WITH_SECRETS
from trunkline.documents.monitors.monitor import GUARDED_FIELDS, Monitor
from trunkline.documents.reading.secrecy import (
    HIDDEN,
    HIDDEN_QUERY,
    SECRET,
    SECRET_BY_HEADER,
    SECRET_BY_QUERY,
    is_secret_header,
)
from trunkline.documents.settings import Settings
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

_WRITE_ONLY = ("client_key", "password")
"""The key of a monitor's client certificate, and its password for a database."""

_RECORD_FIELDS = ("records", "dynamic_records")
"""Fields of zones that are not searched for secrets: they have none, and can be very long."""


def is_secret_field(name: str) -> bool:
    """Whether every value of the field is a secret."""
    return name in ("url", "secret", "client_secret") or GUARDED_FIELDS.get(name) is SECRET


def redact_field(name: str, value: Any) -> Any:
    """The value of a field of any document or part, with placeholders for the secrets in it."""
    if is_secret_field(name):
        return SECRET.redact(value)
    if name in GUARDED_FIELDS:
        return GUARDED_FIELDS[name].redact(value)
    if isinstance(value, Mapping):
        return {key: redact_field(key, member) for key, member in value.items()}
    if name in _RECORD_FIELDS or not isinstance(value, list | tuple):
        return value
    members = [redact_field(name="", value=member) for member in value]  # members of a list have no field name
    return tuple(members) if isinstance(value, tuple) else members


def without_secrets[D: Document](document: D) -> D:
    """The document with a placeholder for each secret."""
    if isinstance(document, Monitor):
        redacted_fields = {name: redact_field(name, getattr(document, name)) for name in document.guarded_fields}
        return document.model_copy(update=redacted_fields)
    if isinstance(document, ContactGroup):
        channels = (
            channel.model_copy(update={"url": HIDDEN}) if channel.url else channel for channel in document.channels
        )
        return document.model_copy(update={"channels": tuple(channels)})
    if isinstance(document, Zone) and (document.tsig or document.updates):
        return cast(D, _replace_tsig_secrets(document, lambda key: HIDDEN))
    if isinstance(document, Settings) and document.sign_in.client_secret:
        return cast(D, _with_client_secret(document, HIDDEN))
    return document


def _with_client_secret(settings: Settings, secret: str) -> Settings:
    return settings.model_copy(update={"sign_in": settings.sign_in.model_copy(update={"client_secret": secret})})


def without_write_only[D: Document](document: D) -> D:
    """The document with placeholders for the secrets that no role may read."""
    hidden = {name: HIDDEN for name in _WRITE_ONLY if isinstance(document, Monitor) and getattr(document, name, None)}
    return document.model_copy(update=hidden) if hidden else document


def body_without_write_only(body: Mapping[str, Any]) -> Mapping[str, Any]:
    """A stored body with placeholders for the secrets that no role may read."""
    hidden = {name: HIDDEN for name in _WRITE_ONLY if body.get(name)}
    return {**body, **hidden} if hidden else body


def _replace_tsig_secrets(zone: Zone, secret_of: Callable[[TsigKey], str]) -> Zone:
    """A copy of the zone in which each TSIG key has the secret, or the placeholder, that `secret_of` returns for it."""

    def with_new_secret(key: TsigKey) -> TsigKey:
        return key.model_copy(update={"secret": secret_of(key)})

    permissions = []
    for permission in zone.updates:
        key = with_new_secret(permission.key)
        permissions.append(permission.model_copy(update={"key": key}))
    tsig = with_new_secret(zone.tsig) if zone.tsig else None
    return zone.model_copy(update={"tsig": tsig, "updates": tuple(permissions)})


def body_without_secrets(kind: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
    """The stored body of an object, with placeholders for its secrets. The body may be from another release."""
    if kind not in KINDS_WITH_SECRETS:
        return body
    return {name: redact_field(name, value) for name, value in body.items()}


def with_stored_secrets(documents: Iterable[Document], stored: Config) -> list[Document]:
    """The documents with the stored secrets in place of placeholders. Raises DocumentError for each placeholder that
    has no stored secret."""
    restored_documents = []
    problems = []
    for document in documents:
        if document.kind not in KINDS_WITH_SECRETS:
            restored_documents.append(document)
            continue
        stored_document = stored.documents.get((document.kind, document.key))
        restored, missing_fields = _restored(document, stored_document)
        restored_documents.append(restored)
        for field in missing_fields:
            reason = Reason("secret_not_stored", given=HIDDEN)
            problems.append(Problem(f"{document.kind} {document.key}", field, reason))
    if problems:
        raise DocumentError(problems)
    return restored_documents


def ignoring_new_secrets(document: Document, stored: Document) -> Document:
    """The document with the stored secrets in place of its own, as far as the stored version has secrets there."""
    with_stored, _ = _restored(without_secrets(document), stored)
    with_all, _ = _restored(with_stored, document)
    return with_all


def _restored(document: Document, stored: Document | None) -> tuple[Document, list[str]]:
    """The document with its stored secrets, and the fields that have a placeholder but no stored secret."""
    if isinstance(document, Monitor):
        return _with_stored_credentials(document, stored)
    if isinstance(document, ContactGroup):
        return _with_stored_urls(document, stored.channels if isinstance(stored, ContactGroup) else ())
    if isinstance(document, Zone):
        return _with_stored_keys(document, stored if isinstance(stored, Zone) else None)
    if isinstance(document, Settings) and document.sign_in.client_secret == HIDDEN:
        secret = stored.sign_in.client_secret if isinstance(stored, Settings) else ""
        return _with_client_secret(document, secret), [] if secret else ["sign_in.client_secret"]
    return document, []


def _with_stored_credentials(monitor: Monitor, stored: Document | None) -> tuple[Monitor, list[str]]:
    """Restores the guarded fields of a monitor."""
    restored: dict[str, Any] = {}
    missing_fields: list[str] = []
    for name, mark in monitor.guarded_fields.items():
        value = getattr(monitor, name)
        secret = getattr(stored, name, None)
        if mark is SECRET_BY_HEADER and HIDDEN in value.values():
            restored[name], missing_headers = _with_stored_headers(value, secret or {})
            missing_fields += [f"{name}.{header}" for header in missing_headers]
            continue
        if mark is SECRET_BY_QUERY and value.endswith(HIDDEN_QUERY):
            _, _, secret = (secret or "").partition("?")
        elif value != HIDDEN:
            continue
        if secret:
            restored[name] = value.removesuffix(HIDDEN) + secret
        else:
            missing_fields.append(name)
    restored_monitor = monitor.model_copy(update=restored) if restored else monitor
    return restored_monitor, missing_fields


def _with_stored_headers(headers: Mapping[str, str], stored: Mapping[str, str]) -> tuple[dict[str, str], list[str]]:
    """Restores the values of secret headers. Header names are compared without regard to case."""
    stored_values = {name.lower(): value for name, value in stored.items()}
    restored = dict(headers)
    missing_headers = []
    for name, value in headers.items():
        if value == HIDDEN and is_secret_header(name):
            if name.lower() in stored_values:
                restored[name] = stored_values[name.lower()]
            else:
                missing_headers.append(name)
    return restored, missing_headers


def _with_stored_urls(group: ContactGroup, stored: Sequence[Channel]) -> tuple[ContactGroup, list[str]]:
    """Restores the URLs of channels."""
    channels = []
    missing_fields = []
    for index, channel in enumerate(group.channels):
        url = _stored_url(group.channels, index, stored)
        channels.append(channel.model_copy(update={"url": url}))
        if url == HIDDEN:
            missing_fields.append(f"channels.{index}.url")
    return group.model_copy(update={"channels": tuple(channels)}), missing_fields


def _with_stored_keys(zone: Zone, stored: Zone | None) -> tuple[Zone, list[str]]:
    """Restores the secrets of TSIG keys, which are matched with the stored keys by name."""
    keys = [("tsig", zone.tsig)] if zone.tsig else []
    keys += [(f"updates.{index}.key", permission.key) for index, permission in enumerate(zone.updates)]
    if not any(key.secret == HIDDEN for _, key in keys):
        return zone, []
    secrets = {permission.key.name: permission.key.secret for permission in stored.updates} if stored else {}
    if stored and stored.tsig:
        # The key for transfers may have been renamed: keep its stored secret under the new name.
        transfer_key = zone.tsig or stored.tsig
        secrets.setdefault(transfer_key.name, stored.tsig.secret)

    def secret_of(key: TsigKey) -> str:
        return secrets.get(key.name, HIDDEN) if key.secret == HIDDEN else key.secret

    missing_fields = [f"{field}.secret" for field, key in keys if key.secret == HIDDEN and key.name not in secrets]
    return _replace_tsig_secrets(zone, secret_of), missing_fields


def _stored_url(channels: Sequence[Channel], index: int, stored: Sequence[Channel]) -> str:
    """The URL of the channel at `index`, or the placeholder if no stored URL matches.

    A placeholder stands for the URL of the only stored channel with the same title. If several stored channels have
    that title, the one at the same index is used, provided that the number of channels has not changed.
    """
    channel = channels[index]
    if channel.url != HIDDEN:
        return channel.url
    urls_with_title = [other.url for other in stored if other.title == channel.title]
    if len(urls_with_title) == 1:
        return urls_with_title[0] or HIDDEN
    if len(channels) == len(stored) and stored[index].title == channel.title:
        return stored[index].url or HIDDEN
    return HIDDEN
