"""Both main scenarios with a failed server: pages, previews, alerts and commands have one name for each machine."""

import asyncio
import re
import shlex
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from pkgutil import resolve_name
from urllib.parse import quote

import pytest
from anyio.from_thread import start_blocking_portal
from playwright.sync_api import Browser, Page, expect
from typer import Typer

from tests.console.console_server import Console, running_console
from tests.console.translated_steps import agree, button, in_both_languages
from tests.support.local_servers import Webhook
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, Node, running_node
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import TIMEOUT, eventually
from trunkline.cli.command_table import COMMANDS, entries_of
from trunkline.cli.errors import TEST_FAILED
from trunkline.cli.tables import TABLES
from trunkline.console.i18n import Translator
from trunkline.console.pages import all_pages
from trunkline.console.series_panels import queries_to
from trunkline.reasons.titles import TitleTable
from trunkline.results.series import Day, Series, SeriesKind

pytestmark = pytest.mark.slow

FLAWS = re.compile(
    r"(node|location|from|at|of|for|Edit|Delete|Remove|Promote) here\b|[一-鿿] ?here|(^|  |\t)here(  |\t|$)"
    r"|本节点（本节点）"  # the only node
    r"|[)）] ?[(（]"
)
STORED = re.compile(r"^name: (?s:.*?)^revision \d+$|^(name|名称): .*$", re.MULTILINE)
"""An object as it stands in a file, with which `show` begins; or the field that holds a name."""

SERVERS = {
    "mobile-1": ("127.0.55.1", "::1"),
    "telecom-1": ("127.0.55.2",),
    "unicom-1": ("127.0.55.3",),
    "frankfurt-1": ("127.0.55.4",),
    "frankfurt-2": ("127.0.55.5",),
    "virginia-1": ("127.0.55.6",),
}
SCENARIOS = (
    "multi-isp www.example.com --mobile 127.0.55.1,::1 --telecom 127.0.55.2 --unicom 127.0.55.3",
    "nearest-site shop.example.com --site frankfurt=127.0.55.4,127.0.55.5 --site virginia=127.0.55.6",
)
DRILL_TITLES = {"en": "failover drill of telecom-1", "zh": "telecom-1 的故障切换演练"}
READING = (
    *("status", "show", "show --summary", "server list", "doctor --quick", "healthcheck", "brake", "cookies"),
    *("nodes list", "token list", "token whoami", "zone check gtm.example.com"),
    *("lines tree", "lines coverage", "lines layers", "lines test", f"lines show {CLIENTS['mobile']}"),
    *("simulate --each", "simulate --address telecom-1", "simulate --site virginia"),
    *(f"show {kind}" for kind in TABLES),
    *("show mobile-1", "show telecom-1", "show unicom-1", "show server frankfurt-1", "show address frankfurt-1"),
    *("show address 127.0.55.1", "show 'www Global'", "show shop.example.com", "show www.example.com"),
    *("show 'www check' --references", "show telecom-1 --references"),
    *(f"log {log}" for log in ("events", "incidents", "history", "answers", "alerts", "health")),
    *("log notifications", "log tables"),
    *(f"probe {name}.example.com" for name in ("www", "shop")),
    *(f"explain {name}.example.com --from {CLIENTS['mobile']}" for name in ("www", "shop")),
)
PREVIEWS = (
    *("drain telecom-1", "drain mobile-1", "drain 127.0.55.1", "drain --site virginia", "drain --pool 'www Global'"),
    *("undrain unicom-1",),
    *("server set telecom-1 127.0.55.9", "server remove frankfurt-2", "server add new 127.0.55.9 --beside mobile-1"),
    *("set address telecom-1 enabled=false", "set monitor 'www check' host=wrong.example.com"),
)
NOT_READING = (
    *("scenario", "silence", "unsilence", "drill", "share", "unshare", "apply", "enable", "rename", "delete", "undo"),
    *("override", "disable", "fail-back", "version"),
    *("rollback", "alerts", "login", "logout", "invite", "token create", "token revoke", "nodes remove"),
    *("nodes promote", "nodes authority", "zone dnssec", "zone retransfer", "zone delete-dynamic"),
    *(f"lines {verb}" for verb in ("fetch-provinces", "import", "update", "divide", "remove", "rebuild", "rollback")),
    *("plan", "export", "lines diff", "lines compare"),  # these are about files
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
    "/addresses/{name}": [quote("/addresses/www Mobile 1"), quote("/addresses/www Unicom 1")],
    "/addresses/{name}/server": [quote("/addresses/www Mobile 1/server")],
    "/monitors/{name}": [quote("/monitors/www check")],
}
ALL_TEXT = """() => {
  document.querySelectorAll('details').forEach(part => part.open = true);
  const hints = [...document.querySelectorAll('[title], [aria-label]')].flatMap(part => [part.title, part.ariaLabel]);
  return [document.title, document.body.innerText, ...hints].join('\\n');
}"""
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


