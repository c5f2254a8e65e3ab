"""Line tables on disk: reading back, damaged files, deletion."""

import os
from pathlib import Path

import pytest

from tests.support import given
from tests.support.line_table import table
from trunkline.errors import LayerRefused, LineTableUnreadable
from trunkline.line_tables import tables
from trunkline.line_tables.folder import Folder, InUse
from trunkline.line_tables.generation import (
    read_info,
    read_layers,
    read_table,
    stack,
    with_layer,
    without_layer,
    write_generation,
)
from trunkline.line_tables.jobs import JobRequest
from trunkline.line_tables.tables import LineTables, begin_with_provinces
from trunkline.lines.embedded import embedded
from trunkline.lines.layer import Facts, Layer, build_layer
from trunkline.lines.networks import parse_network
from trunkline.lines.table import LineTable, separate_private
from trunkline.results.line_table import TableInfo

pytestmark = pytest.mark.anyio

TABLE = table({"192.0.2.0/24": ("telecom",)}, version="by hand")
READ = separate_private(TABLE)
"""As a node uses it."""


def layer(name: str, network: str = "192.0.2.0/24") -> Layer:
    return build_layer(name, [(*parse_network(network), Facts("telecom"))])


def write(
    folder: Folder, number: int, *layers: Layer, before: int | None = None, made_of: LineTable = TABLE
) -> TableInfo:
    info = TableInfo("import", "a test", "", 0.0, "now", made_of.version, tuple(layer.name for layer in layers))
    write_generation(folder.of(number), info, made_of, layers, folder.of(before) if before else None)
    return info


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    folder = Folder(tmp_path / "lines")
    folder.save(InUse())
    return folder


def test_a_table_is_read_as_it_was_written(folder: Folder) -> None:
    info = write(folder, 1, layer("a"), layer("b"))
    assert read_info(folder.of(1)) == info
    assert read_table(folder.of(1)) == READ
    assert [layer.name for layer in read_layers(folder.of(1))] == ["a", "b"]
    assert read_layers(folder.of(1))[0].facts == layer("a").facts


def test_an_unchanged_layer_is_a_hard_link(folder: Folder) -> None:
    write(folder, 1, layer("a"))
    write(folder, 2, layer("a"), layer("b"), before=1)
    write(folder, 3, layer("a", "198.51.100.0/24"), before=2)
    inodes = [(folder.of(number) / "a.layer").stat().st_ino for number in (1, 2, 3)]
    assert inodes[0] == inodes[1] != inodes[2]


def test_an_unused_table_is_deleted(folder: Folder) -> None:
    write(folder, 1, layer("a"))
    assert folder.in_use() == InUse(0, None)
    assert folder.next_number() == 2
    write(folder, 2, layer("a"))
    folder.use(InUse(2, 0))
    assert not folder.of(1).exists()
    assert folder.in_use() == InUse(2, 0)


def test_a_node_starts_with_the_table_in_use(folder: Folder) -> None:
    info = write(folder, 1, layer("a"))
    folder.use(InUse(1, 0))
    tables = LineTables(folder.path)
    assert (tables.current.table, tables.current.info, tables.previous) == (READ, info, 0)
    assert [layer.name for layer in tables.current.layers] == [
        "country",
        "asn",
        "supernets",
        "a",
        "special",
    ]


@pytest.mark.parametrize("damage", ["table", "made.json", "a.layer"])
def test_a_damaged_table_is_replaced_by_the_previous_one(folder: Folder, damage: str) -> None:
    before = table({"192.0.2.0/24": ("unicom",)}, version="before")
    write(folder, 1, layer("a"), made_of=before)
    write(folder, 2, layer("a", "198.51.100.0/24"))
    folder.use(InUse(2, 1))
    path = folder.of(2) / damage
    path.write_bytes(path.read_bytes()[:-3])
    assert LineTables(folder.path).current.table == separate_private(before)
    with pytest.raises(LineTableUnreadable, match=f"{path}: "):
        read_table(folder.of(2))


@pytest.mark.slow
@pytest.mark.parametrize("damage", ["in_use.json", "2/table"])
async def test_jobs_run_after_a_start_with_damaged_files(folder: Folder, tmp_path: Path, damage: str) -> None:
    write(folder, 1, layer("a"))
    write(folder, 2, layer("a"))
    folder.use(InUse(2, 1))
    (folder.path / damage).write_bytes(b"{")
    if damage == "2/table":
        (folder.of(2) / "made.json").unlink()
    tables = LineTables(folder.path)
    expected = InUse(1, None, (2,)) if damage == "2/table" else InUse(0, 2, (1, 2))
    assert (tables.current.number, tables.previous) == (expected.current, expected.previous)
    result = await tables.run(JobRequest("compose", dry_run=True), tables.new_job_folder(), lambda progress: None)
    assert result.generation is None
    assert folder.in_use() == expected


