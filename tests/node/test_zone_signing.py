"""The keys of signed zones: created by the node, replaced on request, never disclosed, and not rolled back."""

import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import apply, retire_old_key, roll_key, rollback
from tests.support.dns_clients import lookup_at
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.loopback_server import name_server
from tests.support.waiting import wait_until
from trunkline.control.dnssec import signing_status
from trunkline.control.logs import history
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move import MoveProgress
from trunkline.documents.zones.public_key import ds_text
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError
from trunkline.node.loops.signing_keys import new_key
from trunkline.results.documents import RecordedChange

pytestmark = pytest.mark.anyio

NAME = "signed.example"
ORIGIN = b"\6signed\7example\0"


def signed(**fields: object) -> Zone:
    return given.zone(NAME, given.records("ns1", "A", "192.0.2.53", ttl=3600), **{"dnssec": True, **fields})


def published_tags(harness: NodeHarness) -> list[int]:
    """The tags of the keys that the engine signs with."""
    zone = harness.node.answers.publisher.compiled.snapshot.zones.get(ORIGIN)
    return [key.tag for key in zone.keys] if zone else []


async def sign(harness: NodeHarness) -> ZoneKeys:
    """Signs the zone, and returns its keys when the engine has them."""
    await harness.put(signed())
    await wait_until(lambda: published_tags(harness))
    return harness.node.stored.zone_keys[NAME]


async def test_a_zone_gets_a_key_when_it_is_signed_and_keeps_it_after_a_mistake(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = await sign(harness)
        await harness.put(signed(dnssec=False))
        await wait_until(lambda: harness.node.stored.zone_keys[NAME].ended)
        await wait_until(lambda: not published_tags(harness))
        await harness.put(signed())
        await wait_until(lambda: harness.node.stored.zone_keys[NAME].ended is None)
        assert published_tags(harness) == [before.newest.tag]


async def test_a_second_key_signs_beside_the_first_until_it_is_retired(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = (await sign(harness)).newest
        await roll_key(harness.node, NAME, why="a backup was lost")
        second = harness.node.stored.zone_keys[NAME].newest
        assert published_tags(harness) == [first.tag, second.tag]
        assert signing_status(harness.node.stored, NAME).reason.code == "new_ds_too_early"
        with pytest.raises(DocumentError, match="already has an old and a new key"):
            await roll_key(harness.node, NAME, why="again")
        await harness.put(harness.node.stored.zone_keys[NAME].retired(time.time()))
        await wait_until(lambda: published_tags(harness) == [second.tag])


async def test_keys_are_deleted_with_their_zone_only_after_some_time(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    old = ZoneKeys(name=NAME, keys=(new_key(0.0),), since=0.0, ended=0.0)
    await harness.put(old)
    async with healthy(harness):
        await wait_until(lambda: NAME not in harness.node.stored.zone_keys)
        await sign(harness)
        await harness.delete(signed())
        await wait_until(lambda: harness.node.stored.zone_keys[NAME].ended)


async def test_the_history_has_no_keys_and_a_rollback_leaves_them(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        revision = harness.node.stored.revision
        keys = await sign(harness)
        (last,) = await history(harness.node.storage.documents, reader=given.ANN, limit=1)
        assert last.changes == (RecordedChange("zone_keys", NAME, None, {}),)
        await rollback(harness.node, revision, by=given.ANN, why="a test")
        assert harness.node.stored.zone_keys[NAME].keys == keys.keys


@pytest.mark.usefixtures("short_dns_timeout")
async def test_the_end_of_signing_is_warned_about(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await sign(harness)
        result = await apply(harness.node, [signed(dnssec=False)], by=given.ANN, why="a test")
        assert [warning.reason.code for warning in result.warnings] == ["signing_ended"]


async def test_the_old_key_is_retired_when_the_parent_has_the_ds_record_of_the_new_one(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        old = (await sign(harness)).newest
        await roll_key(node, NAME, why="")
        new = node.stored.zone_keys[NAME].newest

        async def retire(ds: bytes):
            async with name_server({"DS": ds_text(ds)}) as port:
                servers = lookup_at(port)
                return await retire_old_key(node, NAME, servers, why="")

        with pytest.raises(DocumentError, match=f"the parent still has the DS record of key {old.tag}"):
            await retire(old.ds(ORIGIN) or b"")
        with pytest.raises(DocumentError, match="no DS record at the parent matches"):
            await retire(b"\0\1\15\2" + bytes(32))
        done = await retire(new.ds(ORIGIN) or b"")
        first, second = node.stored.zone_keys[NAME].keys
        assert (first.ends, second.ends) == (done.ends, None)
        waits = done.ends - time.time()
        assert 3600 - 60 < waits <= 3600  # a record's TTL, longer than that of the DS record
        assert published_tags(harness) == [old.tag, new.tag]


@pytest.mark.usefixtures("short_dns_timeout")
async def test_a_key_is_not_retired_without_an_answer_of_the_parent(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await sign(harness)
        nobody = lookup_at(1)
        with pytest.raises(DocumentError, match="the zone has only one key"):
            await retire_old_key(harness.node, NAME, nobody, why="")
        await roll_key(harness.node, NAME, why="")
        with pytest.raises(DocumentError, match="no server of the parent zone answers"):
            await retire_old_key(harness.node, NAME, nobody, why="")


async def test_a_move_that_is_left_unfinished_is_a_problem_until_it_ends(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    long_ago = MoveProgress(began=0.0, direction="in")
    keys = ZoneKeys(name=NAME, keys=(new_key(0.0),), since=0.0, move=long_ago)
    await harness.put(signed(move={"nameservers": "ns.old.example"}), keys)
    async with harness.running():
        (problem,) = await wait_until(lambda: harness.node.problems.present)
        assert (problem.code, f"`trunkline zone dnssec {NAME}`" in problem.message) == ("move_overdue", True)
        await harness.put(signed())
        await wait_until(lambda: not harness.node.problems.present)
