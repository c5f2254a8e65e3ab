"""Alerts as one message: within the service's limit, the most important first, nothing left out silently."""

from dataclasses import replace

import pytest
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.alerts.sent_alerts import alert
from trunkline.alerts.alert import Alert, IncidentTitle
from trunkline.alerts.ends import with_site_fault
from trunkline.alerts.limits import TextLimit, characters, json_bytes, sms_size, utf8_bytes
from trunkline.alerts.text import message_of_all
from trunkline.documents.contact_group import Event, LanguageCode
from trunkline.health.events import AlertReasons
from trunkline.reasons.reason import Reason

ROOMY = TextLimit(250, 32_768)
SMS = TextLimit(0, 160, sms_size)
WECOM = TextLimit(0, 2048, utf8_bytes)
FOOTER = "For details and remedies: trunkline status"


def test_one_alert_is_sent_in_full_with_its_time() -> None:
    message = message_of_all([alert(5, title="pool P is no longer available", body="It is not available: a")], ROOMY)
    assert message.title == "trunkline: pool P is no longer available"
    assert message.body == f"It is not available: a\nWarning, 2026-01-02 03:04:10 UTC\n{FOOTER}"


def test_several_alerts_are_sent_in_full_if_they_fit() -> None:
    message = message_of_all([alert(1), alert(2, Event.ADDR_RESUME, body="good again")], ROOMY)
    assert message.title == "trunkline: alert 1; 1 earlier alert has ended"
    assert message.body.split("\n\n") == [
        "why\nWarning, 2026-01-02 03:04:06 UTC",
        f"alert 2\ngood again\nResolved, 2026-01-02 03:04:07 UTC\n{FOOTER}",
    ]


@pytest.mark.parametrize("event", Event)
def test_problems_name_a_command_and_recoveries_do_not(event: Event) -> None:
    is_problem = event in ("addr_alert", "addr_pool_unavailable", "node_problem")
    assert message_of_all([alert(1, event)], ROOMY).body.endswith(FOOTER) == is_problem


def test_the_pointer_to_troubleshooting_displaces_nothing() -> None:
    assert (
        message_of_all([alert(1, body="x" * 60)], TextLimit(250, 100)).body
        == f"{'x' * 60}\nWarning, 2026-01-02 03:04:06 UTC"
    )


def test_many_alerts_are_sent_as_titles() -> None:
    message = message_of_all([alert(number, body="long " * 50) for number in range(1, 11)], WECOM)
    assert message.body.splitlines()[0] == "Warning, 2026-01-02 03:04:06 UTC alert 1"
    assert message.body.splitlines()[10:] == [FOOTER]


def test_alerts_beyond_the_first_twelve_are_counted() -> None:
    lines = message_of_all([alert(number) for number in range(500)], WECOM).body.splitlines()
    assert lines[12:] == ["and 488 more in the alert log", FOOTER]


def about(number: int, event: Event, key: str) -> Alert:
    kind = "pool" if "pool" in event else "address"
    return Alert(number, 1767323045.0 + number, event, kind, key, f"{kind} {key} {event}", "why", ("ops",))


def test_problems_come_before_recoveries_and_only_programs_get_what_no_longer_holds() -> None:
    alerts = [
        about(1, Event.ADDR_ALERT, "back"),
        about(2, Event.ADDR_RESUME, "back"),
        about(3, Event.ADDR_ALERT, "a"),
        about(4, Event.ADDR_POOL_UNAVAILABLE, "p"),
    ]
    message = message_of_all(alerts, ROOMY)
    assert [fields["event"] for fields in message.alerts] == [alert.event for alert in alerts]
    assert message.title == "trunkline: pool p addr_pool_unavailable (+2 more)"
    first_lines = [block.split("\n")[0] for block in message.body.split("\n\n")]
    assert first_lines == ["why", "address a addr_alert", "address back addr_resume"]


@pytest.mark.parametrize(
    ("language", "title"),
    [
        ("en", "www.example.com is down for all users (a0, a1, a2 and 97 more fail)"),
        ("zh", "www.example.com 对所有用户不可用（a0、a1、a2 及另外 97 台服务器异常）"),
    ],
)
def test_many_servers_of_an_incident_have_one_title_and_an_example(language: LanguageCode, title: str) -> None:
    headline = Reason("down_for_users", name="www.example.com", users=Reason("all_users"))
    alerts = []
    for number in range(100):
        fault = Reason("address_fails", address=f"a{number}")
        server = Reason("server_is", name=f"a{number}", endpoint=(f"192.0.2.{number}",))
        reasons = AlertReasons(Reason("users_first", headline=headline, title=fault), server)
        alerts.append(replace(alert(number), reasons=reasons, incident=IncidentTitle("1", headline)))
    message = message_of_all(alerts, ROOMY, language)
    assert message.title == f"trunkline: {title}"
    assert (len(message.body.splitlines()), len(message.alerts)) == (4, 100)
    assert "www" not in message.body


