"""ALIAS records on their ways into and out of a running node: zone files, updates, transfers and comparisons."""

import json
import shutil
import sqlite3
import subprocess
from contextlib import closing, contextmanager

import dns.query
import dns.rcode
import dns.tsig
import dns.update
import pytest

from tests.support import given
from tests.support.name_server import name_server, response
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.scripted_dns import scripted_dns
from tests.support.secondary_programs import POWERDNS_SCHEMA
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.zones.zone import Zone

CLIENT = "192.0.2.53"
HOSTS = {("a.example.net", "A"): ["192.0.2.1"], ("b.example.net", "A"): ["192.0.2.2"]}
HEAD = "$TTL 60\n@ SOA ns1.example.net. h.example.net. 1 3600 600 86400 60\n@ NS ns1.example.net.\n"
KEY = {"name": "deploy", "algorithm": "hmac-sha256", "secret": "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="}
POWERDNS = shutil.which("pdns_server") or shutil.which("pdns_server", path="/usr/sbin")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    state = tmp_path_factory.mktemp("aliases") / "state"
    with scripted_dns(HOSTS) as resolver, running_node(state, "--resolver", resolver.address) as node:
        eventually(node.is_ready)
        yield node


def answer_becomes(node, name, ip):
    eventually(lambda: node.ask(CLIENT, name), {ip}.__eq__)


def test_a_zone_file_is_checked_planned_answered_and_exported(node, tmp_path):
    file = tmp_path / "file.test.zone"
    aws = "".join(f"aws 60 AWS ALIAS {type_} b.example.net. Z1 false\n" for type_ in ("A", "AAAA"))
    file.write_text(f"{HEAD}@ ANAME a.example.net.\n{aws}")
    applied = node.run("apply", str(file))
    assert (applied.returncode, "warning" in applied.stdout + applied.stderr) == (0, False)
    answer_becomes(node, "file.test", "192.0.2.1")
    answer_becomes(node, "aws.file.test", "192.0.2.2")
    with node.client() as client:
        exported = client.get_zone_file("file.test")
        assert "; this zone file has ALIAS records, so BIND" in exported
        revision = client.get("zone", "file.test").revision
        client.put_zone_file("file.test", exported)
        assert client.get("zone", "file.test").revision == revision
    file.write_text(exported.replace("a.example.net", "b.example.net"))
    planned = node.run("plan", str(file)).stdout
    assert all(word in planned for word in ("ALIAS", "a.example.net", "b.example.net")), planned


def test_a_plan_shows_the_alias_that_an_access_domain_replaces(node):
    with node.client() as client:
        client.apply([given.zone("plan.test", given.records("@", "ALIAS", "a.example.net."))])
        steered = [given.address("own", "192.0.2.9"), given.pool("Own", ["own"]), given.domain("plan.test", ["Own"])]
        (change,) = client.plan(steered).answers
    assert (change.before, change.after) == (("ALIAS a.example.net",), ("192.0.2.9",))


def test_a_dynamic_update_replaces_an_alias_and_cannot_make_a_loop(node):
    def add(host):
        update = dns.update.UpdateMessage("update.test", keyring=dns.tsig.Key(**KEY))
        update.add("shop", 60, "ALIAS", host)
        return dns.query.tcp(update, node.host, TIMEOUT, node.dns).rcode()

    with node.client() as client:
        client.apply([given.zone("update.test", updates=[{"key": KEY, "names": ["@"], "types": ["ANAME"]}])])
    for host, ip in (("a.example.net.", "192.0.2.1"), ("b.example.net.", "192.0.2.2")):
        assert add(host) == dns.rcode.NOERROR
        answer_becomes(node, "shop.update.test", ip)
    assert add("shop.update.test.") == dns.rcode.REFUSED


@contextmanager
def powerdns_primary(folder, zone, host):
    """Yields the port. PowerDNS neither expands its ALIAS records nor sends anything by itself."""
    port = free_port()
    soa = "ns1.example.net h.example.net 1 3600 600 86400 60"
    with closing(sqlite3.connect(folder / "database")) as database, database:
        database.executescript(POWERDNS_SCHEMA.read_text())
        database.execute("INSERT INTO domains (id, name, type) VALUES (1, ?, 'NATIVE')", (zone,))
        database.executemany(
            "INSERT INTO records (domain_id, name, type, content, ttl) VALUES (1, ?, ?, ?, 60)",
            [(zone, "SOA", soa), (zone, "NS", "ns1.example.net"), (zone, "ALIAS", host)],
        )
    settings = f"launch=gsqlite3\ngsqlite3-database={folder}/database\nlocal-address=127.0.0.1\nlocal-port={port}\n"
    (folder / "pdns.conf").write_text(f"{settings}socket-dir={folder}\nsecurity-poll-suffix=\n")
    command = [POWERDNS, f"--config-dir={folder}", "--daemon=no"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert any("ready to distribute questions" in line for line in process.stderr)
            yield port
        finally:
            process.kill()


@pytest.mark.skipif(not POWERDNS, reason="PowerDNS is not installed: make tools")
def test_an_alias_from_a_powerdns_primary_is_answered(node, tmp_path):
    with powerdns_primary(tmp_path, "pdns.test", "b.example.net") as port, node.client() as client:
        client.apply([Zone(name="pdns.test", primaries=(f"127.0.0.1:{port}",))])
        answer_becomes(node, "pdns.test", "192.0.2.2")
        assert "pdns.test. 60 IN ALIAS b.example.net." in client.get_zone_file("pdns.test")


def test_an_alias_is_compared_by_its_addresses(node):
    with node.client() as client:
        aliases = [given.records(name, "ALIAS", "a.example.net.") for name in ("@", "other")]
        client.apply([given.zone("compare.test", *aliases)])
    answer_becomes(node, "compare.test", "192.0.2.1")
    with scripted_dns({("compare.test", "A"): ["192.0.2.1"], ("other.compare.test", "A"): ["192.0.2.7"]}) as provider:
        done = node.run("compare", "compare.test", "--with", provider.address, "--rate", "1000", "--json")
    assert ("other.compare.test", "AAAA") in provider.questions
    (difference,) = json.loads(done.stdout)["differences"]
    assert (difference["name"], difference["ours"]) == ("other.compare.test", ["192.0.2.1"])


def test_an_alias_equals_a_cname_for_its_host(node):
    def respond(query):
        is_apex = query.question[0].name.to_text() == "cname.test."
        return response(query, *(["CNAME a.example.net."] if is_apex else []))

    with node.client() as client:
        client.apply([given.zone("cname.test", given.records("@", "ALIAS", "a.example.net."))])
    answer_becomes(node, "cname.test", "192.0.2.1")
    with name_server(respond) as address:
        done = node.run("compare", "cname.test", "--with", address, "--rate", "1000")
    assert done.returncode == 0, done.stdout
