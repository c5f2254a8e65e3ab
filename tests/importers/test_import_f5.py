"""`import f5`: the forms of the export, what names answer, and what is listed."""

import pytest

from tests.importers.bigip_text import EAST, IN_ORDER, SERVERS, WEST, WWW, import_f5, pool, server, wide_ip
from tests.importers.imported import imported
from trunkline.errors import DocumentError

BOTH = {frozenset([EAST]): 0.5, frozenset([WEST]): 0.5}
STANDBY = SERVERS + pool("p", "east west", IN_ORDER) + wide_ip("p")
TWO_POOLS = SERVERS + pool("e", "east", "fallback-mode none") + pool("w", "west", "fallback-mode none")
BY_TOPOLOGY = TWO_POOLS + wide_ip("e w", "pool-lb-mode topology")

GERMANY = ("os_euro_de",)
JAPAN = ("os_asia_jp",)
GUANGDONG_TELECOM = ("cn_telecom_guangdong", "cn_region_guangdong")


def only(*records):
    return {frozenset(records): 1.0}


def east_is_down(endpoint, port, monitor):
    return endpoint != EAST


VERSION_11 = """#TMSH-VERSION: 11.6.0
gtm server /Common/s {
    addresses {
        10.0.0.1 {
            device-name /Common/s
        }
    }
    virtual-servers {
        4 {
            destination 192.0.2.1%3:http
        }
        6 {
            destination 2001:db8::1%3.any
        }
    }
}
gtm pool /Common/p {
    load-balancing-mode global-availability
    max-address-returned 1
    members {
        /Common/s:4 {
            order 1
        }
        /Common/s:6 {
            order 0
        }
    }
}
gtm wideip /Common/WWW.example.com {
    aliases { a.example.com b.example.com }
    ipv6-no-error-response enabled
    last-resort-pool /Common/p
    pools {
        /Common/p { }
    }
}
"""

IN_A_PARTITION = """
gtm pool a p { members { /Common/east:web { } } partition Shop }
gtm wideip a www.example.com { partition Shop pools { /Shop/p { } } }
"""

PASTED = (
    "admin@(dns1)(cfg-sync Standalone)(Active)(/Common)(tmos)# list gtm\r\nDisplay all 104 items? (y/n) y\r\n"
    + STANDBY.replace("gtm pool", "\x1b[7m---(less 45%)---\x1b[m\x1b[Kgtm pool").replace("\n", "\r\n")
    + "(END)\r\n[root@dns1:Active:Standalone] config # "
)

FORMS = {
    "version 11": VERSION_11,
    "a string that continues": 'gtm rule r {\nwhen DNS_REQUEST {\n log local0. "a \\\n b"\n}\n}\n' + STANDBY,
    "unmatched marks in a rule": STANDBY + "gtm rule r {\nwhen DNS_REQUEST {\n # it's \" {\n}\n}\n",
    "a text of several lines": 'gtm datacenter east {\n description "a }\n# b"\n}\n' + STANDBY,
    "other modules": 'ltm rule r {\nwhen HTTP_REQUEST {\n pool "\n}\n}\nsys folder /a { }\n' + STANDBY,
    "a partition": SERVERS + IN_A_PARTITION,
    "recursive": SERVERS + "gtm pool a Common/p { members { Common/east:web { } } }\n" + wide_ip("/Common/p"),
    "a terminal": PASTED,
    "a listener": "gtm listener l { address 192.0.2.53 enabled pool none profiles { dns { } } rules none }\n" + STANDBY,
    "limits that are off": STANDBY + pool("p", "east", "limit-max-bps 5 limit-max-bps-status disabled"),
}


@pytest.mark.parametrize("form", FORMS)
def test_all_that_tmsh_writes_is_read(form):
    result = import_f5(FORMS[form])
    assert result.answers(WWW) == only(EAST)
    assert result.differences == {}


