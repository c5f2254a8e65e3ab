"""Channels of contact groups: their URLs, their titles, and what is wrong with a URL."""

import os
import re
from difflib import get_close_matches
from urllib.parse import unquote

from trunkline.alerts.credentials import misread_credentials
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.values.alert_services import CHATS, channel_url, service_of
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.runtime.optional_parts import ALERTS, has_alerts
lazy from trunkline.alerts.send import known_schemes, plugin_of

FORMS = {
    "dingtalk": "dingtalk://TOKEN, or dingtalk://SECRET@TOKEN for a robot that wants signatures",
    "wecombot": "wecombot://KEY",
    "feishu": "feishu://TOKEN, or feishu://SECRET@TOKEN for a robot that wants signatures",
    "lark": "lark://TOKEN",
    "slack": "slack://TOKEN_A/TOKEN_B/TOKEN_C",
    "mailto": "mailto://USER:PASSWORD@HOST?from=ME&to=YOU, with every @ inside a value as %40",
    "json": "json://HOST:PORT/PATH, or jsons:// with TLS",
}
"""For common schemes, an example URL that error messages show."""

SCHEMES_WITHOUT_FILES = frozenset(
    {*FORMS, "jsons", "mailtos", "discord", "tgram", "workflow", "workflows", "pagerduty", "opsgenie"}
)
"""Services that read no file of the node, unless their URL has a parameter that `_FILE_PARAMETER` matches."""

_FILE_PARAMETER = re.compile(r"[?&;][^?&;=]*(?:template|pgp)", re.IGNORECASE)

_SCHEME = re.compile(r"([A-Za-z][A-Za-z0-9+.-]{0,31})://")

_SEMICOLON_IN_VALUE = re.compile(r";(?!&|$|[\w+-]+=)")
"""A semicolon inside a value of a query. Apprise ends the value there, so in `to=a;b` it would ignore the recipient
b."""


def url_of(channel: Channel) -> str | None:
    """The channel's Apprise URL; None if the environment variable that should contain it is empty or not set."""
    return channel.url or os.environ.get(channel.url_env) or None


def destination_of(channel: Channel) -> str:
    """What channels with the same recipient have in common: the URL, or a text that names the variable without one."""
    return url_of(channel) or f"the variable {channel.url_env}"


def missing_url(channel: Channel) -> str:
    """The error message for a channel for which `url_of` returns None."""
    return f"the environment variable {channel.url_env} is not set"


def title_of(channel: Channel) -> str:
    """The channel's name in logs: its title, the name of its environment variable, or else the scheme of its URL. The
    rest of the URL is secret."""
    return channel.title or channel.url_env or scheme_of(channel.url) or "a channel without a title"


def scheme_of(url: str) -> str:
    """The scheme in lower case; empty if there is none."""
    match = _SCHEME.match(url)
    return match[1].lower() if match else ""


def may_read_files(url: str) -> bool:
    """Whether Apprise might read a file on the node, such as a template, when it sends to this URL.

    The result is true for every service that is not in SCHEMES_WITHOUT_FILES.
    """
    return scheme_of(url) not in SCHEMES_WITHOUT_FILES or _FILE_PARAMETER.search(unquote(unquote(url))) is not None


def with_apprise_urls(group: ContactGroup) -> ContactGroup:
    """The group with an Apprise URL in place of each plain webhook URL, so that nodes of all releases can send to it.

    A web address that Apprise understands by itself, such as that of Discord, stays as it is. This may import Apprise.
    """
    channels = tuple(_with_apprise_url(channel) for channel in group.channels)
    return group if channels == group.channels else group.model_copy(update={"channels": channels})


def _with_apprise_url(channel: Channel) -> Channel:
    if scheme_of(channel.url) not in ("http", "https") or not has_alerts():
        return channel
    if plugin_of(channel.url) is not None:
        return channel
    try:
        return Channel.model_validate(channel.model_dump() | {"url": channel_url(channel.url)})
    except ValueError:  # `channel_problems` reports it
        return channel


def channel_problems(group: ContactGroup) -> list[Problem]:
    """A problem for each channel whose URL Apprise does not accept. URLs in environment variables are not checked.

    This imports Apprise, which takes half a second the first time, so do not call it in the event loop's thread.
    """
    source = f"{group.kind} {group.key}"
    if not has_alerts():
        return [Problem(source, "channels", Reason("alerts_missing", name=ALERTS))]
    problems = []
    for index, channel in enumerate(group.channels):
        reason = url_problem(channel.url) if channel.url else None
        if reason:
            problems.append(Problem(source, f"channels.{index}.url", reason))
    return problems


def url_problem(url: str) -> Reason | None:
    """Why no message can be sent with this URL; None if it is valid.

    The reason quotes only the scheme and special characters of the URL.
    """
    plugin = plugin_of(url)
    if credentials_problem := misread_credentials(url, plugin):
        return credentials_problem
    if plugin is None:
        return _refusal_reason(url)
    _, _, query = url.partition("?")
    if _SEMICOLON_IN_VALUE.search(query):
        return Reason("semicolon_in_query")
    if getattr(plugin, "smtp_host", None) == "":  # Apprise accepts an e-mail URL without a server, but cannot send
        return _refusal_reason(url)
    return None


def _refusal_reason(url: str) -> Reason:
    """The likely reason why Apprise cannot use a URL, with a remedy if there is one."""
    scheme = scheme_of(url)
    if scheme in ("http", "https"):
        service = service_of(url)
        if service in CHATS and not url.startswith(CHATS[service].begins):
            return Reason("incomplete_service_url", service=CHATS[service].name, begins=CHATS[service].begins)
        form = FORMS[service or "json"]
        return Reason("webhook", remedy=Reason("write", name=form))
    if not scheme:
        return Reason("scheme_missing")
    if scheme in known_schemes():
        form = FORMS.get(scheme.removesuffix("s"), "")  # a final s means TLS, as in jsons://
        remedy = Reason("write", name=form) if form else None
        return Reason("url_incomplete", scheme=scheme, remedy=remedy)
    similar_schemes = get_close_matches(scheme, known_schemes(), n=1)
    reason = Reason("scheme_unknown", scheme=scheme)
    return reason.with_remedy(Reason("did_you_mean", name=f"{similar_schemes[0]}://")) if similar_schemes else reason
