"""Sites: where the servers of a pool are. A site is a city, a Chinese province, a country, a cloud's region, or
coordinates with a country.

All nodes must understand a site alike, also those of different builds. So an accepted name keeps its meaning, and
the names that can be stored are fixed: coordinates, and the keys of `_sites_by_key`. Any other spelling is replaced
with one of these when it is read. Further names belong in site_aliases.csv.
"""

import re
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from csv import DictReader
from difflib import get_close_matches
from functools import cache, lru_cache
from importlib.resources import files
from typing import NamedTuple

from trunkline.documents.line_names import is_state, name_of_line, plain_name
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

_OTHER_MEANINGS = {
    "afsouth-1": ("site_at_huawei", "Johannesburg"),
    "apsoutheast-1": ("site_at_huawei", "Hong Kong"),
    "apsoutheast-2": ("site_at_huawei", "Bangkok"),
    "apsoutheast-3": ("site_at_huawei", "Singapore"),
    "apsoutheast-4": ("site_at_huawei", "Jakarta"),
    "apsoutheast-5": ("site_at_huawei", "Manila"),
    "meeast-1": ("site_at_huawei", "Riyadh"),
    "euwest-2": ("site_at_alibaba", "Paris"),
    "georgia": ("site_as_state", "Atlanta"),
    "washington": ("site_as_state", "Washington State"),
}
"""By the key of a doubtful name: the code of its note, and the site that the operator may mean instead."""

_AREA_OF_CLOUD = re.compile(
    r"(华[东南北中]|西[南北]|美国[东西]部|亚太|欧洲)(地区)?-?\d*|us(east|west)|eu(rope)?|asiapacific|middleeast|southamerica|africa"
)
"""The key of what clouds write before a city, as in "Asia Pacific (Tokyo)"."""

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
    stored = stored_site(text)
    if coordinates := _coordinates_in(stored):
        site = _site_at(float(coordinates[1]), float(coordinates[2]), coordinates[3])
        row = named_points().get(stored)
        return _city(site._asdict() | row) if row else site
    sites = _sites_by_key()[_key_of(stored)]
    if len(sites) > 1:
        names = [site.name for site in sites]
        if other := _OTHER_MEANINGS.get(_key_of(stored)):
            names.append(find_site(other[1]).name)
        raise ValueError(Reason("ambiguous_site", given=text, site=tuple(names)))
    return sites[0]


@lru_cache(4096)
def stored_site(text: str) -> str:
    """A spelling that all builds understand; if possible, the given one. Raises a ValueError for an unknown name."""
    if len(text) > MAX_SITE_LENGTH:
        raise ValueError(Reason("unknown_site", given=repr(f"{text[:MAX_SITE_LENGTH]}…")))
    stored = text if _coordinates_in(text) else _stored_name(text) or _without_area(text)
    if not stored:
        raise ValueError(Reason("unknown_site", given=repr(text), site=_similar_sites(text) or None))
    return stored


def how_understood(text: str) -> Reason:
    """Says which site a stored name is, and what else the operator may mean."""
    understood = Reason("site_understood", given=repr(text), site=find_site(text).name)
    if _key_of(text) not in _OTHER_MEANINGS:
        return understood
    code, other = _OTHER_MEANINGS[_key_of(text)]
    return Reason(code, cause=understood, name=other)


@cache
def named_points() -> Mapping[str, dict[str, str]]:
    """The places that are stored as coordinates, but shown by their `name` or `zh`."""
    return {row["stored"]: row for row in _rows("site_aliases.csv") if row["name"]}


def site_in_chinese(name: str) -> str:
    """Translates the name of a site. One that only a newer build knows stays as it is."""
    try:
        return find_site(name).zh
    except ValueError:
        return name


@cache
def known_cities() -> Sequence[Site]:
    """The cities with data centres."""
    return list(map(_city, _rows("sites.csv")))


@cache
def known_sites() -> Sequence[Site]:
    """The cities, and then the countries and provinces."""
    return list(dict.fromkeys(site for sites in _sites_by_key().values() for site in sites))


@cache
def population_centres() -> Mapping[str, Centre]:
    """The centres of countries, states, Chinese provinces and the western US, by line. A line includes the people of
    its states or provinces, but that of the US has only those outside its west."""
    return {
        row["line"]: Centre(row["country"], int(row["population"]), float(row["latitude"]), float(row["longitude"]))
        for row in _rows("population_centres.csv")
    }


def _centres_without_states() -> Mapping[str, Centre]:
    """The centre of a state is no site, because older nodes would not know it."""
    return {line: centre for line, centre in population_centres().items() if not is_state(line)}


def _coordinates_in(text: str) -> re.Match[str] | None:
    return _COORDINATES.fullmatch(unicodedata.normalize("NFKC", text).strip())


def _stored_name(text: str) -> str | None:
    known = (name for name in (text, plain_name(text)) if _key_of(name) in _sites_by_key())
    return next(known, None) or _aliases_by_key().get(_key_of(text))


def _without_area(text: str) -> str | None:
    """The place in "Frankfurt, DE", "Germany (Frankfurt)" or "华东1（杭州）". "Paris, Texas" has none."""
    parts = [part.strip() for part in re.split("[,，(（]", text.rstrip(")） "))]
    if len(parts) != 2:
        return None
    if _AREA_OF_CLOUD.fullmatch(_key_of(parts[0])):
        return None if _key_of(parts[1]) in _OTHER_MEANINGS else _stored_name(parts[1])
    for place, area in (parts, parts[::-1]):
        if stored := _stored_name(place):
            country = find_site(stored).country
            names = country, *_names_of_country(country), *_OTHER_NAMES_OF_LINES.get(_lines_of_countries()[country], ())
            if _key_of(area) in map(_key_of, names):
                return stored
    return None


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


@lru_cache(256)
def _similar_sites(text: str) -> tuple[str, ...]:
    """Only for typing errors. Similar codes, or Chinese names that share one of two characters, can be far apart."""
    if re.search(r"\d", text):
        return ()
    keys = [key for key in (*_sites_by_key(), *_aliases_by_key()) if key.isalpha()]
    similar = get_close_matches(_key_of(text), keys, cutoff=0.8 if text.isascii() else 0.75)
    return tuple(dict.fromkeys(find_site(key).name for key in similar))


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
        for key in _keys_of(row, city.name, city.zh):
            sites.setdefault(key, []).append(city)
    for line, centre in _centres_without_states().items():
        zh = name_of_line(line, in_chinese=True)
        area = Site(name_of_line(line), zh, centre.country, centre.latitude, centre.longitude)
        for name in (area.name, area.zh, *_OTHER_NAMES_OF_LINES.get(line, ())):
            sites.setdefault(_key_of(name), [area])
    return sites


@cache
def _aliases_by_key() -> Mapping[str, str]:
    return {key: row["stored"] for row in _rows("site_aliases.csv") for key in _keys_of(row)}


def _keys_of(row: Mapping[str, str], *full_names: str) -> list[str]:
    names = filter(None, (*full_names, row["name"], row["zh"], *row["other_names"].split(";")))
    return list(dict.fromkeys(map(_key_of, names)))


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
    lines = {centre.country: line for line, centre in _centres_without_states().items() if line != WESTERN_US}
    return lines | {"CN": CHINA}


def _rows(name: str) -> Iterator[dict[str, str]]:
    text = files(__package__).joinpath("data", name).read_text(encoding="utf-8")
    return DictReader(text.splitlines())
