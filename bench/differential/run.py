"""Compares the answers of the engine and Knot DNS: random zones in both, the same random queries to both.

Both servers listen on loopback only. New zones are generated every 20,000 queries. `differences.py` lists the known
differences with their reasons; any other is printed, and the exit code is 1.

    make measure BENCH=differential OPTIONS="--questions 1000000 --seed 1"
"""

import argparse
import random
import sys
import time
from collections import Counter
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from support.knot import HOW_TO_INSTALL, is_installed, knot

from differential.differences import RULES, Pair, explain
from differential.packets import MalformedMessage, Response, read
from differential.queries import Address, QueryClient, ServerHangs
from differential.random_queries import Query, header, random_query
from differential.shared_zones import SharedZones, make_zones
from trunkline.engine import Engine

WINDOW_SIZE = 1000
"""Queries that are generated, sent and compared together."""


class Exchange(NamedTuple):
    """A query with the responses of the engine and of Knot; None if there was no response."""

    query: Query
    ours: bytes | None
    theirs: bytes | None


@dataclass
class Tally:
    """Counts of queries by kind and of known differences, and the unexplained differences."""

    seen: Counter[str] = field(default_factory=Counter)
    rules: Counter[str] = field(default_factory=Counter)
    faults: dict[str, list[str]] = field(default_factory=dict)

    def fault(self, kind: str, text: str) -> None:
        """Adds an unexplained difference; for each kind the first one is printed."""
        self.faults.setdefault(kind, []).append(text)

    def add(self, other: Tally) -> None:
        """Adds the counts of another tally."""
        self.seen += other.seen
        self.rules += other.rules
        for kind, texts in other.faults.items():
            self.faults.setdefault(kind, []).extend(texts)

    @property
    def count(self) -> int:
        return sum(len(texts) for texts in self.faults.values())


class Comparison:
    """Sends queries to both servers, which have the same zones, and compares the responses."""

    def __init__(self, ours: Address, theirs: Address, zones: SharedZones) -> None:
        self.engine = QueryClient(ours)
        self.knot = QueryClient(theirs)
        self.zones = zones
        self.tally = Tally()
        self._known: dict[tuple[bytes, int], Response] = {}

    def compare(self, queries: list[Query]) -> Tally:
        """Compares the responses. A query whose response is truncated over UDP is repeated over TCP.

        If either response is truncated, Knot's response over TCP is used: over UDP it omits a SOA that does not fit
        (RFC 2308 section 3) without setting TC.
        """
        self.tally = Tally()
        truncated: list[Exchange] = []
        for exchange in self._ask_both(queries):
            query, ours, theirs = exchange
            self.tally.seen["TCP" if query.tcp else "UDP"] += 1
            if ours and not query.tcp and len(ours) > query.limit:
                self.tally.fault("longer than the limit", str(query))
            if is_truncated(ours) or is_truncated(theirs):
                truncated.append(exchange)
            else:
                self._judge(query, ours, theirs)
        repeated = self._ask_both([replace(exchange.query, tcp=True) for exchange in truncated])
        for (query, ours, theirs), over_tcp in zip(truncated, repeated, strict=True):
            self.tally.seen[TRUNCATED_BY[is_truncated(ours), is_truncated(theirs)]] += 1
            if is_truncated(ours) and over_tcp.ours and len(over_tcp.ours) <= query.limit:
                self.tally.fault("truncated although it fits", str(query))
            complete = over_tcp.ours if is_truncated(ours) else ours
            self._judge(query, complete, over_tcp.theirs)
        return self.tally

    def _ask_both(self, queries: list[Query]) -> list[Exchange]:
        """Each query with both responses; the queries over UDP come first."""
        exchanges: list[Exchange] = []
        for tcp in (False, True):
            selected = [query for query in queries if query.tcp == tcp]
            messages = [query.message for query in selected]
            send = QueryClient.over_tcp if tcp else QueryClient.over_udp
            exchanges += map(Exchange, selected, send(self.engine, messages), send(self.knot, messages), strict=False)
        return exchanges

    def _judge(self, query: Query, ours: bytes | None, theirs: bytes | None) -> None:
        """Compares the bytes, then the parsed responses, then applies the rules."""
        self.tally.seen[query.odd.split()[0] if query.odd else "plain"] += 1
        if ours is not None:
            self.tally.seen[f"code {ours[3] & 15}"] += 1
        if ours == theirs:
            self.tally.seen["identical bytes"] += 1
            return
        try:
            our_response = None if ours is None else read(ours)
            their_response = None if theirs is None else read(theirs)
        except MalformedMessage as error:
            self.tally.fault(str(error), f"{query}\n  ours   {ours!r}\n  theirs {theirs!r}")
            return
        rules, left = explain(Pair(query, our_response, their_response, self.zones.known_records, self.ask_knot))
        if not left.is_alike:
            self.tally.fault(kind_of(left), f"{query}\n  ours   {left.ours}\n  theirs {left.theirs}")
        elif rules:
            self.tally.rules.update(rule.title for rule in rules)
        else:
            self.tally.seen["different only in compression and order"] += 1

    def ask_knot(self, name: bytes, type_: int) -> Response:
        """Knot's complete response to a simple query; cached."""
        key = (name, type_)
        if key not in self._known:
            message = header() + name + type_.to_bytes(2) + b"\0\1"
            (answer,) = self.knot.over_tcp([message])
            self._known[key] = read(answer or b"")
        return self._known[key]

    def close(self) -> None:
        self.engine.close()
        self.knot.close()


