"""octoDNS itself plans and applies to a running node; the second plan is empty."""

import json
import socket
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from octodns.manager import Manager
from octodns.provider import ProviderException
from octodns.provider.yaml import YamlProvider
from octodns.zone import Zone
from octodns_trunkline import TrunklineProvider

from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.scripted_dns import scripted_dns
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.zones.zone import Zone as ZoneDocument
from trunkline.results.harm import MAX_NAMES

NEAR = "127.44.1.1"
FAR = "127.44.1.2"
LAST_RESORT = "127.44.1.3"
GERMANY = "217.5.100.1"
USA = "24.1.1.1"
PLAIN = {"type": "A", "value": LAST_RESORT}
CNAME = {"type": "CNAME", "value": "a.example.net."}
DYNAMIC_CNAME = CNAME | {
    "dynamic": {"pools": {"b": {"values": [{"value": "b.example.net.", "status": "up"}]}}, "rules": [{"pool": "b"}]}
}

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
        values: [{value: 127.44.2.1, weight: 2}, {value: 127.44.2.2}]
      telecom: {fallback: asia, values: [{value: 127.44.2.3}]}
      office: {fallback: america, values: [{value: 127.44.2.4}]}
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


def _plan(node, folder, text, zone="example.com", sub_zones=(), **options):
    (folder / f"{zone}.yaml").write_text(text)
    wanted = Zone(f"{zone}.", sub_zones)
    YamlProvider("config", str(folder), enforce_order=False, escaped_semicolons=False).populate(wanted)
    options = {"nameservers": ["ns1.example.net"], **options}
    provider = TrunklineProvider("trunkline", *node, update_pcent_threshold=1, delete_pcent_threshold=1, **options)
    return provider, provider.plan(wanted)


def _sync(node, folder, records, zone, **options):
    """Applies the records, and requires that the next plan is empty. Returns the changes."""
    provider, plan = _plan(node, folder, json.dumps(records), zone, **options)
    provider.apply(plan)
    assert _plan(node, folder, json.dumps(records), zone, **options)[1] is None
    return sorted(f"{type(change).__name__} {change.record.name} {change.record._type}" for change in plan.changes)


def _request(node, path, body=None, method=None):
    url, token = node
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    request = urllib.request.Request(url + path, body and json.dumps(body).encode(), headers, method=method)
    with urllib.request.urlopen(request) as response:
        return json.load(response)


def _addresses(node, client, name="www.example.com", type_="A"):
    return set(_request(node, f"/v1/explain?name={name}&from={client}&type={type_}")["answer"])


def _objects(node, zone):
    """The names of the objects that were made for the dynamic records of a zone."""
    stored = _request(node, "/v1/documents")
    sections = ("access_domains", "pools", "addresses", "monitors")
    return [body["name"] for section in sections for body in stored[section] if zone in body["name"]]


def _networks(node):
    return {network for line in _request(node, "/v1/documents")["lines"] for network in line["networks"]}


def _dynamic(*rules, default_status="up", **settings):
    """A record with the pool `near` for the rules and `far` for all other clients."""
    pools = {
        "near": {"values": [{"value": NEAR, "status": "up"}]},
        "far": {"values": [{"value": FAR, "status": default_status}]},
    }
    rules = [*({**rule, "pool": "near"} for rule in rules or [{"geos": ["EU"]}]), {"pool": "far"}]
    return {"type": "A", "value": LAST_RESORT, "dynamic": {"pools": pools, "rules": rules}, "octodns": settings}


def test_the_second_plan_is_empty(node, tmp_path):
    provider, plan = _plan(node, tmp_path, CONFIG)
    assert provider.apply(plan) == 5
    assert _plan(node, tmp_path, CONFIG)[1] is None
    assert _addresses(node, "202.96.128.86") == {"127.44.2.3"}  # China Telecom
    assert _addresses(node, "8.8.8.8") == {"198.51.100.1"}
    domain = _request(node, "/v1/access_domains/www.example.com/A")
    assert (domain["all_down"], domain["parent_lines"], domain["fail_over_alone"]) == ("all_addresses", False, False)


def test_changes_and_deletions(node, tmp_path):
    _, plan = _plan(node, tmp_path, CONFIG.replace("port: 443", "port: 8443"))
    assert [change.record.name for change in plan.changes] == ["www"]
    without = CONFIG[: CONFIG.index("www:")] + CONFIG[CONFIG.index("cdn:") :]
    provider, plan = _plan(node, tmp_path, without)
    provider.apply(plan)
    assert _plan(node, tmp_path, without)[1] is None
    assert _objects(node, "example.com") == []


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


