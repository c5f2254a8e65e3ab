"""Groups the many regions of a name by their answers, so that a probe needs only one client of each group."""

from collections.abc import Hashable, Sequence

from trunkline.documents.line_summary import origin_of, population_of_clients, summarise_clients
from trunkline.documents.regions import covered_regions, has_many_regions, population_of, states_below
from trunkline.reasons.reason import Reason
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.views import View, view_of


class RegionGroups:
    """`typical_lines` has the most populous region of each group, the largest group first. It is empty if the name has
    few regions."""

    def __init__(self, choices: Choices, unknown_states: frozenset[str]) -> None:
        self._lines = frozenset[str]().union(*choices)
        self._summaries: dict[View, Reason | None] = {}
        self.typical_lines: list[str] = []
        if not has_many_regions(self._lines):
            return
        groups: dict[Hashable, list[View]] = {}
        for view, choice in choices.items():
            groups.setdefault((choice.answers, choice.reason), []).append(view)
        for views in sorted(groups.values(), key=lambda views: -population_of_clients(views, choices)):
            self._summaries |= dict.fromkeys(views, summarise_clients(views, choices))
            covered = covered_regions({origin_of(view).region for view in views}, self._lines)
            known = sorted(covered - unknown_states)
            people = {region: population_of([region, *states_below(region) & unknown_states]) for region in known}
            self.typical_lines.append(max(people, key=people.__getitem__))

    def summary_for(self, client_lines: Sequence[str]) -> Reason | None:
        """Who is in the group of a client on these lines."""
        return self._summaries.get(view_of(client_lines, self._lines))
