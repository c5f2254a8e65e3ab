"""What happens on the node of `two_teams` between the random requests: daily work, handovers and failures."""

from collections.abc import Iterable
from dataclasses import replace
from random import Random
from typing import Any

from tests.api.team_requests import SECRET_OF_A, WINDOW
from tests.api.two_teams import SECRET, TwoTeams, zone
from tests.support.given import records
from tests.support.in_process_node import DOWN
from tests.support.waiting import wait_until
from trunkline.alerts.alert import Alert
from trunkline.documents.contact_group import Event
from trunkline.node.problems import Finding
from trunkline.reasons.reason import text
from trunkline.results.problem_types import OVERLOAD

MOVING_NAMES = ("a.example", "b.example", "b.example.net", "app.example.org")

OTHER_TEAM = {"a": "b", "b": "a"}
SECRETS = {"a": SECRET_OF_A, "b": SECRET}
HANDED_OVER_SECRET = "aGFuZGVkLW92ZXI="


class Routine:
    """Work that must never be refused, whatever the team a has done before."""

    def __init__(self, random: Random, teams: TwoTeams) -> None:
        self._random = random
        self._teams = teams
        self._node = teams.node

    async def set_up(self) -> None:
        """Gives each team a name in a zone of neither, and adds a shared pool that no name uses."""
        names = {team: [*self._node.stored.teams[team].names, f"{team}.daily.example"] for team in OTHER_TEAM}
        sections = {
            "teams": [{"name": team, "names": names[team]} for team in OTHER_TEAM],
            "zones": [zone("daily.example")],
            "addresses": [{"name": "spare", "endpoint": "192.0.2.40"}],
            "pools": [{"name": "spare", "addresses": ["spare"]}],
            "settings": [{"name": "global", "alert_groups": ["shared"]}],
        }
        await self._do("admin", "POST /apply", sections)

    async def _do(self, token: str, route: str, body: Any = None, **headers: str) -> Any:
        response = await self._teams.insist(token, route, body, **headers)
        assert response.is_success, f"a daily task is refused; {token}: {route} {response.text}"
        if token in OTHER_TEAM:
            assert SECRETS[OTHER_TEAM[token]] not in response.text, f"a secret is shown; {token}: {route}"
        return response.json()

    async def work(self, team: str, day: int) -> None:
        """The team applies its file, prunes, and plans maintenance at the same time as the other team."""
        address = f"daily-{team}"
        common_ip = f"198.51.100.{200 + day}"
        sections = {
            "addresses": [{"name": address, "endpoint": common_ip}],
            "contact_groups": [{"name": address, "channels": [{"url": f"json://127.0.0.1:9/{SECRETS[team]}"}]}],
            "zones": [{"name": "daily.example", "records": [records(team, "TXT", str(day))]}],
        }
        await self._do(team, f"POST /apply?team={team}", sections, **{"Idempotency-Key": f"build-{day}"})
        assert (await self._do(team, f"GET /addresses/{common_ip}"))["name"] == address

        part = await self._do(team, f"GET /documents?team={team}")
        pruner = self._random.choice([team, "both", "admin"])
        result = await self._do(pruner, f"POST /apply?prune=true&team={team}", part)
        assert result["documents"] == [], "an object has changed in the prune of an export"
        part["zones"] = [body for body in part["zones"] if "ttl" in body]  # without the zones that it shares
        result = await self._do("both", "POST /apply?prune=true", part)
        assert result["documents"] == [], "an object has changed in a prune that names no team"

        planned = self._node.stored.maintenance.values()
        reasons = {maintenance.name: maintenance.reason for maintenance in planned} | {address: "patches"}
        drains = [{"name": name, "state": "drain", "reason": reason} for name, reason in reasons.items()]
        await self._do(team, "POST /plan", {"overrides": drains})
        await self._do(team, f"PUT /maintenance/{address}", WINDOW | {"reason": "patches"})
        await self._do(team, "GET /history?limit=50")

    async def move_a_name(self) -> None:
        """An admin gives a name to the other team. A zone's key is replaced before, and again by its new team."""
        name = self._random.choice(MOVING_NAMES)
        config = self._node.stored
        [old_team] = [team.name for team in config.teams.values() if name in team.names]
        new_team = OTHER_TEAM[old_team]
        for key, domain in config.access_domains.items():
            if f".{domain.name}".endswith(f".{name}"):  # it may use the pools of the old team
                await self._do("admin", f"DELETE /access_domains/{key}")
        has_keys = name in config.zones and not config.zones[name].primaries
        if has_keys:
            await self._set_key(old_team, name, SECRETS[old_team])
            await self._set_key("admin", name, HANDED_OVER_SECRET)
        fewer = {"name": old_team, "names": [kept for kept in config.teams[old_team].names if kept != name]}
        more = {"name": new_team, "names": [*config.teams[new_team].names, name]}
        result = await self._do("admin", "POST /apply", {"teams": [fewer, more]})
        assert f"the team {old_team} loses the name {name}" in str(result["warnings"])
        if has_keys:
            await self._set_key(new_team, name, SECRETS[new_team])
            await self._do(new_team, f"GET /history?kind=zone&key={name}")

    async def _set_key(self, token: str, zone_name: str, secret: str) -> None:
        await self._do(
            token,
            f"PATCH /zones/{zone_name}",
            {"updates": [{"key": {"name": "acme", "secret": secret}, "names": ["@"]}]},
        )

    async def check_alerts(self, sent: list[Alert]) -> None:
        """Lets servers fail and be overloaded. Each alert must be sent to the server's owner.

        `sent` is filled with the alerts that the node hands to its delivery.
        """
        config = self._node.stored
        addresses = {
            name: address
            for name, address in config.addresses.items()
            if address.enabled and not address.monitors and name not in config.overrides
        }
        for address in addresses.values():
            self._teams.harness.prober.set_result(address.endpoint, DOWN)
        monitor = {"name": "failing", "protocol": "http", "interval": 1, "timeout": 1, "evaluation_count": 1}
        monitored = [address.without_defaults() | {"monitors": ["failing"]} for address in addresses.values()]
        await self._do("admin", "POST /apply", {"monitors": [monitor], "addresses": monitored})
        overload = Finding(replace(OVERLOAD, alert_delay=0.0), text("all full"), objects={"address": addresses.keys()})
        self._node.problems.replace("a test", [overload])

        def owners_told(alerts: Iterable[Alert]) -> set[str | None]:
            return {config.contact_groups[group].team for alert in alerts for group in alert.groups}

        await wait_until(lambda: addresses.keys() <= {alert.key for alert in sent if alert.event is Event.ADDR_ALERT})
        for name, address in addresses.items():
            failures = [alert for alert in sent if (alert.event, alert.key) == (Event.ADDR_ALERT, name)]
            assert address.team in owners_told(failures), f"an alert is lost: {name}"
        await wait_until(lambda: owners_told(alert for alert in sent if "all full" in alert.body) == {"a", "b", None})
