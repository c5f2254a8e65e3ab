"""Both main scenarios with a failed server: pages, previews, alerts and commands have one name for each machine."""

from __future__ import annotations

import asyncio
import re
import shlex
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

import pytest
from anyio.from_thread import start_blocking_portal
from playwright.sync_api import Browser, Page, expect

from tests.console.console_server import Console, running_console
from tests.console.translated_steps import agree, button, in_both_languages
from tests.support.local_servers import Webhook
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, Node, running_node
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import TIMEOUT, eventually
from trunkline.cli.errors import TEST_FAILED
from trunkline.console.i18n import Translator
from trunkline.console.pages import all_pages

pytestmark = pytest.mark.slow

FLAWS = re.compile(
    r"(?<!weak_point:)(www|shop) [A-Z]\w+ \d\b(?! (of|个))"  # the generated name of an address, outside an ID
    r"|(node|from|at|of|节点) here|  here  |本节点（本节点）"
    r"|[)）] ?[(（]"
)
OWN_FIELD = re.compile(r"[ -]*(name|address|addresses|名称|地址):")
"""A line of an object that is shown as it is stored."""

SCENARIOS = (
    "multi-isp www.example.com --mobile 127.0.55.1 --telecom 127.0.55.2 --unicom 127.0.55.3",
    "nearest-site shop.example.com --site frankfurt=127.0.55.4,127.0.55.5 --site virginia=127.0.55.6",
)
COMMANDS = (
    *("status", "show", "server list", "simulate --each", "simulate --address telecom-1", "doctor --quick"),
    *(f"show {kind}" for kind in ("pools", "monitors", "overrides", "silences", "maintenance")),
    *("show mobile-1", "show telecom-1", "show address mobile-1", "show 'www Global'", "show shop.example.com"),
    *("show 'www check' --references", "show mobile-1 --references"),
    *(f"log {log}" for log in ("events", "incidents", "history", "answers", "alerts", "health")),
    *(f"probe {name}.example.com" for name in ("www", "shop")),
    *(f"explain {name}.example.com --from {CLIENTS['mobile']}" for name in ("www", "shop")),
    *("drain telecom-1 --dry-run", "drain --site virginia --dry-run", "undrain unicom-1 --dry-run"),
    *("server set telecom-1 127.0.55.9 --dry-run", "server remove frankfurt-2 --dry-run"),
    *("set address telecom-1 enabled=false --dry-run", "set monitor 'www check' host=wrong.example.com --dry-run"),
)
CANVAS = "/domains/www.gtm.example.com/A"
EXAMPLES = {
    "/domains/{name:path}/{type}": [CANVAS, "/domains/shop.gtm.example.com/A"],
    "/domains/new": ["/domains/new?created=www.gtm.example.com/A"],
    "/zones/{name:path}": ["/zones/gtm.example.com"],
    "/probe": ["/probe?name=www.gtm.example.com", f"/probe?view=explain&name=www.example.com&from={CLIENTS['mobile']}"],
    "/weak-points": ["/weak-points", "/weak-points?view=simulate&line=telecom"],
    "/events": ["/events", "/events?log=alerts"],
    "/pools/{name}": [quote("/pools/www Global")],
    "/addresses": ["/addresses", "/addresses?state=down"],
    "/addresses/{name}": [quote("/addresses/www Mobile 1")],
    "/addresses/{name}/server": [quote("/addresses/www Unicom 1/server")],
    "/monitors/{name}": [quote("/monitors/www check")],
}
UNFOLDED_TEXT = "part => { part.querySelectorAll('details').forEach(one => one.open = true); return part.innerText; }"
SETTLED = """() => new Promise(done => {
  let timer = setTimeout(done, 400);
  setTimeout(done, 3000);
  new MutationObserver(() => { clearTimeout(timer); timer = setTimeout(done, 400); })
    .observe(document.body, {childList: true, subtree: true});
})"""
"""Some parts of a page are filled after it has been sent."""


@dataclass
class Outage:
    node: Node
    texts: dict[str, str]
    """What was printed and sent on the way to it."""


def output_of(node: Node, command: str) -> str:
    done = node.run(*shlex.split(command))
    assert done.returncode in (0, TEST_FAILED), done.stderr
    return done.stdout + done.stderr


def flaws_in(texts: dict[str, str]) -> list[tuple[str, str]]:
    lines = ((source, line) for source, text in texts.items() for line in text.splitlines())
    return [(source, line) for source, line in lines if FLAWS.search(line) and not OWN_FIELD.match(line)]


async def messages_until(webhook: Webhook, word: str) -> str:
    text = ""
    while word not in text:
        message = await asyncio.wait_for(webhook.got.get(), TIMEOUT)
        text += f"{message['title']}\n{message['message']}\n"
    return text


