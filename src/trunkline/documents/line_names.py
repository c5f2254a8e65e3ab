"""Finds lines by their English or Chinese names: China Telecom and 中国电信 are the line telecom.

A node needs this before its first answer, so it imports no document classes, which load slowly.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from csv import DictReader
from functools import cache
from importlib.resources import files

_CODE = re.compile("[a-z][a-z0-9_-]*")

_CHINA = "中国"
"""This prefix can be omitted: 电信 is 中国电信."""


def code_of_line(text: str) -> str:
    """The code for a line's name, or a code in lower case; other text is returned unchanged."""
    if text.isascii() and text.islower() and " " not in text:
        return text
    known = _codes()
    name = text.strip().casefold()
    return known.get(name) or known.get(f"{_CHINA}{name}") or (name if _CODE.fullmatch(name) else text)


def name_of_line(code: str) -> str:
    """The English name of a built-in line; the code of any other."""
    return _rows()[code]["name"] if code in _rows() else code


@cache
def _codes() -> Mapping[str, str]:
    return {row[name].casefold(): code for code, row in _rows().items() for name in ("name", "zh")}


@cache
def _rows() -> Mapping[str, Mapping[str, str]]:
    text = files(__package__).joinpath("data", "line_names.csv").read_text(encoding="utf-8")
    return {row["code"]: row for row in DictReader(text.splitlines())}
