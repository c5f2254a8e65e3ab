"""The problem that names are on their standby. Each move that no operator has ordered causes a new alert about it."""

from collections.abc import Mapping, Sequence
from math import inf

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    active_member,
    active_position,
    is_manual,
    is_unconfirmed,
    left_members,
    lists_of,
    lists_on_standby,
)
from trunkline.documents.config import Config
from trunkline.documents.node_documents import list_name
from trunkline.documents.pool import Pool
from trunkline.health.availability import Availability
from trunkline.impact.name_counts import names_of
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ON_STANDBY, STANDBY_NEEDS_OPERATOR
from trunkline.steering.candidates import available_members

MAX_NAMED = 5


class Standbys:
    """Follows the active members through the published configurations. Its mappings are by access domain."""

    def __init__(self) -> None:
        self.findings: Sequence[Finding] = ()
        self._config = Config()
        self._on_standby: Mapping[str, Owner] = {}
        self._unconfirmed: Mapping[str, Owner] = {}
        """The lists whose move neither an operator nor the database has vouched for."""
        self._states: Mapping[str, tuple[int, bool]] = {}
        """The position, which unlike the name of the member outlasts a rename, and whether a failback would help."""
        self._move_count = 0
        self._moved: set[str] = set()
        """The access domains of the latest move."""

    def follow(self, config: Config, availability: Availability) -> None:
        """Updates `findings`."""
        if config is not self._config:
            self._on_standby = lists_on_standby(config)
            all_lists = ((key, lists_of(config.access_domains[key], config)) for key in self._on_standby)
            self._unconfirmed = {
                key: owner for key, owners in all_lists for owner in owners if is_unconfirmed(owner, config)
            }
            self._config = config
        found = ((key, _way_out(key, owner, config, availability)) for key, owner in self._on_standby.items())
        ways_out = {key: member for key, member in found if member}
        lists = {**self._unconfirmed, **{key: self._on_standby[key] for key in ways_out}}
        states = {key: (active_position(owner, config), key in ways_out) for key, owner in lists.items()}
        if moved := {key for key, _ in states.items() ^ self._states.items()}:
            self._move_count += 1
            self._moved = moved
        self._states = states
        self.findings = [self._finding(lists, ways_out, config)] if lists else ()

    def _finding(self, lists: Mapping[str, Owner], ways_out: Mapping[str, str], config: Config) -> Finding:
        moves = {key: config.active_members[list_name(owner.kind, owner.key)] for key, owner in lists.items()}
        critical = ways_out.keys() or {key for key in lists if is_manual(lists[key]) and moves[key].is_ordered is False}
        worst = critical or lists.keys()
        key = min(self._moved.intersection(worst) or worst)
        name = config.access_domains[key].name
        others = sorted(names_of(lists) - {name})
        answering = (key for key in self._moved & config.access_domains.keys() if config.access_domains[key].enabled)
        returned = sorted(names_of(answering) - names_of(self._on_standby))
        member = active_member(lists[key], config)
        reason = Reason(
            ON_STANDBY.code,
            name=name,
            member=member,
            usable=ways_out.get(key),
            unconfirmed=member if moves[key].is_ordered is False and not ways_out else None,
            others=tuple(others[:MAX_NAMED]) or None,
            more=len(others[MAX_NAMED:]) or None,
            returned=tuple(returned[:MAX_NAMED]) or None,
        )
        return Finding(
            STANDBY_NEEDS_OPERATOR if critical else ON_STANDBY,
            reason,
            [str(self._move_count)],
            objects={AccessDomain.kind: frozenset(lists)},
            began=min(moves[key].since or inf for key in self._unconfirmed) if not ways_out else inf,
        )


def _way_out(key: str, owner: Owner, config: Config, availability: Availability) -> str | None:
    """An available member that the list has left, while the access domain has no other."""
    anywhere = availability.anywhere
    if available_members(config.access_domains[key], config, anywhere):
        return None
    statuses = anywhere.addresses if isinstance(owner, Pool) else anywhere.pools
    return next((member for member in left_members(owner, config) if statuses[member].available), None)
