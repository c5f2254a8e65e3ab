"""A spill-over on a real node: on the canvas, on Home, in a preview and in the metrics, in both languages."""

from playwright.sync_api import expect

from tests.console.steps import SIZES, card, choose
from tests.support import given
from tests.support.waiting import eventually
from trunkline.console.canvas.graph import _share_rows
from trunkline.console.i18n import Translator
from trunkline.reasons.reason import text
from trunkline.results.shares import ClientShare
from trunkline.results.status import LineStatus
from trunkline.steering.sticky import client_network

NAME = "spill.example.com"
SHARES = {
    "en-US": ("60 % server-small (full)", "40 % server-tiny (full)"),
    "zh-CN": ("server-small 60%（已满）", "server-tiny 40%（已满）"),
}
IS_CUT_OFF = "(text) => text.scrollWidth > text.clientWidth || text.scrollHeight > text.clientHeight"


def test_pages_show_the_shares(console, open_page):
    """Both servers are too small, so the shares follow their capacities. With this TTL they stay during the test."""
    node = console.tutorial.node
    with node.client() as client:
        client.apply(
            [
                given.address("server-small", "192.0.2.1", capacity=3),
                given.address("server-tiny", "192.0.2.2", capacity=2),
                given.pool("Both", ["server-small", "server-tiny"], policy="sequence"),
                given.domain(NAME, ["Both"], ttl=3600, spill_over=True),
            ]
        )
        demand = {"version": [10**6, 1], "rates": [{"lines": ["default"], "queries": {f"{NAME}/A": [20]}}]}
        client.request("POST", "/v1/replication/demand", json={"agreed": {**demand, "capacities": {}}})
        labels = f'address="server-tiny",line="default",name="{NAME}",pool="Both",type="A"'
        series = f"trunkline_spill_share_ratio{{{labels}}} 0.4\n"
        metrics = eventually(lambda: client.request("GET", "/metrics").text, lambda page: series in page)
        assert 'trunkline_address_full{address="server-small"} 1.0' in metrics
        (row,) = client.probe(NAME, lines=["mobile"])
        server = {"192.0.2.1": "server-small", "192.0.2.2": "server-tiny"}[row.answer[0]]
        assert row.because.endswith(f"{', '.join(SHARES['en-US'])} → {client_network(row.asker)} gets {server}")
        for size in SIZES.values():
            locale = size["locale"]
            shares = SHARES[locale]
            t = Translator(locale[:2])
            page = open_page(f"/domains/{NAME}/A", **size)
            line = card(page, t("Lines"), t.line("any"))
            expect(line).to_contain_text(t("Spilling over"))
            expect(line).to_contain_text(" ".join(shares))
            assert not line.locator(".card-shares").evaluate(IS_CUT_OFF)
            expect(card(page, t("Addresses"), "server-small")).to_contain_text(t("full"))
            page.goto("/")
            expect(page.locator(".problem-list > li").filter(has_text=t("Spilling over"))).to_contain_text(shares[1])
        page = open_page(f"/domains/{NAME}/A")
        choose(page, "Access domain", NAME).get_by_role("button", name="Edit").click()
        page.get_by_text("More", exact=True).click()
        page.get_by_role("combobox", name="Spill-over").click()
        page.get_by_role("option", name="As in the settings").click()
        expect(page.get_by_role("dialog").locator(".changed-answers")).to_contain_text(
            "60 % server-small (full), 40 % server-tiny (full)"
        )


def test_a_card_counts_the_shares_that_do_not_fit() -> None:
    shares = tuple(ClientShare(name, "P", 25, full=False) for name in "abcd")
    row = LineStatus("any", (), "", "", "", text(""), shares)
    assert _share_rows(Translator("en"), row) == ("25 % a", "25 % b", "… and 2 more")