def test_of_many_servers_those_of_the_busiest_name_have_details() -> None:
    def headline(name: str) -> Reason:
        return Reason("users_are_moved", name=name, users=Reason("all_users"))

    alerts = []
    for number, name in enumerate(["shop", "shop", "www", "www"]):
        fault = Reason("address_fails", address=f"a{number}")
        title = Reason("users_first", headline=headline(name), title=fault)
        reasons = AlertReasons(title, Reason("server_is", name=name, endpoint=(f"::{number}",)))
        alerts.append(replace(alert(number), reasons=reasons, incident=IncidentTitle("1", headline("www"))))
    lines = message_of_all(alerts, ROOMY).body.splitlines()
    assert [line for line in lines if line.startswith("Server")] == ["Server: www (::2)", "Server: www (::3)"]


def test_an_sms_has_the_event_its_reason_and_the_number_of_omitted_lines() -> None:
    title = "web-1 is down"
    why = "It is not available: 2 of 2 locations see it down"
    message = message_of_all([alert(1, title=title, body=f"{why}\nIts addresses: {'mobile, ' * 30}")], SMS)
    assert message.title == f"trunkline: {title}"
    assert message.body == f"{why}\nWarning, 2026-01-02 03:04:06 UTC\n(1 more line)"
    assert sms_size(f"{message.title}\r\n{message.body}") <= 160


def test_a_long_first_line_is_shortened_and_the_omitted_characters_counted() -> None:
    message = message_of_all([alert(1, body="x" * 1000)], TextLimit(250, 100))
    kept, _, missing = message.body.partition(" ... ")
    whole = len("x" * 1000 + "\nWarning, 2026-01-02 03:04:06 UTC")
    assert missing == f"{whole - len(kept)} more characters"


def test_a_long_title_keeps_its_end() -> None:
    message = message_of_all([alert(1, title=f"pool {'P' * 300} is no longer available")], TextLimit(60, 1000))
    assert message.title.startswith("trunkline: pool PPP")
    assert message.title.endswith("...is no longer available")


def test_one_character_outside_the_gsm_alphabet_halves_an_sms() -> None:
    assert sms_size("a" * 160) == 160
    assert sms_size("[" * 80) == 160
    assert sms_size("线" * 70) == 160
    assert sms_size("线" + "a" * 69) == 160


TEXTS = st.text(max_size=2000) | st.sampled_from(["线路" * 600, "é" * 3000, "{[~" * 90])
SIZES = st.sampled_from([characters, utf8_bytes, json_bytes, sms_size])
LIMITS = st.builds(TextLimit, st.sampled_from([0, 60, 250]), st.integers(67, 5000), SIZES, st.booleans())


@for_all(st.lists(st.tuples(TEXTS, TEXTS), min_size=1, max_size=40), LIMITS, st.sampled_from(["en", "zh"]))
def test_every_message_fits_and_contains_trunkline(
    texts: list[tuple[str, str]], limit: TextLimit, language: LanguageCode
) -> None:
    alerts = [alert(at, title=title, body=body) for at, (title, body) in enumerate(texts)]
    message = message_of_all(alerts, limit, language)
    whole = f"{message.title}\r\n{message.body}" if limit.title_counts_towards_body and message.title else message.body
    assert message.body
    assert limit.size(whole) <= limit.body
    assert len(message.title) <= (limit.title or 240)
    assert (message.title or message.body).startswith("trunkline: ")


def test_an_alert_that_cannot_be_translated_is_sent_in_english() -> None:
    reasons = AlertReasons(Reason("test_title"), Reason("document", kind=5, name="a"))  # Chinese expects a word
    untranslatable = replace(alert(1, title="a test", body="5 a"), reasons=reasons)
    message = message_of_all([untranslatable], ROOMY, "zh")
    assert (message.title, message.body.splitlines()[0]) == ("trunkline: a test", "5 a")


def test_the_recovery_of_one_address_does_not_hide_that_its_pool_may_still_fail() -> None:
    pool = replace(about(2, Event.ADDR_POOL_AVAILABLE, "p"), caused_by_addresses=("a",))
    alerts = [about(1, Event.ADDR_RESUME, "a"), with_site_fault(pool, Reason("certificate_self_signed"))]
    assert "may still fail" in message_of_all(alerts, ROOMY).body
