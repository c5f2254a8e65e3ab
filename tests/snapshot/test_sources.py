"""Whether the hosted zones and access domains answer a name."""

import pytest

from tests.support.given import address, availability, carriers, config, domain, pool, records, zone
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.sources import Sources

HOME = zone(
    "example.com",
    records("www", "A", "192.0.2.1"),
    records("shop", "ALIAS", "cdn.example.net."),
    records("sub", "NS", "ns.example.net."),
    records("old", "DNAME", "example.net."),
    records("*.lab", "A", "192.0.2.2"),
    records("text.lab", "TXT", "x"),
)
CONFIG = config(HOME, address("a"), pool("P", ["a"]), domain("*.gtm.example.com", ["P"]))
NAMES = Sources(Compiler(carriers()).compile(CONFIG, availability(CONFIG)))


@pytest.mark.parametrize(
    ("name", "type_", "has_answer"),
    [
        ("www.example.com", "A", True),
        ("www.example.com", "AAAA", False),
        ("www.example.org", "A", False),
        ("example.com", "A", False),
        ("missing.example.com", "A", False),
        ("shop.example.com", "AAAA", True),
        ("shop.example.com", "MX", False),
        ("a.sub.example.com", "MX", True),
        ("a.old.example.com", "MX", True),
        ("old.example.com", "MX", False),
        ("a.b.lab.example.com", "A", True),
        (r"a\.text.lab.example.com", "A", True),
        ("text.lab.example.com", "A", False),
        ("a.text.lab.example.com", "A", False),
        ("a.gtm.example.com", "A", True),
        ("a.gtm.example.com", "AAAA", False),
    ],
)
def test_records_referrals_and_wildcards_are_answers(name: str, type_: str, has_answer: bool) -> None:
    assert NAMES.of(f"{name}/{type_}").answers is has_answer
