"""The line of the western states, from the layers and from imported files."""

from typing import Any

import pytest

from tests.lines.one_network import best_line, table_of
from trunkline.line_tables.formats.mmdb import facts_of_record
from trunkline.lines.catalogue import US_WEST
from trunkline.lines.layer import Facts
from trunkline.lines.unmatched import line_warnings
from trunkline.lines.western_us import WEST

US = "os_namerica_us"
IN_THE_WEST = Facts(country="US"), Facts(province=WEST)


@pytest.mark.parametrize(
    ("record", "alone", "above_the_west"),
    [
        ({"country_code": "US", "state1": "Washington"}, US_WEST, US_WEST),
        ({"country_code": "US", "subdivisions": [{"iso_code": "HI"}]}, US_WEST, US_WEST),
        ({"country_code": "US", "subdivisions": [{"names": {"en": "Texas"}}]}, US, US),
        ({"country_code": "US"}, US, US_WEST),
        ({"country_code": "US", "state1": "United States"}, US, US_WEST),
        ({"country_code": "AU", "state1": "WA"}, "os_oceanica_au", "os_oceanica_au"),
        ({"country_code": "CN"}, "internal", "internal"),
        ({"country_code": "CN", "state1": "HI"}, "cn_region_hainan", "cn_region_hainan"),
    ],
)
def test_a_database_decides_only_what_it_knows(record: dict[str, Any], alone: str, above_the_west: str) -> None:
    assert best_line(facts_of_record(record)) == alone
    assert best_line(*IN_THE_WEST, facts_of_record(record)) == above_the_west


def test_a_state_does_not_hide_the_province_of_a_network_in_china() -> None:
    assert best_line(Facts(province="GD", country="CN"), Facts(province=WEST)) == "cn_region_guangdong"


def test_a_stored_custom_line_with_that_name_keeps_its_networks() -> None:
    table = table_of(Facts(country="US")).with_custom_lines({US_WEST: ["11.1.0.0/16"]})
    assert table.find("11.1.0.1").lines[:2] == (US_WEST, US)


def test_the_warning_about_an_older_table_names_the_command() -> None:
    (warning,) = line_warnings([US_WEST], table_of(Facts(country="US")).unmatched)
    assert "trunkline lines rebuild --force" in str(warning)
