"""ip2region's files: both families, all layouts of their texts."""

import struct
from pathlib import Path

import pytest

from tests.support.generated_files import by_range, rows, write_xdb
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.ip2region import facts_of_region
from trunkline.lines.layer import NO_FACTS, Facts

TEXTS = {
    # until 2024: country|area|province|city|owner
    "中国|0|广东省|深圳市|电信": Facts("telecom", "GD", "CN", evidence="中国|广东省|电信"),
    "中国|0|0|0|联通": Facts("unicom", "", "CN", evidence="中国|联通"),
    "中国|0|北京|北京市|0": Facts("", "BJ", "CN", evidence="中国|北京"),
    "中国|0|浙江省|杭州市|阿里云": Facts("", "ZJ", "CN", "aliyun", evidence="中国|浙江省|阿里云"),
    "中国|0|北京|北京市|世纪互联": Facts("", "BJ", "CN", evidence="中国|北京"),
    "中国|0|香港|0|中国移动": Facts("", "", "HK", evidence="中国|香港"),
    "中国|0|台湾省|0|中华电信": Facts("", "", "TW", evidence="中国|台湾省"),
    "日本|0|0|0|日本电信电话": Facts(country="JP", evidence="日本"),
    "印度尼西亚|0|0|0|XL": Facts(country="ID", evidence="印度尼西亚"),
    "英国|0|0|0|BT": Facts(country="GB", evidence="英国"),
    "美国|0|0|0|阿里云": Facts(country="US", evidence="美国"),
    "0|0|0|内网IP|内网IP": NO_FACTS,
    "欧洲|0|0|0|0": NO_FACTS,
    # 2025: country|province|city|owner
    "中国|广东省|深圳市|移动": Facts("mobile", "GD", "CN", evidence="中国|广东省|移动"),
    "日本|东京都||": Facts(country="JP", evidence="日本"),
    "|||": NO_FACTS,
    # since 2026: country|province|city|owner|code
    "中国|广东省|深圳市|移动|CN": Facts("mobile", "GD", "CN", evidence="中国|广东省|移动"),
    "中国|广东省|深圳市|0|CN": Facts("", "GD", "CN", evidence="中国|广东省"),
    "中国|香港特别行政区|0|0|CN": Facts(country="HK", evidence="中国|香港特别行政区"),
    "中国|台湾省|0|0|TW": Facts(country="TW", evidence="中国|台湾省"),
    "Australia|Queensland|0|0|AU": Facts(country="AU", evidence="Australia"),
    "United Kingdom|England|Yateley|0|GB": Facts(country="GB", evidence="United Kingdom"),
    "Reserved|Reserved|Reserved|0|0": NO_FACTS,
    "0|0|Reserved|Reserved|Reserved": NO_FACTS,
    # fields of one's own behind them
    "中国|广东省|深圳市|移动|CN|518000|22.5": Facts("mobile", "GD", "CN", evidence="中国|广东省|移动"),
    "": NO_FACTS,
}

OLD = [
    ("0.0.0.0", "0.255.255.255", "0|0|0|内网IP|内网IP"),
    ("1.0.0.0", "1.0.0.255", "中国|0|广东省|深圳市|电信"),
    ("1.0.1.0", "1.0.1.255", "中国|0|广东省|广州市|电信"),
    ("1.0.2.0", "1.0.2.255", "中国|0|福建省|福州市|电信"),
    ("255.255.255.255", "255.255.255.255", "日本|0|0|0|0"),
]

V6 = [
    ("2001::", "2001:1ff::", "中国|上海市|上海市|联通|CN"),
    ("2400::", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "Japan|Tokyo|Tokyo|0|JP"),
]

SHANGHAI = Facts("unicom", "SH", "CN", evidence="中国|上海市|联通")


@pytest.mark.parametrize("text", TEXTS)
def test_all_layouts_of_region_texts(text: str) -> None:
    assert facts_of_region(text) == TEXTS[text]


def test_equal_neighbours_are_joined_and_empty_rows_removed(tmp_path: Path) -> None:
    assert by_range(rows(write_xdb(tmp_path / "x", OLD), "xdb")) == {
        "1.0.0.0-1.0.1.255": Facts("telecom", "GD", "CN", evidence="中国|广东省|电信"),
        "1.0.2.0-1.0.2.255": Facts("telecom", "FJ", "CN", evidence="中国|福建省|电信"),
        "255.255.255.255-255.255.255.255": Facts(country="JP", evidence="日本"),
    }


def test_version_3_has_the_address_family(tmp_path: Path) -> None:
    assert rows(write_xdb(tmp_path / "4", OLD, 3, 4), "xdb") == rows(write_xdb(tmp_path / "2", OLD), "xdb")
    assert by_range(rows(write_xdb(tmp_path / "6", V6, 3, 6), "xdb")) == {
        "2001::-2001:1ff::": SHANGHAI,
        "2400::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff": Facts(country="JP", evidence="Japan"),
    }


def changed(path: Path, at: int, form: str, *values: int) -> Path:
    """The file with a few bytes written over; a negative offset counts from the end."""
    content = bytearray(path.read_bytes())
    struct.pack_into(form, content, at % len(content), *values)
    path.write_bytes(content)
    return path


@pytest.mark.parametrize(
    ("at", "form", "values", "message"),
    [
        (0, "<H", [4], "its version is unknown"),
        (8, "<I", [0], "its header has invalid offsets"),
        (12, "<I", [0xFFFF_FFFF], "its header has invalid offsets|it is incomplete"),
        (12, "<I", [0], "its header has invalid offsets"),
        (-4, "<I", [0xFFFF_FFFF], "it has an invalid text offset"),
        (-6, "<H", [0xFFFF], "it has an invalid text offset"),
        (-14, "<I", [0], "its addresses are not in ascending order"),
        (-10, "<I", [0], "its addresses are not in ascending order"),
        (-6, "<HI", [2, 256 + 256 * 256 * 8 + len("0|0|0|内")], "utf-8"),
    ],
)
def test_damaged_files_are_refused_with_a_reason(
    at: int, form: str, values: list[int], message: str, tmp_path: Path
) -> None:
    path = changed(write_xdb(tmp_path / "x", OLD), at, form, *values)
    with pytest.raises(LayerRefused, match=f"x: it is damaged, or not an xdb file: .*({message})"):
        rows(path, "xdb")


def test_too_many_entries_are_refused(tmp_path: Path) -> None:
    path = write_xdb(tmp_path / "x", OLD)
    begin = 256 + 256 * 256 * 8
    changed(path, 8, "<II", begin, begin + 14 * 5_000_000)
    with path.open("r+b") as file:
        file.truncate(begin + 14 * 5_000_001)
    with pytest.raises(LayerRefused, match="more than 5,000,000 rows"):
        rows(path, "xdb")
