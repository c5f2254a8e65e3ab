"""A provider's order of places is kept, whatever it is."""

from random import Random

import pytest

from trunkline.importers.octodns.dynamic import CONTINENT_LINES
from trunkline.importers.places import CONTINENTS, assign_lines, continent_lines, line_of_country
from trunkline.lines.catalogue import chain

PLACES = [
    *["telecom", "unicom", "edu", "cn_telecom_huanan", "cn_unicom_beijing", "internal", "cn_region_huanan"],
    *["cn_region_guangdong", "cn_region_beijing", "oversea", "os_asia", "os_asia_jp", "os_euro_de"],
]
CLIENTS = [
    *[chain(country) for country in ("default", "os_asia_jp", "os_asia_kr", "os_euro_de", "os_euro_fr", "internal")],
    *[chain(carrier, "internal") for carrier in ("telecom", "edu", "mobile")],
    *[
        chain(f"cn_{carrier}_{province}", f"cn_region_{province}")
        for carrier in ("telecom", "unicom", "mobile", "edu", "region")
        for province in ("guangdong", "hainan", "beijing", "hubei")
    ],
]


def first_of(order):
    return lambda lines: next(line for line in [*order, "default"] if line in lines)


@pytest.mark.parametrize("seed", range(50))
def test_every_client_gets_the_first_of_its_places_in_any_order(seed):
    random = Random(seed)
    order = random.sample(PLACES, random.randint(1, 7))
    chosen, conflicts = assign_lines(order, first_of(order))
    assert conflicts == []
    for client in CLIENTS:
        assert next(chosen[line] for line in client if line in chosen) == first_of(order)(client), client


def test_no_line_is_added_if_the_orders_agree():
    order = ["telecom", "cn_region_guangdong", "os_asia_jp", "os_asia"]
    assert assign_lines(order, first_of(order)) == ({line: line for line in [*order, "default"]}, [])


def test_a_carrier_without_lines_for_provinces_is_a_conflict():
    order = ["cn_region_guangdong", "cstnet"]
    _, conflicts = assign_lines(order, first_of(order))
    assert conflicts == ["cstnet in cn_region_guangdong"]


def test_a_place_never_becomes_a_wider_line():
    assert continent_lines("AN") == ()
    assert [line_of_country(code) for code in ("AQ", "XX", "CN", "DE")] == [None, None, "internal", "os_euro_de"]


def test_the_copy_of_the_continents_for_octodns_trunkline_is_the_same():
    assert {code: lines for code, lines in CONTINENTS.items() if lines} == CONTINENT_LINES
