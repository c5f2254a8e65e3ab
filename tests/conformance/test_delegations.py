"""Zone cuts: referrals, glue, DS, and a child zone that is hosted too (RFC 1034 section 4.2, 4035, 9471)."""

import dns.rcode
import pytest

from tests.support.hosting import Host, data, is_authoritative, is_truncated, texts


@pytest.mark.parametrize(
    ("name", "type"),
    [
        ("sub.example.com", "A"),
        ("sub.example.com", "NS"),
        ("sub.example.com", "ANY"),
        ("host.sub.example.com", "A"),
        ("ns.sub.example.com", "A"),
        ("a.b.sub.example.com", "DS"),
        ("host.below.sub.example.com", "A"),
    ],
)
def test_names_at_and_below_a_cut_get_a_referral(host: Host, name: str, type: str) -> None:
    response = host.ask(name, type)
    assert (response.rcode(), response.answer) == (dns.rcode.NOERROR, [])
    assert not is_authoritative(response)
    servers = {rdata.to_text() for rrset in response.authority for rdata in rrset}
    assert servers == {"ns.sub.example.com.", "ns.elsewhere.test."}


def test_referral_includes_glue(host: Host) -> None:
    glue = {rrset.to_text() for rrset in host.ask("host.sub.example.com").additional}
    assert glue == {"ns.sub.example.com. 60 IN A 192.0.2.53", "ns.sub.example.com. 60 IN AAAA 2001:db8::53"}


def test_glue_that_does_not_fit_sets_tc(host: Host) -> None:
    assert is_truncated(host.ask("host.many.example.com", payload=512))
    whole = host.ask("host.many.example.com", tcp=True)
    assert len(whole.additional[0]) == 40


def test_ds_is_answered_from_the_parent_zone(host: Host) -> None:
    for name in ("sub.example.com", "child.example.com"):
        response = host.ask(name, "DS")
        assert texts(response)[0].startswith(f"{name}. 60 IN DS 12345 13 2")
        assert is_authoritative(response)


def test_ds_at_the_apex_without_a_hosted_parent_is_nodata(host: Host) -> None:
    response = host.ask("example.com", "DS")
    assert (response.rcode(), response.answer) == (dns.rcode.NOERROR, [])


def test_ds_of_a_hosted_child_zone_without_delegation_is_nodata(host: Host) -> None:
    response = host.ask("lone.example.net", "DS")
    assert (response.rcode(), response.authority[0].name.to_text()) == (dns.rcode.NOERROR, "example.net.")


def test_hosted_child_zone_is_answered_instead_of_referred_to(host: Host) -> None:
    response = host.ask("www.child.example.com")
    assert data(response) == ["192.0.2.81"]
    assert is_authoritative(response)


def test_missing_name_in_the_child_zone_is_denied_by_the_child(host: Host) -> None:
    response = host.ask("nothing.child.example.com")
    assert response.authority[0].name.to_text() == "child.example.com."
    assert response.rcode() == dns.rcode.NXDOMAIN


def test_optional_addresses_do_not_displace_glue(host: Host) -> None:
    response = host.ask("www.crowd.example.com", edns=False)
    assert not is_truncated(response)
    assert {rrset.name.to_text() for rrset in response.additional} == {"ns.crowd.example.com."}
