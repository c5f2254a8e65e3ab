"""Each preset scenario: set up by one command, queried with `trunkline probe`, with failing and recovering servers."""

import json
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.support.ports import free_port
from tests.support.processes import CLIENTS, Node, Server, running_node
from tests.support.waiting import eventually
from trunkline.cli.app import create_cli
from trunkline.results.status import AddressStatus

CHECKS = ["--interval", "1", "--timeout", "1", "--evaluation-count", "1"]
command = cache(create_cli)
"""Made once: that takes longer than most commands."""

DRAWS = 400
"""For a weight of one half 200 are expected, plus or minus 10; a difference of 60 is no coincidence."""


@dataclass
class Setup:
    """A scenario with its servers, identified by numbers: 1 is 127.1.1.1."""

    node: Node
    code: str
    name: str
    servers: dict[str, Server] = field(default_factory=dict)
    port: int = field(default_factory=free_port)

    def begin(self, numbers: str, *options: str) -> None:
        """Starts the servers, sets up the scenario, and waits until every check has reached its server."""
        self.up(numbers)
        checks = ["--port", str(self.port), *CHECKS] if numbers else []
        done = self.node.run("scenario", self.code, self.name, "--zone", "example.com", "--enable", *checks, *options)
        assert done.returncode == 0, done.stderr
        self.wait_for(numbers, "ok")

    def up(self, numbers: str) -> None:
        for number in numbers.split():
            self.servers[number] = Server(endpoint(number), self.port)

    def down(self, numbers: str) -> None:
        for number in numbers.split():
            self.servers[number].kill()

    def wait_for(self, numbers: str, state: str) -> None:
        """Waits until the checks of these servers have this state, and the available ones are in the answers."""
        wanted = {endpoint(number): (state, True) for number in numbers.split()}
        eventually(self.states, lambda states: states.items() >= wanted.items())

    def states(self) -> dict[str, tuple[str, bool]]:
        """By endpoint, the check state of each server of this scenario, and whether it is available."""
        with self.node.client() as client:
            rows = client.statuses(AddressStatus)
        mine = [(row, row.tasks[0]) for row in rows if row.tasks[0].port == self.port]
        return {row.endpoint: (task.state, row.available) for row, task in mine}

    def answer(self, line: str = "default") -> str:
        """The servers in one answer."""
        return numbered(self.node.ask(CLIENTS[line], self.name))

    def answers(self) -> dict[str, str]:
        return {line: self.answer(line) for line in CLIENTS}

    def drawn(self, line: str = "default", times: int = 40) -> Counter[str]:
        """How often each server is in this number of answers; one with half of the weight is never missing from
        forty."""
        return Counter(self.answer(line) for _ in range(times))

    def seen(self) -> dict[str, set[str]]:
        return {line: set(self.drawn(line)) for line in CLIENTS}

    def probe(self, line: str = "default") -> str:
        """The answer of `trunkline probe` for a line; in this process, because starting one takes long."""
        environment = {"TRUNKLINE_URL": f"http://127.0.0.1:{self.node.http}", "TRUNKLINE_STATE": str(self.node.state)}
        done = CliRunner().invoke(command(), ["probe", self.name, "--line", line, "--json"], env=environment)
        assert done.exit_code == 0, done.output
        (row,) = json.loads(done.stdout)
        return numbered(row["answer"])


def endpoint(number: str) -> str:
    return ".".join(["127", *[number] * 3])


def numbered(endpoints: object) -> str:
    assert isinstance(endpoints, (set, list))
    return " ".join(sorted(endpoint.split(".")[1] for endpoint in endpoints))


ONE, TWO, THREE, FOUR, FIVE, SIX = map(endpoint, "123456")


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with running_node(tmp_path_factory.mktemp("scenarios")) as one:
        eventually(one.is_ready)
        yield one


@pytest.fixture
def staged(node: Node) -> Iterator[Callable[..., Setup]]:
    """Starts a scenario; its servers end with the test."""
    with ExitStack() as ends:

        def begin(code: str, numbers: str, *options: str, name: str = "") -> Setup:
            setup = Setup(node, code, f"{name or code}.example.com")
            ends.callback(lambda: setup.down(" ".join(setup.servers)))
            setup.begin(numbers, *options)
            return setup

        yield begin


Staged = Callable[..., Setup]


def test_health_check_only_scenario_reports_failures_and_changes_no_answer(staged: Staged) -> None:
    setup = staged("health-check-only", "1 2", "--addresses", f"{ONE},{TWO}")
    assert setup.probe() == "1 2"
    setup.down("1")
    setup.wait_for("1", "alert")
    assert setup.answer() == setup.probe() == "1 2"
    setup.up("1")
    setup.wait_for("1 2", "ok")
    assert setup.answer() == "1 2"


def test_active_standby_fails_over_and_back(staged: Staged) -> None:
    setup = staged("active-standby", "1 2", "--primary", ONE, "--standby", TWO)
    assert setup.probe() == "1"
    setup.down("1")
    eventually(setup.answer, lambda answer: answer == "2")
    assert setup.probe() == "2"
    setup.up("1")
    eventually(setup.answer, lambda answer: answer == "1")


