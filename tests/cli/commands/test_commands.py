"""The output of each command for people."""

import json
import re
from pathlib import Path

import pytest
import yaml

from tests.cli.conftest import Run
from tests.support.given import TUTORIAL, address, addresses, domain, pool, records, zone
from trunkline.client import Client
from trunkline.documents.line import CustomLine
from trunkline.documents.reading.read import read_texts

pytestmark = pytest.mark.usefixtures("tutorial")

SERVED = {"address": "server-mobile", "lines": ["default", "cn_region_huanan"]}

OUTPUT = {
    "show": ["ready: answering from revision", "gtm.example.com/A", "server-mobile", "127.1.1.1", "available"],
    "show zones": ["example.com", "600 s"],
    "show monitors": ["web", "http", "8080", "1 s"],
    "show pool Mobile": ["name: Mobile", "address: server-mobile", "revision"],
    "probe gtm.example.com": ["mobile", "127.1.1.1", "127.2.2.2", "127.3.3.3", "60 s"],
    "probe gtm.example.com --line cn_region_huanan": ["cn_region_huanan", "60 s"],
    "explain www.example.com --from 221.130.33.52": [
        "www.example.com → gtm.example.com",
        "mobile line → Mobile → server-mobile",
        "not monitored",
        "mobile",
        "✔ Mobile",
        "not chosen",
        "127.1.1.1",
        "TTL 60 s",
    ],
    "explain gtm.example.com --from 8.8.8.8": ["✔ Global", "server-mobile", "default"],
    "explain ns1.example.com --from 8.8.8.8": ["127.0.0.1", "records of the zone example.com"],
    "explain nothing.example.com --from 8.8.8.8": ["NXDOMAIN"],
    "disable gtm.example.com": ["access domain gtm.example.com/A is disabled"],
    "enable domain gtm.example.com": ["access domain gtm.example.com/A is already enabled"],
    "disable pool Mobile --reason service": ["pool Mobile is disabled", ": in effect"],
    "override server-mobile down --reason service": ["+ override server-mobile", "1 created", "in effect"],
    "log history zone example.com": ["+ zone example.com", "local"],
    "lines tree us": ["os_namerica_us", "os_namerica › oversea › default"],
    "lines tree united": ["os_asia_ae", "os_euro_gb  United Kingdom", "os_namerica_us"],
    "lines tree": ["mobile", "China Mobile", "中国移动", "cn_mobile_guangdong"],
    "lines tree cn_mobile_guangdong": ["cn_mobile_huanan › mobile › default"],
    "rename address server-mobile beijing --dry-run": ["+ address beijing", "+ addresses.beijing", "compared with"],
    "rename pool Mobile 移动": ["- pool Mobile", "+ pools.移动", "in effect"],
    "delete domain gtm.example.com": ["- access domain gtm.example.com/A", "1 deleted; in effect"],
}


@pytest.mark.parametrize(("typed", "expected"), OUTPUT.items(), ids=OUTPUT)
def test_a_command_prints_its_result(run: Run, typed: str, expected: list[str]) -> None:
    ended = run(*typed.split())
    assert ended.exit_code == 0, ended.output
    assert [text for text in expected if text not in ended.stdout] == []
    assert [line for line in ended.stderr.splitlines() if not line.startswith("to undo it: ")] == []


def test_a_plan_shows_changed_answers(run: Run) -> None:
    Path("gtm.yaml").write_text("pools: [{name: Telecom, addresses: [server-unicom]}]")
    planned = run("plan", "gtm.yaml").stdout
    assert "~ pool Telecom\n    - addresses.server-telecom\n    + addresses.server-unicom\n" in planned
    assert ["gtm.example.com/A", "telecom", "127.2.2.2", "127.3.3.3"] in [
        row.split()[:4] for row in planned.splitlines()
    ]
    assert "127.2.2.2" in run("explain", "gtm.example.com", "--from", "202.96.128.86").stdout


def test_lines_that_match_no_client_are_marked_and_cause_a_warning(run: Run) -> None:
    Path("gtm.yaml").write_text("pools: [{name: P, addresses: [{address: server-mobile, lines: [baidu, default]}]}]")
    expected = "the line table has no addresses for baidu, so no client matches"
    assert expected in " ".join(run("plan", "gtm.yaml").stdout.split())
    tree = run("lines", "tree", "search").stdout
    assert [line for line in tree.splitlines() if "baidu" in line and "matches no client" in line]
    assert "matches no" not in run("lines", "tree", "cn_telecom_guangdong").stdout


