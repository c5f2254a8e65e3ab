"""Ten kinds of problems at once on a real node: Home, `status`, the API, the metrics and alerts agree."""

import re
import socket
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import Browser, Page, ViewportSize, expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.console_server import Console, running_console
from tests.console.translated_steps import CLIENT, button, in_both_languages
from tests.support.given import address, domain, monitor, override, pool, zone
from tests.support.ports import free_port
from tests.support.processes import Node, running_node
from tests.support.steady_queries import steady_queries
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.console.problem_title import titled_summary
from trunkline.documents.document import Document
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.results.logs import LoggedAlert

pytestmark = pytest.mark.slow

KINDS = [
    "outage",
    "disabled_names",
    "failing_server",
    "unchecked",
    "overload",
    "failover",
    "flapping",
    "spare",
    "drain",
    "maintenance",
]
SERVERS = ("dead", "half", "blind", "small", "shaky", "primary", "standby", "drained", "good")
IPS = {name: f"127.0.54.{number}" for number, name in enumerate(SERVERS, start=1)}
PHONE = ViewportSize(width=360, height=640)
FAST = {"interval": 1, "timeout": 1, "evaluation_count": 1}


@dataclass
class Scene:
    node: Node
    client: Client
    console: Console
    token: str


def documents(port: int) -> list[Document]:
    monitors = {"half": ["port", "shop"], "blind": ["secret"]}
    fields: dict[str, dict[str, int]] = {"small": {"capacity": 1}}
    pools_by_name = {
        **{f"n{number}": ["dead"] for number in range(19)},
        "half": ["half"],
        "blind": ["blind"],
        "shaky": ["shaky", "good"],
        "busy": ["primary", "small"],
        "calm": ["good", "standby"],
        "planned": ["drained", "good"],
    }
    starts = datetime.now(UTC) + timedelta(hours=5)
    return [
        zone(),
        Settings(alerts=AlertSettings(flapping_seconds=3600)),  # `shaky` flaps until the last test has ended
        monitor("port", protocol="tcp", port=port, **FAST),
        monitor("shop", protocol="http", port=free_port(), **FAST),
        monitor("secret", protocol="http", port=port, header_env={"Key": "TRUNKLINE_HEADER_MISSING"}, **FAST),
        *(address(name, IPS[name], monitors=monitors.get(name, ["port"]), **fields.get(name, {})) for name in SERVERS),
        *(pool(name, [name]) for name in SERVERS),
        *(domain(f"{name}.example.com", pools, policy="sequence") for name, pools in pools_by_name.items()),
        domain("old.example.com", ["good"]),
        override("drained", "drain", "new disks"),
        Maintenance(name="good", reason="kernel update", starts=starts, ends=starts + timedelta(hours=1)),
    ]


@pytest.fixture(scope="module")
def scene(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Scene]:
    state = tmp_path_factory.mktemp("problems") / "state"
    port = free_port()
    with ExitStack() as stack:

        def listen(name: str) -> socket.socket:
            return stack.enter_context(socket.create_server((IPS[name], port), backlog=1000))

        servers = {name: listen(name) for name in SERVERS if name != "standby"}
        node = stack.enter_context(running_node(state))
        eventually(node.is_ready)
        client = stack.enter_context(node.client())
        client.apply(documents(port))
        client.patch("access_domain", "old.example.com/A", {"enabled": False})
        stack.enter_context(steady_queries(node, "busy.example.com"))
        stack.enter_context(steady_queries(node, "old.example.com"))  # a single query may precede the sampling
        url = stack.enter_context(running_console(f"http://127.0.0.1:{node.http}", state))

        def wait_for_answer(name: str, server: str) -> None:
            eventually(lambda: node.ask(CLIENT, f"{name}.example.com") == {IPS[server]})

        eventually(lambda: all(row.checks for row in client.checks(["dead", "primary", "standby", "shaky"])))
        # This alert is delayed. If it came with a change of `shaky`, that change would have two causes and its own row.
        eventually(lambda: client.log(LoggedAlert, kind="address", key="half"))
        for _ in range(3):
            servers["shaky"].close()
            wait_for_answer("shaky", "good")
            servers["shaky"] = listen("shaky")
            wait_for_answer("shaky", "shaky")
        eventually(lambda: client.loads().seconds > 10)  # fewer seconds say too little about overload
        servers["dead"].close()
        # Servers that fail together would be one problem.
        eventually(lambda: all(check.failed for check in client.checks(["dead"], last=5)[0].checks))
        servers["primary"].close()
        assert node.response(CLIENT, "old.example.com").rcode().name == "NXDOMAIN"
        # The overload's text gains its sender after some samples. That must not happen between two reads of a test.
        eventually(lambda: any("main_sender" in row.summary_reason.codes for row in client.problems().problems))
        eventually(lambda: [problem.kind for problem in client.problems().problems], lambda kinds: kinds == KINDS)
        yield Scene(node, client, Console(url), (state / "token").read_text().strip())