def test_a_zone_leaves_the_dynamic_records_of_its_sub_zone_alone(node, tmp_path):
    _sync(node, tmp_path, {"mail": PLAIN}, "parent.test", sub_zones=["sub"])
    _sync(node, tmp_path, {"www": _dynamic(), "cdn": DYNAMIC_CNAME}, "sub.parent.test")
    assert _sync(node, tmp_path, {}, "parent.test", sub_zones=["sub"]) == ["Delete mail A"]
    assert _addresses(node, GERMANY, "www.sub.parent.test") == {NEAR}
    with pytest.raises(ProviderException, match=r"belongs to the node's zone sub\.parent\.test"):
        _plan(node, tmp_path, json.dumps({"www.sub": _dynamic()}), "parent.test")


def test_antarctica_is_not_all_of_the_world(node, tmp_path, caplog):
    _sync(node, tmp_path, {"www": _dynamic({"geos": ["AN", "EU", "SA-GS"]})}, "antarctica.test")
    assert [_addresses(node, client, "www.antarctica.test") for client in (GERMANY, USA)] == [{NEAR}, {FAR}]
    assert "AN (Antarctic) has no line" in caplog.text


def test_the_last_resort_is_the_values_and_never_the_pool_of_other_clients(node, tmp_path):
    _sync(node, tmp_path, {"www": _dynamic({"subnets": ["10.1.0.0/16"]}, default_status="down")}, "office.test")
    assert [_addresses(node, client, "www.office.test") for client in ("10.1.2.3", USA)] == [{NEAR}, {LAST_RESORT}]


@pytest.mark.filterwarnings("ignore:`geo` records")
def test_the_older_geo_is_steered(node, tmp_path):
    _sync(node, tmp_path, {"www": PLAIN | {"geo": {"EU": [FAR], "EU-DE": [NEAR]}}}, "geo.test")
    assert [_addresses(node, client, "www.geo.test") for client in (GERMANY, USA)] == [{NEAR}, {LAST_RESORT}]
    _sync(node, tmp_path, {}, "geo.test")  # or its checks would find down the servers of other tests


class _StatusFromPath(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(self.path.removeprefix("/")))
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *arguments):
        pass


@pytest.mark.slow
def test_only_status_200_is_healthy(node, tmp_path):
    with ThreadingHTTPServer((FAR, 0), _StatusFromPath) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        check = {"protocol": "HTTP", "port": server.server_port}
        statuses = ("200", "302", "404")
        records = {code: _dynamic(default_status="obey", healthcheck=check | {"path": f"/{code}"}) for code in statuses}
        _sync(node, tmp_path, records, "status.test")
        monitors = [body for body in _request(node, "/v1/documents")["monitors"] if "status.test" in body["name"]]
        _request(node, "/v1/apply", {"monitors": [body | {"interval": 1, "timeout": 1} for body in monitors]})
        expected = [{FAR}, {LAST_RESORT}, {LAST_RESORT}]
        eventually(lambda: [_addresses(node, USA, f"{code}.status.test") for code in statuses], expected.__eq__)
        assert _plan(node, tmp_path, json.dumps(records), "status.test")[1] is None
        _sync(node, tmp_path, {}, "status.test")
        server.shutdown()


def test_records_are_read_changed_and_deleted_in_any_notation(node, tmp_path):
    records = [
        given.records("@", "ns", "ns1"),
        given.records("@", "mx", "10 mail"),
        given.records("@", "TXT", "v=DKIM1; k=rsa", '"two " "strings"', "grüße", ttl=0),
        given.records("ns1", "TYPE1", NEAR),
        given.records("old.notation.test.", "A", NEAR),
        given.records("WWW", "A", NEAR),
        given.records("Bücher", "CNAME", "@"),
        given.records("_sip._tcp", "SRV", "0 5 5060 sip"),
    ]
    _request(node, "/v1/apply", {"zones": [{"name": "notation.test", "ttl": 3600, "records": records}]})
    wanted = {
        "": [
            {"type": "NS", "value": "ns1.notation.test."},
            {"type": "MX", "value": {"preference": 10, "exchange": "mail.notation.test."}},
            {
                "type": "TXT",
                "ttl": 0,
                "values": ["v=DKIM1; k=rsa", "two strings", "grüße"],
                "octodns": {"lenient": True},
            },
        ],
        "ns1": {"type": "A", "value": NEAR},
        "www": {"type": "A", "value": FAR},
        "bücher": {"type": "CNAME", "value": "notation.test."},
        "_sip._tcp": {
            "type": "SRV",
            "value": {"priority": 0, "weight": 5, "port": 5060, "target": "sip.notation.test."},
        },
    }
    assert _sync(node, tmp_path, wanted, "notation.test") == ["Delete old A", "Update www A"]
    assert [_addresses(node, USA, f"{name}.notation.test") for name in ("old", "www")] == [set(), {FAR}]


