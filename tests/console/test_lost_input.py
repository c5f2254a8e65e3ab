"""Input that is lost with the connection is sent again."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.steps import CANVAS

LOSE_ALL = "socket.io.engine.transport.ws.send = () => {}"
"""What the page sends from now on is lost, as on a connection that the console has closed already."""


def test_a_value_typed_while_the_connection_breaks_is_saved(open_page: Open) -> None:
    page = open_page(CANVAS)
    page.get_by_role("button", name="Edit", exact=True).click()
    form = page.get_by_role("dialog", name="Edit gtm.example.com/A")
    form.get_by_text("More").click()
    expect(form.get_by_label("Remark")).to_be_visible()
    page.evaluate(LOSE_ALL)
    form.get_by_label("Remark").fill("typed too early")
    page.evaluate("socket.io.engine.close()")
    form.get_by_role("button", name="Save to draft").click()
    expect(page.get_by_role("region", name="Draft")).to_contain_text("gtm.example.com/A: Remark changed")
