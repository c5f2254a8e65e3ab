"""From facts about an address to the lines that match it."""

import pytest

from trunkline.lines.catalogue import Category, catalogue, read_rows
from trunkline.lines.compose import matching_lines
from trunkline.lines.embedded import listed_networks
from trunkline.lines.layer import NO_CARRIER, NO_FACTS, OVERSEAS, Facts
from trunkline.lines.ranges import Labels

MAINLAND = ("internal", "default")
HONG_KONG = ("os_asia_hk", "os_asia", "oversea", "default")
GUANGDONG = ("cn_region_guangdong", "cn_region_huanan", *MAINLAND)


@pytest.mark.parametrize(
    ("facts", "lines"),
    [
        (NO_FACTS, ("default",)),
        (Facts(country="CN"), MAINLAND),
        (Facts(country="HK"), HONG_KONG),
        (Facts(country="AQ"), ("oversea", "default")),
        (Facts("telecom", country="CN"), ("telecom", *MAINLAND)),
        (Facts("telecom"), ("telecom", "default")),
        (Facts("telecom", "GD", "CN"), ("cn_telecom_guangdong", "cn_telecom_huanan", "telecom", *GUANGDONG)),
        (Facts("telecom", "GD", "HK"), ("telecom", *HONG_KONG)),
        (Facts("edu", "GD", "CN"), ("cn_edu_guangdong", "edu", *GUANGDONG)),
        (Facts("topway_video", "GD", "CN"), ("topway_video", *GUANGDONG)),
        (Facts(OVERSEAS, country="HK"), HONG_KONG),
        (Facts(OVERSEAS, country="CN"), ("oversea", "default")),
        (Facts(OVERSEAS), ("oversea", "default")),
        (Facts(NO_CARRIER, "GD", "CN"), GUANGDONG),
        (Facts("", "GD", "CN"), GUANGDONG),
        (Facts("unicom", "", "CN", "aliyun_r_cn-beijing"), ("aliyun_r_cn-beijing", "aliyun", "unicom", *MAINLAND)),
        (Facts(country="CN", cloud="aliyun", search="baidu"), ("baidu", "search", "aliyun", *MAINLAND)),
    ],
)
def test_lines_for_facts(facts: Facts, lines: Labels) -> None:
    assert matching_lines(facts) == lines


@pytest.mark.parametrize("asn", sorted(listed_networks(), key=int))
def test_lines_of_listed_networks_are_in_order_of_precedence(asn: str) -> None:
    listed = listed_networks()[asn]
    lines = matching_lines(Facts(listed.carrier, listed.province, "CN", listed.cloud))
    categories = [catalogue()[code].category for code in lines]
    assert categories == sorted(categories)


def test_listed_networks_belong_to_carriers_or_cloud_vendors() -> None:
    for facts in listed_networks().values():
        assert (facts.carrier == NO_CARRIER) == bool(facts.cloud)
        if facts.carrier not in (NO_CARRIER, OVERSEAS):
            assert catalogue()[facts.carrier].category is Category.ISP
        if facts.cloud:
            assert catalogue()[facts.cloud].category is Category.CLOUD


def test_no_as_number_is_in_two_lists() -> None:
    listed = [row["asn"] for name in ("carriers_asn.csv", "clouds_asn.csv") for row in read_rows(name)]
    assert len(listed) == len(set(listed)) == len(listed_networks())


def test_cloud_networks_have_evidence() -> None:
    reasons = {row["evidence"].partition(":")[0].partition(" hold ")[0] for row in read_rows("clouds_asn.csv")}
    assert reasons == {"name", "publicly known", "the vendor's published ranges"}
