"""Warnings about settings that have no effect because of another setting."""

from typing import Any

import pytest

from tests.support.given import address, config, domain, monitor, pool
from trunkline.documents.document import Document
from trunkline.documents.settings import Settings
from trunkline.documents.validation.warn import warn

MEMBERS: list[Document] = [
    monitor("web"), address("a", monitors=["web"]), address("b"), pool("P", ["a"]), pool("Q", ["a"]),
    pool("Unchecked", ["b"]),
]  # fmt: skip
HOME = {"pool": "P", "lines": ["default"]}
MOBILE = {"pool": "P", "lines": ["mobile"]}


def near(*pools: Any, **fields: Any) -> Document:
    return domain(pools=pools, policy="source_nearest", **fields)


WITHOUT: dict[str, tuple[Document, str]] = {
    "a pool without lines": (near(HOME, "Q"), "pools.1: without lines it is only used when the members for the client"),
    "one that is not the first": (near(MOBILE, "Q"), "pools.1: without lines"),
    "an address without lines": (pool("P", [{"address": "a", "lines": ["default"]}, "b"], policy="source_nearest"),
     "addresses.1: without lines"),
    "weights": (domain(pools=["P", {"pool": "Q", "weight": 9}]), "pools: round_robin ignores their weights (use the"),
    "sequence_mode": (domain(pools=["P"], sequence_mode="non_preemptive"), "sequence_mode: round_robin ignores it"),
    "records for the worst case": (domain(pools=["P"], all_down_records=["192.0.2.9"]),
     "all_down_records: they are not used, because all_down is all_addresses"),
    "events": (domain(pools=["P"], alert_events=["addr_alert"]), "alert_events: alert_mode global ignores"),
    "a standby that never serves": (pool("P", ["b", "a"], policy="sequence"),
     "addresses: b has no monitors, so it always counts as up, and a will never be used (add monitors to b)"),
    "a standby pool that never serves": (domain(pools=["Unchecked", "P"], policy="sequence"),
     "pools: no address of the pool Unchecked has a monitor, so it always counts as up, and P will never be used"),
    "a status without manual mode": (address("a", manual_status="unavailable"), "manual_status: it only applies"),
    "a brake without a limit": (Settings.model_validate({"brake": {"window": 9}}), "brake.window: it has no"),
}  # fmt: skip

WITH: dict[str, Document] = {
    "lines": near(HOME, {"pool": "Q", "lines": ["mobile"]}),
    "the first one serves whoever is on no line": near("Q", MOBILE),
    "weights": domain(pools=["P", {"pool": "Q", "weight": 9}], policy="weight"),
    "sequence_mode": domain(pools=["P"], policy="sequence", sequence_mode="non_preemptive"),
    "records for the worst case": domain(pools=["P"], all_down="records", all_down_records=["192.0.2.9"]),
    "a standby pool": domain(pools=["P", "Unchecked"], policy="sequence"),
    "a standby": pool("P", ["a", "b"], policy="sequence"),
    "a status in manual mode": address("a", mode="manual", manual_status="unavailable"),
    "a brake": Settings.model_validate({"brake": {"window": 9, "per_cent": 10}}),
}


def warnings_of(document: Document) -> list[str]:
    warnings = warn(config(MEMBERS, document), [(document.kind, document.key)])
    return [f"{one.field}: {one.reason}" for one in warnings if one.reason.code != "no_default"]


@pytest.mark.parametrize(("document", "message"), WITHOUT.values(), ids=WITHOUT)
def test_fields_without_effect_cause_a_warning(document: Document, message: str) -> None:
    (warning,) = warnings_of(document)
    assert warning.startswith(message)


@pytest.mark.parametrize("document", WITH.values(), ids=WITH)
def test_fields_with_an_effect_cause_no_warning(document: Document) -> None:
    assert warnings_of(document) == []
