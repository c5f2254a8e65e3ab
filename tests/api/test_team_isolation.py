"""Whatever team a requests, no object of others changes, and no answer for the names of team b.

`TEAM_REQUESTS=10000 pytest tests/api/test_team_isolation.py -k random` sends more requests.
"""

from __future__ import annotations

import os
from collections import Counter
from pathlib import Path
from random import Random

import dns.message
import pytest

from tests.api.team_requests import PREFIXES, ROOTS, Requests
from tests.api.two_teams import NAMES, SECRET, TwoTeams, two_teams
from trunkline.control.documents import prepare
from trunkline.control.teams.names import NameRights
from trunkline.documents.config import Config

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

REQUESTS = int(os.environ.get("TEAM_REQUESTS", "1000"))

REQUESTS_PER_NODE = 500
"""A new node starts after this many, so that the first configuration and its traps come back."""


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
