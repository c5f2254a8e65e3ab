"""Lines are known by the names that commands and pages show."""

import importlib.util
from pathlib import Path

import pytest

from tests.support.given import domain, pool
from trunkline.documents.line_names import code_of_line, is_state, line_named, similar_line
from trunkline.lines.catalogue import catalogue, find_line

ROOT = Path(__file__).parents[2]
_spec = importlib.util.spec_from_file_location("write_line_names", ROOT / "scripts" / "write_line_names.py")
assert _spec
assert _spec.loader
write_line_names = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(write_line_names)


def test_all_lines_can_be_found_by_name() -> None:
    assert write_line_names.NAMES.read_text(encoding="utf-8") == write_line_names.text_of_names(), "run `make docs`"
    for line in catalogue().values():
        find = line_named if is_state(line.code) else code_of_line
        assert {find(name) for name in (line.code, line.name, line.zh)} == {line.code}


@pytest.mark.parametrize(
    "name", ["\u4e2d\u56fd\u7535\u4fe1", "\u7535\u4fe1", "China Telecom", "china telecom", "telecom"]
)
def test_lines_by_name(name: str) -> None:
    assert domain(pools=[{"pool": "P", "lines": [name]}]).pools[0].lines == ("telecom",)
    assert pool("P", [{"address": "a", "lines": [name]}]).addresses[0].lines == ("telecom",)
    line = find_line(name)
    assert line
    assert line.code == "telecom"


@pytest.mark.parametrize("name", ["广东电信", "电信 广东", "广东，中国电信", "Guangdong Telecom", "telecom guangdong"])
def test_the_words_of_a_name_may_have_any_order(name: str) -> None:
    assert code_of_line(name) == "cn_telecom_guangdong"


def test_the_default_line_is_found_by_its_former_name() -> None:
    assert code_of_line("Everyone else") == code_of_line("Default") == "default"


def test_other_text_stays_unchanged() -> None:
    texts = ["office", "no line", "", "广东电信" * 100]
    assert [code_of_line(text) for text in texts] == texts


@pytest.mark.parametrize(
    ("text", "code"),
    [("europe", "os_euro"), ("US", "os_namerica_us"), ("north-america", "os_namerica"), ("北美", "os_namerica")],
)
def test_a_usual_name_is_understood(text: str, code: str) -> None:
    assert line_named(text) == code


@pytest.mark.parametrize(("text", "code"), [("de", "os_euro_de"), ("germny", "os_euro_de"), ("na", "os_namerica")])
def test_an_uncertain_name_is_only_suggested(text: str, code: str) -> None:
    assert line_named(text) is None
    assert similar_line(text) == code


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("默认", "default"),
        ("广东省电信", "cn_telecom_guangdong"),
        ("北京市", "cn_region_beijing"),
        ("新疆维吾尔自治区", "cn_region_xinjiang"),
        ("México", "os_namerica_mx"),
        ("Cote d'Ivoire", "os_africa_ci"),
    ],
)
def test_accents_and_official_endings_are_ignored(text: str, code: str) -> None:
    assert domain(pools=[{"pool": "P", "lines": [text]}]).pools[0].lines == (code,)


@pytest.mark.parametrize("text", ["电信，联通", "telecom,unicom"])
def test_several_lines_in_one_text_are_refused_with_an_example(text: str) -> None:
    with pytest.raises(ValueError, match=r"as a list: \[\w+, \w+\]"):
        domain(pools=[{"pool": "P", "lines": [text]}])
