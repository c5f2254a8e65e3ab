"""Finds the users who would get a nearer site if the line table knew their states."""

from collections.abc import Container, Mapping
from typing import NamedTuple

from trunkline.documents.line_summary import summarise_lines
from trunkline.documents.sites import Site, find_site
from trunkline.lines.catalogue import State, ancestors, chain, states
from trunkline.lines.states import undivided_countries
from trunkline.reasons.reason import Reason
from trunkline.steering.site_orders import Sites, orders_of_centres


class NearerStates(NamedTuple):
    """The states that would gain, each with its nearest site."""

    sites: Mapping[State, Site]

    @property
    def countries(self) -> tuple[str, ...]:
        """The countries to divide."""
        return tuple(dict.fromkeys(state.country.lower() for state in self.sites))

    @property
    def reason(self) -> Reason | None:
        """Who would get which site; None if nobody would gain."""
        lines_by_site: dict[str, list[str]] = {}
        for state, site in self.sites.items():
            lines_by_site.setdefault(site.name, []).append(state.line)
        causes = tuple(
            Reason("site_is_nearer", site=site, regions=summarise_lines(lines)) for site, lines in lines_by_site.items()
        )
        return Reason("table_without_states", causes=causes) if causes else None


def nearer_states(names: Sites, named_lines: frozenset[str], unmatched: Container[str]) -> NearerStates:
    """Only two sites within a country are worth the memory. Canada and the US count as one for Canadians.

    `named_lines` are the lines of the pools, without `default`. They outrank distance.
    """
    undivided = undivided_countries(unmatched)
    nearest = {line: find_site(names[order[0]]) for line, order in orders_of_centres(names).items()}
    sites = {}
    for state in states().values():
        if not nearest or state.country not in undivided or not named_lines.isdisjoint(chain(state.line)):
            continue
        present = nearest[ancestors(state.line)[0]]
        better = nearest[state.line]
        at_home = {"CA", "US"} if state.country == "CA" else {state.country}
        if better != present and {better.country, present.country} <= at_home:
            sites[state] = better
    return NearerStates(sites)
