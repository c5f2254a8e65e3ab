"""Which node of a backup a folder becomes, and that its token opens that node."""

from ipaddress import ip_address
from pathlib import Path

import pytest

from tests.support.forked import run
from tests.support.joining import inviting_node, own_port, run_join
from tests.support.processes import environment, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.control.tokens import hash_of
from trunkline.documents.role import MemberRole
from trunkline.errors import Conflict, NotFound
from trunkline.joining import restored_node
from trunkline.joining.restored_node import BackupNodes, member_for
from trunkline.runtime.member_file import SavedMember, save_member

NS1, NS2 = "https://192.0.2.1:8443", "https://198.51.100.1:9443"
TWO = BackupNodes("ns2", {}, {"ns1": NS1, "ns2": NS2}, primary="ns1", token_hashes=frozenset({hash_of("known")}))
MAKER_UNKNOWN = BackupNodes("", {}, {"ns1": NS1, "ns2": NS2}, primary="ns2")
NAMED = BackupNodes("ns1", {"https": "10.0.0.1:8443"}, {"ns1": "https://ns1.example.com"}, primary="ns1")
SINGLE = BackupNodes("ns1", {"https": "192.0.2.1:8443"}, {}, primary="")


@pytest.mark.parametrize(
    ("nodes", "address", "wanted", "name", "options"),
    [
        (TWO, "192.0.2.1", None, "ns1", {"https": "*:8443", "advertise": NS1}),
        (TWO, "203.0.113.1", None, "ns2", {"https": "*:9443"}),
        (TWO, "10.0.0.1", None, "ns2", {"https": "*:9443", "advertise": NS2}),
        (TWO, "198.51.100.1", "ns1", "ns1", {"https": "*:8443"}),
        (MAKER_UNKNOWN, "203.0.113.1", None, "ns2", {"https": "*:9443"}),
        (NAMED, "203.0.113.1", None, "ns1", {"https": "*:8443", "advertise": "https://ns1.example.com"}),
        (SINGLE, "192.0.2.1", None, "ns1", {"https": "192.0.2.1:8443"}),
        (SINGLE, "203.0.113.1", "other", "other", {"https": "*:8443"}),
    ],
    ids=["former address", "new address", "NAT", "chosen", "earlier release", "host name", "single", "single, moved"],
)
def test_an_empty_folder_gets_the_name_and_port_of_a_node(
    nodes: BackupNodes,
    address: str,
    wanted: str | None,
    name: str,
    options: dict[str, str],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(restored_node, "machine_addresses", lambda: [ip_address(address)])
    monkeypatch.setattr(restored_node, "main_address", lambda: ip_address(address))
    assert member_for(tmp_path, nodes, wanted) == SavedMember(MemberRole.NODE, name, "", options=options)


def test_a_folder_in_use_keeps_its_name_and_a_wrong_name_is_refused(tmp_path: Path) -> None:
    with pytest.raises(NotFound, match="one of ns1, ns2"):
        member_for(tmp_path, TWO, "ns3")
    (tmp_path / "token").write_text("known\n")
    assert member_for(tmp_path, TWO, None) is None
    with pytest.raises(Conflict, match="keeps its name"):
        member_for(tmp_path, TWO, "ns1")
    save_member(tmp_path, SavedMember(MemberRole.AGENT, "beijing", "hash"))
    with pytest.raises(Conflict, match="the agent beijing"):
        member_for(tmp_path, TWO, None)


@pytest.mark.slow
def test_the_token_opens_a_restored_replica_whose_primary_is_lost(tmp_path: Path) -> None:
    """The backup is from ns1, which has no saved name, after ns2 was promoted."""
    backup = str(tmp_path / "backup.sqlite")
    with inviting_node(tmp_path / "ns1") as ns1:
        eventually(ns1.is_ready)
        assert run_join(ns1.run("invite", "node", "ns2").stdout, tmp_path / "ns2", *own_port()).returncode == 0
        with running_node(tmp_path / "ns2"):
            eventually(lambda: ns1.run("nodes", "promote", "ns2").returncode == 0)
            assert run(["backup", backup, "--state", str(ns1.state)], environment(), TIMEOUT).returncode == 0
    restored = run(["restore", backup, "--state", str(tmp_path / "new")], environment(), TIMEOUT)
    assert "the backup is from ns1, one of the nodes ns1, ns2 (primary)\nthis machine is now ns1" in restored.stdout
    with running_node(tmp_path / "new") as node:
        eventually(node.is_ready)
        with node.client() as client:
            assert client.me().role == "admin"
            assert client.promote_node("").name == "ns1"
            eventually(lambda: client.me().name == "local-ns1")  # it is stored, so other nodes accept it too
