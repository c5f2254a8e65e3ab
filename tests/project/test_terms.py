"""What users read, the messages and the guides, has standard terms; the glossary in docs/concepts.md lists them."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from manual.pages import hand_written_pages

from trunkline.api.app import create_bare_app

pytestmark = [pytest.mark.slow, pytest.mark.repeated]  # `make check` runs them too

ROOT = Path(__file__).parents[2]

NOT_IN_GUIDES = {
    r"go(es)? on": "continue, keep answering",
    r"answer(s|ed|ing)? by (a |the )?(revision|configuration)": "answer from",
    r"replac(e|es|ing) (\w+ ){1,3}by": "replace with",
    r"people|(no|some|any|every)body|whoever": "users, operators, clients, or the imperative",
    r"ends in": "expires in",
    r"(was|were) asked": "was queried",
    r"hung up|hangs up": "closed the connection",
    r"earlier name|later release": "what is true today",
    r"documents?": "configuration, object",
    r"everyone else": "the line default, all others",
    r"embedded": "built-in",
    r"published lines?": "built-in line",
    r"lines? of your own": "custom line",
    r"problems? of the nodes?": "node problem",
    r"得到(.{0,8}地址| ?\d)": "解析到、返回",
    r"制动": "切换保护",
    r"分阶段应用": "灰度发布",
    r"上级(?!线路|、下级线路)": "父域",
    r"指定为不?可用|人工指定": "强制下线、强制上线、强制状态",
    r"磁盘挂起": "磁盘 I/O 卡死",
    r"托管区|[该本]区(?!域)": "区域",
    r"探测程序": "探针",
    r"当前故障|故障列表": "当前问题、问题列表",
    r"配置文档": "配置、对象",
    r"排空": "摘除",
    r"画布": "拓扑",
    r"此处|它": "具体名称",
}
"""Patterns that the guides avoid, and what to write instead."""

QUOTED = re.compile(r"^```.*?^```$|`[^`]*`|\]\([^)]*\)|“[^”]*”", re.DOTALL | re.MULTILINE)
"""Code, targets of links, and labels of the console, which are as the product shows them."""

GUIDES = {*ROOT.glob("README*.md"), *(ROOT / page for page in hand_written_pages()), *ROOT.glob("docs/zh-CN/**/*.md")}


@cache
def compiled(pattern: str) -> re.Pattern[str]:
    """An English pattern matches only whole words."""
    return re.compile(rf"\b({pattern})\b" if pattern.isascii() else pattern, re.IGNORECASE)


def avoided_words(text: str, avoided: dict[str, str] = NOT_IN_GUIDES) -> dict[str, str]:
    """The avoided words of a text, with what to write instead."""
    prose = QUOTED.sub("…", text)
    return {match[0]: better for pattern, better in avoided.items() for match in compiled(pattern).finditer(prose)}


def test_guides_use_standard_terms() -> None:
    found = {str(page.relative_to(ROOT)): avoided_words(page.read_text(encoding="utf-8")) for page in GUIDES}
    assert {page: words for page, words in found.items() if words} == {}


def test_guides_may_quote_avoided_words() -> None:
    assert avoided_words("[fields](reference/documents.md) in `documents.jsonl`，“托管区”页面，上级线路") == {}
    assert list(avoided_words("Checks go on. 在上级删除")) == ["go on", "上级"]


NOT_IN_MESSAGES = NOT_IN_GUIDES | {
    r"told|tells?|telling": "reported, returned, sent, logged",
    r"askers?": "client",
    r"standings?": "status",
    r"errands?": "assignment, task",
    r"stood": "status, was",
    r"heard": "received, last contact",
    r"said": "message, text, result",
    r"here|(?<!is )(?<!are )there(?! (is|are|was|were|would)\b)": "the name of the node, server or field",
    r"the one before": "the previous revision, table, certificate",
    r"someone else": "another user",
    r"for an internal error": "because of an internal error",
    r"(this|it|that) is no (?!longer|more)\w+": "not a …",
    r"or (higher|more) fails": "(expected below …)",
    r"(broke|breaks) off": "was lost, is incomplete",
    r"takes? no writes": "does not accept writes",
    r"take back": "undo",
    r"with authority": "authoritatively",
    r"resolvers that validate": "validating resolvers",
    r"exists already": "already exists",
    r"all the same": "still",
    r"anew": "again, from scratch",
    r"belongs into": "belongs in",
    r"这里|那里": "具体名称",
    r"(?<!配置)版本 \{(revision|expected|n)\}": "配置版本",
}
"""Patterns that errors, logs, help, the API's description and the console avoid."""

NOT_PROSE = re.compile(
    r"(?<!版本 )\{[^{}]*\}"  # parameters
    r"|[\w/]*/documents\b|\bdocuments?\.\w|YAML document"  # paths, JavaScript, and YAML's own term
    r"|(?s:.*\b(SELECT|INSERT INTO|DELETE FROM|CREATE TABLE|ALTER TABLE|CROSS JOIN)\b.*)"
)

STORED = (": no cookie of the one before is good any more",)
"""Reasons of writes that are in users' histories; the console recognizes them by their text."""

FORMER_NAMES = ("everyone else",)
"""Names that are only read, because users' files may have them."""


def avoided_in_message(text: str) -> dict[str, str]:
    if text.endswith(STORED) or text in FORMER_NAMES:
        return {}
    return avoided_words(NOT_PROSE.sub("…", text), NOT_IN_MESSAGES)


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
texts = f"{names} go on there", "制动", "版本 {n}"
"""
    found = {word for _, text in messages(source) for word in avoided_in_message(text)}
    assert found == {"go on", "there", "制动", "版本 {n}"}
