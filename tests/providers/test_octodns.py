"""octoDNS itself plans and applies to a running node; the second plan is empty."""

import json
import urllib.request

import pytest
from octodns.provider.yaml import YamlProvider
from octodns.zone import Zone
from octodns_trunkline import TrunklineProvider

from tests.support import given
from tests.support.processes import running_node
from tests.support.scripted_dns import scripted_dns
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.zones.zone import Zone as ZoneDocument

CONFIG = """
'':
  - type: NS
    values: [ns1.example.net., ns2.example.net.]
  - type: MX
    value: {preference: 10, exchange: mx1.example.net.}
  - type: TXT
    value: v=spf1 -all
www:
  type: A
  ttl: 60
  values: [198.51.100.1]
  dynamic:
    pools:
      america: {values: [{value: 198.51.100.1, status: up}, {value: 198.51.100.9, status: down}]}
      asia:
        fallback: america
        values: [{value: 192.0.2.1, weight: 2}, {value: 192.0.2.2}]
      telecom: {fallback: asia, values: [{value: 192.0.2.3}]}
      office: {fallback: america, values: [{value: 192.0.2.4}]}
    rules:
      - {subnets: [203.0.113.0/24], pool: office}
      - {geos: [AS-JP], pool: telecom}
      - {geos: [AS, OC], pool: asia}
      - {pool: america}
  octodns:
    healthcheck: {protocol: TCP, port: 443}
    trunkline: {lines: {telecom: telecom}}
cdn:
  type: CNAME
  value: d1.example.net.
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """The URL and the token of a running node."""
    state = tmp_path_factory.mktemp("octodns") / "state"
    hosts = {("d1.example.net", "A"): ["192.0.2.81"], ("d2.example.net", "A"): ["192.0.2.82"]}
    with scripted_dns(hosts) as resolver, running_node(state, "--resolver", resolver.address) as node:
        eventually(node.is_ready)
        yield f"http://127.0.0.1:{node.http}", (state / "token").read_text().strip()


def _plan(node, folder, text):
    (folder / "example.com.yaml").write_text(text)
    wanted = Zone("example.com.", [])
    YamlProvider("config", str(folder), enforce_order=False, escaped_semicolons=False).populate(wanted)
    provider = TrunklineProvider("trunkline", *node, update_pcent_threshold=1, delete_pcent_threshold=1)
    return provider, provider.plan(wanted)


def _addresses(node, client, name="www.example.com"):
    url, token = node
    request = urllib.request.Request(f"{url}/v1/explain?name={name}&from={client}")
    request.add_header("Authorization", f"Bearer {token}")

    return set(json.load(urllib.request.urlopen(request))["answer"])


def test_the_second_plan_is_empty(node, tmp_path):
    provider, plan = _plan(node, tmp_path, CONFIG)
    assert provider.apply(plan) == 5
    assert _plan(node, tmp_path, CONFIG)[1] is None
    assert _addresses(node, "202.96.128.86") == {"192.0.2.3"}  # China Telecom
    assert _addresses(node, "8.8.8.8") == {"198.51.100.1"}


def test_changes_and_deletions(node, tmp_path):
    _, plan = _plan(node, tmp_path, CONFIG.replace("port: 443", "port: 8443"))
    assert [change.record.name for change in plan.changes] == ["www"]
    without = CONFIG[: CONFIG.index("www:")] + CONFIG[CONFIG.index("cdn:") :]
    provider, plan = _plan(node, tmp_path, without)
    provider.apply(plan)
    assert _plan(node, tmp_path, without)[1] is None
    assert provider._read_configuration()["pools"] == []


def _with_alias(host):
    return f"'':\n- {{type: NS, values: [ns1.example.net., ns2.example.net.]}}\n- {{type: ALIAS, value: {host}}}\n"


def test_an_alias_is_written_answered_and_changed(node, tmp_path):
    for host, ip in (("d1.example.net.", "192.0.2.81"), ("d2.example.net.", "192.0.2.82")):
        provider, plan = _plan(node, tmp_path, _with_alias(host))
        provider.apply(plan)
        assert _plan(node, tmp_path, _with_alias(host))[1] is None
        eventually(lambda: _addresses(node, "8.8.8.8", "example.com"), {ip}.__eq__)


def test_aliases_in_other_notations_are_read_and_deleted(node, tmp_path):
    records = given.records("example.com.", "aname", "d1.example.net."), given.records("shop", "ALIAS", "@")
    with Client(*node) as client:
        name_servers = given.records("@", "NS", "ns1.example.net.", "ns2.example.net.")
        client.apply([ZoneDocument(name="example.com", records=(name_servers, *records))])
    zone = Zone("example.com.", [])
    TrunklineProvider("trunkline", *node).populate(zone)
    aliases = {record.name: record.value for record in zone.records if record._type == "ALIAS"}
    assert aliases == {"": "d1.example.net.", "shop": "example.com."}
    provider, plan = _plan(node, tmp_path, _with_alias("d2.example.net."))
    provider.apply(plan)
    assert _plan(node, tmp_path, _with_alias("d2.example.net."))[1] is None
