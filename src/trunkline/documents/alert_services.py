"""Converts what the page of an alert service shows, such as the webhook URL of a robot, to the URL of a channel.

Stored channels have Apprise URLs. `describe` converts them back, without their secrets.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import SplitResult, parse_qsl, quote, unquote, urlencode, urlsplit

from trunkline.reasons.reason import Reason

MAIL = "mailto"
WEBHOOK = "json"

TLS_PORT = 465
"""At this port SMTP servers expect TLS from the beginning (RFC 8314), at other ports STARTTLS."""

VISIBLE_TOKEN_LENGTH = 4
"""Characters of a token that are shown, so that two robots can be distinguished."""

MIN_TOKEN_LENGTH = 16
"""No characters of a shorter token are shown."""


@dataclass(frozen=True, slots=True)
class Chat:
    """A chat service whose robots have a webhook. Its URL is `begins`, followed by a token that matches `token`."""

    name: str
    begins: str
    token: str = r"[\w-]+"

    @property
    def host(self) -> str:
        """The host of the webhook."""
        return urlsplit(self.begins).hostname or ""


CHATS: Mapping[str, Chat] = {
    "dingtalk": Chat("DingTalk", "https://oapi.dingtalk.com/robot/send?access_token="),
    "wecombot": Chat("WeCom", "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key="),
    "feishu": Chat("Feishu", "https://open.feishu.cn/open-apis/bot/v2/hook/"),
    "lark": Chat("Lark", "https://open.larksuite.com/open-apis/bot/v2/hook/"),
    "slack": Chat("Slack", "https://hooks.slack.com/services/", r"\w+/\w+/\w+"),
}
"""By the scheme of their Apprise URLs."""


@dataclass(frozen=True, slots=True)
class MailServer:
    """The SMTP server for e-mail. `server` can have a port. With a password, the connection uses TLS."""

    server: str
    user: str = ""
    password: str = ""


def service_of(typed: str) -> str:
    """The Apprise scheme for a URL or an e-mail address, without the s for TLS (`json` also for `jsons`). Empty for
    other text."""
    url = _split(typed.strip())
    if url.scheme in ("http", "https") and url.hostname:
        return next((scheme for scheme, chat in CHATS.items() if chat.host == url.hostname), WEBHOOK)
    if "://" not in typed:
        return MAIL if "@" in typed else ""
    return {"jsons": WEBHOOK, "mailtos": MAIL}.get(url.scheme, url.scheme)


def channel_url(typed: str, secret: str = "") -> str:
    """The URL of the channel for the URL that a service shows. `secret` is for DingTalk robots with signatures.

    Apprise URLs stay as they are. Raises ValueError with a Reason if the URL is not complete.
    """
    typed = typed.strip()
    secret = secret.strip()
    url = _split(typed)
    service = service_of(typed)
    if not service or "://" not in typed:
        raise ValueError(Reason("no_service_url"))
    if url.scheme not in ("http", "https"):
        return typed
    if service == WEBHOOK:
        query = urlencode([(f"-{name}", value) for name, value in parse_qsl(url.query, keep_blank_values=True)])
        return url._replace(scheme="json" if url.scheme == "http" else "jsons", query=query, fragment="").geturl()
    chat = CHATS[service]
    match = re.fullmatch(rf"{re.escape(chat.begins)}({chat.token})/?([?&#].*)?", typed)
    if not match:
        raise ValueError(Reason("incomplete_service_url", service=chat.name, begins=chat.begins))
    login = f"{quote(secret, safe='')}@" if secret else ""
    return f"{service}://{login}{match[1]}"


def mail_url(recipients: str, through: MailServer) -> str:
    """The URL of a channel that sends e-mail to these addresses, which are separated by commas or spaces.

    The sender is the user if that is an address, otherwise the first recipient. Raises ValueError with a Reason.
    """
    addresses = [address for address in re.split(r"[\s,;，；]+", recipients) if address]
    user = through.user.strip()
    server = _split(f"//{through.server.strip()}")
    if not addresses or not all(re.fullmatch(r"[^@/?&]+@[^@/?&]+", address) for address in addresses):
        raise ValueError(Reason("no_mail_address"))
    if not server.hostname or server.path:
        raise ValueError(Reason("no_mail_server"))
    login = ":".join(quote(part, safe="") for part in (user, through.password) if part)
    options = {"from": user if "@" in user else addresses[0], "to": ",".join(addresses)}
    if through.password and server.port == TLS_PORT:
        options["mode"] = "ssl"
    scheme = "mailtos" if through.password else "mailto"
    authority = f"{login}@{server.netloc}" if login else server.netloc
    return f"{scheme}://{authority}?{urlencode(options)}"


def describe(stored: str) -> tuple[str, str]:
    """Returns the service of a stored channel (see `service_of`), and its URL as the service shows it, without
    secrets."""
    url = _split(stored)
    service = service_of(stored)
    host = url.netloc.rpartition("@")[2]
    if service in CHATS:
        return service, _without_token(stored, service)
    if service == MAIL:
        recipients = dict(parse_qsl(url.query)).get("to") or unquote(url.path.strip("/"))
        return service, f"{recipients} ({host})" if recipients else host
    if service == WEBHOOK:
        scheme = {"json": "http", "jsons": "https"}.get(url.scheme, url.scheme)
        has_hidden_part = url.path.strip("/") or url.query
        return service, f"{scheme}://{host}/…" if has_hidden_part else f"{scheme}://{host}"
    return service, f"{url.scheme}://…"


def _without_token(stored: str, service: str) -> str:
    chat = CHATS[service]
    address = stored.removeprefix(chat.begins) if stored.startswith(chat.begins) else stored.partition("://")[2]
    path = re.split("[?&#]", address)[0]
    token = path.rpartition("@")[2].strip("/")
    if not re.fullmatch(chat.token, token):  # another way to use the service, such as a bot of Slack
        return f"{service}://…"
    ending = token[-VISIBLE_TOKEN_LENGTH:] if len(token) >= MIN_TOKEN_LENGTH else ""
    return f"{chat.begins}…{ending}"


def _split(url: str) -> SplitResult:
    """The parts of a URL; all empty if it is not valid."""
    try:
        parts = urlsplit(url)
        parts.port  # noqa: B018  raises ValueError
    except ValueError:
        return urlsplit("")
    return parts
