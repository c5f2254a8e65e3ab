"""A value that is typed into a field with choices, and not picked from them, is used or refused."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.console.steps import CANVAS, choose, plan
from tests.console.translated_steps import button, field
from tests.support.given import address, domain, pool

SOURCE = Path(__file__).parents[2] / "src/trunkline/console"

REFUSALS = ".q-field--error, [role=alert], [role=status], td"

FIELDS_IN_SOURCE = {
    "diagnostics/query_form.py": 1,
    "diagnostics/simulation.py": 1,
    "drafts/bulk.py": 1,
    "forms/controls.py": 1,
    "forms/members.py": 2,
    "servers/dialogs.py": 1,
    "shared_pools.py": 1,
    "take_out/drain.py": 1,
}


def test_the_test_below_knows_each_field_with_choices():
    texts = {str(path.relative_to(SOURCE)): path.read_text() for path in SOURCE.rglob("*.py")}
    counts = {name: len(re.findall(r"(?<!def )\b(typed_choice|Picker)\(", text)) for name, text in texts.items()}
    assert {name: count for name, count in counts.items() if count} == FIELDS_IN_SOURCE
    assert [name for name, text in texts.items() if "with_input" in text] == ["parts/choice.py"]


def combobox(page, name):
    return page.get_by_role("combobox", name=name).filter(visible=True).last


def shared_pools(page, go):
    go("/domains/new")
    field(page, "New names").fill("new.example.com")
    return combobox(page, "Share the pools of"), button(page, "Create and enable"), page.locator("main")


def neighbour(page, go):
    go("/addresses")
    button(page, "Add a server …").click()
    field(page, "Name").fill("new")
    field(page, "IP addresses").fill("127.0.8.4")
    return combobox(page, "Beside the server"), button(page, "Preview changes"), plan(page)


def further_drains(page, go):
    go("/addresses/server-unicom")
    button(page, "Drain …").click()
    dialog = page.get_by_role("dialog")
    return combobox(page, "Further addresses"), dialog.get_by_role("heading", level=2), dialog.locator(".drain-preview")


def question(page, go):
    go("/probe?name=gtm.example.com")
    return combobox(page, "Domain name"), page.get_by_role("heading", level=1), page.locator("main")


def locations(page, go):
    go("/monitors/web")
    button(page, "Edit …").click()
    page.get_by_role("dialog").get_by_text("More", exact=True).click()
    return combobox(page, "Locations that check it"), button(page, "Save"), page.locator("main")


def members(page, go):
    go(CANVAS)
    choose(page, "Pools", "Mobile").get_by_role("button", name="Edit").click()
    return combobox(page, "Add address"), button(page, "Save to draft"), page.get_by_role("region", name="Draft")


def lines(page, go):
    go(CANVAS)
    button(page, "Edit").click()
    return (
        page.get_by_placeholder("Add line").first,
        button(page, "Save to draft"),
        page.get_by_role("region", name="Draft"),
    )


def replaced_pool(page, go):
    go("/domains")
    page.get_by_role("checkbox", name="Select all").click()
    button(page, "Replace pool …").click()
    combobox(page, "Pool to replace").fill("Unicom")
    return combobox(page, "Pool in its place"), button(page, "Preview"), plan(page)


def simulated_failure(page, go):
    go("/weak-points?view=simulate")
    return combobox(page, "Failed addresses"), None, page.locator("main")  # it has no button


FIELDS = {
    shared_pools: ("other.example.com", "Names added: 1"),
    neighbour: ("spare", "Pool Spare"),
    further_drains: ("server-telecom", "China Telecom"),
    question: ("other.example.com", "127.0.9.1"),
    locations: ("beijing", "beijing"),
    members: ("spare", "Mobile"),
    lines: ("unicom", "gtm.example.com"),
    replaced_pool: ("Spare", "127.0.9.1"),
    simulated_failure: ("server-mobile", "would change"),
}
"""What to type into each field, and what shows that it was used."""


@pytest.mark.parametrize("open_field", FIELDS, ids=lambda open_field: open_field.__name__)
@pytest.mark.sampled_cases
def test_a_typed_value_is_used_and_an_unknown_one_is_refused(open_page, console, open_field):
    known, effect = FIELDS[open_field]
    with console.tutorial.node.client() as client:
        client.apply([address("spare", "127.0.9.1"), pool("Spare", ["spare"]), domain("other.example.com", ["Spare"])])
        client.apply({"places": [{"name": "beijing"}]})
        revision = client.list("pool").revision

        def submit_with(text):
            page = open_page("/")
            typed_into, submit, result = open_field(page, lambda path: console.go(page, path))
            typed_into.fill(text)
            if submit:
                submit.click()
            else:
                typed_into.press("Enter")
            return page, result

        page, _ = submit_with("nonesuch.example.com")
        expect(page.locator(REFUSALS).filter(has_text="nonesuch", visible=True).first).to_be_visible()
        assert client.list("pool").revision == revision

        _, result = submit_with(known)
        expect(result).to_contain_text(effect)
        if open_field is shared_pools:
            assert [ref["pool"] for ref in client.get("access_domain", "new.example.com/A").body["pools"]] == ["Spare"]
