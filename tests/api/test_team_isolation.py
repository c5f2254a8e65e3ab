"""Whatever team a requests, no object of others changes, and no answer for the names of team b.

Meanwhile names move between the teams, and both do their daily work. None of that is refused, no response has a present
or former secret of the other team, and the alerts about a server reach its team.

`TEAM_REQUESTS=10000 pytest tests/api/test_team_isolation.py -k random` sends more requests.
"""

import os
from collections import Counter
from pathlib import Path
from random import Random

import dns.message
import pytest

from tests.api.team_requests import PREFIXES, ROOTS, Requests
from tests.api.team_routine import Routine
from tests.api.two_teams import SECRET, TwoTeams, two_teams
from tests.support.waiting import TIMEOUT
from trunkline.alerts.alert import Alert
from trunkline.alerts.delivery import Delivery
from trunkline.control.teams.names import NameRights
from trunkline.control.writes import prepare, submit
from trunkline.documents.config import Config

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

REQUESTS = int(os.environ.get("TEAM_REQUESTS", "1000"))

REQUESTS_PER_NODE = 500
"""A new node starts after this many, so that the first configuration and its traps come back."""


QUERIES = {
    (name, type_): dns.message.make_query(name, type_, id=1).to_wire()
    for name in {prefix + root for root in ROOTS for prefix in PREFIXES}
    for type_ in ("A", "AAAA", "TXT")
}


def team_of(name: str, config: Config) -> str | None:
    """The owner of a name, found without the code under test."""
    roots = ((root, team.name) for team in config.teams.values() for root in team.names)
    owners = [(len(root), team) for root, team in roots if f".{name}".endswith(f".{root}")]
    return max(owners)[1] if owners else None


def objects_of_others(config: Config) -> dict[object, object]:
    """All that the team a does not own, with each record set on its own. Serials are left out: they may rise."""
    objects: dict[object, object] = {}
    for (kind, key), document in config.documents.items():
        if kind in ("override", "maintenance", "silence"):
            is_own = config.addresses[key].team == "a"
        elif kind in ("access_domain", "zone", "zone_keys"):
            is_own = team_of(document.name, config) == "a"
        else:
            is_own = getattr(document, "team", None) == "a" or kind in ("zone_deletion", "kept_serial", "last_good")
            is_own = is_own or kind == "hand_change"
        if kind == "zone":
            stored = config.zones[key]
            for name, by_type in stored.contents.sets.items():
                if team_of(name.to_text(omit_final_dot=True), config) != "a":
                    objects[key, name] = {type_: (data.ttl, data.rdatas) for type_, data in by_type.items()}
            document = stored.model_copy(update={"records": (), "dynamic_records": ()})
            is_own = is_own and not any(root.endswith(f".{key}") for root in config.teams["b"].names)
        if not is_own:
            objects[kind, key] = document
    return objects


class Answers:
    """The engine's answers for the names of the team b."""

    def __init__(self, teams: TwoTeams) -> None:
        self._engine = teams.harness.engine
        questions = [(name, type_) for name, type_ in QUERIES if team_of(name, teams.node.stored) == "b"]
        self._responses = {question: self._ask(question) for question in questions}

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


async def send_requests(folder: Path, seed: int, counts: Counter[tuple[str, bool]], sent_alerts: list[Alert]) -> None:
    random = Random(seed)
    sent_alerts.clear()
    async with two_teams(folder) as teams:
        requests = Requests(random, teams)
        routine = Routine(random, teams)
        await routine.set_up()
        for number in range(REQUESTS_PER_NODE):
            if number % 50 == 0:  # the team b works too, so that undo and rollback find revisions of it
                await teams.do("b", "PATCH /addresses/b1", {"endpoint": f"198.51.100.{number // 50}"})
                await teams.do("b", "PUT /overrides/b2", {"state": "drain", "reason": str(number)})
                await routine.work("b", day=number // 50)
                await routine.work("a", day=number // 50)
                if number:
                    await routine.move_a_name()
                await settle(teams)
                expected_objects = objects_of_others(teams.node.stored)
                answers = Answers(teams)
            operation, (route, body) = requests.next()
            token = "both" if operation == "prune_of_both" else "a"
            revision = teams.node.stored.revision
            response = await teams.insist(token, route, body)
            await settle(teams)
            if token == "both":  # it may delete a name of a although names of b depend on its existence
                answers = Answers(teams)

            request = f"seed {seed}, request {number}: {route} {body}"
            assert response.status_code < 500, request
            assert SECRET not in response.text, f"a secret is shown; {request}"
            assert not answers.changed(), f"an answer has changed; {request}"
            assert objects_of_others(teams.node.stored) == expected_objects, f"an object has changed; {request}"
            counts[operation, response.is_success and teams.node.stored.revision > revision] += 1
        await routine.work("a", day=REQUESTS_PER_NODE // 50)
        await routine.check_alerts(sent_alerts)


async def settle(teams: TwoTeams) -> None:
    assert await teams.node.answers.revisions.wait_for(teams.node.stored.revision, within=TIMEOUT)


@pytest.fixture(autouse=True)
def stored_overrides(monkeypatch: pytest.MonkeyPatch) -> None:
    """An override that bypassed a slow store would get another revision, and so change the requests that follow."""
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", TIMEOUT)


@pytest.fixture
def sent_alerts(monkeypatch: pytest.MonkeyPatch) -> list[Alert]:
    """The alerts that nodes hand to their delivery, which sends none."""
    alerts: list[Alert] = []
    monkeypatch.setattr(Delivery, "take", lambda delivery, alert, groups: alerts.append(alert))
    return alerts


async def test_random_requests_change_nothing_of_others(
    tmp_path_factory: pytest.TempPathFactory, capsys: pytest.CaptureFixture[str], sent_alerts: list[Alert]
) -> None:
    counts: Counter[tuple[str, bool]] = Counter()
    for seed in range(REQUESTS // REQUESTS_PER_NODE):
        await send_requests(tmp_path_factory.mktemp("node"), seed, counts, sent_alerts)

    operations = sorted({operation for operation, _ in counts})
    if "TEAM_REQUESTS" in os.environ:
        with capsys.disabled():
            for operation in operations:
                print(f"{operation}: {counts[operation, True]} written, {counts[operation, False]} not")
    assert all(counts[operation, True] for operation in operations)
    assert sum(counts[operation, True] for operation in operations) > REQUESTS / 3


@pytest.mark.parametrize(
    ("owner", "rule", "seed"),
    [
        (prepare, "authorise_team", 0),
        (NameRights, "_foreign_for_wildcard", 1),
        (NameRights, "_foreign_for_existence", 0),
    ],
)
async def test_the_requests_find_a_missing_rule(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, sent_alerts: list[Alert], owner: object, rule: str, seed: int
) -> None:
    monkeypatch.setattr(owner, rule, lambda *arguments, **options: None)
    with pytest.raises(AssertionError, match="has changed"):
        await send_requests(tmp_path, seed, Counter(), sent_alerts)