def test_a_wide_ip_of_version_11_answers_both_types_under_all_its_names():
    result = import_f5(VERSION_11)
    assert result.answers("b.example.com") == only(EAST)
    assert result.answers("a.example.com", "AAAA") == only("2001:db8::1")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (STANDBY + "gtm pool a q {\n members {\n", "line 5 has no closing brace"),
        (STANDBY + "gtm rule r {\nwhen DNS_REQUEST {\n", "line 5 has no closing brace"),
        ('gtm pool a q { description "a }\n' + STANDBY, "line 1 has no closing quote"),
        ("gtm pool a q " + "{ a " * 5000, "nested more than 20 deep"),
        ("ltm pool q { }\n", "no objects of BIG-IP DNS"),
    ],
    ids=["cut off", "cut off in a rule", "quote", "nested", "other module"],
)
def test_damaged_and_other_files_are_refused(text, message):
    with pytest.raises(DocumentError, match=message):
        import_f5(text)


@pytest.mark.parametrize(
    "switched_off",
    [
        "gtm datacenter east { disabled }\n",
        server("east", f"{EAST}:80", "disabled"),
        server("east", f"{EAST}:80", "", "disabled"),
        "gtm pool a e { members { east:web { disabled } } fallback-mode none }\n",
        pool("e", "east", "disabled"),
    ],
    ids=["data centre", "server", "virtual server", "member", "pool"],
)
def test_what_is_disabled_stays_off(switched_off):
    result = import_f5(TWO_POOLS, wide_ip("e w"), switched_off)
    assert result.answers(WWW) == only(WEST)
    assert "is disabled on BIG-IP" in result.notes[WWW][0]
    assert result.differences == {}


def records(*texts):
    """Topology records from `clients > destination > score`."""
    parts = (text.split(" > ") for text in texts)
    return "".join(
        f"gtm topology ldns: {ldns} server: {destination} {{ order {order} score {score} }}\n"
        for order, (ldns, destination, score) in enumerate(parts, start=1)
    )


NESTED = records(
    "subnet 10.0.0.0/8 > pool w > 100", "subnet 10.1.0.0/16 > pool w > 1", "subnet 10.0.0.0/8 > pool e > 5"
)
IN_GIVEN_ORDER = "gtm global-settings load-balancing { topology-longest-match no }\n"
OUTSIDE = "gtm region r { region-members { not subnet 10.0.0.0/8 { } pool /Common/w { } subnet 0.0.0.0/0 { } } }\n"

TOPOLOGIES = {
    "score": (records("country DE > pool e > 10", "country DE > pool w > 100"), GERMANY, None, only(WEST)),
    "no match": (records("country DE > pool w > 1"), JAPAN, None, BOTH),
    "data centre": (records("country JP > datacenter /Common/west > 1"), JAPAN, None, only(WEST)),
    "carrier": (records("isp /Common/ChinaTelecom > pool w > 1"), GUANGDONG_TELECOM, None, only(WEST)),
    "Asia has China": (records("continent AS > pool w > 1"), GUANGDONG_TELECOM, None, only(WEST)),
    "not": (records("not country DE > pool w > 1"), JAPAN, None, only(WEST)),
    "province before carrier": (
        records("isp ChinaTelecom > pool e > 1", 'state "CN/Guangdong Sheng" > pool w > 2'),
        GUANGDONG_TELECOM,
        None,
        only(WEST),
    ),
    "longest match": (NESTED, (), "10.1.0.1", only(EAST)),
    "given order": (NESTED + IN_GIVEN_ORDER, (), "10.1.0.1", only(WEST)),
    "outside a region's exception": (OUTSIDE + records("region r > pool w > 1"), (), "11.0.0.1", only(WEST)),
    "within a region's exception": (OUTSIDE + records("region r > pool w > 1"), (), "10.0.0.1", BOTH),
    "IPv6": (records("subnet 2001:db8::%1/32 > pool w > 1"), (), "2001:db8::9", only(WEST)),
    "all of IPv6": (records("subnet ::/0 > pool w > 1"), (), "2001:db8::9", only(WEST)),
}


@pytest.mark.parametrize("case", TOPOLOGIES)
def test_topology_gives_a_client_the_pool_with_the_highest_score(case):
    text, client, ip, expected = TOPOLOGIES[case]
    result = import_f5(BY_TOPOLOGY, text)
    assert result.answers(WWW, client=client, ip=ip) == expected
    assert result.differences == {}


