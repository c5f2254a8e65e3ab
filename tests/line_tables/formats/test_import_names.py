"""Names of lines, regions and network owners in files, and the facts that they stand for."""

from dataclasses import replace

import pytest

from trunkline.line_tables.formats.cidr import facts_of_line
from trunkline.line_tables.formats.names import country_code, network_facts, owner_facts, province_code, region_codes
from trunkline.lines.catalogue import Category, catalogue, find_line, read_rows
from trunkline.lines.compose import matching_lines
from trunkline.lines.layer import NO_CARRIER, NO_FACTS, Facts

LINES = {
    "telecom": Facts(carrier="telecom"),
    "wasu": Facts(carrier="wasu"),
    "cn_telecom_guangdong": Facts("telecom", "GD", "CN"),
    "cn_edu_xizang": Facts("edu", "XZ", "CN"),
    "aliyun": Facts(cloud="aliyun"),
    "aliyun_r_cn-hangzhou": Facts(cloud="aliyun_r_cn-hangzhou"),
    "google": Facts(search="google"),
    "search": Facts(search="search"),
    "internal": Facts(country="CN"),
    "cn_region_guangdong": Facts(province="GD", country="CN"),
    "cn_region_shannxi": Facts(province="SN", country="CN"),
    "os_asia_jp": Facts(country="JP"),
    "os_asia_hk": Facts(country="HK"),
}

NO_NETWORKS = {
    "default": "matches all clients",
    "oversea": "narrower lines: use one of them, such as os_africa",
    "os_euro": "such as os_euro_",
    "cn_telecom_huanan": "such as cn_telecom_guangdong",
    "cn_region_xinan": "such as cn_region_",
    "telecon": "telecon is not a built-in line .*; did you mean telecom?",
    "": "is not a built-in line",
}

REGIONS = {
    ("中国", "广东省"): ("CN", "GD"),
    ("中国", "广东"): ("CN", "GD"),
    ("中国", "北京市"): ("CN", "BJ"),
    ("中国", "内蒙古自治区"): ("CN", "NM"),
    ("中国", "广西壮族自治区"): ("CN", "GX"),
    ("中国", "宁夏回族自治区"): ("CN", "NX"),
    ("中国", "新疆维吾尔自治区"): ("CN", "XJ"),
    ("中国", "内网IP"): ("CN", ""),
    ("中国", ""): ("CN", ""),
    ("中国", "香港"): ("HK", ""),
    ("中国", "香港特别行政区"): ("HK", ""),
    ("中国", "澳门"): ("MO", ""),
    ("中国", "台湾省"): ("TW", ""),
    ("CN", "GD"): ("CN", "GD"),
    ("cn", "Guangdong"): ("CN", "GD"),
    ("China", "Inner Mongolia Autonomous Region"): ("CN", "NM"),
    ("CN", "Guangxi Zhuangzu Zizhiqu"): ("CN", "GX"),
    ("CN", "Xinjiang Uyghur Autonomous Region"): ("CN", "XJ"),
    ("CN", "Nei Mongol"): ("CN", "NM"),
    ("CN", "Hong Kong"): ("HK", ""),
    ("HK", ""): ("HK", ""),
    ("US", "GA"): ("US", ""),
    ("US", "SD"): ("US", ""),
    ("刚果金", ""): ("CD", ""),
    ("AQ", ""): ("AQ", ""),
    ("ZZ", ""): ("", ""),
    ("欧洲", ""): ("", ""),
    ("0", "0"): ("", ""),
}

OWNERS = {
    "电信": "telecom",
    "中国联通": "unicom",
    "铁通": "mobile",
    "教育网": "edu",
    "大连理工大学": "edu",
    "中国科学院": "cstnet",
    "电信通": "drpeng",
    "鹏博士": "drpeng",
    "China Mobile Communications": "mobile",
    "歌华": "bgctv",
    "华数传媒": "wasu",
    "天威": "topway_video",
    "有线通": "ocn",
    "陕西广电": "btvn",
    "湖南有线": "btvn",
    "世纪互联": "",
    "": "",
}


@pytest.mark.parametrize("code", LINES)
def test_facts_of_lines(code: str) -> None:
    assert replace(facts_of_line(code), evidence="") == LINES[code]


@pytest.mark.parametrize("code", NO_NETWORKS)
def test_combined_and_unknown_lines_are_refused(code: str) -> None:
    with pytest.raises(ValueError, match=NO_NETWORKS[code]):
        facts_of_line(code)


def test_facts_of_a_line_match_that_line_best() -> None:
    matches = []
    for code in catalogue():
        try:
            matches.append((code, matching_lines(facts_of_line(code))[0]))
        except ValueError:
            continue
    assert [code for code, best in matches if code != best] == []
    assert len(matches) > 450


@pytest.mark.parametrize("given", REGIONS, ids=str)
def test_regions_by_code_and_name(given: tuple[str, str]) -> None:
    assert region_codes(*given) == REGIONS[given]


def test_every_spelling_of_a_region_is_found() -> None:
    for row in read_rows("places.csv", "trunkline.line_tables.formats"):
        code = (country_code if row["kind"] == "country" else province_code)(row["text"])
        assert code == row["iso"]


@pytest.mark.parametrize("owner", OWNERS, ids=str)
def test_carriers_by_name_in_mainland_china_only(owner: str) -> None:
    assert owner_facts(owner, "CN").carrier == OWNERS[owner]
    assert owner_facts(owner, "TW") == owner_facts(owner, "") == NO_FACTS


def test_cloud_vendors_by_name() -> None:
    assert owner_facts("阿里云", "CN") == Facts(cloud="aliyun", evidence="阿里云")
    assert owner_facts("阿里云", "US") == NO_FACTS


def test_owner_patterns_are_for_carriers_and_cloud_vendors() -> None:
    lines = [find_line(row["line"]) for row in read_rows("owners.csv", "trunkline.line_tables.formats")]
    assert None not in lines
    assert {line.category for line in lines if line} == {Category.ISP, Category.CLOUD}


@pytest.mark.parametrize("asn", ["4134", "AS4134", " as4134 ", "0004134"])
def test_listed_as_numbers_have_a_carrier(asn: str) -> None:
    assert network_facts(asn, "", "CN") == Facts("telecom", country="CN", evidence="AS4134 Chinanet", asn="4134")


def test_unlisted_as_numbers_have_no_carrier() -> None:
    assert network_facts("64512", "", "") == Facts(NO_CARRIER, asn="64512")
    cloud = network_facts("37963", "", "JP")
    assert cloud
    assert (cloud.carrier, cloud.cloud, cloud.country) == (NO_CARRIER, "aliyun", "JP")


def test_the_name_counts_for_unlisted_as_numbers() -> None:
    telecom = Facts("telecom", country="CN", evidence="China Telecom", asn="64512")
    assert network_facts("64512", "China Telecom", "CN") == telecom
    listed = network_facts("4134", "China Mobile", "CN")
    assert listed
    assert listed.carrier == "telecom"


@pytest.mark.parametrize("asn", ["", "0", "AS0"])
def test_without_a_number_there_are_no_facts(asn: str) -> None:
    assert network_facts(asn, "", "") is None
    assert network_facts(asn, "", "JP") == Facts(country="JP")


@pytest.mark.parametrize(
    "asn", ["x", "-1", "4294967296", "1" * 5000, "４１３４", "1.5"], ids=lambda asn: ascii(asn)[:20]
)
def test_invalid_as_numbers_are_refused(asn: str) -> None:
    with pytest.raises(ValueError, match="not an AS number"):
        network_facts(asn, "", "")
