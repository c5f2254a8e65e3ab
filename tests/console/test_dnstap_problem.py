"""A missing receiver of dnstap on Home."""

from pathlib import Path

from playwright.sync_api import Browser, expect

from tests.console.console_server import Console, running_console
from tests.stories.one_name import DOCUMENTS
from tests.support.processes import running_node
from tests.support.waiting import eventually

SHOWN = {
    "en-US": ("Log incomplete", "dnstap cannot write to unix:", "No connection to the receiver"),
    "zh-CN": ("日志不完整", "dnstap 无法写入 unix:", "无法连接接收端"),
}


def test_home_names_the_destination_and_the_cause(browser: Browser, tmp_path: Path) -> None:
    state = tmp_path / "state"
    with running_node(state, "--dnstap", f"unix:{tmp_path}/<i>socket", "--resolver", "127.0.0.1:9") as node:
        eventually(node.is_fresh)
        with node.client() as client:
            client.json("POST", "/v1/apply", {}, json=DOCUMENTS)
        with running_console(f"http://127.0.0.1:{node.http}", state) as url:
            eventually(lambda: node.log_lines("dnstap cannot write"))
            for locale, texts in SHOWN.items():
                with browser.new_context(locale=locale) as context:
                    page = context.new_page()
                    Console(url).open_page_as(page, "/", (state / "token").read_text().strip())
                    for text in (*texts, "<i>socket"):
                        expect(page.locator(".problem-list li")).to_contain_text(text)
