"""The map of who gets which site: a dot for each country, state and province, in the colour of its site. The land has
no borders, because a map with borders needs approval in China."""

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from itertools import count
from typing import NamedTuple

from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import site_name
from trunkline.console.parts.markup import Markup, html_tag, span
from trunkline.console.sites.projection import WEST, project
from trunkline.documents.line_summary import UNITED_STATES
from trunkline.documents.regions import states_below
from trunkline.documents.sites import CHINA, Centre, Site, find_site, population_centres
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import RegionSites, SiteMap

WIDTH = 1000
HEIGHT = 500
MIN_RADIUS = 2.5

COLOURS = 10
"""The number of colours in the style sheet. Further sites repeat them."""

NAME_WIDTH = 150
NAME_HEIGHT = 22
"""The room that the name of a site needs beside its number."""


Point = tuple[float, float]


class Frame(NamedTuple):
    """The part of the world that is drawn, in degrees, and the radius of the dot for a million people."""

    west: float
    east: float
    north: float
    radius: float

    @property
    def scale(self) -> float:
        """The length in the chart of one unit of the projection."""
        width, _ = project(self.east - self.west, 0)
        return WIDTH / width

    def contains(self, site: Site) -> bool:
        x, y = self.point(site)
        return 0 < x < WIDTH and 0 < y < HEIGHT

    def point(self, place: Site | Centre) -> Point:
        """The position in the chart. Islands west of the frame appear in the east, and polar places at the edge."""
        x, y = project((place.longitude - self.west) % 360, place.latitude)
        _, top = project(0, self.north)
        return self.scale * x, min(max(self.scale * (y - top), 0), HEIGHT)


WORLD = Frame(west=WEST, east=WEST + 360, north=84.5, radius=0.65)

CLOSE_FRAMES = {
    ("CN", "HK", "MO", "TW"): Frame(west=57, east=153, north=55, radius=1.3),
    ("US", "CA"): Frame(west=-169, east=-41, north=67, radius=2),
    ("AU",): Frame(west=92, east=180, north=-7, radius=4),
    ("IN",): Frame(west=46, east=116, north=37, radius=1.5),
    ("JP",): Frame(west=109, east=163, north=46.5, radius=2),
    ("BR",): Frame(west=-100, east=-8, north=9, radius=2.5),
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


def site_mark(position: int, *, is_down: bool = False) -> Markup:
    """The number of a site on its colour."""
    return span(str(position + 1), f"site-mark {_colour(position)}" + (" down" if is_down else ""))


def site_positions(site_map: SiteMap, former: Mapping[str, int]) -> dict[str, int]:
    """Each site's position among the numbers and colours. It keeps its `former` one while others come and go."""
    sites = [row.site for row in site_map.sites]
    taken = {former[site] for site in sites if site in former}
    free = (position for position in count() if position not in taken)
    return {site: former[site] if site in former else next(free) for site in sites}


def site_chart(t: Translator, site_map: SiteMap, positions: Mapping[str, int], down: Collection[str]) -> Markup:
    """The world, or one divided country if all sites are there. The sites in `down` are struck through."""
    sites = [find_site(row.site) for row in site_map.sites]
    divided = divided_regions(site_map.regions)
    countries, frame = _frame_for(sites, divided)
    dots = []
    users = []
    for centre, rows in _rows_by_centre([row for row in site_map.regions if row.region not in divided]).items():
        if countries and centre.country not in countries:
            continue
        given = list(dict.fromkeys(positions[site] for row in rows for site in row.sites))
        title = html_tag("title", {}, "\n".join(_sentence(t, row) for row in rows))
        attributes = {"data-region": rows[0].region, "class": "moved" if any(row.moved for row in rows) else ""}
        dots.append(html_tag("g", attributes, title, *_rings(frame, centre, given)))
        users.append(frame.point(centre))
    svg = html_tag("svg", {"viewBox": f"0 0 {WIDTH} {HEIGHT}"}, _land(frame), *dots)
    pins = _pins(t, {name: frame.point(find_site(name)) for name in positions}, positions, users, down)
    label = t("Chart of who gets which site. The lists say the same.")
    return html_tag("div", {"class": "site-chart", "role": "img", "aria-label": label}, svg, *pins)


def _land(frame: Frame) -> Markup:
    left, top = project(frame.west, frame.north)
    transform = f"scale({frame.scale:.5f}) translate({-left:.1f} {-top:.1f})"
    return html_tag("use", {"href": "/assets/land.svg#land", "transform": transform})


def _pins(
    t: Translator,
    points: Mapping[str, Point],
    positions: Mapping[str, int],
    users: Sequence[Point],
    down: Collection[str],
) -> Iterator[Markup]:
    """The number of each site at its place. Its name is on a side where it covers no other site, and fewest users."""
    taken = list(points.values())
    for site, pin in points.items():
        x, y = pin
        title = site_name(t, site)
        parts = [site_mark(positions[site], is_down=site in down)]
        ends = [end for end in (x + NAME_WIDTH, x - NAME_WIDTH) if 0 < end < WIDTH and not _covered(taken, pin, end)]
        if ends:
            end = min(ends, key=partial(_covered, users, pin))
            place = title.rsplit(", ", 1)[0]
            parts.append(span(place, "site-name east" if end > x else "site-name west"))
            taken.append((end, y))
        style = f"left: {x / WIDTH:.1%}; top: {y / HEIGHT:.1%}"
        yield html_tag("span", {"class": "site-pin", "style": style, "title": title, "data-site": site}, *parts)


def _covered(points: Sequence[Point], pin: Point, end: float) -> int:
    """How many other points a name would cover that reaches from the pin to `end`."""
    left, right = sorted((pin[0], end))
    return sum(left <= x <= right and abs(y - pin[1]) < NAME_HEIGHT for x, y in points if (x, y) != pin)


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


def _rings(frame: Frame, centre: Centre, positions: Sequence[int]) -> Iterator[Markup]:
    """A ring for each site that the region gets, or a grey dot if it gets none."""
    x, y = frame.point(centre)
    radius = MIN_RADIUS + frame.radius * math.sqrt(centre.population / 1e6)
    colours = [*map(_colour, positions)] or [""]
    for ring, colour in enumerate(colours):
        size = radius * (1 - ring / len(colours))
        yield html_tag("circle", {"class": colour, "cx": f"{x:.0f}", "cy": f"{y:.0f}", "r": f"{size:.1f}"})


def _colour(position: int) -> str:
    return f"site-{position % COLOURS}"
