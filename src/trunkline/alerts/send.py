"""Sends one message through one Apprise URL, in the calling thread. Only this module imports Apprise.

Apprise returns whether a message was sent, and logs the reason if not. That log may contain secrets of the URL, so it
is discarded. This module derives the reason from the exceptions and HTTP responses that occur while Apprise sends.
"""

import hmac
import json
import logging
import re
import smtplib
import socket
import ssl
import sys
import time
from base64 import b64encode
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import replace
from functools import partial
from http import HTTPStatus
from ipaddress import ip_address
from pkgutil import resolve_name
from typing import Any
from urllib.parse import quote, unquote

import requests
from apprise import Apprise, AppriseAsset, NotifyBase, NotifyFormat, NotifyType
lazy from apprise.manager_plugins import NotificationManager  # an internal, which sending must not depend on

from trunkline.alerts.alert import FinalError, PartialError, TooLargeError
from trunkline.alerts.connections import Adapter, ProxyFailed, default_context
from trunkline.alerts.credentials import misread_credentials
from trunkline.alerts.fitting import ComposeMessage
from trunkline.alerts.limits import TextLimit, limit_of
from trunkline.alerts.markup import as_plain_text
from trunkline.alerts.refusals import reason_of, refusal_of
from trunkline.documents.values.alert_services import TLS_PORT
from trunkline.health.events import Message
from trunkline.runtime.destinations import Destinations
from trunkline.runtime.read_limit import ResponseTooLarge

_ASSET = AppriseAsset(
    app_id="trunkline",
    app_desc="trunkline",
    app_url="",
    storage_mode="memory",
    async_mode=False,
    service_timeout=0,  # with a timeout Apprise uses a thread pool, and the process would wait for that pool at exit
)

SMTP_PERMANENT = 500
"""From this status on, a mail server will not accept a further attempt either."""

CLOSING_PAUSES = (0.2, 0.4, 0.8, 1.6)
"""Seconds between the questions whether Opsgenie has processed a request."""

_PRIORITY = re.compile(r"[?&;]priority=[^&;]", re.IGNORECASE)

_AUDIT_EVENTS = ("socket.connect", "socket.sendto")
_DESTINATIONS: ContextVar[Destinations | None] = ContextVar("destinations", default=None)


def error_of(url: str, write: ComposeMessage, message_type: str) -> str | None:
    """Sends a message, which `write` composes within the limit of the service. Returns None on success, and otherwise
    an error message that contains no part of the URL.

    `message_type` is one of Apprise's types: failure, warning, success or info.
    """
    plugin = plugin_of(url)
    if plugin is None:
        return "Apprise does not understand the URL"
    if credentials_problem := misread_credentials(url, plugin):  # URLs in environment variables are checked only here
        return str(credentials_problem)
    service = type(plugin).__name__.removeprefix("Notify")
    message = _plain_message(service, write, limit_of(plugin))
    if service == "DingTalk":
        _leave_signature_unencoded(plugin)
    if service in ("Opsgenie", "Jira") and message_type == "failure" and not _PRIORITY.search(url):
        _set_highest_priority(plugin)
    captured: list[Any] = []
    sending = _CAPTURED.set(captured)
    _EXTRA_FIELDS.set(_extra_fields(service, plugin, message))
    try:
        is_sent = _SENDERS.get(service, _notify)(plugin, message, message_type)
    except Exception as error:
        is_sent = False
        captured.append(error)
    finally:
        _CAPTURED.reset(sending)
    responses = [item for item in captured if isinstance(item, requests.Response)]
    if is_sent:
        return refusal_of(service, responses, url)
    if some_refused := _refused_recipients(plugin, captured):
        return some_refused
    return _cause(captured) or reason_of(service, responses, url) or "the service did not accept the message"


def _notify(plugin: Any, message: Message, message_type: str) -> bool:
    channel = Apprise(plugin, asset=_ASSET)
    return bool(channel.notify(message.body, message.title, NotifyType(message_type), body_format=NotifyFormat.TEXT))


