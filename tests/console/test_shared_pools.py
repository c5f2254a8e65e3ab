"""Names that share pools: pasted lists, IPv6 that is added later, and the changes between shared and own checks."""

import pytest
from playwright.sync_api import expect

from tests.console.company import FURTHER_NAMES
from tests.console.conftest import Open
from tests.console.console_server import READY, TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW, PHONE, card, serious
from tests.console.translated_steps import agree, button, choose_scenario, create, field, preview, toast
from tests.support.processes import MOBILE
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator
from trunkline.console.new_domain.further_names import pasted_names
from trunkline.errors import DocumentError

t = Translator()


@pytest.mark.parametrize(
    "text",
    [
        "a.example.com\r\n*.example.cn\r\n",
        "a.example.com,*.example.cn; A.example.com.",
        "a。example。com，\u3000*.example.cn、",
        "\ufeffa.example.com\t|\u00a0*.example.cn",
        '["a.example.com", "*.example.cn"]',
    ],
)
def test_names_can_be_separated_in_any_way(text: str) -> None:
    assert pasted_names(t, text) == ["a.example.com", "*.example.cn"]


@pytest.mark.parametrize("word", ["shop", "2.", "192.0.2.1", "https://b.example.com/", "b.example.com:443", "b..cn"])
def test_what_is_no_name_is_quoted_in_the_error(word: str) -> None:
    with pytest.raises(DocumentError, match=word):
        pasted_names(t, f"a.example.com {word}")


def test_existing_names_are_refused_and_replacing_records_has_a_preview(
    open_page: Open, console: TutorialConsole
) -> None:
    with console.tutorial.node.client() as client:
        records = [
            *client.get("zone", "example.com").body["records"],
            {"name": "old", "type": "A", "data": "127.0.0.1"},
        ]
        client.patch("zone", "example.com", {"records": records})
    page = open_page("/domains/new", viewport=PHONE)
    field(page, "New names").fill("gtm.example.com old.example.com")
    expect(page.locator(".q-field--error")).to_contain_text("exist already: gtm.example.com")
    field(page, "New names").fill("old.example.com shop.example.cn")
    expect(page.locator(".new-names tbody tr")).to_have_count(2)
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
    assert serious(page) == []
    button(page, "Create and enable").click()
    expect(preview(page, t)).to_contain_text("127.0.0.1")
    agree(page, t)
    expect(field(page, "CNAME")).to_have_value("shop.example.cn. CNAME shop.example.cn.example.com.")
    page.wait_for_function(READY)
    button(toast(page, t), "Undo").click()
    agree(page, t, "shop.example.cn.example.com")
    expect(field(page, "CNAME")).to_have_count(0)


def test_ipv6_that_is_added_later_is_as_from_the_start(open_page: Open, console: TutorialConsole) -> None:
    first = {"name": "first.example.com", "protocol": "tcp", "port": console.tutorial.port, "within": 90}
    second = {"name": "second.example.cn", "pools_of": "first.example.com", "enable": True}
    with console.tutorial.node.client() as client:
        expected = client.set_up("multi_isp", first | {"mobile": [MOBILE, "::1"]}, dry_run=True).documents
        client.set_up("multi_isp", first | {"mobile": [MOBILE]})
        client.set_up("custom", second)
        page = open_page("/domains/new")
        choose_scenario(page, t, "Routing by carrier")
        field(page, "Domain name").fill("first.example.com")
        field(page, "China Mobile addresses").fill("::1")
        expect(field(page, "URL to check")).to_have_count(0)
        create(page, t)
        stored = client.documents().body
        for section, documents in expected.items():
            of_name = [document for document in stored.get(section, ()) if document["name"].startswith("first")]
            assert sorted(of_name, key=str) == sorted(documents, key=str)
        for record_type in ("A", "AAAA"):
            client.patch("access_domain", f"first.example.com/{record_type}", {"enabled": True})
    page.get_by_role("link", name="Add IPv6 to the other names").click()
    expect(page.locator(".new-names tbody tr > *")).to_have_text(
        ["second.example.cn", "second.example.cn.example.com", "AAAA"]
    )


def test_copies_are_shared_from_the_checklist_or_from_their_page(open_page: Open, console: TutorialConsole) -> None:
    servers = {"mobile": [MOBILE], "port": console.tutorial.port, "interval": 1.0, "enable": True}
    with console.tutorial.node.client() as client:
        client.delete("access_domain", "gtm.example.com/A")
        for name in FURTHER_NAMES[:12]:
            client.set_up("multi_isp", {"name": name, "timeout": 1.0, "evaluation_count": 3, **servers})
        client.patch("monitor", "shop check", {"path": "/?shop"})
        eventually(lambda: "costly_checks" in [gap.code for gap in client.doctor(full=False).gaps])
    page = open_page("/")
    expect(page.locator(".doctor")).to_be_visible()
    if button(page, "Show the checklist").is_visible():
        button(page, "Show the checklist").click()
    button(page.locator(".gaps > li", has_text="share the pools"), "Preview changes").click()
    expect(preview(page, t).get_by_text("shop.example.com: keeps its own pools")).to_be_in_viewport()
    agree(page, t)
    expect(toast(page, t)).to_be_visible()

    console.go(page, "/domains/shop.example.com/A")
    button(page, "Share pools …").click()
    button(page, "Preview").click()
    agree(page, t)
    sharing = page.locator(".sharing")
    expect(sharing).to_contain_text("12 names share these pools and their checks. The checks ask for pay.example.com.")
    card(page, "Pools", "pay Mobile").click()
    button(page, "Edit …").click()
    expect(page.locator(".shared-object")).to_contain_text("A change applies to 12 names")
    button(page, "Cancel").click()
    button(toast(page, t), "Undo").click()
    agree(page, t)
    expect(sharing).to_contain_text("No other name uses these pools. The checks ask for shop.example.com.")
