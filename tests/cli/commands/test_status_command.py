"""The command status: the worst problem first, and an exit code for scripts."""

import json
from dataclasses import replace

import pytest
from rich.console import Console
from rich.text import Text

from tests.cli.conftest import Run
from tests.support.given import domain, override
from trunkline.cli import session
from trunkline.cli.commands.status import render
from trunkline.cli.output import Escaped
from trunkline.client import Client
from trunkline.reasons.reason import Reason, text
from trunkline.results.problem_kinds import DRAIN, FAILOVER, FLAPPING, OUTAGE, Kind
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.results.status import NodeStatus

WHY = text("refused")
NODE = NodeStatus(True, "answering from revision 7", WHY, False, 7, "1", {"pools": 2}, ())


def problems(kind: Kind, count: int) -> list[ListedProblem]:
    return [kind.problem(str(number), text(f"{kind.name} {number}"), WHY, since=1e3) for number in range(count)]


def printed(rows: list[ListedProblem], headline: str = "", *, width: int = 80, show_all: bool = False) -> list[str]:
    listed = ProblemList(len(rows), tuple(rows), headline=headline)
    terminal = Console(width=width, highlight=False, markup=False)
    with terminal.capture() as output:
        for line in render(NODE, listed, terminal, 1130.0, show_all=show_all):
            terminal.print(Escaped(line))
    return output.get().splitlines()


def test_the_headline_and_the_problems_come_before_the_state_of_the_node() -> None:
    assert printed([*problems(OUTAGE, 1), *problems(DRAIN, 1)], "19 names are down") == [
        "19 names are down",
        "critical  outage 0; this began 2 min 10 s ago",
        "planned   drain 0; this began 2 min 10 s ago",
        "node ready; revision 7: 2 pools",
    ]
    assert printed([]) == ["no problems", "node ready; revision 7: 2 pools"]
    assert printed(problems(DRAIN, 1), show_all=True)[1].strip() == "refused"


def test_a_cause_is_printed_if_the_summary_does_not_name_it() -> None:
    down = Reason("servers_down", servers="a, b")
    summary = Reason("failed_over", cause=down, count=2)
    row = replace(FAILOVER.problem("a", summary, cause=down), incident="20300101-000000")
    assert len(printed([row])) == 2
    assert printed([replace(row, cause="192.0.2.1 fails", cause_reason=WHY)])[1].strip() == "cause: 192.0.2.1 fails"


def test_the_age_of_flapping_is_not_printed_after_its_latest_failover() -> None:
    assert printed(problems(FLAPPING, 1))[0] == "warning   flapping 0"


@pytest.mark.parametrize("width", [80, 30])
def test_more_than_ten_lines_are_counted(width: int) -> None:
    many = problems(FAILOVER, 20)
    lines = printed(many, width=width)
    shown = sum(line.startswith("warning") for line in lines)
    assert shown
    assert len(lines) <= 10
    assert f"… and {20 - shown} more problems: trunkline status --all" in " ".join(" ".join(lines).split())
    assert sum(line.startswith("warning") for line in printed(many, show_all=True)) == 20


def test_critical_problems_are_never_left_out() -> None:
    lines = printed([*problems(OUTAGE, 15), *problems(FAILOVER, 2)])
    assert sum(line.startswith("critical") for line in lines) == 15
    assert lines[15] == "… and 2 more problems: trunkline status --all"


@pytest.mark.usefixtures("tutorial")
def test_a_drained_server_is_an_incident_until_the_drain_ends(run: Run, gtm: Client) -> None:
    gtm.put(override("server-unicom", "drain", "new disks"))
    ended = run("status")
    assert ended.exit_code == 0
    assert "server-unicom drained (new disks" in ended.stdout
    assert "1 name moved to server-mobile" in " ".join(ended.stdout.split())
    assert run("status", "--check").exit_code == 0
    printed = json.loads(run("status", "--json").stdout)
    assert [(incident["name"], incident["reason"]["why"]) for incident in printed["incidents"]] == [
        ("server-unicom", "new disks")
    ]
    gtm.delete("override", "server-unicom")
    assert run("status").stdout.splitlines()[0] == "no problems"


@pytest.mark.usefixtures("tutorial")
def test_only_check_fails_if_a_drain_causes_an_outage(run: Run, gtm: Client) -> None:
    gtm.apply([domain("only.example.com", ["Unicom"]), override("server-unicom", "drain", "new disks")])
    plain = run("status")
    assert (plain.exit_code, plain.stdout.splitlines()[0]) == (0, "only.example.com is down")
    assert run("status", "--check").exit_code == 11
    checked = run("status", "--check", "--json")
    assert (checked.exit_code, json.loads(checked.stdout)["problem_list"]["kinds"]) == (11, {"outage": 1})
    assert run("status", "--check", "--watch").exit_code == 2
    assert run("show", "addresses").stdout.split("server-")[1].startswith("unicom")


def test_a_piped_line_is_not_wrapped_so_that_a_command_in_it_can_be_copied(
    gtm: Client, capsys: pytest.CaptureFixture[str]
) -> None:
    line = "a long problem " * 10 + "`trunkline set monitor web follow_redirects=true`"
    session.Session(gtm, session.terminal(), as_json=False).print(None, [Text(line)])
    assert capsys.readouterr().out.splitlines()[-1] == line
