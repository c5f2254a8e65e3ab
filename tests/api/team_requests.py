"""Random requests of the team a, for the node of `two_teams`."""

from collections.abc import Callable
from random import Random
from typing import Any

from tests.api.two_teams import NAMES, TwoTeams, configuration, zone
from tests.support.given import records

Request = tuple[str, Any]

SECRET_OF_A = "c2VjcmV0LW9mLWE="
"""Every secret that team b must not see."""

WINDOW = {"starts": "2090-01-01T00:00:00Z", "ends": "2090-01-02T00:00:00Z"}
"""The time of all maintenance."""

ROOTS = sorted({*NAMES["a"], *NAMES["b"], "example.net", "eu.example.com", "eu.example.org"})
PREFIXES = ("", "", "www.", "www.", "*.", "ns1.", "new.", "deep.new.", "x.*.")
ZONES = [body["name"] for body in configuration()["zones"]]

RECORD_DATA = {
    "A": "203.0.113.1",
    "AAAA": "2001:db8::1",
    "TXT": "text",
    "CNAME": "elsewhere.example.",
    "DNAME": "elsewhere.example.",
    "NS": "ns.elsewhere.example.",
    "SOA": "ns1 hostmaster 1 7200 600 86400 7",
}


class Requests:
    """Random requests. Most of them concern what the team a owns, so that they can succeed."""

    def __init__(self, random: Random, teams: TwoTeams) -> None:
        self._random = random
        self._choose = random.choice
        self._node = teams.node

    def next(self) -> tuple[str, Request]:
        makers: list[Callable[[], Request]] = [self.put, self.put, self.apply, self.patch, self.delete, self.drain]
        makers += [self.records] * 4 + [self.domain] * 3
        makers += [self.zone, self.rename, self.undo, self.rollback, self.prune, self.bulk, self.scenario, self.other]
        makers += [self.own_records, self.prune_of_both]
        maker = self._choose(makers)
        return maker.__name__, maker()

    def _is_bold(self) -> bool:
        return self._random.random() < 0.3

    def _name(self) -> str:
        own_roots = [root for root in self._node.stored.teams["a"].names if root in ROOTS]
        return self._choose(PREFIXES) + self._choose(ROOTS if self._is_bold() else own_roots)

    def _key(self, kind: str) -> str:
        """The key of a stored object."""
        config = self._node.stored
        keys = sorted(config.of_kind(kind))
        own_keys = [key for key in keys if config.team_of(config.documents[kind, key]) == "a"]
        return self._choose(keys if self._is_bold() or not own_keys else own_keys)

    def _object(self) -> tuple[str, dict[str, Any]]:
        number = self._random.randrange(1, 250)
        secret = self._choose(["(hidden)", SECRET_OF_A])
        section, kind, body = self._choose([
            ("addresses", "address", {"endpoint": f"203.0.113.{number}", "enabled": number > 30}),
            ("pools", "pool", {"addresses": [self._key("address")]}),
            ("monitors", "monitor", {"protocol": "http", "headers": {"Authorization": secret}}),
            ("contact_groups", "contact_group", {"channels": [{"url": f"json://127.0.0.1:9/{number}"}]}),
        ])  # fmt: skip
        body["name"] = self._key(kind) if number % 2 else f"new{number % 8}"
        if self._is_bold():
            body["team"] = self._choose(["a", "a", "b", ""])
        return section, body

    def _domain(self) -> dict[str, Any]:
        body = {"name": self._name(), "enabled": self._random.random() < 0.8, "pools": [self._key("pool")]}
        if self._is_bold():
            body |= {"alert_mode": "instance_config", "alert_groups": self._choose([[], ["a"], ["shared"]])}
        return body

    def _revision(self) -> int:
        return max(1, self._node.stored.revision - self._choose([0, 0, 1, 2, 5, 20, 100]))

    def put(self) -> Request:
        section, body = self._object()
        return f"PUT /{section}/{body['name']}", body

    def domain(self) -> Request:
        body = self._domain()
        return f"PUT /access_domains/{body['name']}/A", body

    def apply(self) -> Request:
        section, body = self._object()
        return "POST /apply", {section: [body], "access_domains": [self._domain()]}

    def patch(self) -> Request:
        section, kind = self._choose([("addresses", "address"), ("pools", "pool"), ("access_domains", "access_domain")])
        patches = [{"enabled": False}, {"enabled": True}, {"remark": "by a"}, {"team": self._choose(["a", "b", None])}]
        return f"PATCH /{section}/{self._key(kind)}", self._choose(patches)

    def delete(self) -> Request:
        kinds = [("addresses", "address"), ("pools", "pool"), ("access_domains", "access_domain"), ("zones", "zone")]
        section, kind = self._choose(kinds)
        return f"DELETE /{section}/{self._key(kind)}", None

    def drain(self) -> Request:
        address = self._key("address")
        assumed = {"name": "daily-b", "state": "drain", "reason": "patches"}  # a plan may have it, but no write
        return self._choose([
            (f"PUT /overrides/{address}", {"state": self._choose(["down", "drain"]), "reason": "by a"}),
            (f"PUT /maintenance/{address}", WINDOW | {"reason": "by a"}),
            ("POST /apply", {"overrides": [assumed]}),
            (f"DELETE /overrides/{address}", None),
            ("POST /undrain", {"addresses": [address], "planned": self._is_bold()}),
        ])  # fmt: skip

    def records(self) -> Request:
        name = self._name()
        stored = self._node.stored.zone_of(name) or self._node.stored.zones["example.org"]
        record_sets = [record_set.model_dump(mode="json") for record_set in stored.records]
        if self._is_bold():
            record_sets.remove(self._choose(record_sets[-4:]))
        else:
            type_ = self._choose([*RECORD_DATA, "A", "TXT", "TXT"])
            record_sets.append(records(f"{name}.", type_, RECORD_DATA[type_]))
        return f"PATCH /zones/{stored.name}", {"records": record_sets}

    def own_records(self) -> Request:
        name = self._name()
        stored = self._node.stored.zone_of(name) or self._node.stored.zones["example.org"]
        record_sets = [records(f"{name}.", "TXT", str(self._random.randrange(99)))]
        team = self._choose(["a", "b", ""]) if self._is_bold() else "a"
        return f"POST /apply?team={team}", {"zones": [{"name": stored.name, "records": record_sets}]}

    def zone(self) -> Request:
        name = self._name().replace("*.", "")
        settings = [{"ttl": self._random.randrange(60, 99)}, {"dnssec": False}, {"primaries": ["127.0.0.1:9"]}]
        patch = f"PATCH /zones/{self._key('zone')}", self._choose(settings)
        return patch if self._is_bold() else (f"PUT /zones/{name}", zone(name))

    def rename(self) -> Request:
        kind = self._choose(["address", "address", "pool", "pool", "monitor", "contact_group", "line", "place"])
        new_name = self._choose(["b", "shared"]) if self._is_bold() else f"renamed{self._random.randrange(99)}"
        return f"POST /rename?kind={kind}&key={self._key(kind)}&to={new_name}", None

    def undo(self) -> Request:
        return f"POST /undo?revision={self._revision()}", None

    def rollback(self) -> Request:
        return f"POST /rollback?revision={self._revision()}", None

    def prune(self) -> Request:
        """Sends the objects that the team had at first, and its present zones."""
        first = configuration()
        sections = {name: [body for body in bodies if body.get("team") == "a"] for name, bodies in first.items()}
        sections["access_domains"] = first["access_domains"][:1]
        with_maintenance = {"name": "daily-a", "endpoint": "192.0.2.13"}  # a prune cannot delete it
        sections["addresses"].append(with_maintenance)
        return "POST /apply?prune=true", sections

    def prune_of_both(self) -> Request:
        """A member of both teams sends the file of the team a."""
        route, sections = self.prune()
        return route + self._choose(["", "&team=a"]), sections

    def bulk(self) -> Request:
        edits = [{"ttl": self._random.randrange(1, 99)}, {"enabled": self._is_bold()}]
        edits.append({"pool": {"old": self._key("pool"), "new": self._key("pool")}})
        query = self._choose(["", "?team=a", "?team=a", "?team=b", f"?zone={self._choose(ZONES)}"])
        return f"PATCH /access_domains{query}", {"keys": None, **self._choose(edits)}

    def scenario(self) -> Request:
        servers = {"primary": ["192.0.2.1"], "standby": ["192.0.2.2"], "prefix": f"s{self._random.randrange(99)}"}
        return "POST /scenarios/active_standby", {"name": self._name(), **servers}

    def other(self) -> Request:
        return self._choose([
            (f"DELETE /dynamic_records?name=_acme.{self._choose(['shop', 'www'])}.example.com", None),
            (f"POST /zones/{self._choose(ZONES[:2])}/dnssec/roll", None),
            ("POST /apply", {"teams": [{"name": "a", "names": ["b.example"]}]}),
            ("POST /apply", {"settings": [{"name": "global"}]}),
            ("POST /apply", {"lines": [{"name": "office", "networks": ["192.0.2.0/24"]}]}),
            ("GET /documents", None),
            (f"GET /documents?team={self._choose(['a', 'b', ''])}", None),
            ("GET /history?limit=20", None),
            (f"GET /history?kind=zone&key={self._key('zone')}", None),
        ])  # fmt: skip
