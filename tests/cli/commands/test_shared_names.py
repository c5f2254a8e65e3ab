"""Many names use the pools of one, and a name changes between shared and own checks without moving users."""

import shlex
import time

import pytest

from tests.support.node_process import running_node

IPV4 = "--mobile 203.0.113.1 --telecom 203.0.113.2"
IPV6 = "--mobile 2001:db8::1 --telecom 2001:db8::2"
BOTH = "--mobile 203.0.113.1,2001:db8::1 --telecom 203.0.113.2,2001:db8::2"
CHECK = "--protocol https --within 30s --enable"
ZONE = "--zone gtm.example.com --nameservers ns1.example.com"
DENIED = "--deny-destination", "2001:db8::/32", "--deny-destination", "203.0.113.0/24"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Its checks must not leave this machine."""
    with running_node(tmp_path_factory.mktemp("node"), *DENIED) as process:
        yield process


@pytest.fixture
def do(run):
    def succeed(command):
        done = run(*shlex.split(command))
        assert done.exit_code == 0, done.output
        return " ".join(done.output.split())

    return succeed


@pytest.fixture
def www(do):
    do(f"scenario multi-isp www.example.com {ZONE} {BOTH} {CHECK} --path /health")


def copy(gtm, label):
    """A name as a release without `public_names` has made it."""
    parameters = {"name": f"{label}.example.com", "servers_of": "www.example.com", "protocol": "https"}
    sections = gtm.set_up("multi_isp", parameters | {"within": "30s", "enable": True}, dry_run=True).documents
    for domain in sections["access_domains"]:
        del domain["public_names"]
    gtm.apply(sections)


def answers(gtm, name):
    return [(row.line, row.answer) for record_type in ("A", "AAAA") for row in gtm.probe(name, record_type)]


def configuration(gtm):
    sections = gtm.documents().body
    return {
        section: {body["name"] + str(body.get("type")): body | {"since": 0} for body in bodies}
        for section, bodies in sections.items()
    }


@pytest.mark.usefixtures("www")
def test_nineteen_names_are_one_write_without_new_checks(do, gtm):
    before = configuration(gtm)
    names = [f"n{number}.example.com" for number in range(17)] + ["'*.example.com'", "WWW.example.cn."]
    output = do(f"scenario multi-isp {' '.join(names)} --pools-of www.example.com {CHECK}")
    assert "38 created" in output
    assert "n16.example.com. CNAME n16.gtm.example.com." in output
    assert "*.example.com. CNAME any.gtm.example.com." in output
    assert "www.example.cn. CNAME www.example.cn.gtm.example.com." in output
    for name in ("n0", "other", "www.example.cn"):
        assert answers(gtm, f"{name}.gtm.example.com") == answers(gtm, "www.gtm.example.com")
    assert gtm.get("access_domain", "n0.gtm.example.com/AAAA").body["public_names"] == ["n0.example.com"]
    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == before


REFUSED = {
    "scenario custom a.example.com --pools-of mail.example.com": "mail.example.com is no access domain",
    "scenario custom a.example.com www.example.com --pools-of www.example.com": "www.gtm.example.com/A",
    "scenario custom example.com --pools-of www.example.com": "apex",
    "scenario custom www.gtm.example.cn --pools-of www.example.com": "gtm.example.cn",
    "scenario custom a.example.com https://b.example.com/ --pools-of www.example.com": "b.example.com",
    "scenario custom 203.0.113.9 --pools-of www.example.com": "address",
    "scenario active-standby a.example.com --pools-of www.example.com": "the scenario `custom` shares any pools",
    "scenario multi-isp a.example.com --pools-of www.example.com --path /a": "have another path",
    "scenario multi-isp a.example.com --pools-of www.example.com --within 10s": "do not move within 10 s",
    "scenario multi-isp a.example.com --pools-of www.example.com --mobile 203.0.113.9": "leave out mobile",
    "scenario multi-isp a.gtm.example.com --pools-of www.example.com --host www.example.com": "also a public name",
    "scenario custom a.example.com b.example.com": "the others with --pools-of",
    "unshare www.example.com": "has its own checks already",
    "share --pools-of www.example.com --drop-checks": "only for given names",
    "share typo.example.com --pools-of www.example.com": "typo.example.com is no access domain",
}


@pytest.mark.slow
@pytest.mark.usefixtures("www")
def test_a_mistake_is_explained_and_changes_nothing(run, gtm):
    revision = gtm.documents().revision
    for command, error in REFUSED.items():
        done = run(*command.split())
        assert done.exit_code, command
        assert error in " ".join(done.output.split())
    assert gtm.documents().revision == revision


@pytest.mark.slow
@pytest.mark.usefixtures("www")
def test_twenty_copies_become_shared_with_the_same_answers_drains_and_maintenance(do, gtm):
    labels = [f"n{number}" for number in range(19)]
    for label in labels:
        copy(gtm, label)
    do("drain mobile-1 --reason disks --for 1h --yes")
    do("drain telecom-1 --reason patch --at 5h --for 1h --repeat weekly --yes")
    before = configuration(gtm)
    answered = [answers(gtm, f"{label}.gtm.example.com") for label in labels]

    assert "0 steered answers would change" in do("share --pools-of www.example.com --dry-run")
    assert "shared pools for 19 names" in do("share --pools-of www.example.com")
    assert [answers(gtm, f"{label}.gtm.example.com") for label in labels] == answered
    after = configuration(gtm)
    sizes = {"monitors": 1, "addresses": 4, "pools": 6, "overrides": 2, "maintenance": 2}
    assert {section: len(after[section]) for section in sizes} == sizes
    assert gtm.get("access_domain", "n7.gtm.example.com/A").body["public_names"] == ["n7.example.com"]
    assert "no changes" in do("share --pools-of www.example.com")

    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == before


DIFFERENCES = {
    "path": ("set monitor 'path check' path=/other", "differ in `path`"),
    "ip": ("set address 'ip Mobile 1' endpoint=203.0.113.9", "differ in `endpoint`"),
    "order": ("set pool 'order Global' 'addresses=[order Telecom 1, order Mobile 1]'", "differ in `endpoint`"),
    "off": ("set address 'off AAAA Mobile 1' enabled=false", "differ in `enabled`"),
    "out": ("drain 'out Mobile 1' --reason alone --yes", "different drains"),
    "later": ("drain 'later Mobile 1' --reason alone --at 5h --for 1h --yes", "different drains"),
    "stick": ("set domain stick.gtm.example.com/A policy=weight sticky=true", "`sticky`"),
}


@pytest.mark.slow
@pytest.mark.usefixtures("www")
def test_copies_that_differ_are_named_and_left(do, run, gtm):
    for label in ("same", *DIFFERENCES):
        copy(gtm, label)
    for command, _ in DIFFERENCES.values():
        do(command)
    result = gtm.share("www.example.com")
    assert {change.key[:4] for change in result.documents} == {"same"}
    warnings = {warning.place: str(warning) for warning in result.warnings}
    for label, (_, cause) in DIFFERENCES.items():
        assert cause in warnings[f"{label}.example.com"]
    assert run("share", "path.example.com", "--pools-of", "www.example.com").exit_code
    assert "for 1 name" in do("share path.example.com ip.example.com --pools-of www.example.com --drop-checks")


@pytest.mark.usefixtures("www")
def test_own_checks_are_those_of_a_copy_and_keep_a_drain(do, gtm):
    do(f"scenario multi-isp pay.example.com --servers-of www.example.com {CHECK}")
    expires = time.time() + 3600
    drain = {"state": "drain", "reason": "disks", "expires": expires}
    gtm.apply({"overrides": [drain | {"name": f"{label} Mobile 1"} for label in ("www", "pay")]})
    copied = configuration(gtm)
    assert gtm.get("monitor", "pay check").body["path"] == "/health"
    do("share pay.example.com --pools-of www.example.com")
    shared = configuration(gtm)
    do("unshare pay.example.com")
    assert configuration(gtm) == copied
    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == shared


@pytest.mark.slow_cases
@pytest.mark.usefixtures("www")
@pytest.mark.parametrize(
    "later", [f"--type AAAA {IPV6} --enable", f"{BOTH} {CHECK}", "--servers-of www.example.com --enable"]
)
def test_ipv6_that_is_added_later_gives_what_it_gives_from_the_start(do, gtm, later):
    do(f"scenario multi-isp m.example.com {BOTH} {CHECK}")
    from_the_start = configuration(gtm)
    gtm.undo(gtm.documents().revision)
    do(f"scenario multi-isp m.example.com {IPV4} {CHECK}")
    do(f"scenario multi-isp m.example.com {later}")
    assert configuration(gtm) == from_the_start


@pytest.mark.slow
def test_names_on_the_same_pools_get_ipv6_with_the_printed_command(do, gtm):
    do(f"scenario multi-isp www.example.com {ZONE} {IPV4} {CHECK}")
    do("scenario custom a.example.com '*.example.com' --pools-of www.example.com --enable")
    output = do(f"scenario multi-isp www.example.com {BOTH} {CHECK}")
    do(output.partition("run `trunkline ")[2].partition("`")[0])
    assert answers(gtm, "a.gtm.example.com") == answers(gtm, "b.gtm.example.com") == answers(gtm, "www.gtm.example.com")


@pytest.mark.usefixtures("www")
def test_a_second_domain_and_a_wildcard_need_no_further_option(do, gtm):
    copied = f"--servers-of www.example.com {CHECK}"
    do(f"scenario multi-isp www.gtm.example.cn --zone gtm.example.cn --host www.example.cn {copied}")
    do(f"scenario multi-isp '*.gtm.example.com' --host '*.example.com' {copied}")
    assert {body["name"]: body["host"] for body in gtm.list("monitor").body} == {
        "www check": "www.example.com",
        "www.example.cn check": "www.example.cn",
        "any check": "any.example.com",
    }


@pytest.mark.slow
@pytest.mark.usefixtures("www")
@pytest.mark.parametrize("servers", ["--servers-of www.example.com", BOTH, IPV4])
def test_what_was_ordered_for_a_server_holds_for_a_later_name(do, gtm, servers):
    do("drain telecom-1 --reason patch --at 5h --for 1h --repeat weekly --yes")
    do("silence telecom-1 --reason known --for 1h")
    do("drain mobile-1 --reason disks --for 1h --tag ci --yes")
    drained = gtm.documents().revision
    output = do(f"scenario multi-isp jobs.example.com {servers} {CHECK}")
    created = gtm.documents().revision
    assert output.count("mobile-1 is drained, which holds for its new addresses too") == 1
    assert {row.answer for row in gtm.probe("jobs.gtm.example.com", "A")} == {("203.0.113.2",)}
    for kind, title in (("override", "Mobile 1"), ("maintenance", "Telecom 1"), ("silence", "Telecom 1")):
        assert gtm.get(kind, f"jobs {title}").body == gtm.get(kind, f"www {title}").body | {"name": f"jobs {title}"}

    gtm.undo(drained)
    do("unsilence telecom-1")
    assert not gtm.list("override").body
    assert not gtm.list("silence").body
    assert gtm.documents().revision == created + 2
    do("undrain telecom-1 --planned --yes")
    gtm.undo(created)
    assert {body["name"] for body in gtm.list("maintenance").body} == {"www Telecom 1", "www AAAA Telecom 1"}


@pytest.mark.slow
@pytest.mark.usefixtures("www")
def test_the_drain_of_one_address_is_not_that_of_its_server(do, gtm):
    do("drain 'www Mobile 1' --reason alone --yes")
    do(f"scenario multi-isp jobs.example.com {BOTH} {CHECK}")
    assert [body["name"] for body in gtm.list("override").body] == ["www Mobile 1"]


def commands_of(gtm, code):
    gaps = [gap for gap in gtm.doctor(full=False).gaps if gap.code == code]
    return [command.removeprefix("trunkline ") for gap in gaps for command in gap.commands]


@pytest.mark.slow
@pytest.mark.usefixtures("www")
def test_one_command_of_doctor_has_names_without_public_names_watched(do, gtm):
    do("scenario multi-isp pay.example.com shop.example.com wiki.example.com --pools-of www.example.com --enable")
    for label in ("www", "pay", "shop", "wiki"):
        do(f"set domain {label}.gtm.example.com public_names=[]")
    do("unshare wiki.gtm.example.com")
    (command,) = commands_of(gtm, "unwatched_names")
    assert "now asked for pay.example.com, shop.example.com" in do(command)
    assert commands_of(gtm, "unwatched_names") == []
    assert gtm.get("monitor", "wiki check").body["host"] == "wiki.example.com"


@pytest.mark.usefixtures("www")
def test_doctor_has_the_command_that_moves_the_check_of_a_retired_name(do, gtm):
    do("scenario multi-isp pay.example.com '*.example.com' --pools-of www.example.com --enable")
    assert commands_of(gtm, "check_of_other_name") == []
    do("delete domain www.example.com --with-unused --yes")
    assert commands_of(gtm, "check_of_other_name") == ["set monitor 'www check' host=pay.example.com"]


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("check", "note"),
    [
        ("https", "these names over HTTPS at port 443"),
        ("http --port 8888", "only over HTTP at port 8888"),
        ("tcp --port 443", "do not ask for these names"),
    ],
)
def test_the_scenario_says_where_shared_names_are_asked_for(do, check, note):
    do(f"scenario multi-isp www.example.com {ZONE} {IPV4} --protocol {check}")
    assert note in do("scenario multi-isp pay.example.com --pools-of www.example.com --dry-run")


SITES = "--site frankfurt=203.0.113.1,2001:db8::1 --site montana=203.0.113.2,2001:db8::2"


def test_several_names_with_addresses_give_what_two_commands_give(do, gtm):
    options = f"{ZONE} {SITES} --check https://www.example.com/ --within 30s --enable"
    more = "pay.example.com '*.example.com' www.example.cn"
    output = do(f"scenario nearest-site www.example.com {more} www.gtm.example.com {options}")
    assert output.count(". CNAME ") == 4
    assert "one check, which asks for www.example.com" in output
    assert "montana-1 (" in output
    at_once = configuration(gtm)
    gtm.undo(gtm.documents().revision)
    do(f"scenario nearest-site www.example.com {options}")
    do(f"scenario nearest-site {more} --pools-of www.example.com --enable")
    assert configuration(gtm) == at_once


def test_the_check_of_several_names_may_ask_for_a_later_one(do):
    output = do(f"scenario nearest-site a.gtm.example.com b.example.com {ZONE} {SITES} --check http://b.example.com/")
    assert "a.example.com. CNAME a.gtm.example.com. b.example.com. CNAME b.gtm.example.com." in output


@pytest.mark.usefixtures("www")
@pytest.mark.parametrize(
    ("names", "error"),
    [
        ("new.example.com www.example.com", "www.gtm.example.com exists already"),
        ("www.example.com new.example.com", "www.gtm.example.com exists already"),
        ("a.example.org b.example.org", "--zone gtm.example.org"),
    ],
)
def test_several_names_with_addresses_must_be_new_and_have_a_zone(run, names, error):
    done = run(*shlex.split(f"scenario nearest-site {names} {SITES}"))
    assert done.exit_code == 3
    assert error in done.output


def moving_alone(gtm):
    return [body["name"].partition(".")[0] for body in gtm.list("access_domain").body if body.get("fail_over_alone")]


@pytest.mark.slow
def test_the_advised_check_lets_further_names_fail_over_alone(do, gtm):
    do(f"scenario multi-isp www.example.com {ZONE} {BOTH} --check https://www.example.com/ --enable")
    assert "about every 15 s" in do("scenario custom pay.example.com --pools-of www.example.com --enable")
    assert moving_alone(gtm) == ["pay", "pay", "www", "www"]
