"""Adds up the answers that several nodes have given."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from trunkline.health.given import Answers, Given
from trunkline.impact.load.counted import Counted
from trunkline.snapshot.state import EngineState


def sum_of_answers(nodes: Iterable[tuple[Counted, float]], published: EngineState, now: float) -> Answers:
    """The answers of all nodes. Each node comes with the share of its figures that counts.

    The queries of a node that does not count answers are divided by the `published` choices.
    """
    parts: defaultdict[str, list[tuple[Given, float]]] = defaultdict(list)
    for counted, weight in nodes:
        answers = _computed(counted, published, now) if counted.answers is None else counted.answers.items()
        for key, given in answers:
            parts[key].append((given, weight))
    return {key: _sum(key_parts) for key, key_parts in parts.items()}


def _computed(counted: Counted, published: EngineState, now: float) -> Iterator[tuple[str, Given]]:
    clients = published.compiler.clients
    for (key, lines), queries in counted.counts.items():
        if choices := published.compiled.choices.get(key):
            rates: defaultdict[str, float] = defaultdict(float)
            for (_, address), count in clients.divide(choices, lines, queries).items():
                rates[address] += count / counted.seconds
            # These figures follow the present choices, so none of them is from before a change.
            yield key, Given(rates, now, counted.seconds, is_current=True, estimated=sum(rates.values()))


def _sum(parts: list[tuple[Given, float]]) -> Given:
    rates: dict[str, float] = {}
    for given, weight in parts:
        for address, rate in given.rates.items():
            rates[address] = rates.get(address, 0.0) + weight * rate
    return Given(
        rates,
        began=min(given.began for given, _ in parts),
        seconds=min(given.seconds for given, _ in parts),
        is_current=all(given.is_current for given, _ in parts),
        estimated=sum(weight * given.estimated for given, weight in parts),
        is_restarted=any(given.is_restarted for given, _ in parts),
    )
