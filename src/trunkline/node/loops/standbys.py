"""The problem that names are on their standby. Each change of an active member causes a new alert about it."""

from collections.abc import Mapping, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner, active_member, active_position, lists_on_standby
from trunkline.documents.config import Config
from trunkline.impact.name_counts import names_of
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ON_STANDBY

MAX_NAMED = 5


class Standbys:
    """Follows the active members through the published configurations."""

    def __init__(self) -> None:
        self.findings: Sequence[Finding] = ()
        self._positions: Mapping[str, int] = {}
        """By access domain. Unlike the name of the member, its position outlasts a rename."""
        self._move_count = 0
        self._moved: set[str] = set()
        """The access domains of the latest move."""

    def follow(self, config: Config) -> None:
        """Updates `findings`."""
        lists = lists_on_standby(config)
        positions = {key: active_position(owner, config) for key, owner in lists.items()}
        if moved := {key for key, _ in positions.items() ^ self._positions.items()}:
            self._move_count += 1
            self._moved = moved
        self._positions = positions
        self.findings = [self._finding(lists, config)] if lists else ()

    def _finding(self, lists: Mapping[str, Owner], config: Config) -> Finding:
        key = min(self._moved & lists.keys() or lists)
        name = config.access_domains[key].name
        others = sorted(names_of(lists) - {name})
        answering = (key for key in self._moved & config.access_domains.keys() if config.access_domains[key].enabled)
        returned = sorted(names_of(answering) - names_of(lists))
        reason = Reason(
            ON_STANDBY.code,
            name=name,
            member=active_member(lists[key], config),
            others=tuple(others[:MAX_NAMED]) or None,
            more=len(others[MAX_NAMED:]) or None,
            returned=tuple(returned[:MAX_NAMED]) or None,
        )
        return Finding(ON_STANDBY, reason, [str(self._move_count)], objects={AccessDomain.kind: frozenset(lists)})
