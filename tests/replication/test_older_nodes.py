"""Writes that a node of an older release could not read."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, ClassVar, Literal

import pytest
from pydantic import Field

from tests.replication.in_process_cluster import Cluster
from tests.support import given
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.control.roles import Principal
from trunkline.documents.document import Document, Part
from trunkline.documents.kinds import KINDS
from trunkline.documents.node_documents import ClusterNode, NodeSchema
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.replication.members import Members
from trunkline.replication.membership import announce_schema, remove, withdraw_schemas
from trunkline.replication.schema import (
    DIFFS,
    LAST_UNANNOUNCED_VERSION,
    OLDEST_VERSION,
    Schema,
    SchemaGap,
    Unreadable,
    own_schema,
    released_schema,
    rules_of,
)
from trunkline.results.nodes import Member, NodeRole
from trunkline.store.document_codec import body_of, edit_of

pytestmark = pytest.mark.anyio

STALE = Settings(stale_seconds=60)
CAPACITY = KINDS["address"].model_validate({"name": "a", "endpoint": "192.0.2.1", "capacity": 100})


class OldEntry(Part):
    weight: Annotated[int, Field(le=100)] = 1


class NewEntry(Part):
    weight: Annotated[int, Field(le=1000)] = 1
    spare: bool = False


class OldThing(Document):
    kind: ClassVar[str] = "thing"
    size: int
    colour: Literal["red", "green"] = "red"
    limit: int | None = None
    entries: tuple[OldEntry, ...] = ()


class NewThing(Document):
    kind: ClassVar[str] = "thing"
    size: int = 0
    colour: Literal["red", "green", "blue"] = "red"
    limit: int | Literal["auto"] | None = None
    entries: tuple[NewEntry, ...] = ()
    labels: dict[str, str] = Field({})


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"colour": "green", "limit": 3, "entries": [{"weight": 100, "spare": False}]}, []),
        ({"labels": {"a": "b"}}, [Unreadable("labels")]),
        ({"colour": "blue"}, [Unreadable("colour", '"blue"')]),
        ({"limit": "auto"}, [Unreadable("limit", '"auto"')]),
        ({"entries": [{}, {"weight": 101}]}, [Unreadable("entries.1.weight", "101")]),
        ({"entries": [{"spare": True}]}, [Unreadable("entries.0.spare")]),
        ({"size": 0}, [Unreadable("", "")]),
    ],
)
def test_new_fields_values_and_limits_are_found_without_registration(
    fields: dict[str, Any], expected: list[Unreadable]
) -> None:
    gap = SchemaGap(Schema(rules_of({"thing": NewThing})), Schema(rules_of({"thing": OldThing})))
    body = body_of(NewThing.model_validate({"name": "a", "size": 1, **fields}))
    assert list(gap.unreadable_parts("thing", body)) == expected


def test_new_protocol_is_named_by_its_value() -> None:
    rules = {path: rule for path, rule in own_schema().rules.items() if "protocol=grpc" not in path}
    gap = SchemaGap(own_schema(), Schema(rules))
    assert list(gap.unreadable_parts("monitor", {"name": "m", "protocol": "tcp"})) == []
    assert list(gap.unreadable_parts("monitor", {"name": "m", "protocol": "grpc"})) == [
        Unreadable("protocol", '"grpc"')
    ]


@pytest.mark.parametrize("version", [OLDEST_VERSION, LAST_UNANNOUNCED_VERSION])
def test_this_release_has_all_fields_of_earlier_ones(version: str) -> None:
    assert released_schema(version).rules.keys() <= own_schema().rules.keys()


def status(name: str, version: str, schema_digest: str = "") -> Member:
    return Member(name, NodeRole.REPLICA, version, 1, 1, 1.0, reachable=True, schema_digest=schema_digest)


async def join(harness: NodeHarness, *documents: Document) -> None:
    """Adds the node `old` to the configuration."""
    nodes = [ClusterNode(name=name, joined=1.0) for name in (harness.node.place, "old")]
    await wait_until(lambda: harness.node.ready)
    await harness.node.write([edit_of(document) for document in (*nodes, *documents)], "a test")


PLANNED = {"name": "a", "reason": "disks", "starts": "2030-01-01T00:00Z", "ends": "2030-01-02T00:00Z"}


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("version", "kind", "fields", "message"),
    [
        ("0.2.0.dev0", "settings", {"stale_seconds": 60}, "stale_seconds: this field is unknown to node old (older"),
        ("0.2.0.dev20261226033250+gdc02fc8c", "settings", {"stale_seconds": 60}, "stale_seconds: this field"),
        ("0.2.0.dev0", "settings", {"stale_seconds": 3600, "by_line": True}, ""),
        ("0.2.0.dev0", "pool", {"name": "P", "policy": "fastest"}, ""),
        ("0.1.0", "pool", {"name": "P", "policy": "fastest"}, 'policy: the value "fastest" is not accepted'),
        ("0.2.0.dev0", "pool", {"name": "P", "site": "Paris"}, "site: this field is unknown to node old"),
        ("0.2.0.dev0", "access_domain", {"name": "a.example", "policy": "proximity"}, '"proximity" is not accepted'),
        ("0.1.0", "serial_skip", {"skipped": 1}, ""),
        ("0.1.0", "maintenance", PLANNED, "which would ignore this object"),
        ("0.2.0.dev0", "maintenance", PLANNED, ""),
        ("0.2.0.dev0", "silence", {"name": "a", "reason": "known", "expires": 4e9}, "which would ignore this object"),
        (None, "settings", {"by_line": True}, "old (no contact"),
        (None, "override", {"name": "a", "state": "drain", "reason": "disks"}, ""),
    ],
)
async def test_node_that_announces_nothing_reads_what_its_release_reads(
    tmp_path: Path, version: str | None, kind: str, fields: dict[str, Any], message: str
) -> None:
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness)
        if version:
            members.note(status("old", version))
        problems = members.schemas.unreadable_by_others([KINDS[kind].model_validate(fields)])
        assert not members.schemas.all_support(DIFFS)
    assert len(problems) == bool(message)
    for problem in problems:
        assert message in str(problem)
        assert "trunkline nodes remove old" in problem.remedy


async def test_maintenance_cannot_repeat_while_an_older_node_would_refuse_it(tmp_path: Path) -> None:
    series = KINDS["maintenance"].model_validate({**PLANNED, "repeat": "weekly", "time_zone": "UTC"})
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness)
        members.note(status("old", "0.2.0.dev0"))
        problems = members.schemas.unreadable_by_others([series])
    assert {problem.field for problem in problems} == {"repeat", "time_zone"}


async def test_stored_schema_counts_until_the_node_reports_another_release(tmp_path: Path) -> None:
    rules = {path: rule for path, rule in own_schema().rules.items() if path != "address/capacity"}
    stored = NodeSchema.model_validate({"name": "old", "digest": "other", "rules": rules, "features": [DIFFS]})
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness, stored)

        def refused_fields() -> list[str]:
            return [problem.field for problem in members.schemas.unreadable_by_others([CAPACITY, STALE])]

        assert refused_fields() == ["capacity"]
        assert members.schemas.all_support(DIFFS)
        members.note(status("relay", "0.2.0.dev0"), [status("old", "0.3.0")])
        assert refused_fields() == ["capacity"], "an old node drops the digests that it relays"
        members.note(status("old", "0.2.0.dev0"))
        assert refused_fields() == ["stale_seconds"]
        members.note(replace(status("old", "0.4.0"), schema_digest=own_schema().digest))
        assert refused_fields() == []


@pytest.mark.parametrize(
    ("revisions_behind", "is_relayed", "is_withdrawn"),
    [(0, False, True), (1, False, False), (0, True, False)],
    ids=["downgraded", "status from before the upgrade", "digest dropped by an old node"],
)
async def test_downgraded_node_counts_as_old_after_a_restart_of_this_node(
    tmp_path: Path, revisions_behind: int, is_relayed: bool, is_withdrawn: bool
) -> None:
    schema = own_schema()
    stored = NodeSchema.model_validate({"name": "old", "digest": schema.digest, "rules": schema.rules})
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness, stored)
        announced_revision = harness.node.stored.revisions[NodeSchema.kind, "old"]
        old = replace(status("old", "0.2.0.dev0"), revision=announced_revision - revisions_behind)
        if is_relayed:
            members.note(status("relay", "0.2.0.dev0"), [old])
        else:
            members.note(old)
        await withdraw_schemas(members)

        restarted = Members(harness.node)
        assert bool(restarted.schemas.unreadable_by_others([STALE])) == is_withdrawn
        assert restarted.schemas.all_support(DIFFS) != is_withdrawn


async def test_flattening_is_refused_while_an_older_node_would_answer_without_it(tmp_path: Path) -> None:
    zone = given.zone("example.com", given.records("@", "ALIAS", "cdn.example.net."))
    address = given.address("cdn", "cdn.example.net", flatten=True)
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness)
        members.note(status("old", LAST_UNANNOUNCED_VERSION))
        problems = members.schemas.unreadable_by_others([given.zone("example.org"), zone, address])
    assert [problem.field for problem in problems] == ["records.1.type", "flatten"]
    assert "ALIAS" in str(problems[0])


async def test_field_that_is_stored_already_does_not_block_other_changes(tmp_path: Path) -> None:
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness, STALE)
        assert members.schemas.unreadable_by_others([STALE.model_copy(update={"remark": "new"})]) == []


async def test_removing_a_lost_node_ends_the_refusal_and_deletes_its_schema(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.replication.members.SILENT_AFTER", 0.0)
    async with NodeHarness(tmp_path).running() as harness:
        members = Members(harness.node)
        await join(harness, NodeSchema(name="old", digest="other", rules={"settings": ({},)}))
        assert members.schemas.unreadable_by_others([STALE])
        await remove(members, "old", Principal("ann", Role.ADMIN))
        assert not members.schemas.unreadable_by_others([STALE])
        assert not harness.node.stored.node_schemas


async def test_each_node_stores_its_schema_once(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running() as nodes:
        before = await cluster.store.revision()
        for member in (*nodes, *nodes):
            await announce_schema(member.members)
        assert await cluster.store.revision() == before + len(nodes)
        stored = nodes[-1].node.stored.node_schemas
    assert [Schema(schema.rules, schema.features).digest for schema in stored.values()] == [own_schema().digest] * 3