def test_non_preemptive_active_standby_stays_until_the_active_server_fails(staged: Staged) -> None:
    mode = ("--sequence-mode", "non_preemptive")
    setup = staged("active-standby", "1 2", "--primary", ONE, "--standby", TWO, *mode, name="stays")
    assert setup.probe() == "1"
    setup.down("1")
    eventually(setup.answer, lambda answer: answer == "2")
    setup.up("1")
    setup.wait_for("1 2", "ok")
    assert setup.answer() == setup.probe() == "2"
    setup.down("2")
    eventually(setup.answer, lambda answer: answer == "1")
    setup.up("2")
    setup.wait_for("1 2", "ok")
    assert setup.answer() == "1"


def test_active_active_distributes_by_weight_without_failed_servers(staged: Staged) -> None:
    centres = ("--centres", ONE, "--centres", TWO, "--centres", THREE)
    setup = staged("active-active", "1 2 3", *centres, "--weights", "2,1,1")
    assert setup.probe() in {"1", "2", "3"}
    assert abs(setup.drawn(times=DRAWS)["1"] - DRAWS / 2) < 60
    setup.down("1")
    eventually(setup.drawn, lambda counts: counts.keys() == {"2", "3"})
    assert setup.probe() in {"2", "3"}
    assert abs(setup.drawn(times=DRAWS)["2"] - DRAWS / 2) < 60
    setup.up("1")
    eventually(setup.drawn, lambda counts: counts.keys() == {"1", "2", "3"})


OWN = {"mobile": "1", "telecom": "2", "unicom": "3", "default": "1"}


def test_multi_isp_moves_clients_of_a_failed_carrier_to_the_next_available_one(staged: Staged) -> None:
    setup = staged("multi-isp", "1 2 3", "--mobile", ONE, "--telecom", TWO, "--unicom", THREE)
    assert setup.answers() == OWN
    assert setup.probe("telecom") == "2"
    setup.down("1")
    eventually(setup.answers, lambda answers: answers == OWN | {"mobile": "2", "default": "2"})
    assert setup.probe("mobile") == "2"
    setup.down("2 3")
    eventually(setup.answers, lambda answers: answers == dict.fromkeys(OWN, "1 2 3"))
    setup.up("1 2 3")
    eventually(setup.answers, lambda answers: answers == OWN)


def test_active_standby_multi_isp_keeps_clients_on_their_carrier_when_its_primary_fails(staged: Staged) -> None:
    primary = ("--primary-mobile", ONE, "--primary-telecom", TWO, "--primary-unicom", THREE)
    standby = ("--standby-mobile", FOUR, "--standby-telecom", FIVE, "--standby-unicom", SIX)
    setup = staged("active-standby-multi-isp", "1 2 3 4 5 6", *primary, *standby)
    assert setup.answers() == OWN
    setup.down("1")
    eventually(setup.answers, lambda answers: answers == OWN | {"mobile": "4", "default": "2"})
    assert setup.probe("mobile") == "4"
    setup.down("2 3 4")
    expected = {"mobile": "5", "telecom": "5", "unicom": "6", "default": "5"}
    eventually(setup.answers, lambda answers: answers == expected)
    setup.up("1 2 3 4")
    eventually(setup.answers, lambda answers: answers == OWN)


def test_active_active_multi_isp_distributes_on_each_line_independently(staged: Staged) -> None:
    egresses = [("mobile", ONE, FOUR), ("telecom", TWO, FIVE), ("unicom", THREE, SIX)]
    options = [option for line, *two in egresses for option_value in two for option in (f"--{line}", option_value)]
    setup = staged("active-active-multi-isp", "1 2 3 4 5 6", *options, "--weights", "1,1")
    expected = {"mobile": {"1", "4"}, "telecom": {"2", "5"}, "unicom": {"3", "6"}}
    eventually(setup.seen, lambda answers: answers.items() >= expected.items())
    assert setup.probe("unicom") in {"3", "6"}
    setup.down("1")
    eventually(setup.seen, lambda answers: answers.items() >= (expected | {"mobile": {"4"}}).items())
    assert setup.probe("mobile") == "4"
    setup.up("1")
    eventually(setup.seen, lambda answers: answers.items() >= expected.items())


CANVAS = """
monitors: [{{name: canvas, protocol: http, port: {port}, interval: 1, timeout: 1, evaluation_count: 1}}]
addresses:
  - {{name: one, endpoint: 127.1.1.1, monitors: [canvas]}}
  - {{name: two, endpoint: 127.2.2.2, monitors: [canvas]}}
pools: [{{name: canvas, policy: sequence, addresses: [one, two]}}]
access_domains: [{{name: custom.example.com, enabled: true, pools: [canvas]}}]
"""


def test_custom_scenario_answers_with_the_given_pools(staged: Staged, tmp_path: Path) -> None:
    setup = staged("custom", "")
    assert setup.probe() == ""
    setup.up("1 2")
    file = tmp_path / "canvas.yaml"
    file.write_text(CANVAS.format(port=setup.port))
    assert setup.node.run("apply", str(file)).returncode == 0
    setup.wait_for("1 2", "ok")
    assert setup.probe() == "1"
    setup.down("1")
    eventually(setup.answer, lambda answer: answer == "2")
    setup.up("1")
    eventually(setup.answer, lambda answer: answer == "1")
