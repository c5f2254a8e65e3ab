"""The lines of Alibaba Cloud DNS and DNSPod keep their clients and their rank."""

import random

import pytest

from tests.importers.by_line.exports import (
    ONE,
    THREE,
    TWO,
    WWW,
    ZONE,
    alibaba_page,
    always,
    dnspod_page,
    from_records,
    from_responses,
    listed,
)
from tests.support.marks import LONG_RUN
from trunkline.documents.line_names import is_state
from trunkline.importers.by_line.line_names import built_in_line
from trunkline.lines.catalogue import catalogue


@pytest.mark.parametrize(
    ("code", "names"),
    [
        ("default", ["默认", "Default", "default"]),
        ("internal", ["境内", "国内", "中国地区", "Chinese mainland"]),
        ("oversea", ["境外", "海外", "Global"]),
        (
            "cn_telecom_guangdong",
            ["广东电信", "电信_广东", "中国电信_广东", "中国电信_华南_广东省", "China Telecom_Guangdong"],
        ),
        ("cn_telecom_neimenggu", ["内蒙电信", "中国电信_内蒙古", "China Telecom, Inner Mongolia"]),
        ("cn_unicom_huabei", ["华北联通", "中国联通_华北"]),
        ("cn_mobile_shaanxi", ["陕西移动"]),
        ("cn_mobile_shanxi", ["山西移动"]),
        ("cn_edu_beijing", ["北京教育网", "中国教育网_北京"]),
        ("cn_region_shaanxi", ["cn_region_shannxi", "西北_陕西", "陕西"]),
        ("cn_region_jiangxi", ["华中_江西", "中国地区_华东_江西"]),
        ("os_asia_hk", ["亚洲_香港", "中国香港", "Hong Kong (China)"]),
        ("os_asia_jp", ["日本", "境外_亚洲_日本", "Asia_Japan"]),
        ("biying", ["必应", "搜索引擎_必应", "Bing"]),
        ("aliyun_r_cn-beijing", ["阿里云_华北2\uff08北京\uff09"]),
        ("aliyun_r_ap-southeast-1", ["阿里云_新加坡"]),
        (
            None,
            ["铁通", "广东铁通", "长城宽带", "搜狗", "中国教育网_华南", "北美洲_美国_加州", "United States_Georgia"],
        ),
        (None, ["中国电信_广东_广州", "中国电信_广东_北京", "cn_search_nobody", "_"]),
    ],
)
def test_a_name_gets_the_line_with_the_same_clients_or_none(code, names):
    assert {name: built_in_line(name) for name in names} == dict.fromkeys(names, code)


def test_no_two_lines_have_the_same_name():
    lines = [line for line in catalogue().values() if not is_state(line.code)]
    names = {name: line.code for line in lines for name in (line.name, line.zh)}
    assert {name: built_in_line(name) for name in names} == names


def differs_only_by_the_line_table(result):
    return all(text.startswith("the line table ") for texts in result.differences.values() for text in texts)


def test_every_province_can_have_its_own_servers_for_each_carrier():
    codes = [code for code in catalogue() if code.startswith(("cn_telecom", "cn_unicom", "cn_mobile"))]
    addresses = {code: f"198.51.100.{number}" for number, code in enumerate(codes)}
    result = from_records("alidns", f"www|A|{ONE}", *(f"www|A|{address}|{code}" for code, address in addresses.items()))
    assert all(result.answers(WWW, client=[code]) == always(addresses[code]) for code in codes[::10])
    assert differs_only_by_the_line_table(result)


def test_an_order_of_dnspod_that_no_line_can_keep_is_listed():
    result = from_records("dnspod", f"www|A|{ONE}", f"www|A|{TWO}|腾讯云", f"www|A|{THREE}|广东")
    assert "tencentcloud in cn_region_guangdong" in listed(result)


OFFICE = {"Code": "a-1", "Name": "办公室", "IpSegmentList": [{"StartIp": "10.0.0.1", "EndIp": "10.0.0.6"}]}
DNSPOD_OFFICE = {"LineList": [{"Name": "办公室", "Area": "10.0.0.1-10.0.0.2;10.0.0.3-10.0.0.6"}]}


