"""Stored objects and messages between releases keep their meaning when a default changes."""

import json
from typing import Any

import pytest

from tests.support import given
from trunkline.checks.agent_protocol import decode_assignments, encode_assignments
from trunkline.client import sections_of
from trunkline.documents.editing.differences import body_changes
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.newer import read_known_fields
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task
from trunkline.store.document_codec import document_of, edit_of
from trunkline.store.zone_text import zone_of

MINIMAL: dict[str, dict[str, Any]] = {
    "monitor": {"name": "web", "protocol": "http"},
    "address": {"name": "a", "endpoint": "192.0.2.1"},
    "access_domain": {"name": "gtm.example.com"},
    "settings": {"name": "global"},
    "zone": {"name": "example.com"},
}

FIELDS = pytest.mark.parametrize(
    ("kind", "field", "former", "other"),
    [
        ("monitor", "interval", 60, 10),
        ("monitor", "evaluation_count", 2, 3),
        ("monitor", "retry_interval", None, 1),
        ("monitor", "avoid_unsteady", False, True),
        ("monitor", "follow_redirects", False, True),
        ("monitor", "same_host_only", False, True),
        ("address", "judgement", "any_ok", "all_ok"),
        ("access_domain", "parent_lines", False, True),
        ("access_domain", "all_down", "all_addresses", "responding"),
        ("access_domain", "fail_over_alone", False, True),
        ("zone", "watch_delegation", False, True),
        ("settings", "by_line", False, True),
    ],
)


@FIELDS
def test_absent_field_has_its_former_default(kind: str, field: str, former: Any, other: Any) -> None:
    body = MINIMAL[kind]
    assert getattr(document_of(kind, "", body), field) == former
    assert getattr(read_known_fields(KINDS[kind], body | {"of_a_later_release": 1}), field) == former
    (change,) = body_changes(kind, body, body | {field: other})
    assert (change.field, change.before, change.after) == (field, former, other)


@FIELDS
def test_store_has_only_a_value_that_differs_from_it(kind: str, field: str, former: Any, other: Any) -> None:
    for value in former, other:
        document = KINDS[kind].model_validate(MINIMAL[kind] | {field: value})
        body = edit_of(document).body
        assert body is not None
        assert body.get(field, "absent") == ("absent" if value == former else other)
        assert document_of(kind, document.key, body) == document


@FIELDS
def test_responses_and_requests_always_have_the_field(kind: str, field: str, former: Any, other: Any) -> None:
    for value in former, other:
        document = KINDS[kind].model_validate(MINIMAL[kind] | {field: value})
        ((request,),) = sections_of([document]).values()
        assert request[field] == document.model_dump(mode="json")[field] == value


def test_agent_reads_the_monitors_of_both_releases() -> None:
    task = Task("a", "web", None)
    stored = {task: Assignment(document_of("monitor", "web", MINIMAL["monitor"]), "192.0.2.1")}  # type: ignore[arg-type]
    message = json.loads(encode_assignments("here", stored).model_dump_json())
    assert decode_assignments(message) == (stored, [])
    assert decode_assignments(message | {"monitors": [MINIMAL["monitor"]]}) == (stored, [])


@pytest.mark.parametrize(("groups", "stored"), [((), "absent"), (None, None), (("ops",), ["ops"])])
def test_stored_settings_without_alert_groups_alert_nobody(groups: Any, stored: Any) -> None:
    body = edit_of(KINDS["settings"].model_validate({"alert_groups": groups})).body
    assert body is not None
    assert body.get("alert_groups", "absent") == stored
    assert document_of("settings", "global", body).alert_groups == groups  # type: ignore[attr-defined]


@pytest.mark.parametrize("is_watched", [False, True])
def test_large_zone_keeps_its_watch(is_watched: bool) -> None:
    zone = given.zone(watch_delegation=is_watched)
    assert zone_of(edit_of(zone).body or {}, earlier=given.zone()).watch_delegation is is_watched
