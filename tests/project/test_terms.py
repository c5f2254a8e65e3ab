"""What users read, the messages and the guides, has standard terms; the glossary in docs/concepts.md lists them."""

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from manual.pages import hand_written_pages

from trunkline.api.app import create_bare_app

pytestmark = [pytest.mark.slow, pytest.mark.long_form]  # `make check` runs them too

ROOT = Path(__file__).parents[2]

SECOND_NAMES = {
    r"documents?": "configuration, object",
    r"askers?": "client",
    r"errands?": "task",
    r"everyone else": "the line default, all others",
    r"published lines?": "built-in line",
    r"lines? of your own": "custom line",
    r"制动": "切换保护",
    r"指定为不?可用|人工指定": "强制下线、强制上线、强制状态",
    r"探测程序": "探针",
    r"当前故障|故障列表": "当前问题、问题列表",
    r"配置文档": "配置、对象",
    r"排空": "摘除",
    r"(?<!配置)版本 \{(revision|expected|n)\}": "配置版本",
}
"""Other names for terms of the glossary, and what to write instead: readers take a second name for a second thing."""

QUOTED = re.compile(r"^```.*?^```$|`[^`]*`|\]\([^)]*\)|“[^”]*”", re.DOTALL | re.MULTILINE)
"""Code, targets of links, and labels of the console, which are as the product shows them."""

GUIDES = {*ROOT.glob("README*.md"), *(ROOT / page for page in hand_written_pages()), *ROOT.glob("docs/zh-CN/**/*.md")}


@cache
def compiled(pattern: str) -> re.Pattern[str]:
    """An English pattern matches only whole words."""
    return re.compile(rf"\b({pattern})\b" if pattern.isascii() else pattern, re.IGNORECASE)


def avoided_words(text: str) -> dict[str, str]:
    """The avoided words of a text, with what to write instead."""
    prose = QUOTED.sub("…", text)
    return {match[0]: better for pattern, better in SECOND_NAMES.items() for match in compiled(pattern).finditer(prose)}


def test_guides_use_standard_terms() -> None:
    found = {str(page.relative_to(ROOT)): avoided_words(page.read_text(encoding="utf-8")) for page in GUIDES}
    assert {page: words for page, words in found.items() if words} == {}


def test_guides_may_quote_avoided_words() -> None:
    assert avoided_words("[fields](reference/documents.md) in `documents.jsonl`，“排空”页面") == {}
    assert list(avoided_words("People edit documents. 排空地址")) == ["documents", "排空"]


NOT_PROSE = re.compile(
    r"(?<!版本 )\{[^{}]*\}"  # parameters
    r"|[\w/]*/documents\b|\bdocuments?\.\w|YAML document"  # paths, JavaScript, and YAML's own term
    r"|(?s:.*\b(SELECT|INSERT INTO|DELETE FROM|CREATE TABLE|ALTER TABLE|CROSS JOIN)\b.*)"
)

FORMER_NAMES = ("everyone else",)
"""Names that are only read, because users' files may have them."""


def avoided_in_message(text: str) -> dict[str, str]:
    if text in FORMER_NAMES:
        return {}
    return avoided_words(NOT_PROSE.sub("…", text))


def messages(source: str) -> Iterator[tuple[int, str]]:
    """The string literals with their lines, except docstrings and single words in English, which may be names."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        match node:
            case ast.Constant(value=str(text)) if node not in docstrings and (" " in text or not text.isascii()):
                yield node.lineno, text


def descriptions(schema: object) -> Iterator[str]:
    """The descriptions at any depth of an OpenAPI schema. Many of them are docstrings."""
    if isinstance(schema, dict):
        if isinstance(schema.get("description"), str):
            yield schema["description"]
        schema = list(schema.values())
    if isinstance(schema, list):
        for part in schema:
            yield from descriptions(part)


def test_messages_use_standard_terms() -> None:
    found = {
        f"{path.relative_to(ROOT)}:{line}": words
        for path in (ROOT / "src").rglob("*.py")
        for line, text in messages(path.read_text(encoding="utf-8"))
        if (words := avoided_in_message(text))
    }
    assert found == {}


def test_help_and_the_description_of_the_api_use_standard_terms() -> None:
    schema = create_bare_app().openapi()
    help_ = (ROOT / "docs" / "reference" / "command-line.md").read_text(encoding="utf-8").splitlines()
    texts = [" ".join(text.split()) for text in (*descriptions(schema), *help_)]
    assert {text: words for text in texts if (words := avoided_in_message(text))} == {}


def test_messages_are_checked_but_names_and_docstrings_are_not() -> None:
    source = """
"Nobody reads documents here."
names = "documents", "GET /documents", "{document} exists", "there is no pool", "配置版本 {n}"
texts = f"{names} are askers", "制动", "版本 {n}"
"""
    found = {word for _, text in messages(source) for word in avoided_in_message(text)}
    assert found == {"askers", "制动", "版本 {n}"}
