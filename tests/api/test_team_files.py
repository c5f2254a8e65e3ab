"""Each team keeps its own file, and plans its work beside that of the others."""

from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest

from tests.api.two_teams import NAMES, SECRET, TwoTeams, configuration, objects_of, two_teams, zone
from tests.support.given import records

pytestmark = pytest.mark.anyio

OBJECTS_OF_A = {"monitor a", "address a1", "address a2", "pool a", "contact_group a"}
NAMES_OF_A = {"zone a.example", "access_domain www.example.com/A"}
OBJECTS_OF_B = {"monitor b", "address b1", "address b2", "pool b", "contact_group b"}
NAMES_OF_B = {
    "zone b.example",
    "zone b.example.net",
    "access_domain www.shop.example.com/A",
    "access_domain www.example.org/A",
}
FILE_OF_A = objects_of("a", "a", 1)


@pytest.fixture
async def teams(tmp_path: Path) -> AsyncIterator[TwoTeams]:
    async with two_teams(tmp_path) as running:
        yield running


def deleted(result: Any) -> set[str]:
    return {f"{change['kind']} {change['key']}" for change in result["documents"] if change["what"] == "deleted"}


def warnings_of(result: Any) -> str:
    return "\n".join(warning["message"] for warning in result["warnings"])


def record_sets(teams: TwoTeams, zone_name: str) -> set[str]:
    return {f"{record_set.name} {record_set.type}" for record_set in teams.node.stored.zones[zone_name].records}


async def test_a_prune_covers_only_the_teams_that_are_named(teams: TwoTeams) -> None:
    shared_zone = {"zones": [{"name": "example.com"}]}
    for token, query, sections, expected, leaves_b in [
        ("both", "", FILE_OF_A, NAMES_OF_A, True),
        ("both", "", FILE_OF_A | shared_zone, NAMES_OF_A, True),
        ("both", "", shared_zone, set(), True),
        ("both", "&team=b", FILE_OF_A, OBJECTS_OF_B | NAMES_OF_B, False),
        ("admin", "&team=a", FILE_OF_A, NAMES_OF_A, False),
        ("a", "&team=a", shared_zone, OBJECTS_OF_A | NAMES_OF_A, False),
    ]:
        plan = await teams.do(token, f"POST /plan?prune=true{query}", sections)
        assert deleted(plan) == expected, (token, query)
        assert ("does not cover the team b, and leaves" in warnings_of(plan)) == leaves_b, (token, query)


async def test_only_members_and_callers_without_a_team_may_name_a_team(teams: TwoTeams) -> None:
    for token, team, status in [("a", "b", 403), ("a", "", 403), ("both", "c", 403), ("admin", "c", 404)]:
        assert (await teams.send(token, f"POST /apply?prune=true&team={team}", FILE_OF_A)).status_code == status


async def test_the_parts_of_all_teams_are_the_whole_and_can_be_applied_again(teams: TwoTeams) -> None:
    keys = set()
    for token, team in [("a", "a"), ("b", "b"), ("both", "b"), ("admin", "a"), ("admin", "")]:
        part = await teams.do(token, f"GET /documents?team={team}")
        assert (await teams.do(token, f"POST /apply?prune=true&team={team}", part))["documents"] == []
        keys |= {(section, body["name"]) for section, bodies in part.items() for body in bodies}
    assert keys == {(section, body["name"]) for section, bodies in configuration().items() for body in bodies}
    assert SECRET in (await teams.send("admin", "GET /documents?team=")).text
    for team in ("b", ""):
        assert SECRET not in (await teams.send("a", f"GET /documents?team={team}")).text


async def test_each_team_replaces_only_its_own_records_of_a_zone(teams: TwoTeams) -> None:
    own = {"zones": [{"name": "example.net", "records": [records("a", "MX", "10 mail.example.org.")]}]}
    assert "add `--team a`" in (await teams.send("a", "POST /apply", own)).text
    added = await teams.do("a", "POST /apply?team=a", own)
    assert "--team" not in (await teams.send("b", f"POST /undo?revision={added['revision']}")).text
    assert record_sets(teams, "example.net") == {"@ NS", "ns1 A", "b NS", "a MX"}

    platform = {"zones": [zone("example.net", records("mail", "A", "192.0.2.9"), ttl=77)]}
    lost = warnings_of(await teams.do("admin", "POST /plan", platform))
    assert "the team a loses the records a.example.net MX" in lost
    assert "the team b loses the records b.example.net NS" in lost
    assert "loses" not in warnings_of(await teams.do("admin", "POST /apply?team=", platform))

    await teams.do("a", "POST /apply?team=a", {"zones": [{"name": "example.net", "records": []}]})
    assert record_sets(teams, "example.net") == {"@ NS", "ns1 A", "b NS", "mail A"}
    assert teams.node.stored.zones["example.net"].ttl == 77


async def test_a_part_keeps_the_keys_and_dynamic_records_of_a_shared_zone(teams: TwoTeams) -> None:
    before = teams.node.stored.zones["example.com"]
    own = {"zones": [{"name": "example.com", "records": [records("shop", "TXT", "new")]}]}
    await teams.do("b", "POST /apply?team=b", own)
    after = teams.node.stored.zones["example.com"]
    assert (after.updates, after.dynamic_records) == (before.updates, before.dynamic_records)
    foreign = {"zones": [{"name": "example.com", "records": [records("mail", "TXT", "new")]}]}
    assert (await teams.send("b", "POST /apply?team=b", foreign)).status_code == 403


async def test_a_plan_names_the_teams_that_lose_objects_or_names(teams: TwoTeams) -> None:
    fewer_names = {"teams": [{"name": "b", "names": NAMES["b"][:-1]}]}
    assert "the team b loses the name b.example" in warnings_of(await teams.do("admin", "POST /plan", fewer_names))
    assert "the team b loses monitor b" in warnings_of(await teams.do("admin", "DELETE /monitors/b"))
    assert "loses" not in warnings_of(await teams.do("admin", "POST /rename?kind=pool&key=b&to=c"))
    assert not warnings_of(await teams.do("a", "DELETE /monitors/a"))


async def test_only_a_plan_may_assume_the_maintenance_of_others(teams: TwoTeams) -> None:
    drain = {"overrides": [{"name": "b1", "state": "drain", "reason": "patches"}]}
    assert (await teams.send("a", "POST /plan", drain)).status_code == 403
    window = {"starts": "2090-01-01T00:00:00Z", "ends": "2090-01-02T00:00:00Z", "reason": "patches"}
    await teams.do("b", "PUT /maintenance/b1", window)
    assert (await teams.do("a", "POST /plan", drain))["answers"]
    assert (await teams.send("a", "POST /apply", drain)).status_code == 403
