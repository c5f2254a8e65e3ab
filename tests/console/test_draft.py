"""Drafts: the order of members, and conflicts with changes of others."""

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.console.console_state import ConsoleState
from trunkline.console.drafts.draft import (
    DocumentEdit,
    Draft,
    members,
    move_by,
    move_onto,
    parse_document,
    with_members,
)
from trunkline.documents.document import Document
from trunkline.documents.field_change import FieldChange
from trunkline.documents.pool import Override, Pool
from trunkline.errors import DocumentError

POOL = Pool(name="Mobile", policy="sequence")
ID = ("pool", "Mobile")
THEIRS = Pool(name="Mobile", policy="round_robin", remark="theirs")
CONFLICT = {ID: (FieldChange("policy", "round_robin", "weight"),)}

orders = st.lists(st.text(min_size=1, max_size=3), min_size=1, max_size=6, unique=True)


def changed(pool: Pool, **fields: Any) -> Pool:
    return pool.model_copy(update=fields)


def world(*documents: Document, revision: int = 1) -> ConsoleState:
    return ConsoleState(
        documents={(document.kind, document.key): document for document in documents}, revision=revision
    )


@given(order=orders, data=st.data())
def test_a_moved_member_takes_the_position_of_the_other_and_none_is_lost(order: list[str], data: st.DataObject) -> None:
    name = data.draw(st.sampled_from(order))
    onto = data.draw(st.sampled_from(order))
    after = move_onto(order, name, onto)
    assert sorted(after) == sorted(order)
    assert after.index(name) == order.index(onto)
    assert [other for other in after if other != name] == [other for other in order if other != name]


@pytest.mark.parametrize(
    ("name", "by", "after"),
    [("a", 1, "bac"), ("c", -1, "acb"), ("a", -1, "abc"), ("c", 1, "abc"), ("b", 5, "acb"), ("b", -5, "bac")],
)
def test_a_move_stops_at_the_ends_of_the_list(name: str, by: int, after: str) -> None:
    assert move_by([*"abc"], name, by) == [*after]


def test_moving_an_unknown_member_changes_nothing() -> None:
    assert move_onto(["a", "b"], "c", "a") == ["a", "b"]
    assert move_onto(["a", "b"], "a", "c") == ["a", "b"]


def test_members_are_sorted_by_serial_and_renumbered_after_a_move() -> None:
    pool = Pool(name="p", addresses=[{"address": "b", "serial": 20, "weight": 3}, {"address": "a", "serial": 10}])
    assert members(pool) == [("address", "a"), ("address", "b")]
    after = with_members(pool, [("address", name) for name in "bca"]).addresses
    assert [(reference.address, reference.serial, reference.weight) for reference in after] == [
        ("b", 1, 3),
        ("c", 2, 1),
        ("a", 3, 1),
    ]


def test_a_reverted_change_leaves_no_draft() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, remark="ours"))
    assert draft.changes[ID].fields == ("remark",)
    assert not draft.with_document(world(POOL), POOL).changes


def test_the_state_with_a_draft_has_the_drafted_and_all_other_documents() -> None:
    other = changed(POOL, name="Telecom")
    before = world(POOL, other)
    draft = Draft().with_document(before, changed(POOL, policy="weight"))
    pools = draft.applied_to(before).of_kind(Pool)
    assert {name: pool.policy for name, pool in pools.items()} == {"Mobile": "weight", "Telecom": "sequence"}
    assert [*before.documents.values()] == [POOL, other]


def test_writes_of_others_to_other_documents_are_no_conflict() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    assert draft.conflicts(world(POOL, changed(POOL, name="Telecom"), revision=9)) == {}


def test_only_another_value_of_a_drafted_field_or_a_deletion_is_a_conflict() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    assert draft.conflicts(world(changed(POOL, remark="theirs"))) == {}
    assert draft.conflicts(world(THEIRS)) == CONFLICT
    assert draft.conflicts(world()) == {ID: ()}


def test_keeping_own_changes_overwrites_only_the_own_fields() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    now = world(changed(POOL, remark="theirs", policy="round_robin"))
    again = draft.rebased_on(now)
    assert again.conflicts(now) == {}
    assert again.changes[ID].after == changed(POOL, remark="theirs", policy="weight")