@contextmanager
def _optional_step() -> Iterator[None]:
    """A failure in this block neither prevents the message, nor is reported as its error."""
    step = _CAPTURED.set([])
    with suppress(Exception):
        yield
    _CAPTURED.reset(step)


def _page_with_pagerduty(plugin: Any, message: Message, message_type: str) -> bool:
    """Sends an event for each key. A key in the URL replaces those of the message. A test has none."""
    events = [("resolve", key) for key in message.closes]
    if message.opens or not message.closes:
        events.append(("trigger", message.opens))
    fixed_key = plugin.dedup
    plugin.request_rate_per_sec = 0
    if message.calls and not fixed_key:
        plugin.action = "resolve"
        plugin.dedup = message.opens
        with _optional_step():
            _notify(plugin, message, message_type)
    for action, key in events:
        plugin.action = action
        plugin.dedup = fixed_key or key
        if not _notify(plugin, message, message_type):
            return False
    return True


def _page_with_opsgenie(urls_name: str, plugin: Any, message: Message, message_type: str) -> bool:
    """Apprise closes only alerts that the same plugin object has opened, and otherwise succeeds without a request.

    `urls_name` names an internal of Apprise. It is imported only here, so that its loss stops no other message.
    """
    for key in message.closes:
        if not _close_at_opsgenie(urls_name, plugin, plugin.alias or key, message).ok:
            return False
    if message.calls and not plugin.alias:
        with _optional_step():
            _close_leftover(urls_name, plugin, message)
    if message.closes and not message.opens:
        return True
    plugin.action = "new"
    plugin.alias = plugin.alias or message.opens
    return _notify(plugin, message, message_type)


def _close_leftover(urls_name: str, plugin: Any, message: Message) -> None:
    """Opsgenie processes requests after it has accepted them. A late one could close the new alert."""
    accepted = _close_at_opsgenie(urls_name, plugin, message.opens, message)
    accepted.raise_for_status()
    path = f"requests/{quote(accepted.json()['requestId'], safe='')}"
    for pause in CLOSING_PAUSES:
        if _ask_opsgenie(urls_name, plugin, "GET", path).ok:
            return
        time.sleep(pause)


def _close_at_opsgenie(urls_name: str, plugin: Any, key: str, message: Message) -> requests.Response:
    body = {"source": _ASSET.app_id, "note": f"{message.title}\n{message.body}"}
    return _ask_opsgenie(urls_name, plugin, "POST", f"{quote(key, safe='')}/close?identifierType=alias", body)


def _ask_opsgenie(
    urls_name: str, plugin: Any, method: str, path: str, body: dict[str, str] | None = None
) -> requests.Response:
    api_urls = resolve_name(urls_name)
    return requests.request(
        method,
        f"{api_urls[plugin.region_name]}/{path}",
        json=body,
        headers={"Authorization": f"GenieKey {plugin.apikey}"},
        verify=plugin.verify_certificate,
        timeout=plugin.request_timeout,
    )


def _set_highest_priority(plugin: Any) -> None:
    """Apprise calls this value low, but sends it as P1."""
    plugin.priority = 1


_SENDERS: Mapping[str, Callable[[Any, Message, str], bool]] = {
    "PagerDuty": _page_with_pagerduty,
    "Opsgenie": partial(_page_with_opsgenie, "apprise.plugins.opsgenie:OPSGENIE_API_LOOKUP"),
    "Jira": partial(_page_with_opsgenie, "apprise.plugins.jira:JIRA_API_LOOKUP"),
}
"""The paging services, by Apprise's class name. Jira Service Management has the API of Opsgenie."""


def _plain_message(service: str, write: ComposeMessage, limit: TextLimit) -> Message:
    """Composes the message, and replaces the characters that the service would read as markup. The limit is applied to
    the text after the replacement, which can have more bytes."""
    make_plain = partial(as_plain_text, service)
    message = write(replace(limit, size=lambda text: limit.size(make_plain(text))))
    return replace(message, title=make_plain(message.title), body=make_plain(message.body))


