"""Home and Events name a machine, and not its addresses."""

import pytest
from playwright.sync_api import expect

from tests.console.console_server import Console, running_console
from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.waiting import eventually

pytestmark = pytest.mark.slow


def test_a_card_leads_to_the_events_of_its_machine(browser, tmp_path):
    monitor = given.monitor("tcp", protocol="tcp", port=free_port(), interval=1, timeout=1, evaluation_count=1)
    dead = given.address("www 1", "127.0.54.1", server="hk-1", monitors=["tcp"])
    spare = given.address("www 2", "127.0.54.2", server="bj-1")
    steered = given.zone(), given.pool("web", ["www 1", "www 2"]), given.domain("www.example.com", ["web"])
    state = tmp_path / "state"
    with running_node(state) as node, browser.new_page() as page:
        eventually(node.is_ready)
        with node.client() as client, running_console(f"http://127.0.0.1:{node.http}", state) as url:
            client.apply([monitor, dead, spare, *steered])
            eventually(lambda: client.log("alerts", key="www 1"))
            Console(url).open_page_as(page, "/", (state / "token").read_text().strip())
            expect(page.locator(".recent")).to_contain_text("address hk-1")
            details = page.locator(".problem-details").filter(has_text="hk-1")
            details.get_by_text("Details").click()
            expect(details.get_by_role("listitem").get_by_role("link", name="hk-1")).to_be_visible()
            details.get_by_role("link", name="Events").click()
            expect(page.locator(".timeline")).to_contain_text("hk-1 is down")
            Console(url).go(page, "/events?log=alerts&sought=www+1")
            expect(page.locator(".timeline")).to_contain_text("hk-1 is down")
