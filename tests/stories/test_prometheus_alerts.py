"""The alert rules, applied to the metrics of a real node: one failure is one alert, with a name. A drain is none."""

import re
import shutil
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.documents.silence import Silence

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool: `make tools` installs it")

RULES = Path(__file__).parents[2] / "packaging" / "monitoring" / "alerts.yml"
WWW = "www.example.com"
PAY = "pay.example.com"


class Statuses(dict[str, int]):
    """The HTTP status of each host at the web server, and how often each was asked for."""

    def __init__(self, *hosts: str) -> None:
        super().__init__(dict.fromkeys(hosts, 200))
        self.requests: Counter[str] = Counter()

    def get(self, host, default=None):
        status = super().get(host, default)
        self.requests[host] += 1
        return status


@dataclass
class Scene:
    client: Client
    folder: Path
    port: int
    statuses: Statuses

    def apply(self, *documents: Document) -> None:
        """Addresses with the monitor `web` are up, and those with `closed` down."""
        fast = {"interval": 1, "timeout": 1}
        web = given.monitor("web", protocol="http", host=WWW, port=self.port, **fast)
        closed = given.monitor("closed", protocol="tcp", port=free_port(), **fast)
        self.client.apply([given.zone("example.com"), web, closed, *documents])

    def wait_for(self, **kinds: int) -> None:
        eventually(lambda: self.client.problems().kinds, lambda listed: listed == kinds)

    def require_alerts(self, *expected: str) -> None:
        """Fails unless exactly these alerts fire after two nodes have had the present metrics for ten minutes."""
        metrics = self.client.request("GET", "/metrics").text
        samples = re.findall(r"^(trunkline_\w+)(?:{(.*)})? (.+)$", metrics, re.MULTILINE)
        series = [
            {"series": f'{name}{{job="trunkline",instance="{node}",{labels}}}', "values": f"{value}x10"}
            for node in ("ns1", "ns2")
            for name, labels, value in samples
        ]
        check = {
            "eval_time": "10m",
            "expr": 'count by (alertname, severity, name, server) (ALERTS{alertstate="firing"})',
            "exp_samples": [_sample(alert) for alert in expected],
        }
        case = {"interval": "1m", "input_series": series, "promql_expr_test": [check]}
        path = self.folder / "alerts.test.yml"
        path.write_text(yaml.safe_dump({"rule_files": [str(RULES)], "tests": [case]}))
        done = subprocess.run(["promtool", "test", "rules", str(path)], capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr


def _sample(alert: str) -> dict[str, object]:
    """`alert` is the number of alerts, their name, and their labels."""
    count, name, labels = alert.split(" ", 2)
    return {"labels": f'{{alertname="{name}", {labels}}}', "value": int(count)}


@pytest.fixture
def scene(tmp_path: Path) -> Iterator[Scene]:
    statuses = Statuses(WWW, PAY)
    with virtual_hosts(statuses) as port, running_node(tmp_path / "ns1", "--resolver", "127.0.0.1:9") as node:
        eventually(node.is_ready)
        with node.client() as client:
            yield Scene(client, tmp_path, port, statuses)


def two_pools(monitor_of_first: str, *names: str) -> list[Document]:
    return [
        given.address("first", "127.0.0.1", monitors=[monitor_of_first]),
        given.address("standby", "127.0.0.3"),
        given.pool("First", ["first"]),
        given.pool("Standby", ["standby"]),
        *(given.domain(name, ["First", "Standby"], policy="sequence") for name in names),
    ]


def test_a_drain_of_the_only_address_of_a_pool_causes_no_alert(scene: Scene) -> None:
    scene.apply(*two_pools("web", WWW), given.override("first", "drain"))
    scene.wait_for(drain=1)
    scene.require_alerts()


def test_a_failover_is_one_warning(scene: Scene) -> None:
    scene.apply(*two_pools("closed", WWW, PAY))
    scene.wait_for(failover=1)
    scene.require_alerts(f'1 TrunklineServerProblem severity="warning", name="{PAY}", server="first"')


def test_a_silenced_failure_causes_no_alert(scene: Scene) -> None:
    scene.apply(*two_pools("closed", WWW), Silence(name="first", reason="known", expires=time.time() + 3600))
    scene.wait_for(silenced=1)
    scene.require_alerts()


@pytest.mark.parametrize("count", [1, 1000])
def test_names_that_lose_their_server_are_one_critical_alert(scene: Scene, count: int) -> None:
    domains = [given.domain(f"n{number:03}.example.com", ["Only"]) for number in range(count)]
    scene.apply(given.address("only", "127.0.0.2", monitors=["closed"]), given.pool("Only", ["only"]), *domains)
    scene.wait_for(outage=1)
    scene.require_alerts('1 TrunklineNamesDown severity="critical", name="n000.example.com"')


def test_a_page_that_fails_everywhere_is_one_critical_alert(scene: Scene) -> None:
    scene.apply(given.address("shop", "127.0.0.1", monitors=["web"]), given.pool("Shop", ["shop"]))
    pay = given.domain("pay-gtm.example.com", ["Shop"], public_names=[PAY], fail_over_alone=True)
    scene.client.apply([given.domain(WWW, ["Shop"]), pay])
    eventually(lambda: scene.statuses.requests[PAY] >= 2)  # the node then knows that the page has worked
    scene.statuses[PAY] = 502
    scene.wait_for(failing_server=1)
    scene.require_alerts(f'1 TrunklineServerProblem severity="critical", name="{PAY}"')
