"""Line tables that are refused without --force, because too much would change."""

from collections.abc import Mapping, Sequence

import pytest

from tests.support.line_table import table
from trunkline.lines.guards import carriers, notices, violations
from trunkline.lines.known_resolvers import KnownResolver, Result
from trunkline.lines.table_diff import diff_tables

Ranges = Mapping[str, Sequence[str]]

NOW: Ranges = {
    "10.0.0.0/8": ["telecom"],
    "20.0.0.0/6": ["unicom"],
    "30.0.0.0/24": ["wasu"],
    "31.0.0.0/12": ["edu"],
    "2400::/16": ["telecom"],
    "2500::/16": ["os_asia_jp"],
    "2501::/16": ["os_asia_jp"],
    "2600::/14": ["os_namerica_us"],
    "2700::/16": ["internal"],
}


def found(after: Ranges, results: Sequence[Result] = ()) -> tuple[str, ...]:
    before = table(NOW)
    return violations(diff_tables(before, table({**NOW, **after})), results)


def result(right: bool, name: str = "") -> Result:
    resolver = KnownResolver("10.0.0.1", "telecom", name)
    return Result(resolver, ("default",), right, "matches no carrier's line, not telecom")


@pytest.mark.parametrize(
    "after",
    [
        pytest.param({}, id="nothing changes"),
        pytest.param({"31.0.0.0/15": ["default"], "31.8.0.0/16": ["default"]}, id="a carrier keeps 81 %"),
        pytest.param({"40.0.0.0/8": ["telecom"], "2500::/16": ["unicom"]}, id="unknown becomes known"),
        pytest.param({"10.0.0.0/8": ["cn_telecom_guangdong"]}, id="a province becomes known"),
        pytest.param({"10.0.0.0/8": ["aws", "telecom"]}, id="a better match besides"),
        pytest.param({"2500::/16": ["os_asia_kr"]}, id="a country changes"),
        pytest.param({"40.0.0.0/32": ["default"], "2500::/16": ["default"]}, id="the rest of the world keeps 83 %"),
    ],
)
def test_accepted_tables(after: Ranges) -> None:
    assert found(after) == ()


@pytest.mark.parametrize(
    ("after", "sentences"),
    [
        pytest.param(
            {"31.0.0.0/14": ["default"]},
            ["edu would keep 75.0 % of its 1,048,576 IPv4 addresses, and at least 80 % are required"],
            id="a carrier loses too much",
        ),
        pytest.param(
            {"31.0.0.0/12": ["unicom"], "32.0.0.0/12": ["edu"]},
            ["edu would keep 0.0 % of its 1,048,576 IPv4 addresses"],
            id="a carrier has as much as before, but elsewhere",
        ),
        pytest.param(
            {"10.0.0.0/10": ["default"], "20.0.0.0/9": ["wasu"]},
            [
                "telecom would keep 75.0 % of its 16,777,216 IPv4 addresses",
                "14.8 % of the 84,934,912 IPv4 addresses that have a carrier (such as unicom → wasu) would change",
            ],
            id="too many come to another carrier",
        ),
        pytest.param(
            {"2400::/20": ["mobile"]},
            ["6.2 % of the 4,294,967,296 IPv6 /48s that have a carrier (such as telecom → mobile) would change"],
            id="IPv6 counts by itself",
        ),
        pytest.param(
            {"2700::/17": ["default"]},
            ["internal would keep 50.0 % of its 4,294,967,296 IPv6 /48s, and at least 80 % are required"],
            id="half of the mainland is nowhere",
        ),
        pytest.param(
            {"2600::/14": ["default"]},
            ["oversea would keep 33.3 % of its 25,769,803,776 IPv6 /48s, and at least 80 % are required"],
            id="most countries are missing",
        ),
    ],
)
def test_refused_tables(after: Ranges, sentences: Sequence[str]) -> None:
    messages = found(after)
    for sentence, wanted in zip(messages, sentences, strict=True):
        assert sentence.startswith(wanted)
        assert sentence.endswith("--force overrides this check")


def test_limits_of_the_guards() -> None:
    """Four fifths of 80 addresses, and a twentieth of 320."""
    small: Ranges = {"10.0.0.0/26": ["wasu"], "10.0.0.64/28": ["wasu"]}
    now: Ranges = {**small, "20.0.0.0/25": ["telecom"], "20.0.0.128/26": ["telecom"], "20.0.0.192/28": ["telecom"]}
    more: Ranges = {**now, "20.0.0.208/28": ["telecom"], "20.0.0.224/28": ["telecom"]}
    before = table(more)
    after = table({**more, "10.0.0.64/28": ["telecom"]})
    assert violations(diff_tables(before, after), ()) == ()


def test_mainland_and_rest_of_the_world_are_always_checked() -> None:
    now: Ranges = {"10.0.0.0/8": ["telecom"], "20.0.0.0/24": ["internal"]}
    before = table(now)
    moved = diff_tables(before, table({**now, "20.0.0.0/24": ["default"]}))
    (violation,) = violations(moved, ())
    assert violation.startswith("internal would keep 0.0 % of its 256 IPv4 addresses")
    assert notices(moved) == ()


def test_a_known_resolver_on_a_wrong_line_is_reported() -> None:
    assert found({}, [result(True), result(False, "somebody's")]) == (
        "the known resolver 10.0.0.1 (somebody's) matches no carrier's line, not telecom; --force overrides this check",
    )


def test_many_wrong_resolvers_are_summarized() -> None:
    messages = found({}, [result(False)] * 8)
    assert (len(messages), messages[-1].split(";")[0]) == (6, "3 more known resolvers would be on the wrong line")


def test_carriers_are_top_level_isp_lines() -> None:
    assert {"telecom", "unicom", "mobile", "edu", "btvn", "cstnet"} <= carriers()
    assert not {"cn_telecom_guangdong", "aliyun", "internal", "oversea", "default"} & carriers()


def test_losses_of_small_carriers_are_notices() -> None:
    before = table(NOW)
    moved = diff_tables(before, table({**NOW, "30.0.0.0/26": ["default"]}))
    assert violations(moved, ()) == ()
    assert notices(moved) == (
        "wasu would keep 75.0 % of its 256 IPv4 addresses, which is accepted, because the carrier is small",
    )
