"""Computes which clients another line table would move to other lines, and whose answers it would change."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache, partial

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.line_summary import summarise_lines
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.server_problems import first_names
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table_diff import LineTableDiff
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import DomainImpact, LineImpact, TableImpact
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import Choice
from trunkline.steering.choose import Choices, choose_for_each, deciding_lines

Answer = tuple[str, ...]
"""The addresses in an answer. The same type is used for the lines of a client, and for the names of servers."""

Amount = tuple[int, int]
"""A number of clients: (IPv4 addresses, IPv6 /48 networks)."""

Moves = Mapping[tuple[Answer, Answer], Amount]
"""For each pair (before, after), how many clients move from the first answer or list of lines to the second."""


def impact_on_answers(diff: LineTableDiff, published: EngineState) -> TableImpact:
    """How the changes in `diff` would affect the published answers. The compared tables must include custom lines.

    Call it in a thread: it takes 0.4 s for a thousand different access domains and as many changes.
    """
    lines = [
        LineImpact(line, change.gained_v4, change.lost_v4, change.gained_v6, change.lost_v6)
        for line, change in diff.by_line().items()
    ]
    domains: list[DomainImpact] = []
    moves: dict[tuple[Answer, Answer], _Move] = {}
    for keys, view_changes, choices in _groups(diff, published):
        changes = ((choices[old].answers, choices[new].answers, amount) for (old, new), amount in view_changes.items())
        if answer_changes := _add_up(changes):
            domains += (_domain_impact(key, answer_changes, diff) for key in keys)
            _note_moves(moves, keys, view_changes, choices, published.config)
    domains.sort(key=lambda impact: (-impact.v4_share - impact.v6_share, impact.access_domain))
    largest = sorted(moves.items(), key=lambda pair: -pair[1].ipv4_addresses)
    return TableImpact(*diff.share(), tuple(lines), tuple(domains), tuple(move.reason(*pair) for pair, move in largest))


@dataclass
class _Move:
    """The clients that get the same other servers, and the names for which they do."""

    lines: set[str] = field(default_factory=set)
    names: set[str] = field(default_factory=set)
    ipv4_addresses: int = 0

    def reason(self, before: Answer, after: Answer) -> Reason:
        users = summarise_lines(self.lines - {DEFAULT}) if self.lines - {DEFAULT} else Reason("other_users")
        return Reason("table_moves", users=users, before=before, after=after, names=first_names(sorted(self.names)))


def _groups(diff: LineTableDiff, published: EngineState) -> Iterator[tuple[list[str], Moves, Choices]]:
    """The access domains with the same answers, how their clients change, and the choices for these clients."""
    config = published.compiled.config
    keys_by_settings: dict[AnswerKey, list[str]] = {}
    for key in published.compiled.choices:
        keys_by_settings.setdefault(answer_key(config.access_domains[key], config), []).append(key)
    changes_by_view = cache(partial(_changes_by_view, diff))
    for keys in keys_by_settings.values():
        domain = config.access_domains[keys[0]]
        view_changes = changes_by_view(deciding_lines(domain, config, published.availability))
        if choices := _choices_for(view_changes, domain, published):
            yield keys, view_changes, choices


def _note_moves(
    moves: dict[tuple[Answer, Answer], _Move], keys: list[str], view_changes: Moves, choices: Choices, config: Config
) -> None:
    """Adds the clients of these access domains whose answer changes, by the servers before and after."""
    names = names_of(keys)
    for (old, new), (ipv4_addresses, _) in view_changes.items():
        servers = _servers_in(choices[old], config), _servers_in(choices[new], config)
        if choices[old].answers != choices[new].answers:
            move = moves.setdefault(servers, _Move())
            move.lines.add(next(iter(new), DEFAULT))
            move.names |= names
            move.ipv4_addresses += ipv4_addresses


def _servers_in(choice: Choice, config: Config) -> Answer:
    addresses = [address.name for pool in choice.pools for address in pool.addresses if address.name]
    return tuple(config.servers.names(addresses)) or choice.answers


def _changes_by_view(diff: LineTableDiff, used_lines: frozenset[str]) -> Moves:
    """The changes as they appear to an access domain that uses only `used_lines`: all other lines are dropped."""

    def view(lines: Iterable[str]) -> View:
        return tuple(line for line in lines if line in used_lines)

    return _add_up((view(change.before), view(change.after), (change.v4, change.v6)) for change in diff.changes)


def _choices_for(view_changes: Moves, domain: AccessDomain, published: EngineState) -> Choices:
    """The choices of an access domain for the clients before and after their change. Empty if it has no answers.

    A "view" consists of those lines of a client that the access domain uses.
    """
    views = dict.fromkeys(view for before_and_after in view_changes for view in before_and_after)
    choices = dict(choose_for_each(domain, views, published.compiled.config, published.availability))
    if not choices:
        return {}
    answered = published.compiled.choices[domain.key]
    return choices | {view: choice for view, choice in answered.items() if choice.spill or choice.hold}


def _add_up(changes: Iterable[tuple[Answer, Answer, Amount]]) -> Moves:
    """Adds up the clients of equal changes, and leaves out those for whom nothing changes."""
    moves: dict[tuple[Answer, Answer], Amount] = {}
    for before, after, (v4, v6) in changes:
        if before != after:
            total_v4, total_v6 = moves.get((before, after), (0, 0))
            moves[before, after] = total_v4 + v4, total_v6 + v6
    return moves


def _domain_impact(key: str, changes: Moves, diff: LineTableDiff) -> DomainImpact:
    v4 = sum(addresses for addresses, _ in changes.values())
    v6 = sum(networks for _, networks in changes.values())
    v4_share = v4 / max(diff.v4, 1)
    v6_share = v6 / max(diff.v6, 1)
    before, after = max(changes, key=lambda change: changes[change])  # the change that affects the most clients
    reason = Reason(
        "other_answers" if len(changes) == 1 else "other_answers_mostly",
        access_domain=key,
        v4=_percent(v4_share),
        v6=_percent(v6_share),
        before=before,
        after=after,
    )
    return DomainImpact(key, v4, v6, v4_share, v6_share, str(reason), reason)


def _percent(share: float) -> str:
    if 0 < share < 0.001:
        return "less than 0.1 %"
    return f"{100 * share:.1f} %" if share else "0 %"
