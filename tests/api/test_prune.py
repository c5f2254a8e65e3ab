"""Pruning deletes documents that are not sent, but never all of them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from tests.support.given import address, override, pool
from trunkline.client import Client
from trunkline.documents.maintenance import Maintenance
from trunkline.errors import DocumentError, StillReferenced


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


def test_an_address_with_an_override_is_not_pruned(gtm: Client) -> None:
    gtm.apply([address("a"), address("b")])
    gtm.put(override("a", "down"))
    with pytest.raises(DocumentError, match="trunkline undrain a"):
        gtm.apply([address("b")], prune=True)


def test_an_address_with_planned_maintenance_is_neither_pruned_nor_deleted(gtm: Client) -> None:
    planned = Maintenance.model_validate({"name": "a", "reason": "disks", "starts": 4e9, "ends": 5e9})
    gtm.apply([address("a"), address("b"), planned])
    with pytest.raises(DocumentError, match="trunkline undrain --series a"):
        gtm.apply([address("b")], prune=True)
    with pytest.raises(StillReferenced, match="maintenance a"):
        gtm.delete("address", "a")
