"""Addresses and networks in their one spelling, and what to write for what is none."""

import pytest

from tests.support import given
from trunkline.documents.line import CustomLine
from trunkline.documents.values.endpoint import normalize_endpoint
from trunkline.documents.values.ip_text import read_address, read_network

MAPPED = "::ffff:202.96.128.86"

SPELLINGS = {
    MAPPED: "202.96.128.86",
    "::FFFF:ca60:8056": "202.96.128.86",
    " 202.96.128.86\n": "202.96.128.86",
    "[2001:DB8::1]": "2001:db8::1",
}


@pytest.mark.parametrize("text", SPELLINGS)
def test_addresses_are_normalized(text: str) -> None:
    assert str(read_address(text)) == SPELLINGS[text]


MEANT = {
    "202.96.128.86:53": "write 202.96.128.86",
    "202.096.128.086": "write 202.96.128.86",
    "[2001:db8::1]:53": "write 2001:db8::1",
    "https://192.0.2.1/": "write 192.0.2.1",
    "202.96.128.0/24": "a network: write a single address, such as 202.96.128.1",
    "www.example.com": "write an address such as",
    "fe80::1%eth0": "remove the %",
    "": "write an address such as",
}


@pytest.mark.parametrize("text", MEANT)
def test_invalid_addresses_are_refused_with_a_suggestion(text: str) -> None:
    with pytest.raises(ValueError, match=MEANT[text]):
        read_address(text)


def test_ipv4_mapped_networks_become_ipv4() -> None:
    assert [str(read_network(text)) for text in ("::ffff:202.96.128.0/120", MAPPED, "::/0")] == [
        "202.96.128.0/24",
        "202.96.128.86/32",
        "::/0",
    ]


def test_ipv4_mapped_addresses_in_documents_become_ipv4() -> None:
    line = CustomLine(name="office", networks=("::ffff:202.96.128.0/120",))
    monitor = given.monitor(protocol="http", host=f"[{MAPPED}]:80")
    assert given.address("a", MAPPED).type == "IPv4"
    assert (line.networks, monitor.host) == (("202.96.128.0/24",), "202.96.128.86:80")  # type: ignore[attr-defined]


ENDPOINTS = {
    "https://www.example.com/": "write www.example.com",
    "www.example.com:80": "write www.example.com",
    "192.0.2.1:80": "write 192.0.2.1",
    "192.0.2.0/24": "such as www.example.com",
}


@pytest.mark.parametrize("text", ENDPOINTS)
def test_invalid_endpoints_are_refused_with_a_suggestion(text: str) -> None:
    with pytest.raises(ValueError, match=ENDPOINTS[text]):
        normalize_endpoint(text)


@pytest.mark.parametrize("octet", ["0", "00", "01", "1", "99", "100", "223", "224", "239", "240", "255", "256", "٣"])
@pytest.mark.parametrize("template", ["{}.0.0.0", "192.0.2.{}", "{}.255.255.255"])
def test_plain_ipv4_endpoints_are_judged_like_their_mapped_form(template: str, octet: str) -> None:
    def normalized(text: str) -> str | None:
        try:
            return normalize_endpoint(text)
        except ValueError:
            return None

    address = template.format(octet)
    assert normalized(address) == normalized(f"::ffff:{address}")
