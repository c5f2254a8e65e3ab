"""From the export of a provider to a complete comparison, without editing a file."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.stories.old_provider import old_provider
from tests.support.forked import run
from tests.support.processes import Node, environment
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.pool import Pool

EXPORTS = Path(__file__).parents[1] / "importers" / "exports"
RECORDS = [EXPORTS / "alidns-records-1.json", EXPORTS / "alidns-records-2.json"]
QUICKLY = ("--rate", "1000", "--line", "default", "--draws", "10")


class NodeWithWholeTable(Node):
    """The provider has the whole line table, and a forked node would have a reduced one."""

    def _begin(self, arguments, log):
        command = [Path(sys.executable).with_name("trunkline"), *arguments]
        return subprocess.Popen(command, env=environment(), stdout=log, stderr=log)


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("moving")
    node = NodeWithWholeTable(folder / "state")
    try:
        eventually(node.is_ready)
        files = [*map(str, RECORDS), str(EXPORTS / "alidns-weights.json")]
        done = run(["import", "alidns", *files], environment(), TIMEOUT)
        (folder / "gtm.yaml").write_text(done.stdout)
        applied = node.run("apply", str(folder / "gtm.yaml"))
        assert applied.returncode == 0, applied.stderr
        yield node
    finally:
        node.process.kill()
        node.end()


def test_the_answers_are_the_same_as_those_of_the_provider(node):
    with old_provider(RECORDS, {}) as port:
        done = node.run("compare", "example.com", "--with", f"127.0.0.1:{port}", "--rate", "1000", "--draws", "10")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "0 differ" in done.stdout


def test_exactly_the_planted_differences_are_found(node):
    changes = {
        ("www.example.com", "A", "unicom"): ["192.0.2.77"],
        ("api.example.com", "A", "default"): ["192.0.2.20"],
        ("static.example.com", "A", "default"): ["192.0.2.10", "192.0.2.12"],
    }
    with old_provider(RECORDS, changes) as port:
        done = node.run(
            "compare", "example.com", "--with", f"127.0.0.1:{port}", "--rate", "1000", "--draws", "10", "--json"
        )
    assert done.returncode == 11
    differences = json.loads(done.stdout)["differences"]
    lines = {(difference["name"], tuple(difference["lines"])) for difference in differences}
    assert ("www.example.com", ("unicom",)) in lines
    assert {name for name, _ in lines} == {"www.example.com", "api.example.com", "static.example.com"}


def test_with_sticky_answers_the_provider_may_return_any_member(node):
    with node.client() as client:
        pools = [Pool.model_validate(body) for body in client.list("pool").body if body["policy"] == "weight"]
        client.apply([pool.model_copy(update={"sticky": True}) for pool in pools])
        try:
            exit_codes = []
            for answer in ("192.0.2.10", "192.0.2.11", "192.0.2.77"):
                with old_provider(RECORDS, {("static.example.com", "A", "default"): [answer]}) as port:
                    done = node.run("compare", "example.com", "--with", f"127.0.0.1:{port}", *QUICKLY)
                exit_codes.append(done.returncode)
        finally:
            client.apply(pools)
    assert exit_codes == [0, 0, 11]