@pytest.fixture
def page(scene: Scene, browser: Browser, t: Translator) -> Iterator[Page]:
    """Home on a phone."""
    with browser.new_context(locale=t.language, viewport=PHONE, timezone_id="UTC", reduced_motion="reduce") as context:
        page = context.new_page()
        scene.console.open_page_as(page, "/", scene.token)
        yield page


def without_numbers(text: str) -> str:
    """Rates and times change between two reads."""
    return re.sub(r"[\d.,]+", "", text)


def test_the_command_and_the_metrics_have_the_list_of_the_api(scene: Scene) -> None:
    listed = scene.client.problems()
    assert (listed.headline, listed.names_down) == ("20 names are down", 20)
    assert scene.node.ask(CLIENT, "n0.example.com") == {IPS["dead"]}
    ended = scene.node.run("status", "--all", "--check")
    assert (ended.returncode, ended.stdout.splitlines()[0]) == (11, listed.headline)
    printed = without_numbers("".join(ended.stdout.split()))
    positions = [printed.index(without_numbers("".join(problem.summary.split()))) for problem in listed.problems]
    assert positions == sorted(positions)
    table = " ".join(scene.node.run("show", "addresses").stdout.split())
    assert re.search(r"standby .* down .* half .* degraded .* small .* overloaded .* shaky .* flapping .* good ", table)
    metrics = scene.client.request("GET", "/metrics")
    assert sorted(re.findall(r'trunkline_problems\{kind="(\w+)",severity="\w+"\} 1.0', metrics.text)) == sorted(KINDS)
    assert "trunkline_names_down 20.0" in metrics.text


def test_alerts_name_the_load_that_moved_and_the_overload(scene: Scene) -> None:
    (failover,) = eventually(lambda: scene.client.log(LoggedAlert, kind="address", key="primary"))
    assert re.search(r"now get small\n[\d.]+ queries/s moved to small\nsmall gets .* its capacity", failover.body)
    for title in ("servers are above their capacity", "disabled names are still queried"):
        alerts = eventually(lambda title=title: scene.client.log(LoggedAlert, kind="node", contains=title))
        assert [alert.severity for alert in alerts] == ["critical"]
    assert scene.node.log_lines('"query"') == []


@in_both_languages
def test_home_has_the_same_order_and_shows_the_outage_without_scrolling(
    scene: Scene, page: Page, t: Translator
) -> None:
    listed = scene.client.problems()
    headline = page.locator(".problems h2.outage")
    rows = page.locator(".problem-summary")
    expect(headline).to_contain_text({"en": "20 names are down", "zh": "20 个域名不可用"}[t.language])
    expect(headline).to_be_in_viewport(ratio=1)
    expect(rows.first).to_contain_text(re.compile("dead.*n0.example.com (and|及另外) 18 "))
    expect(rows.first).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    expect(rows).to_have_count(7)  # the six worst, and the drain because of the overload
    button(page, t("Show {count} more", count=3)).click()
    expect(rows).to_have_count(len(KINDS))
    for shown, problem in zip(page.locator(".problem-list > li").all_text_contents(), listed.problems, strict=True):
        start, _, _ = titled_summary(t, problem.summary_reason).title.partition(" UTC")
        assert without_numbers(start) in without_numbers(shown)
    assert findings_in_both_themes(page) == []


@in_both_languages
def test_overload_and_flapping_are_states_and_flaps_are_one_event(scene: Scene, page: Page, t: Translator) -> None:
    scene.console.go(page, "/addresses")
    banner = page.locator(".worst-problem .state-down")
    expect(banner).to_contain_text({"en": "20 names are down", "zh": "20 个域名不可用"}[t.language])
    expect(banner.get_by_role("link")).to_have_text(t("All {count} problems", count=len(KINDS)))
    for name, label in (("small", "Overloaded"), ("shaky", "Flapping"), ("half", "Degraded")):
        row = page.get_by_role("row").filter(has=page.locator(f"th a[href='/addresses/{name}/server']"))
        expect(row.locator(".chip").first).to_contain_text(t(label))
    expect(page.locator("main")).to_contain_text({"en": "6 changes in 1 min", "zh": "1 分钟内变化 6 次"}[t.language])
    scene.console.go(page, "/domains")
    expect(page.get_by_role("row", name="busy.example.com").locator(".chip")).to_contain_text(t("Failed over"))
    expect(page.get_by_role("row", name="calm.example.com").locator(".chip")).to_contain_text(t("Fewer servers"))
    scene.console.go(page, "/events?sought=shaky")
    folded = page.locator(".timeline > li").filter(has=page.locator(".flap"))
    expect(folded).to_have_count(1)
    expect(folded.locator(".flap")).to_have_count(8)  # an alert and an answer for each of four changes
