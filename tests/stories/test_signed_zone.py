"""A zone is signed, its key is replaced, and resolvers that validate accept every answer meanwhile."""

from pathlib import Path

import dns.dnssec
import dns.message
import dns.name
import dns.query
import dns.rdataclass
import dns.rdatatype
import dns.rrset

from tests.support.given import address, domain, pool, records, zone
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually

SHOP = "shop.example"
APEX = dns.name.from_text(SHOP)
WWW = dns.name.from_text("www", APEX)


def set_up(child: Node) -> None:
    """Answers that caches forget after a second."""
    parsed_zone = zone(SHOP, records("ns1", "A", "127.0.0.1"), ttl=1, dnssec=True)
    with child.client() as client:
        www = domain(f"www.{SHOP}", ["servers"], ttl=1)
        client.apply([parsed_zone, address("server", "192.0.2.1"), pool("servers", ["server"]), www])


def publish_at_parent(parent: Node, ds: str) -> None:
    """The delegation of the zone with this DS record."""
    glue = records("ns1.shop", "A", "127.0.0.1")
    delegation = (records("shop", "NS", "ns1.shop"), records("shop", "DS", ds, ttl=1))
    with parent.client() as client:
        client.apply([zone("example", records("ns1", "A", "127.0.0.1"), glue, *delegation)])


def query(node: Node, name: dns.name.Name, type_: str) -> tuple[dns.message.Message, list[dns.rrset.RRset]]:
    """The response to a query of a resolver that validates, and its record sets without the signatures."""
    response = dns.query.tcp(
        dns.message.make_query(name, type_, want_dnssec=True), node.host, port=node.dns, timeout=60
    )
    rrsets = [*response.answer, *response.authority]
    return response, [rrset for rrset in rrsets if rrset.rdtype != dns.rdatatype.RRSIG]


def validate(node: Node, ds: str) -> None:
    """Follows the chain of trust from the DS record to answers, existing or not; raises ValidationFailure."""
    response, (keys,) = query(node, APEX, "DNSKEY")
    trusted = [key for key in keys if dns.dnssec.make_ds(APEX, key, "SHA256").to_text().upper() == ds]
    chain = {APEX: dns.rrset.from_rdata_list(APEX, 1, trusted)}
    for name, type_ in (
        (APEX, "DNSKEY"),
        (APEX, "SOA"),
        (WWW, "A"),
        (WWW, "MX"),
        (dns.name.from_text("no", APEX), "A"),
    ):
        response, sets = query(node, name, type_)
        assert sets
        for record_set in sets:
            section = response.answer if record_set in response.answer else response.authority
            signatures = response.get_rrset(
                section, record_set.name, dns.rdataclass.IN, dns.rdatatype.RRSIG, record_set.rdtype
            )
            dns.dnssec.validate(record_set, signatures, chain)
        chain = {APEX: keys}


def test_a_zone_is_signed_and_its_key_is_replaced(tmp_path: Path) -> None:
    with running_node(tmp_path / "child") as child, running_node(tmp_path / "parent") as parent:
        servers = ("--parent", "127.0.0.1", "--resolver", "127.0.0.1", "--port", str(parent.dns))
        eventually(lambda: child.is_ready() and parent.is_ready())
        set_up(child)
        with child.client() as client:

            def wait_for(code: str) -> list[str]:
                """The DS records when that is the next step."""
                status_now = eventually(lambda: client.dnssec(SHOP), lambda status: status.reason.code == code)
                return [key.ds for key in status_now.keys]

            (first,) = wait_for("publish_ds")
            publish_at_parent(parent, first)
            assert "the parent has the DS record of key" in child.run("zone", "dnssec", SHOP, *servers).stdout
            validate(child, first)

            assert child.run("zone", "dnssec", "roll", SHOP, "--reason", "a new year").returncode == 0
            validate(child, first)
            assert "the parent still has the DS record" in child.run("zone", "dnssec", "retire", SHOP, *servers).stderr
            _, second = wait_for("replace_ds")
            publish_at_parent(parent, second)
            validate(child, second)

            retired = child.run("zone", "dnssec", "retire", SHOP, *servers)
            assert (retired.returncode, retired.stdout.startswith("the old key is deleted at ")) == (0, True)
            assert wait_for("publish_ds") == [second]
            validate(child, second)
            _, (keys,) = query(child, APEX, "DNSKEY")
            assert len(keys) == 1
