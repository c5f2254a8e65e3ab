"""The installation of Going live, left alone for two years. The time of day and the monotonic clock move together."""

import asyncio
import time
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from itertools import pairwise
from unittest.mock import patch

import pytest
import trustme

from tests.simulation import configuration, members
from tests.simulation.installation import on
from tests.simulation.play import play
from tests.simulation.processes import FIRST_DAY, Timeline
from tests.simulation.story import Story, stops
from tests.simulation.written_stories import GOING_LIVE, TWO_NODES
from tests.support import given
from tests.support.certificates import client_fields
from trunkline.control.reminder import Reminder
from trunkline.documents.pool import Override
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.documents.token import Token
from trunkline.lines.layer import Source
from trunkline.reasons.durations import DAY
from trunkline.replication.cluster_watch import ClusterWatch
from trunkline.results.nodes import NodeRole, Upkeep
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.slow

AWAKE = 8.0
"""Seconds for which all members run before the next days are skipped."""

LAST_BACKUP, STANDBY_DIES, DRAIN, TABLE_IS_A_YEAR_OLD, TOKEN_ENDS, CERTIFICATE_ENDS = 708, 715, 716, 717, 745, 746
"""Days since the installation was made."""


class Years(Timeline):
    """Skips most of each day. Before the day `daily_from`, it skips whole months."""

    def __init__(self, daily_from):
        super().__init__()
        self._daily_from = daily_from * DAY

    def run(self, until):
        awake = 2 * AWAKE  # the world has just changed
        while until - self.now >= DAY:
            woke = self.now
            super().run(woke + awake)
            awake = AWAKE
            self.now = min(until, woke + 120 * DAY, max(woke + DAY, self._daily_from))
        super().run(until)


def time_of(day):
    return FIRST_DAY + day * DAY


def date_of(day):
    return datetime.fromtimestamp(time_of(day), UTC)


def documents_of(installation, addresses):
    """With two standbys, and with a token and a client certificate that last a little over two years."""
    for document in configuration.documents_of(installation, addresses):
        is_settings = isinstance(document, Settings)
        yield document.model_copy(update={"alerts": AlertSettings(time_zone="UTC")}) if is_settings else document
    certificate = client_fields(trustme.CA(), not_before=date_of(0), not_after=date_of(CERTIFICATE_ENDS))
    yield given.monitor("mutual", protocol="https", port=9, **certificate)
    yield given.address("backend", "127.0.0.1", monitors=["mutual"], enabled=False)
    yield given.address("standby", addresses.of["mail"], monitors=["web"])
    yield given.address("reserve")
    yield given.pool("standbys", ["standby", "reserve"])
    yield given.domain("shop.example.com", ["all", "standbys"], policy="sequence")
    times = {"created": time_of(0), "expires": time_of(TOKEN_ENDS)}
    yield Token.model_validate({"name": "beijing", "hash": "0" * 64, "role": "agent", "place": "mobile", **times})


async def keep_up(process, store):
    """What the operator's timer does, and the one thing that the operator does."""
    is_drained = False
    while True:
        process.members.upkeep.last = Upkeep(last_backup=min(time.time(), time_of(LAST_BACKUP)))
        if time.time() >= time_of(DRAIN) and not is_drained:
            drain = Override(name="reserve", state="drain", reason="new disks", since=time.time())
            await store.write([edit_of(drain)], by="the operator", why="", at=time.time())
            is_drained = True
        await asyncio.sleep(AWAKE / 2)


def without_etcd(known_nodes):
    """Simulated nodes are equals, as with etcd, whose backups no node knows of."""
    return [replace(member, role=NodeRole.REPLICA) for member in known_nodes.present()]


async def run_node(location, store, *arguments):
    """With the reminder, and with the watch over the other node."""
    process = asyncio.get_running_loop()
    async with asyncio.TaskGroup() as group:
        group.create_task(members.run_node(location, store, *arguments))
        await asyncio.sleep(0)  # the node exists now, and does not run yet
        process.node.loops.add(Reminder(process.node, partial(without_etcd, process.members)))
        group.create_task(keep_up(process, store))
        await asyncio.sleep(1)
        await ClusterWatch(process.node, process.members)._check_nodes()


def messages_of(*faults, days, daily_from):
    sources = {"asn": Source(date=f"{date_of(TABLE_IS_A_YEAR_OLD - 365):%Y-%m-%d}")}
    table = replace(configuration.line_table(), sources=sources)
    with (
        patch("tests.simulation.play.Timeline", partial(Years, daily_from)),
        patch("tests.simulation.play.documents_of", documents_of),
        patch("tests.simulation.play.run_node", run_node),
        patch("tests.simulation.members.line_table", lambda: table),
    ):
        record = play(Story(GOING_LIVE, faults, days * DAY + AWAKE))
    assert record.errors == []
    return record.messages


@pytest.mark.slow
def test_what_lasts_or_runs_out_is_told_in_time_by_one_of_two_nodes():
    messages = messages_of(stops("mail").at(STANDBY_DIES * DAY, 100 * DAY), days=730, daily_from=LAST_BACKUP)
    reminders = [message for message in messages if message.title.startswith("weekly reminder")]

    def first_day_with(text):
        return next(message.at // DAY for message in reminders if text in message.body)

    assert messages[0].at > LAST_BACKUP * DAY, "a healthy installation sends nothing"
    assert first_day_with("the last backup was made at") <= LAST_BACKUP + 8
    assert STANDBY_DIES < first_day_with("standby down") <= STANDBY_DIES + 8
    assert DRAIN < first_day_with("reserve drained") <= DRAIN + 8
    assert TABLE_IS_A_YEAR_OLD < first_day_with("the layer asn of the line table") <= TABLE_IS_A_YEAR_OLD + 8
    assert first_day_with("the token beijing expires") <= TOKEN_ENDS - 14
    assert first_day_with("the client_certificate of the monitor mutual") <= CERTIFICATE_ENDS - 14
    assert {later.at // DAY - earlier.at // DAY for earlier, later in pairwise(reminders)} == {7}
    assert {(message.node, message.type, len(message.alerts)) for message in reminders} == {("ns1", "warning", 0)}
    assert len(messages) == len(reminders) + 1, "only the standby's failure has a message of its own"


@pytest.mark.slow
@pytest.mark.parametrize(("dead", "survivor"), [("ns2", "ns1"), ("ns1", "ns2")])
def test_a_dead_node_stays_a_problem(dead, survivor):
    messages = messages_of(stops(dead).at(DAY, 300 * DAY), days=242, daily_from=241)
    assert "success" not in {message.type for message in messages}
    last = messages[-1]
    assert (last.node, last.type) == (survivor, "failure")
    assert last.at > 240 * DAY
    assert last.title.startswith("weekly reminder")
    assert f"node {dead} cannot be reached" in last.body


def test_a_node_that_hands_the_alerts_back_resolves_only_the_node_that_has_returned():
    installation = replace(GOING_LIVE, nodes=(*TWO_NODES, on("", "ns3")), agents=())
    with patch("tests.simulation.play.run_node", run_node):
        record = play(Story(installation, (stops("ns1").at(20, 100), stops("ns3").at(20, 300)), 300))
    ends = [alert.title for alert in record.alerts if "cannot be reached" in alert.title and not alert.is_failure]
    assert ends == ["resolved: node ns1 cannot be reached (node ns2)"]
