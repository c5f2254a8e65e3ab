"""The views that explain answers and simulate failures, and their diagrams."""

import re
from dataclasses import replace
from typing import Any

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from trunkline.console.diagnostics.explanation import NOT_SELECTED, SELECTED, UNAVAILABLE, explain_graph
from trunkline.console.diagnostics.flow_chart import flow_chart
from trunkline.console.i18n import Translator
from trunkline.reasons.reason import text
from trunkline.results.answers import AnswerChange
from trunkline.results.diagnostics import Considered, Explanation


def member(name: str, *, chosen: bool = False, available: bool = True, **more: Any) -> Considered:
    return Considered(name, chosen, available, "ok", f"of {name}", text(f"of {name}"), **more)


POOLS = (
    member(
        "Mobile",
        lines=("mobile",),
        addresses=(member("a", available=False, endpoint="192.0.2.1"),),
        available=False,
    ),
    member("Global", lines=("default",), addresses=(member("b", chosen=True, endpoint="192.0.2.2"),), chosen=True),
    member("Other", lines=("telecom",), addresses=(member("b", endpoint="192.0.2.2"),)),
)

EXPLAINED = Explanation(
    name="www.example.com", type="A", chain=("www.example.com",), asker="198.51.100.7", network="198.51.100.0/24",
    asker_lines=("mobile", "default"), access_domain="www.example.com/A", policy="source_nearest", line="mobile",
    rule="F1", rule_name="", because="Mobile is out", reason=text("Mobile is out"), pools=POOLS, rcode="NOERROR",
    answer=("192.0.2.2",), ttl=60, scope=12,
)  # fmt: skip


def test_the_explanation_connects_only_selected_pools_and_addresses() -> None:
    lines, (domain,), pools, addresses, (answer,) = explain_graph(Translator(), EXPLAINED).columns
    assert [(line.title, line.state) for line in lines] == [("mobile", SELECTED), ("default", SELECTED)]
    assert domain.reason == "Mobile is out"
    assert [(pool.title, pool.state) for pool in pools] == [
        ("Mobile", UNAVAILABLE),
        ("Global", SELECTED),
        ("Other", NOT_SELECTED),
    ]
    assert [(address.title, address.state) for address in addresses] == [("a", UNAVAILABLE), ("b", SELECTED)]
    assert (answer.title, answer.facts) == ("192.0.2.2", ("TTL 60 s", "ECS /12"))
    green = {
        (edge.start[1], edge.end[1])
        for edges in explain_graph(Translator(), EXPLAINED).edges
        for edge in edges
        if edge.state.code == "ok"
    }
    assert green == {
        ("mobile", "www.example.com/A"), ("www.example.com/A", "Global"), ("Global", "b"), ("b", "www.example.com"),
        ("default", "www.example.com/A"),
    }  # fmt: skip


def test_without_an_access_domain_the_explanation_shows_zone_and_response_code() -> None:
    found = replace(
        EXPLAINED,
        access_domain=None,
        policy=None,
        rule=None,
        line=None,
        pools=(),
        answer=(),
        rcode="NXDOMAIN",
        ttl=None,
        scope=None,
    )
    lines, (zone,), _, _, (answer,) = explain_graph(Translator(), found).columns
    assert (zone.id[0], zone.facts) == ("zone", ("A",))
    assert (answer.title, answer.facts) == ("NXDOMAIN", ())
    assert lines[0].state is SELECTED


def test_the_diagram_connects_the_answers_before_and_after_of_each_line() -> None:
    changes = [
        AnswerChange("www.example.com/A", "mobile", ("a",), (), "", text("")),
        AnswerChange("www.example.com/A", "unicom", ("a",), ("b",), "", text("")),
    ]
    chart = flow_chart(Translator(), changes)
    assert re.findall(r">([^<]+)</span>", chart) == [
        "Before", "a", "Line", "www.example.com/A · mobile", "www.example.com/A · unicom", "After", "no records", "b",
    ]  # fmt: skip
    connected_rows = re.findall(r'd="M0 (\d)\.5C.*? 1 (\d)\.5"', chart)
    assert connected_rows == [("0", "0"), ("0", "1"), ("0", "0"), ("1", "1")]


def test_an_answer_is_explained_by_keyboard_and_the_url_contains_the_query(open_page: Open) -> None:
    page = open_page("/probe?name=gtm.example.com")
    page.get_by_role("tab", name="Explain").click()
    client = page.get_by_label("Client IP address")
    client.fill("221.130.33.52")
    client.press("Enter")
    expect(page.get_by_text("221.130.33.52 → 127.1.1.1: China Mobile line → Mobile → server-mobile")).to_be_visible()
    pools = page.get_by_role("region", name="Pools")
    expect(pools.get_by_role("button", name=re.compile("^Mobile Selected"))).to_be_visible()
    expect(pools.get_by_role("button", name=re.compile("^Telecom Not selected"))).to_be_visible()
    expect(page).to_have_url(re.compile(r"name=gtm\.example\.com&type=A&from=221\.130\.33\.52"))
    client.fill("nobody")
    client.press("Enter")
    expect(page.get_by_role("alert").filter(has_text="nobody")).to_be_visible()


def test_a_link_to_an_answer_shows_the_same_answer_after_a_failover(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/probe?view=explain&name=gtm.example.com&from=221.130.33.52")
    answer = page.get_by_text("221.130.33.52 → 127.1.1.1: China Mobile line → Mobile → server-mobile")
    expect(answer).to_be_visible()
    link = page.get_by_role("link", name="Link to this answer").get_attribute("href")
    console.tutorial.servers["mobile"].pause()
    expect(page.get_by_text("221.130.33.52 → 127.2.2.2")).to_be_visible()
    console.go(page, link or "")
    expect(answer).to_be_visible()
    expect(page.get_by_label("Time, empty for now")).not_to_have_value("")


def test_a_simulated_failure_shows_changed_answers_and_changes_nothing(open_page: Open) -> None:
    page = open_page("/weak-points?view=simulate&line=mobile")
    row = page.get_by_role("row", name=re.compile(r"China Mobile server-mobile \(127\.1\.1\.1\) server-telecom"))
    expect(row).to_contain_text("assumed to fail")
    expect(page.get_by_text("Lines that lose their own pools")).to_be_visible()
    page.get_by_label("Failed addresses").fill("server-tel")
    page.get_by_role("option", name="server-telecom").click()
    expect(page.get_by_role("row", name=re.compile("China Telecom server-telecom .* server-unicom"))).to_be_visible()
    for typed in ("unicom china", "广东电信"):
        page.get_by_label("Lines whose own pools fail").fill(typed)
        page.keyboard.press("Enter")
    page.get_by_label("Remove China Mobile").click()
    expect(page).to_have_url(re.compile("line=unicom(,|%2C)cn_telecom_guangdong"))
    page.goto("/probe?name=gtm.example.com")
    row = page.get_by_role("row", name=re.compile("China Mobile"))
    expect(row).to_contain_text("127.1.1.1")
    row.get_by_role("link", name="Explain").click()
    expect(page.get_by_role("status").filter(has_text="→ 127.1.1.1: China Mobile line")).to_be_visible()
