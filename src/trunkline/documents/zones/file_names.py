"""Recognizes the names of files that have a view or a part of a zone, such as example.com.telecom.zone.

Any such name could also be that of a zone, so callers only warn.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable

_VIEW_NAMES = frozenset(
    [
        *["telecom", "chinanet", "ct", "ctc", "ctcc", "dianxin", "dx"],
        *["unicom", "cnc", "cu", "cucc", "liantong", "wangtong"],
        *["mobile", "cm", "cmcc", "yidong", "yd", "cernet", "oversea", "overseas"],
        *["any", "default", "other", "others", "internal", "external", "lan", "wan", "private", "public"],
    ]
)
_COMMON_ENDINGS = "com|net|org|edu|gov|cn|io|info|biz"
_TOP_LEVEL = re.compile(rf"[a-z]{{2}}|{_COMMON_ENDINGS}|arpa|xn--.+")
_AFTER_COMMON_ENDING = re.compile(rf"(.+\.(?:{_COMMON_ENDINGS})(?:\.[a-z]{{2}}(?=\.))?)[._-]([^.]+)")
_AFTER_ANY_ZONE = re.compile(r"(.+\..+)[._-]([a-z]+)")


def zone_before_suffix(name: str) -> str:
    """The zone in a name such as example.com.telecom or example.com_mail; empty for example.com and example.com.cn."""
    name = name.lower()
    parts = _AFTER_ANY_ZONE.fullmatch(name)
    if parts and parts[2] in _VIEW_NAMES and _is_top_level(parts[1].rpartition(".")[2]):
        return parts[1]
    parts = _AFTER_COMMON_ENDING.fullmatch(name)
    return parts[1] if parts and not _is_top_level(parts[2]) else ""


def zone_of_part(name: str, zones: Collection[str]) -> str:
    """The longest of the `zones` that a name begins with, if the rest makes no other zone of it; otherwise empty."""
    name = name.lower()
    if zone := zone_before_suffix(name):
        return zone if zone in zones else ""
    if _is_top_level(name.rpartition(".")[2]):
        return ""
    return max((zone for zone in zones if re.match(rf"{re.escape(zone)}[._-]", name)), key=len, default="")


def zones_of_views(names: Iterable[str]) -> dict[str, str]:
    """For each name that looks like a view or a part, its zone.

    A view's name as the first label, or after an unusual top-level domain, counts only if several names differ in it:
    mobile.example.com alone is an ordinary zone.
    """
    zones = {}
    by_parent: dict[str, set[str]] = defaultdict(set)
    for name in names:
        first_label, _, parent = name.lower().partition(".")
        parts = _AFTER_ANY_ZONE.fullmatch(name.lower())
        if zone := zone_before_suffix(name):
            zones[name] = zone
            continue
        if parts and parts[2] in _VIEW_NAMES:
            by_parent[parts[1]].add(name)
        if first_label in _VIEW_NAMES and "." in parent:
            by_parent[parent].add(name)
    for parent, views in by_parent.items():
        if len(views) > 1:
            zones |= dict.fromkeys(views, parent)
    return zones


def _is_top_level(label: str) -> bool:
    return _TOP_LEVEL.fullmatch(label) is not None
