"""The impact of another line table: which access domains give other answers, and to how many clients."""

from collections.abc import Mapping, Sequence

from tests.support import given
from tests.support.line_table import table
from trunkline.control.line_table.impact import impact_on_answers
from trunkline.documents.document import Document
from trunkline.lines.table_diff import diff_tables
from trunkline.results.line_table import TableImpact
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

NOW = {"10.0.0.0/8": ["telecom"], "11.0.0.0/8": ["unicom"], "2600::/16": ["telecom"]}


def by_line(name: str, **pools: str) -> Document:
    """An access domain that serves each pool's line from it, the nearest first."""
    refs = [{"pool": pool, "lines": [line]} for pool, line in pools.items()]
    return given.domain(f"{name}.example.com", refs, policy="source_nearest")


WWW = by_line("www", t="telecom", u="unicom", d="default")

POOLS = [
    *given.addresses("one", "two", "three"),
    given.pool("t", [{"address": "one"}]),
    given.pool("u", [{"address": "two"}]),
    given.pool("d", [{"address": "three"}]),
]


def moved(after: Mapping[str, Sequence[str]], *documents: Document) -> TableImpact:
    config = given.config(*POOLS, *documents)
    before = table(NOW)
    now = table({**NOW, **after})
    answered = advance(EngineState.empty(now), Inputs(config=config)).state
    return impact_on_answers(diff_tables(before, now), answered)


def test_clients_with_another_answer_are_counted() -> None:
    impact = moved({"10.0.0.0/9": ["unicom"], "2600::/17": ["default"]}, WWW)
    (domain,) = impact.access_domains
    assert (domain.v4, domain.v6, domain.v4_share, domain.v6_share) == (1 << 23, 1 << 31, 0.25, 0.5)
    assert domain.because == (
        "www.example.com/A changes its answer for 25.0 % of IPv4 addresses and 50.0 % of IPv6 networks: "
        "mostly 192.0.2.2 instead of 192.0.2.1"
    )
    assert [(line.line, line.v4_gained, line.v4_lost, line.v6_lost) for line in impact.lines] == [
        ("telecom", 0, 1 << 23, 1 << 31), ("unicom", 1 << 23, 0, 0),
    ]  # fmt: skip


def test_clients_with_the_same_answer_on_another_line_are_not_counted() -> None:
    same = by_line("same", t="telecom", d="default")
    impact = moved({"11.0.0.0/8": ["mobile"]}, same, by_line("edu", t="wasu", d="edu"))
    assert (impact.v4_share, impact.access_domains) == (0.5, ())


def test_only_clients_served_on_a_narrower_line_are_affected() -> None:
    guangdong = by_line("gd", t="telecom", u="cn_telecom_guangdong")
    impact = moved({"10.0.0.0/9": ["cn_telecom_guangdong"]}, guangdong, WWW)
    assert [(domain.access_domain, domain.v4) for domain in impact.access_domains] == [("gd.example.com/A", 1 << 23)]


def test_disabled_and_empty_access_domains_are_not_affected() -> None:
    disabled = given.domain("off.example.com", [{"pool": "t", "lines": ["telecom"]}], enabled=False)
    impact = moved({"10.0.0.0/8": ["unicom"]}, disabled, given.pool("nothing"), by_line("empty", nothing="telecom"))
    assert impact.access_domains == ()


def test_domains_are_sorted_by_impact_and_name() -> None:
    mobile = by_line("a", t="mobile", d="default")
    alike = [by_line(name, t="telecom", d="unicom") for name in "zy"]
    impact = moved({"10.0.0.0/8": ["unicom"], "2600::/28": ["mobile"]}, mobile, *alike)
    assert [domain.access_domain for domain in impact.access_domains] == [
        "y.example.com/A", "z.example.com/A", "a.example.com/A",
    ]  # fmt: skip
    assert impact.access_domains[2].because == (
        "a.example.com/A changes its answer for 0 % of IPv4 addresses and less than 0.1 % of IPv6 networks: "
        "192.0.2.1 instead of 192.0.2.3"
    )


def test_names_with_the_same_move_share_a_sentence() -> None:
    impact = moved({"10.0.0.0/9": ["unicom"]}, WWW, by_line("shop", t="telecom", u="unicom", d="default"))
    assert list(map(str, impact.moves)) == ["the unicom network: one → two for shop.example.com, www.example.com"]
