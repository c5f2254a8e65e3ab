"""Header values and queries are secrets, whatever their names."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from tests.api.two_teams import TwoTeams, two_teams
from tests.support import given

pytestmark = pytest.mark.anyio

SECRETS = {"path": "/health?sig=zebra&pwd=zebra", "headers": {"X-Origin-Verify": "zebra", "Accept": "text/html"}}


@pytest.fixture
async def api(tmp_path: Path) -> AsyncIterator[TwoTeams]:
    async with two_teams(tmp_path) as running:
        await running.do("admin", "PATCH /monitors/shared", SECRETS)
        yield running


async def test_viewers_exports_and_plans_get_only_plain_headers(api: TwoTeams) -> None:
    for token, route in ("viewer", "GET /documents"), ("admin", "GET /documents?secrets=false"):
        export = await api.do(token, route)
        (shown,) = (monitor for monitor in export["monitors"] if monitor["name"] == "shared")
        assert shown["path"] == "/health?(hidden)"
        assert shown["headers"] == {"X-Origin-Verify": "(hidden)", "Accept": "text/html"}
    plan = await api.do("admin", "POST /plan", {"monitors": [{"name": "shared", "protocol": "http"}]})
    assert "X-Origin-Verify" in str(plan)
    assert "zebra" not in str(plan)


async def test_an_export_that_is_applied_again_keeps_the_values(api: TwoTeams) -> None:
    export = await api.do("admin", "GET /documents?secrets=false")
    await api.do("admin", "POST /apply", {"monitors": [monitor | {"timeout": 4} for monitor in export["monitors"]]})
    stored = await api.do("admin", "GET /monitors/shared")
    assert stored == stored | SECRETS | {"timeout": 4}


async def test_a_scenario_does_not_copy_a_query(api: TwoTeams) -> None:
    await api.do("admin", "PATCH /addresses/shared1", {"monitors": ["shared"]})
    await api.do("admin", "PATCH /access_domains/www.example.org/A", {"policy": "sequence"})
    parameters = {"name": "new.example.org", "servers_of": "www.example.org", "protocol": "http"}
    response = await api.send("viewer", "POST /scenarios/active_standby?dry_run=true", parameters)
    assert "has a query" in response.text
    assert "zebra" not in response.text
    await api.do("viewer", "POST /scenarios/active_standby?dry_run=true", parameters | {"path": "/health"})


async def test_doctor_names_a_stored_address_of_a_team_whose_shared_monitor_has_them(api: TwoTeams) -> None:
    await api.harness.put(given.address("old", team="a", monitors=["shared"]))
    await api.do("a", "PATCH /addresses/a1", {"remark": "other writes work"})
    assert "would send its credentials" in str(await api.do("admin", "GET /doctor"))