def _leave_signature_unencoded(plugin: Any) -> None:
    """Apprise encodes DingTalk's signature for a URL, and Requests would encode it a second time."""
    get_signature = plugin.get_signature
    plugin.get_signature = lambda: tuple(map(unquote, get_signature()))


def _extra_fields(service: str, plugin: NotifyBase, message: Message) -> Mapping[str, object]:
    """What Apprise does not put into the JSON of a request: the alerts for a webhook, or the signature for a robot."""
    if service == "JSON":
        return {"alerts": message.alerts}
    if service in ("Feishu", "Lark") and plugin.user:
        timestamp = str(int(time.time()))
        key = f"{timestamp}\n{unquote(plugin.user)}"
        return {"timestamp": timestamp, "sign": b64encode(hmac.digest(key.encode(), b"", "sha256")).decode()}
    return {}


def _refused_recipients(plugin: NotifyBase, captured: list[Any]) -> PartialError | None:
    """The error if a mail server has refused some recipients, and has taken the mail for all others."""
    errors = {item for item in captured if isinstance(item, BaseException)}
    refusals = [error for error in errors if isinstance(error, smtplib.SMTPRecipientsRefused)]
    is_permanent = all(code >= SMTP_PERMANENT for error in refusals for code, _ in error.recipients.values())
    total = len(getattr(plugin, "targets", ()))
    if 0 < len(refusals) == len(errors) < total:
        error_type = FinalError if is_permanent else PartialError
        return error_type(f"the mail server refused {len(refusals)} of {total} recipients; the others got the message")
    return None


def plugin_of(url: str) -> NotifyBase | None:
    """Apprise's plugin for a URL; None if it does not accept the URL, or if the plugin cannot work on this machine."""
    try:
        plugin = Apprise.instantiate(url, asset=_ASSET)
        if plugin is not None and _lacks_tls_mode(url, plugin):
            return Apprise.instantiate(f"{url}{'&' if '?' in url else '?'}mode=ssl", asset=_ASSET)
    except Exception:
        return None
    return plugin


def _lacks_tls_mode(url: str, plugin: NotifyBase) -> bool:
    """Whether Apprise would wait for a plain greeting at the port that begins with TLS (RFC 8314 section 3.3)."""
    is_mail = url.lower().startswith(("mailto://", "mailtos://"))
    return is_mail and plugin.port == TLS_PORT and not re.search(r"[?&;]mode=[^&;]", url, re.IGNORECASE)


def known_schemes() -> list[str]:
    """Every scheme that Apprise supports."""
    return sorted(NotificationManager().schemas())  # type: ignore[no-untyped-call]


_CAPTURED: ContextVar[list[Any] | None] = ContextVar("captured", default=None)
"""Exceptions and HTTP responses that occurred while a message was sent."""

_EXTRA_FIELDS: ContextVar[Mapping[str, object] | None] = ContextVar("extra_fields", default=None)
"""Fields that are added to the JSON object of each request."""


class DestinationDenied(OSError):
    """This process may not connect to that address."""


class _LogCapture(logging.Handler):
    """Captures the current exception whenever Apprise logs something."""

    def emit(self, record: logging.LogRecord) -> None:
        _capture(sys.exc_info()[1])


def _capture(error_or_response: object) -> None:
    captured = _CAPTURED.get()
    if captured is not None and error_or_response is not None:
        captured.append(error_or_response)


def _send_and_capture(
    session: requests.Session, request: requests.PreparedRequest, **options: Any
) -> requests.Response:
    if (fields := _EXTRA_FIELDS.get()) and isinstance(request.body, str | bytes):
        body = {**fields, **json.loads(request.body)}
        request.prepare_body(json.dumps(body, ensure_ascii=False).encode(errors="replace"), None)
    if _CAPTURED.get() is not None:
        session.mount("http://", Adapter())
        session.mount("https://", Adapter())
    response = _session_send(session, request, **options)
    _capture(response)
    return response


