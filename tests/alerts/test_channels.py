"""Apprise accepts the URLs in our error messages, and error messages contain no secrets."""

import pytest

from tests.alerts.sent_alerts import group
from trunkline.alerts.channels import FORMS, channel_problems, title_of, url_of
from trunkline.alerts.send import known_schemes, plugin_of
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.values.alert_services import CHATS

SECRET = "5ecre7-c0de-0123456789abcdef0123456789abcdef01"
HEX = "0123456789abcdef" * 3

TAKEN = {
    f"dingtalk://{HEX}": "NotifyDingTalk",
    f"dingtalk://SEC{HEX}@{HEX}": "NotifyDingTalk",
    f"wecombot://{SECRET}": "NotifyWeComBot",
    f"https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key={SECRET}": "NotifyWeComBot",
    f"feishu://{SECRET}": "NotifyFeishu",
    f"lark://{SECRET}": "NotifyLark",
    f"https://open.larksuite.com/open-apis/bot/v2/hook/{SECRET}": "NotifyLark",
    "slack://T1JJ3T3L2/A1BRTD4JD/TIiajkdnlazkcOXrIdevi7FQ": "NotifySlack",
    "https://hooks.slack.com/services/T1JJ3T3L2/A1BRTD4JD/TIiajkdnlazkcOXrIdevi7FQ": "NotifySlack",
    "mailto://me:word@mail.example.com?from=me%40example.com&to=you%40example.com": "NotifyEmail",
    "mailtos://me:word@mail.example.com?to=you%40example.com": "NotifyEmail",
    "json://127.0.0.1:8080/hook": "NotifyJSON",
    "jsons://hooks.example.com/hook": "NotifyJSON",
}

REFUSED = {
    f"dingtlk://{SECRET}": ("dingtlk:// is not a scheme that Apprise supports", "did you mean dingtalk://?"),
    f"zzzzzzzz://{SECRET}": (
        "zzzzzzzz:// is not a scheme that Apprise supports",
        "docs/alerts.md shows the usual ones",
    ),
    SECRET: ("has no scheme", "it begins like mailto:// or dingtalk://; docs/alerts.md shows the usual ones"),
    f"slack://{SECRET}": ("is not a complete slack:// URL", "write slack://TOKEN_A/TOKEN_B/TOKEN_C"),
    "mailtos://": ("is not a complete mailtos:// URL", f"write {FORMS['mailto']}"),
    f"https://oapi.dingtalk.com/robot/send?access_token={SECRET}": (
        "is the address of a web page or webhook, not an Apprise URL",
        f"write {FORMS['dingtalk']}",
    ),
    f"https://open.feishu.cn/open-apis/bot/v2/hook/{SECRET}": (
        "is the address of a web page or webhook, not an Apprise URL",
        "write feishu://TOKEN, or feishu://SECRET@TOKEN for a robot that wants signatures",
    ),
    f"https://[hooks.example.com/{SECRET}": (
        "is the address of a web page or webhook, not an Apprise URL",
        f"write {FORMS['json']}",
    ),
}


@pytest.mark.parametrize("url", TAKEN)
def test_apprise_takes_the_urls_that_the_docs_show(url: str) -> None:
    assert type(plugin_of(url)).__name__ == TAKEN[url]
    assert channel_problems(group(url)) == []


@pytest.mark.parametrize("url", REFUSED)
def test_an_invalid_url_is_refused_without_revealing_secrets(url: str) -> None:
    (problem,) = channel_problems(group("json://127.0.0.1", url))
    assert (problem.place, problem.field) == ("contact_group ops", "channels.1.url")
    assert (problem.message, problem.remedy) == REFUSED[url]
    assert SECRET not in str(problem)


def test_every_scheme_with_an_example_is_one_of_apprise() -> None:
    assert {*FORMS, *CHATS} <= set(known_schemes())


def test_environment_variables_are_read_when_needed(monkeypatch: pytest.MonkeyPatch) -> None:
    channel = Channel(url_env="TRUNKLINE_TEST_HOOK")
    assert url_of(channel) is None
    monkeypatch.setenv("TRUNKLINE_TEST_HOOK", "json://127.0.0.1")
    assert url_of(channel) == "json://127.0.0.1"
    assert channel_problems(ContactGroup(name="ops", channels=(channel,))) == []


@pytest.mark.parametrize(
    ("channel", "title"),
    [
        (Channel(title="the robot", url=f"dingtalk://{SECRET}"), "the robot"),
        (Channel(url=f"DingTalk://{SECRET}"), "dingtalk"),
        (Channel(url_env="OPS_HOOK"), "OPS_HOOK"),
        (Channel(url=SECRET), "a channel without a title"),
    ],
)
def test_a_channel_is_named_by_title_or_scheme_only(channel: Channel, title: str) -> None:
    assert title_of(channel) == title
