"""A node with too little CPU time. After a pause it refuses reports, and their senders then repeat all of them."""

import asyncio

from tests.simulation.installation import Installation
from tests.simulation.play import play
from tests.simulation.story import Story, freezes
from tests.simulation.written_stories import AGENTS, TWO_NODES
from trunkline.checks.agent_protocol import CheckReport

SECONDS_PER_REPORT = 0.9
"""The node can read the six reports of each interval, but all at once take as long as a pause."""


def test_repeated_reports_do_not_keep_a_slow_node_overloaded(monkeypatch):
    read = CheckReport.report

    def read_slowly(*arguments):
        asyncio.get_running_loop().work_for(SECONDS_PER_REPORT)
        return read(*arguments)

    monkeypatch.setattr(CheckReport, "report", read_slowly)
    installation = Installation(TWO_NODES[:1], AGENTS[:1], within=90, second_monitor="all_ok")
    log = []
    play(Story(installation, (freezes("ns1").at(30, 20),), 150), log.append)
    troubles = [float(line.split()[0]) for line in log if "was paused" in line or "cannot be reached" in line]
    assert 50 <= max(troubles) < 80, "\n".join(log)
