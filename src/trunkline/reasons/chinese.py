"""Writes reasons in Chinese, including the parameters that are English words, such as a kind or a state."""

from collections.abc import Callable, Mapping
from typing import Any

from trunkline.reasons.catalogue import CHINESE_TEMPLATES
from trunkline.reasons.reason import Language, Reason
from trunkline.reasons.stored_changes import read_change_reason

KINDS = {
    "zone": "区域",
    "monitor": "监控",
    "address": "地址",
    "pool": "地址池",
    "access_domain": "接入域名",
    "line": "线路",
    "override": "强制状态",
    "maintenance": "维护",
    "silence": "静默",
    "place": "探测点",
    "contact_group": "联系人",
    "server": "服务器",
    "team": "团队",
    "settings": "设置",
    "token": "令牌",
}
"""The kinds of objects, as nouns in a sentence."""

JUDGEMENTS = {"any_ok": "至少一个", "p30_ok": "至少 30%", "p50_ok": "至少 50%", "p70_ok": "至少 70%", "all_ok": "全部"}
"""Judgement → how many members must be up."""

STATES = {"up": "上线", "down": "下线"}
"""The states of an override."""

CERTIFICATE_ERRORS = {
    "certificate has expired": "证书已过期",
    "certificate is not yet valid": "证书尚未生效",
    "self-signed certificate": "自签名证书",
    "self-signed certificate in certificate chain": "证书链中有自签名证书",
    "unable to get local issuer certificate": "找不到签发者的证书",
    "unable to verify the first certificate": "无法验证第一个证书",
}
"""The most common messages of OpenSSL about certificates."""


def place_in_chinese(place: str) -> str:
    """Translates the kind in a place such as `pool Mobile`. `line 3` is a place in a file."""
    kind, _, key = place.partition(" ")
    return f"{KINDS[kind]} {key}" if kind in KINDS and key and not (kind == "line" and key[0].isdigit()) else place


def chinese_language(
    formatters: Mapping[str, Callable[[Any], str]], quotation_marks: tuple[str, str] = ("`", "`")
) -> Language:
    """Chinese, with the caller's `formatters` for what depends on the reader, such as times and the names of lines."""

    def error_text(error: str | Reason) -> str:
        return CERTIFICATE_ERRORS.get(error, error) if isinstance(error, str) else language(error)

    def change_reason(stored_text: str) -> str:
        reason = read_change_reason(stored_text)
        return language(reason) if reason else stored_text

    words: dict[str, Callable[[Any], str]] = {
        **dict.fromkeys(("kind", "kinds", "noun"), lambda kind: KINDS.get(kind.replace(" ", "_"), kind)),
        "judgement": lambda code: JUDGEMENTS.get(code, code),
        "state": lambda state: language(state) if isinstance(state, Reason) else STATES.get(state, state),
        "why": change_reason,
        "error": error_text,
        "where": lambda place: language(place) if isinstance(place, Reason) else place_in_chinese(str(place)),
    }
    language = Language(CHINESE_TEMPLATES, {**formatters, **words}, quotation_marks)
    return language
