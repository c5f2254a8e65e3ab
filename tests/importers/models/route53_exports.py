"""Random exports of Route 53: trees of aliases with all routing policies that lines can express."""

import json
from random import Random

ZONES = ("example.com", "example.net")
AREAS = [
    *({"CountryCode": country} for country in ("DE", "US", "JP", "CN", "TR")),
    *({"ContinentCode": continent} for continent in ("EU", "AS", "NA", "OC")),
]
COLLECTIONS = {
    "first": {"office": ["10.1.0.0/16", "2001:db8::/32"], "lab": ["10.1.2.0/24"], "partner": ["10.2.0.0/16"]},
    "second": {"office": ["10.2.0.0/16", "10.3.0.0/24"], "plant": ["10.1.0.0/20"]},
}
POLICIES = ["simple", *["Weight", "Failover", "GeoLocation"] * 3, "CidrRoutingConfig", "MultiValueAnswer"]


class RandomExport:
    """Names are made one after the other, and aliases lead to earlier ones, so there are no loops."""

    def __init__(self, seed, name_count=6):
        self._random = Random(seed)
        self.type = self._random.choice(["A", "A", "A", "AAAA", "CNAME"])
        self.names = []
        self.health_checks = []
        self.collections = {
            collection_id: [{"CidrBlock": block, "LocationName": name} for name in blocks for block in blocks[name]]
            for collection_id, blocks in COLLECTIONS.items()
        }
        self.record_sets = [_soa(zone) for zone in ZONES]
        for number in range(name_count):
            self._add_name(number)

    def files(self):
        """One file for each zone and for each collection, and one with the health checks."""
        responses = {"checks.json": {"HealthChecks": self.health_checks}}
        for zone in ZONES:
            in_zone = [record_set for record_set in self.record_sets if record_set["Name"].endswith(f"{zone}.")]
            responses[f"{zone}.json"] = {"ResourceRecordSets": self._random.sample(in_zone, len(in_zone))}
        for collection_id, blocks in self.collections.items():
            responses[f"{collection_id}.json"] = {"CollectionId": collection_id, "CidrBlocks": blocks}
        return {name: json.dumps(response) for name, response in responses.items()}

    def _add_name(self, number):
        random = self._random
        name = f"n{number}.{random.choice(ZONES)}."
        if random.random() < 0.1:
            name = f"\\052.{name}"
        policy = random.choice(POLICIES)
        for index, routing in enumerate(self._routings(policy)):
            record_set = {"Name": name, "Type": self.type, **routing, **self._content(policy)}
            if routing:
                record_set["SetIdentifier"] = f"set {index}"
            is_checked = random.random() < (0.15 if "AliasTarget" in record_set else 0.65)
            if is_checked:
                record_set["HealthCheckId"] = self._health_check(record_set)
            self.record_sets.append(record_set)
        self.names.append(name)

    def _routings(self, policy):
        random = self._random
        count = random.randint(2, 4)
        if policy == "Weight":
            return [{"Weight": random.choice([0, 0, 1, 1, 2, 3, 10, 50, 100, 255])} for _ in range(count)]
        if policy == "Failover":
            return [{"Failover": role} for role in random.sample(["PRIMARY", "SECONDARY"], min(count, 2))]
        if policy == "GeoLocation":
            default = [{"CountryCode": "*"}] if random.random() < 0.95 else []
            return [{"GeoLocation": area} for area in [*random.sample(AREAS, count), *default]]
        if policy == "CidrRoutingConfig":
            collection_id = random.choice(list(COLLECTIONS))
            locations = [name for name in COLLECTIONS[collection_id] if random.random() < 0.85]
            return [{policy: {"CollectionId": collection_id, "LocationName": name}} for name in [*locations, "*"]]
        if policy == "MultiValueAnswer" and self.type != "CNAME":
            return [{"MultiValueAnswer": True}] * count
        return [{}]

    def _content(self, policy):
        random = self._random
        kind = random.random() if policy != "MultiValueAnswer" else 1
        if kind < 0.3 and self.names:
            target = random.choice(self.names).replace("\\052", random.choice(["\\052", "any"]))
            return _alias(target, random.random() < 0.75)
        if 0.3 <= kind < 0.36 and self.type != "CNAME":
            return _alias(f"lb-{random.randrange(9)}.elb.amazonaws.com.", random.random() < 0.15)
        can_have_several = self.type != "CNAME" and policy != "MultiValueAnswer"
        values = {self._server() for _ in range(2 if can_have_several and random.random() < 0.15 else 1)}
        return {"TTL": 60, "ResourceRecords": [{"Value": value} for value in sorted(values)]}

    def _server(self):
        number = self._random.randint(1, 40)
        return {"A": f"192.0.2.{number}", "AAAA": f"2001:db8::{number}", "CNAME": f"s{number}.example.org"}[self.type]

    def _health_check(self, record_set):
        random = self._random
        if self.health_checks and random.random() < 0.1:
            return random.choice(self.health_checks)["Id"]
        if random.random() < 0.12:
            children = [self._add_check(self._endpoint_config(self._server())) for _ in range(random.randint(1, 5))]
            threshold = random.randint(0, len(children) + 1)
            return self._add_check({"Type": "CALCULATED", "ChildHealthChecks": children, "HealthThreshold": threshold})
        is_of_own_server = "ResourceRecords" in record_set and random.random() < 0.7
        endpoint = record_set["ResourceRecords"][0]["Value"] if is_of_own_server else self._server()
        return self._add_check(self._endpoint_config(endpoint))

    def _endpoint_config(self, endpoint):
        random = self._random
        key = "FullyQualifiedDomainName" if endpoint.endswith(".org") else "IPAddress"
        return {"Type": random.choice(["HTTP", "HTTPS", "TCP"]), key: endpoint, "Port": random.choice([80, 8443])}

    def _add_check(self, config):
        is_disabled = self._random.random() < 0.08
        is_inverted = self._random.random() < (0.5 if is_disabled else 0.01)
        check_id = f"check-{len(self.health_checks)}"
        config = {**config, "Disabled": is_disabled, "Inverted": is_inverted}
        self.health_checks.append({"Id": check_id, "HealthCheckConfig": config, "HealthCheckVersion": 1})
        return check_id


def _alias(target, evaluates_target):
    return {"AliasTarget": {"HostedZoneId": "Z1", "DNSName": target, "EvaluateTargetHealth": evaluates_target}}


def _soa(zone):
    value = "ns.example.org. root.example.org. 1 7200 900 1209600 86400"
    return {"Name": f"{zone}.", "Type": "SOA", "TTL": 900, "ResourceRecords": [{"Value": value}]}
