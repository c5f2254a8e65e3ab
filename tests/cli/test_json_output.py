"""With --json, every command prints JSON and nothing else to standard output."""

import json
from pathlib import Path
from typing import Any

import pytest
import typer

from tests.cli.conftest import Run
from tests.support.generated_files import write_xdb
from tests.support.given import domain, override
from trunkline.cli.errors import TEST_FAILED
from trunkline.client import Client
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.silence import Silence

NOBODY = ContactGroup.model_validate({"name": "nobody", "channels": [{"url": "json://127.0.0.1:1/"}]})
"""Nothing listens at its URL."""

TYPED = [
    "apply gtm.yaml",
    "plan gtm.yaml",
    "show",
    "show zones",
    "show pools",
    "show pool Mobile",
    "show access-domain gtm.example.com",
    "probe gtm.example.com",
    "probe gtm.example.com --line mobile --line telecom",
    "explain www.example.com --from 221.130.33.52",
    "set pool Mobile remark=new",
    "server list",
    "server add mobile-2 127.1.1.2 --beside server-mobile",
    "server set server-mobile 127.1.1.2",
    "server remove server-mobile",
    "show server server-mobile",
    "enable gtm.example.com",
    "disable address server-mobile",
    "override server-mobile down --reason spring-cleaning",
    "drain server-mobile --reason new-disks --for 2h",
    "drain server-mobile --dry-run",
    "silence server-mobile --reason known --for 2h",
    "unsilence server-unicom",
    "undrain server-unicom",
    "fail-back db.example.com --to Telecom",
    "share --pools-of gtm.example.com",
    "unshare shop.example.com",
    "brake",
    "cookies",
    "cookies rotate --reason spring-cleaning",
    "show pool Mobile --references",
    "show --summary",
    "status",
    "doctor --quick",
    "healthcheck",
    "nodes list",
    "simulate --line telecom",
    "simulate --each",
    "rollback 1 --dry-run",
    "undo LAST --dry-run",
    "show pools --contains mobile",
    "log incidents",
    "log events",
    "log alerts",
    "log notifications",
    "log answers --since 1h",
    "log health --key server-mobile",
    "log tables",
    "zone check example.com --parent 127.0.0.1 --resolver 127.0.0.1 --port PORT",
    "zone dnssec example.com --parent 127.0.0.1 --resolver 127.0.0.1 --port PORT",
    "alerts test nobody",
    "delete monitor web",
    "rename address server-mobile server-cm --dry-run",
    "log history",
    "log history pool Mobile",
    "lines tree",
    "lines tree mobile",
    "lines show 202.96.128.86",
    "lines coverage mobile",
    "lines test",
    "lines layers",
    "lines import list.txt --line unicom",
    "lines update --from-file networks.txt --dry-run",
    "lines fetch-provinces --from-file provinces.xdb --dry-run",
    "lines rebuild --dry-run",
    "lines divide au --dry-run",
    "lines diff previous current",
    "lines compare list.txt --line unicom",
    "lines rollback",
    "lines remove list --dry-run",
    "export",
    "token create carol --role viewer",
    "token list",
    "token revoke carol",
    "token whoami",
]


ELSEWHERE = {"nodes remove", "nodes promote", "drill", "zone delete-dynamic", "zone retransfer", "login", "logout"}
"""Commands that need several nodes, a primary server or an identity provider, or are in test_drill.py and
test_operations.py."""

NEED_HTTPS = {"nodes authority", "invite node", "invite agent"}
"""These are in tests/stories/test_own_authority.py and test_joining.py."""


@pytest.fixture
def run_json(run: Run, tutorial: None) -> Any:
    Path("gtm.yaml").write_text("addresses: [{name: b, endpoint: 192.0.2.2}]")

    def read(typed: str) -> Any:
        ended = run(*typed.split(), "--json")
        failing = (
            "doctor",
            "zone check",
            "alerts test",
            "lines update",
        )  # no server gives what they ask for; and the update lacks all other networks
        code = TEST_FAILED if typed.startswith(failing) else 0
        assert ended.exit_code == code, ended.output
        return json.loads(ended.stdout)

    return read


