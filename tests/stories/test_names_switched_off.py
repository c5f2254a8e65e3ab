"""A name is off for a moment, and BIND asks for it meanwhile."""

import subprocess
from contextlib import contextmanager

import dns.exception
import dns.message
import dns.query
import pytest

from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import addresses_of, running_node
from tests.support.secondary_programs import PROGRAMS
from tests.support.waiting import eventually

NAMED = PROGRAMS["BIND"].path
pytestmark = pytest.mark.skipif(not NAMED, reason="needs BIND: `make tools` installs it")

SOA = given.records("@", "SOA", "ns1 hostmaster 1 7200 900 1209600 86400", ttl=86400)
NAME = "www.shop.example.com"


@contextmanager
def running_resolver(folder, server_port):
    """BIND knows no other server than the node, also for the root."""
    port = free_port()
    (folder / "hints").write_text(". 60 NS root.\nroot. 60 A 127.0.0.1\n")
    (folder / "named.conf").write_text(f"""
options {{
  directory "{folder}"; pid-file none; session-keyfile none; lock-file none; port {server_port};
  listen-on port {port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }}; query-source 127.0.0.1; dnssec-validation no;
}};
controls {{ }};
zone "." {{ type hint; file "hints"; }};
zone "example.com" {{ type static-stub; server-addresses {{ 127.0.0.1; }}; }};
""")
    with subprocess.Popen([NAMED, "-g", "-4", "-n", "1", "-c", str(folder / "named.conf")]) as resolver:
        try:
            yield port
        finally:
            resolver.kill()


def resolved(port, name):
    """The addresses, or else for how long the resolver keeps the denial. None without a response."""
    try:
        response = dns.query.udp(dns.message.make_query(name, "A"), "127.0.0.1", 0.5, port)
    except OSError, dns.exception.Timeout:
        return None
    return addresses_of(response) or next((rrset.ttl for rrset in response.authority), None)


def test_a_resolver_gets_the_name_again_after_its_own_ttl(tmp_path):
    documents = [given.zone("example.com", SOA), given.address("web"), given.pool("Web", ["web"])]
    with running_node(tmp_path / "state") as node, running_resolver(tmp_path, node.dns) as port:
        eventually(node.is_fresh)
        node.client().apply([*documents, given.domain(NAME, ["Web"], ttl=2)])
        assert node.run("disable", NAME).returncode == 0
        assert eventually(lambda: resolved(port, NAME), lambda result: result is not None) <= 2
        assert resolved(port, "never.example.com") > 3600

        assert node.run("enable", NAME).returncode == 0
        eventually(lambda: resolved(port, NAME), lambda result: result == {"192.0.2.1"})
