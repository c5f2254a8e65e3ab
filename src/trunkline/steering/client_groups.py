"""Sorts the clients of an access domain into groups. A group always gets one answer, whichever addresses are down.

The groups follow from the configuration alone, so they stay the same in a failure. They have two uses:

- A client subnet scope never spans two groups, even while both get the same answer. Some resolvers refresh an answer by
  querying for the whole scope. After a failure, all clients in the scope would then get the answer for the scope's
  first address.
- Queries are counted by the lines that decide, so that a forecast knows how many would move.
"""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.line_names import combine
from trunkline.health.by_line import ByLine, category_of, locations_by_line, without_repeats
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.policies import find_policy
from trunkline.steering.candidates import best_line
from trunkline.steering.site_orders import Sites, orders_by_line, pools_at_sites, sites_of

MAX_COUNTED_LINES = 3
"""The most lines that are combined in the code of one counter. A code has at most 255 bytes."""

MemberLines = tuple[tuple[str, ...], ...]
"""The lines of each member of a list, as operators wrote them."""

LocationLines = ByLine[frozenset[str]]
"""Lines with the locations on them."""


@dataclass(frozen=True)
class LineUse:
    """Everything that makes the answers of an access domain depend on the client, now or after a change of health.

    lists         the lists of pools or addresses whose policy uses lines
    parent_lines  whether wider lines replace a line that has no available member
    locations     the locations that decide for the clients on their lines; empty if every location decides for all
                  clients
    sites         those of the pools, if the policy orders them by distance
    """

    lists: tuple[MemberLines, ...] = ()
    parent_lines: bool = False
    locations: LocationLines = ()
    sites: Sites = ()

    @classmethod
    def of(cls, domain: AccessDomain, config: Config, locations: LocationLines) -> LineUse:
        """How an access domain uses lines. `locations` comes from `location_lines`; the caller computes it once for all
        access domains."""
        lists: list[MemberLines] = []
        policy = find_policy(domain.policy)
        if policy.by_line:
            lists.append(tuple([ref.lines for ref in domain.pools]))
        elif policy.by_distance:
            lists.append(tuple([tuple([line for line in ref.lines if line != DEFAULT]) for ref in domain.pools]))
        for ref in domain.pools:
            pool = config.pools[ref.pool]
            if find_policy(pool.policy).by_line:
                lists.append(tuple([member.lines for member in pool.addresses]))
        deciding_locations = locations if locations and depends_on_locations(domain, config) else ()
        own = cls(tuple(lists), domain.parent_lines, deciding_locations, sites_of(pools_at_sites(domain, config)))
        followed = config.followed_ipv4(domain)
        return own._with(cls.of(followed.domain, config, locations)) if followed else own

    def _with(self, ipv4: LineUse) -> LineUse:
        """For answers that also depend on those for IPv4, which have all servers."""
        parent_lines = self.parent_lines or ipv4.parent_lines
        locations = self.locations or ipv4.locations
        return LineUse((*self.lists, *ipv4.lists), parent_lines, locations, ipv4.sites or self.sites)

    @cached_property
    def lines(self) -> frozenset[str]:
        """The lines that make a difference."""
        return frozenset(self._locations_on).union(*self._members_on, orders_by_line(self.sites))

    def group_of(self, client_lines: Sequence[str]) -> Hashable:
        """A key that is equal for clients that always get the same answer. `client_lines` are the lines of a client,
        the most specific first."""
        candidates = tuple(
            self._candidates(members_on, client_lines)
            for members, members_on in zip(self.lists, self._members_on, strict=True)
            if len(members) > 1
        )
        orders = orders_by_line(self.sites)
        order = orders.get(best_line(orders, client_lines) or DEFAULT)
        return candidates, order, self._deciding_locations(client_lines)

    def counted_under(self, client_lines: Sequence[str]) -> str:
        """The code under which the client's queries are counted.

        The code combines the client's lines that decide: its best line in each list, and each of its lines that has
        locations. All lines with locations are included, because the locations of the next line take over when the
        locations of a more specific line have no report.
        """
        in_lists = {best_line(lines, client_lines) for lines in (*self._members_on, orders_by_line(self.sites))}
        deciding = [line for line in client_lines if line in in_lists]
        deciding += [line for line in client_lines if line in self._locations_on]
        counted: list[str] = []
        for line in deciding:
            is_implied = line == DEFAULT or any(line in (earlier, *ancestors(earlier)) for earlier in counted)
            if not is_implied:
                counted.append(line)
        return combine(counted[:MAX_COUNTED_LINES]) or DEFAULT

    @cached_property
    def _members_on(self) -> list[dict[str, frozenset[int]]]:
        """For each list, the positions of the members on each line."""
        return [_positions_by_line(members) for members in self.lists]

    @cached_property
    def _locations_on(self) -> dict[str, frozenset[str]]:
        return dict(self.locations)

    def _candidates(self, members_on: dict[str, frozenset[int]], client_lines: Sequence[str]) -> Hashable:
        """The members that the client gets first, followed by the members that replace them if they are down."""
        best = best_line(members_on, client_lines)
        if best is None:
            return ()
        wider = ancestors(best) if self.parent_lines else (DEFAULT,)
        return _without_earlier_elements([members_on[line] for line in (best, *wider) if line in members_on])

    def _deciding_locations(self, client_lines: Sequence[str]) -> Hashable:
        """The sets of locations that decide for the client. Each set takes over if the earlier sets have no report.

        They are grouped by category, because an agent outranks a node only among the carrier's lines, or the regions.
        """
        lines = [line for line in client_lines if line in self._locations_on]
        categories = {location: category_of(line) for line in reversed(lines) for location in self._locations_on[line]}
        ranks = _without_earlier_elements([self._locations_on[line] for line in lines])
        return tuple(tuple(group) for _, group in groupby(ranks, key=lambda locations: categories[min(locations)]))


def location_lines(config: Config) -> LocationLines:
    """The lines that have locations. A line is left out if the next wider line has the same locations."""
    by_line = locations_by_line({*config.locations, *config.found_lines}, config)
    return without_repeats(dict(by_line), lambda locations: locations)


def depends_on_locations(domain: AccessDomain, config: Config) -> bool:
    """Whether the reports of the locations on a line can change the answer for that line alone."""
    pools = [config.pools[ref.pool] for ref in domain.pools]
    policies = {domain.policy, *(pool.policy for pool in pools)}
    if not (config.settings.by_line or any(find_policy(policy).by_time for policy in policies)):
        return False
    addresses = {ref.address for pool in pools for ref in pool.addresses}
    return len(addresses) > 1 and any(config.addresses[name].monitors for name in addresses)


def _positions_by_line(members: MemberLines) -> dict[str, frozenset[int]]:
    positions: dict[str, set[int]] = {}
    for position, lines in enumerate(members):
        for line in lines:
            positions.setdefault(canonical(line), set()).add(position)
    return {line: frozenset(on_line) for line, on_line in positions.items()}


def _without_earlier_elements[T](sets: Sequence[frozenset[T]]) -> tuple[frozenset[T], ...]:
    """Removes from each set the elements that an earlier set already has. Sets that become empty are left out."""
    seen: frozenset[T] = frozenset()
    remaining = []
    for elements in sets:
        if new := elements - seen:
            remaining.append(new)
            seen |= new
    return tuple(remaining)
