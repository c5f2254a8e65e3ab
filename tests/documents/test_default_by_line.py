"""When health by line begins in an installation that has no settings."""

import pytest

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode, FoundLines, NodeSchema
from trunkline.documents.settings import Settings
from trunkline.replication.schema import FEATURES, own_schema

AGENT = Location(name="agent", lines=("mobile",))


def node(name: str, *, is_upgraded: bool = True) -> list[Document]:
    features = tuple(own_schema().features) if is_upgraded else FEATURES
    return [ClusterNode(name=name, joined=0), NodeSchema(name=name, digest="", rules={}, features=features)]


@pytest.mark.parametrize(
    ("documents", "expected"),
    [
        ([], False),
        ([AGENT], True),
        ([Location(name="agent")], False),
        ([Location(name="agent"), FoundLines(name="agent", lines=("cn_mobile_beijing",))], True),
        ([Location(name="agent", lines=("os_asia",))], False),
        ([*node("ns1"), Location(name="ns1", lines=("mobile",))], False),
        ([AGENT, *node("ns1"), *node("ns2")], True),
        ([AGENT, *node("ns1"), *node("ns2", is_upgraded=False)], False),
        ([AGENT, Settings(by_line=False)], False),
    ],
)
def test_it_needs_an_agent_on_a_carrier_and_upgraded_nodes(documents: list[Document], expected: bool) -> None:
    assert Config.of(documents).settings.by_line is expected