def test_a_probe_lists_every_configured_line_with_clients(run: Run, gtm: Client) -> None:
    gtm.put(CustomLine(name="lab", networks=("2001:db8:77::/48",)))
    gtm.put(CustomLine(name="floor", networks=("198.18.0.0/16",)))
    gtm.put(CustomLine(name="whole-floor", networks=("198.18.0.0/16",)))
    gtm.patch("pool", "Mobile", {"policy": "source_nearest", "addresses": [SERVED]})
    clients = {row["line"]: row["asker"] for row in json.loads(run("probe", "www.example.com", "--json").stdout)}
    assert {"lab", "floor", "whole-floor", "cn_region_huanan", "default"} <= clients.keys()
    assert clients["lab"].startswith("2001:db8:77:")


def test_a_name_without_an_access_domain_is_explained_by_its_zone(run: Run, gtm: Client) -> None:
    gtm.put(zone("example.net", records("www", "CNAME", "cdn.example.org.")))
    output = run("explain", "www.example.net", "--from", "8.8.8.8").stdout
    assert "no access domain www.example.net/A → records of the zone example.net" in output
    assert "www.example.net → cdn.example.org" in output


def test_an_apply_does_what_the_plan_shows(run: Run) -> None:
    Path("gtm.yaml").write_text("pools: [{name: Telecom, addresses: [server-unicom]}]")
    assert run("apply", "gtm.yaml", "--reason", "a test").exit_code == 0
    assert "127.3.3.3" in run("explain", "gtm.example.com", "--from", "202.96.128.86").stdout
    assert "a test" in run("log", "history").stdout


def test_an_export_is_applied_without_a_change(run: Run) -> None:
    Path("all.yaml").write_text(run("export").stdout)
    assert run("plan", "all.yaml", "--prune", "--detailed-exitcode").exit_code == 0


def test_an_export_names_the_sections_that_the_token_may_not_read(run: Run, gtm: Client) -> None:
    secret = gtm.create_token("reader", role="viewer").secret
    ended = run("export", TRUNKLINE_TOKEN=secret)
    gtm.revoke_token("reader")
    assert ended.stderr.startswith("left out, because this token may not read them: contact_groups")
    assert ended.stdout == run("export").stdout


def test_an_export_has_the_documents_as_they_were_written(run: Run) -> None:
    exported = {(text.document.kind, text.document.key): text for text in read_texts([("all", run("export").stdout)])}
    written = read_texts([("gtm.yaml", TUTORIAL.read_text().replace(", monitors: [web]", ""))])
    assert {key: document.document for key, document in exported.items()} == {
        (entry.document.kind, entry.document.key): entry.document for entry in written
    }
    assert "addresses: [server-mobile, server-telecom, server-unicom]" in run("export").stdout


@pytest.mark.slow_cases
@pytest.mark.parametrize("remark", ["1e3", "010", "no", "~", "# not a comment", "a: b", "两行\n", "0x1f", "1_000"])
def test_an_export_quotes_text_that_yaml_takes_for_another_type(run: Run, gtm: Client, remark: str) -> None:
    gtm.put(address("odd", remark=remark))
    Path("all.yaml").write_text(run("export").stdout)
    assert run("plan", "all.yaml", "--prune", "--detailed-exitcode").exit_code == 0


def test_the_kind_is_required_if_several_documents_have_the_name(run: Run, gtm: Client) -> None:
    gtm.apply([address("twin"), pool("twin", ["twin"])])
    ended = run("disable", "twin")
    assert ended.exit_code == 2
    assert "pool twin" in ended.stderr
    assert "address twin" in ended.stderr
    assert run("disable", "pool", "twin").exit_code == 0


def test_an_override_ends_when_it_is_cleared(run: Run) -> None:
    run("override", "server-mobile", "down", "--reason", "disk swap")
    assert "forced down by local: disk swap" in run("show", "addresses").stdout
    assert run("override", "server-mobile", "clear").exit_code == 0
    assert "forced" not in run("show", "addresses").stdout


def test_the_history_of_a_document_shows_values_before_and_after(run: Run) -> None:
    run("disable", "pool", "Mobile")
    assert "enabled true → false" in run("log", "history", "pool", "Mobile").stdout
    Path("gtm.yaml").write_text("pools: [{name: Mobile, addresses: [server-unicom], remark: moved}]")
    run("apply", "gtm.yaml", "--yes")
    output = run("log", "history", "pool", "Mobile", "-n", "1").stdout
    assert "enabled false → true" in output
    assert "remark none → moved" in output
    assert "- addresses.server-mobile" in output


@pytest.mark.parametrize("type_", ["A", "AAAA"])
def test_a_deleted_document_has_a_history(run: Run, gtm: Client, type_: str) -> None:
    name = f"gone-{type_.lower()}.example.net"
    gtm.apply([zone("example.net"), domain(name, type=type_)])
    gtm.delete("access_domain", f"{name}/{type_}")
    assert f"- access domain {name}/{type_}" in run("log", "history", "domain", name).stdout


