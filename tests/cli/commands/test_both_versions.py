"""A site whose servers have IPv4 and IPv6 is created by one command, and each machine is drained by one."""

import json
from itertools import product

import dns.query
import pytest

from tests.support.node_process import running_node
from tests.support.processes import CLIENTS
from tests.support.waiting import eventually
from trunkline.control.diagnostics.engine_query import client_query
from trunkline.errors import DocumentError
from trunkline.scenarios.presets import read_scenario

MOBILE = "--mobile 127.1.1.1,2001:db8::1"
CARRIERS = f"{MOBILE} --telecom 2001:db8::2,127.2.2.2"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Its checks of IPv6 addresses must not leave this machine."""
    with running_node(tmp_path_factory.mktemp("node"), "--deny-destination", "2001:db8::/32") as process:
        yield process


def create(run, name, options):
    done = run("scenario", "multi-isp", f"{name}.example.com", "--zone", "example.com", "--enable", *options.split())
    assert done.exit_code == 0, done.output
    return done


def servers(gtm):
    return {body["name"]: body.get("server") for body in gtm.list("address").body}


def drained(gtm):
    return {row.name for row in gtm.statuses("address") if row.override}


def answer(gtm, name, record_type, line):
    (row,) = (row for row in gtm.probe(name, record_type) if row.line == line)
    return list(row.answer)


@pytest.mark.slow
def test_one_command_creates_both_types_and_one_undo_takes_them_back(run, gtm):
    done = create(run, "www", CARRIERS)
    assert done.stdout.count("users move within") == 1
    assert servers(gtm) == {
        "www Mobile 1": "mobile-1",
        "www AAAA Mobile 1": "mobile-1",
        "www Telecom 1": "telecom-1",
        "www AAAA Telecom 1": "telecom-1",
    }
    assert {body["type"]: body["all_down"] for body in gtm.list("access_domain").body} == {
        "A": "responding",
        "AAAA": "empty",
    }
    (address, *_) = gtm.statuses("address", contains="AAAA")
    eventually(lambda: "cannot_check" in gtm.statuses("address", contains=address.name)[0].reason.codes)
    assert run("undo", str(gtm.list("address").revision), "--yes").exit_code == 0
    assert servers(gtm) == {}


def test_a_machine_keeps_its_name_and_another_gets_a_free_one(run, gtm):
    create(run, "www", CARRIERS)
    create(run, "shop", "--mobile 127.5.5.5,2001:db8::5,127.1.1.1,2001:db8::1")
    of_shop = {name: server for name, server in servers(gtm).items() if name.startswith("shop AAAA")}
    assert of_shop == {"shop AAAA Mobile 1": "mobile-2", "shop AAAA Mobile 2": "mobile-1"}


def test_a_second_name_gets_what_typing_the_servers_again_would_give(run):
    create(run, "www", CARRIERS)
    typed = create(run, "shop", f"{CARRIERS} --protocol https --dry-run").stdout
    assert "name: shop AAAA Telecom 1" in typed
    assert create(run, "shop", "--servers-of www.example.com --protocol https --dry-run").stdout == typed


def test_a_second_name_takes_later_changes_of_the_first(run, gtm):
    create(run, "www.gtm", "--mobile 127.1.1.1,127.1.1.2,127.1.1.3 --telecom 127.2.2.2")
    members = [{"address": f"www Mobile {number}", "weight": number} for number in (3, 2, 1)]
    gtm.patch("pool", "www Mobile", {"policy": "weight", "addresses": members})
    gtm.patch("address", "www Mobile 2", {"enabled": False})
    create(run, "shop", "--servers-of www.example.com")
    pool = gtm.get("pool", "shop Mobile").body
    assert pool["policy"] == "weight"
    assert [(row["address"], row["weight"]) for row in pool["addresses"]] == [
        ("shop Mobile 3", 3),
        ("shop Mobile 1", 1),
    ]


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("scenario", "options", "error"),
    [
        ("multi-isp", "--servers-of mail.example.com", "mail.example.com is no access domain with servers"),
        ("multi-isp", "--servers-of www.example.com --unicom 127.3.3.3", "leave out unicom"),
        ("active-standby", "--servers-of www.example.com", "choose the scenario of that name"),
    ],
)
def test_servers_that_cannot_be_taken_are_refused(run, scenario, options, error):
    create(run, "www", CARRIERS)
    done = run("scenario", scenario, "shop.example.com", *options.split())
    assert done.exit_code
    assert error in " ".join(done.output.split())


@pytest.mark.slow
def test_the_name_of_a_server_means_all_its_addresses(run, gtm):
    create(run, "www", CARRIERS)
    create(run, "shop", "--mobile 127.1.1.1 --telecom 127.2.2.2")
    done = run("drain", "mobile-1", "--reason", "disks", "--yes")
    assert "mobile-1 is no longer in any answer" in done.stdout, done.output
    assert drained(gtm) == {"www Mobile 1", "www AAAA Mobile 1", "shop Mobile 1"}
    assert answer(gtm, "www.example.com", "AAAA", "mobile") == ["2001:db8::2"]
    assert run("undrain", "mobile-1", "--yes").exit_code == 0
    assert drained(gtm) == set()


@pytest.mark.slow
@pytest.mark.parametrize(("option", "count"), [("--pools-of", 2), ("--pools-of", 200), ("--servers-of", 20)])
def test_a_drain_and_its_end_are_short_with_any_number_of_names(run, gtm, option, count):
    def short_output(command):
        done = run(*command.split())
        lines = (done.stdout + done.stderr).splitlines()
        assert done.exit_code == 0, lines
        assert len(lines) <= 15, lines
        assert max(map(len, lines)) <= 200, lines
        return lines

    create(run, "www", f"{CARRIERS} --unicom 127.3.3.3,2001:db8::3")
    names = [f"n{number}.example.com" for number in range(1, count)]
    for batch in [names] if option == "--pools-of" else [[name] for name in names]:
        assert run("scenario", "multi-isp", *batch, option, "www.example.com", "--enable").exit_code == 0
    gtm.apply({"addresses": [body | {"monitors": []} for body in gtm.list("address").body]})  # no server is running
    assert f"telecom-1 → mobile-1 for {count} names (line telecom)" in short_output("drain telecom-1 --dry-run")
    assert "to end the drain: trunkline undrain telecom-1" in short_output("drain telecom-1 --reason disks")
    short_output("drain telecom-1 --reason release --tag deploy")
    assert "to end the drain: trunkline undrain --untagged telecom-1" in short_output("drain telecom-1 --reason fans")
    short_output("drain telecom-1 --reason racks --at 3h --for 1h")
    short_output("undrain --untagged telecom-1")
    assert "ended: the drain or forced state of telecom-1; revision" in " ".join(short_output("undrain telecom-1"))


@pytest.mark.slow
def test_a_drain_of_one_address_is_uncertain_while_its_server_is_answered(run, gtm):
    create(run, "www", CARRIERS)
    (gap,) = json.loads(run("drain", "127.1.1.1", "--reason", "disks", "--yes", "--json").stdout)["gaps"]
    assert gap["kind"] == "uncertain"
    assert gap["because"].startswith("only a part of the server mobile-1 is drained, and not mobile-1 IPv6")
    assert gap["reason"]["names"] == ["www AAAA Mobile 1"]


@pytest.mark.slow
def test_without_the_field_a_drain_names_the_other_version(run, gtm):
    create(run, "www", "--mobile 127.1.1.1 --telecom 127.2.2.2")
    create(run, "www", "--type AAAA --mobile 2001:db8::1 --telecom 2001:db8::2")
    for name in servers(gtm):
        gtm.patch("address", name, {"server": None})
    done = run("drain", "127.1.1.1", "--reason", "disks", "--yes")
    assert "the answers for IPv6 are unchanged: www AAAA Mobile 1, www AAAA Telecom 1" in done.stdout
    assert "no longer in any answer" not in done.stdout
    done = run("drain", "127.1.1.1", "2001:db8::1", "--reason", "disks", "--yes")
    assert "2 addresses are no longer in any answer" in done.stdout


def members(gtm, pool):
    return [row["address"] for row in gtm.get("pool", pool).body["addresses"]]


@pytest.mark.slow
def test_a_server_beside_two_others_joins_each_of_their_pools_once_and_one_undo_removes_it(run, gtm):
    create(run, "www", f"{CARRIERS} --unicom 127.3.3.3,2001:db8::3,127.3.3.4,2001:db8::4")
    before = servers(gtm)
    arguments = "server", "add", "new", "127.9.9.9,2001:db8::9", "--weight=10", "--beside=mobile-1", "--beside=unicom-2"
    assert run(*arguments, "--dry-run").exit_code == 0
    assert "give both IP versions" in run("server", "add", "new", "127.9.9.9", "--beside=mobile-1", "--dry-run").output
    assert servers(gtm) == before
    done = run(*arguments, "--yes")
    assert done.exit_code == 0, done.output
    assert servers(gtm) == before | {"www Mobile 2": "new", "www AAAA Mobile 2": "new"}
    assert members(gtm, "www Unicom") == ["www Unicom 1", "www Unicom 2", "www Mobile 2"]
    assert gtm.get("pool", "www Unicom").body["addresses"][-1]["weight"] == 10
    assert members(gtm, "www Telecom") == ["www Telecom 1"]
    assert members(gtm, "www AAAA Global")[4:] == ["www AAAA Mobile 2"]
    assert run("undo", str(gtm.list("address").revision), "--yes").exit_code == 0
    assert servers(gtm) == before


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("command", "error"),
    [
        ("server add mobile-1 127.9.9.9 --beside mobile-1", "mobile-1 already exists"),
        ("server add new 127.9.9.9 --beside mobile-9", "mobile-9"),
        ("server add new 127.9.9.9 127.9.9.8 --beside mobile-1", "no pool suits 127.9.9.8"),
        ("server add new 2001:db8::9 --beside 127.1.1.1", "no pool suits 2001:db8::9"),
        ("server add new 127.9.9.999 --beside mobile-1", "127.9.9.999 is not an IPv4"),
        ("server add 127.9.9.9 2001:db8::9 --beside mobile-1", "127.9.9.9 is no name"),
    ],
)
def test_a_mistake_in_a_recipe_changes_nothing(run, gtm, command, error):
    create(run, "www", CARRIERS)
    revision = gtm.list("address").revision
    done = run(*command.split())
    assert done.exit_code
    assert error in " ".join(done.output.split())
    assert gtm.list("address").revision == revision


def test_a_carrier_without_ipv6_gets_no_ipv6_address_of_another(run, gtm):
    create(run, "www", f"{MOBILE} --telecom 127.2.2.2")
    assert answer(gtm, "www.example.com", "AAAA", "telecom") == []
    assert answer(gtm, "www.example.com", "AAAA", "mobile") == ["2001:db8::1"]


def test_ambiguous_pairs_are_refused():
    addresses = {"primary": ["192.0.2.1", "192.0.2.2", "2001:db8::1"], "standby": ["192.0.2.9"]}
    with pytest.raises(DocumentError, match="give both addresses of each server"):
        read_scenario("active_standby", {"name": "www.example.com", **addresses})


def test_non_preemptive_needs_both_addresses_of_every_server():
    addresses = {"primary": ["192.0.2.1"], "standby": ["192.0.2.9", "2001:db8::9"]}
    with pytest.raises(DocumentError, match="could stay at different sites"):
        read_scenario("active_standby", {"name": "www.example.com", "sequence_mode": "non_preemptive", **addresses})


def test_a_second_name_gets_nothing_that_is_out_of_service(run, gtm):
    create(run, "www", CARRIERS)
    gtm.patch("access_domain", "www.example.com/AAAA", {"enabled": False})
    assert "AAAA" not in create(run, "shop", "--servers-of www.example.com --dry-run").stdout
    assert run("drain", "www Mobile 1", "--reason", "disks", "--yes").exit_code == 0
    refused = run("scenario", "multi-isp", "shop.example.com", "--servers-of", "www.example.com")
    assert "has taken www Mobile 1 out" in " ".join(refused.output.split())


def test_given_names_are_for_ipv4_and_a_host_is_flattened_for_both():
    parameters = {"name": "www.example.com", "prefix": "web", "pool_names": ["Main", "CDN"]}
    addresses = {"primary": ["192.0.2.1", "2001:db8::1"], "standby": ["cdn.example.net"]}
    documents = read_scenario("active_standby", parameters | addresses).documents()
    assert {pool.name: (pool.type, pool.addresses[0].address) for pool in documents if pool.kind == "pool"} == {
        "Main": ("IPv4", "web Primary-DC 1"),
        "CDN": ("IPv4", "web Backup-DC 1"),
        "Main AAAA": ("IPv6", "web AAAA Primary-DC 1"),
        "CDN AAAA": ("IPv6", "web Backup-DC 1"),
    }


@pytest.mark.slow
@pytest.mark.parametrize(("option", "count"), [("--pools-of", 2), ("--pools-of", 200), ("--servers-of", 10)])
def test_the_preview_of_a_drain_is_short_with_traffic(run, gtm, node, option, count):
    """The node remembers these queries for a minute, so no other test uses their names."""
    create(run, "busy0", f"{CARRIERS} --unicom 127.3.3.3,2001:db8::3")
    names = [f"busy{number}.example.com" for number in range(count)]
    for batch in [names[1:]] if option == "--pools-of" else [[name] for name in names[1:]]:
        assert run("scenario", "multi-isp", *batch, option, names[0], "--enable").exit_code == 0
    gtm.apply({"addresses": [body | {"monitors": []} for body in gtm.list("address").body]})  # no server is running
    host, port = node.dns.split(":")

    def preview_with_traffic():
        for query in product(names[:10] * 3, ("A", "AAAA"), CLIENTS.values()):
            dns.query.udp(client_query(*query), host, 30, int(port))
        output = run("drain", "mobile-1", "--dry-run").output
        return output.splitlines() if "QUERIES/S" in output else []

    assert len(eventually(preview_with_traffic)) <= 15


ADVISED = "--status-threshold 400 --all-down responding"


def thresholds(gtm):
    return {body["name"]: body["status_threshold"] for body in gtm.list("monitor").body}


@pytest.mark.slow
def test_further_names_and_ipv6_follow_the_advised_options(run, gtm):
    create(run, "www", f"--mobile 127.1.1.1 --evaluation-count 100 --interval 60 {ADVISED}")
    create(run, "www", f"{MOBILE} --path /six")
    create(run, "shop", "--pools-of www.example.com")
    create(run, "pay", "--servers-of www.example.com")
    create(run, "api", "--servers-of www.example.com --status-threshold 500")
    assert thresholds(gtm) == {"www check": 400, "www AAAA check": 400, "pay check": 400, "api check": 500}
    unshared = run("unshare", "shop.example.com")
    assert unshared.exit_code == 0, unshared.output
    assert thresholds(gtm)["shop check"] == 400
    fallbacks = {(body["type"], body["all_down"]) for body in gtm.list("access_domain").body}
    assert fallbacks == {("A", "responding"), ("AAAA", "empty")}


def test_advised_options_that_cannot_apply_are_not_ignored(run, gtm):
    create(run, "www", "--mobile 127.1.1.1")
    assert thresholds(gtm) == {"www check": 500}
    assert "keeps its all_down" in create(run, "www", f"{MOBILE} --all-down last_good").stdout
    for options in ("400 --pools-of www.example.com", f"404 {MOBILE}", f"400 {MOBILE} --protocol tcp"):
        done = run("scenario", "multi-isp", "shop.example.com", "--status-threshold", *options.split())
        assert done.exit_code != 0
        assert "status_threshold" in done.output
