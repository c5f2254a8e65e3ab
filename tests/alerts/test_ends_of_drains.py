"""What contacts hear of a server that is restarted during a drain."""

import pytest

from tests.alerts.edited_site import EditedSite, monitor
from tests.support import given

ENDPOINT = "192.0.2.1"
DOCUMENTS = [
    monitor("web", 80),
    *given.addresses("a", "b", monitors=["web"]),
    given.pool("A", ["a"]),
    given.pool("B", ["b"]),
    given.domain("www.example.com", ["A", "B"], policy="sequence"),
]


@pytest.fixture(params=[False, True], ids=["for all", "by line"])
def site(request):
    return EditedSite(DOCUMENTS, by_line=request.param)


def stop_in_a_drain(site, seconds):
    site.apply([*DOCUMENTS, given.override("a", "drain")])
    site.dead = {ENDPOINT}
    site.run(seconds)
    site.apply(DOCUMENTS)


def titles_after_repair(site):
    site.dead = set()
    site.run(60)
    return [message.title.removeprefix("trunkline: ") for message in site.messages]


@pytest.mark.parametrize("seconds", [7, 12, 25])
def test_a_server_that_passes_its_next_checks_causes_no_message(site, seconds):
    for _ in range(2):
        stop_in_a_drain(site, seconds)
        assert titles_after_repair(site) == []


def test_a_server_that_stays_down_is_reported(site):
    stop_in_a_drain(site, 25)
    site.run(10)
    assert titles_after_repair(site) == ["a is down", "a is up again"]


def test_a_failure_from_before_the_drain_gets_its_end(site):
    site.dead = {ENDPOINT}
    site.run(30)
    stop_in_a_drain(site, 25)
    assert len(titles_after_repair(site)) == 2
    assert not site.open_alerts()


def test_a_recovery_without_an_earlier_message_tells_of_the_failure(site):
    site.dead = {ENDPOINT}
    site.run(8)
    (title,) = titles_after_repair(site)
    assert title.startswith("a failure came and went: a is up again")
