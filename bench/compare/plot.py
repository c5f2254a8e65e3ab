"""Draws the CPU time of a query with client subnet for each server, as an SVG bar chart."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from compare.report import Speed, speeds
from compare.results import Results

PLOTTED_TYPE = "ecs"
WIDTH = 860
LEFT_MARGIN = 190
RIGHT_MARGIN = 170
BAR_HEIGHT = 18
ROW_HEIGHT = 26
HEADING_HEIGHT = 34
TITLE_HEIGHT = 56
KERNEL_COLOUR = "#9aa5b1"
USER_COLOUR = "#2f6f9f"
FONT = "font-family='system-ui, sans-serif'"


@dataclass(frozen=True, slots=True)
class Ruler:
    """Converts µs to pixels."""

    max_micros: float

    def length(self, micros: float) -> float:
        """The length of a bar; the longest one leaves space for its label."""
        return micros / self.max_micros * (WIDTH - LEFT_MARGIN - RIGHT_MARGIN)


def plot(results_by_size: Mapping[int, Results]) -> str:
    """A group of bars for each number of names: CPU time of a query in the kernel, then in the server's own code."""
    groups = {
        names: [speed for speed in speeds(results) if speed.query_type == PLOTTED_TYPE]
        for names, results in results_by_size.items()
    }
    ruler = Ruler(max(speed.user + speed.kernel for group in groups.values() for speed in group))
    height = TITLE_HEIGHT + sum(HEADING_HEIGHT + ROW_HEIGHT * len(group) for group in groups.values()) + 10
    return "\n".join(
        [
            f"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {height}' {FONT} font-size='13'>",
            f"<rect width='{WIDTH}' height='{height}' fill='white'/>",
            *_title(),
            *_groups(groups, ruler),
            "</svg>\n",
        ]
    )


def _title() -> Iterator[str]:
    yield "<text x='12' y='24' font-size='16'>CPU time of a query by client subnet; × that of the echo</text>"
    for x, colour, label in ((LEFT_MARGIN, KERNEL_COLOUR, "kernel"), (LEFT_MARGIN + 90, USER_COLOUR, "user")):
        yield f"<rect x='{x}' y='36' width='12' height='12' fill='{colour}'/>"
        yield f"<text x='{x + 18}' y='47'>{label}</text>"


def _groups(groups: Mapping[int, list[Speed]], ruler: Ruler) -> Iterator[str]:
    y = TITLE_HEIGHT
    for names, group in groups.items():
        yield f"<text x='12' y='{y + 24}' font-weight='bold'>{names:,} names</text>"
        y += HEADING_HEIGHT
        for speed in group:
            yield from _bar(speed, y, ruler)
            y += ROW_HEIGHT


def _bar(speed: Speed, y: int, ruler: Ruler) -> Iterator[str]:
    kernel = ruler.length(speed.kernel)
    user = ruler.length(speed.user)
    middle = y + BAR_HEIGHT - 4
    yield f"<text x='{LEFT_MARGIN - 8}' y='{middle}' text-anchor='end'>{speed.server}</text>"
    yield f"<rect x='{LEFT_MARGIN}' y='{y}' width='{kernel:.1f}' height='{BAR_HEIGHT}' fill='{KERNEL_COLOUR}'/>"
    x = LEFT_MARGIN + kernel
    yield f"<rect x='{x:.1f}' y='{y}' width='{user:.1f}' height='{BAR_HEIGHT}' fill='{USER_COLOUR}'/>"
    end = LEFT_MARGIN + kernel + user + 8
    label = f"{speed.kernel + speed.user:.2f} µs, × {speed.ratio:.2f}"
    yield f"<text x='{end:.1f}' y='{middle}'>{label}</text>"
