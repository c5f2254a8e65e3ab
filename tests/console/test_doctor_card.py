"""The card of `trunkline doctor` on Home."""

from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.support.name_server import name_server, response
from trunkline.console.i18n import Translator

REASON = "<b>只是测试"


def test_home_lists_and_accepts_gaps_and_queries_only_on_request(console, open_page):
    t = Translator("zh")
    queries = []

    def deny(query):
        queries.append(query)
        return response(query, rcode="NXDOMAIN")

    with name_server(deny) as parent, console.tutorial.node.client() as client:
        records = client.get("zone", "example.com").body["records"]
        records = [record for record in records if record["type"] != "NS" and not record["name"].startswith("ns")]
        records += [{"type": "NS", "data": ["ns1"]}, {"name": "ns1", "type": "A", "data": ["127.0.0.1"]}]
        client.patch("zone", "example.com", {"parent_server": parent, "records": records, "watch_delegation": False})
        page = open_page("/", locale="zh-CN")
        card = page.locator(".doctor")
        card.get_by_role("button", name=t("Show the checklist")).click()
        expect(card).to_contain_text("尚未查询 example.com 的委派")
        assert queries == []
        card.get_by_role("button", name=t("Check now, with the delegations")).click()
        expect(card).to_contain_text("父域没有委派 example.com")

        row = card.locator(".gaps > li").filter(has_text=t("Invite {name}", name="ns2"))
        row.get_by_role("button", name=t("Ignore …")).click()
        page.get_by_role("dialog").get_by_role("textbox").fill(REASON)
        page.get_by_role("dialog").get_by_role("button", name=t("Ignore"), exact=True).click()
        expect(card).to_contain_text(f"忽略了 one_name_server：{REASON}")
        expect(page.get_by_role("dialog")).to_have_count(0)
        assert findings_in_both_themes(page) == []
        card.get_by_role("button", name=t("Count again")).click()
        expect(row).to_have_count(1)
