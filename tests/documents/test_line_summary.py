"""Many lines in a few words, which must be true."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.alerts.language import alert_language
from trunkline.documents.line_summary import summarise_clients, summarise_lines
from trunkline.documents.regions import covered_regions, subregions, territories
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import Reason, read_reason

REGIONS = st.sets(st.sampled_from(list(subregions())))


@pytest.mark.parametrize(
    ("lines", "others", "english", "chinese"),
    [
        ("os_euro", "os_asia", "Europe", "欧洲"),
        ("os_oceanica_au os_asia", "os_asia_tr", "Australia and most of Asia", "澳大利亚和亚洲大部分地区"),
        ("os_asia", "", "Asia outside mainland China", "中国内地以外的亚洲"),
        ("os_namerica_us", "os_namerica_us_west", "the eastern and central US", "美国中东部"),
        ("os_namerica_us", "os_namerica_us_tx", "most of the US", "美国大部分地区"),
        ("os_namerica_us_west os_namerica_us_tx", "", "the western US and Texas", "美国西部和得克萨斯州"),
        (
            "os_asia_jp_01 os_asia_jp_13 os_asia_jp_27",
            "",
            "parts of Japan (such as Tokyo and Osaka)",
            "日本部分地区（东京都、大阪府等）",
        ),
        ("default", "oversea internal", "unknown regions", "未知地区"),
        ("default", "oversea", "mainland China and unknown regions", "中国内地和未知地区"),
        ("os_africa cn_region_huanan", "cn_region_guangdong", "Guangxi, Hainan and Africa", "广西、海南和非洲"),
        (
            "os_samerica",
            "os_samerica_br",
            "Colombia, Argentina, Peru, Venezuela and 9 more regions",
            "哥伦比亚、阿根廷、秘鲁、委内瑞拉及另外 9 个地区",
        ),
    ],
)
def test_a_wider_line_stands_only_for_what_the_others_leave(lines, others, english, chinese) -> None:
    summary = summarise_lines(lines.split(), others.split())
    assert str(summary) == english
    assert alert_language("zh", None)(summary) == chinese


def test_a_summary_can_be_sent_in_place_of_lines() -> None:
    reason = Reason("up_for", lines=("mobile", summarise_lines(["os_euro"])))
    assert alert_language("zh", None)(read_reason(reason.as_json(), "")) == "对中国移动、欧洲正常"


def test_a_carrier_is_named_only_where_it_differs_from_its_region() -> None:
    china = ("internal",)
    telecom = ("telecom", "internal")
    everyone = [china, telecom, ("telecom", "os_euro"), ("os_euro",), ("os_asia",), ("os_africa",), ("os_namerica",)]
    assert str(summarise_clients([china, telecom], everyone)) == "mainland China"
    assert str(summarise_clients([china], everyone)) == "mainland China (except the telecom network)"
    assert str(summarise_clients([telecom], everyone)) == "the telecom network in mainland China"
    assert summarise_clients([telecom], [china, telecom, ("oversea",), ()]) is None


@given(REGIONS, REGIONS)
def test_regions_are_covered_as_their_clients_are_steered(lines, others) -> None:
    among = lines | others | {"default"}
    expected = {region for region in subregions() if next(filter(among.__contains__, chain(region))) in lines}
    covered = covered_regions(lines, among)
    assert covered == expected
    assert sorted(region for part in territories(covered) for region in part.covered) == sorted(expected)
    assert not lines or len(str(summarise_lines(lines, among))) < 300


def test_islands_beside_a_continent_are_only_counted() -> None:
    assert str(summarise_lines(["os_euro", "os_oceanica_pf", "os_oceanica_pn"])) == "Europe and 2 more regions"
