"""The file formats, their detection, and invalid or hostile files."""

import gzip
import random
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from textwrap import dedent

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import trunkline.line_tables.formats
from tests.support.generated_files import by_range, rows, write_mmdb, write_text, write_xdb
from tests.support.marks import runs
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats import ImportOptions, formats, open_rows, sniff, text
from trunkline.lines.layer import NO_FACTS, Facts

unhurried = settings(deadline=None, derandomize=True, max_examples=runs(200))

MADE: dict[str, Callable[[Path], Path]] = {
    "cidr": lambda path: write_text(path, "# ours", "1.0.0.0/24 telecom", "2400::/12 unicom"),
    "csv": lambda path: write_text(path, "1.0.0.0,1.0.0.255,CN", '2400::,2400::ff,4134,"Chinanet"'),
    "iptoasn": lambda path: write_text(path, "1.0.0.0\t1.0.0.255\t4134\tCN\tCHINANET"),
    "mmdb": lambda path: write_mmdb(path, {"1.0.0.0/24": {"country_code": "CN"}, "2400::/12": {"asn": "AS4134"}}),
    "xdb": lambda path: write_xdb(
        path, [("0.0.0.0", "1.0.0.0", "中国|0|广东省|0|电信"), ("2.0.0.0", "2.0.0.9", "日本|0|0|0|0")]
    ),
}

RANGES = dedent("""
    from trunkline.line_tables.formats.format import Format
    from trunkline.lines.layer import NO_FACTS, Facts

    def read(path, options, progress):
        yield 32, 0, 255, Facts(country="JP")

    FORMAT = Format("first", "a file that begins with FIRST", lambda head, tail: head.startswith(b"FIRST"), read)
""")