def test_a_custom_line_is_shown_with_its_networks_and_title(run: Run, gtm: Client) -> None:
    gtm.put(CustomLine(name="lab", title="The laboratory", networks=("198.18.0.0/16", "2001:db8::/48")))
    shown = run("lines", "tree", "lab").stdout
    assert "198.18.0.0/16, 2001:db8::/48" in shown
    assert [line for line in shown.splitlines() if line.count("The laboratory") > 1] == []


@pytest.mark.slow
def test_a_custom_line_is_shown_with_its_as_numbers(run: Run, gtm: Client) -> None:
    gtm.put(CustomLine(name="lab", asns=(4134, 64500)))
    shown = run("lines", "tree", "lab").stdout
    assert "AS numbers  4134, 64500" in shown
    assert "networks" not in shown


def test_a_line_is_found_by_its_alias_and_suggested_if_misspelt(run: Run) -> None:
    assert "cn_region_shaanxi  Shaanxi" in run("lines", "tree", "cn_region_shannxi").stdout
    assert "did you mean telecom?" in run("lines", "tree", "TELCOM").stderr
    assert "did you mean telecom?" in run("lines", "tree", "中国电讯").stderr


def test_only_the_secret_is_on_standard_output(run: Run, gtm: Client, node: object) -> None:
    result = run("token", "create", "dave", "--role", "viewer", "--expires", "90d")
    assert run("show", TRUNKLINE_TOKEN=result.stdout.strip()).exit_code == 0
    assert "dave" in result.stderr
    assert run("token", "revoke", "dave").exit_code == 0


def test_output_to_a_file_has_no_colours(run: Run) -> None:
    assert "\x1b" not in run("show").stdout + run("probe", "gtm.example.com").stdout


def test_documents_are_not_interpreted_as_markup(run: Run, gtm: Client) -> None:
    gtm.put(address("[red]odd :smile:"))
    assert "[red]odd :smile:" in run("show", "addresses").stdout


def test_control_characters_in_documents_are_escaped(run: Run, gtm: Client) -> None:
    gtm.put(zone("example.net", remark="\x1b[2J\u009b1Aall is well\u202e"), why="\x1b]0;hello\x07")
    for typed in ("show zones", "log history"):
        assert run(*typed.split()).stdout.replace("\n", "").isprintable()
    assert "[2J" in run("show", "zones").stdout


def test_json_and_yaml_on_a_terminal_have_no_control_characters_and_the_same_values(run: Run, gtm: Client) -> None:
    remark = "\x1b[2J\u009b1Aall is well\u202e"
    gtm.put(zone("example.net", remark=remark))
    for read, typed in ((json.loads, "show zones --json"), (yaml.safe_load, "export")):
        printed = run(*typed.split()).stdout
        assert printed.replace("\n", "").isprintable()
        parsed = read(printed)
        (zone_status,) = (
            zone for zone in (parsed if isinstance(parsed, list) else parsed["zones"]) if zone["name"] == "example.net"
        )
        assert zone_status["remark"] == remark


def test_the_overview_has_forty_rows_of_a_kind(run: Run, gtm: Client) -> None:
    gtm.apply(addresses(*(f"more-{number}" for number in range(42))))
    assert "… and 5 more: trunkline show addresses" in run("show").stdout
    assert len(run("show", "addresses").stdout.splitlines()) == 1 + 45


def test_a_changed_ttl_changes_the_answer_on_every_line(run: Run, gtm: Client) -> None:
    body = gtm.get("access_domain", "gtm.example.com/A").body | {"ttl": 30}
    typed = json.dumps({"access_domains": [body]})
    planned = run("plan", "-", typed=typed).stdout
    assert "~ access domain gtm.example.com/A: caches follow within 60 s\n    ttl 60 → 30\n" in planned
    assert "127.1.1.1 (TTL 60 s)" in planned
    assert "127.1.1.1 (TTL 30 s)" in planned
    assert "4 steered answers would change" in planned
    assert "    ttl 60 → 30\n" in run("apply", "-", typed=typed).stdout


def test_a_plan_says_that_a_new_access_domain_is_not_enabled(run: Run) -> None:
    typed = {enabled: f'access_domains: [{{name: "new.example.com", {enabled}}}]' for enabled in ("", "enabled: true")}
    planned = {enabled: run("plan", "-", typed=text).stdout for enabled, text in typed.items()}
    title = "+ access domain new.example.com/A"
    assert f"{title}: not enabled, so only records or a wildcard can answer\n" in planned[""]
    assert f"{title}: caches follow later changes within 60 s\n" in planned["enabled: true"]


