"""Delivery of alerts: once, retried at growing intervals, combined, given up."""

import asyncio
import threading
from collections.abc import Sequence
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.alerts.sent_alerts import Clock, Results, alert, group, running
from tests.support.waiting import TIMEOUT
from trunkline.alerts.alert import Alert
from trunkline.alerts.attempt import error_within
from trunkline.alerts.delivery import RETRY_DELAYS, Delivery
from trunkline.alerts.fitting import ComposeMessage
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.pace import BURST, INTERVAL, Pace
from trunkline.documents.contact_group import Channel, ContactGroup, Event, Severity
from trunkline.health.events import Message
from trunkline.reasons.reason import Reason
from trunkline.results.logs import DeliveryResult

pytestmark = pytest.mark.anyio

ROOMY = TextLimit(250, 32_768)
HOOK = "json://127.0.0.1/hook"
MAX_WAITING = 5
OPS = group(HOOK)


class Post:
    """Takes messages, and fails the first `failures` times."""

    def __init__(self, failures: int = 0) -> None:
        self.failures = failures
        self.sent: list[tuple[str, Message, str]] = []

    def __call__(self, url: str, write: ComposeMessage, message_type: str) -> str | None:
        self.sent.append((url, write(ROOMY), message_type))
        self.failures -= 1
        return "the service returned HTTP 500" if self.failures >= 0 else None

    @property
    def titles(self) -> Sequence[str]:
        return [message.title.removeprefix("trunkline: ") for _, message, _ in self.sent]


async def test_an_alert_goes_to_each_channel_of_each_group() -> None:
    results = Results()
    post = Post()
    delivery = Delivery(results, send=post)
    async with running(delivery):
        delivery.take(alert(7), [group("json://a", "json://b"), group("json://c", name="boss")])
        outcomes = await results.next(3)
    assert {(outcome.group, outcome.channel, outcome.ok, outcome.tries) for outcome in outcomes} == {
        ("ops", "0", True, 1),
        ("ops", "1", True, 1),
        ("boss", "0", True, 1),
    }
    assert sorted(url for url, _, _ in post.sent) == ["json://a", "json://b", "json://c"]


async def test_a_url_in_several_groups_gets_an_alert_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TRUNKLINE_TEST_HOOK", HOOK)
    hidden = ContactGroup(name="night", channels=(Channel(url_env="TRUNKLINE_TEST_HOOK"),))
    results = Results()
    post = Post()
    delivery = Delivery(results, send=post)
    async with running(delivery):
        delivery.take(alert(7), [OPS, group(HOOK, HOOK, name="boss"), hidden])
        outcomes = await results.next(3)
    assert [outcome.group for outcome in outcomes] == ["ops", "boss", "night"]
    assert post.titles == ["alert 7"]


async def test_alerts_from_before_the_start_are_delivered() -> None:
    results = Results()
    post = Post()
    delivery = Delivery(results, send=post)
    (delivery).take(alert(), [OPS])
    async with running(delivery):
        assert await results.next() == [DeliveryResult(1, "ops", "0", True, 1, "sent")]


async def test_alerts_left_after_cancelling_are_delivered_by_the_next_run() -> None:
    results = Results()
    post = Post(1)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep)
    async with running(delivery):
        delivery.take(alert(), [OPS])
        await clock.sleeping()
    async with running(delivery):
        assert await results.next() == [DeliveryResult(1, "ops", "0", True, 2, "sent")]


async def test_a_failing_channel_is_retried_at_growing_intervals_and_then_given_up() -> None:
    results = Results()
    post = Post(99)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep, monotonic=clock.monotonic)
    async with running(delivery):
        delivery.take(alert(), [OPS])
        for gap in RETRY_DELAYS:
            assert await clock.sleeping() == gap
            clock.wake()
        assert await results.next() == [DeliveryResult(1, "ops", "0", False, 5, "the service returned HTTP 500")]
    assert post.titles == ["alert 1"] * 5


async def test_intervals_start_again_after_an_alert_was_given_up() -> None:
    results = Results()
    post = Post(2)
    clock = Clock()
    errors: list[str | None] = []
    delivery = Delivery(
        results, send=post, sleep=clock.sleep, gaps=[5], attempted=lambda _, error: errors.append(error)
    )
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        await clock.sleeping()
        clock.wake()
        (lost,) = await results.next()
        delivery.take(alert(2), [OPS])
        (sent,) = await results.next()
    assert (lost.ok, sent.ok, sent.tries) == (False, True, 1)
    assert errors == [lost.detail, lost.detail, None]


async def test_alerts_that_waited_for_a_channel_are_sent_as_one_message() -> None:
    results = Results()
    post = Post(1)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep)
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        await clock.sleeping()
        delivery.take(alert(2, Event.ADDR_RESUME), [OPS])
        delivery.take(alert(3), [OPS])
        clock.wake()
        outcomes = await results.next(3)
    assert [(outcome.alert, outcome.ok, outcome.tries) for outcome in outcomes] == [
        (1, True, 2),
        (2, True, 1),
        (3, True, 1),
    ]
    assert post.titles == ["alert 1", "alert 1 (+2 more)"]


