"""`delv`, the validator of BIND, follows the chain of trust from a key of example.com, and queries only this engine."""

import base64
import shutil
import subprocess
from collections.abc import Callable, Iterator

import dns.dnssec
import dns.name
import pytest

from tests.conformance.signing import ALGORITHM, SIGNING_KEY, make_key, public_key, signed
from tests.support.hosting import Serve, answer, change, client_table, group, steered, zone
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Draw, ZoneKey

pytestmark = [pytest.mark.slow, pytest.mark.skipif(shutil.which("delv") is None, reason="delv is not installed")]

EXAMPLE_COM = """
@ 600 SOA ns1 hostmaster 1 3600 600 86400 300
@ 600 NS ns1
ns1 600 A 127.0.0.1
www 600 A 192.0.2.80
www 600 HTTPS 1 . alpn=h2
@ 600 MX 10 www
zero 0 A 192.0.2.81
a.tree 600 TXT "text"
*.wild 600 A 192.0.2.82
moved 600 DNAME tree
to-secure 600 CNAME www.secure
to-insecure 600 CNAME www.insecure
secure 600 NS ns1.secure
secure 600 DS {ds}
ns1.secure 600 A 127.0.0.1
insecure 600 NS ns1.insecure
ns1.insecure 600 A 127.0.0.1
"""

CHILD = """
@ 600 SOA ns1 hostmaster 1 3600 600 86400 300
@ 600 NS ns1
ns1 600 A 127.0.0.1
www 600 A 192.0.2.90
"""

VALID = "fully validated"
ABSENT = "negative response, fully validated"
UNSIGNED = "unsigned answer"

WEIGHTED = group("192.0.2.1", "192.0.2.2", draw=Draw.WEIGHT, weights=(1, 1))
STEERED = [
    steered("all.example.com", answer(group("192.0.2.1", "192.0.2.2", draw=Draw.ROTATE)), plan=(0,)),
    steered("weighted.example.com", answer(WEIGHTED, group("192.0.2.3")), plan=(0,)),
    steered("name.example.com", answer(group("www.example.com", cname=True)), plan=(0,)),
]


def ds(origin: str, key: ZoneKey) -> str:
    dnskey = dns.dnssec.make_dnskey(public_key(key), ALGORITHM, SIGNING_KEY)
    return dns.dnssec.make_ds(dns.name.from_text(origin), dnskey, "SHA256").to_text()


@pytest.fixture(scope="module")
def delv(serve: Serve, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[..., list[str]]]:
    """Runs `delv`, and returns its results. It prints one for consecutive records that have the same."""
    top = make_key()
    old = make_key()
    child = make_key()
    zones = [
        signed(zone("example.com", EXAMPLE_COM.format(ds=ds("secure.example.com", child))), old, top),
        signed(zone("secure.example.com", CHILD), child),
        zone("insecure.example.com", CHILD),
        zone("below.above.example.com", CHILD),
    ]
    engine = Engine()
    engine.publish(change(client_table({}), zones, STEERED), whole=True)
    anchors = tmp_path_factory.mktemp("delv") / "anchors"
    key = base64.b64encode(top.public).decode()
    anchors.write_text(f'trust-anchors {{ example.com. static-key {SIGNING_KEY} 3 {ALGORITHM:d} "{key}"; }};\n')

    def run(name: str, type: str, *options: str) -> list[str]:
        command = ["delv", f"@{host}", "-p", f"{port}", "-a", f"{anchors}", "+root=example.com", name, type, *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
        lines = [line.removeprefix("; ") for line in done.stdout.splitlines()]
        return [line for line in lines if line in (VALID, ABSENT, UNSIGNED)] or [done.stderr]

    with serve(engine) as served:
        host, port = served.address
        yield run


@pytest.mark.parametrize(
    ("name", "type", "expected"),
    [
        ("example.com", "DNSKEY", [VALID]),
        ("WWW.example.com", "A", [VALID]),
        ("zero.example.com", "A", [VALID]),
        ("any.wild.example.com", "A", [VALID]),
        ("all.example.com", "A", [VALID]),
        ("weighted.example.com", "A", [VALID]),
        ("name.example.com", "A", [VALID]),
        ("name.example.com", "HTTPS", [VALID]),
        ("name.example.com", "CNAME", [VALID]),
        ("name.example.com", "AAAA", [VALID]),
        ("name.example.com", "KEY", [ABSENT]),
        ("example.com", "MX", [VALID]),
        ("above.example.com", "A", [ABSENT]),
        ("a.moved.example.com", "TXT", [VALID]),
        ("to-secure.example.com", "A", [VALID]),
        ("to-insecure.example.com", "A", [VALID, UNSIGNED]),
        ("insecure.example.com", "DS", [ABSENT]),
        ("www.example.com", "AAAA", [ABSENT]),
        ("tree.example.com", "A", [ABSENT]),
        ("nothing.example.com", "A", [ABSENT]),
        ("nothing.secure.example.com", "A", [ABSENT]),
    ],
)
def test_delv_validates(delv: Callable[..., list[str]], name: str, type: str, expected: list[str]) -> None:
    assert delv(name, type) == expected
    assert delv(name, type, "+tcp") == expected
