"""Changes on the canvas: drafted, previewed, applied and undone."""

import re

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import CANVAS, agree, card, choose, details, plan, serious
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reference import AddressReference


@pytest.fixture
def client(console: TutorialConsole) -> Client:
    return Client(f"http://127.0.0.1:{console.tutorial.node.http}", console.token, accepts_harm=True)


def begin_drain(page: Page, name: str) -> Locator:
    choose(page, "Addresses", name).get_by_role("button", name="Drain").click()
    dialog = page.get_by_role("dialog", name=f"Drain {name}")
    dialog.get_by_label("Reason").fill("power supply")
    return dialog


def test_an_address_is_drained_in_one_dialog_and_restored_by_undo(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(CANVAS)
    dialog = begin_drain(page, "server-unicom")
    row = dialog.get_by_role("row", name=re.compile("China Unicom"))
    expect(row).to_contain_text("127.3.3.3")
    expect(row).to_contain_text("127.1.1.1")
    assert console.tutorial.node.answers()["unicom"] == {"127.3.3.3"}
    dialog.get_by_role("button", name="Drain").click()
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Drained")
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.1.1.1")
    assert console.tutorial.node.answers()["unicom"] == {"127.1.1.1"}
    page.get_by_role("button", name="Undo").click()
    expect(plan(page).get_by_role("row", name=re.compile("China Unicom"))).to_contain_text("127.1.1.1")
    assert console.tutorial.node.answers()["unicom"] == {"127.1.1.1"}
    agree(page)
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.3.3.3")
    assert console.tutorial.node.answers()["unicom"] == {"127.3.3.3"}


def test_lines_are_added_by_name_and_those_without_clients_are_marked(open_page: Open) -> None:
    page = open_page(CANVAS)
    page.get_by_role("button", name="Edit", exact=True).click()
    form = page.get_by_role("dialog", name="Edit gtm.example.com/A")
    for entered, shown in (
        ("中国移动北京", "China Mobile, Beijing (provinces known for 50 %)"),
        ("Search engines", "Search engines (no networks)"),
    ):
        form.get_by_role("combobox", name="Line for Telecom").fill(entered)
        page.keyboard.press("Enter")
        expect(form.get_by_label(f"Remove {shown}", exact=True)).to_be_visible()


def test_pools_are_reordered_by_keyboard_and_mouse(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    later = choose(page, "Pools", "Mobile").get_by_role("button", name="Move down")
    later.focus()
    page.keyboard.press("Enter")
    draft = page.get_by_role("region", name="Draft")
    expect(draft).to_contain_text("Access domain gtm.example.com/A: Pools changed")
    card(page, "Pools", "Global").drag_to(card(page, "Pools", "Telecom"))
    in_order = page.get_by_role("region", name="Pools").get_by_role("button")
    expect(in_order).to_have_text([re.compile(name) for name in ("^Global", "^Telecom", "^Mobile", "^Unicom")])
    draft.get_by_role("button", name="Review and apply").click()
    agree(page)
    expect(page.get_by_role("button", name="Undo")).to_be_focused()
    assert shares_of(client) == [
        (1, "Global", "default"),
        (2, "Telecom", "telecom"),
        (3, "Mobile", "mobile"),
        (4, "Unicom", "unicom"),
    ]
    page.keyboard.press("Enter")
    expect(plan(page)).to_contain_text("Access domain gtm.example.com/A · changed")
    agree(page)
    eventually(lambda: shares_of(client)[0], lambda first: first == (1, "Mobile", "mobile"))


def shares_of(client: Client) -> list[tuple[object, ...]]:
    shares = client.get("access_domain", "gtm.example.com/A").body["pools"]
    return sorted((share["serial"], share["pool"], *share["lines"]) for share in shares)


def test_invalid_input_is_reported_at_its_field_and_kept(open_page: Open) -> None:
    page = open_page(CANVAS)
    choose(page, "Access domain", "gtm.example.com").get_by_role("button", name="Edit").click()
    form = page.get_by_role("dialog", name="Edit gtm.example.com/A")
    form.get_by_text("More").click()
    form.get_by_label("TTL").fill("a minute")
    form.get_by_label("Remark").fill("requested by many")
    form.get_by_role("button", name="Save to draft").click()
    expect(form).to_contain_text("should be a whole number")
    expect(form.get_by_label("Remark")).to_have_value("requested by many")
    form.get_by_label("TTL").fill("30")
    form.get_by_role("button", name="Save to draft").click()
    expect(page.get_by_role("region", name="Draft")).to_contain_text("Remark changed, TTL 60 →")
    expect(card(page, "Access domain", "gtm.example.com")).to_contain_text("30 s")
    page.get_by_role("button", name="Discard").click()
    expect(card(page, "Access domain", "gtm.example.com")).to_contain_text("60 s")


def test_sticky_is_offered_with_weights_and_ends_with_them(open_page: Open) -> None:
    page = open_page(CANVAS)
    form = page.get_by_role("dialog", name="Edit gtm.example.com/A")
    sticky = form.get_by_role("switch", name="Sticky")
    domain_card = card(page, "Access domain", "gtm.example.com")

    def edit_policy(name: str) -> None:
        details(page).get_by_role("button", name="Edit").click()
        form.get_by_label("Policy").click()
        page.get_by_role("option", name=name).click()

    choose(page, "Access domain", "gtm.example.com")
    edit_policy("Weighted")
    sticky.click()
    form.get_by_role("button", name="Save to draft").click()
    expect(domain_card).to_contain_text("Weighted, sticky")
    edit_policy("Sequence")
    expect(sticky).to_be_hidden()
    form.get_by_role("button", name="Save to draft").click()
    expect(domain_card).to_contain_text("Sequence")
    expect(domain_card).not_to_contain_text("sticky")
    page.get_by_role("button", name="Discard").click()


def test_a_new_address_in_a_pool_is_answered(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(CANVAS)
    choose(page, "Pools", "Unicom").get_by_role("button", name="New address").click()
    form = page.get_by_role("dialog", name="New address")
    form.get_by_label("Name", exact=True).fill("server-unicom-2")
    form.get_by_label("IP address").fill("127.3.3.4")
    form.get_by_role("button", name="Remove web").click()  # nothing listens at this address
    form.get_by_role("button", name="Save to draft").click()
    expect(card(page, "Addresses", "server-unicom-2")).to_contain_text("Draft")
    page.get_by_role("button", name="Review and apply").click()
    agree(page)
    expect(card(page, "Addresses", "server-unicom-2")).to_contain_text("Not monitored")
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.3.3.4")
    assert console.tutorial.node.answers()["unicom"] <= {"127.3.3.3", "127.3.3.4"}


def test_concurrent_edits_of_a_pool_conflict_and_lose_no_change(open_page: Open, client: Client) -> None:
    ann = open_page(CANVAS)
    bob = open_page(CANVAS)
    for page, remark in ((ann, "as ann says"), (bob, "as bob says")):
        choose(page, "Pools", "Mobile").get_by_role("button", name="Edit").click()
        form = page.get_by_role("dialog", name="Edit Mobile")
        form.get_by_text("More").click()
        form.get_by_label("Remark").fill(remark)
        form.get_by_role("button", name="Save to draft").click()
        page.get_by_role("button", name="Review and apply").click()
        expect(plan(page)).to_contain_text("remark")
    agree(ann)
    expect(ann.get_by_text("Applied as revision")).to_be_visible()
    agree(bob)
    expect(bob.get_by_role("region", name="Draft")).to_contain_text(
        f"{client.me().name} has changed Pool Mobile in the meantime: "
        "remark is now as ann says, and yours is as bob says"
    )
    assert client.get("pool", "Mobile").body["remark"] == "as ann says"
    bob.get_by_role("button", name="Keep my changes").click()
    bob.get_by_role("button", name="Review and apply").click()
    agree(bob)
    expect(bob.get_by_text("Applied as revision")).to_be_visible()
    assert client.get("pool", "Mobile").body["remark"] == "as bob says"


def test_writes_of_others_while_a_form_is_open_are_kept(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    choose(page, "Pools", "Global").get_by_role("button", name="Edit …").click()
    form = page.get_by_role("dialog", name="Edit Global")
    form.get_by_text("More").click()
    form.get_by_label("Remark").fill("mine")
    client.patch("pool", "Global", {"enabled": False})
    expect(card(page, "Pools", "Global")).to_contain_text("Disabled")
    form.get_by_role("button", name="Save to draft").click()
    page.get_by_role("button", name="Review and apply").dblclick()
    expect(plan(page)).to_have_count(1)
    agree(page)
    expect(page.get_by_text(re.compile("^Applied as revision"))).to_be_visible()
    pool = client.get("pool", "Global").body
    assert (pool["remark"], pool["enabled"]) == ("mine", False)


def test_an_open_dialog_remains_while_others_change_the_document(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    dialog = begin_drain(page, "server-unicom")
    client.patch("address", "server-unicom", {"enabled": False})
    expect(details(page).get_by_text("Enable", exact=True)).to_be_attached()
    dialog.get_by_role("button", name="Drain").click()
    expect(dialog).to_have_count(0)
    assert client.get("override", "server-unicom").body["reason"] == "power supply"


def test_an_override_leaves_the_draft_unapplied(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    pools = shares_of(client)
    choose(page, "Pools", "Mobile").get_by_role("button", name="Move down").click()
    choose(page, "Addresses", "server-unicom").get_by_role("button", name="Force up").click()
    dialog = page.get_by_role("dialog", name="Force server-unicom up")
    dialog.get_by_label("Reason").fill("wrong pages")
    dialog.get_by_role("button", name="Force up").click()
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Forced up")
    expect(page.get_by_role("region", name="Draft")).to_contain_text("not applied yet: Access domain")
    assert shares_of(client) == pools


def test_a_button_keeps_its_position_while_others_change_the_document(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    button = choose(page, "Addresses", "server-unicom").get_by_role("button", name="Drain").element_handle()
    client.patch("address", "server-unicom", {"enabled": False})
    expect(details(page).get_by_role("button", name="Enable")).to_be_visible()
    assert button.evaluate("button => button.isConnected")
    acts = details(page).locator(".row-actions").get_by_role("button")
    expect(acts).to_contain_text(["Drain", "Enable", "Force up", "Delete"])


def test_concurrent_overrides_of_an_address_conflict(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    dialog = begin_drain(page, "server-unicom")
    client.put(Override(name="server-unicom", state="up", reason="theirs"))
    expect(details(page).get_by_text("Remove override")).to_be_attached()
    dialog.get_by_role("button", name="Drain").click()
    expect(dialog).to_contain_text("already drained or forced")
    assert client.get("override", "server-unicom").body["reason"] == "theirs"


def test_with_many_addresses_the_first_card_of_every_column_is_visible(open_page: Open, client: Client) -> None:
    many = [Address(name=f"many-{number}", endpoint=f"192.0.2.{number}") for number in range(1, 31)]
    client.apply([*many, Pool(name="many", addresses=tuple(AddressReference(address=server.name) for server in many))])
    client.patch("access_domain", "gtm.example.com/A", {"pools": ["many"]})
    page = open_page(CANVAS)
    for column, name in (("Addresses", "many-1"), ("Pools", "many"), ("Access domain", "gtm.example.com")):
        expect(card(page, column, name)).to_be_in_viewport()


def test_names_are_never_interpreted_as_markup(open_page: Open, client: Client) -> None:
    name = """x" innerHTML="<img src=x onerror='window.read=1'>" y=\""""
    client.apply([Pool(name=name)])
    domain = client.get("access_domain", "gtm.example.com/A").body
    client.patch("access_domain", "gtm.example.com/A", {"pools": [*domain["pools"], {"pool": name, "lines": ["edu"]}]})
    page = open_page(CANVAS)
    expect(card(page, "Pools", re.escape(name))).to_be_visible()
    choose(page, "Access domain", "gtm.example.com").get_by_role("button", name="Edit").click()
    expect(page.get_by_role("button", name=f"Move {name} up")).to_be_attached()
    assert page.evaluate("window.read") is None


def test_an_access_domain_is_disabled_only_after_typing_its_name(open_page: Open, client: Client) -> None:
    client.patch("zone", "example.com", {"records": [{"name": "@", "type": "NS", "data": "ns.example.org."}]})
    page = open_page(CANVAS)
    choose(page, "Access domain", "gtm.example.com").get_by_role("button", name="Disable").click()
    expect(plan(page).get_by_role("alert")).to_contain_text("gtm.example.com will stop resolving")
    expect(plan(page).get_by_role("button", name="Apply")).to_be_disabled()
    page.get_by_label("Type “gtm.example.com” to confirm").fill("gtm.example.com")
    agree(page)
    expect(card(page, "Access domain", "gtm.example.com")).to_contain_text("Disabled")
    assert client.get("access_domain", "gtm.example.com/A").body["enabled"] is False


def test_an_earlier_version_of_a_document_is_restored_as_a_draft(open_page: Open, client: Client) -> None:
    client.patch("pool", "Unicom", {"remark": "new"}, why="a better text")
    page = open_page(CANVAS)
    panel = choose(page, "Pools", "Unicom")
    expect(panel).to_contain_text("a better text")
    panel.get_by_role("button", name="Restore previous version").first.click()
    expect(page.get_by_role("region", name="Draft")).to_contain_text("Pool Unicom: Remark changed")


def test_the_canvas_its_forms_and_its_plan_have_no_serious_axe_finding(open_page: Open) -> None:
    page = open_page(CANVAS)
    choose(page, "Access domain", "gtm.example.com").get_by_role("button", name="Edit").click()
    form = page.get_by_role("dialog", name="Edit gtm.example.com/A")
    expect(form.get_by_label("TTL")).to_be_visible()
    assert serious(page) == []
    form.get_by_label("TTL").fill("30")
    form.get_by_role("button", name="Save to draft").click()
    expect(form).to_be_hidden()
    page.get_by_role("button", name="Review and apply").click()
    expect(plan(page)).to_be_visible()
    assert serious(page) == []


def test_the_canvas_reports_that_its_access_domain_was_deleted(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    choose(page, "Access domain", "gtm.example.com")
    client.delete("access_domain", "gtm.example.com/A")
    expect(page.get_by_text("Access domain not found.")).to_be_visible()
    expect(page.get_by_role("region", name="Pools").get_by_role("button")).to_have_count(0)
    expect(details(page).get_by_role("button")).to_have_count(0)


def test_on_a_phone_the_draft_is_visible_and_gets_the_focus(open_page: Open) -> None:
    page = open_page(CANVAS, viewport={"width": 320, "height": 640})
    choose(page, "Pools", "Global").get_by_role("button", name="Edit …").click()
    form = page.get_by_role("dialog", name="Edit Global")
    form.get_by_text("More").click()
    form.get_by_label("Remark").fill("mine")
    form.get_by_role("button", name="Save to draft").click()
    review = page.get_by_role("button", name="Review and apply")
    expect(review).to_be_focused()
    review.click()
    expect(plan(page)).to_be_visible()
    page.keyboard.press("Escape")
    expect(plan(page)).to_have_count(0)
    expect(review).to_be_focused()
    page.get_by_role("button", name="Discard").click()
    expect(review).to_be_hidden()
