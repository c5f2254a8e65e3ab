"""The command status: at most ten lines, with what is wrong first."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from rich.console import Console

from tests.cli.conftest import Run
from tests.support.given import override
from trunkline.cli.output import Escaped
from trunkline.cli.status import duration, render
from trunkline.client import Client
from trunkline.reasons.reason import text
from trunkline.results.answers import Incident, Incidents
from trunkline.results.status import NodeStatus, ProblemStatus

WHY = text("refused")
NODE = NodeStatus(True, "answering from revision 7", WHY, False, 7, "1", {"pools": 2}, ())


def incident(number: int, **fields: Any) -> Incident:
    effect = "9 access domains affected"
    found = Incident("address", f"server-{number}", None, "down", 1e3, str(WHY), WHY, effect, WHY, 9, 0, (), ())
    return replace(found, **fields)


def printed(
    incidents: list[Incident], problems: int = 0, held: str = "", *, width: int = 80, show_all: bool = False
) -> list[str]:
    texts = (ProblemStatus("part", f"part {number} does not work", WHY, 1e3) for number in range(problems))
    node = replace(NODE, problems=tuple(texts), held=held)
    present = Incidents(len(incidents), tuple(incidents))
    terminal = Console(width=width, highlight=False, markup=False)
    with terminal.capture() as output:
        for line in render(node, present, terminal, 1130.0, show_all=show_all):
            terminal.print(Escaped(line))
    return output.get().splitlines()


def test_what_is_wrong_comes_before_the_state_of_the_node() -> None:
    assert printed([incident(1)], 1, "too much changes") == [
        "server-1 down for 2 min: refused",
        "  9 access domains affected",
        "node for 2 min: part 0 does not work",
        "brake holds changes: too much changes; see `trunkline brake`",
        "node ready; revision 7: 2 pools",
    ]
    assert printed([]) == ["no problems", "node ready; revision 7: 2 pools"]
    assert printed([incident(1, kind="pool", name="P", state="empty", since=None)])[0] == "pool P unavailable: refused"


@pytest.mark.parametrize("width", [80, 30])
def test_more_than_ten_lines_are_counted(width: int) -> None:
    many = [incident(number) for number in range(20)]
    lines = printed(many, 20, width=width)
    assert len(lines) <= 10
    assert lines[0].startswith("server-0 down")
    assert any(line.startswith("node for 2 min") for line in lines)
    shown = sum(line.startswith(("server-", "node for")) for line in lines)
    assert f"… and {40 - shown} more problems: trunkline status --all" in " ".join(lines).replace("  ", " ")
    assert sum(line.startswith("server-") for line in printed(many, show_all=True)) == 20


@pytest.mark.parametrize(
    ("seconds", "shown"), [(-1, "0 s"), (59, "59 s"), (61, "1 min"), (7300, "2 h"), (2e5, "2 days")]
)
def test_a_duration_has_one_unit(seconds: float, shown: str) -> None:
    assert duration(seconds) == shown


@pytest.mark.usefixtures("tutorial")
def test_a_drained_server_is_an_incident_until_the_drain_ends(run: Run, gtm: Client) -> None:
    gtm.put(override("server-unicom", "drain", "new disks"))
    ended = run("status")
    assert ended.exit_code == 0
    assert "server-unicom draining for" in ended.stdout
    assert "clients on unicom now get server-mobile" in ended.stdout
    printed = json.loads(run("status", "--json").stdout)
    assert [(incident["name"], incident["reason"]["why"]) for incident in printed["incidents"]] == [
        ("server-unicom", "new disks")
    ]
    gtm.delete("override", "server-unicom")
    assert run("status").stdout.splitlines()[0] == "no problems"
