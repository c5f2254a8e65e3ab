"""A node of the previous release follows drains and fails over. A node of a release before it is a problem."""

import socket
from pathlib import Path

import dns.message
import dns.query
import pytest

from tests.support import given
from tests.support.node_process import NodeProcess
from tests.support.processes import environment, run, running_node
from tests.support.releases import ROOT, node_of, source_of
from tests.support.waiting import TIMEOUT, eventually
from trunkline.replication.schema import PREVIOUS_RELEASE

TOO_OLD = "8463ac72"
NAME = "www.example.com"
FRANKFURT, TOKYO = "127.0.61.1", "127.0.61.2"


def answer_of(node: NodeProcess) -> set[str]:
    host, _, port = node.dns.partition(":")
    response = dns.query.tcp(dns.message.make_query(NAME, "A"), host, port=int(port), timeout=TIMEOUT)
    return {record.address for records in response.answer for record in records}


def test_the_previous_release_is_the_one_whose_upgrade_is_tested() -> None:
    assert f"FROM ?= {PREVIOUS_RELEASE}\n" in (ROOT / "packaging/Makefile").read_text()


@pytest.mark.slow
@pytest.mark.timers
def test_only_the_older_node_is_a_problem_and_the_previous_one_follows_drains_and_fails_over(tmp_path: Path) -> None:
    sources = {}
    for release in (TOO_OLD, PREVIOUS_RELEASE):
        (tmp_path / release).mkdir()
        sources[release] = source_of(release, tmp_path / release)
    with running_node(tmp_path / "ns1", "--location", "ns1") as primary:
        eventually(primary.is_ready)
        follow = "--follow", f"http://127.0.0.1:{primary.http}", "--follow-token-file", str(primary.state / "token")
        with (
            node_of(sources[PREVIOUS_RELEASE], tmp_path / "ns2", "--location", "ns2", *follow) as previous,
            node_of(sources[TOO_OLD], tmp_path / "ns3", "--location", "ns3", *follow),
            primary.client() as client,
            socket.create_server((FRANKFURT, 0), backlog=1000) as first_server,
            socket.create_server((TOKYO, first_server.getsockname()[1]), backlog=1000) as second_server,
        ):

            def await_answers(*ips: str) -> None:
                eventually(lambda: answer_of(previous) == set(ips))

            port = second_server.getsockname()[1]
            monitor = given.monitor("port", protocol="tcp", port=port, interval=1, timeout=1, evaluation_count=1)
            servers = [given.address(ip, ip, monitors=["port"]) for ip in (FRANKFURT, TOKYO)]
            pools = given.pool("eu", [FRANKFURT], site="Frankfurt"), given.pool("asia", [TOKYO], site="Tokyo")
            domain = given.domain(NAME, ["eu", "asia"], policy="sequence")
            client.apply([given.zone(), monitor, *servers, *pools, domain])
            await_answers(FRANKFURT)

            status = eventually(lambda: primary.run("status", "--all").stdout, lambda text: "a release before" in text)
            assert f"node ns3 runs a release before {PREVIOUS_RELEASE}" in " ".join(status.split())

            for url in (f"http://127.0.0.1:{primary.http}", previous.url):
                options = "--site", "frankfurt", "--tag", "ci", "--refuse-harm", "--url", url
                options += "--state", str(primary.state)
                drained = run(["drain", *options, "--reason", "release"], environment(), TIMEOUT)
                assert drained.returncode == 0, drained.stderr
                await_answers(TOKYO)
                ended = run(["undrain", *options], environment(), TIMEOUT)
                assert ended.returncode == 0, ended.stderr
                await_answers(FRANKFURT)

            first_server.close()
            await_answers(TOKYO)
