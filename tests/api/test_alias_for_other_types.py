"""`explain` and `probe` for types that are answered by the CNAME of an access domain of type A or AAAA."""

import pytest

from tests.support.given import address, domain, pool, records, zone
from trunkline.client import Client
from trunkline.results.status import DomainStatus

WWW = "www.example.com"
CNAME = ("CNAME edge.example.net.",)
OTHERS = "203.0.113.7"
SERVERS = [address("a"), pool("IP", ["a"])]
CDN = [address("cdn", "edge.example.net"), pool("CDN", ["cdn"], type="domain")]
BASE = [zone("example.com", records("www", "TXT", "own")), *SERVERS, *CDN]


@pytest.mark.parametrize("owner", [WWW, "*.example.com"])
def test_explain_names_the_access_domain_whose_cname_answers(gtm: Client, owner: str) -> None:
    name = owner.replace("*", "any")
    gtm.apply([*BASE, domain(owner, ["CDN"])])
    for type_ in ("A", "AAAA", "HTTPS", "CNAME", "ANY"):
        explained = gtm.explain(name, OTHERS, type_)
        assert (explained.answer, explained.access_domain) == (CNAME, f"{owner}/A"), type_


def test_records_of_the_zone_and_types_beside_a_cname_are_not_steered(gtm: Client) -> None:
    gtm.apply([*BASE, domain(WWW, ["CDN"])])
    for type_, answer in (("TXT", ('"own"',)), ("KEY", ())):
        explained = gtm.explain(WWW, OTHERS, type_)
        assert (explained.answer, explained.access_domain) == (answer, None)


def test_the_cname_answers_other_types_only_after_a_failover(gtm: Client) -> None:
    gtm.apply([*BASE, domain(WWW, ["IP", "CDN"], policy="sequence")])
    before = gtm.explain(WWW, OTHERS, "AAAA")
    assert (before.answer, before.access_domain) == ((), None)
    assert before.because.startswith("no access domain www.example.com/AAAA")
    gtm.put(address("a", mode="manual", manual_status="unavailable"))
    after = gtm.explain(WWW, OTHERS, "AAAA")
    assert (after.answer, after.access_domain) == (CNAME, f"{WWW}/A")


def test_probe_shows_the_cname_on_the_lines_that_get_it(gtm: Client) -> None:
    pools = [{"pool": "CDN", "lines": ["cn_telecom_beijing"]}, {"pool": "IP", "lines": ["default"]}]
    gtm.apply([*BASE, domain(WWW, pools, policy="source_nearest")])
    rows = {row.line: row for row in gtm.probe(WWW, "AAAA")}
    assert (rows["cn_telecom_beijing"].answer, rows["cn_telecom_beijing"].rule_name) == (CNAME, "source_nearest")
    assert (rows["default"].answer, rows["default"].rule_name) == ((), "zone_records")


def test_a_chain_through_an_access_domain_of_the_other_type_is_no_dead_end(gtm: Client) -> None:
    to_www = [address("inner", WWW), pool("Inner", ["inner"], type="domain")]
    gtm.apply([*BASE, *to_www, domain(WWW, ["CDN"]), domain("six.example.com", ["Inner"], type="AAAA")])
    assert gtm.explain("six.example.com", OTHERS, "AAAA").chain == ("six.example.com", WWW, "edge.example.net")
    assert [status.health for status in gtm.statuses(DomainStatus, contains="six")] == ["ok"]
