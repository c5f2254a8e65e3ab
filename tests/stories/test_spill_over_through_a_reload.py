"""A real node keeps its shares when a new process replaces it."""

from pathlib import Path

import httpx

from tests.stories.programs import running_program
from tests.support import given
from tests.support.processes import GTM
from tests.support.waiting import eventually

CLIENTS = [f"11.0.{number}.1" for number in range(50)]
DOCUMENTS = [
    given.zone(),
    given.address("first", "192.0.2.1", capacity=120),
    given.address("second", "192.0.2.2"),
    given.pool("P", ["first", "second"], policy="sequence"),
    given.domain(GTM, ["P"], ttl=3600, spill_over=True),
]
DEMAND = {
    "version": [1000, 1],
    "rates": [{"lines": ["default"], "queries": {f"{GTM}/A": [200]}}],
    "capacities": {},
}


def test_each_network_keeps_its_server_through_a_reload(tmp_path: Path) -> None:
    with running_program(tmp_path, "--resolver", "127.0.0.1:9") as node:
        eventually(node.is_ready)
        with node.client() as client:
            client.apply(DOCUMENTS)
        headers = {"Authorization": f"Bearer {(node.state / 'token').read_text().strip()}"}
        url = f"http://127.0.0.1:{node.http}/v1/replication/demand"
        httpx.post(url, json={"agreed": DEMAND}, headers=headers, timeout=60).raise_for_status()

        def answers() -> list[set[str]]:
            return [node.ask(client) for client in CLIENTS]

        eventually(answers, lambda answered: {"192.0.2.2"} in answered)
        before = answers()
        assert node.replace() == 0
        eventually(node.is_fresh)
        assert answers() == before