def test_names_without_a_final_dot_are_absolute(node, tmp_path):
    values = {
        "CNAME": "shops.example.org",
        "MX": {"preference": 10, "exchange": "mail.example.org"},
        "NS": "ns.example.org",
        "HTTPS": {"svcpriority": 1, "targetname": "web.example.org", "svcparams": {"alpn": ["h2"], "port": 8443}},
    }
    records = {
        key.lower(): {"type": key, "value": value, "octodns": {"lenient": True}} for key, value in values.items()
    }
    _sync(node, tmp_path, records, "lenient.test")
    (zone,) = [zone for zone in _request(node, "/v1/documents")["zones"] if zone["name"] == "lenient.test"]
    assert {record_set["name"]: record_set["data"] for record_set in zone["records"]} == {
        "@": ["ns1.example.net."],
        "cname": ["shops.example.org."],
        "https": ['1 web.example.org. alpn="h2" port="8443"'],
        "mx": ["10 mail.example.org."],
        "ns": ["ns.example.org."],
    }


@pytest.mark.parametrize(
    ("records", "message"),
    [
        (
            {"www": _dynamic({"geos": ["NA-US-GU"]})},
            "www.refused.test. A: these subdivisions have no lines (NA-US-GU)",
        ),
        ({"www": _dynamic(healthcheck={"protocol": "UDP"})}, "a health check by UDP"),
        ({"www": _dynamic(trunkline={"lines": {"telecom": "other"}})}, "the pool other is not defined"),
        ({"www": _dynamic(trunkline={"lines": {"telekom": "near"}})}, "telekom"),
        ({"www": _dynamic(healthcheck={"path": "/a b"})}, "www.refused.test A: path: '/a b' is not a path"),
        ({"www": _dynamic() | {"ttl": 100_000}}, "www.refused.test: ttl: "),
        ({"www": PLAIN | {"ttl": 2**31}}, "www.refused.test A: "),
        ({"www": [PLAIN, CNAME]}, "\n  www.refused.test "),
    ],
)
def test_the_plan_refuses_in_plain_words_what_the_node_would_refuse(node, tmp_path, records, message):
    with pytest.raises(ProviderException) as refusal:
        _plan(node, tmp_path, json.dumps(records), "refused.test")
    assert message in str(refusal.value)
    assert '{"' not in str(refusal.value)


def test_without_strict_supports_the_rest_is_applied(node, tmp_path, caplog):
    records = {
        "www": _dynamic({"geos": ["EU", "NA-US-GU"]}, healthcheck={"protocol": "UDP"}, default_status="obey"),
        "broken": _dynamic(trunkline={"lines": {"telecom": "other"}}),
    }
    _sync(node, tmp_path, records, "tolerant.test", strict_supports=False)
    assert [_addresses(node, client, "www.tolerant.test") for client in (GERMANY, USA)] == [{NEAR}, {FAR}]
    assert _addresses(node, GERMANY, "broken.tolerant.test") == {LAST_RESORT}
    assert "their clients get the answer for their country" in caplog.text


@pytest.mark.slow
def test_wildcards_long_names_and_records_for_other_targets_are_accepted(node, tmp_path):
    long_name = f"{'a' * 60}.{'b' * 60}"
    for_others = _dynamic({"geos": ["NA-US-GU"]}, excluded=["trunkline"])
    _sync(node, tmp_path, {"*": _dynamic(), long_name: _dynamic(), "other": for_others}, "unusual.test")
    assert [_addresses(node, GERMANY, f"{name}.unusual.test") for name in ("any", long_name)] == [{NEAR}, {NEAR}]
    _sync(node, tmp_path, {}, "unusual.test")
    assert _objects(node, "unusual.test") + _objects(node, "a" * 60) == []


