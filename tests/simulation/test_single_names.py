"""A name leaves a server alone: whole nodes on a virtual clock. Only the page of the first name fails, unless a test
says otherwise. The answers are those for Mobile, Telecom and Unicom."""

import re
from dataclasses import replace

import pytest

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import ONE_NODE, TWO_NODES, Failure, NameStory, everywhere, play_names
from tests.simulation.story import loses_power, stops
from tests.support import given
from trunkline.control.status import brake_status, statuses
from trunkline.documents.node_documents import BrakeRelease
from trunkline.documents.settings import Brake

pytestmark = pytest.mark.slow

BOTH = "A", "AAAA"
MOVED = "telecom", "telecom", "unicom"
CRASH = Failure("mobile", 30)
JOINS_FAILURES = replace(ONE_NODE, flapping_seconds=300)


def play(*failures, seconds=100, **fields):
    return play_names(NameStory(failures, seconds=seconds, **fields))


def titles(stage):
    return [message.title for message in stage.messages]


def brake(per_cent):
    return lambda config: config.settings.model_copy(update={"brake": Brake(per_cent=per_cent, window=120)})


def edited_server(**fields):
    return lambda config: config.addresses["mobile A"].model_copy(update=fields)


@pytest.mark.parametrize(("response", "by"), [(502, 60), (404, 60), ("untrusted", 60), ("silence", 80)])
def test_only_the_failing_name_leaves(response, by):
    stage = play(CRASH._replace(response=response))
    assert (stage.servers_at(by), stage.moved_names) == (MOVED, {0})


@pytest.mark.parametrize(
    "story",
    [
        pytest.param(NameStory(everywhere(30, 39.9)), id="all servers restart"),
        pytest.param(NameStory((Failure("mobile", 30, 39.9),)), id="one server restarts"),
        *(
            pytest.param(NameStory((CRASH._replace(response=response),)), id=str(response))
            for response in (400, 403, 429, "challenge")
        ),
        pytest.param(NameStory((CRASH,), fields={"fail_over_alone": False}), id="without the field"),
        pytest.param(
            NameStory((CRASH,), fields={"policy": "sequence", "sequence_mode": "non_preemptive"}), id="non-preemptive"
        ),
        pytest.param(NameStory((CRASH,), writes={10: [given.override("mobile A", "up")]}), id="override"),
        pytest.param(NameStory((CRASH,), writes={10: [edited_server(mode="manual")]}), id="manual"),
    ],
)
def test_nobody_moves(story):
    stage = play_names(replace(story, seconds=130))
    assert (stage.moved_names, stage.messages) == (set(), [])


def test_a_name_leaves_a_server_whose_application_keeps_restarting():
    stage = play(*(Failure("mobile", at, at + 9.9) for at in range(30, 120, 17)), seconds=130)
    assert [servers for _, servers in stage.answers["ns1", 0, "A"]] == [CARRIERS, MOVED]
    assert [message.type for message in stage.messages] == ["warning"]


def test_everybody_gets_the_usual_server_once_the_failure_has_reached_all():
    stage = play(CRASH, Failure("telecom", 70), Failure("unicom", 100), seconds=300)
    assert [stage.servers_at(time) for time in (65, 95, 125)] == [MOVED, ("unicom",) * 3, CARRIERS]
    assert {alert["state"] for message in stage.messages for alert in message.alerts} == {"failing"}
    assert [problem.severity for problem in stage.problems] == ["critical"]


@pytest.mark.parametrize(
    ("fields", "by"),
    [
        ({"writes": {70: [given.override(f"{carrier} A", "drain") for carrier in CARRIERS[1:]]}}, 70.1),
        ({"faults": tuple(stops(f"server-{carrier}").at(70, 100) for carrier in CARRIERS[1:])}, 85),
    ],
)
def test_a_name_returns_at_once_if_the_other_servers_are_out(fields, by):
    stage = play(CRASH, **fields)
    assert (stage.servers_at(69), stage.servers_at(by)) == (MOVED, ("mobile",) * 3)
    assert "failover:name_failed_over" not in [problem.id for problem in stage.problems]


def test_a_dead_server_causes_no_move_of_a_single_name():
    stage = play(faults=(stops("server-mobile").at(30, 40),))
    assert not stage.node.stored.left_addresses


def test_all_nodes_show_a_move_as_one_failover():
    stage = play(CRASH, installation=TWO_NODES, types=BOTH, seconds=800)
    assert stage.node.place == "ns2"
    assert [stage.servers_at(65, 0, record_type, "ns2") for record_type in BOTH] == [MOVED, MOVED]
    (problem,) = stage.problems
    (incident,) = stage.incidents
    assert (problem.kind, problem.incident) == ("failover", incident.id)
    assert problem.summary.startswith("app0.example.com failed on mobile-1: HTTP 502. Users get other servers")
    assert incident.cause == "failure of app0.example.com on mobile-1"
    assert {timeline.line for timeline in incident.timelines} == {"mobile", "default"}
    assert "has left" in statuses(stage.node, "access_domain")["app0.example.com/A"].because
    assert titles(stage) == ["app0.example.com: users are kept away from mobile-1 (HTTP 502)"]


def test_a_repair_ends_the_alert_and_the_incident():
    stage = play(CRASH._replace(ends=90), types=BOTH, seconds=150)
    (incident,) = stage.incidents
    assert (stage.servers_at(105), stage.problems) == (CARRIERS, ())
    assert incident.ended
    alerts = [alert for message in stage.messages for alert in message.alerts]
    assert [(alert["state"], alert["incident"]) for alert in alerts] == [
        ("failing", incident.id),
        ("resolved", incident.id),
    ]
    assert stage.messages[1].body.startswith("app0.example.com: users on China Mobile and other lines had no service")
    assert re.fullmatch(r"app0.example.com: users get mobile-1 again after up to \d+ s", titles(stage)[1])
    assert "Users get other servers" not in stage.messages[1].body


