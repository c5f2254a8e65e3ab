"""The embedded provinces: how much of the carriers' networks they cover, and which cities are left out."""

import pytest

from tests.support.line_table import table
from trunkline.lines.catalogue import catalogue
from trunkline.lines.embedded import embedded, provinces, with_provinces
from trunkline.lines.known_resolvers import newly_wrong
from trunkline.lines.province_shares import known_shares
from trunkline.lines.provinces import UNRELIABLE_CITIES, rows_of_mobile_plan, rows_of_provinces


def known_share(of):
    """The part of the carriers' IPv4 addresses that are on the line of a province."""
    matched = of.matched
    in_provinces = sum(
        size for code, size in matched.items() if (line := catalogue().get(code)) and _carrier_of_province(line)
    )
    return in_provinces / sum(matched[carrier] for carrier in UNRELIABLE_CITIES)


def _carrier_of_province(line):
    area = catalogue().get(line.parent or "")
    return area is not None and area.parent in UNRELIABLE_CITIES


@pytest.mark.slow
def test_most_addresses_of_the_carriers_have_a_province():
    assert known_share(with_provinces()) >= 0.78
    assert known_share(embedded()) < 0.25


def test_carriers_and_countries_are_the_same_with_provinces():
    small = embedded().matched
    complete = with_provinces().matched
    for line in (*UNRELIABLE_CITIES, "internal", "oversea", "edu", "aws"):
        assert complete[line] == small[line]


def test_resolvers_that_are_right_stay_right():
    assert newly_wrong(embedded(), with_provinces()) == []


def test_cities_with_the_seat_of_a_carrier_say_nothing():
    carriers = table(
        {"1.0.0.0/24": ["telecom", "internal"], "1.0.1.0/24": ["mobile", "internal"], "1.0.2.0/24": ["edu"]}
    )
    province_rows = [*rows_of_provinces(_rows(), carriers)]
    first = 1 << 24
    assert [(start - first, end - first, facts.province) for _, start, end, facts in province_rows] == [(0, 255, "GD")]


def _rows():
    """Guangzhou is the seat of China Mobile; CERNET is no carrier with seats."""
    facts = type(provinces().facts[1])
    guangzhou = facts(province="GD", evidence="Guangzhou (Tianhe District)")
    yield 32, 1 << 24, (1 << 24) + 1023, guangzhou
    yield 128, 0x2400 << 112, (0x2400 << 112) + 5, guangzhou


def test_each_line_of_a_carrier_has_the_share_of_its_addresses_with_a_province():
    networks = {"1.0.0.0/24": ["cn_mobile_beijing"], "1.0.1.0/24": ["cn_mobile_xinan"], "1.0.2.0/23": ["mobile"]}
    shares = known_shares(table(networks).matched)
    assert shares["cn_mobile_beijing"] == shares["cn_mobile_hubei"] == 0.25
    assert "cn_telecom_beijing" not in shares


def test_the_codes_of_china_mobile_extend_to_all_services_and_between_equal_neighbours():
    known = {
        "8020": "jiangsu",
        "8c22": "jiangsu",
        "8028": "zhejiang",
        "8030": "anhui",
        "8130": "henan",
        "8088": "henan",
    }
    carriers = table({f"2409:{block}:5::/48": [f"cn_mobile_{name}"] for block, name in known.items()})
    blocks = {f"{first >> 96:x}": facts.province for _, first, _, facts in rows_of_mobile_plan(carriers)}
    codes = {"20": "JS", "21": "JS", "22": "JS", "28": "ZJ"}
    assert blocks == {f"24098{service:x}{code}": name for service in range(16) for code, name in codes.items()}


def test_ipv6_subscribers_of_china_mobile_have_their_province():
    assert with_provinces().find("2409:8a06::1").lines[0] == "cn_mobile_hebei"
