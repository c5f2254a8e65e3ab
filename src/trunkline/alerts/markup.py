"""Keeps chat services from reading the text of an alert as markup. Alerts quote text from users and monitored servers.

Chat services read mentions and links even in plain messages, such as `<at user_id="all">` in Feishu or `@everyone` in
Discord. Many services have no way to escape such markup, so its characters are replaced with look-alikes.
"""

from trunkline.reasons.direction import without_direction_marks

CHATS = frozenset(
    {
        "BlueSky",
        "Cliq",
        "DingTalk",
        "Discord",
        "Feishu",
        "Fluxer",
        "GoogleChat",
        "Guilded",
        "Kook",
        "Lark",
        "Mastodon",
        "Matrix",
        "Mattermost",
        "Misskey",
        "NextcloudTalk",
        "Revolt",
        "RocketChat",
        "Ryver",
        "Slack",
        "Synology",
        "Telegram",
        "Twist",
        "Twitter",
        "WeChat",
        "WeComBot",
        "WebexTeams",
        "Workflows",
        "Zoom",
        "Zulip",
    }
)
"""The chat services, by Apprise's class name."""

_LOOK_ALIKES = {"<": "＜", "@": "＠", "](": "]（"}
"""Replacements for the characters that start a tag, a mention, or the target of a Markdown link. Each replacement has
as many characters as the text that it replaces."""


def as_plain_text(service: str, text: str) -> str:
    """The text in a form that this service displays without interpreting it."""
    if service in CHATS:
        for markup, look_alike in _LOOK_ALIKES.items():
            text = text.replace(markup, look_alike)
    return without_direction_marks(text)
