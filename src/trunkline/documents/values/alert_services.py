"""Converts the URL that an alert service gives its users, such as a chat robot's webhook, to the URL of a channel.

Channels are stored with Apprise URLs. `describe` converts a stored URL back for display, without its secrets.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import SplitResult, parse_qsl, quote, unquote, urlencode, urlsplit

from trunkline.reasons.reason import Reason

MAIL = "mailto"
WEBHOOK = "json"

TLS_PORT = 465
"""On this port, SMTP servers expect TLS from the start (RFC 8314). On other ports they expect STARTTLS."""

VISIBLE_TOKEN_LENGTH = 4
"""How many characters from the end of a token are shown, so that two robots can be distinguished."""

MIN_TOKEN_LENGTH = 16
"""A token that is shorter than this is hidden completely."""


@dataclass(frozen=True, slots=True)
class Chat:
    """A chat service whose robots receive messages through a webhook."""

    name: str
    begins: str
    """The part of the webhook's URL before the token."""
    token: str = r"[\w-]+"
    """A regular expression that matches the token."""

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
"""The chat services, by the scheme of their Apprise URLs."""


@dataclass(frozen=True, slots=True)
class MailServer:
    """The SMTP server for e-mail. `server` can have a port. With a password, the connection uses TLS."""

    server: str
    user: str = ""
    password: str = ""


def service_of(typed: str) -> str:
    """The Apprise scheme for a URL or an e-mail address, or an empty string for any other text.

    The scheme's TLS variant counts as the same service: `jsons://…` gives `json`.
    """
    url = _split(typed.strip())
    if url.scheme in ("http", "https") and url.hostname:
        return next((scheme for scheme, chat in CHATS.items() if chat.host == url.hostname), WEBHOOK)
    if "://" not in typed:
        return MAIL if "@" in typed else ""
    return {"jsons": WEBHOOK, "mailtos": MAIL}.get(url.scheme, url.scheme)


def channel_url(typed: str, secret: str = "") -> str:
    """Converts the URL that a service gives its users to an Apprise URL. An Apprise URL is returned unchanged.

    `secret` is the signing secret of a robot. Raises ValueError with a Reason if the URL is incomplete.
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
        # Apprise passes a parameter on to the webhook if its name begins with "-".
        parameters = parse_qsl(url.query, keep_blank_values=True)
        query = urlencode([(f"-{name}", value) for name, value in parameters])
        return url._replace(scheme="json" if url.scheme == "http" else "jsons", query=query, fragment="").geturl()
    chat = CHATS[service]
    match = re.fullmatch(rf"{re.escape(chat.begins)}({chat.token})/?([?&#].*)?", typed)
    if not match:
        raise ValueError(Reason("incomplete_service_url", service=chat.name, begins=chat.begins))
    login = f"{quote(secret, safe='')}@" if secret else ""
    return f"{service}://{login}{match[1]}"


def mail_url(recipients: str, smtp: MailServer) -> str:
    """The URL of a channel that sends e-mail to the `recipients`, which are separated by commas or spaces.

    The sender is the SMTP user name if that is an e-mail address, otherwise the first recipient. Raises ValueError with
    a Reason if the recipients or the server are invalid.
    """
    addresses = [address for address in re.split(r"[\s,;，；]+", recipients) if address]
    user = smtp.user.strip()
    server = _split(f"//{smtp.server.strip()}")
    if not addresses or not all(re.fullmatch(r"[^@/?&]+@[^@/?&]+", address) for address in addresses):
        raise ValueError(Reason("no_mail_address"))
    if not server.hostname or server.path:
        raise ValueError(Reason("no_mail_server"))
    login = ":".join(quote(part, safe="") for part in (user, smtp.password) if part)
    options = {"from": user if "@" in user else addresses[0], "to": ",".join(addresses)}
    if smtp.password and server.port == TLS_PORT:
        options["mode"] = "ssl"
    scheme = "mailtos" if smtp.password else "mailto"
    authority = f"{login}@{server.netloc}" if login else server.netloc
    return f"{scheme}://{authority}?{urlencode(options)}"


def describe(stored: str) -> tuple[str, str]:
    """The service of a stored channel URL (see `service_of`), and a text for display: the URL in the service's own
    form, without secrets."""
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
    if not re.fullmatch(chat.token, token):  # not a webhook, but for example a Slack bot
        return f"{service}://…"
    ending = token[-VISIBLE_TOKEN_LENGTH:] if len(token) >= MIN_TOKEN_LENGTH else ""
    return f"{chat.begins}…{ending}"


def _split(url: str) -> SplitResult:
    """The parts of a URL; all empty if it is not valid."""
    try:
        parts = urlsplit(url)
        parts.port  # noqa: B018  reading the port raises ValueError if it is invalid
    except ValueError:
        return urlsplit("")
    return parts
