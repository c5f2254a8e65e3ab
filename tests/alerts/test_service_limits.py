"""Text limits of services, as Apprise declares them and as they really are."""

import pytest
from apprise.manager_plugins import NotificationManager

from trunkline.alerts import limits, markup, refusals
from trunkline.alerts.limits import TextLimit, characters, json_bytes, limit_of, sms_size, utf8_bytes
from trunkline.alerts.send import plugin_of

HEX = "0123456789abcdef" * 4
VONAGE = "vonage://AAAAAAAA:aaaaaaaaaaaaaaaa@15551233456/15551233457"


@pytest.mark.parametrize(
    ("url", "limit"),
    [
        (f"dingtalk://{HEX}", TextLimit(250, 19_000, json_bytes, True)),
        (f"wecombot://{HEX}", TextLimit(0, 2048, utf8_bytes)),
        (f"feishu://{HEX}", TextLimit(250, 18_000, utf8_bytes, True)),
        ("tgram://123456789:abcdefg_hijklmnop/12315544/", TextLimit(0, 3584)),  # as HTML
        (f"discord://{'0' * 18}/{'B' * 64}", TextLimit(250, 2000, characters, True)),
        (f"pover://{'u' * 30}@{'a' * 30}", TextLimit(250, 1024)),
        ("mailto://127.0.0.1?from=a%40example.com&to=b%40example.com", TextLimit(250, 32_768)),
        (VONAGE, TextLimit(0, 1600, sms_size)),
        (f"{VONAGE}?overflow=truncate", TextLimit(0, 160, sms_size)),
        ("voipms://pass:me@example.com/16134448888", TextLimit(0, 160, sms_size)),
    ],
)
def test_the_limit_of_a_service(url: str, limit: TextLimit) -> None:
    plugin = plugin_of(url)
    assert plugin is not None
    assert limit_of(plugin) == limit


def test_ntfy_gets_at_most_4096_bytes_whatever_apprise_declares() -> None:
    limit = limit_of(plugin_of("ntfy://topic"))
    assert limit.size is utf8_bytes
    assert 4000 < limit.body <= 4096


def test_every_service_with_its_own_rule_exists_in_apprise() -> None:
    manager = NotificationManager()
    known = {manager[scheme].__name__.removeprefix("Notify") for scheme in manager.schemas()}  # type: ignore[no-untyped-call]
    assert {*limits._CORRECTED_LIMITS, *limits._JOINED_SMS, *refusals._SUCCESS_VALUES, *markup.CHATS} <= known
