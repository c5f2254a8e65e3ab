"""Commands find documents by what people call them, and show names as people read them."""

from tests.cli.conftest import Run
from tests.support.given import address, domain, pool, zone
from trunkline.client import Client


def test_a_cname_access_domain_is_found_by_its_bare_name(run: Run, gtm: Client) -> None:
    gtm.apply([zone(), address("cdn", "cdn.example.net"), pool("C", ["cdn"], type="domain")])
    gtm.apply([domain("cdn.example.com", ["C"], type="CNAME")])
    assert "cdn.example.com/CNAME is disabled" in run("disable", "CDN.example.com.").stdout
    assert "- access domain cdn.example.com/CNAME" in run("delete", "domain", "cdn.example.com").stdout
    assert "cdn.example.com/CNAME" in run("log", "history", "domain", "cdn.example.com").stdout


def test_an_address_is_overridden_by_its_ip_address(run: Run, gtm: Client) -> None:
    gtm.apply([address("web", "192.0.2.1")])
    assert "+ override web" in run("override", "192.0.2.1", "down", "--reason", "new disks").stdout
    assert "- override web" in run("override", "::ffff:192.0.2.1", "clear").stdout


def test_an_internationalized_name_is_shown_in_both_forms(run: Run, gtm: Client) -> None:
    gtm.apply([zone(), domain("中国.example.com")])
    shown = run("disable", "中国.example.com").stdout
    assert shown.startswith("access domain 中国.example.com/A (xn--fiqs8s.example.com/A) is disabled")
