"""The records that a choice can give to a client, each with its probability.

The probabilities follow from the answer as it is compiled for the engine, and from the engine's draw among its groups
and their members (`engine/src/snapshot/answer.rs`).
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import islice

from trunkline.documents.values.endpoint import RECORD_TYPE_OF, endpoint_type
from trunkline.results.diagnostics import PossibleRecord
from trunkline.snapshot.answers import answer_of, endpoint_to_wire
from trunkline.snapshot.snapshot import Answer, Group
from trunkline.steering.choice import Choice, Draw
from trunkline.steering.sticky import Network, client_network, winning_position

DIGITS = 9
"""Probabilities are rounded to this many digits, so that a certain record has exactly 1."""

Probabilities = Mapping[bytes, float]
"""For each rdata, the probability that a response has it."""


def possible_records(choice: Choice, client: str) -> tuple[PossibleRecord, ...]:
    """The records that a flattened choice gives to the IP address `client`, or to other networks on its lines."""
    answer = answer_of(choice, names_apart=True)
    for_client = _in_answer(answer, client_network(client))
    for_all_networks = _in_answer(answer, network=None)
    records = []
    for endpoint in choice.endpoints:
        rdata = endpoint_to_wire(endpoint)
        if for_all_networks[rdata]:
            record = PossibleRecord(
                type=RECORD_TYPE_OF[endpoint_type(endpoint)],
                data=endpoint,
                probability=round(for_client[rdata], DIGITS),
                by_network=choice.is_sticky and round(for_all_networks[rdata], DIGITS) < 1,
            )
            records.append(record)
    return tuple(records)


def _in_answer(answer: Answer, network: Network | None) -> Probabilities:
    """The probabilities for a client in this network. Without a network, they are the average of all networks."""
    probabilities: defaultdict[bytes, float] = defaultdict(float)
    in_all_ip_groups = _in_any(_in_group(group, network) for group in answer.groups if not group.cname)
    chances = _chances_to_be_first(answer, len(answer.groups), network)
    for group, chance in zip(answer.groups, chances, strict=True):
        answers_alone = answer.draw.is_weighted or group.cname
        if_first = _in_group(group, network) if answers_alone else in_all_ip_groups
        for rdata, probability in if_first.items():
            probabilities[rdata] += chance * probability
    return probabilities


def _in_group(group: Group, network: Network | None) -> Probabilities:
    """The probabilities if this group answers. A response has only one CNAME, whatever the draw."""
    if not (group.draw.is_weighted or group.cname):
        return dict.fromkeys(group.rdatas, 1.0)
    probabilities: defaultdict[bytes, float] = defaultdict(float)
    sizes = group.sizes or [1] * len(group.rdatas)
    rdatas = iter(group.rdatas)
    for size, chance in zip(sizes, _chances_to_be_first(group, len(sizes), network), strict=True):
        for rdata in islice(rdatas, size):
            probabilities[rdata] += chance
    return probabilities


def _in_any(groups: Iterable[Probabilities]) -> Probabilities:
    """The probabilities if all these groups answer together. Each group draws independently."""
    probabilities: defaultdict[bytes, float] = defaultdict(float)
    for group in groups:
        for rdata, probability in group.items():
            probabilities[rdata] += (1 - probabilities[rdata]) * probability
    return probabilities


def _chances_to_be_first(drawn_from: Answer | Group, count: int, network: Network | None) -> Sequence[float]:
    """For each of the `count` members of a list, the probability that the draw begins with it."""
    if drawn_from.draw is Draw.ROTATE:
        return [1 / count] * count
    if drawn_from.draw is Draw.STICKY and network:
        first = winning_position(network, drawn_from.keys, drawn_from.weights)
    elif drawn_from.draw.is_weighted:
        total = sum(drawn_from.weights)
        return [weight / total for weight in drawn_from.weights]
    else:
        first = 0
    return [float(position == first) for position in range(count)]
