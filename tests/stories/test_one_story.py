"""An application fails on one server, then on all, and is repaired in two steps: a real node, nginx and a webhook."""

import asyncio
import re

import pytest

from tests.stories.failing_nginx import SERVERS, SHOP, WWW, web_servers
from tests.support import given
from tests.support.local_servers import Webhook
from tests.support.page_timers import hasten
from tests.support.processes import running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.__main__ import main
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.settings import Settings

pytestmark = pytest.mark.anyio

TIMERS = "REQUEST_GAP", "REPEAT_SECONDS", "QUICK_ROUND_SECONDS", "STEP_SECONDS", "PROBLEM_DELAY"
SPEED = 4


def run_with_quick_timers():
    hasten(TIMERS, SPEED)
    main()


def documents(port, webhook):
    return [
        Settings(alert_groups=("ops",)),
        ContactGroup.model_validate({"name": "ops", "channels": [{"url": webhook.url}]}),
        given.zone("example.com"),
        given.monitor("web", protocol="http", host=WWW, port=port, interval=1, timeout=1),
        *(given.address(name, ip, monitors=["web"]) for name, ip in SERVERS.items()),
        given.pool("web", SERVERS, policy="sequence"),
        *(given.domain(name, ["web"], public_names=[name], fail_over_alone=True, ttl=4) for name in (WWW, SHOP)),
    ]


async def test_it_is_one_incident_and_one_alert_that_gets_worse_gets_better_and_ends(tmp_path):
    marks = {name: tmp_path / f"{SHOP}-{ip}" for name, ip in SERVERS.items()}
    options = "--resolver", "127.0.0.1:9"

    async def message_after(*failing):
        for name, mark in marks.items():
            if name in failing:
                mark.touch()
            else:
                mark.unlink(missing_ok=True)
        return await asyncio.wait_for(webhook.got.get(), TIMEOUT)

    with (
        web_servers(tmp_path) as port,
        running_node(tmp_path / "ns1", *options, entry=run_with_quick_timers) as node,
    ):
        eventually(node.is_ready)
        async with Webhook().serving() as webhook:
            with node.client() as client:
                client.apply(documents(port, webhook))
            requests = tmp_path / "requests"
            eventually(lambda: all(requests.read_text().count(f"{SHOP} {ip}\n") > 1 for ip in SERVERS.values()))
            steps = ["web-1"], SERVERS, ["web-1", "web-3"], []
            messages = [await message_after(*failing) for failing in steps]
            told = [(message["type"], message["title"]) for message in messages]
            assert [message["type"] for message in messages] == ["warning", "failure", "warning", "success"], told
            with node.client() as client:
                eventually(lambda: client.problems().count == 0)
                (incident,) = client.logged_incidents()
            assert webhook.got.empty()

    alerts = [alert for message in messages for alert in message["alerts"]]
    newest = [message["alerts"][-1] for message in messages]
    assert [alert["state"] for alert in newest] == ["failing", "failing", "failing", "resolved"]
    assert [alert["severity"] for alert in newest[:3]] == ["warning", "critical", "warning"]
    assert {(alert["id"], alert["incident"]) for alert in alerts} == {(alerts[0]["id"], incident.id)}
    assert (incident.names, incident.level) == ((SHOP,), "down")
    assert {cause.name for cause in incident.causes} == set(SERVERS)
    recovery = f"{messages[-1]['title']}\n{messages[-1]['message']}"
    stated = [int(count) * {"s": 1, "min": 60}[unit] for count, unit in re.findall(r"(\d+) (s|min)\b", recovery)]
    least = incident.ended.low - incident.began.high
    most = incident.ended.high - incident.began.low
    assert any(least - 1 <= seconds <= most + 1 for seconds in stated) or most > 120, recovery
    assert "`trunkline" not in recovery