def is_truncated(message: bytes | None) -> bool:
    return bool(message and message[2] & 2)


TRUNCATED_BY = {
    (True, True): "truncated by both",
    (True, False): "truncated by the engine alone",
    (False, True): "truncated by Knot alone",
}


def kind_of(left: Pair) -> str:
    """A short description of what differs."""
    if left.ours is None or left.theirs is None:
        return f"{left.query.odd}: no response from {'the engine' if left.ours is None else 'Knot'} alone"
    fields = [name for name in Response.__slots__ if getattr(left.ours, name) != getattr(left.theirs, name)]
    return f"{left.query.odd or 'plain'}: {', '.join(fields)} (codes {left.ours.code}, {left.theirs.code})"


def compare(questions: int, seed: int, names: int, queries_per_zone_set: int) -> Tally:
    """Sends that many queries. New zones are generated after every `queries_per_zone_set` queries."""
    rng = random.Random(seed)
    tally = Tally()
    engine = Engine()
    (ours,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    for start in range(0, questions, queries_per_zone_set):
        zones = make_zones(rng, names)
        engine.publish(zones.change, whole=True)
        queries = [random_query(rng) for _ in range(min(queries_per_zone_set, questions - start))]
        tally.add(
            compare_on(zones, ours, [queries[at : at + WINDOW_SIZE] for at in range(0, len(queries), WINDOW_SIZE)])
        )
    tally.seen["steered"] = engine.counters().steered
    engine.stop()
    return tally


def compare_on(zones: SharedZones, ours: Address, waiting: list[list[Query]]) -> Tally:
    """Compares on the same zones. If Knot hangs it is restarted, and the query that causes it is found and skipped."""
    tally = Tally()
    while waiting:
        with knot(zones.texts) as theirs:
            comparison = Comparison(ours, theirs, zones)
            try:
                while waiting:
                    tally.add(comparison.compare(waiting[0]))
                    waiting.pop(0)
            except ServerHangs as error:
                if error.args == (ours,):
                    raise
                window = waiting.pop(0)
                half = len(window) // 2
                if half:
                    waiting[:0] = [window[:half], window[half:]]
                else:
                    tally.seen["never answered by Knot, which hangs"] += 1
            finally:
                comparison.close()
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--questions", type=int, default=20_000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--names", type=int, default=60, help="names in each zone")
    parser.add_argument("--each", type=int, default=20_000, help="questions to the same zones")
    options = parser.parse_args()
    if not is_installed():
        sys.exit(HOW_TO_INSTALL)
    began = time.monotonic()
    tally = compare(options.questions, options.seed, options.names, options.each)
    for kind, texts in tally.faults.items():
        print(f"{len(texts):>9,}  {kind}, such as {texts[0]}")
    for rule in RULES:
        print(f"{tally.rules[rule.title]:>9,}  {rule.title}: {rule.reason}")
    print(", ".join(f"{count:,} {kind}" for kind, count in tally.seen.most_common()))
    print(
        f"{options.questions:,} questions in {time.monotonic() - began:.0f} s, {tally.count:,} unexplained differences"
    )
    sys.exit(bool(tally.faults))


if __name__ == "__main__":
    main()
