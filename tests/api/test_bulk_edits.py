"""Many access domains are found and changed at once."""

from typing import Any

import pytest

from tests.support.given import address, domain, pool, zone
from trunkline.client import Client
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.editing.bulk_edit import BulkEdit, edited
from trunkline.errors import DocumentError, NotFound, StillReferenced
from trunkline.results.status import DomainStatus

A, B, C = (f"{name}.example.com/A" for name in "abc")
NEAREST = [{"pool": "Old", "lines": ["cn_telecom_guangdong"]}, {"pool": "Rest", "lines": ["default"]}]


@pytest.fixture
def client(gtm: Client) -> Client:
    pools = [pool("Old", ["x"]), pool("New", ["y"]), pool("Rest", ["y"]), pool("Six", type="IPv6")]
    domains = [
        domain("a.example.com", ["Old"]),
        domain("b.example.com", NEAREST, policy="source_nearest", remark="kept"),
        domain("c.example.com", ["Rest"]),
    ]
    gtm.apply([zone(min_ttl=10), address("x", "192.0.2.1"), address("y", "192.0.2.2"), *pools, *domains])
    return gtm


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("selection", "filters", "changed"),
    [
        ({"keys": None}, {}, [A, B, C]),
        ({"keys": []}, {}, []),
        ({"keys": [C, C]}, {}, [C]),
        ({"keys": [A, C]}, {"pool": "Old"}, [A]),
        ({"keys": None, "without": [A]}, {"address": "192.0.2.1"}, [B]),
        ({"keys": None}, {"line": "中国电信"}, [B]),
        ({"keys": None}, {"line": "unicom"}, []),
        ({"keys": None}, {"mentions": ["rest", "中国电信"]}, [B]),
        ({"keys": [A, C]}, {"mentions": ["old"]}, [A]),
        ({"keys": None}, {"mentions": ["ttl:30"]}, []),
        ({"keys": None}, {"health": "exceptional"}, []),
    ],
)
def test_the_selected_ones_are_planned_and_changed(
    client: Client, selection: dict[str, Any], filters: dict[str, Any], changed: list[str]
) -> None:
    edit = {**selection, "ttl": 30}
    assert [document.key for document in client.plan_edit(edit, **filters).documents] == changed
    assert [document.key for document in client.edit_many(edit, **filters).documents] == changed
    assert [f"{status.name}/A" for status in client.statuses(DomainStatus) if status.ttl == 30] == changed


def test_a_used_pool_is_replaced_and_deleted_in_one_write(client: Client) -> None:
    edit = {"keys": None, "pool": {"old": "Old", "new": "New", "delete": True}}
    before = client.documents().revision
    assert {(answer.before, answer.after) for answer in client.plan_edit(edit).answers} == {
        (("192.0.2.1",), ("192.0.2.2",))
    }
    done = client.edit_many(edit)
    assert (done.revision, {document.key for document in done.documents}) == (before + 1, {"Old", A, B})
    stored = client.get("access_domain", B).body
    assert (stored["remark"], stored["pools"][0]["pool"], stored["pools"][0]["lines"]) == (
        "kept",
        "New",
        NEAREST[0]["lines"],
    )
    assert "Old" not in {document["name"] for document in client.list("pool").body}


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("edit", "error", "message"),
    [
        ({"ttl": 30}, DocumentError, "keys"),
        ({"keys": None, "ttl": 0}, DocumentError, "ttl"),
        ({"keys": None, "ttl": 5}, DocumentError, "a.example.com/A: ttl"),
        ({"keys": [A, "x.example.com/A"], "ttl": 30}, NotFound, "x.example.com/A"),
        ({"keys": None, "without": ["a.example.com"], "enabled": False}, NotFound, "a.example.com"),
        ({"keys": None, "pool": {"old": "Old", "new": "Nwe"}}, DocumentError, "pool.new: there is no pool Nwe"),
        ({"keys": None, "pool": {"old": "Old", "new": "Six"}}, DocumentError, "IPv6"),
        ({"keys": [A], "pool": {"old": "Old", "new": None, "delete": True}}, StillReferenced, B),
    ],
)
def test_a_refused_edit_changes_nothing(
    client: Client, edit: dict[str, Any], error: type[Exception], message: str
) -> None:
    before = client.documents()
    with pytest.raises(error, match=message):
        client.edit_many(edit)
    assert client.documents() == before


@pytest.mark.parametrize(
    ("before", "new", "after"),
    [
        (domain(pools=["Old", "Rest"]), "New", [("New", 1, 1, ()), ("Rest", 2, 1, ())]),
        (domain(pools=["Old", "Rest"]), None, [("Rest", 2, 1, ())]),
        (domain(pools=["Old", "Other", "Rest"], policy="weight"), "Rest", [("Rest", 1, 2, ()), ("Other", 2, 1, ())]),
        (domain(pools=NEAREST, policy="source_nearest"), "Rest", [("Rest", 1, 1, ("cn_telecom_guangdong", "default"))]),
    ],
)
def test_the_new_pool_takes_position_weight_and_lines(before: AccessDomain, new: str | None, after: list[Any]) -> None:
    (document,) = edited([before], BulkEdit.model_validate({"keys": None, "pool": {"old": "Old", "new": new}}))
    assert [(pool.pool, pool.serial, pool.weight, pool.lines) for pool in document.pools] == after
