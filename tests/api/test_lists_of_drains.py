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


ORDERS = {
    "tagged drain": ("overrides", {"state": "drain", "reason": "work", "tag": "ci"}),
    "maintenance": ("maintenance", {"reason": "work", "starts": 4e9, "ends": 5e9}),
}


@pytest.mark.parametrize("order", ORDERS)
async def test_the_same_order_of_another_person_is_that_persons(teams, order):
    section, body = ORDERS[order]
    route = f"PUT /{section}/a1"

    async def author():
        return (await teams.do("admin", f"GET /{section}/a1"))["by"]

    await teams.do("admin", route, body)
    assert (await teams.do("admin", f"{route}?refuse_harm=true", body))["documents"] == []
    refused = await teams.send("operator", f"{route}?refuse_harm=true", body)
    assert (refused.status_code, "ordered by admin (work)" in refused.text) == (409, True)

    file = {section: [{"name": "a1", **body}], "addresses": [await teams.do("admin", "GET /addresses/a1")]}
    assert (await teams.do("operator", "POST /apply", file))["documents"] == []

    takeover = await teams.do("operator", route, body)
    assert await author() == "operator"
    await teams.do("operator", f"POST /undo?revision={takeover['revision']}")
    assert await author() == "admin"


async def test_drains_of_a_server_and_its_part_stay_apart_despite_the_same_reason(teams):
    await teams.do("admin", "PUT /addresses/twin", {"endpoint": teams.node.stored.addresses["a1"].endpoint})
    orders = [{"name": name, "state": "drain", "reason": "work"} for name in ("a1", "twin")]
    await teams.do("admin", "POST /apply", {"overrides": orders[:1]})
    await teams.do("operator", "POST /apply?refuse_harm=true", {"overrides": orders})
    await teams.do("operator", "POST /undrain?refuse_harm=true", {"addresses": ["a1", "twin"]})
    assert [(row.name, row.by) for row in teams.node.stored.overrides.values()] == [("a1", "admin")]