def test_a_tolerated_failure_does_not_hide_that_of_another_name():
    stage = play(CRASH, Failure("mobile", 400, names=range(1, 2)), seconds=500)
    assert len(stage.messages) == 2
    assert "app1.example.com" in stage.messages[1].title


def test_a_restart_neither_ends_a_move_nor_repeats_its_alert():
    stage = play(CRASH, faults=(stops("ns1").at(80, 5),), seconds=300)
    assert [servers for _, servers in stage.answers["ns1", 0, "A"]] == [CARRIERS, MOVED]
    assert len(stage.messages) == 1


def test_a_replica_moves_a_name_without_the_primary_which_asks_first_when_it_returns():
    stage = play(CRASH, installation=TWO_NODES, faults=(loses_power("ns1").at(30, 100),), seconds=200)
    assert stage.servers_at(100, node="ns2") == MOVED
    assert stage.servers_at(130.5, node="ns1") == MOVED
    assert [len(stage.answers[node, 0, "A"]) for node in ("ns1", "ns2")] == [2, 2]
    assert len(stage.messages) == 1


def test_ipv6_follows_ipv4_if_the_node_has_no_ipv6():
    stage = play(CRASH._replace(ends=220), types=BOTH, nodes_have_ipv6=False, seconds=250)
    assert [stage.servers_at(time, 0, "AAAA") for time in (60, 219, 250)] == [MOVED, MOVED, CARRIERS]


def test_users_get_ipv4_if_no_other_server_has_ipv6():
    stage = play(CRASH, types=BOTH, writes={5: [given.override(f"{name} AAAA", "drain") for name in CARRIERS[1:]]})
    assert [stage.servers_at(65, 0, record_type) for record_type in BOTH] == [MOVED, (None,) * 3]
    assert stage.problems[0].summary.startswith("no working server for app0.example.com over IPv6")


def test_a_name_leaves_soon_after_a_replacement_is_back():
    faults = tuple(stops(f"server-{carrier}").at(70, 330) for carrier in CARRIERS[1:])
    stage = play(Failure("mobile", 90, names=range(19, 20)), faults=faults, name_count=20, types=BOTH, seconds=490)
    assert stage.servers_at(490, 19) == MOVED


@pytest.mark.parametrize("status", [403, 429])
def test_a_name_returns_to_a_server_that_cannot_be_asked(status):
    stage = play(CRASH._replace(ends=70), Failure("mobile", 70, response=status), seconds=340)
    assert [stage.servers_at(time) for time in (180, 210)] == [MOVED, CARRIERS]
    (end,) = (message for message in stage.messages if any(alert["state"] == "resolved" for alert in message.alerts))
    assert "closed without a repair: the alert about app0.example.com ends" in end.title + end.body


@pytest.mark.parametrize("write", [BrakeRelease(at=0), brake(90), brake(None)])
def test_the_brake_holds_a_move_until_the_operator_lets_it_pass(write):
    stage = play(CRASH, writes={10: [brake(10)], 200: [write]}, seconds=210)
    assert [stage.servers_at(time) for time in (199, 205)] == [CARRIERS, MOVED]
    assert not brake_status(stage.node).held


def test_the_brake_counts_names_and_servers_together():
    """Of 12 answers, Unicom's server has 3, and the first name has 2 on Mobile's."""
    for page_fails, server_fails, held in ((20, 60, "unicom A"), (50, 20, "mobile A")):
        faults = (stops("server-unicom").at(server_fails, 100),)
        stage = play(Failure("mobile", page_fails), faults=faults, writes={10: [brake(30)]})
        assert brake_status(stage.node).addresses == (held,)


def test_the_failure_of_many_names_causes_few_writes_and_one_message():
    stage = play(Failure("mobile", 100, names=range(60)), name_count=60, seconds=800)
    assert len(stage.moved_names) == 60
    assert stage.node.stored.revision < 25
    assert (len(stage.messages), len(stage.incidents)) == (1, 1)
    assert max(stage.requests.values()) <= 800 / 1.5 + 1


def test_many_failures_on_one_server_do_not_delay_a_move_from_another():
    """The round begins with app99, and half of it takes 150 s."""
    failures = Failure("mobile", 0, names=range(93, 100)), Failure("telecom", 70, names=range(99, 100))
    stage = play(*failures, name_count=200, seconds=150)
    assert stage.servers_at(150, 99) == ("unicom",) * 3


def test_the_failure_of_a_name_soon_after_that_of_its_server_is_another_incident():
    stop = stops("server-mobile").at(20, 30)
    stage = play(Failure("mobile", 100), faults=(stop,), installation=JOINS_FAILURES, seconds=150)
    causes = [cause.because for incident in stage.incidents for cause in incident.causes]
    assert [incident.failures for incident in stage.incidents] == [1, 1]
    assert sum("app0.example.com" in cause and "HTTP 502" in cause for cause in causes) == 1


def test_users_are_back_after_the_time_of_the_last_failure_of_their_name():
    stage = play(CRASH._replace(ends=70), Failure("mobile", 170, 210), installation=JOINS_FAILURES, seconds=700)
    (incident,) = stage.incidents
    assert incident.failures == 2
    length = re.search(r"again after up to (?:(\d+) min)? ?(?:(\d+) s)?", stage.messages[-1].title)
    minutes, seconds = map(int, length.groups("0"))
    assert incident.ended.high - 60 * minutes - seconds > incident.began.high + 100
