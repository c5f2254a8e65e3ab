"""Finds which users a change moves from one endpoint to another, whichever objects it changes."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.impact.changes.losses import Loss
from trunkline.impact.changes.services import Service
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.sources import NO_SOURCE, Source, Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View, values_for, views_by_objects
from trunkline.steering.choice import Choice, distinct_choices
from trunkline.steering.shares import shares

ROUNDING = 1e-9
"""Shares that differ by less are the same."""


class Move(NamedTuple):
    """Users of the access domains `keys` leave the addresses `origins` for the address `target`.

    There are no origins if they had plain `records`, or if the name is new, and no target if they get no address.
    `loss` says who they are, in case the target does not serve them. Without it nobody moves now, as to a new standby.
    """

    keys: tuple[str, ...]
    origins: tuple[str, ...]
    target: str | None
    loss: Loss | None = None
    records: tuple[str, ...] = ()
    """The endpoints in those records."""

    @property
    def is_of_new_names(self) -> bool:
        """Whether there is nothing to compare the target with."""
        return not (self.origins or self.loss)


class _Answers(NamedTuple):
    old: Choices
    old_of_other_version: Choices
    new: Choices


def find_moves(before: EngineState, after: EngineState, queries: Iterable[str]) -> Iterator[Move]:
    """The moves among these queries. Names with the same answers share their moves.

    Users who had no address of one IP version come from those of the other.
    """
    old_sources = Sources(before.compiled)
    new_sources = Sources(after.compiled)
    alike: dict[tuple[tuple[int, ...], tuple[str, ...]], tuple[_Answers, list[str]]] = {}
    for query in queries:
        steered = before.compiled.choices.get(query)
        old = Source(query, steered) if steered else old_sources.of(query)
        new = after.compiled.choices.get(query) or new_sources.of(query).choices
        if not new or new is old.choices:
            continue
        other = NO_SOURCE
        if not old.answers:
            other = old_sources.of(other_version(query))
        elif steered:
            other = Source(choices=before.compiled.choices.get(other_version(query), NO_SOURCE.choices))
        if old.answers or other.answers:
            answers = _Answers(old.choices, other.choices, new)
            records = _endpoints_in(old) or _endpoints_in(other)
            _, keys = alike.setdefault((tuple(map(id, answers)), records), (answers, []))
            keys.append(query)
    for (_, records), (answers, keys) in alike.items():
        for move in _moves_between(tuple(keys), answers, before.config, after):
            if not (move.target and after.config.addresses[move.target].endpoint in records):
                yield move._replace(records=records)


def other_version(query: str) -> str:
    """The query for the same name in the other IP version."""
    name, _, type_ = query.rpartition("/")
    return f"{name}/AAAA" if type_ == "A" else f"{name}/A"


def _endpoints_in(source: Source) -> tuple[str, ...]:
    records = (record for record in source.records if record.rdtype not in (RdataType.NS, RdataType.DNAME))
    return tuple(record.to_text().lower().removesuffix(".") for record in records)


def _moves_between(keys: tuple[str, ...], answers: _Answers, before: Config, after: EngineState) -> list[Move]:
    old, other, new = answers
    if old and other and all(map(shares, distinct_choices(old))):
        other = {}
    old_lines, other_lines, new_lines = (frozenset[str]().union(*choices) for choices in (old, other, new))
    all_views = after.compiler.transient_views(old_lines | other_lines | new_lines).distinct
    views_by_way: defaultdict[tuple[tuple[str, ...], str | None], list[View]] = defaultdict(list)
    old_choices, other_choices, new_choices = (values_for(all_views, choices) for choices in (old, other, new))
    for first, alike in views_by_objects(all_views, old_choices, other_choices, new_choices).items():
        old_parts, old_names = _endpoints_of(old_choices[first], before)
        new_parts, new_names = _endpoints_of(new_choices[first], after.config)
        if new_parts and not old_parts:
            old_parts, old_names = _endpoints_of(other_choices[first], before)
        origins = tuple(old_names[endpoint] for endpoint in _larger(old_parts, new_parts))
        if origins and not new_parts:
            views_by_way[origins, None] += alike
        elif origins or not (old or other):
            for endpoint in _larger(new_parts, old_parts):
                views_by_way[origins, new_names[endpoint]] += alike
    moves = []
    for (origins, target), views in views_by_way.items():
        loss = Loss(Service.DEAD_SERVER if target else Service.NO_SERVER)
        if len(views) < len(all_views):
            loss = loss.of_some(views, all_views, old_lines | other_lines)
        moves.append(Move(keys, origins, target, loss))
    return moves


def _endpoints_of(choice: Choice | None, config: Config) -> tuple[dict[str, float], dict[str, str]]:
    """The part of the users that each endpoint gets, and the name of an address that has it."""
    parts: dict[str, float] = {}
    names = {}
    for share in shares(choice) if choice else ():
        if address := config.addresses.get(share.address):
            parts[address.endpoint] = parts.get(address.endpoint, 0.0) + share.part
            names[address.endpoint] = address.name
    return parts, names


def _larger(parts: dict[str, float], others: dict[str, float]) -> list[str]:
    return [endpoint for endpoint, part in parts.items() if part > others.get(endpoint, 0.0) + ROUNDING]