def test_a_state_becomes_its_line():
    result = import_f5(BY_TOPOLOGY, records('state "US/New York" > pool w > 2', "country US > pool e > 1"))
    assert result.answers(WWW, client=("os_namerica_us_ny",)) == only(WEST)
    assert result.answers(WWW, client=("os_namerica_us_tx",)) == only(EAST)
    assert "`trunkline lines divide us`" in str(result.differences)


def test_a_narrower_record_wins_over_one_for_all_clients_with_the_same_score():
    text = records("country DE > datacenter west > 1", "subnet 0.0.0.0/0 > datacenter east > 1")
    result = import_f5(BY_TOPOLOGY, text)
    assert result.answers(WWW, client=GERMANY) == only(WEST)
    assert result.answers(WWW, client=JAPAN) == only(EAST)
    assert "BIG-IP may take turns" in result.differences[WWW][0]


CHECKED = pool("e", "east", "monitor tcp fallback-mode none")
RATIO_0 = "gtm pool a e { load-balancing-mode ratio members { east:web { } west:web { ratio 0 } } monitor tcp }\n"
TO_CDN = "gtm pool cname c { members { cdn.example.net { static-target yes } } }\n"

FAILOVERS = {
    "last resort": (CHECKED + wide_ip("e", "last-resort-pool a w"), only(WEST)),
    "last resort as CNAME": (CHECKED + TO_CDN + wide_ip("e", "last-resort-pool cname c"), only("cdn.example.net")),
    "fallback IP": (pool("e", "east", f"monitor tcp fallback-mode fallback-ip fallback-ip {WEST}"), only(WEST)),
    "ratio 0": (RATIO_0, only(WEST)),
    "dependency": (
        server("west", f"{WEST}:80", "", "depends-on { east:web { } }")
        + server("east", f"{EAST}:80", "monitor tcp")
        + wide_ip("w", "failure-rcode-response enabled"),
        only(),
    ),
}


@pytest.mark.parametrize("case", FAILOVERS)
def test_the_answer_when_the_first_choice_is_down_is_that_of_bigip(case):
    text, expected = FAILOVERS[case]
    result = import_f5(TWO_POOLS, wide_ip("e"), text)
    assert result.answers(WWW, is_up=east_is_down) == expected != result.answers(WWW)
    assert result.differences == {}


def test_a_pool_with_only_a_fallback_ip_is_a_fixed_answer_with_its_ttl():
    result = import_f5(f"gtm pool a p {{ fallback-ip {EAST} fallback-mode fallback-ip ttl 300 }}\n", wide_ip("p"))
    assert result.answers(WWW) == only(EAST)
    assert "ttl: 300" in result.yaml
    assert result.differences == {}


def test_mx_wide_ips_become_records():
    members = "members { a.example.net { } b.example.net { priority 20 } c.example.net { disabled } }"
    result = import_f5(f"gtm pool mx m {{ {members} }}\n", "gtm wideip mx example.com { pools { m { } } }\n")
    assert result.records("example.com", "MX") == {"10 a.example.net.", "20 b.example.net."}
    assert "are all returned" in result.differences["example.com"][0]


THIRD = server("north", "192.0.2.3:80")
LOOP = "gtm region r { region-members { region r { } } }\n"

DOUBLING = "".join(
    f"gtm region {name}{level} {{ region-members {{ region a{level + 1} {{ }} region b{level + 1} {{ }} }} }}\n"
    for level in range(15)
    for name in "ab"
)

