"""Which alerts reach a team, and that no team takes an alert away from others."""

from typing import Any

import pytest

from tests.impact.history.site import Site, carrier_config
from tests.support import given
from trunkline.alerts.alert import Alert
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.impacts import Situation
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.node_alerts import TeamNews, team_alert
from trunkline.alerts.recipients import DNS_NAME, concerns_of, recipients
from trunkline.alerts.text import message_of_all
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.documents.settings import Settings
from trunkline.documents.team import Team
from trunkline.health.events import Message, StatusChange, StatusRecord, users_of
from trunkline.node.alerting.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Now
from trunkline.node.loops.team_alerts import TeamAlerts
from trunkline.node.problems import Finding, NodeProblem, Problems
from trunkline.reasons.reason import text
from trunkline.results.problem_types import OVERLOAD

GROUPS = {"platform": None, "shop": "shop", "shop-night": "shop", "video": "video"}
"""The team of each contact group."""

WITHOUT_GROUPS = {"alert_mode": "instance_config"}
AT_NIGHT = WITHOUT_GROUPS | {"alert_groups": ("shop-night",)}


def company(pool: str = "shop", fields: dict[str, Any] | None = None) -> Config:
    """The servers shop, video and shared, each in a pool of its name. With `fields`, a name of shop uses the pool."""
    owners = {"shop": "shop", "video": "video", "shared": None}
    channels = (Channel(url="json://127.0.0.1/alerts"),)
    return given.config(
        [Team(name=team, names=(f"{team}.example.com",)) for team in ("shop", "video")],
        [ContactGroup(name=name, team=team, channels=channels) for name, team in GROUPS.items()],
        [given.address(name, team=team) for name, team in owners.items()],
        [given.pool(name, [name], team=team) for name, team in owners.items()],
        [] if fields is None else [given.domain("www.shop.example.com", [pool], **fields)],
        Settings(alert_groups=("platform",)),
    )


@pytest.mark.parametrize(
    ("server", "fields", "groups"),
    [
        ("shop", None, {"platform", "shop", "shop-night"}),
        ("shop", {}, {"platform", "shop", "shop-night"}),
        ("shop", AT_NIGHT, {"shop-night"}),
        ("shop", WITHOUT_GROUPS, {"shop", "shop-night"}),
        ("shop", AT_NIGHT | {"alert_events": ()}, set()),
        ("shared", {}, {"platform"}),
        ("shared", AT_NIGHT, {"platform", "shop-night"}),
        ("shared", WITHOUT_GROUPS | {"enabled": False}, {"platform"}),
    ],
)
def test_who_is_told_of_a_server(server: str, fields: dict[str, Any] | None, groups: set[str]) -> None:
    config = company(server, fields)
    users = users_of([server], config)
    assert set(recipients(Event.ADDR_ALERT, ("address", server), users, config)) == groups
    assert set(recipients(Event.ADDR_POOL_UNAVAILABLE, ("pool", server), users, config)) == groups
    concerns = concerns_of({"address": [server]}, config)
    assert {group for concern in concerns.values() for group in concern.groups} == groups - {"platform"}


def test_a_problem_of_a_name_or_a_contact_concerns_its_team() -> None:
    concerns = concerns_of({DNS_NAME: ["cdn.video.example.com", "example.com"], "contact_group": ["shop"]}, company())
    assert {team: concern.groups for team, concern in concerns.items()} == {
        "video": {"video"},
        "shop": {"shop", "shop-night"},
    }


@pytest.mark.anyio
async def test_a_problem_begins_and_ends_for_each_team_with_its_own_servers() -> None:
    config = company()
    problems = Problems()
    alerts: list[Alert] = []

    def send(problem: NodeProblem, news: TeamNews) -> None:
        alerts.append(team_alert(news, "ns1", "ns1", problem.type, problem.reason, config, at=0.0))

    loop = TeamAlerts(lambda: problems.present, lambda: config, send)
    steps = [
        (["shop"], []),  # it has not lasted yet
        (["shop"], [(Event.NODE_PROBLEM, "shop")]),
        (["shop", "shared"], []),
        (["shop", "video"], []),
        (["shop", "video"], [(Event.NODE_PROBLEM, "video")]),
        (["video"], [(Event.NODE_RECOVERED, "shop")]),
        (["shop", "video"], []),
        ([], [(Event.NODE_RECOVERED, "video")]),
    ]
    for number, (servers, expected) in enumerate(steps):
        finding = Finding(OVERLOAD, text("too many queries"), servers, objects={"address": servers})
        problems.replace("overload", [finding] if servers else [])
        alerts.clear()
        await loop.step(Now(0.0, number * PROBLEM_DELAY))
        assert [(alert.event, alert.groups[0]) for alert in alerts] == expected, number
        assert all(f"For the team {alert.groups[0]}: address {alert.groups[0]}." in alert.body for alert in alerts)


def test_a_team_reads_only_of_its_own_outage_although_another_began_with_it() -> None:
    teams = ("shop", "video")
    documents = [document for document in company().documents.values() if isinstance(document, Team | ContactGroup)]
    for team in teams:
        servers = [f"{team}-1", f"{team}-2"]
        documents += given.addresses(*servers, monitors=["web"], team=team)
        documents += [given.pool(team, servers, team=team), given.domain(f"www.{team}.example.com", [team])]
    site = Site(carrier_config(*documents, alert_groups=["platform"]))
    servers = [f"{team}-{number}" for team in teams for number in (1, 2)]
    gate = Gate()

    def messages_about(event: Event) -> dict[str, Message]:
        situation = Situation(site.config, site.state.availability, news=site.news)
        status = site.state.availability.addresses[servers[0]]
        record = StatusRecord(status.health, status.available, True, status.reason, at=site.now)
        changes = [StatusChange(event, ("address", server), record) for server in servers]
        alerts = alerts_for(changes, situation, gate, site.now) or alerts_for((), situation, gate, site.now + MAX_WAIT)
        by_group = {group: [alert for alert in alerts if group in alert.groups] for group in GROUPS}
        return {group: message_of_all(own, TextLimit(250, 32768)) for group, own in by_group.items()}

    site.stop_servers(*servers)
    site.run(30)
    begin = messages_about(Event.ADDR_ALERT)
    site.broken = set()
    site.run(30)
    end = messages_about(Event.ADDR_RESUME)
    assert len(site.incidents()) == 1
    assert "www.shop.example.com and 1 more name are down for all users" in begin["platform"].title
    for team, other in (teams, teams[::-1]):
        assert f"www.{team}.example.com is down for all users (failure of {team}-1, {team}-2)" in begin[team].title
        assert f"www.{team}.example.com is back after" in end[team].title
        assert other not in repr([begin[team], end[team]])
