"""Alerts sent with Apprise to servers on loopback: they arrive, or the reason is reported without the URL."""

import asyncio
import io
import itertools
import logging
import socket
from dataclasses import replace
from functools import partial

import pytest
from structlog.testing import capture_logs

from tests.alerts.sent_alerts import Clock, Results, alert, group, running
from tests.support.local_servers import MailServer, Webhook
from trunkline.alerts.alert import AffectedUsers, Alert
from trunkline.alerts.attempt import send_test, sender
from trunkline.alerts.delivery import Delivery
from trunkline.documents.contact_group import Channel, ContactGroup, Event, Severity
from trunkline.health.events import AlertReasons
from trunkline.reasons.reason import Reason
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = pytest.mark.anyio


async def test_a_webhook_receives_the_alert() -> None:
    results = Results()
    delivery = Delivery(results)
    async with Webhook().serving() as hook, running(delivery):
        delivery.take(
            alert(3, Event.ADDR_POOL_AVAILABLE, "pool 线路 <P> is available again", "all & sundry"), [group(hook.url)]
        )
        assert await results.next() == [DeliveryResult(3, "ops", "0", True, 1, "sent")]
        got = hook.got.get_nowait()
    assert got["title"] == "trunkline: pool 线路 <P> is available again"
    assert got["message"] == "all & sundry\nResolved, 2026-01-02 03:04:08 UTC"
    assert got["type"] == "success"


async def test_a_mail_contains_the_alert() -> None:
    results = Results()
    delivery = Delivery(results)
    async with MailServer().serving() as server, running(delivery):
        delivery.take(alert(3, title="address 线路 fails its checks"), [group(server.url)])
        assert await results.next() == [DeliveryResult(3, "ops", "0", True, 1, "sent")]
        mail = server.got.get_nowait()
    assert mail["Subject"] == "trunkline: address 线路 fails its checks"
    assert "ops@example.com" in mail["To"]
    assert "03:04:08 UTC" in mail.as_string()


async def no_pause(seconds):
    pass


async def test_a_refused_recipient_does_not_repeat_the_mail_to_the_others() -> None:
    results = Results()
    delivery = Delivery(results)
    async with MailServer().serving() as server, running(delivery):
        delivery.take(alert(3), [group(f"{server.url},unknown%40example.com,night%40example.com")])
        (result,) = await results.next()
    assert (result.ok, result.tries, server.got.qsize()) == (False, 1, 2)
    assert result.detail == "the mail server refused 1 of 3 recipients; the others got the message"


@pytest.mark.slow
async def test_a_full_mailbox_does_not_repeat_a_critical_mail_to_the_others_for_a_day() -> None:
    results = Results()
    delivery = Delivery(results, sleep=no_pause, monotonic=partial(next, itertools.count(step=60)))
    async with MailServer().serving() as server, running(delivery):
        delivery.take(replace(alert(3), severity=Severity.CRITICAL), [group(f"{server.url},full%40example.com")])
        (result,) = await results.next()
    assert (result.ok, result.tries, server.got.qsize()) == (False, 5, 5)


async def test_a_webhook_can_pair_a_failure_with_its_end() -> None:
    users = AffectedUsers("20260102-030405", ["www.example.com"], ["mobile"], 1.5)
    results = Results()
    delivery = Delivery(results)
    async with Webhook().serving() as hook, running(delivery):
        for number, event in enumerate([Event.ADDR_ALERT, Event.ADDR_RESUME]):
            delivery.take(replace(alert(number, event), kind="address", key="线路 1", users=users), [group(hook.url)])
        await results.next(2)
        failure, end = hook.got.get_nowait()["alerts"]
    assert failure["id"] == end["id"] == "address/线路 1"
    assert (failure["state"], end["state"]) == ("failing", "resolved")
    assert [end[name] for name in ("incident", "names", "lines", "start")] == list(users)


async def test_a_critical_alert_is_repeated_for_longer_than_a_warning() -> None:
    errors = ["refused"] * 20
    results = Results()
    minutes = partial(next, itertools.count(step=60))
    delivery = Delivery(
        results, sleep=no_pause, monotonic=minutes, send=lambda *message: errors.pop() if errors else None
    )
    async with running(delivery):
        for number, severity in enumerate(Severity):
            delivery.take(replace(alert(number), severity=severity), [group("json://127.0.0.1/")])
        outcomes = await results.next(2)
    assert [(outcome.ok, outcome.tries) for outcome in outcomes] == [(False, 5), (True, 21)]


