"""A small picture of each scenario: groups of users on the left, and their servers on the right."""

from collections.abc import Sequence
from typing import NamedTuple

from trunkline.console.parts.markup import Markup, html_tag

HEIGHT = 48


class Group(NamedTuple):
    """The numbers of the servers that a group of users usually gets, and of those that it gets after a failure."""

    usual: Sequence[int]
    spare: Sequence[int] = ()


PICTURES = {
    "multi_isp": [Group([0], [1]), Group([1], [2]), Group([2], [1])],
    "active_standby": [Group([0], [1])],
    "active_active": [Group([0, 1])],
    "active_standby_multi_isp": [Group([0], [1]), Group([2], [3])],
    "active_active_multi_isp": [Group([0, 1]), Group([2, 3])],
    "nearest_site": [Group([0], [1]), Group([1], [0])],
    "health_check_only": [Group([0, 1, 2])],
    "custom": [Group([])],
}


def picture_of(scenario: str) -> Markup:
    """The way to a spare server is dashed. Screen readers skip the picture, because a sentence says the same."""
    groups = PICTURES[scenario]
    server_count = len({server for group in groups for server in (*group.usual, *group.spare)})
    server_heights = _heights(server_count)
    shapes = [html_tag("path", {"class": "server", "d": f"M92 {y - 4}h22v8h-22z"}) for y in server_heights]
    for y, group in zip(_heights(len(groups)), groups, strict=True):
        for server in (*group.usual, *group.spare):
            kind = "way" if server in group.usual else "way spare"
            shapes.append(html_tag("path", {"class": kind, "d": f"M14 {y}L90 {server_heights[server]}"}))
        shapes.append(html_tag("circle", {"cx": "7", "cy": str(y), "r": "5"}))
    return html_tag("svg", {"class": "scenario", "viewBox": f"0 0 116 {HEIGHT}", "aria-hidden": "true"}, *shapes)


def _heights(count: int) -> list[int]:
    return [round(HEIGHT * (number + 0.5) / count) for number in range(count)]
