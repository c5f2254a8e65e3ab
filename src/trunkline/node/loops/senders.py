"""Finds the large senders in sampled queries: for spill-over, and the one that makes most of an address's demand."""

from collections import Counter, defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cache
from ipaddress import ip_network

from trunkline.engine import Sample
from trunkline.lines.catalogue import DEFAULT
from trunkline.node.loops.sampling import possible_keys
from trunkline.node.traffic.query_rates import WINDOW
from trunkline.reasons.reason import Reason
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.large_networks import Sampled
from trunkline.steering.sticky import Network, client_network

MAX_SAMPLES = 2000

MIN_SAMPLES = 50
"""Fewer samples than this say too little about the senders."""

PERCENT_STEP = 5
"""A sender's part is rounded to this, so that the text of a problem does not change with each sample."""


class Senders:
    """Keeps the latest answered samples of the last minute, while `is_needed` returns true."""

    def __init__(self, is_needed: Callable[[], bool]) -> None:
        self._is_needed = is_needed
        self._samples: deque[tuple[float, Sample]] = deque(maxlen=MAX_SAMPLES)

    @property
    def needs_samples(self) -> bool:
        """Whether an address is full, or nearly so."""
        return self._is_needed()

    def examine(self, samples: Sequence[Sample], now: float) -> None:
        """Keeps the samples that count as demand."""
        self._samples.extend((now, sample) for sample in samples if sample.steered and sample.answers)

    def recent(self, now: float) -> list[Sample]:
        """The samples of the last minute. `now` is a time of the monotonic clock."""
        return [sample for at, sample in self._samples if now - at < WINDOW]


def main_senders(samples: Iterable[Sample], addresses: Collection[str], compiled: Compiled) -> dict[str, Reason]:
    """By address: the sender of more than half of the queries whose clients can get that address, if there is one.

    A /24 or /48 is one sender, because a resolver has many IP addresses. Blocks, so call it in a thread.
    """

    @cache
    def wanted_addresses(question: tuple[bytes, int], line: str) -> frozenset[str]:
        return _addresses_for(question, line, compiled).intersection(addresses)

    senders_by_address: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for sample in samples:
        if sample.question:
            for address in wanted_addresses(sample.question, sample.line or DEFAULT):
                senders_by_address[address][sample.client] += 1
    reasons = {address: _main_sender_of(address, senders) for address, senders in senders_by_address.items()}
    return {address: reason for address, reason in reasons.items() if reason}


def first_sender(senders: Mapping[str, Reason], addresses: Iterable[str]) -> Reason | None:
    """The entry in `senders` for the first of these addresses that has one."""
    return next((senders[address] for address in addresses if address in senders), None)


def count_by_network(samples: Iterable[Sample], compiled: Compiled) -> Sampled:
    """Counts the samples by access domain and by the network that selects a sticky answer. Blocks, so call it in a
    thread."""
    counts: Counter[tuple[str, Network]] = Counter()
    for sample in samples:
        if sample.question and (key := _key_of(sample.question, compiled)):
            address, _, prefix_length = (sample.subnet or "/0").partition("/")
            counts[key, client_network(sample.client if prefix_length == "0" else address)] += 1
    return counts


def _key_of(question: tuple[bytes, int], compiled: Compiled) -> str | None:
    return next((key for key in possible_keys(question, with_wildcards=True) if key in compiled.choices), None)


def _addresses_for(question: tuple[bytes, int], line: str, compiled: Compiled) -> frozenset[str]:
    """The addresses that the clients on a line get for this question, or would get without spill-over."""
    key = _key_of(question, compiled)
    if key is None:
        return frozenset()
    by_view = compiled.choices[key].items()
    choices = [choice for view, choice in by_view if line in (set(view) - {DEFAULT} or {DEFAULT})]
    pools = [pool for choice in choices for pool in (*choice.pools, *choice.usual.pools)]
    return frozenset(address.name for pool in pools for address in pool.addresses)


def _main_sender_of(address: str, senders: Counter[str]) -> Reason | None:
    total = senders.total()
    if total < MIN_SAMPLES:
        return None
    by_network: dict[str, Counter[str]] = {}
    for sender, count in senders.items():
        by_network.setdefault(_network_of(sender), Counter())[sender] = count
    network, members = max(by_network.items(), key=lambda item: item[1].total())
    if 2 * members.total() <= total:
        return None
    sender = network if len(members) > 1 else next(iter(members))
    percent = PERCENT_STEP * round(100 * members.total() / total / PERCENT_STEP)
    return Reason("main_sender", sender=sender, percent=percent, name=address)


def _network_of(sender: str) -> str:
    if ":" in sender:
        return str(ip_network((sender, 48), strict=False))
    return f"{sender.rpartition('.')[0]}.0/24"
