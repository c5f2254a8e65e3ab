"""`trunkline scenario`: listed, explained, written as YAML or set up, with options made from the parameters."""

import json
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from trunkline.client import Client
from trunkline.scenarios.presets import SCENARIOS

TYPED = [code.replace("_", "-") for code in SCENARIOS]
WWW = ["www.example.com", "--zone", "example.com"]
STANDBY = ["scenario", "active-standby", *WWW, "--primary", "127.1.1.1", "--standby", "127.2.2.2"]


def test_they_are_listed_with_a_line_each(run: Run) -> None:
    listed = run("scenario", COLUMNS="160")
    assert listed.exit_code == 0
    assert [name for name in TYPED if f" {name} " not in listed.stdout] == []
    assert "Monitor and alert without switching traffic." in listed.stdout


@pytest.mark.parametrize("code", SCENARIOS)
def test_help_shows_an_option_for_every_parameter(run: Run, code: str) -> None:
    shown = run("scenario", code.replace("_", "-"), "--help", COLUMNS="200").stdout
    fields = SCENARIOS[code].model_fields.keys() - {"name", "more_names", "password"}
    assert "--password" not in shown
    options = [f"--{field.replace('_', '-')}" for field in fields]
    options = ["--site" if option == "--sites" else option for option in options]
    assert [option for option in options if f"{option} " not in shown.replace(",", " ")] == []


@pytest.mark.parametrize("name", TYPED)
def test_each_scenario_is_created_by_one_command(run: Run, gtm: Client, name: str) -> None:
    done = run("scenario", name, "--enable")
    assert done.exit_code == 0, done.output
    assert "+ access domain gtm.example.com/A" in done.stdout
    assert "next: to use it for a name that is hosted elsewhere, add a record to its zone" in done.stdout
    assert gtm.get("access_domain", "gtm.example.com/A").body["enabled"]


def test_options_become_parameters(run: Run, gtm: Client) -> None:
    options = "--port 8080 --ttl 30 --sequence-mode non_preemptive --judgement all_ok --timeout 0.5 --interval 1"
    assert run(*STANDBY, "--standby", "127.2.2.3,127.2.2.4", *options.split()).exit_code == 0
    monitor = gtm.get("monitor", "www check").body
    assert (monitor["port"], monitor["timeout"], monitor["interval"]) == (8080, 0.5, 1)
    domain = gtm.get("access_domain", "www.example.com/A").body
    assert (domain["ttl"], domain["sequence_mode"], domain["enabled"]) == (30, "non_preemptive", False)
    pool = gtm.get("pool", "www Backup-DC").body
    assert (pool["judgement"], len(pool["addresses"])) == ("all_ok", 3)


def test_within_sets_the_checks_and_the_ttl(run: Run, gtm: Client) -> None:
    assert run(*STANDBY, "--within", "30s").exit_code == 0
    monitor = gtm.get("monitor", "www check").body
    assert (monitor["interval"], monitor["retry_interval"], monitor["host"]) == (5, 1, "www.example.com")
    assert gtm.get("access_domain", "www.example.com/A").body["ttl"] == 15


@pytest.mark.parametrize(("options", "mark"), [((), "note:"), (("--dry-run",), "#")])
def test_the_promise_and_its_price_are_printed(run: Run, options: tuple[str, ...], mark: str) -> None:
    run(*STANDBY)
    shop = "scenario multi-isp shop.example.com --mobile 127.1.1.1 --unicom 127.3.3.3 --within 30s"
    printed = run(*shop.split(), *options, COLUMNS="300").stdout
    assert f"{mark} users move within 29 s" in printed
    assert "all checks together cost" in printed
    assert "checks ask for shop.example.com" in printed


def test_the_records_for_the_provider_are_printed(run: Run) -> None:
    zone = "--zone gtm.example.com --nameserver-addresses 192.0.2.53"
    first = run(*f"scenario multi-isp www.gtm.example.com {zone} --mobile 127.1.1.1".split())
    assert first.stdout.splitlines()[-3:] == [
        "  gtm.example.com. NS ns1.gtm.example.com.",
        "  ns1.gtm.example.com. A 192.0.2.53",
        "  www.example.com. CNAME www.gtm.example.com.",
    ]
    second = run("scenario", "custom", "shop.gtm.example.com", "--dry-run")
    assert "provider:\n#   shop.example.com. CNAME shop.gtm.example.com.\n" in second.stdout


def test_checks_without_failover_promise_nothing(run: Run) -> None:
    assert "note: no failover" in run("scenario", "health-check-only", "--within", "30s").stdout


def test_each_data_centre_is_an_option_and_weights_are_a_list(run: Run, gtm: Client) -> None:
    centres = ["--centres", "127.1.1.1,127.1.1.2", "--centres", "127.2.2.2"]
    assert run("scenario", "active-active", *WWW, *centres, "--weights", "3,1").exit_code == 0
    domain = gtm.get("access_domain", "www.example.com/A").body
    assert [(pool["pool"], pool["weight"]) for pool in domain["pools"]] == [("www DC-1", 3), ("www DC-2", 1)]
    assert len(gtm.get("pool", "www DC-1").body["addresses"]) == 2


@pytest.mark.slow_cases
@pytest.mark.parametrize("name", TYPED)
def test_a_dry_run_writes_yaml_that_apply_takes(run: Run, gtm: Client, name: str) -> None:
    shown = run("scenario", name, "--dry-run")
    assert shown.exit_code == 0, shown.output
    assert gtm.list("access_domain").body == []
    Path("gtm.yaml").write_text(shown.stdout)
    assert run("apply", "gtm.yaml").exit_code == 0
    assert run("scenario", name).exit_code == 3


def test_as_json_the_documents_come_with_what_was_done(run: Run) -> None:
    printed = json.loads(run(*STANDBY, "--json").stdout)
    assert {change["what"] for change in printed["applied"]["documents"]} == {"created"}
    assert printed["documents"]["access_domains"][0]["name"] == "www.example.com"
    assert json.loads(run("scenario", "custom", "b.example.com", "--dry-run", "--json").stdout)["applied"] is None


@pytest.mark.parametrize(
    ("typed", "code", "output"),
    [
        ("active-standby www.example.com", 3, "primary is missing: with a name, primary and standby are required"),
        ("custom www.gtm.example.com", 3, "create one with --zone gtm.example.com"),
        ("multi-isp a.example.com --mobile 127.1.1.1", 3, "a.gtm.example.com with --zone gtm.example.com --host a.ex"),
        ("custom example.com", 3, "move the whole domain with `trunkline import`"),
        ("active-active --weights 1,x", 2, "'x' is not a whole number"),
        ("active-active --within 5s", 3, "choose 10s or more"),
        ("active-active --within 30s --ttl 60", 3, "with ttl 60, users move within 74 s, not 30 s"),
        ("active-passive", 2, "No such command 'active-passive'"),
    ],
)
def test_invalid_options_are_refused_with_a_remedy(run: Run, typed: str, code: int, output: str) -> None:
    ended = run("scenario", *typed.split(), COLUMNS="200")
    assert ended.exit_code == code, ended.output
    assert output in ended.stderr
