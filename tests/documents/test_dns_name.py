"""Names in their one spelling."""

import random

import dns.exception
import dns.name
import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.documents.values.dns_name import (
    host_in_url,
    normalize_name,
    parse_name,
    text_to_wire,
    to_text,
    to_wire,
    unicode_name,
    with_parents,
)

PARENTS = [
    ("a.example.com", ["a.example.com", "example.com", "com"]),
    ("com", ["com"]),
    (r"a\.b.com", [r"a\.b.com", "com"]),
    (r"a\\.com", [r"a\\.com", "com"]),
    (r"\046\\\..com", [r"\046\\\..com", "com"]),
]


@pytest.mark.parametrize(("name", "above"), PARENTS)
def test_escaped_dots_do_not_separate_labels(name: str, above: list[str]) -> None:
    assert with_parents(name) == above


LABELS = st.lists(st.binary(min_size=1, max_size=20), min_size=1, max_size=5)


@given(LABELS)
def test_names_with_any_bytes_survive_conversion(labels: list[bytes]) -> None:
    name = dns.name.Name([*labels, b""])
    text = normalize_name(name.to_text())
    assert text_to_wire(text) == to_wire(name)
    assert len(with_parents(text)) == len(labels)


HOSTS = {
    "https://example.com": "example.com",
    "http://user@www.example.com:80/a?b": "www.example.com",
    "example.com:53": "example.com",
    "example.com/": "example.com",
    "://": "a name such as example.com",
    "0/25.2.0.192.in-addr.arpa": "",
    "*.example.com": "",
    "a%2fb?c#d.example.com": "",
    "localhost": "",
}
"""Names → the host in a URL; labels below the topmost may hold anything."""


@pytest.mark.parametrize("name", HOSTS)
def test_the_host_in_a_url(name: str) -> None:
    assert host_in_url(name) == HOSTS[name]


NO_NAMES = {
    "https://中国.example.com/": "a URL, write 中国.example.com",
    "www..example.com": "a label is empty, write www.example.com",
    f"{'a' * 64}.example.com": "a label has 64 characters, the limit is 63",
    "abcdefg." * 32 + "com": "it has 259 characters, the limit is 253",
}


@pytest.mark.parametrize("text", NO_NAMES)
def test_invalid_domain_names_are_refused_with_a_suggestion(text: str) -> None:
    with pytest.raises(ValueError, match=NO_NAMES[text]):
        normalize_name(text)


READABLE = {
    "xn--fiqs8s.example.com": "中国.example.com",
    "www.example.com": "www.example.com",
    "xn--9.com": "xn--9.com",
    "xn--a.com": "xn--a.com",
}


@pytest.mark.parametrize("name", READABLE)
def test_names_are_displayed_with_u_labels(name: str) -> None:
    assert unicode_name(name) == READABLE[name]


def test_names_that_need_no_parser_are_read_as_by_dnspython():
    chance = random.Random(5)
    labels = ["a", "www", "*", "x-1", "_srv", "A", "", "ü", "a b", "\\065", "a" * 63, "a" * 64, "xn--bcher-kva", "@"]
    for _ in range(500):
        text = ".".join(chance.choices(labels, k=chance.randint(1, 6)))
        try:
            name = dns.name.from_text(text)
        except dns.exception.DNSException, UnicodeError:
            with pytest.raises(ValueError, match="domain name"):
                normalize_name(text)
        else:
            assert normalize_name(text) == to_text(name)
            assert parse_name(to_text(name)) == name
