"""Finds trunkline's line for the name that Alibaba Cloud or DNSPod gives it, in Chinese or English.

A provider's line is mapped only to a line with the same clients. For example, China Tietong (铁通) belongs to China
Mobile, but is not mapped to `mobile`: that would send all users of China Mobile to the servers for Tietong.
"""

import re
from collections.abc import Iterator, Mapping
from functools import cache

from trunkline.documents.line_names import is_state
from trunkline.lines.catalogue import ALIASES, AREAS, Category, ancestors, catalogue

OTHER_NAMES = {
    "default": ("默认", "默認"),
    "internal": ("境内", "国内", "中国地区", "中国大陆", "Chinese mainland"),
    "oversea": (
        *("国外", "海外", "中国境外", "Global", "Overseas"),
        *("Outside China", "Outside Chinese mainland", "Outside the Chinese mainland"),
    ),
    "telecom": ("电信",),
    "unicom": ("联通",),
    "mobile": ("移动",),
    "edu": ("教育网", "CERNET", "China Education Network", "China Education and Research Network"),
    "drpeng": ("鹏博士", "China Dr.Peng", "Dr. Peng Group"),
    "btvn": ("广电", "广电网", "中国广电", "China Broadcasting Network"),
    "cstnet": ("中国科技网", "Science and Technology Network"),
    "wexchange": ("ChiLink Network",),
    "topway_video": ("Topway Video",),
    "wasu": ("Wasu Broadband",),
    "ocn": ("Oriental Cable Network",),
    "cnix": ("Haokuan Network",),
    "bgctv": ("Gehua Cable",),
    "search": ("Search engine",),
    "cn_region_neimenggu": ("内蒙",),
    "cn_region_xizang": ("Xizang",),
    "os_asia_hk": ("香港", "Hong Kong", "Hong Kong (China)", "China (Hong Kong)"),
    "os_asia_mo": ("澳门", "Macao", "Macao (China)", "China (Macao)"),
    "os_asia_tw": ("台湾", "Taiwan", "Taiwan (China)", "China (Taiwan)"),
    "os_asia_id": ("印尼",),
    "os_asia_sa": ("沙特",),
    "os_asia_kr": ("South Korea",),
    "os_asia_kp": ("North Korea",),
    "os_euro_ru": ("Russia",),
}
"""By code, the providers' names that differ from trunkline's."""

_IGNORED = re.compile(r"[\s_,.()\uff08\uff09-]|[省市]")
_CITY_OF_CLOUD = re.compile(r"(阿里云|Alibaba Cloud)_.*[(\uff08](.+)[)\uff09]")
"""Matches a region of Alibaba Cloud, whose city is in brackets."""


def built_in_line(name: str) -> str | None:
    """trunkline's code for a line; None if trunkline has no such line.

    `name` is the provider's code or name for the line, such as 广东电信 or 中国电信_广东.
    """
    if name in catalogue():
        return name
    if cloud_region := _CITY_OF_CLOUD.fullmatch(name):
        return _find("".join(cloud_region.groups()))
    return ALIASES.get(name) or _find(name) or _last_of_path(name.split("_"))


def _last_of_path(path: list[str]) -> str | None:
    """The line for a name that begins with wider lines, such as 境外_亚洲_日本 or 中国电信_华南_广东."""
    *wider_lines, last_line = map(_find, path)
    if not wider_lines or not last_line:
        return None
    carrier = wider_lines[0]
    if carrier and catalogue()[carrier].category is Category.ISP:
        regions_contain_last = set(wider_lines[1:]) <= set(ancestors(last_line))
        return _find(path[0] + path[-1]) if regions_contain_last else None
    possible_lines = set(ancestors(last_line))
    if "internal" in possible_lines:
        # Alibaba Cloud's manual puts Jiangxi into two areas. The province is the same in both.
        possible_lines |= {f"cn_region_{area}" for area in AREAS}
    return last_line if possible_lines.issuperset(wider_lines) else None


def _find(name: str) -> str | None:
    return _codes_by_name().get(_key(name))


def _key(name: str) -> str:
    return _IGNORED.sub("", name).casefold()


@cache
def _codes_by_name() -> Mapping[str, str]:
    return {_key(name): code for code in catalogue() if not is_state(code) for name in _names(code)}


def _names(code: str) -> Iterator[str]:
    """All names of a line. A carrier and its province or area may come in either order."""
    line = catalogue()[code]
    yield from (line.name, line.zh, *OTHER_NAMES.get(code, ()))
    if line.category is Category.ISP and code.startswith("cn_"):
        _, carrier, region = code.split("_")
        for carrier_name in _names(carrier):
            for region_name in _names(f"cn_region_{region}"):
                yield carrier_name + region_name
                yield region_name + carrier_name
