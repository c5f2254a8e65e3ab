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


def test_a_copy_leaves_out_a_drained_server_until_the_drain_ends(tmp_path: Path) -> None:
    port = free_port()
    zone = given.zone("example.com", secondaries=[f"127.0.0.1:{port}"], tsig=KEY)
    pool = given.pool("Servers", ["first", "second"], policy="sequence")
    with running_node(tmp_path / "state") as node, running_secondary("Knot DNS", port, node.dns) as secondary:
        eventually(node.is_fresh)
        node.client().apply([zone, *given.addresses("first", "second"), pool, given.domain(SHOP, ["Servers"], ttl=1)])
        answer = partial(secondary.answer, SHOP)
        drain = partial(node.run, "drain", "first", "--reason", "disks", "--browser-cache", "0s")
        eventually(answer, {"192.0.2.1"}.__eq__)

        drained = drain("--wait")
        assert (drained.returncode, answer()) == (0, {"192.0.2.2"})
        assert "no longer in any answer" in drained.stdout
        assert node.run("undrain", "first").returncode == 0
        eventually(answer, {"192.0.2.1"}.__eq__)

        drain("--for", "3s")
        eventually(answer, {"192.0.2.2"}.__eq__)
        eventually(answer, {"192.0.2.1"}.__eq__)

        secondary.stop()
        assert "not all secondary servers of example.com have copied" in drain().stdout
