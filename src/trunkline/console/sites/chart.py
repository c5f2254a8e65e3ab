"""The chart of who gets which site: a dot for each country, state and province, in the colour of its site. It has no
borders, because a map with borders needs approval in China."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import site_name
from trunkline.console.parts.markup import Markup, html_tag
from trunkline.documents.line_summary import UNITED_STATES
from trunkline.documents.regions import states_below
from trunkline.documents.sites import CHINA, Centre, Site, find_site, population_centres
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import RegionSites, SiteMap

WIDTH = 1000
HEIGHT = 520
MIN_RADIUS = 3.0

COLOURS = 10
"""The number of colours in the style sheet. Further sites repeat them, and the rays tell them apart."""


class Frame(NamedTuple):
    """The part of the world that is drawn, in degrees, and the radius of the dot for a million people."""

    west: float
    east: float
    south: float
    north: float
    radius: float

    def contains(self, place: Site | Centre) -> bool:
        return self.west < place.longitude < self.east and self.south < place.latitude < self.north

    def point(self, place: Site | Centre) -> tuple[int, int]:
        """The position in the chart. Islands west of the frame appear in the east, and polar places at the edge."""
        x = (place.longitude - self.west) % 360 / (self.east - self.west)
        y = (self.north - place.latitude) / (self.north - self.south)
        return round(WIDTH * x), round(HEIGHT * min(max(y, 0), 1))


WORLD = Frame(west=-155, east=205, south=-58, north=82, radius=0.65)

CLOSE_FRAMES = {
    ("CN", "HK", "MO", "TW"): Frame(west=70, east=144, south=17, north=50, radius=1.5),
    ("US", "CA"): Frame(west=-166, east=-46, south=18, north=68, radius=2),
    ("AU",): Frame(west=96, east=172, south=-45, north=-10, radius=4),
    ("IN",): Frame(west=50, east=112, south=5, north=35, radius=1.5),
    ("JP",): Frame(west=112, east=161, south=25, north=46, radius=2),
    ("BR",): Frame(west=-92, east=-12, south=-34, north=6, radius=2.5),
}
"""The frame for sites that are all in these countries."""


def divided_regions(regions: Sequence[RegionSites]) -> set[str]:
    """The regions most of whose states have rows."""
    known = {row.region for row in regions}
    return {line for line in population_centres() if 2 * len(states_below(line) & known) > len(states_below(line))}


def region_title(t: Translator, row: RegionSites, divided: Collection[str] = ()) -> str:
    """The name of a region. A line with narrower ones stands only for the clients on none of them."""
    if row.region == UNITED_STATES and row.region not in divided:
        title = t.reason(Reason("us_outside_west"))
    elif row.region == "default":
        title = t.reason(Reason("unknown_regions"))
    elif row.region in (CHINA, *divided) or row.region not in population_centres():
        title = t("{region}, exact place unknown", region=t.line(row.region))
    else:
        title = t.line(row.region)
    return f"{title} · {t.line(row.network)}" if row.network else title


def site_mark(position: int, *, is_down: bool = False, style: str = "", title: str = "") -> Markup:
    """The number of a site on its colour."""
    classes = f"site-mark {_colour(position)}" + (" down" if is_down else "")
    return html_tag("span", {"class": classes, "style": style, "title": title}, str(position + 1))


def site_chart(t: Translator, site_map: SiteMap, down: Collection[str]) -> Markup:
    """The world, or one divided country if all sites are there. The sites in `down` are struck through."""
    sites = [find_site(row.site) for row in site_map.sites]
    divided = divided_regions(site_map.regions)
    countries, frame = _frame_for(sites, divided)
    positions = {row.site: position for position, row in enumerate(site_map.sites)}
    rays = []
    dots = []
    for centre, rows in _rows_by_centre([row for row in site_map.regions if row.region not in divided]).items():
        if countries and centre.country not in countries:
            continue
        given = list(dict.fromkeys(positions[site] for row in rows for site in row.sites))
        rays += [_ray(frame.point(centre), frame.point(sites[position]), position) for position in given]
        title = html_tag("title", {}, "\n".join(_sentence(t, row) for row in rows))
        dots.append(html_tag("g", {"data-region": rows[0].region}, title, *_rings(frame, centre, given)))
    marks = []
    for name, position in positions.items():
        x, y = frame.point(sites[position])
        style = f"left: {x / WIDTH:.1%}; top: {y / HEIGHT:.1%}"
        marks.append(site_mark(position, is_down=name in down, style=style, title=site_name(t, name)))
    svg = html_tag("svg", {"viewBox": f"0 0 {WIDTH} {HEIGHT}"}, *rays, *dots)
    label = t("Chart of who gets which site. The lists say the same.")
    return html_tag("div", {"class": "site-chart", "role": "img", "aria-label": label}, svg, *marks)


def _frame_for(sites: Sequence[Site], divided: Collection[str]) -> tuple[Collection[str], Frame]:
    """The countries to draw, which are empty for the whole world, and their frame."""
    with_parts = {population_centres()[line].country for line in (CHINA, *divided)}
    for countries, frame in CLOSE_FRAMES.items():
        has_all_sites = all(site.country in countries and frame.contains(site) for site in sites)
        if has_all_sites and with_parts.intersection(countries):
            return countries, frame
    return (), WORLD


def _rows_by_centre(regions: Sequence[RegionSites]) -> Mapping[Centre, list[RegionSites]]:
    """The largest come first, so that they hide no others. China has a dot of its own only if no province has one."""
    centres = population_centres()
    rows: defaultdict[Centre, list[RegionSites]] = defaultdict(list)
    for row in regions:
        if row.region in centres:
            rows[centres[row.region]].append(row)
    if sum(centre.country == "CN" for centre in rows) > 1:
        rows.pop(centres[CHINA], None)
    return {centre: rows[centre] for centre in sorted(rows, key=lambda centre: -centre.population)}


def _sentence(t: Translator, row: RegionSites) -> str:
    sites = " + ".join(site_name(t, site) for site in row.sites)
    return f"{region_title(t, row)} → {sites or '—'}"


def _ray(start: tuple[int, int], end: tuple[int, int], position: int) -> Markup:
    return html_tag("path", {"class": _colour(position), "d": "M{} {}L{} {}".format(*start, *end)})


def _rings(frame: Frame, centre: Centre, positions: Sequence[int]) -> Iterator[Markup]:
    """A ring for each site that the region gets, or a grey dot if it gets none."""
    x, y = frame.point(centre)
    radius = MIN_RADIUS + frame.radius * math.sqrt(centre.population / 1e6)
    colours = [*map(_colour, positions)] or [""]
    for ring, colour in enumerate(colours):
        size = radius * (1 - ring / len(colours))
        yield html_tag("circle", {"class": colour, "cx": str(x), "cy": str(y), "r": f"{size:.1f}"})


def _colour(position: int) -> str:
    return f"site-{position % COLOURS}"
