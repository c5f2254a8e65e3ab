"""Lists where spill-over is in effect, for the list of problems, alerts and metrics."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from trunkline.documents.line_summary import (
    summarise_clients,
)
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.effects import MAX_IN_SENTENCE, widest_lines
from trunkline.impact.problems.server_problems import first_names
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.reason import Reason
from trunkline.results.shares import ClientShare, listed_shares
from trunkline.snapshot.compile import Choices, Compiled

Shares = tuple[ClientShare, ...]


@dataclass(frozen=True)
class Spills:
    """The access domains that send clients elsewhere, and the full addresses among their shares, both sorted.

    `lines_by_shares` maps each distinct set of shares to the lines whose clients are divided by these shares.
    `regions_by_shares` has their summary in the first name that needs one.
    """

    keys: Sequence[str]
    full_addresses: Sequence[str]
    lines_by_shares: dict[Shares, set[str]]
    regions_by_shares: dict[Shares, Reason]

    @property
    def reason(self) -> Reason:
        """Which servers are full, and where the clients of the first few lines go."""
        first_shares = [*self.lines_by_shares][:MAX_IN_SENTENCE]
        sentences = [self._sentence(shares) for shares in first_shares]
        return Reason(
            "servers_full",
            servers=first_names(self.full_addresses),
            count=len(names_of(self.keys)),
            sentences=tuple(sentences),
            more=len(self.lines_by_shares) - len(sentences) or None,
        )

    def _sentence(self, shares: Shares) -> Reason:
        """Which clients get these shares."""
        listed = listed_shares(share for share in shares if share.percent)
        if shares in self.regions_by_shares:
            return Reason("spill_regions", regions=self.regions_by_shares[shares], shares=listed)
        lines = widest_lines(self.lines_by_shares[shares])
        if not lines:
            return Reason("spill_all_clients", shares=listed)
        other_lines = len(lines[MAX_IN_SENTENCE:]) or None
        return Reason("spill_clients", lines=lines[:MAX_IN_SENTENCE], other_lines=other_lines, shares=listed)


def find_spills(compiled: Compiled) -> Spills | None:
    """Where spill-over is in effect; None if it moves no client."""
    keys = sorted(key for key in compiled.spill.spilling if key in compiled.choices)
    distinct_choices = {id(compiled.choices[key]): compiled.choices[key] for key in keys}
    lines_by_shares: dict[Shares, set[str]] = {}
    regions_by_shares: dict[Shares, Reason] = {}
    for choices in distinct_choices.values():
        for shares in {choice.spill_shares for choice in choices.values() if choice.spill}:
            views = (view for view, choice in choices.items() if choice.spill_shares == shares)
            if regions := summarise_clients(views, choices):
                regions_by_shares.setdefault(shares, regions)
        for line, shares in spilled_lines(choices):
            lines_by_shares.setdefault(shares, set()).update([line] if len(choices) > 1 else [])
    full_addresses = {share.address for shares in lines_by_shares for share in shares if share.full}
    return Spills(keys, sorted(full_addresses), lines_by_shares, regions_by_shares) if lines_by_shares else None


def spilled_lines(choices: Choices) -> Iterator[tuple[str, Shares]]:
    """The most specific line and the shares of each class of clients that spill-over divides."""
    for view, choice in choices.items():
        if choice.spill:
            yield view[0] if view else DEFAULT, choice.spill_shares
