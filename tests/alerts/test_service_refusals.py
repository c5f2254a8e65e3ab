"""Services that reject a message with status 200, imitated by local servers."""

import asyncio
from types import SimpleNamespace

import pytest
from apprise.manager_plugins import NotificationManager

from tests.alerts.sent_alerts import alert, group
from tests.support.local_servers import Webhook
from trunkline.alerts.attempt import send, send_test
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.documents.values.alert_services import CHATS, channel_url
from trunkline.health.events import Message

pytestmark = pytest.mark.anyio

HEX = "0123456789abcdef" * 4
FEISHU = f"feishu://{HEX}"
WECOM = f"wecombot://{HEX}"
DINGTALK = f"dingtalk://{HEX}"
VONAGE = "vonage://AAAAAAAA:aaaaaaaaaaaaaaaa@15551233456/15551233457"
SLACK = "slack://T1JJ3T3L2/A1BRTD4JD/TIiajkdnlazkcOXrIdevi7FQ"


def lead_to(port: int, url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Has the service of this URL be the local server."""
    plugin = NotificationManager()[url.partition(":")[0]]
    name = "webhook_url" if url == SLACK else "notify_url"
    monkeypatch.setattr(plugin, name, f"http://127.0.0.1:{port}/")


@pytest.mark.parametrize(
    ("url", "answer", "error"),
    [
        (FEISHU, b'{"code":19024,"msg":"Key Words Not Found"}', "the service rejected it with code 19024"),
        (FEISHU, b'{"StatusCode":9499,"StatusMessage":"Bad Request"}', "the service rejected it with code 9499"),
        (FEISHU, b'{"code":0,"StatusCode":0,"msg":"success"}', None),
        (WECOM, b'{"errcode":45009,"errmsg":"api freq out of limit"}', "the service rejected it with code 45009"),
        (WECOM, b'{"errcode":0,"errmsg":"ok"}', None),
        (DINGTALK, b'{"errcode":310000,"errmsg":"keywords"}', "the service rejected it with code 310000"),
        (DINGTALK, b'{"errcode":0,"errmsg":"ok"}', None),
        (VONAGE, b'{"message-count":"1","messages":[{"status":"4"}]}', "the service rejected it with code 4"),
        (VONAGE, b'{"message-count":"1","messages":[{"status":"0"}]}', None),
        (SLACK, b"no_service", "the service rejected it with code no_service"),
        (SLACK, b"ok", None),
    ],
)
async def test_rejection_with_status_200_is_an_error_with_its_code(
    url: str, answer: bytes, error: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with Webhook(200, answer).serving() as service:
        lead_to(service.port, url, monkeypatch)
        (outcome,) = await send_test(group(url))
        assert service.got.qsize() == 1
    assert (outcome.ok, outcome.detail) == (error is None, error or "sent")


@pytest.mark.parametrize("scheme", ["feishu", "lark"])
async def test_a_robot_with_a_secret_gets_a_signature(scheme: str, monkeypatch: pytest.MonkeyPatch) -> None:
    url = channel_url(f"{CHATS[scheme].begins}{HEX}", secret="demo/+")
    async with Webhook(200, b'{"code":0}').serving() as service:
        lead_to(service.port, url, monkeypatch)
        monkeypatch.setattr("trunkline.alerts.send.time", SimpleNamespace(time=lambda: 1599360473.5))
        (outcome,) = await send_test(group(url))
        got = service.got.get_nowait()
    assert outcome.ok
    # printf '' | openssl dgst -sha256 -hmac $'1599360473\ndemo/+' -binary | base64
    assert (got["timestamp"], got["sign"], got["msg_type"]) == (
        "1599360473",
        "1bm97hg3syvIH6PUcTk2ewLFrWa0MPh01Cg76QT6u3s=",
        "text",
    )


async def test_pushdeer_rejects_with_its_own_code() -> None:
    async with Webhook(200, b'{"code":80501,"error":"a-secret is wrong"}').serving() as service:
        (outcome,) = await send_test(group(f"pushdeer://127.0.0.1:{service.port}/{'a' * 30}"))
    assert (outcome.ok, outcome.detail) == (False, "the service rejected it with code 80501")


async def test_a_custom_webhook_may_return_anything() -> None:
    async with Webhook(200, b'{"code":7,"errcode":8,"ok":false}').serving() as service:
        (outcome,) = await send_test(group(service.url))
    assert outcome.ok


async def test_parts_of_the_url_in_a_response_are_not_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    async with Webhook(200, b'{"errcode":"0123456789abcdef"}').serving() as service:
        lead_to(service.port, DINGTALK, monkeypatch)
        (outcome,) = await send_test(group(DINGTALK))
    assert outcome.detail == "the service rejected it"


@pytest.mark.parametrize("overflow", ["upstream", "split"])
async def test_a_large_incident_is_one_short_message(overflow: str, monkeypatch: pytest.MonkeyPatch) -> None:
    alerts = [alert(number, title=f"web-{number} is down", body="w" * 500) for number in range(200)]

    def write(limit: TextLimit) -> Message:
        return message_of_all(alerts, limit)

    async with Webhook(200, b'{"messages":[{"status":"0"}]}').serving() as service:
        lead_to(service.port, VONAGE, monkeypatch)
        assert await asyncio.to_thread(send, f"{VONAGE}?overflow={overflow}", write, "warning") is None
        got = [service.got.get_nowait()["text"] for _ in range(service.got.qsize())]
    (text,) = got
    assert len(text) <= (1600 if overflow == "upstream" else 160)
    assert text.startswith("trunkline: web-0 is down (+199 more)")
    assert "more in the alert log" in text
