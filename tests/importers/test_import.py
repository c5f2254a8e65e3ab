"""`trunkline import`: the export of each provider becomes the expected configuration, without an edit."""

from pathlib import Path

import pytest
import yaml
from typer.testing import CliRunner

from tests.importers.samples import CASES, EXPORTS
from trunkline.__main__ import command_line

FOLDER = Path(__file__).parent


def run(*arguments):
    resolved_arguments = [
        str(EXPORTS / argument) if (EXPORTS / argument).is_file() else argument for argument in arguments
    ]
    return CliRunner().invoke(command_line(), ["import", *resolved_arguments])


@pytest.mark.parametrize("case", CASES)
def test_an_export_becomes_the_expected_configuration(case):
    source, arguments = CASES[case]
    result = run(source, *arguments)
    assert result.exit_code == 0, result.output
    printed = f"{result.stdout}\n# Messages:\n{''.join(f'# {line}' for line in result.stderr.splitlines(True))}"
    expected = FOLDER / "expected" / f"{case}.yaml"
    assert printed == expected.read_text()


@pytest.mark.parametrize(
    ("source", "arguments", "message"),
    [
        ("alidns", ["alidns-records-1.json"], "2 of 22 records are missing"),
        ("alidns", ["dnspod-records.json"], "not a response of DescribeDomainRecords"),
        ("dnspod", ["dnspod-records.json"], "name it: --zone example.com"),
        ("octodns", ["alidns-records-1.json"], "not an octoDNS zone"),
        ("route53", ["bigip_gtm.conf"], "not JSON"),
    ],
)
def test_incomplete_and_other_files_are_refused(source, arguments, message):
    result = run(source, *arguments)
    assert result.exit_code == 3
    assert message in " ".join(result.output.split())
    assert not result.stdout


def test_servers_get_a_monitor_where_the_provider_has_none():
    result = run("dnspod", "dnspod-records.json", "--zone", "example.com", "--monitor", "https:8443")
    sections = yaml.safe_load(result.stdout)
    monitors = sections["monitors"]
    assert {(monitor["protocol"], monitor["port"]) for monitor in monitors} == {("https", 8443)}
    assert {monitor["host"] for monitor in monitors} == {domain["name"] for domain in sections["access_domains"]}
    assert all(len(address["monitors"]) == 1 for address in sections["addresses"])
    written = {field for body in (*monitors, *sections["access_domains"]) for field in body}
    assert not written & {"interval", "follow_redirects", "parent_lines", "fail_over_alone"}


@pytest.mark.parametrize(
    ("settings", "pools", "sticky_count", "messages"),
    [
        ("pool-lb-mode ratio", ["telecom", "unicom"], 2, ["became sticky answers", "clients return"]),
        ("pool-lb-mode global-availability", ["telecom", "unicom"], 1, ["became sticky answers"]),
        ("persist-cidr-ipv4 32", ["unicom"], 1, ["has persist-cidr-ipv4 32: sticky answers always use 24"]),
        ("pool-lb-mode ratio", ["telecom"], 0, ["no choice by weight to make sticky", "clients return"]),
    ],
)
def test_persistence_of_f5_makes_draws_by_weight_sticky(tmp_path, settings, pools, sticky_count, messages):
    members = "".join(f"/Common/{pool} {{ }}\n" for pool in pools)
    wide_ip = f"gtm wideip a /Common/shop.example.com {{\npersistence enabled\n{settings}\npools {{\n{members}}}\n}}\n"
    export = tmp_path / "bigip_gtm.conf"
    export.write_text((EXPORTS / "bigip_gtm.conf").read_text() + wide_ip)
    result = run("f5", str(export), "--zone", "example.com")
    assert result.exit_code == 0, result.output
    assert result.stdout.count("sticky: true") == sticky_count
    assert [message for message in messages if message not in " ".join(result.stderr.split())] == []


@pytest.mark.parametrize(
    ("name_server", "exit_code"), [("NS1.example.net.", 0), ("192.0.2.53", 2), ("ns1.example.net,ns2.example.net", 2)]
)
def test_a_name_server_must_be_one_host_name(name_server, exit_code):
    assert run("octodns", "example.com.yaml", "--nameserver", name_server).exit_code == exit_code
