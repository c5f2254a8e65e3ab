"""When health by line begins in an installation that has no settings."""

import pytest

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode, FoundLines
from trunkline.documents.settings import Settings

AGENT = Location(name="agent", lines=("mobile",))


@pytest.mark.parametrize(
    ("documents", "expected"),
    [
        ([], False),
        ([AGENT], True),
        ([Location(name="agent")], False),
        ([Location(name="agent"), FoundLines(name="agent", lines=("cn_mobile_beijing",))], True),
        ([Location(name="agent", lines=("os_asia",))], False),
        ([ClusterNode(name="ns1", joined=0), Location(name="ns1", lines=("mobile",))], False),
        ([AGENT, ClusterNode(name="ns1", joined=0)], True),
        ([AGENT, Settings(by_line=False)], False),
    ],
)
def test_it_needs_an_agent_on_a_carrier(documents: list[Document], expected: bool) -> None:
    assert Config.of(documents).settings.by_line is expected
