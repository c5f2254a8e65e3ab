"""The choices that the brake holds, as JSON. Their explanations are left out, because the brake gives its own."""

from collections.abc import Callable, Iterable, Mapping
from math import inf
from typing import Any

from trunkline.health.status import Status
from trunkline.steering.brake import HeldAnswers, History, Move
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw, Hold, Spill, SpillShare
from trunkline.steering.sticky import salted

Json = Mapping[str, Any]


def answers_json(answers: HeldAnswers, status_json: Callable[[Status], Json]) -> list[Json]:
    """One entry for all access domains that share their choices."""
    groups: dict[int, dict[str, Any]] = {}
    for key, choices in answers.items():
        if id(choices) not in groups:
            rows = [[view, _choice_json(choice, status_json)] for view, choice in choices.items()]
            groups[id(choices)] = {"keys": [], "choices": rows}
        groups[id(choices)]["keys"].append(key)
    return list(groups.values())


def read_answers(groups: Iterable[Json], read_status: Callable[[Json], Status]) -> HeldAnswers:
    """The answers that were saved."""
    answers: dict[str, Mapping[tuple[str, ...], Choice]] = {}
    for group in groups:
        choices = {tuple(view): _read_choice(row, read_status) for view, row in group["choices"]}
        answers |= dict.fromkeys(group["keys"], choices)
    return answers


def moves_json(moves: Mapping[str, History]) -> list[Json]:
    """One entry for all access domains that share their history. The times mean nothing to another process."""
    groups: dict[int, dict[str, Any]] = {}
    for key, history in moves.items():
        if id(history) not in groups:
            rows = [[view, list(map(_move_json, of_view))] for view, of_view in history.items()]
            groups[id(history)] = {"keys": [], "history": rows}
        groups[id(history)]["keys"].append(key)
    return list(groups.values())


def read_moves(groups: Iterable[Json]) -> Mapping[str, History]:
    """The moves that were saved. They count until the hold ends."""
    moves: dict[str, History] = {}
    for group in groups:
        history = {tuple(view): tuple(map(_read_move, rows)) for view, rows in group["history"]}
        moves |= dict.fromkeys(group["keys"], history)
    return moves


def _move_json(move: Move) -> list[Any]:
    return [move.before, move.after, move.is_failover]


def _read_move(row: list[Any]) -> Move:
    before, after, is_failover = row
    return Move(-inf, tuple(before), tuple(after), is_failover)


def _choice_json(choice: Choice, status_json: Callable[[Status], Json]) -> Json:
    spill = choice.spill
    hold = choice.hold
    salt = choice.pools[0].salt if choice.pools else 0
    return {
        "draw": choice.draw.name,
        "pools": [_pool_json(pool) for pool in choice.pools],
        "line": choice.line,
        "rule": choice.rule,
        "served": choice.served,
        "spill": [_choice_json(spill.usual, status_json), [[*share] for share in spill.shares]] if spill else None,
        "hold": {name: status_json(status) for name, status in hold.statuses.items()} if hold else None,
        **({"salt": salt} if salt else {}),
    }


def _pool_json(pool: ChosenPool) -> list[Any]:
    addresses = [[address.name, address.endpoint, address.weight, address.is_flattened] for address in pool.addresses]
    return [pool.name, pool.weight, pool.draw.name, addresses, pool.served, pool.rule]


def _read_choice(row: Json, read_status: Callable[[Json], Status]) -> Choice:
    spill = None
    if row["spill"]:
        usual, shares = row["spill"]
        spill = Spill(_read_choice(usual, read_status), tuple(SpillShare(*share) for share in shares))
    hold = None
    if row["hold"] is not None:
        hold = Hold({name: read_status(status) for name, status in row["hold"].items()})
    pools = salted(map(_read_pool, row["pools"]), row.get("salt", 0))
    return Choice(Draw[row["draw"]], pools, row["line"], row["rule"], (), row["served"], spill=spill, hold=hold)


def _read_pool(row: list[Any]) -> ChosenPool:
    pool_name, pool_weight, draw, address_rows, served, rule = row
    addresses = tuple(
        ChosenAddress(name, endpoint, weight, (), is_flattened) for name, endpoint, weight, is_flattened in address_rows
    )
    return ChosenPool(pool_name, pool_weight, Draw[draw], addresses, (), served, rule)
