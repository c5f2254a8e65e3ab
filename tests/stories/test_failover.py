"""When a server fails, its carrier's clients get another one, and all other answers stay the same.

There is a server for each of three carriers, and a node that checks them, as in docs/getting-started.md. `healthy`
starts each test with all of them up, when the answers are those in `OWN`.
"""

import signal

import pytest

from tests.support.processes import CLIENTS, GTM, MOBILE, PLAIN, TELECOM, UNICOM, AnswerMonitor, Server
from tests.support.tutorial import OWN, Tutorial, expected_answers
from tests.support.waiting import eventually


@pytest.mark.parametrize("how", ["pause", "kill"])
def test_server_failure_changes_only_the_answers_of_its_carrier(healthy: Tutorial, how: str) -> None:
    node = healthy.node
    mobile = healthy.servers["mobile"]
    with AnswerMonitor(node, "telecom", "unicom") as other_clients:
        getattr(mobile, how)()
        eventually(node.answers, lambda answers: answers == OWN | {"mobile": {TELECOM}, "default": {TELECOM}})
        healthy.restore()
        eventually(node.answers, lambda answers: answers == OWN)
    assert other_clients.changes == []


def test_log_has_one_line_for_each_change(healthy: Tutorial) -> None:
    node = healthy.node
    before = len(node.log)
    healthy.servers["unicom"].kill()
    eventually(lambda: node.ask(CLIENTS["unicom"]), lambda answer: answer == {MOBILE})
    eventually(lambda: len(node.log) >= before + 3)
    down = node.log[before:]
    healthy.servers["unicom"] = Server(UNICOM, healthy.port)
    eventually(lambda: node.ask(CLIENTS["unicom"]), lambda answer: answer == {UNICOM})
    eventually(lambda: len(node.log) >= before + 6)
    up = node.log[before + 3 :]
    assert [line.split(": ")[0] for line in down] == [
        f"address server-unicom ({UNICOM}) is no longer available",
        "pool Unicom is no longer available",
        f"{GTM}/A",
    ]
    assert f"clients on unicom now get {MOBILE}, until now {UNICOM}: Unicom pool down (refused) → " in down[2]
    assert [line.split(": ")[0] for line in up] == [
        f"address server-unicom ({UNICOM}) is available again",
        "pool Unicom is available again",
        f"{GTM}/A",
    ]


def test_with_two_failed_servers_all_clients_get_the_third(healthy: Tutorial) -> None:
    with AnswerMonitor(healthy.node, "unicom") as left:
        healthy.servers["mobile"].pause()
        healthy.servers["telecom"].kill()
        eventually(healthy.node.answers, lambda answers: answers == expected_answers(UNICOM))
    assert left.changes == []


def test_with_all_servers_failed_all_clients_get_all_three(healthy: Tutorial) -> None:
    for server in healthy.servers.values():
        server.kill()
    eventually(healthy.node.answers, lambda answers: answers == expected_answers(MOBILE, TELECOM, UNICOM))
    assert "nothing available" in healthy.node.run("probe", GTM).stdout


def test_disabled_access_domain_is_answered_from_the_zone_until_enabled(healthy: Tutorial) -> None:
    node = healthy.node
    assert node.run("disable", GTM, "--reason", "maintenance").returncode == 0
    assert node.answers() == expected_answers(PLAIN)
    assert node.run("enable", GTM).returncode == 0
    assert node.answers() == OWN
    history = node.run("log", "history", "access_domain", GTM, "--json").stdout
    assert '"maintenance"' in history


def test_deleted_access_domain_is_answered_from_the_zone(healthy: Tutorial) -> None:
    assert healthy.node.run("delete", "access_domain", GTM).returncode == 0
    assert healthy.node.answers() == expected_answers(PLAIN)


def test_override_takes_effect_immediately_and_appears_in_the_reason(healthy: Tutorial) -> None:
    node = healthy.node
    assert node.run("override", "server-mobile", "down", "--reason", "new disks").returncode == 0
    assert node.ask(CLIENTS["mobile"]) == {TELECOM}
    assert "forced down by local: new disks" in node.run("explain", GTM, "--from", CLIENTS["mobile"]).stdout
    assert node.run("override", "server-mobile", "clear").returncode == 0
    assert node.answers() == OWN


def test_paused_node_detects_failures_after_it_continues(healthy: Tutorial) -> None:
    healthy.node.process.send_signal(signal.SIGSTOP)
    healthy.servers["mobile"].kill()
    healthy.node.process.send_signal(signal.SIGCONT)
    eventually(lambda: healthy.node.ask(CLIENTS["mobile"]), lambda answer: answer == {TELECOM})
