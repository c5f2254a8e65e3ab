"""The systemd units in the package."""

import configparser
import re
import shlex
import shutil
import sys
from pathlib import Path
from string import Template

import pytest
import typer

from tests.support.systemd import complaints_about
from trunkline.__main__ import command_line
from trunkline.serve.options import AUTO, read_dns

UNIT = Path(__file__).parents[2] / "packaging" / "trunkline.service"
AGENT_UNIT = UNIT.with_name("trunkline-agent.service")
BACKUP_UNIT = UNIT.with_name("trunkline-backup.service")


def service(unit: Path = UNIT) -> dict[str, str]:
    """The settings of the service. A repeated setting has its first value."""
    parser = configparser.RawConfigParser(strict=False)
    parser.optionxform = str  # type: ignore[assignment, method-assign]  # the letters' case counts
    parser.read(unit)
    return dict(parser["Service"])


def test_its_command_line_is_valid() -> None:
    serve = typer.main.get_command(command_line()).commands["serve"]  # type: ignore[attr-defined]
    options = re.search(r'^Environment="OPTIONS=(.*)"$', UNIT.read_text(), re.MULTILINE)
    assert options
    program, command, *arguments = shlex.split(service()["ExecStart"].replace("$OPTIONS", options[1]))
    assert (Path(program).name, command) == ("trunkline", "serve")
    found = serve.make_context("serve", arguments).params
    assert read_dns(found["dns"]) == ((AUTO, 53),)
    assert found["state"] == Path("${STATE_DIRECTORY}")


def test_the_command_line_of_the_daily_backup_is_valid() -> None:
    backup = typer.main.get_command(command_line()).commands["backup"]  # type: ignore[attr-defined]
    unit = service(BACKUP_UNIT)
    variables = dict(assignment.split("=") for assignment in unit["Environment"].split())
    _, _, *arguments = shlex.split(Template(unit["ExecStart"]).safe_substitute(variables))
    parameters = backup.make_context("backup", arguments).params
    assert (f"-{parameters['file']}", parameters["keep"]) == (unit["ReadWritePaths"], 14)


def test_systemd_is_notified_and_reloads_with_sighup() -> None:
    unit = service()
    assert (unit["Type"], unit["NotifyAccess"]) == ("notify", "main")
    assert unit["ExecReload"].endswith(" -HUP $MAINPID")


def test_it_has_only_the_privilege_for_low_ports() -> None:
    unit = service()
    assert unit["AmbientCapabilities"] == unit["CapabilityBoundingSet"] == "CAP_NET_BIND_SERVICE"
    assert (unit["NoNewPrivileges"], unit["User"]) == ("yes", "trunkline")


def test_the_agent_is_confined_like_the_node_and_has_no_privilege() -> None:
    def confinement(unit: Path) -> list[str]:
        pattern = r"^(?:Protect|Private|Restrict|SystemCall|NoNew|Lock|Memory|Remove|User|Group|UMask|State).*"
        return re.findall(pattern, unit.read_text(), re.MULTILINE)

    assert confinement(AGENT_UNIT) == confinement(UNIT) != []
    assert service(AGENT_UNIT)["CapabilityBoundingSet"] == ""


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="there is no systemd here")
@pytest.mark.parametrize(("unit", "drop_in"), [(UNIT, ""), (UNIT, "trunkline-xdp.conf"), (AGENT_UNIT, "")])
def test_systemd_accepts_it(tmp_path: Path, unit: Path, drop_in: str) -> None:
    copy = tmp_path / unit.name
    copy.write_text(re.sub(r"/opt/trunkline/bin/trunkline", sys.executable, unit.read_text()))
    if drop_in:
        (folder := tmp_path / f"{UNIT.name}.d").mkdir()
        shutil.copy(UNIT.with_name(drop_in), folder)
    assert complaints_about(copy) == []


def test_the_service_starts_the_daily_backup() -> None:
    lines = (Path(__file__).parents[2] / "packaging/trunkline.service").read_text().splitlines()
    assert any(line.startswith("Wants=") and "trunkline-backup.timer" in line.split() for line in lines)