async def test_later_alerts_get_as_many_attempts_as_earlier_ones() -> None:
    results = Results()
    post = Post(3)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep, gaps=[5, 30])
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        assert await clock.sleeping() == 5
        clock.wake()
        assert await clock.sleeping() == 30
        delivery.take(alert(2), [OPS])
        clock.wake()
        assert [(outcome.alert, outcome.ok, outcome.tries) for outcome in await results.next()] == [(1, False, 3)]
        assert await clock.sleeping() == 30
        clock.wake()
        assert [(outcome.alert, outcome.ok, outcome.tries) for outcome in await results.next()] == [(2, True, 2)]


@pytest.mark.parametrize(
    ("changes", "titles", "is_sent"),
    [
        ([alert(1, Event.ADDR_RESUME)], ["alert 2"], False),
        ([alert(1, Event.ADDR_RESUME), alert(1)], ["alert 1 (+1 more)"], True),
        ([replace(alert(1, Event.ADDR_RESUME), not_sent=Reason("unsent_while_flapping"))], ["alert 1 (+1 more)"], True),
    ],
    ids=["it has ended", "it has returned", "it is flapping"],
)
async def test_a_failure_that_waited_for_its_channel_is_sent_only_if_it_lasts(
    changes: list[Alert], titles: list[str], is_sent: bool
) -> None:
    results = Results()
    post = Post(1)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep)
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        await clock.sleeping()
        delivery.take(alert(2), [OPS])
        for change in changes:
            delivery.note_change(change)
        clock.wake()
        outcomes = await results.next(2)
    assert post.titles[1:] == titles
    assert [(outcome.alert, outcome.ok) for outcome in outcomes] == [(1, is_sent), (2, True)]
    assert outcomes[0].skipped != is_sent


async def test_only_recoveries_are_sent_as_a_success() -> None:
    results = Results()
    post = Post()
    clock = Clock()
    delivery = Delivery(results, send=post, monotonic=clock.monotonic)
    async with running(delivery):
        for event in Event:
            clock.now += INTERVAL
            delivery.take(alert(1, event), [OPS])
            await results.next()
    types = dict(zip(Event, (message_type for _, _, message_type in post.sent), strict=True))
    assert {event for event, message_type in types.items() if message_type == "success"} == {
        Event.ADDR_RESUME,
        Event.ADDR_POOL_AVAILABLE,
        Event.NODE_RECOVERED,
    }


class Late:
    """Takes a message and answers when it is let."""

    def __init__(self) -> None:
        self.calls = 0
        self.let = threading.Event()

    def __call__(self, url: str, write: ComposeMessage, message_type: str) -> str | None:
        self.calls += 1
        self.let.wait(TIMEOUT)
        return None


@pytest.fixture
def late(monkeypatch: pytest.MonkeyPatch) -> Late:
    """The service for the first attempt. No other attempt runs out of time, however late its thread runs."""
    service = Late()
    attempts = []

    async def error_of(seconds: float, attempt: asyncio.Future[str | None]) -> str | None:
        attempts.append(attempt)
        if attempt is not attempts[0] or service.let.is_set():
            await asyncio.wait({attempt})
        return await error_within(seconds, attempt)

    monkeypatch.setattr("trunkline.alerts.delivery.error_within", error_of)
    return service


async def test_a_slow_attempt_is_not_repeated(late: Late) -> None:
    results = Results()
    clock = Clock()
    delivery = Delivery(results, send=late, sleep=clock.sleep, limit=0.01)
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        await clock.sleeping()
        delivery.take(alert(2), [OPS])
        late.let.set()
        clock.wake()
        first, second = await results.next(2)
    assert (first.alert, first.ok, first.tries) == (1, True, 2)
    assert (second.alert, second.ok, second.tries) == (2, True, 1)
    assert late.calls == 2


async def test_an_attempt_that_never_ends_is_given_up_and_delays_no_others(late: Late) -> None:
    results = Results()
    clock = Clock()
    both = [group("json://late"), group("json://quick", name="boss")]

    def send(url: str, write: ComposeMessage, message_type: str) -> str | None:
        return late(url, write, message_type) if "late" in url else None

    delivery = Delivery(results, send=send, sleep=clock.sleep, gaps=[5], limit=0.05)
    async with running(delivery):
        delivery.take(alert(1), both)
        assert [(outcome.group, outcome.ok) for outcome in await results.next()] == [("boss", True)]
        await clock.sleeping()
        clock.wake()
        assert await results.next() == [DeliveryResult(1, "ops", "0", False, 2, "no answer within 0.05 s")]
        late.let.set()
        delivery.take(alert(2), both[:1])
        assert [(outcome.alert, outcome.ok) for outcome in await results.next()] == [(2, True)]


