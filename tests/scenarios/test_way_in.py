"""A small delegated zone and one CNAME: the suggested names, the steps, and the records for the provider."""

from typing import Any

import pytest

from trunkline.scenarios.next_steps import next_steps, provider_records
from trunkline.scenarios.presets import read_scenario
from trunkline.scenarios.way_in import alias_of, name_in_zone, small_zone

ZONE = "gtm.example.com"
SMALL = {"name": f"www.{ZONE}", "zone": ZONE, "mobile": ["127.1.1.1"]}
CNAME = "www.example.com. CNAME www.gtm.example.com."


@pytest.mark.parametrize(
    ("typed", "zone", "name"),
    [
        ("www.example.com", ZONE, "www.gtm.example.com"),
        ("www.gtm.example.com", ZONE, "www.gtm.example.com"),
        ("gtm.example.com", ZONE, "gtm.example.com"),
        ("*.shop.example.com", ZONE, "*.shop.gtm.example.com"),
        ("www.example.com.cn", "gtm.example.com.cn", "www.gtm.example.com.cn"),
        ("www.example.bj.cn", "gtm.example.bj.cn", "www.gtm.example.bj.cn"),
        ("a.gtm.eu.example.com", "gtm.eu.example.com", "a.gtm.eu.example.com"),
        ("www.gtm.example", "gtm.gtm.example", "www.gtm.gtm.example"),
    ],
)
def test_the_suggested_zone_is_never_a_whole_domain(typed: str, zone: str, name: str) -> None:
    assert (small_zone(typed), name_in_zone(typed, zone)) == (zone, name)


@pytest.mark.parametrize(
    ("name", "zone", "host", "alias"),
    [
        ("www.gtm.example.com", ZONE, "", "www.example.com"),
        ("gtm.example.com", ZONE, "", "www.example.com"),
        ("www.gtm.example.com", ZONE, "Shop.example.net:8443", "shop.example.net"),
        ("www.gtm.example.com", ZONE, "192.0.2.1", "www.example.com"),
        ("www.gtm.example.com", ZONE, "www.gtm.example.com", ""),
        ("*.gtm.example.com", ZONE, "any.example.com", "*.example.com"),
        ("www.shop.example.com", "shop.example.com", "", ""),
        ("gtm.example.com", "example.com", "", ""),
    ],
)
def test_the_cname_is_for_the_name_that_users_type(name: str, zone: str, host: str, alias: str) -> None:
    assert alias_of(name, zone, host) == alias


TWO_NODES = {"nameservers": [f"ns1.{ZONE}", f"ns2.{ZONE}"], "nameserver_addresses": ["192.0.2.53", "2001:db8::53"]}
DELEGATION = (
    "gtm.example.com. NS ns1.gtm.example.com.",
    "gtm.example.com. NS ns2.gtm.example.com.",
    "ns1.gtm.example.com. A 192.0.2.53",
    "ns2.gtm.example.com. AAAA 2001:db8::53",
)
WHOLE = {"name": "www.example.com", "zone": "example.com", "nameserver_addresses": ["192.0.2.53"]}


@pytest.mark.parametrize(
    ("parameters", "records", "step"),
    [
        (TWO_NODES, (*DELEGATION, CNAME), "at the DNS provider of example.com, delegate gtm.example.com to ns1."),
        (TWO_NODES | {"host": "example.com"}, DELEGATION, "cannot have a CNAME"),
        ({"nameservers": ["ns.example.com"]}, (f"{ZONE}. NS ns.example.com.", CNAME), "need A or AAAA records"),
        ({}, (), "add A records for ns1.gtm.example.com to the zone gtm.example.com"),
        (WHOLE, (), "first copy its records with `trunkline import`"),
    ],
)
def test_a_new_zone_gets_its_records_and_steps(parameters: dict[str, Any], records: tuple[str, ...], step: str) -> None:
    scenario = read_scenario("multi_isp", SMALL | parameters)
    assert scenario.zone
    assert provider_records(scenario, scenario.zone, is_new_zone=True) == records
    assert step in "\n".join(next_steps(scenario, scenario.zone, is_new_zone=True))


def test_a_further_name_needs_only_its_cname() -> None:
    scenario = read_scenario("custom", {"name": f"www.{ZONE}"})
    assert provider_records(scenario, ZONE, is_new_zone=False) == (CNAME,)
    assert [step.split(":")[0] for step in next_steps(scenario, ZONE, is_new_zone=False)] == [
        "www.gtm.example.com/A has no pools yet, so the records of its zone answer",
        "www.gtm.example.com/A is disabled",
        "last, replace the records of www.example.com with a CNAME record for www.gtm.example.com",
    ]