def test_a_new_zone_needs_name_servers(node, octodns_sync):
    with pytest.raises(ProviderException, match="give the provider the option nameservers"):
        octodns_sync("new.test", {"www": PLAIN}, dry_run=True)
    assert octodns_sync("new.test", {"www": PLAIN}, nameservers=["ns1.example.net"]) == 1
    assert _addresses(node, USA, "www.new.test") == {LAST_RESORT}
    assert octodns_sync("new.test", {"www": PLAIN}) == 0


@pytest.fixture
def octodns_sync(node, tmp_path):
    """Runs octoDNS from its configuration file, for one zone."""
    source = {"class": "octodns.provider.yaml.YamlProvider", "directory": str(tmp_path), "enforce_order": False}
    target = {"class": "octodns_trunkline.TrunklineProvider", "url": node[0], "token": node[1]}

    def sync(zone, records, *, dry_run=False, **options):
        (tmp_path / f"{zone}.yaml").write_text(json.dumps(records))
        providers = {"config": source | {"escaped_semicolons": False}, "trunkline": target | options}
        config = {"providers": providers, "zones": {f"{zone}.": {"sources": ["config"], "targets": ["trunkline"]}}}
        (tmp_path / "config.yaml").write_text(json.dumps(config))
        return Manager(str(tmp_path / "config.yaml")).sync(dry_run=dry_run, force=True)

    return sync


APEX = {"": {"type": "NS", "value": "ns1.example.net."}}


def _checked(address, port):
    dynamic = {"pools": {"web": {"values": [{"value": address}]}}, "rules": [{"pool": "web"}]}
    settings = {"healthcheck": {"protocol": "TCP", "port": port}}
    return {"type": "A", "value": address, "dynamic": dynamic, "octodns": settings}


@pytest.mark.parametrize("deleted", [[], [{"type": "TXT", "value": "old"}]], ids=["alone", "beside a deletion"])
def test_a_dead_server_fails_the_dry_run_and_the_sync(node, octodns_sync, deleted):
    zone = f"dead{len(deleted)}.test"
    with socket.create_server((NEAR, 0)) as server:
        port = server.getsockname()[1]
        octodns_sync(zone, APEX | {"www": [_checked(NEAR, port), *deleted]})
        moved = APEX | {"www": _checked(FAR, port)}
        for dry_run in (True, False):
            with pytest.raises(ProviderException, match=rf"(?s){FAR}.*www\.{zone} will .*refuse_harm: false"):
                octodns_sync(zone, moved, dry_run=dry_run)
        assert _addresses(node, USA, f"www.{zone}") == {NEAR}
        octodns_sync(zone, moved, refuse_harm=False)
        assert _addresses(node, USA, f"www.{zone}") == {FAR}
        octodns_sync(zone, APEX)


@pytest.mark.parametrize("kind", ["plain", "dynamic"])
def test_only_the_names_that_the_plan_deletes_may_stop_resolving(node, octodns_sync, kind):
    zone = f"{kind}.test"
    alias = {"shop": {"type": "CNAME", "value": f"www.{zone}."}}
    record = PLAIN if kind == "plain" else _dynamic()
    octodns_sync(zone, APEX | alias | dict.fromkeys(["www", "*.any", "bücher"], record))
    for dry_run in (True, False):
        with pytest.raises(ProviderException, match=rf"does not delete them: shop\.{zone}\n"):
            octodns_sync(zone, APEX | alias, dry_run=dry_run)
    assert _addresses(node, USA, f"www.{zone}")
    assert octodns_sync(zone, APEX) == 4
    assert not _addresses(node, USA, f"www.{zone}")


@pytest.mark.slow
def test_a_plan_may_delete_more_names_than_the_node_lists(octodns_sync):
    octodns_sync("many.test", APEX | {f"host{number}": PLAIN for number in range(MAX_NAMES + 1)})
    assert octodns_sync("many.test", APEX) == MAX_NAMES + 1


def test_a_sync_does_not_undo_a_change_by_hand(node, octodns_sync):
    records = APEX | {"www": _dynamic()}
    octodns_sync("repaired.test", records)
    with Client(*node) as client:
        client.patch("address", f"www.repaired.test A far {FAR}", {"endpoint": NEAR})
    with pytest.raises(ProviderException, match="changed by hand"):
        octodns_sync("repaired.test", records, dry_run=True)


