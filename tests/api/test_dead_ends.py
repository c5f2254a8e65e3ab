"""The status of access domains that answer with a name of a hosted zone."""

from typing import Any

import pytest

from tests.support.given import address, domain, pool, records, zone
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.results.status import AddressStatus, DomainStatus, PoolStatus

BASE = [address("a"), pool("IP", ["a"]), address("cdn", "to.x.example.com"), pool("P", ["cdn"], type="domain")]
WWW = domain("www.example.com", ["P"])
IP = "192.0.2.1"
MANY_ADDRESSES = [address(f"m{n}", f"m{n}.x.example.com") for n in range(20)]


def www(client: Client) -> DomainStatus:
    (status,) = client.statuses(DomainStatus, contains="www")
    return status


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("sets", "others", "because"),
    [
        ([], [], "to.x.example.com does not exist"),
        ([records("to.x", "A", IP)], [], ""),
        ([records("*", "A", IP)], [], ""),
        ([records("*", "A", IP), records("x", "TXT", "hides the wildcard")], [], "to.x.example.com does not exist"),
        ([records("to.x", "AAAA", "2001:db8::1")], [], "to.x.example.com has no A record"),
        ([records("to.x", "CNAME", "gone")], [], "gone.example.com does not exist"),
        ([records("to.x", "CNAME", "example.org.")], [], ""),
        ([records("to.x", "CNAME", "b"), records("b", "CNAME", "to.x")], [], "to.x.example.com through b.example.com"),
        ([], [domain("*.x.example.com", ["P"])], "to.x.example.com leads back to to.x.example.com"),
        ([records("x", "NS", "ns.example.org.")], [], ""),
        ([records("x", "DNAME", "example.org.")], [], ""),
        ([], [domain("to.x.example.com", ["IP"])], ""),
        ([], [domain("*.x.example.com", ["IP"])], ""),
        ([], [domain("to.x.example.com", ["IP"], enabled=False)], "to.x.example.com does not exist"),
    ],
)
def test_an_access_domain_is_down_if_its_cname_leads_to_no_address(
    gtm: Client, sets: list[dict[str, Any]], others: list[Document], because: str
) -> None:
    gtm.apply([zone("example.com", *sets), *BASE, WWW, *others])
    status = www(gtm)
    assert (status.health, status.available) == (("exceptional", False) if because else ("ok", True))
    assert because in status.because
    assert [incident.name for incident in gtm.incidents().incidents] == (["cdn"] if because else [])


def test_many_names_that_lead_to_each_other_through_a_wildcard_are_down(gtm: Client) -> None:
    many = pool("P", [server.name for server in MANY_ADDRESSES], type="domain", policy="weight")
    gtm.apply([zone(), *MANY_ADDRESSES, many, WWW, domain("*.x.example.com", ["P"])])
    assert (www(gtm).available, "leads back" in www(gtm).because) == (False, True)


def test_lists_and_counts_agree_and_follow_the_zone(gtm: Client) -> None:
    gtm.apply([zone(), *BASE, WWW, domain("half.example.com", ["P", "IP"], policy="weight")])
    down = [
        status.name
        for shape in (AddressStatus, PoolStatus, DomainStatus)
        for status in gtm.statuses(shape, health="exceptional")
    ]
    assert down == ["cdn", "P", "www.example.com"]
    assert [status.name for status in gtm.statuses(DomainStatus, health="ok_alert")] == ["half.example.com"]
    assert gtm.summary().status["access_domains"].available == 1
    gtm.put(zone("example.com", records("to.x", "A", IP)))
    assert www(gtm).health == "ok"
    assert [
        "NXDOMAIN" in str(warning) for warning in gtm.plan([zone()]).warnings if warning.place == "address cdn"
    ] == [True]


def test_a_plan_warns_of_a_dead_target_that_users_would_leave(gtm: Client) -> None:
    gtm.apply([zone("example.com", records("to.x", "A", IP)), *BASE, domain(pools=["P", "IP"], policy="sequence")])
    assert [warning.place for warning in gtm.plan([zone()]).warnings if "NXDOMAIN" in str(warning)] == ["address cdn"]
