"""All built-in lines, with their names, parents and categories.

    default
    ├── telecom ─── cn_telecom_huanan ── cn_telecom_guangdong    three carriers have areas and provinces
    ├── edu ─────── cn_edu_guangdong                             three more have provinces only
    ├── internal ── cn_region_huanan ─── cn_region_guangdong     mainland China, with any carrier
    ├── oversea ─── os_asia ──────────── os_asia_jp              six countries have states, and the US also its west
    ├── search ──── google
    └── aliyun ──── aliyun_r_cn-beijing

`data/lines.csv` lists the lines whose codes follow no pattern. The other lines are generated from the lists of
provinces, countries and states.
"""

from collections.abc import Iterator, Mapping
from csv import DictReader
from dataclasses import dataclass
from enum import IntEnum
from functools import cache, lru_cache
from importlib.resources import files

from trunkline.documents.line_names import code_of_line
from trunkline.lines.western_us import WEST


class Category(IntEnum):
    """The category of a line. If a client matches several lines, the category with the smallest number wins."""

    CUSTOM = 0
    SEARCH = 1
    CLOUD = 2
    ISP = 3
    REGION = 4
    DEFAULT = 5


@dataclass(frozen=True, slots=True)
class Line:
    """A set of client networks, such as those of one carrier in one province."""

    code: str
    name: str
    """The English name."""
    zh: str
    """The Chinese name."""
    parent: str | None
    """The code of the next wider line. Only `default` has none."""
    category: Category


@dataclass(frozen=True, slots=True)
class State:
    """A state, province, territory or prefecture of a large country other than China."""

    country: str
    line: str
    part: str
    """In the US, one of `western_us.US_PARTS`."""


DEFAULT = "default"

US_WEST = "os_namerica_us_west"
"""The line of the 13 western states of the US."""

AREAS = frozendict(
    {
        "dongbei": ("Northeast China", "东北"),
        "huabei": ("North China", "华北"),
        "huadong": ("East China", "华东"),
        "huanan": ("South China", "华南"),
        "huazhong": ("Central China", "华中"),
        "xibei": ("Northwest China", "西北"),
        "xinan": ("Southwest China", "西南"),
    }
)
"""Areas of mainland China: code → English and Chinese name."""

LARGE_CARRIERS = ("telecom", "unicom", "mobile")

CARRIERS_WITH_AREAS = (*LARGE_CARRIERS, "region")
"""The carriers whose lines are divided into areas and then provinces, as in cn_telecom_huanan. The entry "region"
stands for mainland China regardless of the carrier, as in cn_region_huanan."""
CARRIERS_WITH_PROVINCES = ("edu", "drpeng", "btvn")
"""The carriers whose lines are divided directly into provinces."""
ALIASES = frozendict({"cn_region_shannxi": "cn_region_shaanxi"})
"""Misspelled codes that were published and are still accepted, each with its correct code."""


@cache
def catalogue() -> Mapping[str, Line]:
    """Every built-in line by its code, wider lines before narrower ones; without aliases."""
    lines: dict[str, Line] = {}
    for row in read_rows("lines.csv"):
        category = Category[row["category"].upper()]
        lines[row["code"]] = Line(row["code"], row["name"], row["zh"], row["parent"] or None, category)
    for carrier in (*CARRIERS_WITH_AREAS, *CARRIERS_WITH_PROVINCES):
        # "region" stands for any carrier. Its lines are below "internal", the line of mainland China.
        root = lines["internal" if carrier == "region" else carrier]
        lines |= {line.code: line for line in _subdivide(root, carrier)}
    for row in read_rows("continents.csv"):
        code = country_line(row["iso"])
        lines[code] = Line(code, row["name"], row["zh"], row["continent"], Category.REGION)
    lines[US_WEST] = Line(US_WEST, "Western United States", "美国西部", country_line("US"), Category.REGION)
    for row in read_rows("states.csv"):
        state = states()[row["iso"]]
        parent = US_WEST if state.part == WEST else country_line(state.country)
        lines[state.line] = Line(state.line, row["name"], row["zh"], parent, Category.REGION)
    return frozendict(lines)


