"""A DNAME redirects all names below its owner (RFC 6672)."""

import dns.rcode
import pytest

from tests.support.hosting import Host, data, is_authoritative, is_truncated, texts

ALIASED = "moved.example.com. 60 IN DNAME tree.example.com."
ALIAS = "a.deep.moved.example.com. 60 IN CNAME a.deep.tree.example.com."
FOUND = "a.deep.tree.example.com. 60 IN A 192.0.2.2"


@pytest.mark.parametrize(
    ("name", "type", "answer"),
    [
        ("a.deep.moved.example.com", "A", [ALIASED, ALIAS, FOUND]),
        ("A.DEEP.moved.example.com", "A", [ALIASED, ALIAS, FOUND]),
        ("a.deep.moved.example.com", "CNAME", [ALIASED, ALIAS]),
        ("a.deep.moved.example.com", "ANY", [ALIASED, ALIAS]),
        ("moved.example.com", "DNAME", [ALIASED]),
        ("moved.example.com", "A", []),
    ],
)
def test_names_below_a_dname_are_aliases_and_its_owner_is_not(
    host: Host, name: str, type: str, answer: list[str]
) -> None:
    response = host.ask(name, type)
    assert response.rcode() == dns.rcode.NOERROR
    assert is_authoritative(response)
    assert [line.replace("A.DEEP.moved", "a.deep.moved") for line in texts(response)] == answer


def test_missing_target_of_a_dname_is_nxdomain(host: Host) -> None:
    response = host.ask("nothing.moved.example.com")
    assert response.rcode() == dns.rcode.NXDOMAIN
    assert texts(response)[-1] == "nothing.moved.example.com. 60 IN CNAME nothing.tree.example.com."


def test_dname_can_lead_to_a_steered_name_in_another_zone(host: Host) -> None:
    assert data(host.ask("gtm.toparent.lone.example.net", subnet="10.0.0.0/8")) == ["198.51.100.10"]


def test_name_that_would_become_too_long_is_yxdomain(host: Host) -> None:
    response = host.ask(f"{'x' * 40}.long.example.com", tcp=True)
    assert response.rcode() == dns.rcode.YXDOMAIN
    assert len(response.answer) == 1


def test_dname_below_its_own_target_ends(host: Host) -> None:
    response = host.ask("a.deeper.example.com")
    assert is_authoritative(response)
    assert not is_truncated(response)
    assert 10 < len(texts(response)) < 40
