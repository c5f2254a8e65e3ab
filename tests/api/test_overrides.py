"""Overrides: author and start time, expiry, and the end of a drain."""

import time
from typing import Any

import httpx
import pytest

from tests.support.expiry import until_expired
from tests.support.given import address, domain, override, pool, zone
from tests.support.node_process import NodeProcess
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.errors import StillReferenced
from trunkline.results.status import AddressStatus


@pytest.fixture
def served(gtm: Client) -> None:
    """Two access domains over two addresses, of TTL 20 and 50. The node remembers TTLs, so no other file has these."""
    both = [address("a", "127.124.1.1"), address("b", "127.124.1.2")]
    short = domain("short.example.com", ["P"], ttl=20, policy="sequence")
    long = domain("long.example.com", ["P"], ttl=50, policy="sequence")
    gtm.apply([zone(), *both, pool("P", ["a", "b"], policy="sequence"), short, long])


def read(gtm: Client) -> Any:
    return gtm.get("override", "a").body


def status(gtm: Client, name: str = "a") -> AddressStatus:
    return next(status for status in gtm.statuses(AddressStatus) if status.name == name)


@pytest.mark.usefixtures("served")
def test_author_and_start_are_filled_in(gtm: Client) -> None:
    before = time.time()
    gtm.apply([override("a", "down")])
    assert read(gtm)["by"] == "local"
    assert before <= read(gtm)["since"] <= time.time()


@pytest.mark.slow_cases
@pytest.mark.usefixtures("served")
@pytest.mark.parametrize("way", ["apply", "put", "plan"])
def test_applying_the_same_file_again_changes_nothing(gtm: Client, way: str) -> None:
    gtm.put(override("a", "down"))
    again: Document = override("a", "down")
    stored = gtm.put(again) if way == "put" else getattr(gtm, way)([again])
    assert stored.documents == ()


@pytest.mark.usefixtures("served")
def test_clearing_an_override_can_be_planned(gtm: Client) -> None:
    gtm.put(override("a", "down"))
    planned = gtm.plan_deletion("override", "a")
    assert [(document.kind, document.key, document.what) for document in planned.documents] == [
        ("override", "a", "deleted")
    ]
    moved = {(answer.access_domain, *answer.before, *answer.after) for answer in planned.answers}
    assert moved == {(f"{name}.example.com/A", "127.124.1.2", "127.124.1.1") for name in ("short", "long")}
    assert read(gtm)["state"] == "down"
    with pytest.raises(StillReferenced, match="pool P"):
        gtm.plan_deletion("address", "a")


@pytest.mark.usefixtures("served")
def test_a_new_state_has_a_new_start(gtm: Client) -> None:
    gtm.put(override("a", "down", since=5))
    gtm.patch("override", "a", {"reason": "still so"})
    assert read(gtm)["since"] == 5
    gtm.patch("override", "a", {"state": "up"})
    assert read(gtm)["since"] > 5


@pytest.mark.usefixtures("served")
def test_nobody_can_set_an_override_in_the_name_of_another(node: NodeProcess, gtm: Client) -> None:
    with node.client(gtm.create_token("eve", role="operator").secret) as eve:
        eve.put(override("a", "down", by="ann"))
        assert read(gtm)["by"] == "eve"
        gtm.apply([override("a", "down", by="ann", since=read(gtm)["since"])])
        assert read(gtm)["by"] == "eve"
        gtm.apply([override("a", "down", by="ann")])
        assert read(gtm)["by"] == "local"
        gtm.apply([override("a", "drain", by="ann")])
        assert read(gtm)["by"] == "local"
        eve.patch("override", "a", {"state": "up", "by": "ann"})
        assert read(gtm)["by"] == "eve"
    gtm.revoke_token("eve")


@pytest.mark.usefixtures("served")
@pytest.mark.parametrize("method", ["PUT", "PATCH"])
def test_an_expiry_in_the_past_is_refused(gtm: Client, http: httpx.Client, method: str) -> None:
    gtm.put(override("a", "down"))
    body = {"state": "down", "reason": "r", "expires": time.time() - 1}
    refused = http.request(method, "/v1/overrides/a", json=body if method == "PUT" else {"expires": body["expires"]})
    assert (refused.status_code, refused.json()["problems"][0]["field"]) in {(422, "expires"), (422, "")}


@pytest.mark.usefixtures("served")
def test_a_drain_ends_after_the_largest_ttl(gtm: Client) -> None:
    ends = time.time() + 3600
    gtm.put(override("a", "drain", expires=ends))
    stored = status(gtm).override
    assert stored is not None
    assert (stored.state, stored.expires, stored.still_answered) == ("drain", ends, ())
    assert stored.drained_at is not None
    assert stored.since + 50 <= stored.drained_at <= time.time() + 50


@pytest.mark.usefixtures("served")
def test_an_address_that_is_still_answered_is_not_drained(gtm: Client) -> None:
    gtm.apply([override("a", "drain"), override("b", "drain")])
    stored = status(gtm).override
    assert stored is not None
    assert stored.still_answered == ("long.example.com/A", "short.example.com/A")
    assert stored.drained_at is None


@pytest.mark.usefixtures("served")
def test_without_an_override_the_field_is_null(gtm: Client) -> None:
    assert (status(gtm).override, status(gtm).held) == (None, False)


@pytest.mark.usefixtures("served")
def test_another_reason_has_another_author_but_the_same_start(node: NodeProcess, gtm: Client) -> None:
    gtm.put(override("a", "drain"))
    first = read(gtm)
    with node.client(gtm.create_token("eve", role="operator").secret) as eve:
        eve.patch("override", "a", {"reason": "nearly done", "expires": time.time() + 3600})
    gtm.revoke_token("eve")
    assert (read(gtm)["by"], read(gtm)["since"]) == ("eve", first["since"])


@pytest.mark.timers
@pytest.mark.usefixtures("served")
def test_an_override_with_an_old_start_ends_at_its_end(gtm: Client) -> None:
    until_expired(lambda end: gtm.put(override("a", "down", since=5, expires=end)))
    eventually(lambda: not gtm.list("override").body)


def test_an_address_is_deleted_and_restored_with_its_override(gtm: Client) -> None:
    gtm.apply([address("a"), override("a", "drain")])
    both = {("address", "deleted"), ("override", "deleted")}
    assert {(change.kind, change.what) for change in gtm.plan_deletion("address", "a").documents} == both
    deletion = gtm.delete("address", "a")
    assert {(change.kind, change.what) for change in deletion.documents} == both
    assert gtm.list("override").body == []
    gtm.undo(deletion.revision)
    assert read(gtm)["state"] == "drain"


def test_an_address_is_restored_without_an_override_that_would_have_ended(gtm: Client) -> None:
    def drain_and_delete(end):
        gtm.apply([address("a"), override("a", "drain", expires=end)])
        return gtm.delete("address", "a")

    deletion = until_expired(drain_and_delete)
    assert [change.kind for change in gtm.undo(deletion.revision).documents] == ["address"]