@pytest.mark.slow_cases
@pytest.mark.parametrize("typed", [typed for typed in TYPED if not typed.startswith(("token", "log", "lines"))])
def test_a_command_prints_json(run_json: Any, gtm: Client, typed: str, request: pytest.FixtureRequest) -> None:
    gtm.put(NOBODY)
    if "PORT" in typed:
        typed = typed.replace("PORT", request.getfixturevalue("refusing_port"))
    if typed.startswith("fail-back"):
        gtm.put(domain("db.example.com", ["Mobile", "Telecom"], policy="sequence", sequence_mode="manual_failback"))
        gtm.put(override("server-telecom", "up"))
    if typed.startswith("unshare"):
        gtm.set_up("custom", {"name": "shop.example.com", "pools_of": "gtm.example.com"})
        gtm.apply([override(body["name"], "up") for body in gtm.list("address").body])
    if typed.startswith(("undrain", "unsilence")):
        silence = Silence(name="server-unicom", reason="known", expires=gtm.node_time() + 3600)
        gtm.apply([override("server-unicom", "drain"), silence])
    assert run_json(typed.replace("LAST", str(gtm.documents().revision)))


@pytest.mark.slow_cases
@pytest.mark.parametrize("typed", [typed for typed in TYPED if typed.startswith("log")])
def test_logs_are_json(run_json: Any, typed: str) -> None:
    assert isinstance(run_json(typed), list)


@pytest.mark.slow
def test_line_table_commands_print_json(run_json: Any, gtm: Client) -> None:
    Path("list.txt").write_text("8.8.8.0/24\n")
    write_xdb(Path("provinces.xdb"), [("14.18.0.0", "14.18.255.255", "中国|广东省|广州市|电信|CN")])
    Path("networks.txt").write_text("8.8.8.0/24 telecom\n")
    for typed in (typed for typed in TYPED if typed.startswith("lines")):
        if typed == "lines remove list --dry-run":
            gtm.json("POST", "/v1/line_table/rollback")
        assert run_json(typed), typed
    gtm.json("POST", "/v1/line_table/rollback")


def test_token_commands_print_json(run_json: Any) -> None:
    assert run_json("token create carol --role viewer")["secret"]
    assert ("carol", "viewer") in {(one["name"], one["role"]) for one in run_json("token list")}
    assert run_json("token revoke carol") == {"revoked": "carol"}
    token = run_json("token whoami")
    assert "DELETE /tokens/{name}" in token.pop("permissions")["routes"]
    assert (token.pop("token_name"), token.pop("issuer")) == ("", "")
    assert token == {"name": "local", "role": "admin", "expires": None, "place": None, "teams": []}


def test_every_command_is_covered(cli: typer.Typer) -> None:
    commands = typer.main.get_command(cli).commands  # type: ignore[attr-defined]
    listed = {name: getattr(command, "commands", {}) for name, command in commands.items() if not command.hidden}
    subcommands = {f"{name} {below}" for name, group in listed.items() for below in group if not group[below].hidden}
    tried = {" ".join(typed.split()[:2]) if listed[typed.split()[0]] else typed.split()[0] for typed in TYPED}
    without_group = {name for name, group in listed.items() if not group}
    untried = {one for one in (subcommands | without_group) - tried if not one.startswith("scenario ")}
    assert untried - NEED_HTTPS - {"version"} == ELSEWHERE


def test_an_explanation_in_json_has_every_step(run_json: Any) -> None:
    printed = run_json("explain www.example.com --from 221.130.33.52")
    assert (printed["line"], printed["answer"]) == ("mobile", ["127.1.1.1"])
    assert printed["chain"] == ["www.example.com", "gtm.example.com"]
    assert [pool["name"] for pool in printed["pools"] if pool["chosen"]] == ["Mobile"]