def test_the_way_out_is_true_or_false(node):
    with pytest.raises(ProviderException, match="write true or false"):
        TrunklineProvider("trunkline", *node, refuse_harm="no")


def test_a_wrong_token_or_url_is_explained(node):
    with pytest.raises(ProviderException, match=r"^trunkline: [^{]*token"):
        TrunklineProvider("trunkline", node[0], "wrong").list_zones()
    with pytest.raises(ProviderException, match=r"Connection refused \(check `url`"):
        TrunklineProvider("trunkline", f"http://127.0.0.1:{free_port()}", "any").list_zones()


@pytest.mark.slow
def test_the_line_of_subnets_goes_with_its_last_rule(node, tmp_path):
    old = _dynamic({"subnets": ["10.2.0.0/16"]})
    new = _dynamic({"subnets": ["10.3.0.0/16"]})
    both = {"10.2.0.0/16", "10.3.0.0/16"}
    for records, networks in (({"a": old, "b": old}, {"10.2.0.0/16"}), ({"a": new, "b": old}, both), ({}, set())):
        _sync(node, tmp_path, records, "lines.test")
        assert _networks(node) & both == networks


def test_the_subnets_of_one_record_do_not_hide_those_of_another(node, tmp_path):
    records = {"wide": _dynamic({"subnets": ["10.5.0.0/16"]}), "narrow": _dynamic({"subnets": ["10.5.1.0/24"]})}
    _sync(node, tmp_path, records, "nested.test")
    assert [_addresses(node, "10.5.1.1", f"{name}.nested.test") for name in records] == [{NEAR}, {NEAR}]


@pytest.mark.slow
def test_a_name_changes_between_all_kinds_of_records(node, tmp_path):
    steps = [
        (_dynamic(), FAR),
        (DYNAMIC_CNAME, "b.example.net"),
        (_dynamic(), FAR),
        (CNAME, "a.example.net"),
        (DYNAMIC_CNAME, "b.example.net"),
        (PLAIN, LAST_RESORT),
    ]
    for record, expected in steps:
        _sync(node, tmp_path, {"www": record}, "kinds.test")
        assert {
            answer.removeprefix("CNAME ").removesuffix(".") for answer in _addresses(node, USA, "www.kinds.test")
        } == {expected}
    assert _objects(node, "kinds.test") == []


@pytest.mark.slow
def test_changes_on_the_node_are_undone_and_the_objects_of_others_stay(node, tmp_path, caplog):
    _sync(node, tmp_path, {"www": _dynamic()}, "edited.test")
    edited_pool = {"name": "www.edited.test A far", "addresses": [f"www.edited.test A near {NEAR}"]}
    other_domain = {"name": "shop.edited.test", "enabled": True, "pools": ["www.edited.test A near"]}
    _request(node, "/v1/apply", {"pools": [edited_pool], "access_domains": [other_domain]})
    assert _sync(node, tmp_path, {"www": _dynamic()}, "edited.test") == ["Update www A"]
    assert _addresses(node, USA, "www.edited.test") == {FAR}
    _request(node, "/v1/apply", {"pools": [edited_pool]})
    _sync(node, tmp_path, {"www": PLAIN}, "edited.test")
    assert [_addresses(node, USA, f"{name}.edited.test") for name in ("www", "shop")] == [{LAST_RESORT}, {NEAR}]
    assert "so it is not deleted" in caplog.text


@pytest.mark.slow
@pytest.mark.parametrize("is_deleted", [False, True])
def test_objects_of_the_released_provider_are_updated_and_deleted(node, tmp_path, is_deleted):
    _request(node, "/v1/apply", json.loads((Path(__file__).parent / "octodns_release_0.2.json").read_text()))
    if not is_deleted:
        record = _dynamic({"subnets": ["10.4.0.0/16"], "geos": ["AN"]})
        assert _sync(node, tmp_path, {"www": record}, "released.test") == ["Update www A"]
        assert [_addresses(node, client, "www.released.test") for client in ("10.4.0.1", USA)] == [{NEAR}, {FAR}]
    assert _sync(node, tmp_path, {}, "released.test") == ["Delete www A"]
    assert _objects(node, "released.test") == []
    assert "10.4.0.0/16" not in _networks(node)
