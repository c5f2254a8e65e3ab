"""Short forms for the objects in the responses of Route 53. Names without a final dot are in example.com."""

ROUTING_KEYS = {"Weight", "Failover", "GeoLocation", "Region", "GeoProximityLocation", "CidrRoutingConfig"}


def records(name, value, **fields):
    return _record_set(name, {"TTL": 60, "ResourceRecords": [{"Value": value}], **fields})


def alias(name, target, evaluates=True, **fields):
    alias_target = {"HostedZoneId": "Z1", "DNSName": _absolute(target), "EvaluateTargetHealth": evaluates}
    return _record_set(name, {"AliasTarget": alias_target, **fields})


def check(check_id, **config):
    defaults = {"Type": "HTTP", "Port": 80} if "IPAddress" in config or "Type" not in config else {}
    return {"Id": check_id, "CallerReference": "1", "HealthCheckConfig": defaults | config, "HealthCheckVersion": 1}


def response(*record_sets, **fields):
    return {"ResourceRecordSets": record_sets, **fields}


def _record_set(name, fields):
    is_routed = not ROUTING_KEYS.isdisjoint(fields) or "MultiValueAnswer" in fields
    identifier = {"SetIdentifier": str(fields)} if is_routed else {}
    return {"Name": _absolute(name), "Type": "A", **identifier, **fields}


def _absolute(name):
    return name if name.endswith(".") else f"{name}.example.com.".removeprefix("@.")


SOA = records("@", "ns.example.org. root.example.org. 1 7200 900 1209600 86400", Type="SOA")
