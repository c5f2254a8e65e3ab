"""Reports that something in front of the node replaces the addresses of resolvers, so that lines cannot work.

Rootless containers, NAT and load balancers do that. The loop judges rounds of sampled queries, and begins a round only
after many queries on the default line, so that the engine seldom samples for it.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence

from trunkline.documents.config import Config
from trunkline.engine import Sample
from trunkline.lines.catalogue import DEFAULT, find_line
from trunkline.lines.networks import parse_address
from trunkline.lines.table import LineTable
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.loops.sampling import possible_keys
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CLIENTS_HIDDEN
from trunkline.snapshot.state import EngineState
from trunkline.steering.choose import configured_lines

ROUND_SAMPLES = 200
ROUND_TIMEOUT = 1800.0
"""Seconds after which a round is judged although it has fewer samples."""

ROUND_PAUSE = 300.0
"""Seconds between two rounds, unless the problem is reported."""

MIN_QUERIES = 50
"""Fewer queries may be an operator's tests."""

MAX_SENDERS = 16
"""The most addresses that count as a few, such as the machines of a Kubernetes cluster."""

MAX_NAMED_SENDERS = 3
NEARLY_ALL = 0.9


class HiddenClientWatch(Loop):
    """Watches the senders of queries. `queries_by_line` returns the engine's counters, one for each line in use."""

    name = "hidden_clients"
    interval = 30.0

    def __init__(self, queries_by_line: Callable[[], Mapping[str, int]], state: Callable[[], EngineState]) -> None:
        super().__init__()
        self._queries_by_line = queries_by_line
        self._state = state
        self._default_queries = 0
        """The counter of the default line when the last round began."""
        self._next_round = 0.0
        self._round_end: float | None = None
        self._samples: list[Sample] = []
        self._senders: Sequence[str] = ()

    @property
    def needs_samples(self) -> bool:
        """Whether a round lacks samples."""
        return self._round_end is not None and len(self._samples) < ROUND_SAMPLES

    def examine(self, samples: Sequence[Sample], now: float) -> None:
        """Keeps the samples of steered names."""
        self._samples.extend(sample for sample in samples if sample.steered)

    async def step(self, now: Now) -> Outcome:
        """Judges a finished round, and begins the next one if it is due."""
        if self._round_end is not None and (now.monotonic >= self._round_end or not self.needs_samples):
            state = self._state()
            self._senders = hiding_senders(self._samples[:ROUND_SAMPLES], state.compiled.config, state.compiler.table)
            self._samples = []
            self._round_end = None
            self._next_round = now.monotonic + ROUND_PAUSE
        if self._round_end is None:
            self._begin_round_if_due(now.monotonic)
        if not self._senders:
            return Outcome()
        named = tuple(self._senders[:MAX_NAMED_SENDERS])
        reason = Reason(CLIENTS_HIDDEN.code, addresses=named, more=len(self._senders) - len(named) or None)
        return Outcome(findings=[Finding(CLIENTS_HIDDEN, reason)])

    def _begin_round_if_due(self, now: float) -> None:
        queries = self._queries_by_line()
        default_queries = queries.get(DEFAULT, 0)
        is_suspect = _has_built_in_line(queries) and abs(default_queries - self._default_queries) >= MIN_QUERIES
        if self._senders or (is_suspect and now >= self._next_round):
            self._default_queries = default_queries
            self._round_end = now + ROUND_TIMEOUT


def hiding_senders(samples: Iterable[Sample], config: Config, table: LineTable) -> list[str]:
    """The few private addresses that send nearly all queries without a client subnet, if most queries lack one.

    Only names with built-in lines count. Queries from loopback are left out, because they are tests on this machine.
    """
    remote = [sample for sample in samples if not parse_address(sample.client).is_loopback]
    by_line = [sample for sample in remote if _is_answered_by_line(sample, config)]
    senders = [sample.client for sample in by_line if not _has_usable_subnet(sample, table)]
    private_senders = Counter(sender for sender in senders if _is_private(sender, table))
    busiest = dict(private_senders.most_common(MAX_SENDERS))
    required = max(MIN_QUERIES, NEARLY_ALL * len(senders), len(by_line) / 2)
    return sorted(busiest) if sum(busiest.values()) >= required else []


def _is_answered_by_line(sample: Sample, config: Config) -> bool:
    keys = possible_keys(sample.question, with_wildcards=True) if sample.question else ()
    domain = next((config.access_domains[key] for key in keys if key in config.access_domains), None)
    return domain is not None and _has_built_in_line(configured_lines(domain, config))


def _has_built_in_line(lines: Iterable[str]) -> bool:
    return any(line != DEFAULT and find_line(line) for line in lines)


def _has_usable_subnet(sample: Sample, table: LineTable) -> bool:
    address, _, prefix_length = (sample.subnet or "/0").partition("/")
    return prefix_length != "0" and not _is_private(address, table)


def _is_private(address: str, table: LineTable) -> bool:
    """Whether the address is private, and in no custom line."""
    return table.find(address).client_class == table.client_classes.private
