"""Recognizes messages that a service rejects with HTTP status 200 and an error code in the body.

Apprise overlooks some of these codes.
"""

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

A * in a path stands for each entry of a list. A path that the response does not have is ignored. If no values are
listed, any value at the path is an error.
"""

_CODE_PATHS = ("errcode", "error_code", "code", "StatusCode", "error.code", "error", "errors.*", "retcode", "status")
"""Common paths of the error code in a response. They are searched only after Apprise has reported a failure."""

_NOT_ERROR_CODES = ("0", "200", "ok", "success", "none", "false", "true")

_CODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.:-]{0,39}")
"""A short error code. Error messages show nothing else of a response, because a whole sentence might contain
secrets."""

_MIN_SECRET_LENGTH = 8
"""A code of at least this length that also occurs in the URL may be a secret."""


def refusal_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """For a message that Apprise reports as sent: why the service rejected it after all, or None if it was accepted."""
    for body in _bodies(responses):
        for path, success_values in _SUCCESS_VALUES.get(service, {}).items():
            for value in _values(body, path.split(".")):
                if str(value).lower() not in success_values:
                    return _refused(value, url)
    return None


def reason_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """For a message that Apprise reports as failed: why the service rejected it, or None if no response says why."""
    all_responses = list(responses)
    if refusal := refusal_of(service, all_responses, url):
        return refusal
    for body in _bodies(all_responses):
        for path in _CODE_PATHS:
            for value in _values(body, path.split(".")):
                if str(value).lower() not in _NOT_ERROR_CODES:
                    return _refused(value, url)
    return None


def _refused(code: Any, url: str) -> str:
    """The error message for a rejection. It quotes the service's code only if the code cannot be a secret."""
    text = str(code)
    is_number_or_text = isinstance(code, int | str) and not isinstance(code, bool)
    may_be_secret = len(text) >= _MIN_SECRET_LENGTH and text in url
    if is_number_or_text and not may_be_secret and _CODE.fullmatch(text):
        return f"the service rejected it with code {text}"
    return "the service rejected it"


def _bodies(responses: Iterable[requests.Response]) -> Iterator[Any]:
    """The body of each response as parsed JSON. A body that is a single word, as Slack's webhooks return for errors,
    becomes `{"error": word}`. Any other body becomes None."""
    for response in responses:
        try:
            yield response.json()
        except ValueError:
            word = response.text.strip()
            yield {"error": word} if _CODE.fullmatch(word) else None


def _values(body: Any, path: list[str]) -> Iterator[Any]:
    """All values at a path in a JSON body. The path is a list of keys, in which * stands for each entry of a list."""
    if not path:
        yield body
    elif path[0] == "*" and isinstance(body, list):
        for entry in body:
            yield from _values(entry, path[1:])
    elif isinstance(body, Mapping) and path[0] in body:
        yield from _values(body[path[0]], path[1:])
