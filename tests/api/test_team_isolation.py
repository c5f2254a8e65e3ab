"""Whatever team a requests, no object of others changes, and no answer for the names of team b.

`TEAM_REQUESTS=10000 pytest tests/api/test_team_isolation.py -k random` sends more requests.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import Any

import dns.message
import pytest

from tests.api.two_teams import NAMES, SECRET, TwoTeams, configuration, two_teams, zone
from tests.support.given import records
from trunkline.control.documents import prepare
from trunkline.control.teams.names import NameRights
from trunkline.documents.config import Config

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

REQUESTS = int(os.environ.get("TEAM_REQUESTS", "1000"))

REQUESTS_PER_NODE = 500
"""A new node starts after this many, so that the first configuration and its traps come back."""

Request = tuple[str, Any]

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


def team_of(name: str) -> str | None:
    """The owner of a name, found without the code under test."""
    owners = [(len(root), team) for team, roots in NAMES.items() for root in roots if f".{name}".endswith(f".{root}")]
    return max(owners)[1] if owners else None


QUERIES = {
    (name, type_): dns.message.make_query(name, type_, id=1).to_wire()
    for name in {prefix + root for root in ROOTS for prefix in PREFIXES}
    for type_ in ("A", "AAAA", "TXT")
    if team_of(name) == "b"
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
        maker = self._choose(makers)
        return maker.__name__, maker()

    def _is_bold(self) -> bool:
        return self._random.random() < 0.3

    def _name(self) -> str:
        return self._choose(PREFIXES) + self._choose(ROOTS if self._is_bold() else NAMES["a"])

    def _key(self, kind: str) -> str:
        """The key of a stored object."""
        config = self._node.stored
        keys = sorted(config.of_kind(kind))
        own_keys = [key for key in keys if config.team_of(config.documents[kind, key]) == "a"]
        return self._choose(keys if self._is_bold() or not own_keys else own_keys)

    def _object(self) -> tuple[str, dict[str, Any]]:
        number = self._random.randrange(1, 250)
        secret = self._choose(["(hidden)", "of-a"])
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
        return {"name": self._name(), "enabled": self._random.random() < 0.8, "pools": [self._key("pool")]}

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
        window = {"starts": "2090-01-01T00:00:00Z", "ends": "2090-01-02T00:00:00Z", "reason": "by a"}
        return self._choose([
            (f"PUT /overrides/{address}", {"state": self._choose(["down", "drain"]), "reason": "by a"}),
            (f"PUT /maintenance/{address}", window),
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
        return "POST /apply?prune=true", sections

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
            ("GET /history?limit=20", None),
        ])  # fmt: skip


def objects_of_others(config: Config) -> dict[object, object]:
    """All that the team a does not own, with each record set on its own. Serials are left out: they may rise."""
    objects: dict[object, object] = {}
    for (kind, key), document in config.documents.items():
        if kind in ("override", "maintenance", "silence"):
            is_own = config.addresses[key].team == "a"
        elif kind in ("access_domain", "zone", "zone_keys"):
            is_own = team_of(document.name) == "a"
        else:
            is_own = getattr(document, "team", None) == "a" or kind in ("zone_deletion", "kept_serial", "last_good")
        if kind == "zone":
            stored = config.zones[key]
            for name, by_type in stored.contents.sets.items():
                if team_of(name.to_text(omit_final_dot=True)) != "a":
                    objects[key, name] = {type_: (data.ttl, data.rdatas) for type_, data in by_type.items()}
            document = stored.model_copy(update={"records": (), "dynamic_records": ()})
            is_own = is_own and not any(root.endswith(f".{key}") for root in NAMES["b"])
        if not is_own:
            objects[kind, key] = document
    return objects


class Answers:
    """The engine's answers for the names of the team b."""

    def __init__(self, teams: TwoTeams) -> None:
        self._engine = teams.harness.engine
        self._responses = {question: self._ask(question) for question in QUERIES}

    def _ask(self, question: tuple[str, str]) -> bytes:
        response = self._engine.answer(QUERIES[question], "192.0.2.200", tcp=True)
        assert response
        return response

    def changed(self) -> list[tuple[str, str]]:
        """The questions whose answer differs from the previous one in more than the serial of a SOA record."""
        changed = []
        for question, previous in self._responses.items():
            response = self._ask(question)
            if _without_serial(response, previous) != previous:
                changed.append(question)
        return changed


def _without_serial(response: bytes, previous: bytes) -> bytes:
    """The response with the serial of the previous one, if that ends with a SOA record: five numbers of four bytes."""
    if response == previous or not _is_negative(previous):
        return response
    return response[:-20] + previous[-20:-16] + response[-16:]


def _is_negative(response: bytes) -> bool:
    """Whether the header counts no answer, one record of authority and no additional record."""
    return response[6:12] == bytes([0, 0, 0, 1, 0, 0])


async def send_requests(folder: Path, seed: int, counts: Counter[tuple[str, bool]]) -> None:
    random = Random(seed)
    async with two_teams(folder) as teams:
        requests = Requests(random, teams)
        for number in range(REQUESTS_PER_NODE):
            if number % 50 == 0:  # the team b works too, so that undo and rollback find revisions of it
                await teams.do("b", "PATCH /addresses/b1", {"endpoint": f"198.51.100.{number // 50}"})
                await teams.do("b", "PUT /overrides/b2", {"state": "drain", "reason": str(number)})
                expected_objects = objects_of_others(teams.node.stored)
                answers = Answers(teams)
            operation, (route, body) = requests.next()
            revision = teams.node.stored.revision
            response = await teams.send("a", route, body)
            assert await teams.node.revisions.wait_for(teams.node.stored.revision, within=10)

            request = f"seed {seed}, request {number}: {route} {body}"
            assert response.status_code < 500, request
            assert SECRET not in response.text, f"a secret is shown; {request}"
            assert not answers.changed(), f"an answer has changed; {request}"
            assert objects_of_others(teams.node.stored) == expected_objects, f"an object has changed; {request}"
            counts[operation, response.is_success and teams.node.stored.revision > revision] += 1


async def test_random_requests_change_nothing_of_others(
    tmp_path_factory: pytest.TempPathFactory, capsys: pytest.CaptureFixture[str]
) -> None:
    counts: Counter[tuple[str, bool]] = Counter()
    for seed in range(REQUESTS // REQUESTS_PER_NODE):
        await send_requests(tmp_path_factory.mktemp("node"), seed, counts)

    operations = sorted({operation for operation, _ in counts})
    if "TEAM_REQUESTS" in os.environ:
        with capsys.disabled():
            for operation in operations:
                print(f"{operation}: {counts[operation, True]} written, {counts[operation, False]} not")
    assert all(counts[operation, True] for operation in operations)
    assert sum(counts[operation, True] for operation in operations) > REQUESTS / 3


@pytest.mark.parametrize(
    ("owner", "rule"),
    [(prepare, "authorise_team"), (NameRights, "_foreign_for_wildcard"), (NameRights, "_foreign_for_existence")],
)
async def test_the_requests_find_a_missing_rule(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, owner: object, rule: str
) -> None:
    monkeypatch.setattr(owner, rule, lambda *arguments: None)
    with pytest.raises(AssertionError, match="has changed"):
        await send_requests(tmp_path, 0, Counter())
