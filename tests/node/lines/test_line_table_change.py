"""A running node loads another line table: which answers change, and what happens when it cannot load it."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import MOBILE, TELECOM, NodeHarness, healthy
from tests.support.line_table import table
from trunkline.control.line_table.status import find_client_lines
from trunkline.documents.line import CustomLine
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.errors import NotReady
from trunkline.line_tables.formats import formats, open_rows
from trunkline.line_tables.formats.format import ImportOptions
from trunkline.line_tables.generation import stack
from trunkline.lines.compose import compose
from trunkline.lines.embedded import embedded_base
from trunkline.lines.layer import NO_CARRIER, Facts, build_layer
from trunkline.lines.networks import parse_network
from trunkline.snapshot.snapshot import SnapshotChange

pytestmark = pytest.mark.anyio

SWAPPED_TABLE = table({"10.1.0.0/16": ["telecom"], "10.2.0.0/16": ["mobile"]}, version="swapped")
BY_LINE = [{"pool": "Left", "lines": ["mobile"]}, {"pool": "Right", "lines": ["default"]}]


async def test_clients_are_answered_by_the_lines_of_the_new_table(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", BY_LINE, policy="source_nearest"))
        assert harness.query("one.example.com", MOBILE) == {"192.0.2.1"}
        await harness.node.answers.publishing.use_table(SWAPPED_TABLE)
        assert harness.query("one.example.com", MOBILE) == {"192.0.2.2"}
        assert harness.query("one.example.com", TELECOM) == {"192.0.2.1"}
        assert harness.node.table is SWAPPED_TABLE


async def test_only_client_ranges_are_published_when_only_they_change(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = len(harness.engine.published)
        await harness.node.answers.publishing.use_table(SWAPPED_TABLE)
        ((change, whole),) = harness.engine.published[before:]
        assert not whole
        assert (change.zones, change.steered) == ({}, {})
        assert {name for name, _ in change.plan_changes} == {
            text_to_wire("one.example.com"),
            text_to_wire("two.example.com"),
        }


async def test_custom_lines_override_the_new_table(tmp_path: Path) -> None:
    pools = [{"pool": "Left", "lines": ["office"]}, {"pool": "Right", "lines": ["default"]}]
    async with healthy(NodeHarness(tmp_path)) as harness:
        office = CustomLine(name="office", networks=("10.1.0.0/24",))
        await harness.put(office, given.domain("one.example.com", pools, policy="source_nearest"))
        await harness.node.answers.publishing.use_table(SWAPPED_TABLE)
        assert harness.query("one.example.com", "10.1.0.9") == {"192.0.2.1"}
        await harness.put(CustomLine(name="office", networks=("10.2.0.0/24",)))
        assert harness.query("one.example.com", "10.2.0.9") == {"192.0.2.1"}
        assert harness.node.answers.publisher.compiler.table.find("10.1.0.9").lines == ("telecom", "default")


@pytest.mark.slow
async def test_custom_line_by_as_number_follows_the_networks_in_the_table(tmp_path: Path) -> None:
    pools = [{"pool": "Left", "lines": ["partner"]}, {"pool": "Right", "lines": ["default"]}]
    async with healthy(NodeHarness(tmp_path)) as harness:
        partner = CustomLine(name="partner", asns=(64500,))
        await harness.put(partner, given.domain("one.example.com", pools, policy="source_nearest"))
        assert harness.query("one.example.com", "1.0.0.9") == {"192.0.2.2"}
        for network, inside, outside in (("1.0.0.0/24", "1.0.0.9", "1.0.1.9"), ("1.0.1.0/24", "1.0.1.9", "1.0.0.9")):
            asn = build_layer("asn", [(*parse_network(network), Facts(NO_CARRIER, asn="64500"))])
            await harness.node.answers.publishing.use_table(compose(stack([asn]), network, embedded_base()))
            assert harness.query("one.example.com", inside) == {"192.0.2.1"}
            assert harness.query("one.example.com", outside) == {"192.0.2.2"}


async def test_unknown_as_number_gives_a_warning(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        partner = CustomLine(name="partner", asns=(4134, 64500))
        applied = await apply(harness.node, [partner], by=given.ANN, why="")
        message = "the line table knows no network of AS64500, so no client matches by it"
        assert [warning.message for warning in applied.warnings] == [message]
        shown = find_client_lines(harness.node.published, harness.line_tables, "202.96.128.86").layers[0]
        assert (shown.layer, shown.words, shown.says) == ("own lines", "AS4134", {"line": "partner"})
        assert (await plan(harness.node, [CustomLine(name="partner", asns=(4134,))])).warnings == ()


@pytest.mark.slow
async def test_search_engine_line_works_once_its_networks_are_configured(tmp_path: Path) -> None:
    (tmp_path / "google.txt").write_text("1.0.0.0/24\n2400::/32\n")
    rows = open_rows(tmp_path / "google.txt", formats()["cidr"], ImportOptions(line="google"), lambda done, of: None)
    brought = build_layer("crawlers", rows)
    async with healthy(NodeHarness(tmp_path)) as harness:
        for line in ("google", "search"):
            pools = [{"pool": "Left", "lines": [line]}, {"pool": "Right", "lines": ["default"]}]
            await harness.put(given.domain("one.example.com", pools, policy="source_nearest"))
            await harness.node.answers.publishing.use_table(compose(stack([brought]), line, embedded_base()))
            assert [harness.query("one.example.com", client) for client in ("1.0.0.9", "1.0.1.9")] == [
                {"192.0.2.1"},
                {"192.0.2.2"},
            ]


async def test_table_rejected_by_the_engine_leaves_the_previous_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", BY_LINE, policy="source_nearest"))

        def refuse(change: SnapshotChange, *, whole: bool = False) -> None:
            raise ValueError("no room")

        with monkeypatch.context() as patched:
            patched.setattr(harness.engine, "publish", refuse)
            with pytest.raises(ValueError, match="no room"):
                await harness.node.answers.publishing.use_table(SWAPPED_TABLE)
        assert harness.query("one.example.com", MOBILE) == {"192.0.2.1"}
        await harness.node.answers.publishing.use_table(SWAPPED_TABLE)
        assert harness.query("one.example.com", TELECOM) == {"192.0.2.1"}


async def test_no_table_is_accepted_before_the_node_answers(tmp_path: Path) -> None:
    with pytest.raises(NotReady):
        await NodeHarness(tmp_path).node.answers.publishing.use_table(SWAPPED_TABLE)
