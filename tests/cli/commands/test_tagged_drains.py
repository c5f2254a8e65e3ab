"""A drain with a tag stands beside the other reasons for which a server is out, and ends only itself."""

import time

import pytest

from tests.cli.conftest import Run
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.maintenance import Maintenance

pytestmark = pytest.mark.usefixtures("tutorial")

SERVER = "server-mobile"
DEPLOY = "drain --reason deploy --tag ci"
DEPLOYED = "undrain --tag ci"


def reasons(gtm: Client) -> list[str]:
    """Why the server is out; the reason that lasts longest comes first."""
    (status,) = gtm.statuses("address", contains=SERVER)
    override = status.override
    assert status.available == (override is None or override.state == "up")
    return [override.reason, *(other.reason for other in override.others)] if override else []


def type_all(run: Run, *commands: str) -> None:
    for command in commands:
        name, *options = command.split()
        result = run(name, SERVER, *options)
        assert result.exit_code == 0, result.output


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        (["drain --reason disk", DEPLOY, DEPLOYED], ["disk"]),
        (["drain --reason disk", f"{DEPLOY} --for 5m"], ["disk", "deploy"]),
        ([DEPLOY, "drain --reason disk --for 1h"], ["deploy", "disk"]),
        ([DEPLOY, "drain --reason disk --for 1h", DEPLOYED], ["disk"]),
        (["override down --reason disk", DEPLOY, DEPLOYED], ["disk"]),
        ([DEPLOY, "override down --reason disk", DEPLOYED], ["disk"]),
        ([DEPLOY, "drain --reason backup --tag cron", "undrain --tag cron"], ["deploy"]),
        ([DEPLOY, DEPLOY, DEPLOYED], []),
        (["drain --reason disk", DEPLOY, "undrain"], []),
        ([DEPLOY, "override up --reason needed"], ["needed"]),
        (["drain --reason disk", "drain --reason shorter --for 5m"], ["shorter"]),
    ],
)
def test_a_server_stays_out_while_any_reason_lasts(
    run: Run, gtm: Client, commands: list[str], expected: list[str]
) -> None:
    type_all(run, *commands)
    assert reasons(gtm) == expected


@pytest.mark.slow
def test_the_other_drain_keeps_its_author_and_end_and_is_shown(run: Run, gtm: Client) -> None:
    type_all(run, "drain --reason disk --for 1h")
    before = gtm.get("override", SERVER).body
    result = run(*DEPLOY.split(), SERVER)
    assert f"trunkline undrain --tag ci {SERVER}" in result.stdout
    assert "also drained by local until" in result.stdout
    assert "replaces" not in result.stderr
    assert "also drained by local" in run("show", "addresses", COLUMNS="400").stdout
    assert "is still not available" in run(*DEPLOYED.split(), SERVER).stdout
    assert gtm.get("override", SERVER).body == before


def test_a_tag_without_a_drain_ends_nothing(run: Run, gtm: Client) -> None:
    type_all(run, "drain --reason disk")
    assert run(*DEPLOYED.split(), SERVER).exit_code == 4
    for options in (["--tag", ""], ["--tag", "ci", "--planned"]):
        assert run("undrain", SERVER, *options).exit_code in (2, 3)
    assert run(*DEPLOY.split(), SERVER, "--at", "02:00", "--for", "1h").exit_code == 2
    assert reasons(gtm) == ["disk"]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("command", "expected"), [(DEPLOYED, ["backup"]), ("undrain --series", ["deploy"])])
def test_maintenance_that_starts_during_a_deployment_is_a_reason_of_its_own(
    run: Run, gtm: Client, command: str, expected: list[str]
) -> None:
    type_all(run, DEPLOY)
    times = {"starts": time.time() - 1, "ends": time.time() + 3600, "repeat": "daily", "time_zone": "UTC"}
    gtm.put(Maintenance.model_validate({"name": SERVER, "reason": "backup", **times}))
    eventually(lambda: reasons(gtm) == ["deploy", "backup"])
    type_all(run, command)
    assert reasons(gtm) == expected


def test_undoing_a_tagged_drain_restores_the_other(run: Run, gtm: Client) -> None:
    type_all(run, "drain --reason disk --for 1h", DEPLOY)
    gtm.undo(gtm.get("override", SERVER).revision)
    assert reasons(gtm) == ["disk"]
