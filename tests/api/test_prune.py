"""Pruning deletes documents that are not sent, but never all of them."""

import time
from collections.abc import Callable
from typing import Any

import pytest

from tests.support.given import address, override, pool
from trunkline.client import Client
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.silence import Silence
from trunkline.errors import DocumentError


def test_documents_that_are_not_sent_are_deleted(gtm: Client) -> None:
    gtm.apply([address("a"), address("b"), pool("P", ["a"])])
    gtm.apply([address("a")], prune=True)
    assert gtm.list("pool").body == []
    assert [document["name"] for document in gtm.list("address").body] == ["a"]


@pytest.mark.parametrize("verb", [Client.apply, Client.plan])
def test_an_empty_apply_deletes_nothing(gtm: Client, verb: Callable[..., Any]) -> None:
    gtm.apply([address("a"), pool("P", ["a"])])
    with pytest.raises(DocumentError, match=r"prune would delete all 2 objects of the node \(.*trunkline delete"):
        verb(gtm, [], prune=True)
    assert gtm.list("pool").body != []


def test_an_empty_node_can_be_pruned(gtm: Client) -> None:
    assert gtm.apply([], prune=True).documents == ()


@pytest.mark.parametrize("way", ["prune", "rollback", "undo", "delete"])
def test_the_orders_of_an_address_are_deleted_and_restored_with_it(gtm: Client, way: str) -> None:
    staying = address("b", "192.0.2.2")
    without = gtm.apply([staying]).revision
    creation = gtm.apply([address("a", "192.0.2.1")]).revision
    planned = Maintenance.model_validate({"name": "a", "reason": "disks", "starts": 4e9, "ends": 5e9})
    silence = Silence(name="a", reason="disks", expires=time.time() + 3600)
    gtm.apply([override("a", "drain"), planned, silence, override("b", "drain")])
    ways = {
        "prune": lambda: gtm.apply([staying], prune=True),
        "rollback": lambda: gtm.rollback(without),
        "undo": lambda: gtm.undo(creation),
        "delete": lambda: gtm.delete("address", "a"),
    }
    result = ways[way]()
    expected = {(kind, "a") for kind in ("address", "override", "maintenance", "silence")}
    assert {(change.kind, change.key) for change in result.documents} == expected
    assert not any("override a" in str(warning) for warning in result.warnings)
    assert {(change.kind, change.key) for change in gtm.undo(result.revision).documents} == expected


def test_another_name_in_the_file_does_not_end_a_drain(gtm: Client) -> None:
    gtm.apply([address("a", "192.0.2.1"), override("a", "drain")])
    with pytest.raises(DocumentError, match="trunkline rename address a 'new name'"):
        gtm.apply([address("new name", "192.0.2.1")], prune=True)
