"""The languages of alerts, with the names of lines and with local times."""

from collections.abc import Callable
from datetime import tzinfo
from functools import lru_cache, partial
from typing import Any

from trunkline.documents.contact_group import LanguageCode
from trunkline.documents.line_names import lines_in, name_of_line
from trunkline.documents.line_summary import region_in_chinese
from trunkline.documents.sites import site_in_chinese
from trunkline.reasons.chinese import chinese_language
from trunkline.reasons.reason import ENGLISH, Language
from trunkline.reasons.times import date_of


@lru_cache(16)
def alert_language(code: LanguageCode, time_zone: tzinfo | None) -> Language:
    """Writes reasons in that language, and their times in that time zone; None is the node's time zone."""
    formatters: dict[str, Callable[[Any], str]] = {**ENGLISH.shown, "at": partial(_local_time, time_zone)}
    formatters |= dict.fromkeys(("line", "lines", "carrier"), partial(_line_name, code))
    if code == "en":
        return Language(ENGLISH.templates, formatters)
    return chinese_language(formatters | {"region": region_in_chinese, "site": site_in_chinese})


def _line_name(language: LanguageCode, code: str) -> str:
    return " + ".join(name_of_line(line, in_chinese=language == "zh") for line in lines_in(code))


def _local_time(time_zone: tzinfo | None, at: float) -> str:
    local_time = date_of(at, time_zone)
    iso_text = local_time.isoformat(timespec="seconds")  # such as 2026-01-02T11:04:05+08:00
    offset = iso_text[len("2026-01-02T11:04:05") :]
    offset = offset.removeprefix("+00:00")  # UTC itself is written without an offset
    return f"{local_time:%Y-%m-%d %H:%M:%S} UTC{offset}"
