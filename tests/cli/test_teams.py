"""Teams on the command line."""

import json
from pathlib import Path

from tests.cli.conftest import Run
from tests.support.given import records
from trunkline.client import Client


def test_a_team_is_shown_and_survives_an_export(run: Run) -> None:
    Path("teams.yaml").write_text("teams: [{name: shop, names: [shop.example.com]}]")
    Path("shop.yaml").write_text(
        "addresses: [{name: web, endpoint: 192.0.2.1}]\nmonitors: [{name: ping, protocol: ping}]"
    )
    assert run("apply", "teams.yaml").exit_code == 0
    secret = run("token", "create", "ann", "--role", "operator", "--team", "shop").stdout.strip()
    assert "operator in team shop" in run("token", "whoami", TRUNKLINE_TOKEN=secret).stdout
    assert run("apply", "shop.yaml", TRUNKLINE_TOKEN=secret).exit_code == 0
    assert run("delete", "team", "shop", "--yes", TRUNKLINE_TOKEN=secret).exit_code == 12
    assert run("token", "revoke", "ann").exit_code == 0

    exported = run("export").stdout
    Path("all.yaml").write_text(exported)
    assert run("apply", "teams.yaml", "--prune", "--yes").exit_code == 0
    assert run("apply", "all.yaml").exit_code == 0
    assert run("export").stdout == exported
    assert "web (team shop)" in run("show", "addresses", "--team", "shop").stdout
    assert "ping (team shop)" in run("show", "monitors").stdout
    assert "shop.example.com" in run("show", "teams").stdout


def file_of(team: str, *ips: str) -> str:
    servers = [{"name": f"{team}-{number}", "endpoint": ip} for number, ip in enumerate(ips, 1)]
    sections = {
        "addresses": servers,
        "pools": [{"name": team, "addresses": [server["name"] for server in servers]}],
        "access_domains": [{"name": f"www.{team}.example.com", "enabled": True, "pools": [team]}],
        "zones": [{"name": "example.com", "records": [records(team, "MX", "10 mail.example.net.")]}],
    }
    return json.dumps(sections)


def test_two_teams_work_side_by_side(run: Run, gtm: Client) -> None:
    teams = [{"name": team, "names": [f"{team}.example.com"]} for team in ("shop", "video")]
    zone = {"name": "example.com", "records": [records("@", "NS", "ns1.example.net.")], "watch_delegation": False}
    Path("platform.yaml").write_text(json.dumps({"teams": teams, "zones": [zone]}))
    Path("shop.yaml").write_text(file_of("shop", "192.0.2.1"))
    Path("video.yaml").write_text(file_of("video", "192.0.2.1", "192.0.2.2"))
    assert run("apply", "platform.yaml").exit_code == 0
    secrets = {
        team: run("token", "create", team, "--role", "operator", "--team", team).stdout.strip()
        for team in ("shop", "video")
    }

    def run_as(team: str, *arguments: str) -> str:
        result = run(*arguments, TRUNKLINE_TOKEN=secrets[team], TZ="UTC", COLUMNS="200")
        assert result.exit_code == 0, result.output
        return result.output

    for team in secrets:
        run_as(team, "apply", f"{team}.yaml", "--team", team, "--prune")
    assert "the team shop loses the records shop.example.com MX" in run("plan", "platform.yaml").output
    assert run("plan", "platform.yaml", "--team", "", "--detailed-exitcode").exit_code == 0
    part = run("export", "--team", "shop").stdout
    assert ("video" in part, "watch_delegation" in part) == (False, False)

    run_as("shop", "drain", "shop-1", "--reason", "patches", "--at", "2090-01-01T02:00Z", "--for", "2h", "--yes")
    overlapping = "--at", "2090-01-01T03:00Z", "--for", "2h", "--refuse-harm"
    assert "shop-1" in run_as("video", "drain", "video-2", "--reason", "disks", *overlapping)

    assert "only the addresses of your team, not shop-1" in run_as("video", "drain", "192.0.2.1", "--reason", "disks")
    assert [body["name"] for body in gtm.list("override").body] == ["video-1"]

    run_as("shop", "undrain", "shop-1", "--planned")
    Path("none.yaml").write_text("zones: [{name: example.com, records: []}]")
    run_as("shop", "apply", "none.yaml", "--team", "shop", "--accept-loss", "shop.example.com")
    assert {body["name"] for body in gtm.get("zone", "example.com").body["records"]} == {"@", "video"}
