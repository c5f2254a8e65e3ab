"""Which names, types and lines are compared, with and without an export."""

from pathlib import Path

import pytest

from tests.support import given
from trunkline.compare.exported import read_exported
from trunkline.compare.plan import USUAL_LINES, USUAL_TYPES, make_plan
from trunkline.errors import DocumentError
from trunkline.importers.conversion import Seen

EXPORTS = Path(__file__).parents[1] / "importers" / "exports"


def plan_of(*record_sets, exported=()):
    zones = given.zone("example.com", *record_sets), given.zone("own.example.com")
    return make_plan(given.config(*zones), "example.com", exported)


def types_by_name(plan):
    return {name.name.removesuffix("example.com"): name.queried_types for name in plan.names}


def test_the_apex_www_parents_and_wildcards_are_queried_for_the_usual_types():
    plan = plan_of(given.records("a.b", "PTR", "host"), given.records("*.c", "A", "192.0.2.1"))
    usual = ["", "www.", "b.", "c.", "trunkline-compare.", "trunkline-compare.b.", "trunkline-compare.c."]
    assert types_by_name(plan) == dict.fromkeys(usual, USUAL_TYPES) | {"a.b.": (*USUAL_TYPES, "PTR")}


def test_of_a_delegation_only_the_name_servers_and_ds_are_compared():
    plan = plan_of(given.records("sub", "NS", "ns.sub"), given.records("ns.sub", "A", "192.0.2.1"))
    assert {name: types for name, types in types_by_name(plan).items() if "sub" in name} == {"sub.": ("NS", "DS")}


def test_an_export_adds_its_names_types_and_lines_in_the_zone():
    exported = [
        Seen("shop.example.com", "REDIRECT_URL", "edu"),
        Seen("sip.example.com", "NAPTR"),
        Seen("a.own.example.com", "A"),
        Seen("example.net", "A"),
    ]
    plan = plan_of(exported=exported)
    known = {name: types for name, types in types_by_name(plan).items() if name not in types_by_name(plan_of())}
    assert known == {"shop.": USUAL_TYPES, "sip.": (*USUAL_TYPES, "NAPTR")}
    assert plan.lines == ["edu", *USUAL_LINES]


@pytest.mark.parametrize(
    ("names", "draws", "rate", "lines"), [(5, 50, 20, 15), (1500, 29, 100, 15), (5000, 10, 100, 11)]
)
def test_large_zones_get_fewer_draws_and_lines_and_a_higher_rate(names, draws, rate, lines):
    plan = plan_of(exported=[Seen(f"n{number}.example.com", "A", f"line-{number % 5}") for number in range(names)])
    name = next(name for name in plan.names if name.name == "n0.example.com")
    assert (plan.draws, plan.rate, len(plan.lines_for(name, "A"))) == (draws, rate, lines)


@pytest.mark.parametrize(
    ("source", "files"),
    [
        ("alidns", ["alidns-records-1.json", "alidns-records-2.json", "alidns-weights.json"]),
        ("dnspod", ["dnspod-records.json"]),
        ("f5", ["bigip_gtm.conf"]),
        ("octodns", ["example.com.yaml"]),
        ("route53", ["route53-records.json", "route53-checks.json"]),
    ],
)
def test_the_format_of_an_export_is_detected(source, files):
    paths = [EXPORTS / file for file in files]
    assert read_exported(paths, None, "example.com") == read_exported(paths, source, "example.com")


def test_a_zone_file_is_an_export(tmp_path):
    path = tmp_path / "db"
    path.write_text("$TTL 60\n@ NS ns.example.net.\nold MX 10 mail\n")
    assert Seen("old.example.com", "MX") in read_exported([path], None, "example.com").seen


@pytest.mark.parametrize(
    ("source", "message"), [(None, "name its format with --source"), ("route53", "has no name in")]
)
def test_the_export_of_another_zone_is_refused(source, message):
    with pytest.raises(DocumentError, match=message):
        read_exported([EXPORTS / "route53-records.json", EXPORTS / "route53-checks.json"], source, "example.org")
