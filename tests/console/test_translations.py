"""Every text of the console has a Chinese translation with the same values."""

import ast
import importlib
import pkgutil
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

import trunkline.console
from trunkline.console import locale_zh
from trunkline.console.frame import manual_url
from trunkline.console.i18n import CHINESE, Translator, preferred_language
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.reading.read import read_document
from trunkline.errors import DocumentError
from trunkline.reasons.reason import Reason

SOURCES = sorted(Path(trunkline.console.__file__).parent.rglob("*.py"))


def texts() -> Iterator[tuple[str, str]]:
    """File and line, and text, of the literals that are translated."""
    for source in SOURCES:
        for node in ast.walk(ast.parse(source.read_text())):
            if isinstance(node, ast.Call) and (index := _text_argument(node)) is not None and len(node.args) > index:
                for text in _literals(node.args[index]):
                    yield f"{source.name}:{node.lineno}", text


def _text_argument(call: ast.Call) -> int | None:
    name = call.func.attr if isinstance(call.func, ast.Attribute) else getattr(call.func, "id", "")
    return {"t": 0, "_t": 0, "Part": 0, "Page": 1, "State": 2}.get(name)


def _literals(node: ast.expr) -> Iterator[str]:
    """A text, either of two, or any of a table of texts."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif isinstance(node, ast.IfExp):
        yield from (*_literals(node.body), *_literals(node.orelse))
    elif isinstance(node, ast.Subscript) and isinstance(node.value, ast.Dict):
        for value in node.value.values:
            yield from _literals(value)


def test_texts_of_the_pages_are_found() -> None:
    assert len({text for _, text in texts()}) > 30


@pytest.mark.translation
def test_every_text_has_a_chinese_translation() -> None:
    assert [f"{where}: {text}" for where, text in texts() if text not in CHINESE] == []


def test_every_text_is_translated_in_one_way() -> None:
    texts: dict[str, set[str]] = {}
    for module in pkgutil.iter_modules(locale_zh.__path__, f"{locale_zh.__name__}."):
        for english, chinese in getattr(importlib.import_module(module.name), "WORDS", {}).items():
            texts.setdefault(english, set()).add(chinese)
    assert len(texts) == len(CHINESE)
    assert {english: ways for english, ways in texts.items() if len(ways) > 1} == {}


def test_sentences_and_their_translations_take_the_same_values() -> None:
    def values(text: str) -> list[str]:
        return sorted(re.findall(r"\{(\w+)\}", text))

    assert [english for english, chinese in CHINESE.items() if values(english) != values(chinese)] == []


def test_texts_without_a_translation_stay_english() -> None:
    assert Translator("zh")("server-mobile is the only one") == "server-mobile is the only one"
    assert Translator("zh")("{count} s ago", count=3) == "3 秒前"


@pytest.mark.parametrize(
    ("accepted", "language"),
    [("zh-CN,zh;q=0.9,en;q=0.8", "zh"), ("en-GB,en;q=0.9", "en"), ("de,fr;q=0.5", "en"), ("", "en"), ("fr, zh", "zh")],
)
def test_the_first_supported_language_of_the_browser_is_used(accepted: str, language: str) -> None:
    assert preferred_language(accepted) == language


def test_refusals_are_translated_with_their_remedy() -> None:
    six = {"name": "www.example.com", "ttl": 0, "alert_groups": [*"abcdef"]}
    with pytest.raises(DocumentError) as refused:
        read_document(AccessDomain, six, lambda path: "access_domain www")
    assert Translator("en").refusal(refused.value) == str(refused.value).replace("alert_groups", "alert groups")
    assert Translator("zh").refusal(refused.value).splitlines() == [
        "接入域名 www: TTL: 应不小于 1，而不是 0",
        "接入域名 www: alert_groups: 最多 5 项，现有 6 项",
    ]


def test_every_text_gets_the_values_that_it_contains() -> None:
    wrong = []
    for source in SOURCES:
        for node in ast.walk(ast.parse(source.read_text())):
            if isinstance(node, ast.Call) and _text_argument(node) == 0 and node.args:
                keywords = {keyword.arg for keyword in node.keywords}
                shown = [set(re.findall(r"\{(\w+)\}", text)) for text in _literals(node.args[0])]
                wrong += (
                    [f"{source.name}:{node.lineno}"] if any(placeholders != keywords for placeholders in shown) else []
                )
    assert wrong == []


@pytest.mark.parametrize(
    ("reason", "chinese"),
    [
        (Reason("forced", state="down", by="alice", why="new disks"), "由 alice 强制下线：new disks"),
        (Reason("forced", state="up", why="failover drill"), "强制上线：故障切换演练"),
        (Reason("certificate_untrusted", error="certificate has expired"), "其证书不受信任：证书已过期"),
        (Reason("certificate_untrusted", error="something else"), "其证书不受信任：something else"),
    ],
)
def test_states_and_common_errors_in_a_reason_are_translated(reason: Reason, chinese: str) -> None:
    assert Translator("zh").reason(reason) == chinese
    assert Translator("en").reason(reason) == str(reason)


@pytest.mark.parametrize(
    ("reason", "part"),
    [
        (Reason("node_moved", name="a", url="a`b"), "“trunkline listen --advertise 'a`b'”"),
        (Reason("located", where="override www 1", cause=Reason("disabled")), "强制状态 www 1："),
        (Reason("located", where="line 3", cause=Reason("disabled")), "line 3："),
    ],
)
def test_chinese_pages_quote_commands_and_translate_kinds_but_keep_names(reason: Reason, part: str) -> None:
    assert part in Translator("zh").reason(reason)


def test_the_link_to_the_manual_follows_the_package_and_the_language() -> None:
    urls = ["Repository, https://git.example/trunkline", "Issues, https://git.example/trunkline/issues"]
    assert manual_url(urls, "zh") == "https://git.example/trunkline/blob/HEAD/docs/zh-CN/contents.md"
    assert manual_url([], "en") == ""
