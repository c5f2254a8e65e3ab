"""Provinces: new nodes know them at once; an upgrade alone moves no user to another server."""

import shutil

from tests.support.processes import running_node
from tests.support.waiting import eventually

GUANGDONG = "113.65.0.1"
"""China Telecom in Guangdong, whose network names contain no province."""

CONFIGURATION = """
zones:
  - name: example.com
    records: [{name: "@", type: NS, data: ns1.example.net.}]
addresses:
  - {name: south, endpoint: 192.0.2.1}
  - {name: others, endpoint: 192.0.2.2}
pools:
  - {name: South, addresses: [south]}
  - {name: Others, addresses: [others]}
access_domains:
  - name: www.example.com
    enabled: true
    policy: source_nearest
    pools: [{pool: South, lines: [cn_telecom_guangdong]}, {pool: Others, lines: [default]}]
"""


def test_operators_decide_when_provinces_move_users(tmp_path):
    state = tmp_path / "state"
    file = tmp_path / "gtm.yaml"
    file.write_text(CONFIGURATION)
    with running_node(state) as node:
        eventually(node.is_ready)
        assert node.run("apply", str(file)).returncode == 0
        assert node.ask(GUANGDONG, "www.example.com") == {"192.0.2.1"}
    shutil.rmtree(state / "lines")  # as in the state folder of a node that began before there were provinces
    with running_node(state) as node:
        eventually(node.is_fresh)
        assert node.ask(GUANGDONG, "www.example.com") == {"192.0.2.2"}
        preview = node.run("lines", "rebuild", "--dry-run")
        assert "www.example.com" in preview.stdout
        assert node.ask(GUANGDONG, "www.example.com") == {"192.0.2.2"}
        assert node.run("lines", "rebuild").returncode == 0
        assert node.ask(GUANGDONG, "www.example.com") == {"192.0.2.1"}
        assert "DB-IP City Lite" in node.run("lines", "layers").stdout
