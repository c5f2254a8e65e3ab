"""A preview that waits for a silent server, in a browser."""

import socket

from playwright.sync_api import expect

from tests.console.translated_steps import button
from tests.support import given


def test_a_preview_says_that_it_waits_until_the_server_responds(open_page, console):
    with socket.create_server(("127.0.8.9", 0)) as silent, console.tutorial.node.client() as client:
        monitor = given.monitor("site", protocol="http", port=silent.getsockname()[1], timeout=60)
        client.apply([monitor, given.address("shop", "127.0.8.1", monitors=["site"], server="shop-1")])
        page = open_page("/addresses")
        console.go(page, page.get_by_role("link", name="shop-1", exact=True).get_attribute("href"))
        button(page, "More").click()
        page.get_by_role("menuitem", name="Change its share …").click()
        page.get_by_role("dialog").get_by_label("IP addresses").fill("127.0.8.9")
        button(page, "Preview changes").click()
        notice = page.get_by_text("Trying the change at the servers")
        expect(notice).to_be_visible()
    expect(button(page, "Apply")).to_be_visible()
    expect(notice).to_be_hidden()
