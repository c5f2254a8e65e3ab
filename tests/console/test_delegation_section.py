"""The watch of a delegation is switched on in the console, and its result is shown there and on the command line."""

import json

from playwright.sync_api import expect

from tests.console.accessibility import findings
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.translated_steps import agree, button, in_both_languages
from tests.support.given import records, zone
from trunkline.console.i18n import Translator


@in_both_languages
def test_a_watched_zone_shows_its_last_result(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    node = console.tutorial.node
    name = f"{t.language}.example.org"
    with node.client() as client:
        client.put(zone(name, records("ns1", "A", node.host)))
    page = open_page(f"/zones/{name}", locale=t.language)
    section = page.locator(".delegation")
    section.get_by_label(t("Server of the parent zone")).fill(f"{node.host}:{node.dns}")  # it answers for the parent
    expect(section.get_by_role("switch", name=t("Watch the delegation"))).to_be_checked()
    button(page, t("Review and apply")).click()
    agree(page, t)
    sentence = {"en": f"the parent delegates to ns1.{name}", "zh": f"父域委派给 ns1.{name}"}[t.language]
    expect(section).to_contain_text(sentence)
    expect(section).to_contain_text(t("Checked at {time}", time="20"))
    assert findings(page, ".delegation") == []
    assert f": ok: the parent delegates to ns1.{name}" in node.run("show", "zone", name).stdout
    assert json.loads(node.run("show", "zone", name, "--json").stdout)["delegation"]["in_order"]
