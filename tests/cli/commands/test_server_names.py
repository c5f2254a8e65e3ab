"""Scenarios give each machine one name of its own, and `rename server` changes it."""

import re
import shlex
import socket

import pytest

from tests.support.node_process import running_node
from tests.support.waiting import eventually

ONE, TWO, THREE = "127.1.1.1", "127.2.2.2", "127.3.3.3"
SIX = "2001:db8::1"
WWW = f"www --mobile {ONE} --telecom {TWO}"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Its checks of IPv6 addresses must not leave this machine."""
    with running_node(tmp_path_factory.mktemp("node"), "--deny-destination", "2001:db8::/32") as process:
        yield process


def succeed(run, command):
    done = run(*shlex.split(command), COLUMNS="300")
    assert done.exit_code == 0, done.output
    return done.output


def create(run, text):
    label, options = text.split(maxsplit=1)
    return succeed(run, f"scenario multi-isp {label}.example.com --zone example.com --enable {options}")


def machines(gtm):
    return {server.name: list(server.endpoints) for server in gtm.servers()}


def remove_names(gtm):
    gtm.apply({"addresses": [body | {"server": None} for body in gtm.list("address").body]})


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("second", "changes"),
    [
        (f"shop --mobile {THREE}", {"mobile-2": [THREE]}),
        (f"shop --mobile {TWO} --telecom {THREE},{ONE}", {"telecom-2": [THREE]}),
        (f"shop --mobile {THREE} --telecom {THREE},{SIX}", {"mobile-2": [THREE, SIX]}),
        (f"shop --mobile {TWO},{SIX}", {"telecom-1": [TWO, SIX]}),
        (f"shop --type AAAA --mobile {SIX}", {"mobile-2": [SIX]}),
        (
            f"www --type AAAA --mobile {SIX},{SIX}1 --telecom {SIX}2",
            {"mobile-2": [SIX], "mobile-3": [f"{SIX}1"], "telecom-1": [TWO, f"{SIX}2"]},
        ),
    ],
)
def test_each_machine_has_one_name_of_its_own(run, gtm, second, changes):
    create(run, WWW)
    create(run, second)
    assert machines(gtm) == {"mobile-1": [ONE], "telecom-1": [TWO]} | changes


def test_a_name_that_two_teams_use_does_not_join_their_machines(run, gtm):
    owners = {"red": ONE, "blue": TWO}
    addresses = [{"name": team, "team": team, "endpoint": ip, "server": "db-1"} for team, ip in owners.items()]
    gtm.apply({"teams": [{"name": team} for team in owners], "addresses": addresses})
    create(run, WWW)
    assert all(len(endpoints) == 1 for endpoints in machines(gtm).values())


def test_a_server_is_named_and_renamed_with_its_copies_and_its_drain(run, gtm):
    create(run, WWW)
    remove_names(gtm)
    assert f"shop Mobile 1 has the same server, {ONE}" in create(run, "shop --servers-of www.example.com")
    succeed(run, f"rename server {ONE} rack-1")
    succeed(run, "drain rack-1 --reason disks --yes")
    succeed(run, "rename server rack-1 other --dry-run")
    assert "warning" not in succeed(run, "rename server rack-1 北京-1")
    assert gtm.server("北京-1").state == "drained"
    succeed(run, f"undo {gtm.list('address').revision} --yes")
    assert machines(gtm) == {"rack-1": [ONE], TWO: [TWO]}
    assert gtm.server("rack-1").state == "drained"


def test_a_name_that_would_mean_something_else_is_refused(run, gtm):
    create(run, WWW)
    for old, new, error in (
        ("mobile-1", "telecom-1", "the server telecom-1 already exists"),
        ("mobile-1", "www Telecom 1", "the address www Telecom 1 already exists"),
        ("mobile-1", THREE, "is an IP address"),
        ("mobile-1", "a/b", "slash"),
        ("mobile-9", "new", "mobile-9"),
    ):
        done = run("rename", "server", old, new, COLUMNS="300")
        assert done.exit_code
        assert error in done.output
    assert machines(gtm) == {"mobile-1": [ONE], "telecom-1": [TWO]}


def test_a_server_with_one_address_is_shown_and_drained_by_its_name(run):
    create(run, WWW)
    assert succeed(run, "show mobile-1").split()[:2] == ["server", "mobile-1"]
    assert "trunkline undrain mobile-1" in succeed(run, "drain mobile-1 --reason disks --yes")


def test_two_files_that_give_one_name_to_two_machines_get_a_warning(run):
    first, second = (create(run, f"{text} --dry-run") for text in (WWW, f"shop --mobile {THREE}"))
    assert "both the server" not in run("apply", "-", typed=first).output
    assert f"{THREE} and {ONE} are both the server mobile-1" in run("apply", "-", typed=second, COLUMNS="300").output


@pytest.fixture
def closed_port():
    with socket.socket() as unused:
        unused.bind((ONE, 0))
        yield unused.getsockname()[1]


@pytest.mark.slow
def test_logs_and_diagnoses_use_the_present_name_of_a_machine(run, gtm, closed_port):
    addresses = [
        {"name": "www 1", "endpoint": ONE, "server": "old"},
        {"name": "www 2", "endpoint": TWO, "server": "bj-1"},
    ]
    members = [{"address": "www 1", "serial": 1}, {"address": "www 2", "serial": 2}]
    pool = {"name": "web", "type": "IPv4", "policy": "sequence", "addresses": members}
    domain = {"name": "www.example.com", "type": "A", "enabled": True, "pools": [{"pool": "web"}]}
    zone = {"name": "example.com", "records": [{"name": "@", "type": "NS", "data": ["ns1.example.net."]}]}
    gtm.apply({"zones": [zone], "addresses": addresses, "pools": [pool], "access_domains": [domain]})
    assert "www.example.com/A  up" in succeed(run, "show domains")
    monitor = {"name": "tcp", "protocol": "tcp", "port": closed_port, "interval": 1, "timeout": 1}
    gtm.apply({"monitors": [monitor], "addresses": [addresses[0] | {"monitors": ["tcp"]}]})
    eventually(lambda: gtm.log("alerts", key="www 1"))
    succeed(run, "rename server old hk-1")
    sentences = {
        "probe www.example.com": "hk-1 down",
        "log events": "changed address hk-1",
        "log answers": "hk-1 down",
        "log alerts --contains hk-1": "hk-1 is down",
        "log health --contains hk-1": "address hk-1",
        "simulate --each": "if server bj-1 fails",
        "silence hk-1 --for 1h --reason disks": "trunkline unsilence hk-1",
    }
    for command, sentence in sentences.items():
        output = succeed(run, command)
        assert sentence in output
        assert not re.search(r"www \d", output), output
    assert "www.example.com/A  failed over" in succeed(run, "show domains")
    assert "hk-1 down" in gtm.log("moments")[0].changes[0].because
    assert gtm.weak_points().points[0].failures[0].name == "www 2"
    assert (("www 1",), ("hk-1",)) in [(problem.addresses, problem.titles) for problem in gtm.problems().problems]


@pytest.mark.parametrize("command", ["silence", "drain --at 02:00"])
def test_a_hint_has_only_examples_of_many_servers(run, gtm, command):
    names = [f"s{number}" for number in range(1, 13)]
    gtm.apply({"addresses": [{"name": name, "endpoint": f"127.0.1.{name[1:]}"} for name in names]})
    for _ in range(2):
        output = succeed(run, f"{command} {' '.join(names)} --for 1h --reason disks")
        assert "s1, s2, s3 and 9 more" in output
        assert "s9" not in output


def test_only_the_time_in_which_a_name_was_enabled_has_an_availability(run, gtm):
    succeed(run, f"scenario multi-isp idle.example.com --zone example.com --mobile {ONE}")
    assert "was not enabled in this period" in succeed(run, "log incidents --name idle.example.com")
    succeed(run, "enable idle.example.com")
    succeed(run, "disable idle.example.com")
    disabled, enabled = gtm.history("access_domain", "idle.example.com/A", limit=2)
    found = gtm.availability("idle.example.com")
    assert found.until - found.since - found.disabled_seconds == pytest.approx(disabled.at - enabled.at, abs=1e-4)


def test_a_file_with_the_name_of_a_server_gets_that_of_its_address(run):
    create(run, WWW)
    done = run("apply", "-", typed="pools: [{name: new, type: IPv4, addresses: [mobile-1]}]", COLUMNS="300")
    assert "mobile-1 is a server: write the name of its address, 'www Mobile 1'" in done.output


def test_several_names_are_enabled_in_one_write_or_not_at_all(run, gtm):
    printed = succeed(run, f"scenario multi-isp a.example.com b.example.com --zone example.com --mobile {ONE}")
    assert run("enable", "a.example.com", "typo.example.com").exit_code
    (command,) = re.findall("`trunkline (enable .*?)`", printed)
    assert "2 changed" in succeed(run, command)
    assert all(domain["enabled"] for domain in gtm.list("access_domain").body)


def test_a_scenario_with_both_ip_versions_prints_few_lines(run):
    servers = f"--mobile {ONE},{SIX} --telecom {TWO},{SIX}2 --unicom {THREE},{SIX}3"
    options = "--zone gtm.example.com --nameserver-addresses 127.0.0.1 --check https://www.example.com/ --within 30s"
    lines = succeed(run, f"scenario multi-isp www.gtm.example.com {servers} {options} --enable").splitlines()
    assert len([line for line in lines if not line.startswith("  ")]) <= 15, lines


def test_a_gap_is_accepted_and_reopened_under_the_name_of_its_machine(run, gtm):
    create(run, f"www --mobile {ONE}")
    gtm.patch("address", "www Mobile 1", {"mode": "manual"})
    assert "[weak_point:mobile-1]" in run("doctor", "--quick").stdout
    succeed(run, "doctor --accept weak_point:mobile-1 --reason tests")
    assert [gap.id for gap in gtm.doctor(full=False).accepted] == ["weak_point:www Mobile 1"]
    succeed(run, "doctor --reopen weak_point:mobile-1")
    assert not gtm.doctor(full=False).accepted


def test_the_titles_of_single_addresses_follow_changes(run, gtm):
    create(run, WWW)
    assert gtm.titles("www Mobile 1", "unknown").alone == {"www Mobile 1": "mobile-1"}
    succeed(run, "drain mobile-1 --reason disks")
    gtm.patch("address", "www Mobile 1", {"server": "rack-1"})
    assert gtm.titles().alone == {"www Mobile 1": "rack-1", "www Telecom 1": "telecom-1"}