def test_using_their_version_keeps_the_own_changes_of_other_fields() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight", enabled=False))
    assert draft.rebased_on(world(THEIRS), keeps_mine=False).documents() == [changed(THEIRS, enabled=False)]


def test_equal_writes_of_others_end_the_draft() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    assert not draft.following(world(changed(POOL, policy="weight"))).changes


def test_keeping_own_changes_restores_a_deleted_document() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    again = draft.rebased_on(world())
    assert again.conflicts(world()) == {}
    assert again.changes[ID].after.policy == "weight"


def test_invalid_content_is_reported_with_its_field() -> None:
    with pytest.raises(DocumentError, match="pool Mobile: policy"):
        parse_document("pool", {"name": "Mobile", "policy": "cheapest"})


def test_changes_that_exclude_each_other_are_not_combined() -> None:
    web = {"name": "web", "protocol": "tcp", "port": 80, "interval": 10, "timeout": 5}
    draft = Draft().with_document(
        world(parse_document("monitor", web)), parse_document("monitor", web | {"timeout": 9})
    )
    conflicts = draft.conflicts(world(parse_document("monitor", web | {"interval": 6})))
    assert conflicts == {("monitor", "web"): (FieldChange("interval", 6, 10), FieldChange("timeout", 5, 9))}


def test_a_draft_that_was_saved_with_some_fields_only_is_restored() -> None:
    saved = [["override", "one", None, {"name": "one", "state": "drain", "reason": "new disks"}]]
    assert Draft.from_json(saved).documents() == [Override(name="one", state="drain", reason="new disks")]


def test_an_invalid_document_in_a_saved_draft_is_left_out() -> None:
    saved = [["pool", "one", None, {"name": "one", "policy": "cheapest"}], ["pool", "two", None, {"name": "two"}]]
    assert Draft.from_json(saved).documents() == [Pool(name="two")]


def test_writes_since_a_form_was_opened_are_merged() -> None:
    begun = Draft().original(world(POOL), ID)
    theirs = changed(POOL, remark="theirs")
    draft = Draft().with_change(DocumentEdit(begun, changed(POOL, policy="weight")))
    assert draft.following(world(theirs)).changes[ID].after == changed(theirs, policy="weight")


def test_a_restored_draft_is_unchanged_and_has_conflicts_with_later_writes() -> None:
    draft = Draft().with_document(world(POOL), changed(POOL, policy="weight"))
    again = Draft.from_json(json.loads(json.dumps(draft.to_json())))
    assert again == draft
    assert again.conflicts(world(THEIRS)) == CONFLICT
    assert Draft().to_json() is None
    assert Draft.from_json(None) == Draft()


def test_applied_documents_leave_the_draft_and_conflicts_remain() -> None:
    other = changed(POOL, name="Telecom")
    draft = Draft().with_document(world(POOL, other), changed(POOL, policy="weight"))
    draft = draft.with_document(world(POOL, other), changed(other, policy="weight"))
    now = world(changed(POOL, policy="weight"), changed(other, policy="round_robin"))
    assert draft.following(now) == draft.without(ID)


def test_changes_that_were_added_during_a_write_stay_in_the_draft() -> None:
    other = changed(POOL, name="Telecom")
    state = world(POOL, other)
    written = Draft().with_document(state, changed(POOL, policy="weight"))
    later = written.with_document(state, changed(other, remark="ours"))
    assert written.without_changes_of(written) == Draft()
    assert later.without_changes_of(written).documents() == [changed(other, remark="ours")]


def test_a_form_keeps_what_another_tab_has_drafted_meanwhile() -> None:
    earlier = Draft.of(DocumentEdit(POOL, changed(POOL, enabled=False)))
    drafted = Draft.of(DocumentEdit(POOL, changed(POOL, remark="other tab")))
    form = DocumentEdit(POOL, changed(POOL, enabled=False, policy="weight"))
    assert drafted.with_merged_change(form, earlier).documents() == [changed(POOL, remark="other tab", policy="weight")]
