"""How Route 53 answers, after its developer guide. It works on the JSON of an export, and uses no code of trunkline.

The rules are from the chapters "How Amazon Route 53 chooses records when health checking is configured", "How health
checks work in complex configurations", "Choosing a routing policy" and "Values specific for geolocation records".
Latency, geoproximity and more than eight multivalue answers are not modelled: the import lists them.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass
from ipaddress import ip_address, ip_network

NO_ANSWER = {frozenset(): 1.0}


@dataclass(frozen=True)
class Client:
    ip: str
    country: str = ""
    continent: str = ""


class Route53:
    """`status_of(endpoint, port)` is the HTTP status of a server, or None if it accepts no connection."""

    def __init__(self, record_sets, health_checks, collections, status_of):
        self._groups = defaultdict(list)
        for record_set in record_sets:
            self._groups[plain(record_set["Name"]), record_set["Type"]].append(record_set)
        self._checks = {check["Id"]: check["HealthCheckConfig"] for check in health_checks}
        self._collections = collections
        self._status_of = status_of

    def answers(self, name, type, client):
        """The possible answers with their probabilities. The addresses of an AWS resource are `ALIAS host`."""
        candidates = self._candidates(self._group(name, type), client)
        healthy = [record_set for record_set in candidates if self._is_healthy(record_set, client)]
        usable = healthy or candidates  # "If no record is healthy, all records are healthy"
        if not usable:
            return NO_ANSWER
        if usable[0].get("MultiValueAnswer"):
            return {frozenset(value for record_set in usable for value in _values(record_set)): 1.0}
        if "Weight" not in usable[0]:
            return self._answers_of(usable[0], client)
        total = sum(record_set["Weight"] for record_set in usable)
        answers = Counter()
        for record_set in usable:
            share = record_set["Weight"] / total if total else 1 / len(usable)
            for answer, probability in self._answers_of(record_set, client).items():
                answers[answer] += share * probability
        return {answer: probability for answer, probability in answers.items() if probability}

    def _group(self, name, type):
        """The record sets that answer a query. A wildcard answers for the names below it that have no records."""
        if any(name == existing for existing, _ in self._groups):
            return self._groups.get((name, type), [])
        return self._groups.get((f"*.{name.partition('.')[2]}", type), [])

    def _candidates(self, group, client):
        """The record sets that the client can get, in the order in which they are tried."""
        if group and "Failover" in group[0]:
            return sorted(group, key=lambda record_set: record_set["Failover"] != "PRIMARY")
        if group and "GeoLocation" in group[0]:
            places = [{"CountryCode": client.country}, {"ContinentCode": client.continent}, {"CountryCode": "*"}]
            return [record_set for place in places for record_set in group if record_set["GeoLocation"] == place]
        if group and "CidrRoutingConfig" in group[0]:
            blocks = self._collections[group[0]["CidrRoutingConfig"]["CollectionId"]]
            matching = [block for block in blocks if ip_address(client.ip) in ip_network(block["CidrBlock"])]
            matching.sort(key=lambda block: -ip_network(block["CidrBlock"]).prefixlen)
            locations = [*(block["LocationName"] for block in matching), "*"]
            by_location = {record_set["CidrRoutingConfig"]["LocationName"]: record_set for record_set in group}
            return [by_location[location] for location in locations if location in by_location]
        return group

    def _answers_of(self, record_set, client):
        if "AliasTarget" not in record_set:
            return {frozenset(_values(record_set)): 1.0}
        target = plain(record_set["AliasTarget"]["DNSName"])
        if target.endswith(".amazonaws.com"):
            return {frozenset([f"ALIAS {target}"]): 1.0}
        return self.answers(target, record_set["Type"], client)

    def _is_healthy(self, record_set, client):
        if "HealthCheckId" in record_set and not self._passes(record_set["HealthCheckId"]):
            return False
        alias = record_set.get("AliasTarget")
        if not alias or not alias["EvaluateTargetHealth"]:
            return True
        target = plain(alias["DNSName"])
        if target.endswith(".amazonaws.com"):
            return self._status_of(target, 443) is not None
        candidates = self._candidates(self._group(target, record_set["Type"]), client)
        return any(self._is_healthy(candidate, client) for candidate in candidates)

    def _passes(self, check_id):
        config = self._checks[check_id]
        if config.get("Disabled"):
            passes = True
        elif config["Type"] == "CALCULATED":
            passes = sum(map(self._passes, config["ChildHealthChecks"])) >= config["HealthThreshold"]
        else:
            status = self._status_of(config.get("IPAddress") or config["FullyQualifiedDomainName"], config["Port"])
            passes = status is not None and (config["Type"] == "TCP" or 200 <= status < 400)
        return passes != config.get("Inverted", False)


def plain(name):
    """A name without its final dot, and with `*` for its escape."""
    return name.removesuffix(".").replace("\\052", "*")


def _values(record_set):
    return [record["Value"].removesuffix(".") for record in record_set["ResourceRecords"]]
