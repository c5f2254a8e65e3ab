"""Channels that fail, and contacts that get no alerts, are problems."""

from pathlib import Path
from typing import Any

import pytest

from trunkline.alerts.recipients import node_recipients, recipients
from trunkline.alerts.subscriptions import why_no_alerts
from trunkline.cli.commands.set_fields import read_assignments
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.documents.document import Document
from trunkline.documents.settings import Settings
from trunkline.documents.team import Team
from trunkline.health.events import users_of
from trunkline.node.loops.alert_watch import FAILING_CHANNELS, AlertWatch
from trunkline.node.loops.loop import Now

ROBOT = Channel(url="json://127.0.0.1:9/secret-path")
MAIL = Channel(url_env="UNSET_MAIL_URL")
OPS = ContactGroup(name="ops", channels=(ROBOT, MAIL))
SUBSCRIBED = Settings(alert_groups=("ops",))


def config_of(*documents: Document) -> Config:
    return Config.of([]).changed(documents, (), 1)


def domain(mode: str) -> AccessDomain:
    return AccessDomain.model_validate({"name": "www.example.com", "alert_mode": mode, "alert_groups": ["ops"]})


async def problems_of(watch: AlertWatch) -> list[str]:
    outcome = await watch.step(Now(0.0, 0.0))
    return [finding.reason.parts[0] for finding in outcome.findings]


SPARE = ContactGroup(name="spare", channels=(ROBOT,))
TEAM = Team(name="shop", names=("www.example.com",))


@pytest.mark.parametrize(
    ("documents", "groups"),
    [
        ([], ()),
        ([OPS, SPARE], ("ops", "spare")),
        ([OPS, SPARE, Settings()], ("ops", "spare")),
        ([OPS, SPARE, SUBSCRIBED], ("ops",)),
        ([OPS, Settings(alert_groups=())], ()),
        ([OPS, SPARE, domain("instance_config")], ("spare",)),
        ([OPS, domain("global")], ("ops",)),
        ([OPS, TEAM, domain("instance_config")], ("ops",)),
        ([OPS, TEAM, SPARE.model_copy(update={"team": "shop"})], ("ops",)),
    ],
)
def test_who_gets_all_alerts(documents: list[Document], groups: tuple[str, ...]) -> None:
    config = Config()
    for document in documents:  # each step may inherit the result of the one before
        config = config.changed([document], (), 1)
        node_recipients(Event.NODE_PROBLEM, config)
    assert node_recipients(Event.NODE_PROBLEM, config) == groups
    assert recipients(Event.ADDR_ALERT, ("address", "unused"), users_of((), config), config) == groups


@pytest.mark.parametrize("name", ["night watch", "值班", "007", "true", "a, b"])
def test_the_remedy_adds_the_contact_to_the_present_ones(name: str) -> None:
    reason: Any = why_no_alerts(name, config_of(OPS, SUBSCRIBED))
    assert read_assignments([dict(reason.parameters)["change"]]) == {"alert_groups": ["ops", name]}


@pytest.mark.anyio
async def test_a_channel_fails_until_a_message_arrives_or_it_is_removed(tmp_path: Path) -> None:
    config = config_of(OPS, SUBSCRIBED)
    (tmp_path / FAILING_CHANNELS).write_text("[damaged")
    watch = AlertWatch(lambda: config, tmp_path)
    watch.note(ROBOT, "refused")
    watch.note(MAIL, "not set")
    both = ["alerts do not reach channel 1 of the contact group ops: refused; 1 more channel fails too"]
    assert await problems_of(watch) == both
    assert "secret-path" not in (tmp_path / FAILING_CHANNELS).read_text()

    restarted = AlertWatch(lambda: config, tmp_path)
    assert await problems_of(restarted) == both
    restarted.note(ROBOT, None)
    assert await problems_of(restarted) == ["alerts do not reach channel 2 of the contact group ops: not set"]
    config = config_of(ContactGroup(name="ops", channels=(ROBOT,)), SUBSCRIBED)
    assert await problems_of(restarted) == []
