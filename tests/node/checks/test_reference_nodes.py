"""When a node takes the silence of all servers and all other nodes for a loss of its own uplink."""

import pytest

from tests.support import given
from tests.support.real_site import real_site
from trunkline.documents.node_documents import ClusterNode
from trunkline.node.monitoring.reference_nodes import ReferenceNodes

NODES = [ClusterNode(name=name, url=f"https://{name}.example", joined=0) for name in ("ns1", "ns2")]
CHECKED = [given.address("a", "192.0.2.1", monitors=["web"]), given.address("b", "192.0.2.2", monitors=["web"])]
UNCHECKED = [
    given.address("c", "192.0.2.3"),
    given.monitor("far", places=["ns2"]),
    given.address("d", "192.0.2.4", monitors=["far"]),
]


@pytest.mark.parametrize(
    ("members", "fields", "urls"),
    [
        pytest.param(["a", "b"], {}, ("https://ns2.example",), id="all servers are checked"),
        pytest.param(["a", "b", "c"], {}, (), id="a standby is not checked"),
        pytest.param(["a", "b", "d"], {}, (), id="a standby is checked only from elsewhere"),
        pytest.param(["a", "b"], {"all_down": "records", "all_down_records": ["192.0.2.9"]}, (), id="a fallback"),
        pytest.param(["a", "b"], {"all_down": "empty"}, (), id="the other IP version is not checked"),
    ],
)
def test_other_nodes_are_references_only_if_there_is_nothing_to_fail_over_to(members, fields, urls):
    name = given.domain(pools=["Main"], **fields)
    config = given.config(NODES, given.monitor(), CHECKED, UNCHECKED, given.pool("Main", members), given.zone(), name)
    assert ReferenceNodes("ns1").urls(config) == urls


def test_a_single_silent_server_says_nothing_about_the_uplink():
    assert ReferenceNodes("ns1").urls(given.config(NODES, given.monitor(), CHECKED[0])) == ()


def test_a_site_with_both_versions_has_nothing_to_fail_over_to():
    config = given.config(NODES, given.monitor(), given.zone(), real_site(all_down="empty"))
    assert ReferenceNodes("ns1").urls(config) == ("https://ns2.example",)
