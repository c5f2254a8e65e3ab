"""Lines without clients: the manifest lists them, and documents that use them cause a warning."""

from tests.support.given import address, domain, pool
from tests.support.line_table import table
from trunkline.documents.config import Config
from trunkline.lines.embedded import manifest, with_provinces
from trunkline.lines.unmatched import unmatched_lines, warn_of_unmatched


def test_the_manifest_lists_unmatched_lines() -> None:
    unmatched = with_provinces().unmatched
    assert unmatched == manifest()["unmatched_lines"]
    assert unmatched["baidu"] is None
    assert 0 < (unmatched["cn_mobile_sichuan"] or 0) < 20
    assert {"cn_mobile_guangdong", "cn_mobile_xinan"} < unmatched.keys()
    assert not {"telecom", "default", "cn_btvn_henan", "os_asia_jp", "cn_telecom_guangdong"} & unmatched.keys()


def test_a_line_with_ipv6_addresses_only_is_matched() -> None:
    known = table(
        {"2001:db8::/32": ["jdcloud"], "10.0.0.0/8": ["cn_mobile_hubei"], "2001:db9::/32": ["cn_mobile_hainan"]}
    )
    unmatched = known.unmatched
    assert "jdcloud" not in unmatched
    assert "cn_mobile_hubei" not in unmatched
    assert (unmatched["cn_mobile_hainan"], unmatched["wasu"]) == (0, None)


def test_a_province_is_judged_by_its_share_and_not_by_its_size() -> None:
    sizes = {"telecom": 2000, "cn_telecom_sichuan": 1990, "cn_telecom_xizang": 10}
    sizes |= {"mobile": 9000, "cn_mobile_sichuan": 1000, "cn_mobile_jiangsu": 3000}
    unmatched = unmatched_lines(sizes)
    assert unmatched["cn_mobile_sichuan"] == 29  # half of the 5,000 addresses without a province are assumed there
    assert not {"cn_telecom_xizang", "cn_mobile_jiangsu"} & unmatched.keys()


def test_using_an_unmatched_line_causes_a_warning() -> None:
    steered = domain(pools=[{"pool": "P", "lines": ["baidu", "cn_region_shannxi", "mine", "default"]}])
    served = pool("P", [{"address": "a", "lines": ["telecom"]}, {"address": "b", "lines": ["cn_mobile_yunnan"]}])
    config = Config.of([steered, served, address("a")])
    warnings = warn_of_unmatched(config, manifest()["unmatched_lines"])
    assert [(warning.place, warning.field) for warning in warnings] == [
        ("access_domain gtm.example.com/A", "pools.0.lines"),
        ("pool P", "addresses.1.lines"),
    ]
    assert warnings[0].message == "the line table has no addresses for baidu, so no client matches"
    assert warnings[0].remedy == "import networks: `trunkline lines import FILE --line baidu`"
    assert warnings[1].message.endswith("only a part of the clients match cn_mobile_yunnan (2 %)")
    assert warnings[1].remedy == "add the wider line mobile, or fetch more provinces: `trunkline lines fetch-provinces`"
    assert warn_of_unmatched(config, manifest()["unmatched_lines"], [("pool", "P"), ("pool", "gone")]) == warnings[1:]