@pytest.fixture
def with_first(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """The package with one more file in it."""
    (tmp_path / "first.py").write_text(RANGES)
    monkeypatch.setattr(
        trunkline.line_tables.formats, "__path__", [*trunkline.line_tables.formats.__path__, str(tmp_path)]
    )
    formats.cache_clear()
    yield
    formats.cache_clear()
    sys.modules.pop("trunkline.line_tables.formats.first", None)


@pytest.mark.parametrize("name", MADE)
def test_each_file_is_detected_as_one_format(name: str, tmp_path: Path) -> None:
    path = MADE[name](tmp_path / "given")
    head, tail = text.sample(path)
    assert [format.name for format in formats().values() if format.looks_like(head, tail)] == [name]
    assert sniff(path).name == name


def test_all_formats() -> None:
    assert [*formats()] == [*MADE]


def test_every_format_is_documented() -> None:
    page = (Path(__file__).parents[3] / "docs" / "lines.md").read_text()
    assert [name for name in formats() if f"| `{name}` |" not in page] == []


@pytest.mark.parametrize("name", MADE)
def test_compressed_files_are_text_or_unknown(name: str, tmp_path: Path) -> None:
    (tmp_path / "given").write_bytes(gzip.compress(MADE[name](tmp_path / "plain").read_bytes()))
    if name in ("mmdb", "xdb"):
        with pytest.raises(LayerRefused, match="it is an archive or a compressed file"):
            sniff(tmp_path / "given")
    else:
        assert sniff(tmp_path / "given").name == name


@pytest.mark.usefixtures("with_first")
def test_a_format_is_added_by_adding_a_file(tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", "FIRST")
    assert sniff(path).name == "first"
    assert by_range(rows(path, "first")) == {"0.0.0.0-0.0.0.255": Facts(country="JP")}


def test_empty_files_are_reported(tmp_path: Path) -> None:
    (tmp_path / "given").write_bytes(b"")
    with pytest.raises(LayerRefused, match=r"given: it is empty$"):
        sniff(tmp_path / "given")


@pytest.mark.parametrize("content", [b"\n# nothing\n", b"hello world, here I am\n", bytes(99), b"\xff\xfe" * 99])
def test_unknown_formats_are_refused_with_a_list(content: bytes, tmp_path: Path) -> None:
    (tmp_path / "given").write_bytes(content)
    with pytest.raises(LayerRefused, match=r"given: .*; csv: ip-location-db or DB-IP, \*\.csv; .*xdb: ip2region"):
        sniff(tmp_path / "given")


@pytest.mark.parametrize("name", MADE)
def test_missing_files_are_reported(name: str, tmp_path: Path) -> None:
    with pytest.raises(LayerRefused, match="given: it cannot be read: No such file"):
        sniff(tmp_path / "given")
    with pytest.raises(LayerRefused, match="given: it cannot be read: No such file"):
        rows(tmp_path / "given", name)
    with pytest.raises(LayerRefused, match="it cannot be read: Is a directory"):
        rows(tmp_path, name)


@pytest.mark.parametrize("name", MADE)
def test_files_without_facts_are_refused(name: str, tmp_path: Path) -> None:
    (tmp_path / "given").touch()
    with pytest.raises(
        LayerRefused, match=r"it has no carriers or countries|it is damaged, or not an? \w+ file: |it is empty"
    ):
        rows(tmp_path / "given", name)


@pytest.mark.parametrize("name", MADE)
def test_progress_ends_at_the_file_size(name: str, tmp_path: Path) -> None:
    path = MADE[name](tmp_path / "given")
    progress: list[tuple[int, int]] = []
    assert [*open_rows(path, formats()[name], ImportOptions(), lambda done, size: progress.append((done, size)))]
    size = path.stat().st_size
    assert progress[-1] == (size, size)
    assert sorted(progress) == progress


def test_files_with_too_many_rows_are_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = write_text(tmp_path / "given", *["1.0.0.0/24 telecom"] * 3)
    with monkeypatch.context() as changed:
        changed.setattr(trunkline.line_tables.formats, "MAX_ROWS", 2)
        with pytest.raises(LayerRefused, match="given: more than 2 rows"):
            rows(path, "cidr")
    with monkeypatch.context() as changed:
        changed.setattr(text, "MAX_LINES", 2)
        with pytest.raises(LayerRefused, match="given: more than 2 lines"):
            rows(path, "cidr")


@pytest.mark.parametrize(("encoding", "end"), [("utf-8", "\n"), ("utf-8", "\r"), ("utf-16", "\r\n")])
def test_rows_are_counted_before_any_is_parsed(
    encoding: str, end: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(text, "MAX_ROWS", 3)
    path = tmp_path / "given"
    path.write_bytes(end.join(["1.0.0.0/24 telecom", "# 1.0.0.0/24", ""] * 3).encode(encoding))
    assert len(rows(path, "cidr")) == 3
    path.write_bytes(end.join(["1.0.0.0/33"] * 5).encode(encoding))
    with pytest.raises(LayerRefused, match="given: more than 3 rows"):
        rows(path, "cidr")


def test_decompression_has_a_size_limit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "lines").write_bytes(gzip.compress(b"# a long comment\n" * 1000) * 1000)
    monkeypatch.setattr(text, "MAX_SIZE", 1 << 20)
    with pytest.raises(LayerRefused, match=r"lines: more than 0 GiB of text"):
        rows(tmp_path / "lines", "cidr")
    (tmp_path / "line").write_bytes(gzip.compress(bytes(1 << 24)))
    with pytest.raises(LayerRefused, match="line:1: a line of 65,536 bytes or more"):
        rows(tmp_path / "line", "cidr")


def test_truncated_gzip_files_are_refused(tmp_path: Path) -> None:
    packed = gzip.compress(b"1.0.0.0/24 telecom\n" * 9)
    for end in range(2, len(packed)):
        (tmp_path / "given").write_bytes(packed[:end])
        with pytest.raises(LayerRefused, match="cannot be read"):
            rows(tmp_path / "given", "cidr")


LARGE = 1 << 16
"""Bytes of a file of which fewer are tried: each time it is written and read as a whole."""


@pytest.mark.slow
@pytest.mark.parametrize("name", MADE)
def test_truncated_files_give_rows_or_an_error(name: str, tmp_path: Path) -> None:
    content = MADE[name](tmp_path / "given").read_bytes()
    step = 1 if len(content) < LARGE else 8
    ends = [*range(0, min(len(content), 400), step), *range(max(0, len(content) - 400), len(content), step)]
    for end in ends:
        (tmp_path / "given").write_bytes(content[:end])
        survives(tmp_path / "given", name)


@pytest.mark.slow
@pytest.mark.parametrize("name", MADE)
def test_damaged_files_give_rows_or_an_error(name: str, tmp_path: Path) -> None:
    content = bytearray(MADE[name](tmp_path / "given").read_bytes())
    chance = random.Random(5)
    positions = [at for at in range(len(content)) if content[at] or at < 64]
    sample_size = 800 if len(content) < LARGE else 100
    for at in positions if len(positions) < sample_size else chance.sample(positions, sample_size):
        before = content[at]
        content[at] = chance.choice((0, 0xFF, content[at] ^ 1 << chance.randrange(8)))
        (tmp_path / "given").write_bytes(content)
        survives(tmp_path / "given", name)
        content[at] = before


@pytest.mark.slow_cases
@pytest.mark.parametrize("name", MADE)
@unhurried
@given(st.binary(max_size=300))
def test_random_bytes_give_rows_or_an_error(
    name: str, tmp_path_factory: pytest.TempPathFactory, content: bytes
) -> None:
    path = tmp_path_factory.getbasetemp() / f"any-{name}"
    path.write_bytes(content)
    survives(path, name)


def survives(path: Path, name: str) -> None:
    """Rows that are in order, or a refusal; and a format, or a refusal."""
    with suppress(LayerRefused):
        sniff(path)
    with suppress(LayerRefused):
        for bits, first, last, facts in rows(path, name):
            assert bits in (32, 128)
            assert 0 <= first <= last < 1 << bits
            assert facts != NO_FACTS


@pytest.mark.parametrize("head", [b"PK\x03\x04", b"\xfd7zXZ\0"], ids=["zip", "xz"])
def test_archives_are_refused(tmp_path: Path, head: bytes) -> None:
    (tmp_path / "given").write_bytes(head)
    with pytest.raises(LayerRefused, match="it is an archive or a compressed file"):
        sniff(tmp_path / "given")
