"""Recognizes messages that a service rejects with HTTP status 200 and an error code in the body. Apprise does not read
all of them."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Any

import requests

_DONE: Mapping[str, Mapping[str, Container[str]]] = {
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
"""By Apprise's class name: paths of values in the response (* is each entry of a list), and their values for success. A
path that the response does not have is ignored."""

_CODES = ("errcode", "error_code", "code", "StatusCode", "error.code", "error", "errors.*", "retcode", "status")
"""Where services put the reason, for messages that Apprise itself found rejected."""

_CODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.:-]{0,39}")
"""Only a short code of a response is shown: a sentence might repeat secrets."""


def refusal_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """Why the service rejected a message that Apprise considers sent; None if it did not."""
    for answer in _answers(responses):
        for path, done in _DONE.get(service, {}).items():
            for value in _values(answer, path.split(".")):
                if str(value).lower() not in done:
                    return _refused(value, url)
    return None


def reason_of(service: str, responses: Iterable[requests.Response], url: str) -> str | None:
    """Why the service rejected a message that Apprise considers rejected; None if no response says."""
    seen = list(responses)
    if refusal := refusal_of(service, seen, url):
        return refusal
    for answer in _answers(seen):
        for path in _CODES:
            for value in _values(answer, path.split(".")):
                if str(value).lower() not in ("0", "200", "ok", "success", "none", "false", "true"):
                    return _refused(value, url)
    return None


def _refused(code: Any, url: str) -> str:
    written = str(code)
    shown = isinstance(code, int | str) and not isinstance(code, bool)
    secret = len(written) > 7 and written in url
    if shown and not secret and _CODE.fullmatch(written):
        return f"the service rejected it with code {written}"
    return "the service rejected it"


def _answers(responses: Iterable[requests.Response]) -> Iterator[Any]:
    """The parsed bodies: JSON, or a single word, which is the name of an error, as from Slack's webhooks."""
    for response in responses:
        try:
            yield response.json()
        except ValueError:
            yield {"error": response.text.strip()} if _CODE.fullmatch(response.text.strip()) else None


def _values(answer: Any, path: list[str]) -> Iterator[Any]:
    """All values at that path."""
    if not path:
        yield answer
    elif path[0] == "*" and isinstance(answer, list):
        for entry in answer:
            yield from _values(entry, path[1:])
    elif isinstance(answer, Mapping) and path[0] in answer:
        yield from _values(answer[path[0]], path[1:])