async def test_a_webhook_that_recovers_gets_one_message_with_all_alerts() -> None:
    results = Results()
    clock = Clock()
    delivery = Delivery(results, sleep=clock.sleep)
    async with Webhook(500).serving() as hook, running(delivery):
        delivery.take(alert(1), [group(hook.url)])
        await clock.sleeping()
        delivery.take(alert(2), [group(hook.url)])
        hook.status = 200
        clock.wake()
        outcomes = await results.next(2)
        titles = [hook.got.get_nowait()["title"] for _ in range(hook.got.qsize())]
    assert [(outcome.alert, outcome.ok, outcome.tries) for outcome in outcomes] == [(1, True, 2), (2, True, 1)]
    assert titles == ["trunkline: alert 1", "trunkline: alert 1 (+1 more)"]


def _outage(event: Event = Event.ADDR_ALERT, severity: Severity = Severity.CRITICAL) -> Alert:
    title = Reason("fails_for", address="web-1", lines=("telecom",))
    reasons = AlertReasons(title, Reason("is_down", cause=Reason("no_answer", seconds=1)))
    return replace(alert(3, event), reasons=reasons, severity=severity)


@pytest.mark.parametrize(
    ("alerts", "message_type"),
    [
        ([_outage()], "failure"),
        ([_outage(severity=Severity.WARNING)], "warning"),
        ([_outage(Event.ADDR_RESUME)], "success"),
        ([alert(1), _outage(), alert(4, Event.ADDR_RESUME)], "failure"),
    ],
    ids=["critical", "warning", "recovery", "joined"],
)
async def test_the_type_of_a_webhook_is_that_of_the_worst_alert(alerts: list[Alert], message_type: str) -> None:
    results = Results()
    delivery = Delivery(results)
    async with Webhook().serving() as hook, running(delivery):
        for waiting in alerts:
            delivery.take(waiting, [group(hook.url)])
        await results.next(len(alerts))
    assert hook.got.get_nowait()["type"] == message_type


async def test_each_channel_gets_alerts_and_tests_in_its_language() -> None:
    results = Results()
    delivery = Delivery(results)
    async with Webhook().serving() as english, Webhook().serving() as chinese, MailServer().serving() as mail:
        in_chinese = [Channel(url=receiver.url, language="zh") for receiver in (chinese, mail)]
        contact = ContactGroup(name="ops", channels=(Channel(url=english.url), *in_chinese))
        async with running(delivery):
            delivery.take(_outage(), [contact])
            await results.next(3)
        await send_test(contact)
    posted = chinese.got.get_nowait()
    assert (posted["title"], posted["type"]) == ("trunkline: web-1 对中国电信异常", "failure")
    assert posted["message"].splitlines()[:2] == ["原因：1 秒内无响应", "严重，2026-01-02 03:04:08 UTC"]
    posted_in_english = english.got.get_nowait()
    assert posted_in_english["title"] == "trunkline: web-1 is down for China Telecom"
    assert posted_in_english.keys() == posted.keys()
    letter = mail.got.get_nowait()
    assert letter["Subject"] == posted["title"]
    assert letter.get_body().get_content().splitlines() == posted["message"].splitlines()
    assert chinese.got.get_nowait()["message"] == "这是一条测试消息：ops 的告警将发送到此渠道。"
    assert english.got.get_nowait()["title"] == "trunkline: a test"


async def reason(url: str, limit: float = 20) -> str:
    """Why one message through this URL fails."""
    (outcome,) = await send_test(group(url), limit=limit)
    assert not outcome.ok
    return outcome.detail


async def test_errors_of_webhooks_are_explained() -> None:
    async with Webhook(503).serving() as refusing, Webhook(None).serving() as slow:
        assert await reason(refusing.url) == "the service returned HTTP 503"
        assert await reason(slow.url.replace("rto=20", "rto=0.1")) == "no answer in time"
        assert await reason(slow.url, limit=0.1) == "no answer within 0.1 s"
    assert await reason(refusing.url) == "connection refused"


