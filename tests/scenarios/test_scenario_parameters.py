"""Parameters of presets, and the names of their documents."""

from typing import Any

import pytest
from pydantic import ValidationError

from trunkline.errors import DocumentError
from trunkline.scenarios.presets import SCENARIOS, read_scenario
from trunkline.scenarios.scenario import Scenario

WWW = {"name": "www.example.com"}
TWO = {"primary": ["127.1.1.1"], "standby": ["127.2.2.2"]}

REFUSED: list[tuple[str, Any, str]] = [
    ("active_standby", [], "scenario active-standby: should be a mapping of fields, not []"),
    ("active_standby", {"prefx": "a"}, "prefx: unknown field (did you mean prefix?)"),
    ("active_standby", TWO, "name is missing: it is required if you give addresses"),
    ("active_standby", WWW, "primary is missing: with a name, primary and standby are required"),
    ("active_standby", WWW | {"primary": ["127.1.1.1"]}, "standby is missing: with a name, primary and standby"),
    ("active_standby", WWW | TWO | {"standby": []}, "standby is missing"),
    ("active_standby", WWW | TWO | {"primary": ["1.2.3"]}, "primary.0: '1.2.3' is not an IPv4 or IPv6 address"),
    ("active_standby", WWW | TWO | {"zone": "example.org"}, "www.example.com is not in the zone example.org"),
    ("active_standby", {"sequence_mode": "polite"}, "sequence_mode: "),
    ("custom", {"nameserver_addresses": ["ns.example.net"]}, "nameserver_addresses are IP addresses, not names"),
    (
        "custom",
        {"nameservers": ["a.example.com", "b.example.com"], "nameserver_addresses": ["192.0.2.1"]},
        "there are 1 addresses for 2 name servers inside the zone: give one for each",
    ),
    ("custom", {"nameservers": ["ns.example.net"], "nameserver_addresses": ["192.0.2.1"]}, "or leave them out"),
    ("active_standby", {"ttl": "60"}, "ttl: should be a whole number, not '60'"),
    ("multi_isp", WWW, "there are no addresses: with a name, give mobile, telecom or unicom"),
    ("multi_isp", WWW | {"mobile": [], "unicom": []}, "there are no addresses"),
    (
        "active_active",
        {"weights": [1, 2, 3]},
        "there are 3 weights for 2 data centres: give one per data centre, or none",
    ),
    ("active_active", {"weights": [0, 1]}, "weights.0: should be 1 or more, not 0"),
    ("active_active_multi_isp", {"weights": [1]}, "there are 1 weights for 2 data centres"),
    ("active_standby", {"pool_names": ["A"]}, "1 different pool_names for 2 pools: give one for each of Primary-DC"),
    ("active_standby", {"pool_names": ["A", "A"]}, "there are 1 different pool_names for 2 pools"),
    ("active_standby", {"pool_names": ["A", "B/C"]}, "pool_names.1: "),
]


@pytest.mark.parametrize(("code", "given", "message"), REFUSED)
def test_invalid_parameters_are_refused(code: str, given: Any, message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_scenario(code, given)
    assert message in str(refused.value)


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"ttl": 0}, "access_domain gtm.example.com/A: ttl: "),
        ({"port": 70_000}, "monitor gtm check: port: "),
        ({"timeout": 5.0, "interval": 1.0}, "monitor gtm check: timeout 5 s is longer than interval 1 s"),
        ({"protocol": "ping", "port": 80}, "monitor gtm check: "),
    ],
)
def test_errors_of_documents_are_reported(given: dict[str, Any], message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_scenario("active_standby", given).documents()
    assert message in str(refused.value)


@pytest.mark.parametrize("code", SCENARIOS)
def test_own_addresses_are_not_mixed_with_example_addresses(code: str) -> None:
    model = SCENARIOS[code]
    if not model.needs_all:
        first = model.servers[0]
        nested = isinstance(model.model_fields[first].default[0], tuple)
        parameters = {"name": "www.example.com", first: [["127.9.9.9"]] if nested else ["127.9.9.9"]}
        documents = [document for document in read_scenario(code, parameters).documents() if document.kind == "address"]
        assert [document.model_dump()["endpoint"] for document in documents] == ["127.9.9.9"]


@pytest.mark.parametrize(
    ("parameters", "first"),
    [
        ({"name": "www.example.com"}, "www Primary-DC"),
        ({"name": "www.example.com", "type": "AAAA"}, "www AAAA Primary-DC"),
        ({"name": "*.example.com"}, "example Primary-DC"),
        ({"name": "*"}, "any Primary-DC"),
        ({"name": "example.com"}, "example Primary-DC"),
        ({"name": "www.example.com", "prefix": "shop"}, "shop Primary-DC"),
    ],
)
def test_names_of_documents(parameters: dict[str, Any], first: str) -> None:
    documents = read_scenario("active_standby", TWO | parameters).documents()
    assert next(document.name for document in documents if document.kind == "pool") == first


def test_pools_can_have_other_names() -> None:
    parameters = {"mobile": ["127.1.1.1"], "unicom": ["127.3.3.3"], "pool_names": ["移动", "Unicom", "Everyone"]}
    documents = [document.model_dump() for document in read_scenario("multi_isp", WWW | parameters).documents()]
    assert [document["name"] for document in documents if "addresses" in document] == parameters["pool_names"]
    assert [(pool["pool"], pool["lines"]) for pool in documents[-1]["pools"]] == [
        ("移动", ("mobile",)),
        ("Unicom", ("unicom",)),
        ("Everyone", ("default",)),
    ]


def test_a_zone_is_created_only_if_it_is_given() -> None:
    assert zones(read_scenario("custom", WWW)) == []
    scenario = read_scenario("custom", WWW | {"zone": "Example.com."})
    other = read_scenario("custom", WWW | {"zone": "example.com", "nameservers": ["ns.example.net", "ns.example.org"]})
    assert zones(scenario) == [("example.com", ("ns1.example.com.",))]
    assert zones(other) == [("example.com", ("ns.example.net.", "ns.example.org."))]


ADDRESSES = [
    ({}, {"ns1 A": ("127.0.0.1",)}),
    (WWW | {"zone": "example.com"}, {}),
    (WWW | {"zone": "example.com", "nameserver_addresses": ["192.0.2.1", "::1", "192.0.2.2"]},
     {"ns1 A": ("192.0.2.1", "192.0.2.2"), "ns1 AAAA": ("::1",)}),
    (WWW | {"zone": "example.com", "nameservers": ["a.example.com", "b.example.net", "example.com"],
            "nameserver_addresses": ["192.0.2.1", "192.0.2.2"]}, {"a A": ("192.0.2.1",), "@ A": ("192.0.2.2",)}),
]  # fmt: skip


@pytest.mark.parametrize(("parameters", "records"), ADDRESSES)
def test_a_new_zone_has_addresses_for_its_name_servers(
    parameters: dict[str, Any], records: dict[str, tuple[str, ...]]
) -> None:
    (zone, *_) = (document.model_dump() for document in read_scenario("custom", parameters).documents())
    assert {f"{record['name']} {record['type']}": record["data"] for record in zone["records"][1:]} == records


def zones(scenario: Scenario) -> list[tuple[str, tuple[str, ...]]]:
    documents = [document.model_dump() for document in scenario.documents() if document.kind == "zone"]
    return [(document["name"], document["records"][0]["data"]) for document in documents]


def test_parameters_that_are_no_mapping_are_refused_by_the_model_too() -> None:
    with pytest.raises(ValidationError):
        SCENARIOS["custom"].model_validate([])
