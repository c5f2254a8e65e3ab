"""Each kind of file gives the same result in each supported encoding, and is never misread in silence."""

import codecs
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import dns.message
import dns.query
import pytest
from typer.testing import CliRunner

from trunkline.__main__ import command_line
from trunkline.cli.files import documents_of, read_paths, reading_warnings
from trunkline.errors import DocumentError, LayerRefused
from trunkline.line_tables.formats import ImportOptions, open_rows, sniff

REMEDY = "UTF-8"


class Reading(NamedTuple):
    """The objects of a file, None if it is refused, and what the user is told."""

    objects: object
    messages: str


def read_configuration(path: Path) -> Reading:
    try:
        parsed = read_paths([path])
    except DocumentError as error:
        return Reading(None, str(error))
    return Reading(documents_of(parsed), " ".join(map(str, reading_warnings(parsed))))


def read_export(path: Path) -> Reading:
    result = CliRunner().invoke(command_line(), ["import", "alidns", str(path), "--zone", "example.com"])
    assert result.exception is None or isinstance(result.exception, SystemExit)
    return Reading(result.stdout or None, result.stderr)


def read_networks(path: Path) -> Reading:
    options = ImportOptions()
    try:
        rows = list(open_rows(path, sniff(path), options, lambda done, total: None))
    except LayerRefused as error:
        return Reading(None, str(error))
    return Reading(rows, " ".join(options.notices))


class Kind(NamedTuple):
    """A kind of file. Its `text` has a gap for a word."""

    name: str
    text: str
    read: Callable[[Path], Reading]

    def reading(self, folder: Path, content: bytes) -> Reading:
        (folder / self.name).write_bytes(content)
        return self.read(folder / self.name)


ZONE_START = "$TTL 600\r\n@ SOA ns1 hostmaster 1 7200 900 1209600 300\r\n@ NS ns1\r\nns1 A 192.0.2.53\r\n"
KINDS = {
    "YAML": Kind("gtm.yaml", "pools:\r\n- name: web\r\n  remark: {}\r\n", read_configuration),
    "zone": Kind("example.com.zone", ZONE_START + 'www TXT "a;{}"\r\n', read_configuration),
    "CSV": Kind("records.csv", "Type,Host,Value\r\nTXT,www,{}\r\nA,www,192.0.2.1\r\n", read_export),
    "networks": Kind("list.txt", "1.0.0.0/24 telecom # {}\r\n1.0.2.0/24 unicom\r\n", read_networks),
}

ENCODINGS: dict[str, Callable[[str], bytes]] = {
    "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16, little-endian": lambda text: codecs.BOM_UTF16_LE + text.encode("utf-16-le"),
    "UTF-16, big-endian": lambda text: codecs.BOM_UTF16_BE + text.encode("utf-16-be"),
}


@pytest.mark.parametrize("word", ["电信", "主", "Größe", "ÄÖÜäöü§§±±", "😀"])
@pytest.mark.parametrize("encoding", ENCODINGS)
@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_unicode_gives_the_same_objects(kind: Kind, encoding: str, word: str, tmp_path: Path) -> None:
    text = kind.text.format(word)
    expected = kind.reading(tmp_path, text.encode())
    assert expected.objects
    assert REMEDY not in expected.messages
    assert kind.reading(tmp_path, ENCODINGS[encoding](text)) == expected


@pytest.mark.parametrize("word", ["电信", "主", "北京联通机房", "朱镕基"])
@pytest.mark.parametrize("name", ["CSV", "networks"])
def test_gbk_from_a_spreadsheet_gives_the_same_objects_and_a_warning(name: str, word: str, tmp_path: Path) -> None:
    kind = KINDS[name]
    text = kind.text.format(word)
    reading = kind.reading(tmp_path, text.encode("gbk"))
    assert reading.objects == kind.reading(tmp_path, text.encode()).objects
    assert "read as GB 18030" in reading.messages


@pytest.mark.parametrize(("name", "line"), [("YAML", 3), ("zone", 5)])
def test_gbk_in_a_value_is_refused_with_a_command_that_converts_it(name: str, line: int, tmp_path: Path) -> None:
    kind = KINDS[name]
    text = kind.text.format("电信")
    refusal = kind.reading(tmp_path, text.encode("gbk"))
    assert refusal.objects is None
    assert f"{kind.name}:{line}: the byte 0xb5" in refusal.messages
    command = refusal.messages.split("`")[1].replace("FILE", kind.name)
    subprocess.run(command, shell=True, cwd=tmp_path, check=True)
    assert kind.reading(tmp_path, (tmp_path / "NEW").read_bytes()) == kind.reading(tmp_path, text.encode())


MIXED = {
    "gtm.yaml": (
        "zones:\n- name: example.org\n  records:\n  - {type: NS, data: ns1.example.net.}\n"
        "  - {name: info, type: TXT, data: 欢迎光临}\n  - {name: 商城, type: A, data: 127.0.1.1}\n# "
    ),
    "example.org.zone": "$TTL 60\n@ NS ns1.example.net.\ninfo TXT 欢迎光临\nxn--czru2d A 127.0.1.1 ; ",
}
"""Files that end within a comment."""


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize("name", MIXED)
def test_a_comment_in_gbk_changes_no_answer(run, gtm, node, name: str, encoding: str, tmp_path: Path) -> None:
    (tmp_path / name).write_bytes(MIXED[name].encode(encoding) + "备注\n".encode("gbk"))
    applied = run("apply", str(tmp_path / name))
    assert (applied.exit_code, REMEDY in applied.output) == (0, False), applied.output
    host, port = node.dns.split(":")
    queries = dns.message.make_query("info.example.org", "TXT"), dns.message.make_query("商城.example.org", "A")
    text, address = (dns.query.tcp(query, host, 30, int(port)).answer[0][0] for query in queries)
    assert (text.strings[0].decode(), address.address) == ("欢迎光临", "127.0.1.1")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "gbk"])
def test_a_long_table_of_networks_keeps_its_header(encoding: str, tmp_path: Path) -> None:
    for padding in range(4):  # so that the sample that shows the format ends within a character
        text = "网段,线路,备注" + " " * padding + "\n" + "1.0.0.0/24,电信,北京联通机房北京联通机房\n" * 2000
        rows = KINDS["networks"].reading(tmp_path, text.encode(encoding)).objects
        assert isinstance(rows, list)
        assert len(rows) == 2000


UNSUPPORTED: dict[str, Callable[[str], bytes]] = {
    "Latin-1": lambda text: text.format("café").encode("latin-1"),
    "Latin-1 that is valid GBK": lambda text: text.format("München").encode("latin-1"),
    "UTF-8 without a byte": lambda text: text.format("北京电信").encode().replace(b"\xe4", b"", 1),
    "UTF-8 without two bytes": lambda text: text.format("北京电信").encode().replace(b"\xe4", b""),
    "damaged UTF-8 with a mark": lambda text: text.format("München").encode("utf-8-sig").replace(b"\xbc", b""),
    "UTF-16 without a mark": lambda text: text.format("web").encode("utf-16-le"),
    "UTF-16 that lost a byte": lambda text: text.format("web").encode("utf-16").replace(b"w\0", b"w", 1),
    "UTF-32": lambda text: text.format("web").encode("utf-32"),
}


@pytest.mark.parametrize("case", UNSUPPORTED)
@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_other_files_get_a_refusal_or_a_warning(kind: Kind, case: str, tmp_path: Path) -> None:
    assert REMEDY in kind.reading(tmp_path, UNSUPPORTED[case](kind.text)).messages