@pytest.mark.parametrize(
    ("source", "page", "line", "definition"),
    [
        ("alidns", alibaba_page, "a-1", {**OFFICE, "DomainName": ZONE}),
        ("alidns", alibaba_page, "办公室", {"TotalItems": 1, "CustomLines": [OFFICE]}),
        ("dnspod", dnspod_page, "办公室", DNSPOD_OFFICE),
    ],
)
def test_a_custom_line_has_exactly_its_addresses_and_comes_first(source, page, line, definition):
    records = page(f"www|A|{ONE}", f"www|A|{TWO}|{line}", f"www|A|{THREE}|telecom")
    result = from_responses(source, records, definition)
    answers = [result.answers(WWW, client=["telecom"], ip=f"10.0.0.{number}") for number in (0, 1, 6, 7)]
    assert answers == [always(THREE), always(TWO), always(TWO), always(THREE)]
    assert not result.differences
    assert f"the line {line}" in listed(from_responses(source, records))
    assert "the line 办公室" in from_responses(source, page(f"www|A|{ONE}"), definition).notes


@pytest.mark.parametrize(
    "definition",
    [
        {"LineGroups": [{"Id": 1, "Name": "group", "Lines": ["联通", "办公室", "铁通"]}], "Info": {"Total": 1}},
        {"LineGroupList": [{"Name": "group", "Type": "user", "LineList": ["联通", "办公室", "铁通"]}], "LineList": []},
    ],
)
def test_a_group_of_dnspod_stands_for_its_lines(definition):
    records = dnspod_page(f"www|A|{ONE}", f"www|A|{TWO}|group", f"www|A|{THREE}|港澳台地区")
    result = from_responses("dnspod", records, definition, DNSPOD_OFFICE)
    assert result.answers(WWW, client=["unicom"]) == result.answers(WWW, ip="10.0.0.1") == always(TWO)
    assert result.answers(WWW, client=["os_asia_mo"]) == always(THREE)
    assert result.answers(WWW, client=["mobile"]) == result.answers(WWW, client=["os_asia_jp"]) == always(ONE)
    assert "the line 铁通" in listed(result)


CARRIERS = {"电信": "telecom", "联通": "unicom", "移动": "mobile", "教育网": "edu"}
PROVINCES = {"广东": ("guangdong", "华南"), "海南": ("hainan", "华南"), "北京": ("beijing", "华北")}
COUNTRIES = {"日本": ("os_asia_jp", "亚洲"), "泰国": ("os_asia_th", "亚洲"), "德国": ("os_euro_de", "欧洲")}
ENGINES = {"百度": "baidu", "谷歌": "google"}


def clients(source):
    """For each kind of client, its lines in trunkline, and the provider's lines in the order of its manual."""
    for carrier, carrier_code in {**CARRIERS, "": ""}.items():
        for province, (province_code, area) in PROVINCES.items():
            codes = [f"cn_{network}_{province_code}" for network in (carrier_code, "region") if network]
            in_province = [province + carrier] if carrier else []
            in_area = [area + carrier] if carrier not in ("", "教育网") else []
            anywhere = [carrier] if carrier else []
            if source == "dnspod":
                yield codes, [*in_province, province, *in_area, area, *anywhere, "境内", "默认"]
            else:
                yield codes, [*in_province, *in_area, *anywhere, province, area, "境内", "默认"]
    for carrier, carrier_code in CARRIERS.items():
        yield [carrier_code, "internal"], [carrier, "境内", "默认"]
    for country, (code, continent) in COUNTRIES.items():
        yield [code], [country, continent, "境外", "默认"]
    for engine, code in ENGINES.items():
        yield [code, "os_asia_jp"], [engine, "搜索引擎", "日本", "亚洲", "境外", "默认"]
    yield [], ["默认"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("source", ["alidns", "dnspod"])
@pytest.mark.parametrize(("seed", "name_count"), [(0, 40), pytest.param(1, 250, marks=LONG_RUN)])
def test_every_client_gets_the_records_of_its_first_line_at_the_provider(source, seed, name_count):
    rng = random.Random(seed)
    all_clients = list(clients(source))
    lines = sorted({line for _, order in all_clients for line in order} - {"默认"})
    values = (ONE, TWO, THREE, "a.example.net", "b.example.net")
    zone = {
        f"n{number}": {line: rng.choice(values) for line in ["默认", *rng.sample(lines, rng.randint(1, 12))]}
        for number in range(name_count)
    }
    records = [
        f"{host}|{'A' if value[0].isdigit() else 'CNAME'}|{value}|{line}"
        for host, by_line in zone.items()
        for line, value in by_line.items()
    ]
    result = from_records(source, *records)
    assert differs_only_by_the_line_table(result)
    for host, by_line in zone.items():
        for codes, order in all_clients:
            expected = next(by_line[line] for line in order if line in by_line)
            assert result.answers(f"{host}.{ZONE}", client=codes) == always(expected), (by_line, codes)