def _context_while_sending(*arguments: Any, **options: Any) -> ssl.SSLContext:
    if _CAPTURED.get() is None or arguments:
        return _create_default_context(*arguments, **options)
    return default_context(**options)


# Importing this module installs a handler for Apprise's log, and wrappers in `requests` and `ssl`.
_create_default_context = ssl.create_default_context
ssl.create_default_context = _context_while_sending
logger = logging.getLogger("apprise")
logger.handlers = [_LogCapture(logging.DEBUG)]
logger.propagate = False
logger.setLevel(logging.DEBUG)
_session_send = requests.Session.send
requests.Session.send = _send_and_capture  # type: ignore[method-assign, assignment]  # only Apprise uses requests here


def _cause(captured: list[Any]) -> str | None:
    """Why sending failed: the first HTTP or SMTP error, or the first exception that `_ERROR_TEXTS` describes."""
    for item in captured:
        if isinstance(item, requests.Response) and not item.ok:
            refusal = f"the service returned HTTP {item.status_code}"
            return TooLargeError(refusal) if item.status_code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE else refusal
        if not isinstance(item, BaseException):
            continue
        is_denied = any(isinstance(error, DestinationDenied) for error in _causes(item))
        if isinstance(item, ProxyFailed) and not is_denied:
            return str(item)
        for error in _causes(item):
            if isinstance(error, smtplib.SMTPResponseException):
                return f"the mail server returned {error.smtp_code}"
            for error_class, text in _ERROR_TEXTS:
                if isinstance(error, error_class):
                    return text
    return None


_ERROR_TEXTS: tuple[tuple[type[BaseException], str], ...] = (
    (DestinationDenied, "the start options of this node deny connections to its address"),
    (ResponseTooLarge, "the response is too large"),
    (ssl.SSLError, "the TLS certificate is not trusted"),
    (socket.gaierror, "its name cannot be resolved"),
    (ConnectionRefusedError, "connection refused"),
    (TimeoutError, "no answer in time"),
    (requests.Timeout, "no answer in time"),
    (smtplib.SMTPRecipientsRefused, "the mail server refused the recipients"),
    (smtplib.SMTPException, "the mail server ended the session"),
    (ConnectionError, "the connection was closed"),
    (OSError, "no connection"),
)
"""The message for each class of errors, more specific classes first."""


def _causes(error: BaseException) -> Iterator[BaseException]:
    """The error and its causes. The innermost cause comes first, because libraries wrap precise errors in vague
    ones."""
    chain: list[BaseException] = []
    while error not in chain:
        chain.append(error)
        error = error.__cause__ or error.__context__ or error  # an error without a cause ends the loop
    return reversed(chain)


@contextmanager
def guarding(destinations: Destinations) -> Iterator[None]:
    """Within this context, the current thread may connect only to `destinations`. Other connections raise
    DestinationDenied.

    Apprise uses many libraries, and web servers can redirect to any address. So the address is checked at the one place
    that all connections pass: the audit event that Python raises when a socket connects or sends.
    """
    token = _DESTINATIONS.set(destinations)
    try:
        yield
    finally:
        _DESTINATIONS.reset(token)


def _check_destination(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in _AUDIT_EVENTS:
        return
    destinations = _DESTINATIONS.get()
    if destinations is None:
        return
    connection, target = arguments
    if isinstance(target, tuple):  # (host, port, ...), as opposed to the path of a Unix socket
        for address in _addresses(connection, str(target[0])):
            if network := destinations.network_that_denies(address):
                raise DestinationDenied(f"connections to {network} are denied")


def _addresses(connection: socket.socket, host: str) -> Iterator[str]:
    """The IP addresses of a host. `host` is usually an address already, because most libraries resolve names first."""
    with suppress(ValueError):
        yield str(ip_address(host))
        return
    for *_, address in socket.getaddrinfo(host, None, connection.family):
        yield str(address[0])


sys.addaudithook(_check_destination)