def flaws_in(texts: dict[str, str], node: Node) -> list[tuple[str, str]]:
    with node.client() as client:
        generated = [address["name"] for address in client.list("address").body]
    assert SERVERS.keys().isdisjoint(generated)
    lines = ((source, line) for source, text in texts.items() for line in STORED.sub("", text).splitlines())
    return [(source, line) for source, line in lines if FLAWS.search(line) or any(map(line.count, generated))]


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
        servers = {name: stack.enter_context(ExitStack()) for name in SERVERS}
        for name, ips in SERVERS.items():
            for ip in ips:
                servers[name].enter_context(virtual_hosts(pages, ip, port))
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
        eventually(lambda: client.server("telecom-1").because, lambda text: "HTTP 200" in text)
        texts["drill"] = output_of(node, "drill telecom-1 --for 1s")
        texts |= {
            f"{code} drill": portal.call(messages_until, webhooks[code], words) for code, words in DRILL_TITLES.items()
        }
        for word in "frankfurt-", "mobile-1":
            for name in SERVERS:
                if name.startswith(word):
                    servers[name].close()
            texts |= {f"{code} {word}": portal.call(messages_until, hook, word) for code, hook in webhooks.items()}
        yield Outage(node, texts)


def test_commands_and_alerts(outage: Outage) -> None:
    with outage.node.client() as client:
        reports = [f"log incidents {incident.id}" for incident in client.logged_incidents()]
    previews = [f"{command} --dry-run" for command in PREVIEWS]
    outputs = {command: output_of(outage.node, command) for command in (*READING, *previews, *reports)}
    flaws = flaws_in(outage.texts | outputs, outage.node)
    assert not flaws, "\n".join(map(str, flaws))


def test_the_legend_of_a_chart_names_the_machine() -> None:
    t = Translator(titles=lambda: TitleTable({"www Telecom 1": "telecom-1"}))
    day = Day(0, 60, series=(Series(SeriesKind.ADDRESS_QUERIES, "www Telecom 1", values=(1.0,)),))
    chart = queries_to(t, "address", day)
    assert "telecom-1" in chart
    assert "www Telecom 1" not in chart


def test_no_command_is_forgotten() -> None:
    commands = []
    for name, entry in entries_of(COMMANDS).items():
        group = resolve_name(entry.source)
        subcommands = group.registered_commands if isinstance(group, Typer) else ()
        commands += [f"{name} {command.name}" for command in subcommands if not command.hidden] or [name]
    tried = [f"{command} " for command in (*READING, *PREVIEWS)]
    untried = [command for command in commands if not any(text.startswith(f"{command} ") for text in tried)]
    assert [command for command in untried if {command, command.split()[0]}.isdisjoint(NOT_READING)] == []


def text_of(page: Page) -> str:
    page.evaluate(SETTLED)
    return page.evaluate(ALL_TEXT)


def dialogs(page: Page, console: Console, t: Translator) -> Iterator[tuple[str, str]]:
    for card, label in (
        ("www Global", "Edit …"),
        ("mobile-1", "Drain …"),
        *(("telecom-1", label) for label in ("Edit …", "Disable", "Drain …")),
    ):
        console.go(page, CANVAS)
        page.get_by_role("button", name=re.compile(f"^{card} ")).first.click()
        button(page.get_by_role("complementary", name=t("Details")), t(label)).click()
        expect(page.locator(".q-dialog .actions")).to_be_visible()
        yield f"{card}: {label}", text_of(page)
    page.get_by_role("combobox", name=t("Further addresses")).fill("-1")
    expect(page.get_by_role("option").first).to_be_visible()
    yield "offered addresses", text_of(page)
    page.get_by_role("combobox", name=t("Further addresses")).fill("virginia-1")
    expect(page.get_by_role("option")).to_have_count(1)
    page.get_by_role("option").click()
    yield "chosen address", text_of(page)


@in_both_languages
@pytest.mark.long_form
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
            assert "{" not in path, "the page needs an entry in EXAMPLES"
            console.go(page, path)
            texts[path] = text_of(page)
        texts.update(dialogs(page, console, t))
    flaws = flaws_in(texts, node)
    assert not flaws, "\n".join(map(str, flaws))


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
            expect(card.locator(".outcome")).to_contain_text("asks for www.exmaple.com, which is not a name")
            button(card, "Undo").click()
            agree(page, Translator())
            (incident,) = eventually(client.logged_incidents, lambda incidents: incidents[0].ended)
            assert incident.summary == "www.example.com: it is unknown whether users were affected"
            assert "Without service" not in output_of(node, f"log incidents {incident.id}")
            for line in client.availability("www.example.com").lines:
                assert line.seconds.high == 0 < line.unknown_seconds
