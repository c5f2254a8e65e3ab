"""Changed fields in Chinese: in previews, the bar of a draft and the history."""

import re
from collections.abc import Iterator
from typing import Any

import pytest

from tests.support.given import address, domain, monitor, pool, records, zone
from trunkline.console.drafts.summary import planned_change
from trunkline.console.event_markup import differences
from trunkline.console.i18n import Translator
from trunkline.console.labels.field_names import change_line, field_title
from trunkline.console.locale_zh.fields import FIELDS
from trunkline.console.settings_form import setting_fields
from trunkline.documents.document import Document
from trunkline.documents.editing.differences import field_changes
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.monitors.monitor import PROTOCOLS
from trunkline.documents.settings import Settings
from trunkline.results.documents import RecordedChange

ZH = Translator("zh")


def http(**fields: Any) -> Document:
    return monitor(protocol="http", **fields)


@pytest.mark.parametrize(
    ("before", "after", "line"),
    [
        (domain(), domain(enabled=False), "启用 开 → 关"),
        (domain(), domain(remark="weight"), "备注 无 → weight"),
        (pool("P"), pool("P", policy="fastest"), "负载均衡策略 轮询 → 最快"),
        (pool("P"), pool("P", [{"address": "a.weight", "weight": 2}]), "+ 地址 a.weight (权重 2)"),
        (pool("P", ["192.0.2.1"]), pool("P"), "- 地址 192.0.2.1"),
        (pool("P", ["a.b"]), pool("P", [{"address": "a.b", "weight": 2}]), "地址 a.b 权重 1 → 2"),
        (address("a"), address("a", judgement="all_ok"), f"{ZH('Monitors that must find it up')} 至少一个 → 全部"),
        (http(headers={"port": "1"}), http(headers={"port": "2"}), f"{ZH('Headers')} port 有改动"),
        (Settings(), Settings.model_validate({"brake": {"per_cent": 5}}), "切换保护 "),
        (zone(), zone("example.com", records("ttl", "A", "192.0.2.1")), "+ ttl.example.com A (192.0.2.1)"),
    ],
)
def test_previews_name_fields_in_chinese_and_keep_what_users_wrote(
    before: Document, after: Document, line: str
) -> None:
    (change,) = field_changes(before, after)
    assert change_line(ZH, after.kind, change).startswith(line)


@pytest.mark.parametrize(
    ("before", "after", "line"),
    [
        (domain(pools=["Legacy"]), domain(pools=[]), "- pool Legacy"),
        (pool("P", ["a.b"]), pool("P", [{"address": "a.b", "weight": 2}]), "address a.b weight 1 → 2"),
        (domain(ttl=60), domain(ttl=30), "ttl 60 → 30"),
    ],
)
def test_previews_name_members_in_english_words(before: Document, after: Document, line: str) -> None:
    (change,) = field_changes(before, after)
    assert change_line(Translator(), after.kind, change).startswith(line)


def test_drafts_and_the_history_use_the_same_names() -> None:
    before = pool("P")
    after = pool("P", policy="fastest", remark="new")
    assert planned_change(ZH, before, after) == "地址池 P：负载均衡策略 轮询 → 最快，备注有改动"
    change = RecordedChange("pool", "P", before.model_dump(mode="json"), after.model_dump(mode="json"))
    assert {*differences(change, ZH)} == {("备注", "无", "new"), ("负载均衡策略", "轮询", "最快")}


def fields_without_a_label() -> Iterator[str]:
    models = [model for model in SECTIONS.values() if model is not Settings]
    models += [SECTIONS["monitors"].model_for({"protocol": protocol}) for protocol in PROTOCOLS]
    for model in models:
        yield from (name for name in model.model_fields if field_title(ZH, model.kind, name) == name)
        for part in model.model_json_schema().get("$defs", {}).values():
            if "protocol" not in (names := part.get("properties", ())):  # those are the monitors again
                yield from (name for name in names if name not in FIELDS)
    paths = (*Settings.model_fields, *setting_fields())
    yield from (path for path in paths if re.search(r"[a-z]_[a-z]|^[a-z.]+$", field_title(ZH, "settings", path)))


@pytest.mark.translation
def test_every_field_of_every_kind_has_a_chinese_name() -> None:
    assert [*fields_without_a_label()] == []
