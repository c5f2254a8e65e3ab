"""Writes the land of the console's map: `write_land.py FILE`.

FILE is `land-50m.json` of the npm package world-atlas, which has the coasts of Natural Earth as TopoJSON.
"""

import json
import math
import sys
from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from pathlib import Path
from typing import Any

from trunkline.console.sites.projection import WEST, project

LAND = Path(__file__).parents[1] / "src" / "trunkline" / "console" / "assets" / "land.svg"

TOLERANCE = 1.2
"""How far the outline may be from the coast, in the units of the projection."""

ANTARCTICA = -60
"""Land south of this latitude is left out."""

Point = tuple[float, float]


def main(source: Path) -> None:
    """Writes all coasts as one path."""
    outlines = map(_outline, _rings(json.loads(source.read_bytes())))
    path = "\n".join(filter(None, outlines))
    LAND.write_text(f'<svg xmlns="http://www.w3.org/2000/svg"><path id="land" d="\n{path}\n"/></svg>\n')


def _rings(topology: dict[str, Any]) -> Iterator[list[Point]]:
    """The longitudes and latitudes of each closed coast. The complement of an arc's number reverses the arc."""
    arcs = [_decoded(arc, topology["transform"]) for arc in topology["arcs"]]
    (land,) = topology["objects"]["land"]["geometries"]
    for polygon in land["arcs"]:
        for numbers in polygon:
            parts = (arcs[number] if number >= 0 else arcs[~number][::-1] for number in numbers)
            ring = [point for part in parts for point in part]
            if all(latitude > ANTARCTICA for _, latitude in ring):
                yield _in_one_piece(ring)


def _decoded(arc: Sequence[Point], transform: dict[str, Point]) -> list[Point]:
    """An arc consists of steps on a grid."""
    width, height = transform["scale"]
    west, south = transform["translate"]
    columns = accumulate(step for step, _ in arc)
    rows = accumulate(step for _, step in arc)
    return [(west + column * width, south + row * height) for column, row in zip(columns, rows, strict=True)]


def _in_one_piece(ring: Sequence[Point]) -> list[Point]:
    """The ring without jumps at the date line, and with its middle on the map."""
    steps = (math.remainder(end - start, 360) for (start, _), (end, _) in pairwise(ring))
    longitudes = list(accumulate(steps, initial=ring[0][0]))
    middle = (min(longitudes) + max(longitudes)) / 2
    shift = (middle - WEST) // 360 * 360
    return [(longitude - shift, latitude) for longitude, (_, latitude) in zip(longitudes, ring, strict=True)]


def _outline(ring: Sequence[Point]) -> str:
    """The commands of an SVG path; empty for an island that is too small to be seen."""
    projected = [project(longitude, latitude) for longitude, latitude in ring]
    corners = [(round(x), round(y)) for x, y in _simplified(projected)]
    if len(set(corners)) < 3:
        return ""
    steps = " ".join(f"{x - last_x} {y - last_y}" for (last_x, last_y), (x, y) in pairwise(corners))
    return "M{} {}l{}z".format(*corners[0], steps.replace(" -", "-"))


def _simplified(points: Sequence[Point]) -> list[Point]:
    """The corners that the method of Douglas and Peucker keeps, without the last."""
    distances = [_distance(point, points[0], points[-1]) for point in points]
    if max(distances) <= TOLERANCE:
        return [points[0]]
    farthest = distances.index(max(distances))
    return _simplified(points[: farthest + 1]) + _simplified(points[farthest:])


def _distance(point: Point, start: Point, end: Point) -> float:
    """The distance of a point from the straight line through two others."""
    length = math.dist(start, end)
    if length < TOLERANCE:
        return min(math.dist(point, start), math.dist(point, end))
    area = (end[0] - start[0]) * (point[1] - start[1]) - (end[1] - start[1]) * (point[0] - start[0])
    return abs(area) / length


if __name__ == "__main__":
    main(Path(sys.argv[1]))
