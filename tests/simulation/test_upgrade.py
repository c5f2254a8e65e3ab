"""A node is upgraded while an alert about pages is open. In `saved_nodes`, such an alert has the ID of its problem."""

import pytest

from tests.simulation.saved_node import FAILURES, STARTS_AT, play_after
from tests.simulation.statements import names_of_problem, open_alerts

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("repaired_at", [STARTS_AT - 5, STARTS_AT + 60], ids=["repaired meanwhile", "repaired later"])
@pytest.mark.parametrize("name", FAILURES)
def test_the_alert_closes_on_each_channel(name, repaired_at):
    saved, stage = play_after(name, repaired_at)
    told = {channel: alerts for channel, alerts in saved["open_alerts"].items() if alerts}
    assert told
    for channel, alerts in told.items():
        messages = stage.told[channel]
        ended = {alert["id"] for message in messages for alert in message.alerts if alert["state"] == "resolved"}
        assert {alert["id"] for alert in alerts} <= ended, channel
        assert (open_alerts(messages), messages[-1].type) == ([], "success"), channel
        assert all(message.type != "success" for message in messages if message.at < repaired_at), channel
        pages = set(saved["open_pages"][channel])
        for message in stage.paged[channel]:
            pages = pages.difference(message.closes) | {message.opens} - {""}
        assert not pages, channel


@pytest.mark.parametrize("name", FAILURES)
def test_the_saved_faults_and_incidents_continue(name):
    """Three new failures would take longer than the first look."""
    lines = []
    saved, stage = play_after(name, STARTS_AT + 60, lines.append)
    assert [line for line in lines if "cannot be read" in line] == []
    first = next(look for look in stage.looks if look.listed)
    (problem,) = first.listed.problems
    assert (problem.severity, names_of_problem(problem)) == ("critical" if FAILURES[name] == "all" else "warning", {1})
    incidents = stage.looks[-1].incidents
    assert [incident.id for incident in incidents] == saved["incidents"]
    assert all(incident.ended for incident in incidents)
