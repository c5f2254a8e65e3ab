"""Records that a direct query would not return are not added to the additional section either."""

from collections.abc import Iterator

import pytest

from tests.support.hosting import Host, Serve, change, zone
from trunkline.engine import Engine

PARENT = """
@ 600 SOA ns h 1 3600 600 86400 300
@ 600 NS ns
ns 600 A 192.0.2.1
moved 600 DNAME tree
host.moved 600 A 192.0.2.2
child 600 NS ns
host.child 600 A 192.0.2.3
cut 600 NS ns
host.cut 600 A 192.0.2.4
below-a-dname 600 MX 10 host.moved
in-a-zone-below 600 MX 10 host.child
below-a-cut 600 MX 10 host.cut
"""
CHILD = """
@ 600 SOA ns h 1 3600 600 86400 300
@ 600 NS ns
host 600 A 192.0.2.5
"""


@pytest.fixture(scope="module")
def apart(serve: Serve) -> Iterator[Host]:
    engine = Engine()
    zones = [zone("example.com.", PARENT), zone("child.example.com.", CHILD)]
    engine.publish(change(None, zones, []), whole=True)
    with serve(engine) as host:
        yield host


@pytest.mark.parametrize(
    ("name", "hosts"),
    [
        ("below-a-dname", []),  # RFC 6672 section 2.4: host.moved is an alias
        ("in-a-zone-below", []),  # where its address is a different one
        ("below-a-cut", ["host.cut.example.com."]),  # only its glue is known
    ],
)
def test_additional_section_has_only_authoritative_addresses_or_glue(apart: Host, name: str, hosts: list[str]) -> None:
    response = apart.ask(f"{name}.example.com", "MX")
    assert [rrset.name.to_text() for rrset in response.additional] == hosts
