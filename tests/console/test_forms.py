"""The forms of access domains, pools, addresses and monitors."""

from typing import Any

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import PHONE, card, serious
from tests.support.processes import running_servers
from trunkline.console.console_state import ConsoleState, stored_documents
from trunkline.console.drafts.draft import Draft, values_of
from trunkline.console.forms.members import LineNames
from trunkline.console.forms.related import RelatedDocuments, failover_time
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.labels.layout import DEFAULTS, LAYOUTS, NEW_LABELS, Field
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.monitor import PROTOCOLS
from trunkline.results.line_table import CatalogueLine

WEB = {"name": "web", "protocol": "http", "interval": 10, "timeout": 5}
SERVER = {"name": "server", "endpoint": "192.0.2.1", "monitors": [{"monitor": "web", "port": 8080}]}


def fields(kind: str) -> list[Field]:
    layout = LAYOUTS[kind]
    return [*layout.above_table, *layout.below_table, *layout.under_more]


def related() -> RelatedDocuments:
    documents = stored_documents({"monitors": [WEB], "addresses": [SERVER]})
    return RelatedDocuments(ConsoleState(documents=documents), Draft())


@pytest.mark.parametrize("kind", LAYOUTS)
def test_every_field_of_a_form_exists(kind: str) -> None:
    models = PROTOCOLS.values() if kind == "monitor" else [KINDS[kind]]
    known = {name for model in models for name in model.model_fields}
    assert {field.name for field in fields(kind)} <= known


@pytest.mark.translation
@pytest.mark.parametrize("kind", LAYOUTS)
def test_the_texts_of_a_form_are_translated(kind: str) -> None:
    texts = {text for field in fields(kind) for text in (field.label, field.hint, *field.choices.values())}
    texts.add(NEW_LABELS.get(kind, ""))
    assert [text for text in sorted(texts) if text not in CHINESE and not text.isupper() and len(text) > 4] == []


@pytest.mark.parametrize(
    ("kind", "values", "shown"),
    [
        ("access_domain", {"policy": "sequence"}, {"sequence_mode"}),
        ("access_domain", {"policy": "source_nearest"}, {"parent_lines"}),
        ("access_domain", {"policy": "weight"}, {"sticky"}),
        ("pool", {"policy": "weight"}, {"sticky"}),
        ("access_domain", {"all_down": "records"}, {"all_down_records"}),
        ("address", {"mode": "manual"}, {"manual_status"}),
        ("address", {"monitors": [{}, {}]}, {"judgement"}),
        ("monitor", {"tls": True}, {"verify", "ca_certificate", "tls_name", "client_certificate", "client_key"}),
        ("monitor", {"certificate_days": 14, "method": "POST"}, {"certificate_fails", "request_body"}),
    ],
)
def test_fields_without_an_effect_are_hidden(kind: str, values: dict[str, Any], shown: set[str]) -> None:
    conditional = [field for field in fields(kind) if not field.applies({})]
    assert {field.name for field in conditional if field.applies(values)} == shown


def test_a_new_monitor_is_quick_and_asks_for_the_name_of_its_access_domain() -> None:
    related = RelatedDocuments(ConsoleState(), Draft(), host="www.example.com")
    values = {**DEFAULTS["monitor"], **related.defaults("monitor", {})}
    assert values["host"] == "www.example.com"
    for protocol in ("http", "ping"):
        assert str(failover_time("monitor", values | {"protocol": protocol}, related)).endswith("within 14 s")


def test_an_entered_ip_address_means_its_address_or_a_new_one_with_the_same_monitors() -> None:
    documents = related()
    pool = {"addresses": [{"address": "server"}]}
    assert documents.name_of("address", "192.0.2.1", pool) == "server"
    assert documents.name_of("address", "nothing", pool) == "nothing"
    assert documents.name_of("address", "192.0.2.2", pool) == "192.0.2.2"
    (created,) = documents.created_for([("address", "192.0.2.2")], Draft()).documents()
    assert values_of(created)["monitors"] == SERVER["monitors"]
    assert documents.created_for([("address", "server")], Draft()) == Draft()


@pytest.mark.parametrize(
    ("kind", "values", "text"),
    [
        ("monitor", {**WEB, "timeout": 2}, "failures are detected within 19 s"),
        ("monitor", {**WEB, "timeout": "soon"}, None),
        ("address", SERVER, "failures are detected within 28 s"),
        ("address", {**SERVER, "monitors": []}, "no failover: no address depends on health checks"),
        ("address", {**SERVER, "monitors": [{"monitor": "missing"}]}, None),
        ("pool", {"name": "pool"}, None),
    ],
)
def test_forms_say_how_long_a_failover_takes(kind: str, values: dict[str, Any], text: str | None) -> None:
    estimate = failover_time(kind, values, related())
    assert (None if estimate is None else str(estimate)) == text


@pytest.mark.parametrize(
    ("entered", "code"),
    [
        ("China Mobile", "mobile"),
        ("中国移动", "mobile"),
        ("移动", "mobile"),
        ("Office", "office"),
        ("other x", "other x"),
    ],
)
def test_lines_are_found_in_both_languages(entered: str, code: str) -> None:
    lines = {"office": CatalogueLine("office", "Office", "Office", "default", "custom")}
    assert LineNames(Translator(lines=lines)).code(entered) == code


def save(page: Page) -> None:
    """Waits for the dialog to close, so that the next one is not mistaken for it."""
    page.get_by_role("dialog").get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_role("dialog")).to_have_count(0)


def test_a_ttl_is_changed_with_three_clicks_and_input_survives_leaving_the_page(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/domains")
    page.get_by_role("link", name="gtm.example.com").first.click()
    page.get_by_role("button", name="Edit", exact=True).click()
    page.get_by_label("TTL").fill("30")
    expect(page.get_by_text("caches follow within 60 s at first, later within 30 s")).to_be_visible()
    page.reload()
    page.get_by_role("button", name="Edit", exact=True).click()
    expect(page.get_by_label("TTL")).to_have_value("30")
    save(page)
    expect(card(page, "Access domain", "gtm.example.com")).to_contain_text("30 s")
    with console.tutorial.node.client() as client:
        assert client.get("access_domain", "gtm.example.com/A").body["ttl"] == 30


@pytest.fixture
def new_server(console: TutorialConsole):
    with running_servers(console.tutorial.port, {"new": "127.3.3.4"}):
        yield


@pytest.mark.usefixtures("new_server")
def test_an_ip_address_is_added_to_a_pool_on_a_phone_after_its_answers_are_shown(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/", viewport=PHONE, color_scheme="dark")
    page.get_by_role("button", name="Menu").click()
    page.get_by_role("link", name="Pools").click()
    page.get_by_role("link", name="Unicom", exact=True).click()
    page.get_by_role("button", name="Edit …").click()
    form = page.get_by_role("dialog", name="Edit Unicom")
    form.get_by_role("combobox", name="Add address").fill("127.3.3.4")
    page.keyboard.press("Enter")
    expect(form.get_by_role("row", name="China Unicom")).to_contain_text("127.3.3.3, 127.3.3.4")
    assert serious(page) == []
    with console.tutorial.node.client() as client:  # somebody else writes the same pool meanwhile
        client.patch("pool", "Unicom", {"remark": "theirs"})
        save(page)
        pool = client.get("pool", "Unicom").body
        assert [address["address"] for address in pool["addresses"]] == ["server-unicom", "127.3.3.4"]
        assert pool["remark"] == "theirs"
        assert client.get("address", "127.3.3.4").body["monitors"] == [{"monitor": "web", "port": None}]