@cache
def states() -> Mapping[str, State]:
    """Every state by its ISO 3166-2 code, such as US-TX. India's three disputed areas are left out."""
    by_iso = {}
    for row in read_rows("states.csv"):
        country, _, code = row["iso"].partition("-")
        by_iso[row["iso"]] = State(country, f"{country_line(country)}_{code.lower()}", row["part"])
    return by_iso


def find_line(code: str) -> Line | None:
    """The built-in line with this code or alias; None for any other code, such as that of a custom line."""
    return catalogue().get(canonical(code))


def canonical(code: str) -> str:
    """The code of the line that has this alias or name. Any other text is returned unchanged."""
    return ALIASES.get(code) or code_of_line(code)


@cache
def published_codes() -> frozenset[str]:
    """Every valid code of a built-in line, including aliases."""
    return frozenset(catalogue()) | frozenset(ALIASES)


def ancestors(code: str) -> tuple[str, ...]:
    """The wider lines of a line, nearest first: cn_telecom_guangdong → (cn_telecom_huanan, telecom, default).

    An unknown code is a custom line, whose parent is `default`.
    """
    line = find_line(code)
    parent = line.parent if line else DEFAULT
    return (parent, *ancestors(parent)) if parent else ()


@lru_cache(10_000)
def chain(*narrowest: str) -> tuple[str, ...]:
    """The given lines and their ancestors in order of precedence, with `default` at the end."""
    with_ancestors: list[str] = []
    for code in narrowest:
        with_ancestors.append(canonical(code))
        with_ancestors.extend(ancestors(code))
    distinct = [line for line in dict.fromkeys(with_ancestors) if line != DEFAULT]
    return (*distinct, DEFAULT)


def province_code(iso: str) -> str:
    """The name of a province in line codes: GD → guangdong. Raises KeyError for an unknown province."""
    return _province_codes()[iso]


def country_line(iso: str) -> str:
    """The region line of a country, by its ISO 3166 code: CN → internal, JP → os_asia_jp.

    Regions without a line of their own, such as Antarctica, are `oversea`.
    """
    if iso == "CN":
        return "internal"
    return _country_codes().get(iso, "oversea")


def read_rows(name: str, package: str = "trunkline.lines") -> Iterator[dict[str, str]]:
    """The rows of a CSV file in the `data` folder of a package, such as `provinces.csv`."""
    text = files(package).joinpath("data", name).read_text(encoding="utf-8")
    return DictReader(text.splitlines())


def _subdivide(root: Line, carrier: str) -> Iterator[Line]:
    """The lines of areas and provinces below `root`, which is the line of a carrier or of mainland China."""
    has_areas = carrier in CARRIERS_WITH_AREAS
    if has_areas:
        for area, (name, zh) in AREAS.items():
            yield _subline(root, f"cn_{carrier}_{area}", root.code, name, zh)
    for row in read_rows("provinces.csv"):
        parent = f"cn_{carrier}_{row['area']}" if has_areas else root.code
        yield _subline(root, f"cn_{carrier}_{row['code']}", parent, row["name"], row["zh"])


def _subline(root: Line, code: str, parent: str, name: str, zh: str) -> Line:
    """A line below `root`. If `root` is a carrier, the line's English and Chinese names begin with the carrier name."""
    if root.category is Category.REGION:
        return Line(code, name, zh, parent, root.category)
    return Line(code, f"{root.name}, {name}", f"{root.zh}{zh}", parent, root.category)


@cache
def _province_codes() -> Mapping[str, str]:
    return {row["iso"]: row["code"] for row in read_rows("provinces.csv")}


@cache
def _country_codes() -> Mapping[str, str]:
    return {row["iso"]: f"{row['continent']}_{row['iso'].lower()}" for row in read_rows("continents.csv")}
