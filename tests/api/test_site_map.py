"""The API says who gets which site."""

import pytest

from tests.support.given import address, domain, override, pool, zone
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.errors import DocumentError, NotFound

NAME = "www.example.com"
FRANKFURT = "Frankfurt, Germany"
BEIJING = "Beijing, China"


@pytest.fixture
def first_documents() -> list[Document]:
    return [
        zone(),
        address("fra", "192.0.2.1"),
        address("pek", "192.0.2.2"),
        pool("West", ["fra", "pek"], policy="sequence", site="frankfurt"),
        pool("East", ["pek"], site="北京"),
        domain(NAME, [{"pool": "West", "lines": ["mobile"]}, "East"], policy="proximity"),
    ]


def sites_of(gtm: Client, region: str, down: str = "") -> dict[str, tuple[str, ...]]:
    return {row.network: row.sites for row in gtm.sites(NAME, down=down).regions if row.region == region}


def test_a_carrier_with_its_own_site_is_listed_beside_its_region(gtm: Client) -> None:
    assert sites_of(gtm, "internal") == {"": (BEIJING,), "mobile": (FRANKFURT,)}
    assert sites_of(gtm, "os_euro_de") == {"": (FRANKFURT,)}


def test_a_site_without_monitors_keeps_its_users_when_it_fails(gtm: Client) -> None:
    assert sites_of(gtm, "os_euro_de", down="法兰克福") == {"": (FRANKFURT,)}


def test_unknown_names_and_sites_are_refused(gtm: Client) -> None:
    with pytest.raises(NotFound, match="other"):
        gtm.sites("other.example.com")
    with pytest.raises(NotFound, match="Tokyo"):
        gtm.sites(NAME, down="tokyo")
    with pytest.raises(DocumentError, match=FRANKFURT):
        gtm.sites(NAME, down="Frankfort")


def test_a_server_of_two_sites_is_listed_for_neither(gtm: Client) -> None:
    gtm.put(address("shared", "192.0.2.3"))
    gtm.put(pool("West", ["fra", "shared"], policy="sequence", site="frankfurt"))
    gtm.put(pool("East", ["pek", "shared"], policy="sequence", site="北京"))
    assert [site.servers for site in gtm.sites(NAME).sites] == [("fra",), ("pek",)]


def test_a_standby_from_another_site_counts_for_that_site(gtm: Client) -> None:
    gtm.put(override("fra", "down"))
    assert sites_of(gtm, "os_euro_de") == {"": (BEIJING,)}
    frankfurt, _ = gtm.sites(NAME).sites
    assert (frankfurt.servers, frankfurt.users) == (("fra",), None)


def test_a_site_that_has_failed_already_says_where_its_users_are(gtm: Client) -> None:
    gtm.put(override("fra", "down"))
    site_map = gtm.sites(NAME, down="frankfurt")
    moved = {(row.region, row.network) for row in site_map.regions if row.moved}
    assert {("os_euro_de", ""), ("internal", "mobile")} <= moved
    assert ("internal", "") not in moved
    assert [site.site for site in site_map.sites if site.gained] == [BEIJING]
    assert not any(row.moved for row in gtm.sites(NAME).regions)


@pytest.mark.slow
def test_the_advice_about_states_blames_no_name_and_gives_the_command(gtm: Client) -> None:
    pools = pool("West", ["fra"], site="Tokyo"), pool("East", ["pek"], site="Osaka")
    warnings = gtm.apply([*pools, domain(NAME, ["West", "East"], policy="proximity")]).warnings
    assert any(str(warning).startswith("some users miss their nearest site") for warning in warnings)
    gaps = {gap.id: gap for gap in gtm.doctor().gaps}
    gap = gaps[f"plan_warning:table_without_states:access_domain {NAME}/A"]
    assert gap.summary.startswith("some users miss their nearest site")
    assert "divide" not in gap.summary
    assert gap.commands == ("trunkline lines divide jp",)
