"""Regions are typed and shown by their names."""

from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.given import addresses, domain, pool, zone
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.line import CustomLine

FILE = """
addresses: [{name: a, endpoint: 127.0.0.1}]
pools: [{name: P, policy: source_nearest, addresses: [{address: a, lines: [%s]}]}]
"""


def test_names_of_lines_are_stored_as_codes_unless_a_custom_line_has_them(run: Run, gtm: Client) -> None:
    gtm.put(CustomLine(name="asia", networks=("198.18.0.0/16",)))
    Path("gtm.yaml").write_text(FILE % "europe, asia, us, 德国, north america", encoding="utf-8")
    assert run("apply", "gtm.yaml").exit_code == 0
    (member,) = gtm.get("pool", "P").body["addresses"]
    assert member["lines"] == ["os_euro", "asia", "os_namerica_us", "os_euro_de", "os_namerica"]
    assert "no changes" in run("apply", "gtm.yaml").stdout


@pytest.mark.parametrize(("typed", "code"), [("europa", "os_euro"), ("north amrica", "os_namerica")])
def test_a_misspelt_line_in_a_file_gets_a_suggestion(run: Run, typed: str, code: str) -> None:
    Path("gtm.yaml").write_text(FILE % typed, encoding="utf-8")
    assert f"did you mean {code}?" in run("apply", "gtm.yaml").stderr


def test_the_regions_of_a_site_share_a_row_in_all_output(run: Run, gtm: Client) -> None:
    sites = {"fra": "Frankfurt", "iad": "Washington", "sin": "Singapore"}
    pools = [pool(site, [server], site=site) for server, site in sites.items()]
    gtm.apply([zone(), *addresses(*sites), *pools, domain(pools=sites.values(), policy="proximity")])

    def shown(command: str) -> str:
        return run(*command.split(), COLUMNS="300").stdout

    for command in ("drain iad --dry-run --reason disks", "probe gtm.example.com", "show access_domain"):
        output = shown(command)
        assert output.count("North America") == 1, output
        assert "os_" not in output
    assert "os_namerica" in shown("drain iad --dry-run --reason disks --json")
    eventually(lambda: "North America" in shown("log answers"))


def test_a_long_list_has_one_row_for_each_name_and_json_has_all_regions(run: Run, gtm: Client) -> None:
    sites = {"fra": "Frankfurt", "iad": "Washington"}
    pools = [pool(site, [server], site=site) for server, site in sites.items()]
    domains = [domain(f"n{number}.example.com", sites.values(), policy="proximity") for number in range(21)]
    gtm.apply([zone(), *addresses(*sites), *pools, *domains])
    _, *rows, hint = run("show", "domains", "--pool", "Frankfurt", COLUMNS="300").stdout.splitlines()
    assert ["192.0.2.1, 192.0.2.2" in row for row in rows] == [True] * len(domains)
    assert "trunkline show NAME" in hint
    assert run("show", "domains", "--json").stdout.count('"os_euro"') == len(domains)
    assert '"line": "os_euro"' in run("explain", "n0.example.com", "--from", "141.1.1.1", "--json").stdout
