"""Finds which users a change moves from one endpoint to another, whichever objects it changes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.impact.changes.losses import Loss
from trunkline.impact.changes.services import Service
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.sources import Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View, view_of
from trunkline.steering.choice import Choice
from trunkline.steering.shares import shares

ROUNDING = 1e-9
"""Shares that differ by less are the same."""


class Move(NamedTuple):
    """Users of the access domains `keys` leave the addresses `origins` for the address `target`.

    There are no origins if they had plain records, and no target if they get no address. `loss` says who they are, in
    case the target does not serve them. Without it nobody moves now, as to a new standby.
    """

    keys: tuple[str, ...]
    origins: tuple[str, ...]
    target: str | None
    loss: Loss | None = None


def find_moves(before: EngineState, after: EngineState, queries: Iterable[str]) -> Iterator[Move]:
    """The moves among these queries. Names with the same answers share their moves."""
    old_sources = Sources(before.compiled)
    new_sources = Sources(after.compiled)
    alike: dict[tuple[int, int, tuple[str, ...]], tuple[Choices, Choices, list[str]]] = {}
    for query in queries:
        old = before.compiled.choices.get(query) or old_sources.of(query).choices
        new = after.compiled.choices.get(query) or new_sources.of(query).choices
        records = () if old else old_sources.of(query).shown_records
        if new and new is not old and (old or records):
            _, _, keys = alike.setdefault((id(old), id(new), records), (old, new, []))
            keys.append(query)
    for (_, _, records), (old, new, keys) in alike.items():
        for move in _moves_between(tuple(keys), old, new, before.config, after):
            if not (move.target and after.config.addresses[move.target].endpoint in records):
                yield move


def _moves_between(keys: tuple[str, ...], old: Choices, new: Choices, before: Config, after: EngineState) -> list[Move]:
    old_lines = frozenset[str]().union(*old)
    new_lines = frozenset[str]().union(*new)
    all_views = after.compiler.transient_views(old_lines | new_lines).distinct
    views_by_way: defaultdict[tuple[tuple[str, ...], str | None], list[View]] = defaultdict(list)
    for view in all_views:
        old_parts, old_names = _endpoints_of(old.get(view_of(view, old_lines)), before)
        new_parts, new_names = _endpoints_of(new.get(view_of(view, new_lines)), after.config)
        origins = tuple(old_names[endpoint] for endpoint in _larger(old_parts, new_parts))
        if origins and not new_parts:
            views_by_way[origins, None].append(view)
        elif origins or not old:
            for endpoint in _larger(new_parts, old_parts):
                views_by_way[origins, new_names[endpoint]].append(view)
    moves = []
    for (origins, target), views in views_by_way.items():
        loss = Loss(Service.DEAD_SERVER if target else Service.NO_SERVER)
        if len(views) < len(all_views):
            loss = loss.of_some(views, all_views, old_lines)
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
