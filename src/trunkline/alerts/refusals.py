"""Recognizes messages that a service rejects with HTTP status 200 and an error code in the body.

Apprise overlooks some of these codes.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Any

import requests

_SUCCESS_VALUES: Mapping[str, Mapping[str, Container[str]]] = {
    "Bale": {"ok": {"true"}},
    "ClickSend": {"data.messages.*.status": {"success"}},
    "Clickatell": {"messages.*.accepted": {"true"}},
    "DingTalk": {"errcode": {"0"}},
    "Feishu": {"code": {"0"}, "StatusCode": {"0"}},
    "Join": {"success": {"true"}},
    "Lark": {"code": {"0"}, "StatusCode": {"0"}},
    "MSG91": {"type": {"success"}},
    "OneSignal": {"errors.*": ()},
    "PushDeer": {"code": {"0"}},
    "QQ": {"success": {"true"}},
    "Seven": {"success": {"100", "true"}},
    "SMTP2Go": {"data.failed": {"0"}},
    "Slack": {"ok": {"true"}},
    "Spugpush": {"code": {"200", "0"}},
    "Synology": {"error.code": (), "success": {"true"}},
    "Telegram": {"ok": {"true"}},
    "Vonage": {"messages.*.status": {"0"}},
    "WeChat": {"errcode": {"0"}},
    "WeComBot": {"errcode": {"0"}},
    "XBMC": {"error.code": ()},
}
"""For each of Apprise's class names: paths in the response, with the values that mean success.

A * in a path stands for each entry of a list. A path that the response does not have is ignored.
"""

_CODE_PATHS = ("errcode", "error_code", "code", "StatusCode", "error.code", "error", "errors.*", "retcode", "status")
"""The paths at which services put the reason for a rejection that Apprise has noticed."""

_NOT_ERROR_CODES = ("0", "200", "ok", "success", "none", "false", "true")

_CODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.:-]{0,39}")
"""A short code. Nothing else of a response is shown, because a sentence might repeat secrets."""

_MIN_SECRET_LENGTH = 8
"""A code of at least this length that also occurs in the URL may be a secret."""


def refusal_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """Why the service rejected a message that Apprise considers sent; None if it did not."""
    for body in _bodies(responses):
        for path, success_values in _SUCCESS_VALUES.get(service, {}).items():
            for value in _values(body, path.split(".")):
                if str(value).lower() not in success_values:
                    return _refused(value, url)
    return None


def reason_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """Why the service rejected a message that Apprise considers rejected; None if no response has a reason."""
    received = list(responses)
    if refusal := refusal_of(service, received, url):
        return refusal
    for body in _bodies(received):
        for path in _CODE_PATHS:
            for value in _values(body, path.split(".")):
                if str(value).lower() not in _NOT_ERROR_CODES:
                    return _refused(value, url)
    return None


def _refused(code: Any, url: str) -> str:
    text = str(code)
    is_number_or_text = isinstance(code, int | str) and not isinstance(code, bool)
    may_be_secret = len(text) >= _MIN_SECRET_LENGTH and text in url
    if is_number_or_text and not may_be_secret and _CODE.fullmatch(text):
        return f"the service rejected it with code {text}"
    return "the service rejected it"


def _bodies(responses: Iterable[requests.Response]) -> Iterator[Any]:
    """The parsed bodies: JSON, or a single word that names an error, as Slack's webhooks return it."""
    for response in responses:
        try:
            yield response.json()
        except ValueError:
            word = response.text.strip()
            yield {"error": word} if _CODE.fullmatch(word) else None


def _values(body: Any, path: list[str]) -> Iterator[Any]:
    """All values at that path."""
    if not path:
        yield body
    elif path[0] == "*" and isinstance(body, list):
        for entry in body:
            yield from _values(entry, path[1:])
    elif isinstance(body, Mapping) and path[0] in body:
        yield from _values(body[path[0]], path[1:])
