"""What shows that a name works, and how soon it leaves a server: whole nodes on a virtual clock."""

import time
from collections import defaultdict
from functools import partial

import pytest

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import (
    TWO_NODES,
    Failure,
    NameStage,
    NameStory,
    everywhere,
    going_live,
    name_of,
    play_names,
)
from tests.simulation.story import stops
from trunkline.documents.monitors.requests import HttpReply
from trunkline.documents.silence import Silence
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.impact.history.availability import availability_of

pytestmark = pytest.mark.slow

MOVED = "telecom", "telecom", "unicom"


def play(*failures, seconds=100, **fields):
    return play_names(NameStory(failures, seconds=seconds, **fields))


def moves_of(stage, number, record_type="A"):
    return [at for at, _ in stage.answers["ns1", number, record_type][1:]]


@pytest.mark.parametrize(("status", "begins"), [(502, 30), (400, 30), (401, 0), (404, 0)])
def test_any_other_status_of_a_stated_page_fails_whatever_the_home_page_says(status, begins):
    stage = play(Failure("mobile", begins, response=status), fields={"page": "/ping"}, home_status=404)
    assert (stage.servers_at(begins + 35), stage.moved_names) == (MOVED, {0})
    assert [message.type for message in stage.messages] == ["warning"]


@pytest.mark.parametrize(
    ("page", "response"),
    [("/ 200 404", 404), ("/ 200 410", 410), ("/", 301), ("/", 429), ("/", "challenge"), ("none", 502)],
)
def test_a_release_that_is_stated_moves_nobody(page, response):
    release = (Failure(carrier, 30 + 40 * index, response=response) for index, carrier in enumerate(CARRIERS))
    stage = play(*release, fields={"page": page}, seconds=300)
    assert (stage.moved_names, stage.messages, stage.incidents) == (set(), [], ())


def test_a_stated_page_that_fails_everywhere_is_critical_and_an_incident():
    stage = play(*everywhere(0, response=403), fields={"page": "/ping"})
    assert (stage.moved_names, [message.type for message in stage.messages]) == (set(), ["failure"])
    assert [incident.level for incident in stage.incidents] == ["down"]


def test_a_name_returns_when_the_response_that_it_left_for_is_stated():
    def stated(config):
        return config.access_domains["app0.example.com/A"].model_copy(update={"page": "/ 200 404"})

    stage = play(Failure("mobile", 30, response=404), writes={80: [stated]}, seconds=120)
    assert [stage.servers_at(time) for time in (79, 100)] == [MOVED, CARRIERS]
    assert stage.problems == ()


@pytest.mark.parametrize("public_names", [("app0.example.com",), ()])
def test_servers_that_have_always_differed_cause_a_warning_and_no_move(public_names):
    failures = (Failure(carrier, 0, response=404) for carrier in CARRIERS[:2])
    check = {"protocol": "https", "host": "app1.example.com", "path": "/health"}
    stage = play(*failures, public_names=public_names, check=check, seconds=300)
    (message,) = stage.messages
    assert (stage.moved_names, message.type) == (set(), "warning")
    assert "The servers have always differed" in message.body


def test_a_server_that_has_always_differed_is_left_for_a_5xx_and_gets_the_name_back():
    failures = Failure("mobile", 0, 60, 404), Failure("mobile", 60, 120, 502), Failure("mobile", 120, response=404)
    stage = play(*failures, seconds=200)
    assert [stage.servers_at(time) for time in (59, 119, 199)] == [CARRIERS, MOVED, CARRIERS]
    assert "critical" not in [problem.severity for problem in stage.problems]


@pytest.mark.parametrize(("count", "response"), [(3, "expired"), (12, "expired"), (12, "untrusted"), (60, "expired")])
def test_the_names_of_a_refused_certificate_leave_together_and_return_together(count, response):
    failure = Failure("mobile", 200, 300, response, names=range(count))
    stage = play(failure, name_count=count, types=("A", "AAAA") if count == 12 else ("A",), seconds=400)
    left, returned = zip(*(moves_of(stage, number) for number in range(count)), strict=True)
    assert max(left) <= 228
    assert max(returned) - min(returned) <= 15
    assert max(returned) <= 330
    assert [message.type for message in stage.messages] == ["warning", "success"]
    assert "closed without a repair" not in stage.messages[1].title


def test_a_certificate_that_is_refused_on_all_servers_moves_nobody():
    stage = play(*everywhere(60, response="expired", names=range(12)), name_count=12, seconds=150)
    assert stage.moved_names == set()
    assert [message.type for message in stage.messages] == ["failure"]


@pytest.mark.parametrize("count", [1, 2])
def test_names_with_a_refused_certificate_of_their_own_leave_alone(count):
    stage = play(Failure("mobile", 60, response="untrusted", names=range(count)), name_count=12, seconds=200)
    assert stage.moved_names == set(range(count))


