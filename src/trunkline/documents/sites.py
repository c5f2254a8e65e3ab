"""Sites: where the servers of a pool are. A site is a city, a Chinese province, a country, a cloud's region, or
coordinates with a country.

All nodes must understand a site alike, also those of different builds. So an accepted name keeps its meaning.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from csv import DictReader
from difflib import get_close_matches
from functools import cache, lru_cache
from importlib.resources import files
from typing import NamedTuple

from trunkline.documents.line_names import name_of_line
from trunkline.reasons.reason import Reason

MAX_SITE_LENGTH = 100

CHINA = "internal"
WESTERN_US = "os_namerica_us_west"

_OTHER_NAMES_OF_LINES = {
    CHINA: ("China", "中国", "中国大陆"),
    "os_asia_ae": ("UAE",),
    "os_asia_kr": ("South Korea", "Korea"),
    "os_asia_tr": ("Türkiye",),
    "os_asia_tw": ("Taiwan", "台湾"),
    "os_euro_cz": ("Czech Republic",),
    "os_euro_gb": ("UK",),
    "os_namerica_us": ("US", "USA"),
}

_NUMBER = r"([+-]?\d+(?:\.\d+)?)"
_COORDINATES = re.compile(rf"{_NUMBER}[\s,]+{_NUMBER}[\s,]*(\D*)")


class Site(NamedTuple):
    """A point with its English and Chinese name, and the ISO code of its country."""

    name: str
    zh: str
    country: str
    latitude: float
    longitude: float

    @property
    def description(self) -> Reason:
        """Its name in the reader's language."""
        return Reason("site", site=self.name)


class Centre(NamedTuple):
    """The centre of a line's population."""

    country: str
    population: int
    latitude: float
    longitude: float


@lru_cache(4096)
def find_site(text: str) -> Site:
    """The site that an operator means. Raises a ValueError, with suggestions, if there is none or more than one."""
    if len(text) > MAX_SITE_LENGTH:
        raise ValueError(Reason("unknown_site", given=repr(f"{text[:MAX_SITE_LENGTH]}…")))
    if coordinates := _COORDINATES.fullmatch(unicodedata.normalize("NFKC", text).strip()):
        return _site_at(float(coordinates[1]), float(coordinates[2]), coordinates[3])
    sites = _sites_by_key().get(_key_of(text))
    if not sites:
        raise ValueError(Reason("unknown_site", given=repr(text), site=_similar_sites(text) or None))
    if len(sites) > 1:
        raise ValueError(Reason("ambiguous_site", given=text, site=tuple(site.name for site in sites)))
    return sites[0]


def site_in_chinese(name: str) -> str:
    """Translates the name of a site. One that only a newer build knows stays as it is."""
    try:
        return find_site(name).zh
    except ValueError:
        return name


def known_sites() -> list[Site]:
    """The cities, and then the countries and provinces."""
    return list(dict.fromkeys(site for sites in _sites_by_key().values() for site in sites))


@cache
def population_centres() -> Mapping[str, Centre]:
    """The centres of countries, Chinese provinces and the western US, by line. The line of the US has only the people
    outside its west, but that of China has those of all provinces."""
    return {
        row["line"]: Centre(row["country"], int(row["population"]), float(row["latitude"]), float(row["longitude"]))
        for row in _rows("population_centres.csv")
    }


def _site_at(latitude: float, longitude: float, country_text: str) -> Site:
    if abs(latitude) > 90 or abs(longitude) > 180:
        raise ValueError(Reason("coordinates_out_of_range"))
    named_sites = _sites_by_key().get(_key_of(country_text))
    country = named_sites[0].country if named_sites else country_text.upper()
    if country not in _lines_of_countries():
        raise ValueError(Reason("coordinates_without_country"))
    point = f"{round(latitude, 3):g}, {round(longitude, 3):g}"
    country_name, country_zh = _names_of_country(country)
    return Site(f"{point}, {country_name}", f"{point}, {country_zh}", country, latitude, longitude)


def _similar_sites(text: str) -> tuple[str, ...]:
    sites = _sites_by_key()
    cutoff = 0.75 if text.isascii() else 0.5  # one wrong character is half of most Chinese names
    keys = get_close_matches(_key_of(text), sites, cutoff=cutoff)
    return tuple(dict.fromkeys(site.name for key in keys for site in sites[key]))


def _key_of(name: str) -> str:
    """Ignores case, accents and punctuation, except before a digit: us-west1 is in Oregon, us-west-1 in California."""
    plain = unicodedata.normalize("NFKD", name).casefold()
    parts = re.split(r"[\W_](?=\d)", plain)
    key = "-".join(re.sub(r"[\W_]", "", part) for part in parts)
    return key.rstrip("市省")


@cache
def _sites_by_key() -> Mapping[str, Sequence[Site]]:
    """A key has several sites if clouds differ in what it means. A city outranks a province or country of its name."""
    sites: dict[str, list[Site]] = {}
    for row in _rows("sites.csv"):
        city = _city(row)
        names = filter(None, (city.name, city.zh, row["name"], row["zh"], *row["other_names"].split(";")))
        for key in dict.fromkeys(map(_key_of, names)):
            sites.setdefault(key, []).append(city)
    for line, centre in population_centres().items():
        zh = name_of_line(line, in_chinese=True)
        area = Site(name_of_line(line), zh, centre.country, centre.latitude, centre.longitude)
        for name in (area.name, area.zh, *_OTHER_NAMES_OF_LINES.get(line, ())):
            sites.setdefault(_key_of(name), [area])
    return sites


def _city(row: Mapping[str, str]) -> Site:
    name, zh = _names_of_country(row["country"])
    if not zh.endswith(row["zh"]):  # as for Singapore
        name = f"{row['name']}, {name}"
        zh += row["zh"]
    return Site(name, zh, row["country"], float(row["latitude"]), float(row["longitude"]))


def _names_of_country(country: str) -> tuple[str, str]:
    line = _lines_of_countries()[country]
    return ("China", "中国") if line == CHINA else (name_of_line(line), name_of_line(line, in_chinese=True))


@cache
def _lines_of_countries() -> Mapping[str, str]:
    lines = {centre.country: line for line, centre in population_centres().items() if line != WESTERN_US}
    return lines | {"CN": CHINA}


def _rows(name: str) -> Iterator[dict[str, str]]:
    text = files(__package__).joinpath("data", name).read_text(encoding="utf-8")
    return DictReader(text.splitlines())
