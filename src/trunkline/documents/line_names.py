"""Finds lines by their English or Chinese names: China Telecom and 中国电信 are the line telecom.

A node needs this before its first answer, so it imports no document classes, which load slowly.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from csv import DictReader
from functools import cache
from importlib.resources import files

_CODE = re.compile("[a-z][a-z0-9_-]*")

_CHINA = "中国"
"""This prefix can be omitted: 电信 is 中国电信."""

_MAX_CHINESE_LENGTH = 50
"""No Chinese name has so many characters."""

_FORMER_NAMES = {"everyone else": "default"}
"""Former names of lines, which files may still have."""


def code_of_line(text: str) -> str:
    """The code for a line's name, whose words may be in any order. A code is returned in lower case, and other text
    unchanged."""
    if text.isascii() and text.islower() and " " not in text:
        return text
    known = _codes()
    name = text.strip().casefold()
    if code := known.get(name) or known.get(f"{_CHINA}{name}"):
        return code
    return name if _CODE.fullmatch(name) else _codes_by_words().get(_words(name), text)


def names_of_line(code: str) -> tuple[str, ...]:
    """The code of a line, and its English and Chinese name if it is built in."""
    row = _rows().get(code)
    return (code, row["name"], row["zh"]) if row else (code,)


def _words(name: str) -> frozenset[str]:
    """A key that does not depend on the order of the words. Chinese has no spaces, so all rotations are used: 广东电信
    is a rotation of 电信广东."""
    words = [word for word in re.findall(r"\w+", name.replace(_CHINA, "")) if word != "china"]
    if name.isascii():
        return frozenset(words)
    joined = "".join(words)
    if len(joined) >= _MAX_CHINESE_LENGTH:
        return frozenset()
    return frozenset(joined[cut:] + joined[:cut] for cut in range(len(joined)))


@cache
def _codes_by_words() -> Mapping[frozenset[str], str]:
    """Line codes by the `_words` of their names. Keys that several lines share are left out."""
    all_codes: dict[frozenset[str], set[str]] = {}
    for name, code in _codes().items():
        all_codes.setdefault(_words(name), set()).add(code)
    return {words: codes.pop() for words, codes in all_codes.items() if words and len(codes) == 1}


def combine(lines: Iterable[str]) -> str:
    """A code for the clients that are on all of these lines, such as `telecom+cn_region_xinan`."""
    return "+".join(lines)


def lines_in(code: str) -> list[str]:
    """The lines of a code that `combine` made, or the line itself."""
    return code.split("+")


def name_of_line(code: str) -> str:
    """The English name of a built-in line; the code of any other."""
    return _rows()[code]["name"] if code in _rows() else code


@cache
def _codes() -> Mapping[str, str]:
    names = {row[name].casefold(): code for code, row in _rows().items() for name in ("name", "zh")}
    return {**_FORMER_NAMES, **names}


@cache
def _rows() -> Mapping[str, Mapping[str, str]]:
    text = files(__package__).joinpath("data", "line_names.csv").read_text(encoding="utf-8")
    return {row["code"]: row for row in DictReader(text.splitlines())}