async def test_a_missing_environment_variable_is_reported_at_once() -> None:
    results = Results()
    nowhere = ContactGroup(name="ops", channels=(Channel(url_env="TRUNKLINE_TEST_UNSET"),))
    delivery = Delivery(results)
    async with running(delivery):
        delivery.take(alert(), [nowhere])
        (outcome,) = await results.next()
    detail = "the environment variable TRUNKLINE_TEST_UNSET is not set"
    assert outcome == DeliveryResult(1, "ops", "TRUNKLINE_TEST_UNSET", False, 0, detail)


@pytest.fixture
def small_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.alerts.delivery.MAX_WAITING", MAX_WAITING)


async def test_a_webhook_gets_very_many_alerts_in_several_messages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.alerts.delivery.MAX_FOR_WEBHOOK", 2)
    results = Results()
    post = Post()
    delivery = Delivery(results, send=post)
    async with running(delivery):
        for number in range(3):
            delivery.take(alert(number), [group("json://a", "wecombot://key")])
        await results.next(6)
    sizes = sorted((url, len(message.alerts)) for url, message, _ in post.sent)
    assert sizes == [("json://a", 1), ("json://a", 2), ("wecombot://key", 3)]


async def test_the_first_part_for_a_webhook_tells_of_all_parts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.alerts.delivery.MAX_FOR_WEBHOOK", 2)
    results = Results()
    post = Post(failures=1)
    delivery = Delivery(results, send=post, gaps=[0])
    async with running(delivery):
        for number in range(5):
            delivery.take(alert(number), [OPS])
        await results.next(5)
    refused, first, *others = (message for _, message, _ in post.sent)
    assert first == refused
    assert "alert 4" in first.body
    assert [(part.title, len(part.alerts)) for part in others] == [("trunkline: continued", size) for size in (2, 1)]


@pytest.mark.usefixtures("small_limit")
async def test_above_the_limit_the_oldest_alerts_are_given_up() -> None:
    results = Results()
    post = Post(1)
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep)
    async with running(delivery):
        delivery.take(alert(0), [OPS])
        await clock.sleeping()
        for number in range(1, MAX_WAITING + 3):
            delivery.take(alert(number), [OPS])
        clock.wake()
        outcomes = await results.next(MAX_WAITING + 3)
    assert [outcome.alert for outcome in outcomes if not outcome.ok] == [0, 1, 2]
    assert len(post.sent) == 2


async def test_errors_in_sending_or_reporting_do_not_stop_delivery() -> None:
    reported = []
    results = Results()

    def send(url: str, write: ComposeMessage, message_type: str) -> str | None:
        raise ValueError("json://a-secret")

    async def report(outcome: DeliveryResult) -> None:
        reported.append(outcome)
        await results(outcome)
        raise OSError("the disk is full")

    delivery = Delivery(report, send=send, gaps=[0])
    async with running(delivery):
        delivery.take(alert(1), [OPS])
        delivery.take(alert(2), [OPS])
        await results.next(2)
    assert [one.detail for one in reported] == ["internal error: ValueError"] * 2


def critical(number: int) -> Alert:
    return replace(alert(number), severity=Severity.CRITICAL)


@pytest.mark.slow
@given(st.lists(st.tuples(st.floats(0, 8), st.booleans()), min_size=40, max_size=120))
def test_no_minute_has_more_messages_than_robots_accept(arrivals: list[tuple[float, bool]]) -> None:
    pace = Pace()
    sent_at = [0.0]
    for delay, is_critical in arrivals:
        now = sent_at[-1] + delay
        pause = pace.pause(HOOK, now, is_critical=is_critical)
        assert not is_critical or pause <= INTERVAL + 1e-6
        sent_at.append(now + pause)
        pace.count_message(HOOK, sent_at[-1])
    assert all(later - earlier > 60 for earlier, later in zip(sent_at[1:], sent_at[20:], strict=False))


@pytest.mark.parametrize("is_last_critical", [False, True])
async def test_after_a_burst_warnings_wait_for_one_message_but_a_critical_alert_does_not(
    is_last_critical: bool,
) -> None:
    results = Results()
    post = Post()
    clock = Clock()
    delivery = Delivery(results, send=post, sleep=clock.sleep, monotonic=clock.monotonic)
    async with running(delivery):
        for number in range(BURST):
            delivery.take(alert(number), [OPS])
            await results.next()
        delivery.take(alert(10), [OPS])
        assert await clock.sleeping() == INTERVAL
        delivery.take(critical(11) if is_last_critical else alert(11), [OPS])
        if not is_last_critical:
            clock.wake()
        assert [outcome.ok for outcome in await results.next(2)] == [True, True]
    assert post.titles[BURST:] == ["alert 11 (+1 more)" if is_last_critical else "alert 10 (+1 more)"]


@pytest.mark.usefixtures("small_limit")
async def test_above_the_limit_a_critical_alert_outlasts_newer_warnings() -> None:
    results = Results()
    delivery = Delivery(results, send=Post())
    delivery.take(critical(0), [OPS])
    for number in range(1, MAX_WAITING + 1):
        delivery.take(alert(number), [OPS])
    async with running(delivery):
        outcomes = await results.next(MAX_WAITING + 1)
    assert [outcome.alert for outcome in outcomes if not outcome.ok] == [1]
