"""What an operator in a hurry types: `log` and `undo` alone, `--state down`, an IP address; and times with zones."""

import json
import re
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.waiting import eventually
from trunkline.cli import session
from trunkline.cli.output import format_time, time_cell, time_column
from trunkline.client import Client, user_writes
from trunkline.documents.pool import Address
from trunkline.node.storage.store_session import SYSTEM_USER

WINTER = datetime(2030, 1, 15, 12, tzinfo=UTC).timestamp()
SUMMER = datetime(2030, 7, 15, 12, tzinfo=UTC).timestamp()

SetZone = Callable[[str], None]


@pytest.fixture
def set_zone() -> Iterator[SetZone]:
    """A function that sets the local time zone until the test ends."""
    with pytest.MonkeyPatch.context() as patch:

        def set_to(zone: str) -> None:
            patch.setenv("TZ", zone)
            time.tzset()

        yield set_to
    time.tzset()


@pytest.mark.parametrize(
    ("zone", "expected"),
    [("UTC0", "12:00:00 UTC"), ("CST-8", "20:00:00 UTC+8"), ("NST3:30", "08:30:00 UTC-3:30")],
)
def test_a_time_has_its_zone(set_zone: SetZone, zone: str, expected: str) -> None:
    set_zone(zone)
    assert format_time(WINTER) == f"2030-01-15 {expected}"


def test_a_cell_has_a_zone_only_if_its_heading_has_another(set_zone: SetZone) -> None:
    set_zone("CET-1CEST,M3.5.0,M10.5.0/3")
    expected = {
        "since (UTC+1)": ["2030-01-15 13:00:00", "2030-07-15 14:00:00 UTC+2"],
        "since (UTC+2)": ["2030-01-15 13:00:00 UTC+1", "2030-07-15 14:00:00"],
    }
    assert [time_cell(WINTER), time_cell(SUMMER)] == expected[time_column("since")]


@pytest.mark.slow
@pytest.mark.usefixtures("tutorial")
def test_every_printed_time_has_a_zone_beside_or_above_it(
    run: Run, set_zone: SetZone, monkeypatch: pytest.MonkeyPatch
) -> None:
    set_zone("CST-8")
    # Long names that other tests have left in the logs would wrap a cell between a time and its zone.
    monkeypatch.setattr(session, "NON_TERMINAL_WIDTH", 1000)
    commands = [
        "drain server-mobile --reason disks --for 1h",
        "drain server-unicom --reason disks --at 3h --for 1h",
        "silence server-telecom --reason known --for 1h",
        *("show addresses", "show overrides", "show maintenance", "show silences", "log history", "undo"),
        *("log", "log health", "log answers", "token list"),
    ]
    for command in commands:
        if command.startswith("log "):  # the node writes these after it has responded
            eventually(lambda command=command: json.loads(run(*command.split(), "--json").stdout))
        lines = run(*command.split()).stdout.splitlines()
        times = [match for line in lines for match in re.finditer(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d( UTC)?", line)]
        assert times, command
        for match in times:
            heading = lines[0][match.start() : match.end()]
            assert match[1] or "(UTC+8)" in heading, (command, lines)


@pytest.mark.usefixtures("tutorial")
def test_log_alone_shows_all_kinds_of_events_newest_first(run: Run) -> None:
    since = datetime.now(UTC).isoformat()
    run("override", "server-mobile", "down", "--reason", "smoke in the rack")
    expected = ("(smoke in the rack)", "address server-mobile is ", "gtm.example.com/A on mobile: 127.1.1.1 → ")
    eventually(lambda: all(text in run("log", "--since", since).stdout for text in expected))
    events = json.loads(run("log", "--json", "--since", since).stdout)
    assert {event["log"] for event in events} >= {"history", "health", "answers"}
    times = [event["at"] for event in events]
    assert times == sorted(times, reverse=True)
    assert "for older events" in run("log", "-n", "1").stdout
    assert run("log", "--contains", "in no event").stdout == "no events\n"
    assert "on mobile: " in run("log", "--contains", "gtm.example").stdout
    assert run("log").exit_code == 0
    assert "notifications" in run("log", "--help").stdout


@pytest.mark.usefixtures("tutorial")
def test_undo_alone_suggests_the_last_change_and_changes_nothing(
    run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    revision = gtm.patch("pool", "Mobile", {"enabled": False}, why="new racks").revision
    gtm.create_token("cannot-be-undone", role="admin")
    gtm.revoke_token("cannot-be-undone")
    monkeypatch.setattr(user_writes, "PAGE", 2)
    result = run("undo")
    assert (result.exit_code, result.stderr) == (2, "nothing was undone: give the revision\n")
    assert re.search(rf"revision {revision} by local, at .*changed pool Mobile.*new racks", result.stdout, re.DOTALL)
    assert json.loads(run("undo", "--json").stdout)["revision"] == revision
    assert not gtm.get("pool", "Mobile").body["enabled"]
    suggestion = result.stdout.splitlines()[-1].removeprefix("to undo it: trunkline ")
    assert run(*suggestion.split()).exit_code == 0
    assert gtm.get("pool", "Mobile").body["enabled"]


def test_undo_knows_the_name_under_which_a_node_writes() -> None:
    assert user_writes.NODE_ITSELF == SYSTEM_USER


@pytest.mark.usefixtures("tutorial")
@pytest.mark.parametrize(("state", "option"), [("down", "--health down"), ("Disabled", "--disabled")])
def test_a_state_as_a_filter_is_refused_with_the_right_option(run: Run, state: str, option: str) -> None:
    result = run("show", "domains", "--state", state, COLUMNS="200")
    assert result.exit_code == 2
    assert option in " ".join(result.stderr.replace("│", "").split())
    assert run("show", "domains", *option.split()).exit_code == 0


def test_a_state_folder_may_be_named_like_a_state(run: Run, node) -> None:
    Path("down").symlink_to(node.state)
    assert run("show", "domains", "--state", "down").exit_code == 0


@pytest.mark.slow
@pytest.mark.usefixtures("tutorial")
def test_an_ip_address_means_all_addresses_that_have_it(run: Run, gtm: Client) -> None:
    gtm.apply([Address(name="twin", endpoint="127.1.1.1")])
    both = ["server-mobile", "twin"]

    def overridden() -> list[str]:
        return [body["name"] for body in gtm.list("override").body]

    # Neither has a monitor, so the simulation lists both as undetected.
    assert sorted(json.loads(run("simulate", "--address", "127.1.1.1", "--json").stdout)["unnoticed"]) == both
    steps = [
        ("drain 127.1.1.1 --reason disks", both),
        ("undrain 127.1.1.1", []),
        ("override 127.1.1.1 down --reason disks", both),
        ("override 127.1.1.1 clear", []),
    ]
    for command, expected in steps:
        result = run(*command.split())
        assert result.exit_code == 0, result.output
        assert "127.1.1.1 is the endpoint of 2 addresses, and means all of them: " in result.stderr
        assert overridden() == expected

    gtm.apply([Address(name="127.1.1.1", endpoint="127.1.1.1")])
    result = run("drain", "127.1.1.1", "--reason", "disks")
    assert "means only the address of that name, not server-mobile, twin" in result.stderr
    assert overridden() == ["127.1.1.1"]


@pytest.mark.usefixtures("tutorial")
def test_the_log_calls_a_drained_server_neither_up_nor_down(run: Run) -> None:
    since = datetime.now(UTC).isoformat()
    run("drain", "server-mobile", "--reason", "new disks")
    eventually(lambda: "address server-mobile is draining since" in run("log", "--since", since).stdout)
