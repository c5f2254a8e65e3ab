"""The checks that an import adds ask for the name that users type, and leave a last standby alone."""

import json

import pytest

from tests.importers.imported import imported

BALANCER = "lb.example.net"
ERROR_PAGE = "s3-website.example.net"


def route53(*record_sets, checks=(), monitor=""):
    files = {"records.json": json.dumps({"ResourceRecordSets": record_sets})}
    if checks:
        files["checks.json"] = json.dumps({"HealthChecks": checks})
    return imported("route53", files, zones=["example.com"], monitor=monitor)


def alias(name, role, target, evaluates=False):
    alias_target = {"DNSName": target, "EvaluateTargetHealth": evaluates}
    return {"Name": name, "Type": "A", "SetIdentifier": role, "Failover": role, "AliasTarget": alias_target}


def failover(name):
    return alias(name, "PRIMARY", BALANCER, evaluates=True), alias(name, "SECONDARY", ERROR_PAGE)


def hosts_by_endpoint(result, name):
    config = result.config
    pools = [config.pools[ref.pool] for ref in config.access_domains[f"{name}/A"].pools]
    addresses = [config.addresses[ref.address] for pool in pools for ref in pool.addresses]
    return {address.endpoint: [config.monitors[ref.monitor].host for ref in address.monitors] for address in addresses}


def test_a_shared_server_is_asked_for_each_name_and_the_last_standby_is_not_checked():
    names = "www.example.com", "shop.example.com"
    result = route53(*failover(names[0]), *failover(names[1]), monitor="https")
    for name in names:
        assert hosts_by_endpoint(result, name) == {BALANCER: [name], ERROR_PAGE: []}
        assert "EvaluateTargetHealth" in "".join(result.differences[name])


def test_the_standby_of_one_country_is_not_checked():
    def located(country, **answer):
        location = {"SetIdentifier": country, "GeoLocation": {"CountryCode": country}}
        return {"Name": "www.example.com", "Type": "A", **location, **answer}

    germany = located("DE", AliasTarget={"DNSName": "de.example.com", "EvaluateTargetHealth": True})
    others = located("*", TTL=60, ResourceRecords=[{"Value": "192.0.2.1"}])
    result = route53(germany, others, *failover("de.example.com"), monitor="https")
    hosts = hosts_by_endpoint(result, "www.example.com")
    assert (hosts[BALANCER], hosts[ERROR_PAGE]) == (["www.example.com"], [])


def test_the_last_resort_of_octodns_is_not_checked():
    dynamic = {"pools": {"a": {"values": [{"value": "192.0.2.1", "status": "up"}]}}, "rules": [{"pool": "a"}]}
    zone = {"www": {"type": "A", "value": "192.0.2.9", "dynamic": dynamic}}
    result = imported("octodns", {"example.com.yaml": json.dumps(zone)}, monitor="http")
    assert hosts_by_endpoint(result, "www.example.com") == {"192.0.2.1": ["www.example.com"], "192.0.2.9": []}


@pytest.mark.parametrize(
    ("type", "port", "host"),
    [("HTTP", 80, "app.example.com"), ("HTTP", 443, "app.example.com"), ("HTTPS", 8443, "app.example.com:8443")],
)
def test_the_host_of_route_53_has_an_unusual_port(type, port, host):
    check = {"Type": type, "Port": port, "IPAddress": "192.0.2.1", "FullyQualifiedDomainName": "app.example.com"}
    primary, secondary = failover("www.example.com")
    result = route53(primary | {"HealthCheckId": "a"}, secondary, checks=[{"Id": "a", "HealthCheckConfig": check}])
    assert hosts_by_endpoint(result, "www.example.com")[BALANCER] == [host]
