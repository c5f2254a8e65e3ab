"""An override is a list of drains, and a change of one leaves the others."""

import time

import pytest

from tests.api.two_teams import two_teams

pytestmark = pytest.mark.anyio


@pytest.fixture
async def teams(tmp_path):
    async with two_teams(tmp_path) as running:
        yield running


async def drain(teams, minutes, tag=None):
    body = {"state": "drain", "reason": "work", "expires": time.time() + 60 * minutes, "tag": tag}
    return (await teams.do("a", "PUT /overrides/a1", body))["revision"]


def minutes_left(teams):
    return [(row.tag, round((row.ends - time.time()) / 60)) for row in teams.node.stored.overrides["a1"].drains]


async def test_an_undo_changes_only_its_own_drain(teams):
    first = await drain(teams, 5)
    extension = await drain(teams, 120)
    await drain(teams, 60, "ci")
    assert (await teams.send("a", f"POST /undo?revision={first}")).status_code == 422
    await teams.do("a", f"POST /undo?revision={extension}")
    assert minutes_left(teams) == [("ci", 60), (None, 5)]
    await teams.do("a", f"POST /undo?revision={first}")
    assert minutes_left(teams) == [("ci", 60)]


async def test_the_drain_without_a_tag_can_end_alone(teams):
    await drain(teams, 120)
    await drain(teams, 60, "ci")
    await teams.do("a", "POST /undrain", {"addresses": ["a1"], "untagged": True})
    assert minutes_left(teams) == [("ci", 60)]
    assert (await teams.send("a", "POST /undrain", {"addresses": ["a1"], "untagged": True})).status_code == 404


async def test_an_exported_override_brings_all_its_drains(teams):
    await drain(teams, 120)
    await drain(teams, 60, "ci")
    exported = await teams.do("a", "GET /overrides/a1")
    await teams.do("a", "DELETE /overrides/a1")
    await teams.do("a", "POST /apply", {"overrides": [exported]})
    assert minutes_left(teams) == [(None, 120), ("ci", 60)]


async def test_the_drain_of_another_team_is_only_a_warning_for_a_new_address(teams):
    await drain(teams, 60)
    result = await teams.do("b", "PUT /addresses/b3", {"endpoint": teams.node.stored.addresses["a1"].endpoint})
    assert "for other teams" in str(result["warnings"])
    assert "b3" not in teams.node.stored.overrides
