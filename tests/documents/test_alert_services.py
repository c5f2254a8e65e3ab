"""What the pages of alert services show becomes a channel that Apprise accepts, and is shown without its secrets."""

import re
from urllib.parse import quote

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.alerts.send import plugin_of
from trunkline.documents.values.alert_services import CHATS, MailServer, channel_url, describe, mail_url, service_of

TOKEN = "0123456789abcdef" * 4
KEY = "693a91f6-7aaa-4bc4-97a0-0ec2sifa5aaa"
SLACK = "T0123456/B0123456/" + "secret" * 4

PASTED = [
    (
        f"https://oapi.dingtalk.com/robot/send?access_token={TOKEN}",
        f"dingtalk://{TOKEN}",
        "https://oapi.dingtalk.com/robot/send?access_token=…cdef",
    ),
    (
        f" https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key={KEY}\n",
        f"wecombot://{KEY}",
        "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=…5aaa",
    ),
    (
        f"https://open.feishu.cn/open-apis/bot/v2/hook/{KEY}",
        f"feishu://{KEY}",
        "https://open.feishu.cn/open-apis/bot/v2/hook/…5aaa",
    ),
    (
        f"https://open.larksuite.com/open-apis/bot/v2/hook/{KEY}",
        f"lark://{KEY}",
        "https://open.larksuite.com/open-apis/bot/v2/hook/…5aaa",
    ),
    (f"https://hooks.slack.com/services/{SLACK}", f"slack://{SLACK}", "https://hooks.slack.com/services/…cret"),
    (
        "https://ops.example.com:8443/hook/s3cret",
        "jsons://ops.example.com:8443/hook/s3cret",
        "https://ops.example.com:8443/…",
    ),
    ("http://127.0.0.1/?key=a%26b&x=", "json://127.0.0.1/?-key=a%26b&-x=", "http://127.0.0.1/…"),
    ("http://ann:pw@127.0.0.1", "json://ann:pw@127.0.0.1", "http://127.0.0.1"),
    (
        "discord://4174216298/JHMHI8qBe7bk2ZwO5U711o3dV_js",
        "discord://4174216298/JHMHI8qBe7bk2ZwO5U711o3dV_js",
        "discord://…",
    ),
]


@pytest.mark.parametrize(("pasted", "stored", "shown"), PASTED)
def test_a_pasted_url_becomes_a_channel_and_is_shown_without_secrets(pasted: str, stored: str, shown: str) -> None:
    assert channel_url(pasted) == stored
    assert plugin_of(stored) is not None
    assert describe(stored) == (service_of(pasted), shown)
    assert channel_url(stored) == stored


def test_a_dingtalk_robot_can_have_a_signing_secret() -> None:
    stored = channel_url(f"https://oapi.dingtalk.com/robot/send?access_token={TOKEN}", " SEC0ab1 ")
    assert stored == f"dingtalk://SEC0ab1@{TOKEN}"
    assert plugin_of(stored).secret == "SEC0ab1"
    assert "SEC" not in describe(stored)[1]


@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ("", "not a URL"),
        ("our robot", "not a URL"),
        ("https://[::1", "not a URL"),
        (
            "https://oapi.dingtalk.com/robot/send",
            "the URL of a DingTalk robot is https://oapi.dingtalk.com/robot/send?access_token=",
        ),
        ("https://hooks.slack.com/services/T1/B2", "the URL of a Slack robot is https://hooks.slack.com/services/"),
    ],
)
def test_an_incomplete_url_is_refused_with_its_form(typed: str, message: str) -> None:
    with pytest.raises(ValueError, match=f"^{re.escape(message)}"):
        channel_url(typed)


MAILS = [
    ("ops@example.com", MailServer("127.0.0.1:2525"), "127.0.0.1:2525", None, "insecure", "ops@example.com"),
    (
        "a@b.cn，c@d.cn",
        MailServer("mail.b.cn:465", "gtm@b.cn", "p/w@1"),
        "mail.b.cn:465",
        "gtm@b.cn",
        "ssl",
        "gtm@b.cn",
    ),
    ("a@b.cn c@d.cn", MailServer("mail.b.cn:587", "gtm", "p"), "mail.b.cn:587", "gtm", "starttls", "a@b.cn"),
]


@pytest.mark.parametrize(("to", "through", "server", "user", "mode", "sender"), MAILS)
def test_mail_is_sent_as_the_user_and_with_tls_if_there_is_a_password(
    to: str, through: MailServer, server: str, user: str | None, mode: str, sender: str
) -> None:
    stored = mail_url(to, through)
    plugin = plugin_of(stored)
    assert (f"{plugin.smtp_host}:{plugin.port}", plugin.user, plugin.secure_mode) == (server, user, mode)
    assert (plugin.password or "", plugin.from_addr[1]) == (through.password, sender)
    recipients = [address for _, address in plugin.targets]
    assert describe(stored) == ("mailto", f"{','.join(recipients)} ({server})")


@pytest.mark.parametrize(("to", "server"), [("", "mail.b.cn"), ("ops", "mail.b.cn"), ("a@b.cn", ""), ("a@b.cn", "x:y")])
def test_mail_needs_addresses_and_a_server(to: str, server: str) -> None:
    with pytest.raises(ValueError, match="mail"):
        mail_url(to, MailServer(server))


WORD = st.text("abcdefghij0123456789", min_size=5, max_size=60)


@given(st.sampled_from([*CHATS]), WORD, WORD)
def test_no_description_contains_a_token_or_secret(scheme: str, token: str, secret: str) -> None:
    for stored in (
        f"{scheme}://{quote(secret)}@{token}",
        f"{CHATS[scheme].begins}{token}",
        f"json://a:{secret}@h/{token}",
    ):
        shown = describe(stored)[1].removeprefix(CHATS[scheme].begins)
        assert token not in shown
        assert secret not in shown
