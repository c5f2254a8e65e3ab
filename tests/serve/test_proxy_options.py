"""Which values --dns-proxy and --dns-proxy-from accept."""

import re
from ipaddress import ip_network

import pytest
import typer

from trunkline.runtime.trusted_proxies import trusted_peers
from trunkline.serve.settings import Settings


def settings(dns: str, dns_proxy: str, dns_proxy_from: str) -> Settings:
    return Settings(dns=dns.split(), dns_proxy=dns_proxy.split(), dns_proxy_from=dns_proxy_from.split())


@pytest.mark.parametrize(
    ("dns", "dns_proxy", "dns_proxy_from", "message"),
    [
        ("", "127.0.0.1:5301", "", "--dns-proxy needs --dns-proxy-from"),
        ("", "", "127.0.0.1", "--dns-proxy-from needs --dns-proxy"),
        ("", "127.0.0.1:5300", "127.0.0.1", "--dns-proxy 127.0.0.1:5300 overlaps with --dns:"),
        ("*:53", "127.0.0.1:53", "127.0.0.1", "overlaps with --dns:"),
        ("auto:53", "[::1]:53", "::1", "overlaps with --dns:"),
        ("127.0.0.1:53", "0.0.0.0:53", "127.0.0.1", "overlaps with --dns:"),
        ("", "*:5301 127.0.0.1:5301", "127.0.0.1", "overlaps with another --dns-proxy"),
        ("", "auto:5301", "127.0.0.1", "give an address, or *:PORT"),
        ("", "localhost:5301", "127.0.0.1", "write an IP address, not a name"),
        ("", "[::1]:5301", "127.0.0.1", "give --dns-proxy-from an IPv6 network"),
        ("", "127.0.0.1:5301", "proxy.example.com", "is not an IP address or a network"),
        ("", "127.0.0.1:5301", "10.0.0.0/33", "is not an IP address or a network"),
        ("", "127.0.0.1:5301", "10.0.0.5/8", "write 10.0.0.5 or 10.0.0.0/8"),
        ("", "127.0.0.1:5301", "0.0.0.0/0", "would let every host claim any client address"),
    ],
)
def test_bad_values_are_refused_with_a_remedy(dns: str, dns_proxy: str, dns_proxy_from: str, message: str) -> None:
    with pytest.raises(typer.BadParameter, match=re.escape(message)):
        settings(dns, dns_proxy, dns_proxy_from)


@pytest.mark.parametrize(
    ("dns", "dns_proxy"),
    [("127.0.0.1:53", "127.0.0.2:53"), ("[::]:53", "127.0.0.1:53"), ("*:53", "*:5301"), ("127.0.0.1:0", "127.0.0.1:0")],
)
def test_addresses_that_do_not_overlap_are_accepted(dns: str, dns_proxy: str) -> None:
    options = settings(dns, dns_proxy, "127.0.0.1 10.0.0.0/28").dns_proxy
    assert options.addresses
    assert options.networks == (ip_network("127.0.0.1/32"), ip_network("10.0.0.0/28"))


@pytest.mark.parametrize("text", ["proxy.example.com", "10.0.0.5/8", "0.0.0.0/0", "*"])
def test_a_trusted_proxy_is_an_address_or_a_limited_network(text: str) -> None:
    with pytest.raises(typer.BadParameter, match="--trusted-proxy"):
        Settings(trusted_proxy=[text])


def test_a_trusted_proxy_also_counts_at_a_socket_for_both_ip_versions() -> None:
    peers = trusted_peers(Settings(trusted_proxy=["10.0.0.0/24"]).trusted_proxies)
    assert {"127.0.0.1", "10.0.0.0/24", "::ffff:10.0.0.0/120"} <= set(peers)