@pytest.mark.parametrize("number", [0, 9])
def test_a_busy_name_leaves_within_a_minute_and_the_others_keep_their_round(number):
    queries = {number: 3000 / (number + 1) for number in range(200)}
    failure = Failure("mobile", 100, names=range(number, number + 1))
    stage = play(failure, name_count=200, queries=queries, installation=TWO_NODES, seconds=180)
    assert moves_of(stage, number)[0] <= 160
    assert max(stage.requests.values()) <= 2 * 180 + 3
    assert sum(len(stage.asked[other, "unicom"]) for other in range(15, 200)) >= 0.9 * 2 * 180 / 1.5


def test_twenty_names_have_one_round():
    stage = play(name_count=20, queries=dict.fromkeys(range(20), 100), seconds=120)
    assert max(stage.requests.values()) <= 120 / 1.5 + 1


def silences(numbers, *, at=10, seconds=200):
    """The writes that silence these names."""

    def silence(number, config):
        now = time.time()
        return Silence(name=name_of(number), of_name=True, reason="work", by="ann", since=now, expires=now + seconds)

    return {at: [partial(silence, number) for number in numbers]}


def all_stop(*times):
    return tuple(stops(f"server-{carrier}").at(*times) for carrier in CARRIERS)


WORK = {
    "a maintenance page": {"failures": everywhere(40, 120, 503, names=range(3))},
    "until just before the end": {"failures": everywhere(40, 209, 503, names=range(3))},
    "all servers stop": {"failures": (), "faults": all_stop(40, 80)},
}


@pytest.mark.parametrize("work", WORK.values(), ids=WORK)
def test_work_within_a_silence_pages_nobody_and_is_planned(work):
    stage = play_names(NameStory(**work, writes=silences(range(3)), seconds=400))
    assert (stage.messages, stage.problems) == ([], ())
    assert stage.incidents
    assert all(incident.summary.startswith("planned: ") for incident in stage.incidents)
    record = stage.node.alerting.incidents
    now = stage.incidents[0].detected + 1000
    name = name_of(0)
    incidents = record.tracker.incidents.all()
    availability = availability_of(name, (), incidents, (), (0, now), now, silences=record.planned_times()[name])
    assert availability.planned_seconds >= 80
    assert (availability.incidents, {line.percent.low for line in availability.lines}) == (0, {100})


LASTING = {
    "a page": {"failures": everywhere(40, response=503, names=range(3))},
    "all servers": {"failures": (), "faults": all_stop(40, 1000)},
}


@pytest.mark.parametrize("work", LASTING.values(), ids=LASTING)
def test_a_failure_is_listed_during_its_silence_and_alerted_after_it(work):
    during = play_names(NameStory(**work, writes=silences(range(3)), seconds=200))
    assert (during.messages, {problem.kind for problem in during.problems}) == ([], {"silenced"})
    after = play_names(NameStory(**work, writes=silences(range(3)), seconds=260))
    assert {message.type for message in after.messages} == {"failure"}
    assert "of it planned" in after.incidents[0].summary


@pytest.mark.parametrize("work", LASTING.values(), ids=LASTING)
def test_a_silence_hides_no_other_name(work):
    stage = play_names(NameStory(**work, writes=silences(range(2)), seconds=120))
    assert [message.type for message in stage.messages] == ["failure"]
    assert "critical" in {problem.severity for problem in stage.problems}


class RateLimited(NameStage):
    """Each server allows six requests in 15 s, twice what the checks need. One check gets a 502."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.times = defaultdict(list)
        self.has_failed = False

    async def _check(self, monitor, endpoint, port, ip=""):
        now = self._timeline.now
        seen = await super()._check(monitor, endpoint, port, ip)
        self.times[endpoint] = [*(at for at in self.times[endpoint] if at > now - 15), now]
        status = 429 if len(self.times[endpoint]) > 6 else 200
        if now > 30 and monitor.path == "/health" and not self.has_failed:
            self.has_failed = True
            status = 502
        result = monitor.judge(HttpReply(status, 0.05, {}))
        if result.says_nothing:
            raise CannotProbe(result.reason)
        return seen if status == 200 else Observation(result.ok, result.reason, is_rate_limited=status == 429)


@pytest.mark.parametrize("count", [2, 3, 12])
def test_our_own_requests_make_no_check_fail_at_a_rate_limit(count):
    check = {"protocol": "https", "host": name_of(0), "path": "/health", "status_threshold": 400}
    stage = play_names(NameStory((), check=check, name_count=count, seconds=900), stage_class=RateLimited)
    assert (stage.moved_names, stage.messages) == (set(), [])


def test_a_429_that_lasts_is_still_a_failure():
    stage = play_names(going_live(Failure("mobile", 30, response=429, names=range(3)), seconds=130))
    assert stage.servers_at(129) == MOVED
