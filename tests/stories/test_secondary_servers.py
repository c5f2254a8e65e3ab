"""Other name servers keep a copy of a zone that trunkline answers."""

from functools import partial
from pathlib import Path

import pytest

from tests.support import given
from tests.support.knot_process import KEY
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.secondary_server import PROGRAMS, running_secondary
from tests.support.waiting import eventually

HOSTS = [given.records(f"host{number}", "A", "192.0.2.1") for number in range(2000)]
SHOP = "shop.example.com"


@pytest.mark.parametrize(("program", "by"), [*((program, "ixfr") for program in PROGRAMS), ("NSD", "udp")])
def test_a_secondary_server_follows_each_change(tmp_path: Path, program: str, by: str) -> None:
    """All messages are signed, and the first transfer takes several."""
    port = free_port()
    zone = given.zone("example.com", *HOSTS, secondaries=[f"127.0.0.1:{port}"], tsig=KEY)
    with running_node(tmp_path / "state") as node, running_secondary(program, port, node.dns, by) as secondary:
        eventually(node.is_fresh)
        client = node.client()
        answer = partial(secondary.answer, SHOP)
        client.apply(
            [zone, given.address("server"), given.pool("Servers", ["server"]), given.domain(SHOP, ["Servers"])]
        )
        for endpoint in ("192.0.2.1", "203.0.113.1", "203.0.113.2"):
            client.apply([given.address("server", endpoint)])
            eventually(answer, {endpoint}.__eq__)
        client.delete("access_domain", f"{SHOP}/A")
        eventually(answer, set().__eq__)
        assert secondary.answer("host1999.example.com") == {"192.0.2.1"}