LISTED = {
    "its iRules are not converted: r": wide_ip("p", "rules { /Common/r }"),
    "chooses by least-connections": pool("p", "east west", "load-balancing-mode least-connections"),
    "static-persistence, which became sticky": pool("p", "east west", "load-balancing-mode static-persistence"),
    "manual-resume": pool("p", "east west", "monitor tcp manual-resume enabled"),
    "verify-member-availability": pool("p", "east west", "monitor tcp verify-member-availability disabled"),
    "with at most 2": THIRD + pool("p", "east west north", "max-answers-returned 2"),
    "limit-max-bps-status 'enabled'": pool("p", "east", "limit-max-bps 5 limit-max-bps-status enabled"),
    "gone:web is not in the export": pool("p", "east gone"),
    "its pool gone is not in the export": wide_ip("p gone"),
    "no pool with an enabled member": pool("p", ""),
    "BIND answers with all addresses": pool("e", "east", "monitor tcp") + pool("w", "west") + wide_ip("e w"),
    "BIG-IP does not answer": pool("p", "east", "monitor tcp fallback-mode drop-packet"),
    "answers NXDOMAIN": pool("p", "east", "monitor tcp")
    + wide_ip("p", "failure-rcode nxdomain failure-rcode-response enabled"),
    "only while that wide IP is up": "gtm pool cname c { members { a.example.com { } b.example.com { } } }\n"
    + f"gtm wideip a {WWW} {{ pools-cname {{ c {{ }} }} }}\n",
    "with the link l": "gtm link l { datacenter east monitor bigip_link }\n",
    "distributed application d": f"gtm distributed-app d {{ wideips {{ /Common/{WWW} {{ }} }} }}\n",
    "future-option 'yes'": "gtm global-settings general { future-option yes }\n",
    "state DE/Bayern, which has no line": BY_TOPOLOGY + records("state DE/Bayern > pool w > 1"),
    "ChinaRailwayTelcom, which has no line": BY_TOPOLOGY + records("isp ChinaRailwayTelcom > pool w > 1"),
    "CNC became the wider line unicom": BY_TOPOLOGY + records("isp /Common/CNC > pool w > 1"),
    "selects servers by their location": BY_TOPOLOGY + records("country DE > country DE > 1"),
    "some records are left out": BY_TOPOLOGY + LOOP + records("region r > pool w > 1"),
    "it uses topology, and some": BY_TOPOLOGY + DOUBLING + records("region a0 > pool w > 1"),
    "by their subnet alone": BY_TOPOLOGY + records("subnet 217.0.0.0/8 > pool e > 1", "country DE > pool w > 2"),
}


@pytest.mark.parametrize("difference", LISTED)
def test_what_differs_is_listed_for_the_name(difference):
    result = import_f5(STANDBY, LISTED[difference])
    assert difference in " ".join(result.differences[WWW])


@pytest.mark.parametrize(
    ("text", "subject"),
    [
        (wide_ip("p", name=r"w\?.example.com"), "w?.example.com"),
        (wide_ip("p", "pool-lb-mode coin", name="bad.example.com"), "bad.example.com"),
        (wide_ip("p", name="a..example.com"), "a..example.com"),
        ("gtm wideip naptr sip.example.com { }\n", "sip.example.com"),
        ("gtm listener l { rules { r } }\n", "listener l"),
        ("gtm novelty n { }\n", "novelty n"),
        ("ltm dns dnssec zone /Common/example.com { }\n", "example.com"),
        ("gtn wideip a shop.example.com { }\n", "bigip_gtm.conf"),
    ],
    ids=lambda value: value.split(" {")[0],
)
def test_an_object_that_cannot_be_converted_stops_no_other(text, subject):
    result = import_f5(STANDBY, text)
    assert list(result.differences) == [subject]
    assert result.answers(WWW) == only(EAST)


@pytest.mark.parametrize(
    ("other", "is_listed"), [(WWW, False), ("a.b.shop.example.com", True), ("*.b.shop.example.com", True)]
)
def test_a_wildcard_is_listed_if_another_wide_ip_hides_names_from_it(other, is_listed):
    result = import_f5(SERVERS, pool("p", "east"), wide_ip("p", name="*.shop.example.com"), wide_ip("p", name=other))
    assert list(result.differences) == (["*.shop.example.com"] if is_listed else [])


@pytest.mark.parametrize(("members", "is_listed"), [("east west", False), ("west", True)])
def test_an_object_with_two_different_definitions_is_listed(members, is_listed):
    files = {"one.conf": STANDBY, "two.conf": pool("p", members, IN_ORDER)}
    differences = imported("f5", files, ["example.com"]).differences
    assert ("an earlier definition" in " ".join(differences.get(WWW, ()))) == is_listed
