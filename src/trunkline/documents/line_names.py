"""Finds lines by their English or Chinese names: "China Telecom" and "中国电信" both mean the line `telecom`.

A node needs this before its first answer, so it imports no document classes, which load slowly.
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping
from csv import DictReader
from difflib import get_close_matches
from functools import cache, lru_cache
from importlib.resources import files

_CODE = re.compile("[a-z][a-z0-9_-]*")

_COUNTRY = re.compile("os_[a-z]+_[a-z]{2}")

_STATE = re.compile("os_[a-z]+_[a-z]{2}_[a-z0-9]{2,3}")

_ENDING_OF_STATE = re.compile("(?<!中央|北方)[州省邦县都府]$")

_MAX_CODE_LENGTH = 64

_MIN_SIMILARITY = 0.7
"""Among a thousand names, a lower bound would find a similar one for almost any word."""

_CHINA = "中国"
"""This prefix can be omitted: 电信 is 中国电信."""

_MAX_CHINESE_LENGTH = 50
"""Every Chinese name of a line is shorter than this."""

_ACCENTS_AND_ENDINGS = re.compile("[\u0300-\u036f]|省|(?<=北京|天津|上海|重庆)市|(壮族|回族|维吾尔)?自治区|特别行政区")

_FORMER_NAMES = {"everyone else": "default"}
"""Former names of lines, which files may still have."""

_COMMON_NAMES = {
    "default": ("默认", "默认线路"),
    "internal": ("mainland", "中国大陆", "大陆", "境内", "国内"),
    "oversea": ("overseas", "海外", "国外"),
    "os_asia_ae": ("uae",),
    "os_asia_hk": ("hongkong",),
    "os_asia_id": ("印尼",),
    "os_asia_kp": ("north korea",),
    "os_asia_kr": ("south korea",),
    "os_asia_mo": ("macau",),
    "os_asia_tr": ("türkiye", "turkiye"),
    "os_euro_cz": ("czech republic",),
    "os_euro_gb": ("uk", "britain", "great britain"),
    "os_namerica": ("北美",),
    "os_namerica_us": ("us", "usa", "united states of america"),
    "os_namerica_us_west": ("us west", "western us", "美西"),
    "os_samerica": ("南美",),
}

_OTHER_NAMES_OF_STATES = {
    "os_namerica_us_ca": ("加州",),
    "os_namerica_us_dc": ("washington dc", "华盛顿特区"),
    "os_namerica_us_tx": ("得州", "德克萨斯", "德克萨斯州"),
    "os_namerica_us_wa": ("washington state",),
}

_VAGUE_NAMES = {
    "internal": ("china", "cn", "中国"),
    "os_asia": ("apac", "as", "亚太"),
    "os_asia_kr": ("korea",),
    "os_euro": ("eu", "emea", "欧盟"),
    "os_euro_gb": ("england",),
    "os_namerica": ("america", "americas", "na", "美洲"),
    "os_oceanica_au": ("澳洲",),
    "os_samerica": ("latam", "latin america", "拉美"),
}
"""These may mean other clients than those of the line, so the line is only suggested."""


def plain_name(name: str) -> str:
    """The name of a line or a site without accents and official endings: Mexico for México, 广西 for 广西壮族自治区."""
    return _ACCENTS_AND_ENDINGS.sub("", unicodedata.normalize("NFKD", name))


def code_of_line(text: str) -> str:
    """The code of the line with this name. The words of the name may be in any order.

    A text that is already a code is returned in lower case. Any other text is returned unchanged.
    """
    if text.isascii() and text.islower() and " " not in text:
        return text  # it may be a custom line; see `line_named`
    codes = _codes_by_name()
    name = text.strip().casefold()
    if code := codes.get(name) or codes.get(f"{_CHINA}{name}"):
        return code
    if _CODE.fullmatch(name):
        return name
    return _code_by_words(name) or _code_by_words(plain_name(name)) or text


def line_named(text: str) -> str | None:
    """The code of the built-in line with this code or name, also for names that look like codes, such as `europe`.

    Look among the custom lines first, because one of them may have that code.
    """
    code = code_of_line(text)
    if code in _rows():
        return code
    return _code_by_words(code.replace("_", " "))


def is_state(code: str) -> bool:
    """Whether this is the built-in line of a state, such as `os_namerica_us_tx`."""
    return bool(_STATE.fullmatch(code)) and code in _rows()


def is_of_carrier(code: str) -> bool:
    """Whether it is the built-in line of a carrier, or a part of one."""
    return code in _rows() and _rows()[code]["carrier"] == "1"


def _code_by_words(name: str) -> str | None:
    """States come last: Georgia is the country."""
    words = _word_set(name)
    return _codes_by_words().get(words) or _states_by_words().get(words)


@cache
def _states_by_words() -> Mapping[frozenset[str], str]:
    """States by the `_word_set` of names such as Texas, "Texas, USA", US-TX, 得克萨斯 and 美国得克萨斯州."""
    codes: dict[frozenset[str], str] = {}
    for code in filter(is_state, _rows()):
        country, _, abbreviation = code.rpartition("_")
        name = plain_name(name_of_line(code)).removesuffix(" (US)")
        zh = name_of_line(code, in_chinese=True)
        names = [name, f"{country[-2:]} {abbreviation}", *_OTHER_NAMES_OF_STATES.get(code, ())]
        names += [f"{name} {of}" for of in (country[-2:], name_of_line(country), *_COMMON_NAMES.get(country, ()))]
        names += [zh, _ENDING_OF_STATE.sub("", zh), name_of_line(country, in_chinese=True) + zh]
        codes |= {_word_set(spelling.casefold()): code for spelling in names}
    return codes


@lru_cache(100)
def similar_line(text: str, custom_lines: tuple[str, ...] = ()) -> str | None:
    """The code of the line that an unknown text may mean.

    A country's two letters are only suggested: `gd` is Grenada, but an operator may mean Guangdong.
    """
    name = text.strip().casefold()
    if len(name) > _MAX_CODE_LENGTH:
        return None
    countries = {code[-2:]: code for code in _rows() if _COUNTRY.fullmatch(code)}
    guesses = countries | _by_name(_VAGUE_NAMES)
    if name in guesses:
        return guesses[name]
    states = {name_of_line(code).casefold(): code for code in filter(is_state, _rows())}
    codes = {**states, **_codes_by_name(), **{code: code for code in (*_rows(), *custom_lines)}}
    similar_names = get_close_matches(name, codes, n=1, cutoff=_MIN_SIMILARITY)
    return codes[similar_names[0]] if similar_names else None


def _by_name(names_by_code: Mapping[str, Iterable[str]]) -> dict[str, str]:
    return {name: code for code, names in names_by_code.items() for name in names if code in _rows()}


def names_of_line(code: str) -> tuple[str, ...]:
    """The code of a line, and its English and Chinese name if it is built in."""
    row = _rows().get(code)
    return (code, row["name"], row["zh"]) if row else (code,)


def _word_set(name: str) -> frozenset[str]:
    """A lookup key for a name that does not depend on the order of its words. Chinese has no spaces between words, so
    the key of a Chinese name is the set of all its rotations: 广东电信 is a rotation of 电信广东."""
    words = [word for word in re.findall(r"\w+", name.replace(_CHINA, "")) if word != "china"]
    if name.isascii():
        return frozenset(words)
    joined = "".join(words)
    if len(joined) >= _MAX_CHINESE_LENGTH:
        return frozenset()
    return frozenset(joined[cut:] + joined[:cut] for cut in range(len(joined)))


@cache
def _codes_by_words() -> Mapping[frozenset[str], str]:
    """Line codes by the `_word_set` of their names. Keys that several lines share are left out."""
    all_codes: dict[frozenset[str], set[str]] = {}
    for name, code in {**_codes_by_name(), **_by_name(_COMMON_NAMES)}.items():
        for spelling in {name, plain_name(name)}:
            all_codes.setdefault(_word_set(spelling), set()).add(code)
    return {words: codes.pop() for words, codes in all_codes.items() if words and len(codes) == 1}


def combine(lines: Iterable[str]) -> str:
    """A code for the clients that are on all of these lines, such as `telecom+cn_region_xinan`."""
    return "+".join(lines)


def lines_in(code: str) -> list[str]:
    """Splits a code that `combine` made into its lines. The code of a single line gives a list with that code."""
    return code.split("+")


def name_of_line(code: str, *, in_chinese: bool = False) -> str:
    """The English or Chinese name of a built-in line. For any other line, its code is returned."""
    column = "zh" if in_chinese else "name"
    return _rows()[code][column] if code in _rows() else code


def parents_of_lines() -> Mapping[str, str]:
    """The next wider line of each built-in line but `default`. Wider lines come first."""
    return {code: row["parent"] for code, row in _rows().items() if row["parent"]}


@cache
def _codes_by_name() -> Mapping[str, str]:
    """Without states, so that Texas can mean a custom line `texas`."""
    rows = [row for code, row in _rows().items() if not is_state(code)]
    names = {row[column].casefold(): row["code"] for row in rows for column in ("name", "zh")}
    return {**_FORMER_NAMES, **names}


@cache
def _rows() -> Mapping[str, Mapping[str, str]]:
    text = files(__package__).joinpath("data", "line_names.csv").read_text(encoding="utf-8")
    return {row["code"]: row for row in DictReader(text.splitlines())}