@pytest.mark.parametrize("note", [b"\0", None], ids=["damaged", "lost"])
async def test_no_table_is_deleted_after_in_use_was_lost(folder: Folder, note: bytes | None) -> None:
    for number in (1, 2):
        write(folder, number, layer("a"))
    (folder.of(3)).mkdir()  # half a one
    (folder.path / "in_use.json").unlink()
    if note:
        (folder.path / "in_use.json").write_bytes(note)
    tables = LineTables(folder.path, given.carriers)
    tables.use(await tables.load(2))
    assert folder.in_use() == InUse(2, 0, (1, 3))
    for number in (4, 5):
        write(folder, number, layer("a"))
        tables.use(await tables.load(number))
    again = LineTables(folder.path, given.carriers)
    assert (again.current.number, again.previous) == (5, 4)
    assert sorted(path.name for path in folder.path.iterdir() if path.is_dir()) == ["1", "3", "4", "5"]
    (folder.of(3)).rmdir()
    assert LineTables(folder.path, given.carriers)._in_use == InUse(5, 4, (1,))


async def test_the_last_table_survives_jobs_after_in_use_was_lost(
    folder: Folder,
) -> None:
    for number in (1, 2):
        write(folder, number, layer("a"))
    (folder.path / "in_use.json").write_bytes(b"")
    tables = LineTables(folder.path, given.carriers)
    for number in (3, 4):
        write(folder, number, layer("a"))
        tables.use(await tables.load(number))
    assert folder.in_use() == InUse(4, 3, (1, 2))
    assert read_table(folder.of(2)) == READ


@pytest.mark.slow
async def test_a_job_has_a_time_limit(folder: Folder, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tables, "JOB_TIMEOUT", 0.5)
    os.mkfifo(tmp_path / "list.txt")
    line_tables = LineTables(folder.path, given.carriers)
    with pytest.raises(LayerRefused, match="took more than"):
        await line_tables.run(
            JobRequest("import", "a", str(tmp_path / "list.txt")), line_tables.new_job_folder(), lambda progress: None
        )


def test_an_unfinished_table_is_deleted_at_the_next_start(folder: Folder) -> None:
    write(folder, 1, layer("a"))
    folder.use(InUse(1, 0))
    write(folder, 2, layer("a"))
    LineTables(folder.path, given.carriers)
    assert (folder.of(1).exists(), folder.of(2).exists()) == (True, False)


def test_a_full_disk_leaves_no_partial_table(folder: Folder, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(OSError, match="No space left"):
        write(folder, 1, layer("a"))
    assert not folder.of(1).exists()


@pytest.mark.slow
def test_the_embedded_table_is_the_last_fallback(folder: Folder) -> None:
    (folder.path / "in_use.json").write_text("{")
    with pytest.raises(LineTableUnreadable):
        folder.in_use()
    assert LineTables(folder.path).current.table == embedded()


def test_uploaded_files_are_deleted_at_the_next_start(folder: Folder) -> None:
    work = LineTables(folder.path, given.carriers).new_job_folder()
    (work / "file").write_text("x")
    LineTables(folder.path, given.carriers)
    assert not work.exists()


def test_order_of_layers() -> None:
    names = [one.name for one in stack([layer("b"), layer("asn"), layer("a")])]
    assert names == ["country", "western_us", "asn", "supernets", "b", "a", "special"]
    assert stack([layer("asn")])[2].facts == layer("asn").facts


def test_a_layer_imported_again_keeps_its_position() -> None:
    brought = with_layer(with_layer(with_layer((), layer("a")), layer("b")), layer("a", "198.51.100.0/24"))
    assert [layer.name for layer in brought] == ["a", "b"]
    assert brought[0].v4 == layer("a", "198.51.100.0/24").v4
    assert [layer.name for layer in without_layer(brought, "a")] == ["b"]


@pytest.mark.slow
def test_a_node_with_provinces_keeps_no_other_table_in_memory(tmp_path: Path) -> None:
    embedded.cache_clear()
    begin_with_provinces(tmp_path)
    assert LineTables(tmp_path).current.table.sources.keys() == {"asn", "country", "province", "western_us"}
    assert embedded.cache_info().currsize == 0
