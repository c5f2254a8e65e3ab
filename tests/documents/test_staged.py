"""Staged rollout: what is answered by while some changes wait, and others take effect at once."""

import pytest

from tests.support.given import active_member, address, config, domain, monitor, override, pool
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ZoneDeletion
from trunkline.documents.staged import with_urgent_changes

A = address("a")
B = address("b", "192.0.2.2")
LEFT = pool("Left", ["a"])
RIGHT = pool("Right", ["b"])
DOMAIN = domain(pools=["Left", "Right"])
DELETION = ZoneDeletion(name="example.com", after=1)
BEFORE = (monitor(), A, B, LEFT, RIGHT, DOMAIN)


@pytest.mark.parametrize(
    ("before", "put", "gone", "urgent"),
    [
        pytest.param([], [override("a", "down")], [], [override("a", "down")], id="an override"),
        pytest.param([override("a", "down")], [], [override("a", "down")], [], id="its end"),
        pytest.param([], [address("a", "192.0.2.9")], [], [], id="an address"),
        pytest.param([], [pool("Left", ["b"]), override("b", "up")], [], [override("b", "up")], id="both"),
        pytest.param(
            [override("a", "drain")],
            [address("new"), pool("Left", ["new"]), override("new", "drain")],
            [A, override("a", "drain")],
            [override("a", "drain"), override("new", "drain")],
            id="a drained address is renamed: it stays drained",
        ),
        pytest.param([], [active_member(LEFT, "a")], [], [active_member(LEFT, "a")], id="an active member"),
        pytest.param(
            [],
            [pool("Left", ["a", "b"]), active_member(LEFT, "b"), active_member(RIGHT, "b")],
            [],
            [active_member(RIGHT, "b")],
            id="active members, one of a pool that changes",
        ),
        pytest.param([], [DELETION], [], [DELETION], id="the serial of a copied zone"),
        pytest.param([], [DELETION, address("a", "192.0.2.9")], [], [], id="it waits with its records"),
    ],
)
def test_only_urgent_changes_are_made(
    before: list[Document], put: list[Document], gone: list[Document], urgent: list[Document]
) -> None:
    answered = config(BEFORE, before)
    newest = answered.changed(put, [(document.kind, document.key) for document in gone], 2)
    merged = with_urgent_changes(answered, newest)
    assert merged.documents == config(BEFORE, urgent).documents
    assert merged.revision == 1