def test_plans_and_documents_say_how_long_a_failover_takes(run: Run, gtm: Client) -> None:
    monitor = gtm.list("monitor").body[0] | {
        "interval": 10,
        "timeout": 5,
        "evaluation_count": 2,
        "retry_interval": None,
    }
    address = gtm.get("address", "server-mobile").body | {"monitors": [monitor["name"]]}
    typed = json.dumps({"monitors": [monitor], "addresses": [address]})
    detected = "failures are detected within 26 s"
    assert f"~ monitor {monitor['name']}: {detected}\n" in run("apply", "-", typed=typed).stdout
    assert detected in run("show", "monitor", monitor["name"]).stdout
    assert f"{detected}, caches follow within 60 s" in run("show", "domain", "gtm.example.com").stdout


def test_a_plan_of_a_zone_names_its_record_sets(run: Run, gtm: Client) -> None:
    body = gtm.get("zone", "example.com").body
    body["records"].append({"name": "mail", "type": "A", "data": ["127.9.9.9"]})
    planned = run("plan", "-", typed=json.dumps({"zones": [body]})).stdout
    assert "~ zone example.com\n    + mail.example.com A (127.9.9.9)\n" in planned
    assert "1 changed; 0 steered answers would change" in planned


def test_the_history_shows_whether_something_was_enabled_or_disabled(run: Run) -> None:
    run("disable", "pool", "Mobile")
    run("enable", "pool", "Mobile")
    enabled, disabled = re.findall(r"\b(?:en|dis)abled\b", run("log", "history", "-n", "2").stdout)
    assert (enabled, disabled) == ("enabled", "disabled")


WITH_SECRETS = """
monitors: [{name: web, protocol: http, headers: {Authorization: Bearer hunter2}}]
contact_groups: [{name: ops, channels: [{url: "json://a:hunter2@127.0.0.1:1/"}, {url: "json://127.0.0.1:1/hunter2"}]}]
zones:
- name: keyed.example
  records: [{name: "@", type: NS, data: [ns.example.net.]}]
  secondaries: ["127.0.0.1:1"]
  tsig: {name: transfer, secret: hunter2hunter2hunter2hunter2hunt}
"""


def test_secrets_are_printed_only_on_request_and_survive_an_export(run: Run) -> None:
    Path("secrets.yaml").write_text(WITH_SECRETS)
    applied = run("apply", "secrets.yaml")
    assert (applied.exit_code, "hunter2" in applied.output) == (0, False), applied.output
    shown = "monitor web", "monitors", "contact_group ops", "contact_groups", "zone keyed.example", "zones"
    for command in ("export", "log", "log history", "log history monitor web", *(f"show {what}" for what in shown)):
        for options in ((), ("--json",)):
            result = run(*command.split(), *options)
            assert (result.exit_code, "hunter2" in result.output) == (0, False), (command, options)
    whole = run("export", "--with-secrets").stdout
    assert all(secret in whole for secret in ("Bearer hunter2", "a:hunter2@", "/hunter2", "hunter2hunt"))

    hidden = run("export")
    assert "--with-secrets" in hidden.stderr
    assert run("export", "--without-secrets").output == hidden.stdout
    Path("hidden.yaml").write_text(hidden.stdout)
    assert run("apply", "--prune", "hidden.yaml").exit_code == 0
    assert run("export", "--with-secrets").stdout == whole
    run("delete", "monitor", "web")
    refused = run("apply", "hidden.yaml")
    assert (refused.exit_code, "--with-secrets" in refused.stderr) == (3, True)


def test_a_file_without_enabled_keeps_the_stored_value(run: Run, gtm: Client) -> None:
    minimal = {"name": "new.example.com", "pools": ["Mobile"]}

    def apply_file(**fields: bool) -> None:
        Path("name.yaml").write_text(json.dumps({"access_domains": [minimal | fields]}))
        assert run("apply", "name.yaml", "--yes").exit_code == 0

    def is_enabled() -> bool:
        return bool(gtm.get("access_domain", "new.example.com/A").body["enabled"])

    apply_file()
    assert not is_enabled()
    assert run("enable", "new.example.com").exit_code == 0
    apply_file()  # takes the name over from the change by hand
    revision = gtm.documents().revision
    apply_file()
    gtm.apply({"access_domains": [minimal]})
    gtm.request("PUT", "/v1/access_domains/new.example.com/A", json=minimal)
    gtm.put(read_texts([("name.yaml", Path("name.yaml").read_text())])[0].document)
    assert (is_enabled(), gtm.documents().revision) == (True, revision)
    apply_file(enabled=False)
    assert not is_enabled()
    assert "enabled: false" in run("export").stdout