@pytest.fixture(scope="module")
def outage(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Outage]:
    port = free_port()
    pages = {"www.example.com": 200, "shop.example.com": 200}
    with ExitStack() as stack, running_node(tmp_path_factory.mktemp("node")) as node:
        servers = {number: stack.enter_context(ExitStack()) for number in range(1, 7)}
        for number, server in servers.items():
            server.enter_context(virtual_hosts(pages, f"127.0.55.{number}", port))
        portal = stack.enter_context(start_blocking_portal())
        webhooks = {"en": Webhook(), "zh": Webhook()}
        for webhook in webhooks.values():
            stack.enter_context(portal.wrap_async_context_manager(webhook.serving()))
        eventually(node.is_ready)
        client = stack.enter_context(node.client())
        groups = [{"name": code, "channels": [{"url": hook.url, "language": code}]} for code, hook in webhooks.items()]
        client.apply({"contact_groups": groups, "settings": [{"name": "global", "alert_groups": list(webhooks)}]})
        options = "--zone gtm.example.com --nameserver-addresses 127.0.0.1 --within 10s --enable"
        commands = [f"scenario {text} {options} --check http://{text.split()[1]}:{port}/" for text in SCENARIOS]
        commands += ["drain virginia-1 --reason disks --at 02:00 --for 1m", "drain unicom-1 --reason disks"]
        commands += ["silence unicom-1 --reason disks --for 1h"]
        texts = {command: output_of(node, command) for command in commands}
        for word, numbers in {"frankfurt-": (4, 5), "mobile-1": (1,)}.items():
            for number in numbers:
                servers[number].close()
            texts |= {f"{code} {word}": portal.call(messages_until, hook, word) for code, hook in webhooks.items()}
        yield Outage(node, texts)


def test_commands_and_alerts(outage: Outage) -> None:
    with outage.node.client() as client:
        reports = [f"log incidents {incident.id}" for incident in client.logged_incidents()]
    outputs = {command: output_of(outage.node, command) for command in (*COMMANDS, *reports)}
    assert flaws_in(outage.texts | outputs) == []


def text_of(page: Page) -> str:
    page.evaluate(SETTLED)
    return "\n".join([page.title(), *(part.evaluate(UNFOLDED_TEXT) for part in page.locator("main, .q-dialog").all())])


def dialogs(page: Page, console: Console, t: Translator) -> Iterator[tuple[str, str]]:
    for card, label in (
        ("www Global", "Edit …"),
        *(("telecom-1", label) for label in ("Edit …", "Drain …", "Disable")),
    ):
        console.go(page, CANVAS)
        page.get_by_role("button", name=re.compile(f"^{card} ")).click()
        button(page.get_by_role("complementary", name=t("Details")), t(label)).click()
        expect(page.locator(".q-dialog .actions")).to_be_visible()
        yield f"{card}: {label}", text_of(page)


@in_both_languages
def test_pages_and_previews(outage: Outage, browser: Browser, t: Translator) -> None:
    node = outage.node
    with node.client() as client:
        examples = EXAMPLES | {
            "/incidents/{id}": [f"/incidents/{incident.id}" for incident in client.logged_incidents()]
        }
    with (
        running_console(f"http://127.0.0.1:{node.http}", node.state) as url,
        browser.new_page(locale=t.language, reduced_motion="reduce") as page,
    ):
        console = Console(url)
        console.open_page_as(page, "/", (node.state / "token").read_text().strip())
        texts = {}
        for path in (path for listed in all_pages() for path in examples.get(listed.path, [listed.path])):
            console.go(page, path)
            texts[path] = text_of(page)
        texts.update(dialogs(page, console, t))
    assert flaws_in(texts) == []


def test_a_mistyped_check_is_undone_on_its_card_and_costs_no_certain_time(browser: Browser, tmp_path: Path) -> None:
    with virtual_hosts({"www.example.com": 200}) as port, running_node(tmp_path) as node, browser.new_page() as page:
        eventually(node.is_ready)
        options = f"--zone example.com --check http://www.example.com:{port}/ --within 10s --enable"
        output_of(node, f"scenario nearest-site www.example.com --site frankfurt=127.0.0.1 {options}")
        with node.client() as client, running_console(f"http://127.0.0.1:{node.http}", tmp_path) as url:
            first = eventually(lambda: client.server("frankfurt-1").because, lambda text: "HTTP 200 in" in text)
            eventually(lambda: client.server("frankfurt-1").because != first)  # the latency is that of the latest check
            Console(url).open_page_as(page, "/", (tmp_path / "token").read_text().strip())
            client.patch("monitor", "www check", {"host": "www.exmaple.com"})
            card = page.locator(".problem-list > li").filter(has_text="→ www.exmaple.com")
            expect(card.locator(".problem-summary")).to_contain_text("HTTP 404")
            expect(page.locator(".outage")).to_contain_text("users may be unaffected")
            expect(card.locator(".outcome")).to_contain_text("asks for none of")
            button(card, "Undo").click()
            agree(page, Translator())
            (incident,) = eventually(client.logged_incidents, lambda incidents: incidents[0].ended)
            assert incident.summary == "www.example.com: some users may have had failed requests"
            assert "Without service" not in output_of(node, f"log incidents {incident.id}")
            for line in client.availability("www.example.com").lines:
                assert line.seconds.high == 0 < line.unknown_seconds
