"""With twenty names, a dead server, a name that fails on one server, and one that fails on all read differently."""

import pytest

from tests.impact.history.operator_view import message_about, problems, stop
from tests.impact.history.site import CARRIERS, Site
from tests.support import given
from tests.support.real_site import real_site
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.client.incident_report import causes_of
from trunkline.documents.contact_group import Event
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.availability import Availability
from trunkline.health.events import StatusChange, StatusRecord
from trunkline.health.status import Health
from trunkline.reasons.reason import text

OWN = ("www", "pay", "api")
FURTHER = [f"n{number}" for number in range(17)]


def twenty_names(are_shared, interval=5):
    monitor = given.monitor(port=80, interval=interval, timeout=2, evaluation_count=2, places=CARRIERS)
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    documents = real_site(names=OWN if are_shared else [*OWN, *FURTHER], ttl=60)
    config = given.config(given.zone(), monitor, locations, documents, Settings(by_line=True))
    originals = config.domains_named("www.example.com") if are_shared else ()
    return config.changed([domain.named(f"{name}.example.com") for domain in originals for name in FURTHER], (), 2)


def addresses_with(words, config):
    return [name for name in config.addresses if set(words.split()) <= set(name.split())]


@pytest.mark.slow_cases
@pytest.mark.parametrize("are_shared", [True, False])
@pytest.mark.parametrize(
    ("words", "fault", "subject"),
    [
        ("unicom", "unicom-1 is down (20 names)", "unicom-1"),
        (
            "pay telecom",
            "pay.example.com fails on telecom-1, where 19 other names work",
            "pay.example.com on telecom-1",
        ),
        ("api", "api.example.com fails on all servers", "api.example.com on all servers"),
    ],
)
def test_a_fault_is_one_row_one_paragraph_and_one_cause(are_shared, words, fault, subject):
    site = Site(twenty_names(are_shared))
    failed = addresses_with(words, site.config)
    stop(site, failed)
    (problem,) = problems(site)
    begin = message_about(site, failed)
    assert problem.fault == fault
    assert fault in message_about(site, failed, has_news=False).title
    assert fault.removesuffix(" (20 names)") in begin.title
    assert len(begin.alerts) == len(failed)
    site.broken = set()
    site.run(30)
    end = message_about(site, failed, Event.ADDR_RESUME)
    assert f"{subject} is up again" in end.title
    assert "\n\n" not in begin.body + end.body
    (incident,) = site.incidents()
    assert (incident.cause, incident.cause_count) == (f"failure of {subject}", len(failed))
    assert incident.name_count == problem.name_count
    if incident.level == "failover":
        assert len(list(causes_of(incident))) == 1
        assert max(line.seconds.high for line in incident.timelines) <= incident.ended.high - incident.began.low


def test_a_name_that_fails_too_is_not_said_to_work():
    site = Site(twenty_names(are_shared=True))
    stop(site, addresses_with("api telecom", site.config))
    failed = addresses_with("pay telecom", site.config)
    stop(site, failed)
    assert "where 18 other names work" in message_about(site, failed).title


@pytest.mark.parametrize(
    ("words", "spread", "is_doubted", "sent_after"),
    [
        ("unicom", 10, False, 11),
        ("unicom", 3, False, MAX_WAIT),
        ("unicom AAAA", 3, False, MAX_WAIT),
        ("pay telecom", 3, False, MAX_WAIT),
        ("pay telecom", 10, True, 11),
    ],
)
def test_a_failure_waits_for_the_rest_of_its_server_and_no_longer(words, spread, is_doubted, sent_after):
    config = twenty_names(are_shared=False, interval=10)
    failed = addresses_with(words, config)
    times = {name: spread * number // (len(failed) - 1) for number, name in enumerate(failed)}
    doubted = failed if is_doubted else []
    gate = Gate()
    sent = {}
    for now in range(40):
        status = StatusRecord(Health.EXCEPTIONAL, False, True, text("refused"), at=now)
        changes = [StatusChange(Event.ADDR_ALERT, ("address", name), status) for name in failed if times[name] == now]
        if ready := gate.ready(changes, config, Availability(), now, lambda name: "one", doubted.__contains__):
            sent[now] = len(ready)
    assert sent == {sent_after: len(failed)}