async def test_an_unresolvable_host_name_is_explained(monkeypatch: pytest.MonkeyPatch) -> None:
    def nowhere(*about: object, **more: object) -> None:
        raise socket.gaierror(-2, "Name or service not known")

    monkeypatch.setattr(socket, "getaddrinfo", nowhere)
    for url in ("json://nobody.example/a-secret-token", "mailto://me:a-secret@nobody.example"):
        assert await reason(url) == "its name cannot be resolved"


async def test_errors_of_mail_servers_are_explained() -> None:
    async with MailServer("554 5.7.1 no such luck").serving() as server:
        assert await reason(server.url) == "the mail server returned 554"
        assert await reason(server.url.replace("mailto", "mailtos")) == "the mail server ended the session"
    assert await reason(server.url) == "connection refused"


async def test_logs_and_results_contain_no_more_of_a_url_than_its_scheme(monkeypatch: pytest.MonkeyPatch) -> None:
    results = Results()
    refusing = Webhook(500)
    logged = io.StringIO()
    monkeypatch.setattr(logging.getLogger(), "handlers", [logging.StreamHandler(logged)])
    async with refusing.serving():
        urls = [refusing.url, "json://u:a-secret@127.0.0.1:1/a-secret", "nope://a-secret", "mailto://a-secret"]
        channels = tuple(Channel(url=url) for url in urls)
        with capture_logs() as logs:
            delivery = Delivery(results, gaps=[0])
            async with running(delivery):
                delivery.take(alert(), [ContactGroup(name="ops", channels=channels)])
                outcomes = await results.next(4)
    written = f"{logs} {outcomes} {logged.getvalue()}"
    assert "did not reach ops through json" in written
    assert "a-secret" not in written


async def test_a_test_message_reports_every_channel_in_order() -> None:
    async with Webhook().serving() as hook, Webhook(500).serving() as failing:
        channels = (
            Channel(url=failing.url),
            Channel(title="hook", url=hook.url),
            Channel(url_env="TRUNKLINE_TEST_UNSET"),
        )
        outcomes = await send_test(ContactGroup(name="ops", channels=channels))
        assert hook.got.get_nowait()["title"] == "trunkline: a test"
    unset = "the environment variable TRUNKLINE_TEST_UNSET is not set"
    assert [(outcome.channel, outcome.ok, outcome.tries, outcome.detail) for outcome in outcomes] == [
        ("json", False, 1, "the service returned HTTP 500"),
        ("hook", True, 1, "sent"),
        ("TRUNKLINE_TEST_UNSET", False, 0, unset),
    ]


async def test_failing_channels_do_not_block_the_event_loop() -> None:
    """Another task keeps running while messages are being sent."""
    results = Results()
    ticks = 0
    with socket.create_server(("127.0.0.1", 0), backlog=0) as full:
        away = [f"json://127.0.0.1:{full.getsockname()[1]}/{n}" for n in range(5)]
        async with Webhook(None).serving() as slow, Webhook(500).serving() as failing:
            urls = [*(f"{slow.url}&n={n}" for n in range(10)), *away, failing.url]
            delivery = Delivery(results, gaps=[0.01], limit=0.2)
            async with running(delivery):
                delivery.take(alert(), [group(*urls)])
                waiting = asyncio.create_task(results.next(len(urls)))
                while not waiting.done():
                    await asyncio.sleep(0.001)
                    ticks += 1
    assert not any(one.ok for one in waiting.result())
    assert ticks > 20


async def test_alerts_connect_only_to_permitted_destinations() -> None:
    deny_loopback = sender(Destinations(denied=read_networks("loopback")))
    async with Webhook().serving() as hook, MailServer().serving() as server:
        for url in (hook.url, server.url):
            (result,) = await send_test(group(url), send=deny_loopback)
            assert (result.ok, result.detail) == (
                False,
                "the start options of this node deny connections to its address",
            )
        assert (hook.got.empty(), server.got.empty()) == (True, True)


async def test_a_webhook_cannot_redirect_to_a_denied_destination() -> None:
    send = sender(Destinations(denied=read_networks("127.0.0.2")))
    async with Webhook(307).serving() as hook:
        hook.headers = (f"Location: http://127.0.0.2:{hook.port}/",)
        (result,) = await send_test(group(hook.url), send=send)
    assert result.detail == "the start options of this node deny connections to its address"
